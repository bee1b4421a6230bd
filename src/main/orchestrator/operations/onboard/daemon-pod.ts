import { z } from 'zod';
import { MusterError } from '../../../../shared/model/error.ts';
import { withCliHint } from '../../../../shared/model/fix.ts';
import { matchesTerm, nameOf } from '../../../../shared/rules/cluster/drain.ts';
import type { Labelled } from '../../../../shared/rules/cluster/labels.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ClusterApi, ClusterNode } from '../../../ports/cluster-api.ts';
import type { CheckResult } from '../../engine/phase.ts';
import { isServer } from '../../waits/node-conditions.ts';

/** A label may still be on its way, for example from GitOps. */
const EXCLUDED_MS = 60_000;

const text = z.string().default('').transform(oneLine);
const term = z.object({ key: z.string(), operator: z.string(), values: z.array(z.string()).default([]) });

const daemonSetSchema = z.object({
  metadata: z.object({ namespace: text, name: text, uid: text }),
  spec: z.object({
    template: z.object({
      spec: z.object({
        nodeSelector: z.record(z.string(), z.string()).default({}),
        tolerations: z.array(z.object({ key: text, operator: text, value: text, effect: text })).default([]),
        affinity: z
          .object({
            nodeAffinity: z
              .object({
                requiredDuringSchedulingIgnoredDuringExecution: z
                  .object({
                    nodeSelectorTerms: z.array(z.object({ matchExpressions: z.array(term).default([]) })),
                  })
                  .optional(),
              })
              .optional(),
          })
          .optional(),
      }),
    }),
  }),
});
export type DaemonSet = z.infer<typeof daemonSetSchema>;

const statuses = z
  .array(
    z.object({
      state: z.object({ waiting: z.object({ reason: text, message: text }).optional() }).default({}),
    }),
  )
  .default([]);

const podSchema = z.object({
  metadata: z.object({
    name: text,
    deletionTimestamp: z.string().optional(),
    ownerReferences: z.array(z.object({ uid: text })).default([]),
  }),
  spec: z.object({
    containers: z.array(z.object({ ports: z.array(z.object({ containerPort: z.number() })).default([]) })),
  }),
  status: z.object({
    phase: text,
    podIP: text,
    conditions: z.array(z.object({ type: text, status: text })).default([]),
    initContainerStatuses: statuses,
    containerStatuses: statuses,
  }),
});
export type DaemonPod = z.infer<typeof podSchema>;

export async function listDaemonSets(ctx: CallContext, api: ClusterApi): Promise<readonly DaemonSet[]> {
  return (await api.list(ctx, '/apis/apps/v1/daemonsets', daemonSetSchema)) ?? [];
}

/** Why a DaemonSet places no pod on a node, or null. Taints that Kubernetes sets are temporary, and do not count. */
export function exclusionOf({ spec }: DaemonSet, { labels, taints }: Labelled): string | null {
  const { nodeSelector, tolerations, affinity } = spec.template.spec;
  const label = Object.entries(nodeSelector).find(([key, value]) => labels[key] !== value);
  if (label !== undefined) return `it needs the node label ${label.join('=')}`;
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const isAllowed = terms?.some(({ matchExpressions }) =>
    matchExpressions.every(
      (one) => one.operator === 'Gt' || one.operator === 'Lt' || matchesTerm(one, labels),
    ),
  );
  if (isAllowed === false) return 'its node affinity excludes the node';
  const taint = taints
    .filter(({ key, effect }) => effect !== 'PreferNoSchedule' && !key.startsWith('node.kubernetes.io/'))
    .find(
      ({ key, value, effect }) =>
        !tolerations.some(
          (one) =>
            ['', effect].includes(one.effect) &&
            (one.operator === 'Exists'
              ? ['', key].includes(one.key)
              : one.key === key && one.value === value),
        ),
    );
  return taint === undefined ? null : `it does not tolerate the taint ${taint.key}`;
}

export interface DaemonRequest {
  readonly daemonSet: DaemonSet;
  readonly nodeName: string;
  /** The nodes of this run. They are no example of how the cluster is meant to be. */
  readonly newNodes: readonly string[];
}

/**
 * The ready pod of a DaemonSet on a node, or the result of the check if there is none. A node that the DaemonSet excludes passes,
 * unless all other nodes of its role have the pod.
 */
export async function findDaemonPod(
  ctx: CallContext,
  api: ClusterApi,
  request: DaemonRequest,
): Promise<DaemonPod | CheckResult> {
  const { daemonSet, nodeName } = request;
  const { namespace, name, uid } = daemonSet.metadata;
  const path = `/api/v1/namespaces/${encodeURIComponent(namespace)}/pods`;
  const pods = await api.list(ctx, path, podSchema, { fieldSelector: `spec.nodeName=${nodeName}` });
  const pod = pods?.find(
    ({ metadata }) =>
      metadata.deletionTimestamp === undefined && metadata.ownerReferences.some((owner) => owner.uid === uid),
  );
  if (pod === undefined) return explainMissingPod(await api.nodes(ctx), request);
  const { conditions, initContainerStatuses, containerStatuses, phase } = pod.status;
  if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) return pod;
  const [waiting] = [...initContainerStatuses, ...containerStatuses].flatMap(
    ({ state }) => state.waiting ?? [],
  );
  const why = waiting === undefined ? phase : [waiting.reason, waiting.message].filter(Boolean).join(': ');
  const podName = nameOf({ namespace, name: pod.metadata.name });
  return {
    state: 'pending',
    waitingFor: `${name} to run on ${nodeName}`,
    reason: `pod ${podName} is not ready (${why})`,
    fix: why.includes('Image')
      ? `Make the pod's image available to ${nodeName}, in a registry or in the bundle.`
      : [withCliHint(`Read the pod's log on ${nodeName}`, `\`muster logs ${nodeName} --pod ${podName}\``)],
  };
}

function explainMissingPod(
  nodes: readonly ClusterNode[],
  { daemonSet, nodeName, newNodes }: DaemonRequest,
): CheckResult {
  const { name } = daemonSet.metadata;
  const pending = { state: 'pending', waitingFor: `${name} to run on ${nodeName}` } as const;
  const node = nodes.find((one) => one.name === nodeName);
  if (node === undefined) return { ...pending, reason: 'the node is not in the cluster' };
  const exclusion = exclusionOf(daemonSet, node);
  if (exclusion === null)
    return {
      ...pending,
      reason: 'its pod has not been created',
      fix: `Read the events of DaemonSet ${nameOf(daemonSet.metadata)}.`,
    };
  const peers = nodes.filter((one) => isServer(one) === isServer(node) && !newNodes.includes(one.name));
  if (peers.length === 0 || peers.some((peer) => exclusionOf(daemonSet, peer) !== null))
    return { state: 'met', evidence: `${name} does not run on this node: ${exclusion}` };
  const message = `${name} runs on all other ${isServer(node) ? 'servers' : 'agents'}, but not on ${nodeName}: ${exclusion}.`;
  const fix = "Change the node's labels or taints, or the DaemonSet. If this is intended, skip this phase.";
  const error = new MusterError('node-failed', message, { fix });
  return { ...pending, reason: exclusion, fix, timeout: { ms: EXCLUDED_MS, error } };
}
