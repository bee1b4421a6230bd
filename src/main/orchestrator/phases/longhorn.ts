import { z } from 'zod';
import { MusterError } from '../../../shared/model/error.ts';
import { knownValue } from '../../../shared/model/live-state.ts';
import type { Node } from '../../../shared/model/node.ts';
import { lastReplicas, type Replica, remainingReplicas } from '../../../shared/rules/cluster/longhorn.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { sentence } from '../../../shared/words/grammar.ts';
import { longhornText } from '../../../shared/words/storage.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { waitUntilMet } from '../engine/checks.ts';
import type { CheckResult, ReadTools } from '../engine/phase.ts';
import { conditionOf } from '../waits/node-conditions.ts';
import { tryReading } from './cluster-state.ts';
import { connectApi } from './leave-cluster.ts';

/** Lists cover all namespaces, because Longhorn can be installed in any. */
const API = '/apis/longhorn.io/v1beta2';
const POLL_MS = 1000;
const REMOVAL_MS = 60_000;
/** Shorter than the time for a drain's preview or an uncordon, which must outlast a Longhorn that hangs. */
const REQUEST_MS = 15_000;
/** On a Longhorn node whose scheduling Muster disabled. */
const DISABLED_ANNOTATION = 'muster/scheduling-disabled';

const text = z.string().default('').transform(oneLine);
const metadata = z.object({ namespace: text, name: text, deletionTimestamp: z.string().nullish() });
const conditions = z.array(z.object({ type: text, status: text, reason: text, message: text })).nullish();

