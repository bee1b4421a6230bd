import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { ClusterApi, ClusterNode } from '../../ports/cluster-api.ts';
import { waitUntilMet } from '../engine/checks.ts';
import { interruptible } from '../engine/pause.ts';
import type { CheckResult, LiveCluster, ReadTools, WriteTools } from '../engine/phase.ts';
import { etcdMembers, membersOf, nodeDeleted, serverMayLeave } from '../waits/etcd.ts';
import { findNode } from '../waits/node-conditions.ts';
import { targetOf } from './steps.ts';

/** Each poll makes one or two API requests. */
const POLL_MS = 250;

type ReachableCluster = Extract<LiveCluster, { readonly isReachable: true }>;

/** Met when the node's Node object, etcd member and node password are all deleted. */
export async function removedFromCluster(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
  live: LiveCluster,
): Promise<CheckResult> {
  const out = await nodeAndMemberDeleted(ctx, node, tools, live);
  if (out.state !== 'met' || !live.isReachable) return out;
  const api = await apiOf(ctx, tools, live);
  if (!(await api.hasSecret(ctx, nodePasswordOf(node, tools)))) return out;
  return {
    state: 'pending',
    waitingFor: `${node.hostname} to be removed from the cluster`,
    reason: 'its node password still exists',
  };
}

function nodePasswordOf({ hostname }: Node, { desired }: ReadTools) {
  return {
    namespace: 'kube-system',
    name: `${hostname}${traitsOf(desired.cluster.distribution).nodePasswordSecretSuffix}`,
  };
}

/** The Kubernetes API, through any server. @throws MusterError `cluster-api`, which is retryable, if none answers. */
export async function connectApi(ctx: CallContext, tools: ReadTools): Promise<ClusterApi> {
  return apiOf(ctx, tools, requireReachable(await tools.liveCluster(ctx)));
}

/** The node as the API reports it now. @throws the errors of {@link connectApi}. */
export async function readNode(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
): Promise<ClusterNode | undefined> {
  return findNode(requireReachable(await currentCluster(ctx, tools)).nodes, node);
}

export function requireReachable(live: LiveCluster): ReachableCluster {
  if (live.isReachable) return live;
  throw new MusterError('cluster-api', `The Kubernetes API is unreachable: ${live.reason}`, {
    fix: 'Check the network, and that a majority of the servers is running.',
    retryable: true,
  });
}

/** Removes a node from the cluster and waits until it is gone. For an agent, this does nothing if the API is unreachable. */
export async function removeNode(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const live = await deleteNodeAndMember(ctx, node, tools);
  if (live === null) return;
  // The cluster deletes it with the Node, but needs ten minutes if the node never registered.
  await (await apiOf(ctx, tools, live)).deleteSecret(ctx, nodePasswordOf(node, tools));
  await waitUntil(ctx, async (pollCtx) =>
    removedFromCluster(pollCtx, node, tools, await recentCluster(pollCtx, tools)),
  );
}

/** Removes a node whose host is unreachable. A server is removed only when etcd keeps its quorum without it. */
export async function removeUnreachableNode(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  if (node.role === 'server')
    await waitUntil(interruptible(ctx), (pollCtx) => serverMayLeave(pollCtx, node, tools));
  await removeNode(ctx, node, tools);
}

/**
 * Removes a node while its service is running, then stops the service immediately. A server waits for the quorum gate first. Otherwise
 * systemd would restart it within seconds, before a playbook gets that far, and it would rejoin (RKE2 docs: removing servers).
 * A server that has already left is stopped too, because the run that removed it may have died in between. After a stop request, no
 * further server leaves.
 */
