import { z } from 'zod';
import type { Budget, LocalVolume, Pod, SelectorTerm } from '../../shared/rules/cluster/drain.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { WorkloadApi } from '../ports/cluster-api.ts';
import type { ApiClient } from './api-client.ts';

/** The part of the API that a drain uses. */
export function createWorkloadApi(client: ApiClient): WorkloadApi {
  const podPath = ({ namespace, name }: Pod) =>
    `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}`;
  return {
    pods: async (ctx, filter) => {
      const path =
        'namespace' in filter
          ? `/api/v1/namespaces/${encodeURIComponent(filter.namespace)}/pods`
          : '/api/v1/pods';
      const query = 'nodeName' in filter ? { fieldSelector: `spec.nodeName=${filter.nodeName}` } : {};
      return (await listAll(ctx, client, { path, query, item: podSchema })).map(podOf);
    },
    budgets: async (ctx) =>
      (await listAll(ctx, client, { path: '/apis/policy/v1/poddisruptionbudgets', item: budgetSchema })).map(
        budgetOf,
      ),
    localVolumes: async (ctx) =>
      (await listAll(ctx, client, { path: '/api/v1/persistentvolumes', item: volumeSchema })).flatMap(
        localVolumeOf,
      ),
    evict: async (ctx, pod) => {
      const response = await client.send(ctx, 'POST', `${podPath(pod)}/eviction`, {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: { name: pod.name, namespace: pod.namespace },
        deleteOptions: onlyThis(pod),
      });
      if (response.status === 429) return 'refused';
      if (!isGone(response.status)) throw client.failure(response);
      return 'evicted';
    },
    deletePod: async (ctx, pod) => {
      const response = await client.send(ctx, 'DELETE', podPath(pod), onlyThis(pod));
      if (!isGone(response.status)) throw client.failure(response);
    },
  };
}

/** A StatefulSet gives the replacement the same name. */
function onlyThis({ uid }: Pod) {
  return { preconditions: { uid } };
}

/** 409: another pod has its name now. */
function isGone(status: number): boolean {
  return status < 300 || status === 404 || status === 409;
}

const PAGE_SIZE = 500;

/** Reads all pages of a list. */
export async function listAll<T>(
  ctx: CallContext,
  client: ApiClient,
  list: {
    readonly path: string;
    readonly query?: Readonly<Record<string, string>>;
    readonly item: z.ZodType<T>;
  },
): Promise<readonly T[]> {
  const schema = z.object({
    metadata: z.object({ continue: z.string().default('') }),
    items: z.array(list.item),
  });
  const items: T[] = [];
  let next = '';
  do {
    const query = new URLSearchParams({
      ...list.query,
      limit: String(PAGE_SIZE),
      ...(next !== '' && { continue: next }),
    });
    const page = await client.get(ctx, `${list.path}?${query}`, schema);
    items.push(...page.items);
    next = page.metadata.continue;
  } while (next !== '');
  return items;
}

const named = z.object({ namespace: z.string(), name: z.string() });
const labelsSchema = z.record(z.string(), z.string()).default({});

const podSchema = z.object({
  metadata: named.extend({
    uid: z.string(),
    labels: labelsSchema,
    deletionTimestamp: z.string().optional(),
    ownerReferences: z
      .array(z.object({ kind: z.string(), name: z.string(), controller: z.boolean().optional() }))
      .default([]),
  }),
  spec: z.object({
    nodeName: z.string().optional(),
    volumes: z
      .array(z.object({ emptyDir: z.object({ medium: z.string().optional() }).optional() }))
      .default([]),
  }),
  status: z.object({
    phase: z.string().optional(),
    conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
  }),
});

function podOf({ metadata, spec, status }: z.infer<typeof podSchema>): Pod {
  const { namespace, name, uid, labels } = metadata;
  const owner = metadata.ownerReferences.find(({ controller }) => controller === true);
  return {
    namespace,
    name,
    uid,
    labels,
    nodeName: spec.nodeName ?? null,
    owner: owner === undefined ? null : { kind: owner.kind, name: owner.name },
    isReady: status.conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True'),
    isTerminating: metadata.deletionTimestamp !== undefined,
    isFinished: status.phase === 'Succeeded' || status.phase === 'Failed',
    hasEmptyDir: spec.volumes.some(({ emptyDir }) => emptyDir !== undefined && emptyDir.medium !== 'Memory'),
  };
}

const termSchema = z.object({
  key: z.string(),
  operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']),
  values: z.array(z.string()).default([]),
});

const budgetSchema = z.object({
  metadata: named,
  spec: z.object({
    selector: z
      .object({ matchLabels: labelsSchema, matchExpressions: z.array(termSchema).default([]) })
      .optional(),
  }),
  status: z.object({ disruptionsAllowed: z.number().default(0) }),
});

function budgetOf({ metadata, spec: { selector }, status }: z.infer<typeof budgetSchema>): Budget {
  const labels = Object.entries(selector?.matchLabels ?? {}).map(
    ([key, value]): SelectorTerm => ({ key, operator: 'In', values: [value] }),
  );
  return {
    ...metadata,
    ...status,
    selector: selector === undefined ? null : [...labels, ...selector.matchExpressions],
  };
}

const nodeTermsSchema = z.array(
  z.object({ matchExpressions: z.array(termSchema.extend({ operator: z.string() })).default([]) }),
);

const volumeSchema = z.object({
  spec: z.object({
    claimRef: named.optional(),
    nodeAffinity: z
      .object({ required: z.object({ nodeSelectorTerms: nodeTermsSchema }).optional() })
      .optional(),
  }),
});

/** Local provisioners pin a volume with the host name label, or with a node label of their own (`topology.topolvm.io/node`, `openebs.io/nodename`). */
function localVolumeOf({
  spec: { claimRef, nodeAffinity },
}: z.infer<typeof volumeSchema>): readonly LocalVolume[] {
  const nodes = (nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions }) => matchExpressions)
    .filter(({ key, operator }) => operator === 'In' && /\/(?:hostname|node|nodename)$/.test(key))
    .flatMap(({ values }) => values);
  const [nodeName, other] = new Set(nodes);
  if (claimRef === undefined || nodeName === undefined || other !== undefined) return [];
  return [{ claim: `${claimRef.namespace}/${claimRef.name}`, nodeName }];
}