const nodeSchema = z.object({
  metadata: metadata.extend({ annotations: z.record(z.string(), z.string()).nullish() }),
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

/** One line per volume. */
interface ReplicaPreview {
  readonly losses: readonly string[];
  readonly degraded: readonly string[];
}

/** Like {@link previewReplicas}, but a Longhorn that fails or hangs counts as a loss, which force overrides. */
export async function tryPreviewReplicas(
  ctx: CallContext,
  leaving: readonly Node[],
  tools: ReadTools,
): Promise<ReadonlyMap<string, ReplicaPreview>> {
  const reading = await tryRequest(ctx, (limited) => previewReplicas(limited, leaving, tools));
  if (reading.status === 'read') return reading.value;
  return new Map(
    leaving.map(({ hostname }) => [
      hostname,
      { losses: [longhornText.unknownReplicas(hostname, reading.reason)], degraded: [] },
    ]),
  );
}

/** The volumes that would be lost or lose a replica if all these nodes left, by node name. */
export async function previewReplicas(
  ctx: CallContext,
  leaving: readonly Node[],
  tools: ReadTools,
): Promise<ReadonlyMap<string, ReplicaPreview>> {
  const api = await connectApi(ctx, tools);
  const replicas = await listReplicas(ctx, api);
  if (replicas.length === 0) return new Map();
  const [staying, volumes] = await Promise.all([
    stayingNodes(ctx, api, leaving, tools),
    listLonghornVolumes(ctx, api),
  ]);
  const describe = (volume: string) => {
    const claim = volumes.find((one) => one.metadata.name === volume)?.status.kubernetesStatus;
    return longhornText.volume(volume, claim?.pvcName ? `${claim.namespace}/${claim.pvcName}` : null);
  };
  return new Map(
    leaving.map(({ hostname }) => {
      const lost = new Set(lastReplicas(hostname, replicas, staying).map(({ volume }) => volume));
      const losses = [...lost].map((volume) => longhornText.lastReplica(describe(volume), hostname));
      const degraded = [...remainingReplicas(hostname, replicas, staying)].map(([volume, left]) =>
        longhornText.fewerReplicas(describe(volume), left),
      );
      return [hostname, { losses, degraded }];
    }),
  );
}

function tryRequest<T>(ctx: CallContext, work: (ctx: CallContext) => Promise<T>) {
  return tryReading(ctx, { ms: REQUEST_MS, what: 'The request to Longhorn' }, work);
}

async function findLonghornNode(ctx: CallContext, api: ClusterApi, { hostname }: Node) {
  return (await listLonghornNodes(ctx, api)).find((one) => one.metadata.name === hostname);
}

function pathOf(kind: string, { namespace, name }: Pick<Replica, 'namespace' | 'name'>): string {
  return `${API}/namespaces/${encodeURIComponent(namespace)}/${kind}/${encodeURIComponent(name)}`;
}

/** Null if it is unknown. */
export async function isInLonghorn(ctx: CallContext, node: Node, tools: ReadTools): Promise<boolean | null> {
  const read = async (limited: CallContext) =>
    (await findLonghornNode(limited, await connectApi(limited, tools), node)) !== undefined;
  return knownValue(await tryRequest(ctx, read));
}

async function patchScheduling(ctx: CallContext, api: ClusterApi, node: LonghornNode, allow: boolean) {
  await api.send(ctx, 'PATCH', pathOf('nodes', node.metadata), {
    metadata: { annotations: { [DISABLED_ANNOTATION]: allow ? null : 'true' } },
    spec: { allowScheduling: allow },
  });
}

/** Call this while the Node object exists, because Longhorn may refuse the change afterwards. A failure is only logged. */
export async function disableScheduling(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  if (!(await tools.liveCluster(ctx)).isReachable) return;
  const result = await tryRequest(ctx, async (limited) => {
    const api = await connectApi(limited, tools);
    const found = await findLonghornNode(limited, api, node);
    if (found?.spec.allowScheduling) await patchScheduling(limited, api, found, false);
  });
  if (result.status === 'unknown') ctx.log.warn(longhornText.notDisabled(node.hostname, result.reason));
}

/** Does nothing unless Muster disabled scheduling. A failure is only logged. */
export async function restoreScheduling(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  const result = await tryRequest(ctx, async (limited) => {
    const api = await connectApi(limited, tools);
    const found = await findLonghornNode(limited, api, node);
    if (found?.metadata.annotations?.[DISABLED_ANNOTATION]) await patchScheduling(limited, api, found, true);
  });
  if (result.status === 'unknown') ctx.log.warn(longhornText.notRestored(node.hostname, result.reason));
}

/** For a node that a rollback uninstalls but did not add to Longhorn. */
export async function warnStillInLonghorn(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  const reading = await tryRequest(ctx, async (limited) =>
    findLonghornNode(limited, await connectApi(limited, tools), node),
  );
  const found = knownValue(reading);
  if (!found) return;
  ctx.log.warn(longhornText.notAdded(node.hostname));
  warnDataStays(ctx, found);
}

function warnDataStays(ctx: CallContext, node: LonghornNode): void {
  const paths = Object.values(node.spec.disks ?? {}).map(({ path }) => path);
  if (paths.length > 0) ctx.log.warn(longhornText.dataStays(node.metadata.name, paths));
}

/** What Longhorn still has of a node that has left. Null if there is no Longhorn node. */
async function readLeftovers(ctx: CallContext, api: ClusterApi, node: Node, tools: ReadTools) {
  const found = await findLonghornNode(ctx, api, node);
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
  };
}

/**
 * Deletes the replicas and the Longhorn node of a node that has left the cluster. They would block later drains
 * (longhorn/longhorn#10833). A last replica is kept with its node, because its data may still be on the host's disk.
 * If Longhorn refuses for a minute, this only warns: the host is already gone, and the rest of the run must follow.
 */
export async function removeFromLonghorn(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  if (!(await tools.liveCluster(ctx)).isReachable) return;
  let isFirst = true;
  const check = async (checking: CallContext): Promise<CheckResult> => {
    const api = await connectApi(checking, tools);
    const left = await readLeftovers(checking, api, node, tools);
    if (left === null) return judgeLeftovers(left, node);
    if (isFirst) warnDataStays(ctx, left.found);
    isFirst = false;
    const refusal = await deleteLeftovers(checking, api, left);
    const result = judgeLeftovers(left, node, refusal);
    if (result.state === 'met')
      for (const { volume } of left.kept) ctx.log.warn(longhornText.kept(node.hostname, volume));
    return result;
  };
  try {
    await withDeadline(ctx, { ms: REMOVAL_MS, what: `Removing ${node.hostname} from Longhorn` }, (limited) =>
      waitUntilMet(limited, { check, pollMs: POLL_MS, isCancellable: true }),
    );
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code === 'cancelled') throw error;
    ctx.log.warn(`${sentence(error.message)} ${longhornText.removeByHand(node.hostname)}`);
  }
}

/** Longhorn accepts the deletion of a node only when it is down, unschedulable and empty. @returns why it refused. */
async function deleteLeftovers(
  ctx: CallContext,
  api: ClusterApi,
  { found, kept, spare }: NonNullable<Awaited<ReturnType<typeof readLeftovers>>>,
): Promise<string | undefined> {
  try {
    if (found.spec.allowScheduling) await patchScheduling(ctx, api, found, false);
    for (const replica of spare) {
      ctx.log.info(longhornText.deletingReplica(replica.volume, replica.nodeName));
      await api.send(ctx, 'DELETE', pathOf('replicas', replica));
    }
    if (kept.length + spare.length === 0) await api.send(ctx, 'DELETE', pathOf('nodes', found.metadata));
    return undefined;
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code !== 'cluster-api') throw error;
    return oneLine(error.detail ?? error.message);
  }
}
