import { z } from 'zod';
import { MusterError } from '../../../shared/model/error.ts';
import type { Node } from '../../../shared/model/node.ts';
import { lastReplicas, type Replica } from '../../../shared/rules/cluster/longhorn.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { longhornText } from '../../../shared/words/storage.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { waitUntilMet } from '../engine/checks.ts';
import type { CheckResult, ReadTools } from '../engine/phase.ts';
import { conditionOf } from '../waits/node-conditions.ts';
import { connectApi } from './leave-cluster.ts';

/** Lists cover all namespaces, because Longhorn can be installed in any. */
const API = '/apis/longhorn.io/v1beta2';
const POLL_MS = 1000;
const REMOVAL_MS = 60_000;

const text = z.string().default('').transform(oneLine);
const metadata = z.object({ namespace: text, name: text, deletionTimestamp: z.string().nullish() });
const conditions = z.array(z.object({ type: text, status: text, reason: text, message: text })).nullish();

const nodeSchema = z.object({
  metadata,
  spec: z.object({
    allowScheduling: z.boolean().default(false),
    disks: z
      .record(z.string(), z.object({ path: text, allowScheduling: z.boolean().default(false) }))
      .nullish(),
  }),
  status: z
    .object({
      conditions,
      diskStatus: z
        .record(z.string(), z.object({ conditions, storageAvailable: z.number().default(0) }))
        .nullish(),
    })
    .default({}),
});
export type LonghornNode = z.infer<typeof nodeSchema>;

const replicaSchema = z.object({
  metadata,
  spec: z.object({ volumeName: text, nodeID: text, healthyAt: text, lastHealthyAt: text, failedAt: text }),
});

const volumeSchema = z.object({
  metadata,
  spec: z.object({ accessMode: text }).prefault({}),
  status: z
    .object({ kubernetesStatus: z.object({ namespace: text, pvcName: text }).prefault({}) })
    .prefault({}),
});

/** Empty if Longhorn is not installed. Its resource definitions alone may be left from an uninstall. */
export async function listLonghornNodes(ctx: CallContext, api: ClusterApi): Promise<readonly LonghornNode[]> {
  return (await api.list(ctx, `${API}/nodes`, nodeSchema)) ?? [];
}

export async function listLonghornVolumes(ctx: CallContext, api: ClusterApi) {
  return (await api.list(ctx, `${API}/volumes`, volumeSchema)) ?? [];
}

async function listReplicas(ctx: CallContext, api: ClusterApi): Promise<readonly Replica[]> {
  const replicas = (await api.list(ctx, `${API}/replicas`, replicaSchema)) ?? [];
  return replicas.map(({ metadata: { namespace, name, deletionTimestamp }, spec }) => ({
    namespace,
    name,
    volume: spec.volumeName,
    nodeName: spec.nodeID,
    isHealthy: spec.healthyAt !== '' && spec.failedAt === '' && !deletionTimestamp,
    hasData: spec.healthyAt !== '' || spec.lastHealthyAt !== '',
  }));
}

/** The Ready nodes, except `leaving` and those that a run is removing. */
async function stayingNodes(
  ctx: CallContext,
  api: ClusterApi,
  leaving: readonly Node[],
  tools: ReadTools,
): Promise<ReadonlySet<string>> {
  const draining = tools.desired.nodes.filter(({ id }) => tools.nodeById(id).status === 'draining');
  const excluded = new Set([...leaving, ...draining].map(({ hostname }) => hostname));
  const ready = (await api.nodes(ctx)).filter(
    (node) => conditionOf(node, 'Ready')?.status === 'True' && !node.deleting,
  );
  return new Set(ready.map(({ name }) => name).filter((name) => !excluded.has(name)));
}

/** The volumes that would be lost if all these nodes left, one line each, by node name. */
export async function longhornLosses(
  ctx: CallContext,
  leaving: readonly Node[],
  tools: ReadTools,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const api = await connectApi(ctx, tools);
  const replicas = await listReplicas(ctx, api);
  if (replicas.length === 0) return new Map();
  const [staying, volumes] = await Promise.all([
    stayingNodes(ctx, api, leaving, tools),
    listLonghornVolumes(ctx, api),
  ]);
  const describe = ({ volume }: Replica) => {
    const claim = volumes.find((one) => one.metadata.name === volume)?.status.kubernetesStatus;
    return longhornText.lastReplica(volume, claim?.pvcName ? `${claim.namespace}/${claim.pvcName}` : null);
  };
  return new Map(
    leaving.map(({ hostname }) => [
      hostname,
      [...new Set(lastReplicas(hostname, replicas, staying).map(describe))],
    ]),
  );
}

