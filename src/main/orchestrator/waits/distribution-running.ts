import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import {
  describeWait,
  findCrashLoop,
  findFatal,
  findKubeletLoop,
  findStop,
  type UnitExit,
} from '../../../shared/rules/runs/explain-journal.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { journalCommand, unitCommand, versionCommand } from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { CheckResult } from '../engine/phase.ts';

/** Enough to see that a message has been repeated for a minute. */
const JOURNAL_LINES = 200;
/** Enough for several starts, each with the logs of its components. */
const ATTEMPT_LINES = 5000;

export interface UnitRequest {
  readonly runner: ReadRunner;
  readonly node: Node;
  readonly unit: string;
  /** Journal lines before this time (laptop clock, milliseconds) are from an earlier attempt. Null skips the journal. */
  readonly since: number | null;
}

/**
 * Met when the unit is active. Until then the journal gives the reason, and a fatal message, a crash loop or a stop ends the
 * wait. The result of `systemctl start` is not trusted: it also succeeds if ExecCondition skips the unit (systemd.service(5)).
 */
export async function unitActive(ctx: CallContext, request: UnitRequest): Promise<CheckResult> {
  const { runner, node, unit, since } = request;
  const { stdout } = await runner.read(ctx, unitCommand(`${unit}.service`));
  const state = parseProperties(stdout);
  if (state.get('ActiveState') === 'active') return { state: 'met', evidence: `${unit} is active` };
  const waitingFor = `${unit} on ${node.hostname}`;
  const activity = `${state.get('ActiveState') ?? 'unknown'} (${state.get('SubState') ?? 'unknown'})`;
  if (state.get('LoadState') !== 'loaded') return { state: 'pending', waitingFor, reason: 'not installed' };
  if (since === null) return { state: 'pending', waitingFor, reason: activity };
  const attempt = isBetweenStarts(state) ? await readJournal(ctx, request, { lines: ATTEMPT_LINES }) : [];
  const lines = await readCurrentStart(ctx, request, state);
  const fatal = findFatal(lines);
  if (fatal !== null) return failure(request, fatal.meaning, fatal);
  const ended = checkKubelet(request, lines) ?? (await checkExits(ctx, request, state, attempt));
  return ended ?? { state: 'pending', waitingFor, ...(describeWait(lines) ?? { reason: activity }) };
}

/** For a unit that is active although its node is not usable yet: adds a known problem from the journal, or ends the wait. */
export async function explainWait(
  ctx: CallContext,
  request: UnitRequest,
  wait: Extract<CheckResult, { readonly state: 'pending' }>,
): Promise<CheckResult> {
  const { stdout } = await request.runner.read(ctx, unitCommand(`${request.unit}.service`));
  const lines = await readCurrentStart(ctx, request, parseProperties(stdout));
  const cause = describeWait(lines);
  const explained =
    cause?.fix === undefined ? wait : { ...wait, reason: `${wait.reason}; ${cause.reason}`, fix: cause.fix };
  return checkKubelet(request, lines) ?? explained;
}

function checkKubelet(request: UnitRequest, lines: readonly string[]): CheckResult | null {
  const loop = findKubeletLoop(lines);
  return loop && failure(request, `The kubelet is in a crash loop: it has exited ${loop.count} times.`, loop);
}

/** A stuck agent keeps logging errors until its unit restarts. Those lines belong to the earlier attempt. */
function readCurrentStart(
  ctx: CallContext,
  request: UnitRequest,
  state: UnitState,
): Promise<readonly string[]> {
  const invocation = state.get('InvocationID') ?? '';
  return readJournal(ctx, request, {
    lines: JOURNAL_LINES,
    ...(/^[0-9a-f]{32}$/.test(invocation) && { invocation }),
  });
}

type UnitState = ReadonlyMap<string, string>;

function isStopped(state: UnitState): boolean {
  return ['failed', 'inactive'].includes(state.get('ActiveState') ?? '');
}

function isBetweenStarts(state: UnitState): boolean {
  return isStopped(state) || state.get('SubState') === 'auto-restart';
}

