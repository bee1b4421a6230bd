import type { Node } from '../../../shared/model/node.ts';
import { type LockScope, lockedNodes, locksCluster } from '../../../shared/rules/runs/lock.ts';
import { phaseText } from '../../../shared/words/phases.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { ChangingPhase, Desired, LiveCluster, ReadTools } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { findNode, isServer } from '../waits/node-conditions.ts';
import { allApplied, clusterStep, targetOf } from './steps.ts';

/**
 * Keeps other laptops off the cluster while this run is active. The lock is released whenever the run ends or pauses, and acquired again when
 * it resumes: a paused run may wait for days.
 */
export const lockCluster: ChangingPhase = {
  kind: 'change',
  // The lease files last only as long as the run, so the hosts do not count as changed.
  changes: 'laptop',
  alwaysRuns: true,
  ...phaseText.lockCluster,
  id: 'lock-cluster',
  timeout: { seconds: 60 },
  plan: ({ cluster, nodes }) =>
    nodes.length === 0
      ? []
      : clusterStep('lock-cluster', `Lock ${cluster.name} on a majority of its servers`),
  verify: async (ctx, _step, tools) => {
    const evidence = await tools.lock.verify(ctx);
    if (evidence !== null) return { state: 'met', evidence };
    return { state: 'pending', waitingFor: 'the lock on the cluster', reason: 'not locked by this run' };
  },
  run: async (ctx, batch, tools) => {
    await tools.lock.acquire(ctx, { targets: reachedTargets(tools), ...(await scopeOf(ctx, tools)) });
    return allApplied(batch);
  },
};

/**
 * For a cluster that is being removed. If it has permanently lost its majority, no laptop can get one, so all remaining servers are
 * locked instead.
 */
export const lockRemainingCluster: ChangingPhase = {
  ...lockCluster,
  verify: async (ctx, step, tools) =>
    reachedTargets(tools).length === 0
      ? { state: 'met', evidence: 'no host is left to lock' }
      : lockCluster.verify(ctx, step, tools),
  run: async (ctx, batch, tools) => {
    const targets = reachedTargets(tools);
    const reached = targets.map(({ name }) => name);
    const scope = await scopeOf(ctx, tools);
    const isLost = tools.desired.skippedHosts !== undefined && !locksCluster(scope, reached);
    await tools.lock.acquire(ctx, { targets, ...(isLost ? { servers: reached, members: [] } : scope) });
    return allApplied(batch);
  },
};

function reachedTargets({ desired }: ReadTools) {
  const reached = desired.nodes.filter(({ id }) => !isSkipped(desired, id));
  return lockedNodes(reached).map((node) => targetOf(desired, node));
}

async function scopeOf(ctx: CallContext, tools: ReadTools): Promise<LockScope> {
  const { desired } = tools;
  const live = await tools.liveCluster(ctx);
  const nodes = lockedNodes(desired.nodes).filter((node) => countsForMajority(node, desired, live));
  return { servers: nodes.map(({ hostname }) => hostname), members: membersOf(live, nodes, tools) };
}

/**
 * A dead or failed server that never joined must not block the servers that did: every lock needs a majority of those anyway. One that did join
 * always counts, because the API that does not list it may be that of a second, empty cluster.
 */
export function countsForMajority(server: Node, desired: Desired, live: LiveCluster): boolean {
  // A dead server that is being removed still counts as a member, which is the majority that two locks must share.
  if (server.reassignment !== null && isSkipped(desired, server.id) && live.isReachable) return false;
  if (server.status === 'active' || server.facts?.clusterData.some(({ hasDatastore }) => hasDatastore))
    return true;
  const isOutside = live.isReachable && findNode(live.nodes, server) === undefined;
  return !(isOutside && (isSkipped(desired, server.id) || server.status === 'failed'));
}

/**
 * The servers that are in the cluster now. The API is preferred, because another laptop may have added servers that this site file
 * does not list. If it is unreachable, every server that may be a member counts.
 */
function membersOf(live: LiveCluster, nodes: readonly Node[], tools: ReadTools): readonly string[] {
  if (live.isReachable) return live.nodes.filter(isServer).map(({ name }) => name);
  const mayBeIn = ({ id }: Node) => {
    const { status, facts } = tools.nodeById(id);
    return status === 'active' || facts === null || facts.installed.length > 0;
  };
  return nodes.filter(mayBeIn).map(({ hostname }) => hostname);
}