/** What Longhorn still has of a node that has left. Null if there is no Longhorn node. */
async function readLeftovers(ctx: CallContext, api: ClusterApi, node: Node, tools: ReadTools) {
  const found = (await listLonghornNodes(ctx, api)).find((one) => one.metadata.name === node.hostname);
  if (found === undefined) return null;
  const replicas = await listReplicas(ctx, api);
  const kept = lastReplicas(node.hostname, replicas, await stayingNodes(ctx, api, [node], tools));
  const spare = replicas.filter((replica) => replica.nodeName === node.hostname && !kept.includes(replica));
  return { found, kept, spare };
}

function judgeLeftovers(
  left: Awaited<ReturnType<typeof readLeftovers>>,
  node: Node,
  refusal?: string,
): CheckResult {
  if (left === null || (left.kept.length > 0 && left.spare.length === 0))
    return { state: 'met', evidence: `${node.hostname} is not in the cluster` };
  return {
    state: 'pending',
    waitingFor: `${node.hostname} to be removed from Longhorn`,
    reason: refusal ?? 'its Longhorn node still exists',
    fix: longhornText.removeByHand(node.hostname),
  };
}

/** Met when {@link removeFromLonghorn} has nothing left to do. */
export async function removedFromLonghorn(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
): Promise<CheckResult> {
  return judgeLeftovers(await readLeftovers(ctx, await connectApi(ctx, tools), node, tools), node);
}

/**
 * Deletes the replicas and the Longhorn node of a node that has left the cluster. They would block later drains
 * (longhorn/longhorn#10833). A last replica is kept with its node, because its data may still be on the host's disk.
 * @throws MusterError `deadline`, with Longhorn's reason, if it refuses for a minute.
 */
export async function removeFromLonghorn(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  if (!(await tools.liveCluster(ctx)).isReachable) return;
  const check = async (checking: CallContext): Promise<CheckResult> => {
    const api = await connectApi(checking, tools);
    const left = await readLeftovers(checking, api, node, tools);
    if (left === null) return judgeLeftovers(left, node);
    const refusal = await deleteLeftovers(checking, api, left);
    const result = judgeLeftovers(left, node, refusal);
    if (result.state === 'met')
      for (const { volume } of left.kept) ctx.log.warn(longhornText.kept(node.hostname, volume));
    return result;
  };
  await withDeadline(ctx, { ms: REMOVAL_MS, what: `Removing ${node.hostname} from Longhorn` }, (limited) =>
    waitUntilMet(limited, { check, pollMs: POLL_MS, isCancellable: true }),
  );
}

/** Longhorn accepts the deletion of a node only when it is down, unschedulable and empty. @returns why it refused. */
async function deleteLeftovers(
  ctx: CallContext,
  api: ClusterApi,
  { found, kept, spare }: NonNullable<Awaited<ReturnType<typeof readLeftovers>>>,
): Promise<string | undefined> {
  const pathOf = (kind: string, { namespace, name }: Pick<Replica, 'namespace' | 'name'>) =>
    `${API}/namespaces/${encodeURIComponent(namespace)}/${kind}/${encodeURIComponent(name)}`;
  const path = pathOf('nodes', found.metadata);
  try {
    if (found.spec.allowScheduling) await api.send(ctx, 'PATCH', path, { spec: { allowScheduling: false } });
    for (const replica of spare) {
      ctx.log.info(longhornText.deletingReplica(replica.volume, replica.nodeName));
      await api.send(ctx, 'DELETE', pathOf('replicas', replica));
    }
    if (kept.length + spare.length === 0) await api.send(ctx, 'DELETE', path);
    return undefined;
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code !== 'cluster-api') throw error;
    return oneLine(error.detail ?? error.message);
  }
}
