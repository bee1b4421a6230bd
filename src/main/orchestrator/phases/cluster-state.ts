import { z } from 'zod';
import { MusterError } from '../../../shared/model/error.ts';
import {
  type ClusterState,
  knownValue,
  type LiveNode,
  type LiveWorkload,
  type Reading,
  type Resources,
} from '../../../shared/model/live-state.ts';
import { parseQuantity, requestedBy, sumResources } from '../../../shared/rules/cluster/resources.ts';
import { maskSetting } from '../../../shared/rules/text/mask-settings.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { ObjectApi } from '../../ports/cluster-api.ts';

type Lister = Pick<ObjectApi, 'list'>;

/** An API without quorum never responds. */
const LIST_MS = 20_000;

/**
 * Runs `work` with a time limit, and turns its failure into a reason.
 * @throws only if `ctx` is aborted, or for a bug.
 */
export async function tryReading<T>(
  ctx: CallContext,
  limit: { readonly ms: number; readonly what: string },
  work: (ctx: CallContext) => Promise<T>,
): Promise<Reading<T>> {
  try {
    return { status: 'read', value: await withDeadline(ctx, limit, work) };
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    return { status: 'unknown', reason: oneLine(error.message) };
  }
}

/** Reads nodes, capacity and the workloads of kube-system, within 20 s. A part that fails does not hide the others. */
export async function readClusterState(ctx: CallContext, api: Lister): Promise<ClusterState> {
  const read = <T>(subject: string, work: (ctx: CallContext, api: Lister) => Promise<T>) =>
    tryReading(ctx, { ms: LIST_MS, what: `Listing the ${subject}` }, (limited) => work(limited, api));
  const [listed, requests, workloads] = await Promise.all([
    read('nodes', listNodes),
    read('pods', listRequests),
    read('workloads', listWorkloads),
  ]);
  if (listed.status === 'unknown') return { nodes: listed, capacity: listed, workloads };
  const byNode = knownValue(requests);
  const nodes = listed.value.map((node) => ({
    ...node,
    requested: byNode === null ? null : sumResources(byNode.get(node.name) ?? []),
  }));
  const totals = {
    requested: sumResources(nodes.flatMap(({ requested }) => requested ?? [])),
    allocatable: sumResources(nodes.map(({ allocatable }) => allocatable)),
  };
  return {
    nodes: { status: 'read', value: nodes },
    capacity: requests.status === 'unknown' ? requests : { status: 'read', value: totals },
    workloads,
  };
}

/** For the kinds that every cluster has. */
async function listBuiltIn<T>(
  ctx: CallContext,
  api: Lister,
  list: { readonly path: string; readonly item: z.ZodType<T>; readonly query?: Record<string, string> },
): Promise<readonly T[]> {
  const items = await api.list(ctx, list.path, list.item, list.query);
  if (items !== null) return items;
  throw new MusterError('cluster-api', `The Kubernetes API does not serve ${list.path}.`);
}

/** A kubelet can report any text. */
const text = z.string().default('').transform(oneLine);
const quantity = z.string().transform(parseQuantity).pipe(z.number()).optional();
const requestsSchema = z.object({ cpu: quantity, memory: quantity });

const nodeSchema = z.object({
  metadata: z.object({
    name: text,
    creationTimestamp: text,
    labels: z.record(z.string(), text).default({}),
    annotations: z.record(z.string(), z.string()).default({}),
  }),
  spec: z.object({ unschedulable: z.boolean().default(false) }).prefault({}),
  status: z
    .object({
      conditions: z.array(z.object({ type: text, status: text, reason: text, message: text })).default([]),
      addresses: z.array(z.object({ type: z.string(), address: text })).default([]),
      allocatable: requestsSchema.extend({ pods: quantity }).default({}),
      nodeInfo: z
        .object({ kubeletVersion: text, containerRuntimeVersion: text, osImage: text, kernelVersion: text })
        .prefault({}),
    })
    .prefault({}),
});

const serverLabels = ['control-plane', 'master', 'etcd'].map((role) => `node-role.kubernetes.io/${role}`);

