import { isRemoval } from '../../../../shared/model/change.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import { commandStep } from '../../../../shared/model/fix.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { count } from '../../../../shared/words/grammar.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { isSelected } from '../../engine/limit.ts';
import type { CheckResult, ReadOnlyPhase, ReadTools } from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { clusterStep, currentNodes } from '../../phases/steps.ts';
import { serverVotes } from '../../waits/etcd.ts';
import { firstUnmet } from '../../waits/first-unmet.ts';
import { findNode, nodeReady } from '../../waits/node-conditions.ts';

export const verifyCluster: ReadOnlyPhase = {
  ...phaseText.verifyCluster,
  kind: 'observe',
  id: 'verify-cluster',
  timeout: { seconds: 600 },
  installStage: 'completed',
  plan: (desired) => clusterStep('verify-cluster', `Verify ${desired.cluster.name}`),
  verify: async (ctx, _step, tools) => {
    const { desired } = tools;
    const live = await tools.liveCluster(ctx);
    // An agent outside the limit may be down, but the cluster needs every server that has joined.
    const hasJoined = (node: Node) =>
      node.status === 'active' || (live.isReachable && findNode(live.nodes, node) !== undefined);
    const nodes = currentNodes(tools)
      .filter(({ id, reassignment }) => reassignment === null && !isSkipped(desired, id))
      .filter((node) => isSelected(desired, node) || (node.role === 'server' && hasJoined(node)));
    const servers = nodes.filter(({ role }) => role === 'server');
    const isReady = (node: Node) => () => nodeReady(live, node, desired.cluster);
    const result = await firstUnmet([
      ...servers.map(isReady),
      async () =>
        firstUnmet(
          (await Promise.all(servers.map((server) => serverVotes(ctx, server, tools)))).map(
            (vote) => () => vote,
          ),
        ),
      () => removedServersAreUnlisted(ctx, tools),
      () => agentsReachServers(ctx, nodes, tools),
      ...nodes.filter(({ role }) => role === 'agent').map(isReady),
    ]);
    if (result.state !== 'met') return result;
    const evidence = `${count(nodes.length, 'node', 'nodes')} Ready, ${count(servers.length, 'voter', 'voters')}, ${desired.cluster.version}`;
    return { state: 'met', evidence };
  },
};

/** While the `kubernetes` Service lists a removed server, some requests from pods fail (rancher/rke2#1959). */
async function removedServersAreUnlisted(ctx: CallContext, tools: ReadTools): Promise<CheckResult> {
  const removed = (tools.desired.changes ?? [])
    .filter((change) => isRemoval(change) && change.role === 'server' && change.nextRole !== 'server')
    .map(({ nodeId }) => tools.nodeById(nodeId));
  const addresses = removed.length === 0 ? [] : await (await connectApi(ctx, tools)).apiServerAddresses(ctx);
  const listed = removed.find(({ internalIp }) => addresses.includes(internalIp));
  if (listed === undefined) return { state: 'met', evidence: 'no removed server is listed' };
  return {
    state: 'pending',
    waitingFor: `${listed.hostname} to be removed from the kubernetes Service`,
    reason: `it still lists ${listed.internalIp}`,
    fix: `Make sure that no API server is running on ${listed.hostname}.`,
  };
}

/** A kubelet renews its Lease every 10 seconds. */
const RENEWAL_MS = 25_000;
/** An agent that knows another server has found it by then. */
const SILENCE_MS = 90_000;
const POLL_MS = 1000;

/**
 * An agent that knows only removed servers stays Ready for most of a minute (rancher/rke2#6208). Each Lease is compared with its own
 * earlier value, because the clocks of the hosts may differ.
 */
async function agentsReachServers(
  ctx: CallContext,
  nodes: readonly Node[],
  tools: ReadTools,
): Promise<CheckResult> {
  const met = { state: 'met', evidence: 'all agents reach a server' } as const;
  let silent = nodes.filter(({ role }) => role === 'agent').map(({ hostname }) => hostname);
  if (
    silent.length === 0 ||
    !tools.desired.changes?.some((each) => isRemoval(each) && each.role === 'server')
  )
    return met;
  const api = await connectApi(ctx, tools);
  const before = await api.leaseRenewals(ctx);
  const end = ctx.clock.now() + RENEWAL_MS;
  while (ctx.clock.now() < end && !ctx.stopSoon.aborted) {
    await ctx.clock.sleep(POLL_MS, ctx.signal);
    const now = await api.leaseRenewals(ctx);
    silent = silent.filter((name) => now.get(name) === before.get(name));
    if (silent.length === 0) return met;
  }
  const reason = `no heartbeat from ${silent.join(', ')} since a server was removed`;
  const fix = [commandStep('To make them look for the remaining servers', 'restart', ...silent)];
  const error = new MusterError('node-failed', `There has been ${reason}.`, { fix });
  return {
    state: 'pending',
    waitingFor: 'all agents to reach a remaining server',
    reason,
    fix,
    timeout: { ms: SILENCE_MS, error },
  };
}
