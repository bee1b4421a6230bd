import { z } from 'zod';
import type { Replica, Storage, StorageNode, Volume } from '../../../shared/rules/cluster/longhorn.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { conditionOf } from '../waits/node-conditions.ts';

/** Lists cover all namespaces, because Longhorn can be installed in any. */
const API = '/apis/longhorn.io/v1beta2';

const text = z.string().default('').transform(oneLine);
const metadata = z.object({ namespace: text, name: text, deletionTimestamp: z.string().nullish() });
const tags = z
  .array(z.string())
  .nullish()
  .transform((list) => list ?? []);
const conditions = z.array(z.object({ type: text, status: text, reason: text, message: text })).nullish();

const nodeSchema = z.object({
  metadata: metadata.extend({ annotations: z.record(z.string(), z.string()).nullish() }),
  spec: z.object({
    allowScheduling: z.boolean().default(false),
    evictionRequested: z.boolean().default(false),
    tags,
    disks: z
      .record(z.string(), z.object({ path: text, tags, allowScheduling: z.boolean().default(false) }))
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
  spec: z
    .object({
      accessMode: text,
      dataLocality: text,
      numberOfReplicas: z.number().default(1),
      nodeSelector: tags,
      diskSelector: tags,
    })
    .prefault({}),
  status: z
    .object({
      actualSize: z.number().default(0),
      kubernetesStatus: z.object({ namespace: text, pvcName: text }).prefault({}),
    })
    .prefault({}),
});

/** Empty if Longhorn is not installed. Its resource definitions alone may be left from an uninstall. */
export async function listLonghornNodes(ctx: CallContext, api: ClusterApi): Promise<readonly LonghornNode[]> {
  return (await api.list(ctx, `${API}/nodes`, nodeSchema)) ?? [];
}

export async function listLonghornVolumes(ctx: CallContext, api: ClusterApi) {
  return (await api.list(ctx, `${API}/volumes`, volumeSchema)) ?? [];
}

export async function listReplicas(ctx: CallContext, api: ClusterApi): Promise<readonly Replica[]> {
  const replicas = (await api.list(ctx, `${API}/replicas`, replicaSchema)) ?? [];
  return replicas.map(({ metadata: { namespace, name, deletionTimestamp }, spec }) => ({
    namespace,
    name,
    volume: spec.volumeName,
    nodeName: spec.nodeID,
    isHealthy: spec.healthyAt !== '' && spec.failedAt === '' && !deletionTimestamp,
    isRebuilding: spec.healthyAt === '' && spec.failedAt === '' && !deletionTimestamp,
    hasData: spec.healthyAt !== '' || spec.lastHealthyAt !== '',
  }));
}

export function pathOf(kind: string, { namespace, name }: Pick<Replica, 'namespace' | 'name'>): string {
  return `${API}/namespaces/${encodeURIComponent(namespace)}/${kind}/${encodeURIComponent(name)}`;
}

/** The first of these conditions that is not `True`, as a clause. Null if all are. */
export function unmetCondition(all: z.infer<typeof conditions>, types: readonly string[]): string | null {
  for (const type of types) {
    const found = all?.find((condition) => condition.type === type);
    if (found === undefined) return `${type} is not reported yet`;
    if (found.status !== 'True') return `${type} is ${found.status} (${found.message || found.reason})`;
  }
  return null;
}

/** @param leaving names of the nodes whose replicas and disks do not count. */
export async function readStorage(
  ctx: CallContext,
  api: ClusterApi,
  leaving: ReadonlySet<string>,
): Promise<Storage> {
  const [replicas, volumes, own, nodes] = await Promise.all([
    listReplicas(ctx, api),
    listLonghornVolumes(ctx, api),
    listLonghornNodes(ctx, api),
    api.nodes(ctx),
  ]);
  const ready = nodes.filter((node) => conditionOf(node, 'Ready')?.status === 'True' && !node.deleting);
  const staying = new Set(ready.map(({ name }) => name).filter((name) => !leaving.has(name)));
  const schedulable = own
    .filter(
      ({ metadata: { name }, spec, status }) =>
        staying.has(name) && spec.allowScheduling && isSchedulable(status.conditions),
    )
    .map(toStorageNode);
  return { replicas, volumes: volumes.map(toVolume), staying, schedulable };
}

function isSchedulable(all: z.infer<typeof conditions>): boolean {
  return unmetCondition(all, ['Ready', 'Schedulable']) === null;
}

function toStorageNode({ metadata: { name }, spec, status }: LonghornNode): StorageNode {
  const disks = Object.entries(spec.disks ?? {}).flatMap(([id, disk]) => {
    const actual = status.diskStatus?.[id];
    if (actual === undefined || !disk.allowScheduling || !isSchedulable(actual.conditions)) return [];
    return [{ tags: disk.tags, availableBytes: actual.storageAvailable }];
  });
  return { name, tags: spec.tags, disks };
}

function toVolume({ metadata: { name }, spec, status }: z.infer<typeof volumeSchema>): Volume {
  const { namespace, pvcName } = status.kubernetesStatus;
  return {
    name,
    claim: pvcName === '' ? null : `${namespace}/${pvcName}`,
    replicaCount: spec.numberOfReplicas,
    usedBytes: status.actualSize,
    nodeTags: spec.nodeSelector,
    diskTags: spec.diskSelector,
    isPinned: spec.dataLocality === 'strict-local',
  };
}
