import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { countExits, describeWait, findFatal } from '../../../shared/rules/runs/explain-journal.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { journalCommand, unitCommand, versionCommand } from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { CheckResult } from '../engine/phase.ts';

/** A restart loop writes about ten lines per attempt. */
const JOURNAL_LINES = 60;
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
 * Met when the unit is active. Until then the journal gives the reason, and a fatal message ends the wait. The result of `systemctl
 * start` is not trusted: it also succeeds if ExecCondition skips the unit (systemd.service(5)).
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
  const invocation = state.get('InvocationID') ?? '';
  return checkJournal(ctx, request, {
    waitingFor,
    activity,
    invocation,
  });
}

async function checkJournal(
  ctx: CallContext,
  { runner, node, unit, since }: UnitRequest,
  status: {
    readonly waitingFor: string;
    readonly activity: string;
    readonly invocation: string;
  },
): Promise<CheckResult> {
  const hostTime = (since ?? 0) + (node.facts?.clockSkewMs ?? 0);
  const sinceSeconds = `@${Math.floor(hostTime / 1000) - 1}`;
  // A stuck agent keeps logging errors until its unit restarts. Those lines belong to the earlier attempt too.
  const invocation = /^[0-9a-f]{32}$/.test(status.invocation) && { invocation: status.invocation };
  const { stdout } = await runner.read(
    ctx,
    journalCommand({ unit, lines: JOURNAL_LINES, since: sinceSeconds, ...invocation }),
  );
  const lines = stdout.split('\n').filter((line) => line !== '');
  // The lines above show one exit at most, and NRestarts also counts other causes and earlier attempts.
  const attempt =
    countExits(lines) === 0
      ? null
      : await runner.read(ctx, journalCommand({ unit, lines: ATTEMPT_LINES, since: sinceSeconds }));
  const fatal = findFatal(lines, countExits(attempt?.stdout.split('\n') ?? []));
  if (fatal === null) {
    const reason = describeWait(lines) ?? status.activity;
    return { state: 'pending', waitingFor: status.waitingFor, reason };
  }
  const error = new MusterError('node-failed', `${node.hostname}: ${fatal.meaning}`, {
    fix: fatal.fix,
    detail: `${unit} logged: ${fatal.line}`,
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
