import { installsNodes } from '../../../shared/model/change.ts';
import { fromWireError, MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { desiredRoleOf, type Node } from '../../../shared/model/node.ts';
import { clusterDataOf } from '../../../shared/rules/cluster/existing-cluster.ts';
import { isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { checkUnplanned } from '../../../shared/rules/converge/check-unplanned.ts';
import { checkNetwork } from '../../../shared/rules/network/check-network.ts';
import { MISSING_BUNDLE_RULE } from '../../../shared/rules/preflight/bundle.ts';
import { isInstalled } from '../../../shared/rules/preflight/installed.ts';
import { checkLimit } from '../../../shared/rules/preflight/limit.ts';
import { checkNewCluster, spareHostsFinding } from '../../../shared/rules/preflight/membership.ts';
import { checkPreflight, isBlocked } from '../../../shared/rules/preflight/preflight.ts';
import { inspectedNodes, type PreflightInput } from '../../../shared/rules/preflight/rule.ts';
import { lockedNodes } from '../../../shared/rules/runs/lock.ts';
import { phaseText } from '../../../shared/words/phases.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { CheckResult, ReadOnlyPhase, ReadTools, SpareHost } from '../engine/phase.ts';
import { HOST_UNREACHABLE, isSkipped } from '../engine/run-state.ts';
import { compareWithActual, readActualState } from './actual-state.ts';
import { clusterStep, targetOf } from './steps.ts';
import { testNetwork } from './test-network.ts';

const PARALLEL_HOSTS = 20;
/** For all spare hosts together: a site can have thousands that are switched off. */
const SPARE_HOSTS_MS = 30_000;

/** A blocking finding stops the run here. */
export const preflight: ReadOnlyPhase = {
  kind: 'observe',
  ...phaseText.preflight,
  id: 'preflight',
  timeout: { seconds: 120 },
  plan: (desired) => clusterStep('preflight', `Run preflight checks for ${desired.cluster.name}`),
  verify: (ctx, _step, tools) => runPreflight(ctx, tools, []),
};

/** @param more the findings of an operation's own checks. */
export async function runPreflight(
  ctx: CallContext,
  tools: ReadTools,
  more: readonly Finding[],
): Promise<CheckResult> {
  const { cluster, nodes, bundle } = tools.desired;
  const isReached = ({ id }: Node) => !isSkipped(tools.desired, id);
  const inspected = nodes.map((node) => {
    const now = tools.nodeById(node.id);
    return { node: now, facts: isReached(node) ? now.facts : null, error: null };
  });
  const input = { cluster, nodes: inspected, bundle };
  const duplicateCluster = tools.desired.mayCreateCluster === true ? null : checkNewCluster(input);
  const { findings, locked } = await checkHosts(ctx, input, tools, [
    ...more,
    ...checkLimit(input, tools.desired.limit),
    ...(duplicateCluster === null ? [] : [duplicateCluster]),
  ]);
  if (locked !== null) return { state: 'failed', error: locked };
  tools.reportFindings(findings);
  const blocking = findings.filter(({ severity }) => severity === 'block');
  if (blocking.length > 0) return { state: 'failed', error: blockedError(blocking) };
  const warnings = findings.filter(({ severity }) => severity === 'warn').length;
  return {
    state: 'met',
    evidence: warnings === 0 ? 'no problems found' : `${warnings} ${warnings === 1 ? 'warning' : 'warnings'}`,
  };
}

/**
 * All checks that need facts from hosts, for a run and for `muster check`. The hardware and software of skipped and leaving hosts do not matter.
 * @param ofRun findings that only apply to a run; null outside a run.
 * @returns with `locked`, the error to report instead of the findings, because another run is changing the hosts.
 */
export async function checkHosts(
  ctx: CallContext,
  input: PreflightInput,
  tools: ReadTools,
  ofRun: readonly Finding[] | null = null,
): Promise<{ readonly findings: readonly Finding[]; readonly locked: MusterError | null }> {
  const { desired } = tools;
  // A missing secret must stop the run before it changes a host.
  await tools.readSecrets(ctx);
  const ignored = new Set(
    desired.nodes.flatMap((node) =>
      isSkipped(desired, node.id) || desiredRoleOf(node) === null ? [node.hostname] : [],
    ),
  );
  const findings = [
    ...tools.bundleFindings,
    ...checkPreflight(input)
      .filter(({ subject }) => subject.kind !== 'node' || !ignored.has(subject.name))
      .filter(({ rule }) => rule !== MISSING_BUNDLE_RULE || installsNodes(desired.changes)),
    ...checkNetwork(input, await testNetwork(ctx, input, tools)),
    ...(ofRun ?? []),
    ...(await checkSpareHosts(ctx, input, tools)),
    ...(await checkInstalledNodes(ctx, input, tools, ofRun !== null)),
  ];
  return { findings, locked: isBlocked(findings) ? await findOtherRun(ctx, input, tools) : null };
}

/** Compares the installed nodes with the desired state. In a run, every difference must be in its plan. */
async function checkInstalledNodes(
  ctx: CallContext,
  input: PreflightInput,
  tools: ReadTools,
  isRun: boolean,
): Promise<readonly Finding[]> {
  const { desired } = tools;
  if (!desired.nodes.some(({ status }) => isOccupied(status))) return [];
  const factsOf = async ({ id }: Node) => {
    const { facts = null, error = null } = input.nodes.find(({ node }) => node.id === id) ?? {};
    if (facts !== null) return facts;
    throw fromWireError(error ?? { code: 'host-unreachable', message: HOST_UNREACHABLE, retryable: true });
  };
  const actual = desired.actual ?? (await readActualState(ctx, tools, factsOf));
  const { changes, findings } = await compareWithActual(ctx, actual, tools);
  // An install that has no cluster to compare with writes the configuration of every node that has not joined yet.
  const installs = changes.filter(
    ({ action, nodeId }) =>
      action !== 'remove-member' && !isInstalled(tools.nodeById(nodeId), desired.cluster),
  );
  return [...findings, ...checkUnplanned(changes, isRun ? (desired.changes ?? installs) : null)];
}

/**
 * Hosts that another run is changing look half installed, and the fix for that finding is to uninstall them. Report its lock instead.
 * @returns the error `cluster-locked`, or null if no other run is active.
 */
function findOtherRun(
  ctx: CallContext,
  input: PreflightInput,
  { desired, locks }: Pick<ReadTools, 'desired' | 'locks'>,
): Promise<MusterError | null> {
  // Each rejected sudo password may count towards a lockout.
  const readable = inspectedNodes(input).flatMap(({ node, facts }) =>
    facts.sudo === 'denied' ? [] : [node],
  );
  const servers = lockedNodes(readable).map((node) => targetOf(desired, node));
  return locks.findConflict(ctx, desired.cluster.name, servers);
}

/** If the cluster would be created, checks whether spare hosts already run it. */
export async function checkSpareHosts(
  ctx: CallContext,
  input: PreflightInput,
  { desired, hosts }: Pick<ReadTools, 'desired' | 'hosts'>,
): Promise<readonly Finding[]> {
  const { cluster, spareHosts = [], mayCreateCluster = false } = desired;
  const exists = inspectedNodes(input).some(
    ({ facts }) => clusterDataOf(cluster.distribution, facts) !== null,
  );
  if (exists || mayCreateCluster || spareHosts.length === 0) return [];
  const what = `Checking whether ${cluster.name} already runs on spare hosts`;
  ctx.progress({ text: what });
  const ask = async (limited: CallContext, { node, target }: SpareHost) => {
    const unknown = { hostname: node.hostname, facts: node.facts, answered: false };
    if (target === null || limited.signal.aborted) return unknown;
    try {
      return { ...unknown, facts: await hosts.facts(limited, target), answered: true };
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof MusterError)) throw error;
      return unknown;
    }
  };
  const asked = await withDeadline(ctx, { ms: SPARE_HOSTS_MS, what }, (limited) =>
    mapLimited(spareHosts, PARALLEL_HOSTS, (host) => ask(limited, host)),
  );
  const finding = spareHostsFinding(input, asked);
  return finding === null ? [] : [finding];
}

export function blockedError(blocking: readonly Finding[]): MusterError {
  const [first] = blocking;
  const count = blocking.length === 1 ? '1 finding blocks' : `${blocking.length} findings block`;
  const example = first === undefined ? '' : `: ${first.rule} ${first.subject.name}: ${first.fact}`;
  return new MusterError('preflight-blocked', `${count} the run${example}`, {
    fix: 'Fix the problems in the findings. Nothing was changed on any host.',
  });
}