export async function leaveAndStop(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  ctx.stopSoon.throwIfAborted();
  const before = await currentCluster(ctx, tools);
  const isGone = before.isReachable && (await nodeAndMemberDeleted(ctx, node, tools, before)).state === 'met';
  if (!isGone) {
    if (node.role === 'server')
      await waitUntil(interruptible(ctx), (pollCtx) => serverMayLeave(pollCtx, node, tools));
    await deleteNodeAndMember(ctx, node, tools);
    if (node.role === 'server') tools.crash('member-removed', {});
  }
  const unit = traitsOf(tools.desired.cluster.distribution).units[node.role ?? 'agent'];
  const writer = await tools.hosts.writer(ctx, targetOf(tools.desired, node));
  // Exit code 1 means that the unit does not exist, because its install was interrupted.
  const argv = ['systemctl', 'disable', '--now', '--no-block', '--', `${unit}.service`];
  await writer.exec(ctx, { argv, sudo: true, allowExit: [1] });
}

/** @returns the cluster, or null if the node is an agent and the cluster is unreachable. */
async function deleteNodeAndMember(
  ctx: CallContext,
  node: Node,
  tools: WriteTools,
): Promise<ReachableCluster | null> {
  const live = await tools.liveCluster(ctx);
  if (!live.isReachable) {
    if (node.role === 'agent') return null;
    const message = `Cannot remove ${node.hostname} from etcd: ${live.reason}`;
    throw new MusterError('cluster-api', message, {
      retryable: true,
      fix: [
        'Start another server of the cluster, then try again.',
        commandStep('To remove the whole cluster instead', 'down', tools.desired.cluster.name),
      ],
    });
  }
  if (nodeDeleted(live, node).state !== 'met') {
    await (await apiOf(ctx, tools, live)).deleteNode(ctx, node.hostname);
    await waitUntil(ctx, async (pollCtx) => nodeDeleted(await recentCluster(pollCtx, tools), node));
  }
  // Deleting a Node also removes its etcd member, but a server may have joined etcd without ever becoming a Node. Transient errors
  // are retried, because a running server that is out of etcd would rejoin.
  if (node.role === 'server')
    await waitUntil(ctx, (pollCtx) => removeMembers(pollCtx, node, tools, live.via));
  return live;
}

async function removeMembers(
  ctx: CallContext,
  node: Node,
  tools: WriteTools,
  via: Node,
): Promise<CheckResult> {
  const { cluster } = tools.desired;
  for (const { id } of membersOf(await etcdMembers(ctx, tools, via), node)) {
    await tools.clusterAccess.removeEtcdMember(ctx, { server: targetOf(tools.desired, via), cluster, id });
  }
  return { state: 'met', evidence: `${node.hostname} is not an etcd member` };
}

/** Met when the node has neither a Node object nor an etcd member. */
async function nodeAndMemberDeleted(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
  live: LiveCluster,
): Promise<CheckResult> {
  const deleted = nodeDeleted(live, node);
  if (deleted.state !== 'met' || !live.isReachable || node.role !== 'server') return deleted;
  const [member] = membersOf(await etcdMembers(ctx, tools, live.via), node);
  if (member === undefined) return deleted;
  const name = member.name === '' ? `${member.peerUrls[0] ?? member.id}, which never started` : member.name;
  return {
    state: 'pending',
    waitingFor: `${node.hostname} to be removed from etcd`,
    reason: `etcd still lists member ${name}`,
  };
}

/** Bypasses the cache, because an answer from before a change would be wrong. */
function currentCluster(ctx: CallContext, tools: ReadTools): Promise<LiveCluster> {
  return tools.liveCluster(ctx, ctx.clock.now());
}

/** Allows a slightly older answer, so that concurrent waits share one request. */
function recentCluster(ctx: CallContext, tools: ReadTools): Promise<LiveCluster> {
  return tools.liveCluster(ctx, ctx.clock.now() - POLL_MS);
}

async function waitUntil(ctx: CallContext, check: (ctx: CallContext) => Promise<CheckResult>): Promise<void> {
  await waitUntilMet(ctx, {
    check: check,
    pollMs: POLL_MS,
    onWait: ({ waitingFor, lastReason }) =>
      ctx.progress({ text: `Waiting for ${waitingFor}: ${lastReason}` }),
  });
}

function apiOf(
  ctx: CallContext,
  { clusterAccess, desired }: ReadTools,
  live: ReachableCluster,
): Promise<ClusterApi> {
  return clusterAccess.connect(ctx, targetOf(desired, live.via), desired.cluster);
}