async function listNodes(ctx: CallContext, api: Lister): Promise<readonly Omit<LiveNode, 'requested'>[]> {
  const nodes = await listBuiltIn(ctx, api, { path: '/api/v1/nodes', item: nodeSchema });
  return nodes.map(({ metadata: { name, labels, annotations, creationTimestamp }, spec, status }) => {
    const addressOf = (kind: string) => status.addresses.find(({ type }) => type === kind)?.address ?? null;
    const { containerRuntimeVersion, ...versions } = status.nodeInfo;
    const { cpu = 0, memory = 0, pods = 0 } = status.allocatable;
    return {
      name,
      role: serverLabels.some((label) => label in labels) ? 'server' : 'agent',
      internalIp: addressOf('InternalIP'),
      externalIp: addressOf('ExternalIP'),
      createdAt: creationTimestamp,
      isReady: status.conditions.some((one) => one.type === 'Ready' && one.status === 'True'),
      isCordoned: spec.unschedulable,
      conditions: status.conditions,
      ...versions,
      containerRuntime: containerRuntimeVersion,
      labels,
      annotations: Object.fromEntries(Object.entries(annotations).map(maskAnnotation)),
      allocatable: { cpuMillis: Math.round(cpu * 1000), memoryBytes: Math.round(memory), pods },
    };
  });
}

/** RKE2 and K3s publish a node's flags and variables as JSON, and mask only the secrets that they know. */
function maskAnnotation([key, value]: readonly [string, string]): readonly [string, string] {
  const parse = (): unknown => {
    try {
      return /^[[{]/.test(value) ? JSON.parse(value) : value;
    } catch {
      return value;
    }
  };
  const masked = maskSetting(key, parse());
  return [oneLine(key), oneLine(typeof masked === 'string' ? masked : JSON.stringify(masked))];
}

const resourcesSchema = z.object({ requests: requestsSchema.default({}) }).prefault({});
const containersSchema = z
  .array(z.object({ resources: resourcesSchema, restartPolicy: z.string().optional() }))
  .default([]);

const podSchema = z.object({
  spec: z.object({
    nodeName: z.string().default(''),
    containers: containersSchema,
    initContainers: containersSchema,
    resources: resourcesSchema,
    overhead: requestsSchema.default({}),
  }),
});

/** By node name. Pods that have finished reserve nothing. */
async function listRequests(ctx: CallContext, api: Lister): Promise<ReadonlyMap<string, Resources[]>> {
  const query = { fieldSelector: 'status.phase!=Succeeded,status.phase!=Failed' };
  const pods = await listBuiltIn(ctx, api, { path: '/api/v1/pods', item: podSchema, query });
  const requestsOf = ({ spec }: z.infer<typeof podSchema>) =>
    requestedBy({
      containers: spec.containers.map(({ resources }) => resources.requests),
      initContainers: spec.initContainers.map(({ resources, restartPolicy }) => ({
        ...resources.requests,
        isSidecar: restartPolicy === 'Always',
      })),
      pod: spec.resources.requests,
      overhead: spec.overhead,
    });
  const byNode = Map.groupBy(pods, ({ spec }) => spec.nodeName);
  return new Map([...byNode].map(([name, own]) => [name, own.map(requestsOf)]));
}

/** A DaemonSet has its own names for the two numbers. The API omits a count of 0. */
const workloadSchema = z.object({
  metadata: z.object({ name: text }),
  spec: z.object({ replicas: z.number().optional() }),
  status: z
    .object({
      desiredNumberScheduled: z.number().default(0),
      readyReplicas: z.number().optional(),
      numberReady: z.number().default(0),
    })
    .prefault({}),
});

async function listWorkloads(ctx: CallContext, api: Lister): Promise<LiveWorkload[]> {
  const lists = (['Deployment', 'DaemonSet', 'StatefulSet'] as const).map(async (kind) => {
    const path = `/apis/apps/v1/namespaces/kube-system/${kind.toLowerCase()}s`;
    return (await listBuiltIn(ctx, api, { path, item: workloadSchema })).map(
      ({ metadata, spec, status }) => ({
        kind,
        name: metadata.name,
        desired: spec.replicas ?? status.desiredNumberScheduled,
        ready: status.readyReplicas ?? status.numberReady,
      }),
    );
  });
  return (await Promise.all(lists)).flat();
}