async function readJournal(
  ctx: CallContext,
  { runner, node, unit, since }: UnitRequest,
  options: { readonly lines: number; readonly invocation?: string },
): Promise<readonly string[]> {
  const hostTime = (since ?? 0) + (node.facts?.clockSkewMs ?? 0);
  const command = journalCommand({ unit, since: `@${Math.floor(hostTime / 1000) - 1}`, ...options });
  return (await runner.read(ctx, command)).stdout.split('\n').filter((line) => line !== '');
}

/** Exits are counted in the journal, because NRestarts also counts earlier attempts. */
async function checkExits(
  ctx: CallContext,
  request: UnitRequest,
  state: UnitState,
  attempt: readonly string[],
): Promise<CheckResult | null> {
  const { runner, unit } = request;
  const loop = findCrashLoop(attempt);
  if (loop !== null)
    return exitFailure(request, `${unit} is in a crash loop: it has exited ${loop.exits} times.`, loop);
  const stop = isStopped(state) ? findStop(attempt) : null;
  if (stop === null) return null;
  // The state is older than the journal. A queued job may have started the unit in between.
  const latest = parseProperties((await runner.read(ctx, unitCommand(`${unit}.service`))).stdout);
  if (!isStopped(latest)) return null;
  const status = `${latest.get('ActiveState')}, result: ${latest.get('Result') ?? 'unknown'}`;
  return exitFailure(request, `${unit} has stopped (${status}), and systemd will not restart it.`, stop);
}

function exitFailure(request: UnitRequest, summary: string, { line, known }: UnitExit): CheckResult {
  // The fix of a `waiting` message could do harm here: the line may be unrelated to the exit.
  if (known !== null && known.kind !== 'waiting')
    return failure(request, `${summary} ${known.meaning}`, { line, fix: known.fix });
  const fix = `Run \`journalctl -u ${request.unit}\` on ${request.node.hostname} to find the cause, and fix it.`;
  return failure(request, summary, { line, fix });
}

function failure(
  { node, unit }: UnitRequest,
  message: string,
  { line, fix }: { readonly line: string | null; readonly fix: string },
): CheckResult {
  const error = new MusterError('node-failed', `${node.hostname}: ${message}`, {
    fix,
    ...(line !== null && { detail: `${unit} logged: ${line}` }),
  });
  return { state: 'failed', error };
}

/** Parses the `Name=value` lines of `systemctl show`. */
export function parseProperties(text: string): ReadonlyMap<string, string> {
  return new Map(
    text.split('\n').flatMap((line): [string, string][] => {
      const at = line.indexOf('=');
      return at < 0 ? [] : [[line.slice(0, at), line.slice(at + 1)]];
    }),
  );
}

export interface VersionRequest {
  readonly runner: ReadRunner;
  readonly node: Node;
  readonly cluster: Cluster;
  /** Facts older than this (ISO 8601) are ignored. Null always queries the host. */
  readonly factsSince: string | null;
}

/**
 * Met when the binary on the host reports the desired version. Recent facts are used if possible, because running the binary is the
 * slowest check and every phase would repeat it.
 */
export async function installedVersion(ctx: CallContext, request: VersionRequest): Promise<CheckResult> {
  const { runner, node, cluster } = request;
  if (factsShowVersion(request))
    return { state: 'met', evidence: `${cluster.distribution} is ${cluster.version}` };
  const waitingFor = `${cluster.distribution} ${cluster.version} on ${node.hostname}`;
  for (const binary of traitsOf(cluster.distribution).binaryCandidates) {
    const { exitCode, stdout } = await runner.read(ctx, versionCommand(binary));
    if (exitCode !== 0) continue;
    const found = parseVersion(stdout);
    if (found === cluster.version) return { state: 'met', evidence: `${binary} is ${found}` };
    return { state: 'pending', waitingFor, reason: `${binary} is ${found ?? 'an unknown version'}` };
  }
  return { state: 'pending', waitingFor, reason: 'not installed' };
}

function factsShowVersion({ node, cluster, factsSince }: VersionRequest): boolean {
  if (factsSince === null || node.facts === null || node.facts.observedAt < factsSince) return false;
  const { distribution, version } = cluster;
  return node.facts.installed.some(
    (found) => found.distribution === distribution && found.version === version,
  );
}

/** Parses output such as `rke2 version v1.36.4+rke2r1 (abcdef)`. */
export function parseVersion(text: string): string | null {
  return /\bversion (v\S+)/.exec(text)?.[1] ?? null;
}
