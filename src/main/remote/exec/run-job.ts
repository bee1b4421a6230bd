import { randomBytes } from 'node:crypto';
import { constants } from 'node:os';
import type { ClientChannel } from 'ssh2';
import { MusterError } from '../../../shared/model/error.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { ExecResult } from '../../ports/hosts.ts';
import type { Lane, SshConnection } from '../ssh/connection.ts';
import { abortError, describeTarget } from '../ssh/errors.ts';
import { noShellError, sudoError } from './command-errors.ts';
import {
  buildCommandLine,
  commandName,
  type Elevation,
  Prologue,
  type PrologueStep,
} from './command-line.ts';
import type { GroupKiller } from './group-killer.ts';

export interface Job {
  readonly argv: readonly string[];
  /** Whether to run as root. The user root does not use sudo. */
  readonly root: boolean;
  readonly input?: Input;
  /** Receives standard output; `JobResult.stdout` is then empty. */
  readonly onStdout?: (chunk: Buffer) => void;
  readonly lane?: Lane;
}

export interface Session {
  readonly connection: SshConnection;
  /** Null if sudo needs no password. */
  readonly sudoPassword: string | null;
  /** Kills a cancelled command on the host. Null for the kill command itself: cancelling that only closes its channel. */
  readonly killer: GroupKiller | null;
}

export interface JobResult extends ExecResult {
  readonly sudoAsked: boolean;
  /** When the command received its input and when it ended, in milliseconds on the context's clock. */
  readonly startedAt: number;
  readonly endedAt: number;
}

/** How long to wait for a cancelled command to report its process group. */
const START_GRACE_MS = 1_000;

/**
 * Runs a command and resolves for any exit code. Aborting the context kills the command and its children on the host.
 * @throws MusterError `sudo`, `host-login` (no shell) or `host-unreachable` (connection lost, retryable).
 */
export async function runJob(ctx: CallContext, session: Session, job: Job): Promise<JobResult> {
  const marker = `muster-${randomBytes(9).toString('hex')}`;
  const elevation = elevationOf(session, job);
  const line = buildCommandLine(job.argv, elevation, marker);
  const { channel } = await session.connection.session(ctx, line, job.lane);
  return new RunningJob(ctx, { session, job, elevation, marker, channel }).wait();
}

function elevationOf({ connection, sudoPassword }: Session, job: Job): Elevation {
  if (!job.root || connection.target.credential.user === 'root') return 'none';
  return sudoPassword === null ? 'sudo' : 'sudo-asking';
}

interface RunningJobOptions {
  readonly session: Session;
  readonly job: Job;
  readonly elevation: Elevation;
  readonly marker: string;
  readonly channel: ClientChannel;
}

class RunningJob {
  readonly #ctx: CallContext;
  readonly #options: RunningJobOptions;
  readonly #stdout = new BoundedOutput();
  readonly #stderr = new BoundedOutput();
  readonly #errPrologue: Prologue;
  readonly #outPrologue: Prologue;
  readonly #end: Promise<ProcessEnd>;
  readonly #started = Promise.withResolvers<string>();
  #group: string | undefined;
  #prompts = 0;
  #wrongPassword = false;
  #startedAt: number;
  #streamError: { readonly error: unknown } | undefined;

