import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import {
  type HostLogRequest,
  type HostLogSource,
  type HostLogSources,
  podNamePattern,
  unitNamePattern,
} from '../../../shared/contract/log.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep, withCliHint } from '../../../shared/model/fix.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { maskLogLine } from '../../../shared/rules/text/mask-log.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { hostLogText } from '../../../shared/words/log.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import {
  fileTailCommand,
  journalTailCommand,
  type LogTail,
  logSourcesCommand,
  podLogCommand,
  type ReadCommand,
} from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { AppDeps } from '../deps.ts';
import { protectSiteSecrets } from '../secrets/required-secrets.ts';
import { findNamed } from '../sites/sites.ts';
import { targetOfNode } from './terminal-hosts.ts';

type LogDeps = Pick<AppDeps, 'stores' | 'hosts' | 'vault'>;

/** For everything except following. */
const DEADLINE_MS = 60_000;
const MAX_LINE_LENGTH = 8192;
/** A host cannot be paused. If the reader is this far behind, the oldest lines are skipped. */
const MAX_BUFFERED_CHARACTERS = 16 * 1024 * 1024;
const LINES_PER_BATCH = 500;
const MAX_SOURCES = 2000;

/** @param name `HOST` or `SITE/HOST`. @throws MusterError `not-found`. */
export function hostNamed({ stores }: Pick<AppDeps, 'stores'>, name: string): Node {
  const nodes = stores.sites.list().flatMap(({ id }) => stores.nodes.ofSite(id));
  if (nodes.length === 0) {
    throw new MusterError('not-found', 'There are no hosts in the database yet.', {
      fix: [commandStep('To import a site file', 'plan', 'site.yaml')],
    });
  }
  const named = nodes.map((node) => ({ node, siteId: node.siteId, name: node.hostname }));
  return findNamed({ stores }, named, { kind: 'host', name }).node;
}

/** A connected host, with the logs that it has. */
export interface LogHost {
  readonly runner: ReadRunner;
  readonly sources: HostLogSources;
  /** Paths of the logs that are listed as units but are not in the journal. */
  readonly files: ReadonlyMap<string, string>;
  readonly hasPreviousBoot: boolean;
}

/**
 * Connects to a host and lists its logs. From then on, the vault redacts all secrets of the host's site.
 * @throws MusterError `not-found`, `secret-sealed`, `deadline`, and connection and login errors.
 */
export async function openLogHost(ctx: CallContext, deps: LogDeps, nodeId: NodeId): Promise<LogHost> {
  const target = targetOfNode(deps, nodeId);
  const node = deps.stores.nodes.byId(nodeId);
  const cluster = node?.clusterId ? deps.stores.clusters.byId(node.clusterId) : null;
  await protectSiteSecrets(ctx, deps, target.credential.siteId);
  const runner = await deps.hosts.reader(ctx, target);
  // RKE2 and K3s start these programs themselves (RKE2 docs: logging).
  const agent = `${cluster?.dataDir}/agent`;
  const candidates =
    cluster === null
      ? []
      : Object.entries({
          kubelet: `${agent}/logs/kubelet.log`,
          containerd: `${agent}/containerd/containerd.log`,
        });
  const limit = { ms: DEADLINE_MS, what: `Listing the logs of ${target.name}` };
  const { stdout } = await withDeadline(ctx, limit, (limited) =>
    runner.read(limited, logSourcesCommand(candidates.map(([, path]) => path))),
  );
  const [units = [], pods = [], present = [], previous = []] = stdout
    .split('\0', 4)
    .map((part) => part.split('\n'));
  const files = new Map(candidates.filter(([, path]) => present.includes(path)));
  // The node's own service can be followed before it is installed.
  const own = cluster === null ? [] : [traitsOf(cluster.distribution).units[node?.role ?? 'agent']];
  const unitNames = units.map((line) => (line.split(' ', 1)[0] ?? '').replace(/\.service$/, ''));
  const sources = {
    units: validNames([...own, ...files.keys(), ...unitNames], unitNamePattern),
    pods: validNames(
      pods.map((directory) => directory.split('_', 2).join('/')),
      podNamePattern,
    ),
  };
  return { runner, sources, files, hasPreviousBoot: previous[0] !== '0' };
}

/** Services come first, because a host can have thousands of mounts and scopes. */
function validNames(names: readonly string[], pattern: RegExp): string[] {
  return [...new Set(names.filter((name) => pattern.test(name)))]
    .toSorted((a, b) => Number(a.includes('.')) - Number(b.includes('.')) || a.localeCompare(b))
    .slice(0, MAX_SOURCES);
}

/** @throws MusterError `not-found` for a unit or pod that the host does not have: a mistyped name would look like an empty log. */
export function logCommandOf(host: LogHost, source: HostLogSource, tail: LogTail): ReadCommand {
  // These are the messages that the console shows.
  const kernelAndSystemd = ['_TRANSPORT=kernel', '+', '_PID=1'];
  switch (source.kind) {
    case 'system':
      return journalTailCommand([], tail);
    case 'boot':
      return journalTailCommand(['--boot=0', ...kernelAndSystemd], tail);
    case 'previous-boot':
      if (!host.hasPreviousBoot) throw noPreviousBoot(host.runner.target.name);
      return journalTailCommand(['--boot=-1'], { ...tail, follow: false });
    case 'unit': {
      const name = source.name.replace(/\.service$/, '');
      if (!host.sources.units.includes(name)) throw unknownSource(host, source);
      const file = host.files.get(source.name);
      return file === undefined
        ? journalTailCommand([`--unit=${source.name}`], tail)
        : fileTailCommand(file, tail);
    }
    case 'pod':
      return podLogCommand(podNamed(host, source.name), tail);
  }
}

