import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { nodeChangeSchema } from '../../src/shared/model/change.ts';
import { dryRunLineSchema, dryRunSummarySchema } from '../../src/shared/model/dry-run.ts';
import { wireErrorSchema } from '../../src/shared/model/error.ts';
import { type RunEvent, runEventSchema } from '../../src/shared/model/event.ts';
import { findingSchema } from '../../src/shared/model/finding.ts';
import { runIdSchema } from '../../src/shared/model/ids.ts';
import { rollbackPlanSchema } from '../../src/shared/model/rollback.ts';
import { runStatusSchema } from '../../src/shared/model/run.ts';
import { acceptOptions } from './accepted-site.ts';

const root = join(import.meta.dirname, '..', '..');
/** The build starts seven times as fast as the sources, and the tests start it hundreds of times. */
const entry = join(root, 'out', 'main', 'cli.js');
const binaries = join(root, 'node_modules', '.bin');

const nodeStatusLine = z.object({
  hostname: z.string(),
  role: z.string().nullable(),
  status: z.string(),
  installationError: z.string().nullable(),
});
const clusterStatusLine = z.object({
  cluster: z.object({ name: z.string(), version: z.string(), installStage: z.string() }),
  nodes: z.array(nodeStatusLine),
  run: z.object({ operation: z.string(), status: runStatusSchema }).nullable(),
});
/** One cluster in the output of `muster status --json`. */
export type ClusterStatusLine = z.infer<typeof clusterStatusLine>;

const lineSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('event'), event: runEventSchema }),
  z.object({
    type: z.literal('end'),
    status: runStatusSchema,
    runId: runIdSchema,
    pause: z.string().nullish(),
    resumeCommand: z.string().nullish(),
  }),
  z.object({
    type: z.literal('resume'),
    was: runStatusSchema,
    why: z.string(),
    resumesAt: z.object({ stepId: z.string() }).nullable(),
    accepted: z.array(z.string()),
  }),
  z.object({ type: z.literal('rollback-plan'), plan: rollbackPlanSchema }),
  z.object({ type: z.literal('rollback-preview'), stepId: z.string(), status: z.string(), text: z.string() }),
  z.object({ type: z.literal('error'), error: wireErrorSchema }),
  z.object({ type: z.literal('changes'), changes: z.array(nodeChangeSchema) }),
  z.object({ type: z.literal('finding'), finding: findingSchema }),
  z.object({ type: z.literal('status'), clusters: z.array(clusterStatusLine) }),
  z.object({ type: z.literal('bundle'), findings: z.array(findingSchema) }),
  z.object({ type: z.literal('verify'), problems: z.array(z.string()) }),
  z.object({ type: z.literal('report'), path: z.string() }),
  z.object({ type: z.literal('dry-run-line'), line: dryRunLineSchema }),
  z.object({ type: z.literal('dry-run'), summary: dryRunSummarySchema }),
  z.object({ type: z.enum(['inventory', 'site-file']), text: z.string() }),
  z.object({ type: z.literal('kubeconfig'), text: z.string().optional(), path: z.string().optional() }),
]);
/** One line of `--json` output. */
export type CliLine = z.infer<typeof lineSchema>;

export interface CliResult {
  /** 128 + signal number when a signal ended it. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CliOptions {
  /** Added to the environment; undefined takes a variable away. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Path of the program; the product's own entry when absent. */
  readonly entry?: string;
  /** A wrapper command with its arguments, such as `unshare`. */
  readonly through?: readonly string[];
  /** Whether everything in a site file is accepted, as a script does; true when absent. */
  readonly accepts?: boolean;
}

/** A running command. */
export interface RunningCli {
  readonly pid: number;
  /** Events so far. */
  readonly events: readonly RunEvent[];
  /** Resolves with the first event, past or future, that matches. @throws Error when the command ends without one. */
  event(matches: (event: RunEvent) => boolean): Promise<RunEvent>;
  /** Resolves once this has been written to standard error. @throws Error when the command ends without it. */
  waitForStderr(text: string): Promise<void>;
  signal(name: NodeJS.Signals): void;
  readonly ended: Promise<CliResult>;
}

/** The built command line, in a data directory and a temporary directory of its own. */
export class MusterCli {
  /** Data directory, as `--home` names it. */
  readonly home: string;
  /** The command's temporary directory. */
  readonly temporary: string;
  readonly directory: string;
  readonly #env: Readonly<Record<string, string>>;
  readonly #running = new Set<ChildProcess>();
  readonly #pids: number[] = [];

  private constructor(directory: string, env: Readonly<Record<string, string>>) {
    this.directory = directory;
    this.home = join(directory, 'home');
    this.temporary = join(directory, 't');
    this.#env = env;
  }

  /** @param env secrets that the site file refers to. */
  static async create(env: Readonly<Record<string, string>> = {}): Promise<MusterCli> {
    const directory = await mkdtemp(join(tmpdir(), 'mc-'));
    const cli = new MusterCli(directory, env);
    await mkdir(cli.temporary);
    return cli;
  }

  /** Process ids of all commands so far. */
  get pids(): readonly number[] {
    return this.#pids;
  }

  /** Writes a file beside the data directory, such as a site file. @returns its path. */
  async file(name: string, text: string): Promise<string> {
    const path = join(this.directory, name);
    await writeFile(path, text, { mode: 0o600 });
    return path;
  }