  constructor(ctx: CallContext, options: RunningJobOptions) {
    this.#ctx = ctx;
    this.#options = options;
    this.#errPrologue = new Prologue(options.marker);
    this.#outPrologue = new Prologue(options.marker);
    this.#startedAt = ctx.clock.now();
    const { channel } = options;
    this.#end = waitForEnd(channel);
    channel.on('data', (chunk: Buffer) => this.#onStdout(chunk));
    channel.stderr.on('data', (chunk: Buffer) => this.#onStderr(chunk));
    // If sudo may prompt, its password must be sent before the input, on the same stream.
    if (options.elevation !== 'sudo-asking') this.#writeInput();
  }

  async wait(): Promise<JobResult> {
    const { signal } = this.#ctx;
    const onAbort = Promise.withResolvers<'aborted'>();
    const abort = () => onAbort.resolve('aborted');
    signal.addEventListener('abort', abort, { once: true });
    try {
      const end = signal.aborted ? 'aborted' : await Promise.race([this.#end, onAbort.promise]);
      if (end === 'aborted') {
        await this.#stop();
        throw abortError(signal, this.#options.session.connection.target, `running ${this.#name}`);
      }
      return this.#toResult(end);
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }

  get #name(): string {
    return commandName(this.#options.job.argv);
  }

  #read(prologue: Prologue, chunk: Buffer): PrologueStep {
    const step = prologue.feed(chunk);
    if (prologue.isFull && this.#streamError === undefined) {
      const { session, channel } = this.#options;
      this.#streamError = { error: endlessLoginError(session.connection) };
      channel.close();
    }
    return step;
  }

  #onStdout(chunk: Buffer): void {
    const { rest } = this.#read(this.#outPrologue, chunk);
    if (rest === null || rest.length === 0 || this.#streamError !== undefined) return;
    const { job, channel } = this.#options;
    try {
      if (job.onStdout === undefined) this.#stdout.add(rest);
      else job.onStdout(rest);
    } catch (error) {
      this.#streamError = { error };
      channel.close();
    }
  }

  #onStderr(chunk: Buffer): void {
    const { prompts, started, rest } = this.#read(this.#errPrologue, chunk);
    for (let prompt = 0; prompt < prompts; prompt += 1) this.#onPrompt();
    if (started !== null) {
      this.#group = started;
      this.#started.resolve(started);
      if (this.#options.elevation === 'sudo-asking') this.#writeInput();
    }
    if (rest !== null) this.#stderr.add(rest);
  }

  #onPrompt(): void {
    this.#prompts += 1;
    const { session, channel } = this.#options;
    if (this.#prompts === 1) {
      channel.write(`${session.sudoPassword ?? ''}\n`);
      return;
    }
    // A second prompt means the password is wrong. More attempts could lock the account.
    this.#wrongPassword = true;
    channel.close();
  }

  #writeInput(): void {
    const { channel, job } = this.#options;
    this.#startedAt = this.#ctx.clock.now();
    writeInput(channel, job.input ?? '').catch((error: unknown) => {
      this.#streamError = { error };
      channel.close();
    });
  }

  async #stop(): Promise<void> {
    const { channel, session, job } = this.#options;
    const grace = new AbortController();
    const late = this.#ctx.clock.sleep(START_GRACE_MS, grace.signal).catch(() => undefined);
    const group =
      this.#group ?? (await Promise.race([this.#started.promise, this.#end.then(() => undefined), late]));
    grace.abort();
    if (group !== undefined && session.killer !== null && !session.connection.isLost) {
      await session.killer.kill(this.#ctx, {
        group,
        name: this.#name,
        root: job.root,
        run: (ctx, argv) => this.#control(ctx, argv, job.root),
      });
    }
    channel.close();
  }

  #control(ctx: CallContext, argv: readonly string[], root: boolean): Promise<JobResult> {
    return runJob(ctx, { ...this.#options.session, killer: null }, { argv, root, lane: 'control' });
  }

  #toResult(end: ProcessEnd): JobResult {
    const { session, elevation } = this.#options;
    const { target } = session.connection;
    if (this.#streamError !== undefined) throw this.#streamError.error;
    if (this.#wrongPassword) throw sudoError(target, this.#errPrologue.text, true);
    if (end.code === null && end.signal === null) {
      if (session.connection.isLost) throw session.connection.lostError(`running ${this.#name}`);
      const message = `${this.#name} on ${describeTarget(target)} ended without an exit code.`;
      throw new MusterError('remote-command', message, { detail: this.#stderr.text(), retryable: true });
    }
    if (this.#group === undefined) {
      const output = `${this.#outPrologue.text}\n${this.#errPrologue.text}`.trim();
      throw elevation !== 'none' && /sudo|incorrect password/i.test(output)
        ? sudoError(target, output, false)
        : noShellError(target, output);
    }
    return {
      exitCode: end.code ?? 128 + signalNumber(end.signal),
      stdout: this.#stdout.text(),
      stderr: this.#stderr.text(),
      sudoAsked: this.#prompts > 0,
      startedAt: this.#startedAt,
      endedAt: this.#ctx.clock.now(),
    };
  }
}

function signalNumber(name: string | null): number {
  const full = name?.startsWith('SIG') ? name : `SIG${name}`;
  return Object.entries(constants.signals).find(([key]) => key === full)?.[1] ?? 0;
}

function endlessLoginError({ target }: SshConnection): MusterError {
  return new MusterError(
    'host-login',
    `The login shell on ${describeTarget(target)} prints too much before it runs a command.`,
    {
      host: target.name,
      fix: `Check the shell startup files of ${target.credential.user} on that host.`,
    },
  );
}

/**
 * A command's standard input. Chunks are read only as fast as the host accepts them. The next chunk is requested after the previous
 * one is fully written, so a source may reuse its buffer.
 */
type Input = string | AsyncIterable<Buffer>;

/** If code and signal are both null, the connection was lost. */
interface ProcessEnd {
  readonly code: number | null;
  readonly signal: string | null;
}

/**
 * Resolves when the channel is closed and all output has been read. It uses `close`, because `exit` can arrive in the same packet
 * as the start, before a listener is attached.
 */
function waitForEnd(channel: ClientChannel): Promise<ProcessEnd> {
  return new Promise((resolve) => {
    channel.once('close', (code?: number | null, signal?: string) => {
      resolve({ code: code ?? null, signal: signal ?? null });
    });
  });
}

/** Writes `input` and closes standard input. Returns early without an error if the process stops reading: its exit code says why. */
export async function writeInput(channel: ClientChannel, input: Input): Promise<void> {
  let closed = false;
  let wake: () => void = () => undefined;
  const onClose = () => {
    closed = true;
    wake();
  };
  channel.on('close', onClose);
  try {
    for await (const chunk of typeof input === 'string' ? [input] : input) {
      if (closed || !channel.writable) return;
      await new Promise<void>((resolve) => {
        wake = resolve;
        channel.write(chunk, () => resolve());
      });
    }
    channel.end();
  } finally {
    channel.off('close', onClose);
  }
}

/** How much of a stream's start is kept, and how much of its end. */
const HALF_BYTES = 4 * 1024 * 1024;

/** Collects a stream in bounded memory. The middle of a long stream is replaced with a note. */
export class BoundedOutput {
  readonly #half: number;
  readonly #head: Buffer[] = [];
  #headBytes = 0;
  #tail: Buffer[] = [];
  #tailBytes = 0;
  #dropped = 0;

  constructor(halfBytes: number = HALF_BYTES) {
    this.#half = halfBytes;
  }

  add(chunk: Buffer): void {
    const room = this.#half - this.#headBytes;
    if (room > 0) {
      const part = chunk.subarray(0, room);
      this.#head.push(part);
      this.#headBytes += part.length;
    }
    const rest = chunk.subarray(Math.max(0, room));
    if (rest.length === 0) return;
    this.#tail.push(rest);
    this.#tailBytes += rest.length;
    // Compacting only occasionally keeps `add` cheap.
    if (this.#tailBytes > 2 * this.#half) this.#compact();
  }

  text(): string {
    this.#compact();
    const head = Buffer.concat(this.#head).toString('utf8');
    const tail = Buffer.concat(this.#tail).toString('utf8');
    if (this.#dropped === 0) return Buffer.concat([...this.#head, ...this.#tail]).toString('utf8');
    return `${head}\n[… ${this.#dropped} bytes omitted …]\n${tail}`;
  }

  #compact(): void {
    const over = this.#tailBytes - this.#half;
    if (over <= 0) return;
    const kept = Buffer.concat(this.#tail).subarray(over);
    this.#tail = [Buffer.from(kept)];
    this.#tailBytes = kept.length;
    this.#dropped += over;
  }
}