function noPreviousBoot(host: string): MusterError {
  return new MusterError('not-found', `The journal of ${host} has no previous boot.`, {
    fix: 'To keep the journal across reboots, set Storage=persistent in /etc/systemd/journald.conf.',
  });
}

function podNamed(host: LogHost, name: string): string {
  const matching = host.sources.pods.filter((pod) => pod === name || pod.endsWith(`/${name}`));
  const [only, second] = matching;
  if (only === undefined) throw unknownSource(host, { kind: 'pod', name });
  if (second === undefined) return only;
  throw new MusterError('not-found', `More than one namespace has a pod "${name}".`, {
    fix: `Use one of: ${matching.join(', ')}.`,
  });
}

function unknownSource(
  { runner, sources }: LogHost,
  { kind, name }: Extract<HostLogSource, { name: string }>,
) {
  const host = runner.target.name;
  const similar = (kind === 'pod' ? sources.pods : sources.units).filter(
    (known) => known.includes(name) || name.startsWith(known),
  );
  return new MusterError('not-found', `${host} has no log of a ${kind} "${name}".`, {
    fix:
      similar.length > 0
        ? `Use one of: ${similar.slice(0, 10).join(', ')}.`
        : [withCliHint('Choose one of its units or pods', `\`muster logs ${host} --list\``)],
  });
}

/**
 * Yields the lines of a host's log in batches, without secrets and control characters. Changes nothing on the host.
 * @throws the errors of {@link openLogHost} and {@link logCommandOf}; MusterError `remote-command`.
 */
export async function* readHostLog(
  ctx: CallContext,
  deps: LogDeps,
  { nodeId, source, ...tail }: HostLogRequest,
): AsyncGenerator<string[]> {
  const host = await openLogHost(ctx, deps, nodeId);
  const command = logCommandOf(host, source, tail);
  // An empty batch tells the reader that the log is open.
  yield [];
  yield* streamLines(ctx, deps, { runner: host.runner, command, follow: tail.follow });
}

/** Yields the output of a command like {@link readHostLog}. When the reader stops, the command is killed on the host. */
export async function* streamLines(
  ctx: CallContext,
  { vault }: Pick<AppDeps, 'vault'>,
  { runner, command, follow }: { runner: ReadRunner; command: ReadCommand; follow: boolean },
): AsyncGenerator<string[]> {
  const buffer = new LineBuffer(vault);
  const stop = new AbortController();
  const stoppable = { ...ctx, signal: AbortSignal.any([ctx.signal, stop.signal]) };
  let wake: () => void = () => undefined;
  let isRunning = true;
  const onStdout = (chunk: Buffer) => {
    buffer.push(chunk);
    wake();
  };
  const read = (limited: CallContext) => runner.read(limited, { ...command, onStdout });
  const limit = { ms: DEADLINE_MS, what: `Reading a log of ${runner.target.name}` };
  const reading = follow ? read(stoppable) : withDeadline(stoppable, limit, read);
  const ended = Promise.allSettled([reading]).then(() => {
    isRunning = false;
    buffer.end();
    wake();
  });
  try {
    while (isRunning || !buffer.isEmpty) {
      if (buffer.isEmpty) await new Promise<void>((resolve) => (wake = resolve));
      else yield buffer.take();
    }
    await reading;
  } finally {
    stop.abort();
    await ended;
  }
}

/** Splits untrusted output into lines, in bounded memory. Secrets are redacted first, so that cutting a line cannot expose half of one. */
class LineBuffer {
  readonly #vault: AppDeps['vault'];
  readonly #redactor;
  readonly #decoder = new StringDecoder('utf8');
  #lines: string[] = [];
  #characters = 0;
  #partial = '';
  #skipped = 0;

  constructor(vault: AppDeps['vault']) {
    this.#vault = vault;
    this.#redactor = vault.createStreamRedactor();
  }

  get isEmpty(): boolean {
    return this.#lines.length === 0;
  }

  push(chunk: Buffer): void {
    this.#add(this.#redactor.push(this.#decoder.write(chunk)));
  }

  end(): void {
    this.#add(`${this.#redactor.flush()}\n`);
  }

  take(): string[] {
    const note = this.#skipped === 0 ? [] : [hostLogText.skipped(this.#skipped)];
    this.#skipped = 0;
    return [...note, ...this.#remove(LINES_PER_BATCH).map((line) => this.#clean(line))];
  }

  #add(text: string): void {
    const lines = (this.#partial + text).split('\n').map((line) => line.slice(0, MAX_LINE_LENGTH + 1));
    this.#partial = lines.pop() ?? '';
    for (const line of lines.filter((one) => one !== '')) {
      this.#lines.push(line);
      this.#characters += costOf(line);
    }
    if (this.#characters > MAX_BUFFERED_CHARACTERS)
      this.#skipped += this.#remove(Math.floor(this.#lines.length / 2)).length;
  }

  #remove(count: number): string[] {
    const removed = this.#lines.splice(0, count);
    for (const line of removed) this.#characters -= costOf(line);
    return removed;
  }

  /** Redacts again, because a colour code may have split a secret. */
  #clean(line: string): string {
    const plain = this.#vault.redact(stripVTControlCharacters(line).replace(/\r$/, ''));
    return visible(maskLogLine(plain)) + (line.length > MAX_LINE_LENGTH ? hostLogText.cut : '');
  }
}

/** A short string takes more memory than its characters. */
function costOf(line: string): number {
  return line.length + 32;
}