  /** Starts a command without waiting for it. With `--json`, tests can wait for its events. */
  start(words: readonly string[], options: CliOptions = {}): RunningCli {
    const accepting = options.accepts === false ? [] : acceptingOptions(words);
    const whole = [
      join(binaries, 'node'),
      options.entry ?? entry,
      '--home',
      this.home,
      ...words,
      ...accepting,
    ];
    const [program = '', ...rest] = [...(options.through ?? []), ...whole];
    const child = spawn(program, rest, {
      cwd: this.directory,
      env: this.#environment(options),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const { pid } = child;
    if (pid === undefined) throw new Error('the command did not start');
    this.#running.add(child);
    this.#pids.push(pid);
    const follower = followEvents(child);
    const ended = resultOf(child).finally(() => {
      this.#running.delete(child);
      follower.end();
    });
    return {
      pid,
      events: follower.events,
      event: follower.event,
      waitForStderr: (text) => waitForStderr(child, text),
      signal: (name) => void child.kill(name),
      ended,
    };
  }

  /** Runs a command to its end. */
  run(words: readonly string[], options: CliOptions = {}): Promise<CliResult> {
    return this.start(words, options).ended;
  }

  /** The saved state of the only cluster. */
  async status(): Promise<ClusterStatusLine> {
    const { code, stdout, stderr } = await this.run(['--json', 'status']);
    if (code !== 0) throw new Error(`status ended with ${code}: ${stdout}${stderr}`);
    const [cluster] = linesOf(stdout).flatMap((line) => (line.type === 'status' ? line.clusters : []));
    if (cluster === undefined) throw new Error('no cluster is saved');
    return cluster;
  }

  /** Ends what still runs and removes everything. */
  async dispose(): Promise<void> {
    for (const child of this.#running) child.kill('SIGKILL');
    await rm(this.directory, { recursive: true, force: true });
  }

  #environment({ env = {}, through }: CliOptions): Record<string, string> {
    const own = {
      // Muster needs no program on the laptop: no Ansible, no Python, no ssh.
      PATH: through === undefined ? '/nonexistent' : process.env.PATH,
      HOME: this.directory,
      LANG: 'C.UTF-8',
      TMPDIR: this.temporary,
      ...this.#env,
      ...env,
    };
    return Object.fromEntries(
      Object.entries(own).filter((entry): entry is [string, string] => entry[1] !== undefined),
    );
  }
}

/** The options that accept the site file of a command. */
function acceptingOptions(words: readonly string[]): readonly string[] {
  const command = words.findIndex((word) => ['up', 'onboard', 'plan', 'check'].includes(word));
  const file = words[command + 1];
  if (command < 0 || file === undefined || !existsSync(file) || !statSync(file).isFile()) return [];
  return acceptOptions(readFileSync(file, 'utf8'));
}

/** Parses `--json` output. @throws ZodError for an unknown form, because scripts depend on these forms. */
export function linesOf(stdout: string): readonly CliLine[] {
  return stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => lineSchema.parse(JSON.parse(line)));
}

/** The events of `--json` output. */
export function eventsOf(stdout: string): readonly RunEvent[] {
  return linesOf(stdout).flatMap((line) => (line.type === 'event' ? [line.event] : []));
}

function resultOf(child: ChildProcess): Promise<CliResult> {
  const output = { stdout: '', stderr: '' };
  for (const stream of ['stdout', 'stderr'] as const) {
    child[stream]?.setEncoding('utf8').on('data', (text: string) => {
      output[stream] += text;
    });
  }
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      const bySignal = signal === 'SIGKILL' ? 137 : 143;
      resolve({ code: code ?? bySignal, ...output });
    });
  });
}

/** Earlier output is ignored. */
function waitForStderr(child: ChildProcess, text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    let received = '';
    child.stderr?.on('data', (more: string) => {
      received += more;
      if (received.includes(text)) resolve();
    });
    child.once('close', () => reject(new Error(`the command ended without printing: ${text}`)));
  });
}

interface Waiter {
  readonly matches: (event: RunEvent) => boolean;
  readonly resolve: (event: RunEvent) => void;
  readonly reject: (error: Error) => void;
}

/** Passes events to their waiters as they are printed. */
function followEvents(child: ChildProcess): Pick<RunningCli, 'events' | 'event'> & { end(): void } {
  const events: RunEvent[] = [];
  const waiters = new Set<Waiter>();
  let rest = '';
  let over = false;
  child.stdout?.on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines.filter((each) => each.startsWith('{"type":"event"'))) {
      const [event] = eventsOf(line);
      if (event === undefined) continue;
      events.push(event);
      for (const waiter of [...waiters].filter(({ matches }) => matches(event))) {
        waiters.delete(waiter);
        waiter.resolve(event);
      }
    }
  });
  return {
    events,
    event: (matches) => {
      const past = events.find(matches);
      if (past !== undefined) return Promise.resolve(past);
      if (over) return Promise.reject(new Error('the command has ended without that event'));
      return new Promise((resolve, reject) => waiters.add({ matches, resolve, reject }));
    },
    end: () => {
      over = true;
      for (const { reject } of waiters) reject(new Error('the command ended without that event'));
      waiters.clear();
    },
  };
}
