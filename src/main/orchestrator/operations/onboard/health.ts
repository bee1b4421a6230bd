import { z } from 'zod';
import {
  type ClusterHealth,
  type HealthPart,
  healthNames,
  PRESSURE_KIND,
  parseHealth,
} from '../../../../shared/model/cluster-health.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import type { Fix } from '../../../../shared/model/fix.ts';
import {
  deletedParts,
  incompleteDaemonSets,
  isHealthy,
  NODE_KIND,
  stoppedParts,
} from '../../../../shared/rules/onboard/compare-health.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import { count } from '../../../../shared/words/grammar.ts';
import { describePart, healthRows, onboardPhaseText, onboardText } from '../../../../shared/words/onboard.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { isoNow } from '../../../platform/clock.ts';
import { mapLimited } from '../../../platform/concurrency.ts';
import type { ObjectApi } from '../../../ports/cluster-api.ts';
import type { CheckResult, ReadOnlyPhase, ReadTools } from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { readClusterState } from '../../phases/cluster-state.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { clusterStep } from '../../phases/steps.ts';
import { checkedNodes } from './component-check.ts';
import { checkMonitoring } from './monitoring.ts';

const SHOWN_PARTS = 5;
const PARALLEL_REQUESTS = 20;

const objectSchema = z.object({
  metadata: z.object({ name: z.string(), namespace: z.string().optional() }),
  spec: z.object({ replicas: z.number().optional() }).prefault({}),
  status: z
    .object({
      readyReplicas: z.number().default(0),
      numberReady: z.number().default(0),
      desiredNumberScheduled: z.number().default(0),
      conditions: z.array(z.object({ type: z.string(), status: z.string().optional() })).nullish(),
      health: z.object({ status: z.string().optional() }).optional(),
      state: z.string().optional(),
      robustness: z.string().optional(),
    })
    .prefault({}),
});
type Counter = (object: z.infer<typeof objectSchema>) => Pick<HealthPart, 'ready' | 'desired'>;

const worksIf = (works: boolean) => ({ ready: works ? 1 : 0, desired: 1 });
const replicas: Counter = ({ spec, status }) => ({
  ready: status.readyReplicas,
  desired: spec.replicas ?? 1,
});
const condition =
  (type: string): Counter =>
  ({ status }) =>
    worksIf(status.conditions?.some((one) => one.type === type && one.status === 'True') === true);

/** Kinds that the cluster does not have are ignored. */
const kinds: readonly (readonly [kind: string, path: string, counter: Counter])[] = [
  ['Deployment', 'apps/v1/deployments', replicas],
  ['StatefulSet', 'apps/v1/statefulsets', replicas],
  [
    'DaemonSet',
    'apps/v1/daemonsets',
    ({ status }) => ({ ready: status.numberReady, desired: status.desiredNumberScheduled }),
  ],
  ['APIService', 'apiregistration.k8s.io/v1/apiservices', condition('Available')],
  ['Kustomization', 'kustomize.toolkit.fluxcd.io/v1/kustomizations', condition('Ready')],
  ['HelmRelease', 'helm.toolkit.fluxcd.io/v2/helmreleases', condition('Ready')],
  [
    'Application',
    'argoproj.io/v1alpha1/applications',
    ({ status }) => worksIf(status.health?.status === 'Healthy'),
  ],
  // A detached volume has no health.
  [
    'Volume',
    'longhorn.io/v1beta2/volumes',
    ({ status }) => worksIf(status.robustness !== 'degraded' && status.robustness !== 'faulted'),
  ],
];

/** @throws MusterError `cluster-api` if a part cannot be read: a gap would hide what stopped working. */
export async function readHealth(ctx: CallContext, api: Pick<ObjectApi, 'list'>): Promise<ClusterHealth> {
  const [{ nodes, capacity }, ...lists] = await Promise.all([
    readClusterState(ctx, api),
    ...kinds.map(async ([kind, path, counter]) =>
      ((await api.list(ctx, `/apis/${path}`, objectSchema)) ?? []).map((object) => {
        const { namespace, name } = object.metadata;
        return {
          kind,
          name: oneLine(namespace === undefined ? name : `${namespace}/${name}`),
          ...counter(object),
        };
      }),
    ),
  ]);
  if (nodes.status === 'unknown') throw new MusterError('cluster-api', nodes.reason, { retryable: true });
  const ofNodes = nodes.value.map(({ name, isReady }) => ({ kind: NODE_KIND, name, ...worksIf(isReady) }));
  const pressures = nodes.value.map(({ name, conditions }) => ({
    kind: PRESSURE_KIND,
    name,
    ...worksIf(!conditions.some(({ type, status }) => type.endsWith('Pressure') && status === 'True')),
  }));
  return { readAt: isoNow(ctx.clock), capacity, parts: [...ofNodes, ...pressures, ...lists.flat()] };
}

/** @throws MusterError `database-corrupt`, because reading it again now would compare the cluster with itself. */
function healthBefore({ runData, runId }: ReadTools): ClusterHealth {
  const before = parseHealth(runData.read(healthNames.before));
  if (before !== null) return before;
  throw new MusterError('database-corrupt', `Cannot read the state of the cluster before run ${runId}.`, {
    fix: 'Restore a backup of the database, or roll back the run.',
  });
}

/** Only the first reading is saved, so a resumed run still compares with the cluster as it was before any change. */
export const saveHealth: ReadOnlyPhase = {
  kind: 'observe',
  ...onboardPhaseText.saveHealth,
  id: 'save-health',
  timeout: { seconds: 120 },
  plan: ({ cluster }) => clusterStep('save-health', `Save the health of ${cluster.name}`),
  verify: async (ctx, _step, tools) => {
    if (tools.runData.read(healthNames.before) === null)
      tools.runData.save(
        healthNames.before,
        JSON.stringify(await readHealth(ctx, await connectApi(ctx, tools))),
      );
    const { parts } = healthBefore(tools);
    return {
      state: 'met',
      evidence: `${parts.filter(isHealthy).length} of ${count(parts.length, 'object', 'objects')} healthy`,
    };
  },
};

/** Each reading is saved, so that the report of a failed run shows the cluster too. */
async function readBeforeAndAfter(ctx: CallContext, tools: ReadTools) {
  const after = await readHealth(ctx, await connectApi(ctx, tools));
  tools.runData.save(healthNames.after, JSON.stringify(after));
  return [healthBefore(tools), after] as const;
}

function waitFor(parts: readonly HealthPart[], waitingFor: string, fix: Fix): CheckResult {
  return {
    state: 'pending',
    waitingFor,
    reason: onboardText.list(parts.map(describePart), SHOWN_PARTS),
    fix,
  };
}

export const postValidate: ReadOnlyPhase = {
  kind: 'observe',
  ...onboardPhaseText.postValidate,
  id: 'post-validate',
  timeout: { seconds: 300 },
  plan: ({ cluster }) => clusterStep('post-validate', `Check that ${cluster.name} still works`),
  verify: async (ctx, _step, tools) => {
    const [before, after] = await readBeforeAndAfter(ctx, tools);
    const stopped = stoppedParts(before, after);
    const deleted = deletedParts(before, after);
    const evidence =
      deleted.length === 0
        ? 'nothing that worked before has stopped'
        : `nothing has stopped, but these were deleted: ${onboardText.list(deleted, SHOWN_PARTS)}`;
    if (stopped.length === 0) return { state: 'met', evidence };
    return waitFor(stopped, 'everything that worked before to work again', [
      'Read the events and logs of these objects.',
      { action: 'rollback', target: tools.runId, purpose: 'If the new nodes are the cause' },
    ]);
  },
};

export const compareHealth: ReadOnlyPhase = {
  kind: 'observe',
  ...onboardPhaseText.compareHealth,
  id: 'compare-health',
  timeout: { seconds: 300 },
  plan: ({ cluster }) => clusterStep('compare-health', `Compare ${cluster.name} before and after`),
  verify: async (ctx, step, tools) => {
    const [before, after] = await readBeforeAndAfter(ctx, tools);
    const incomplete = incompleteDaemonSets(before, after);
    if (incomplete.length > 0)
      return waitFor(incomplete, 'the DaemonSets to run on the new nodes', [
        'Read the events of their pods on the new nodes, and check that these nodes can get the images.',
      ]);
    const nodes = checkedNodes(tools.desired).filter(({ id }) => !isSkipped(tools.desired, id));
    const names = nodes.map(({ hostname }) => hostname);
    const unhealthy = after.parts.filter((part) => names.includes(part.name) && !isHealthy(part));
    if (unhealthy.length > 0)
      return waitFor(unhealthy, 'the new nodes to be healthy', [
        'Check the free memory and disk space on these nodes.',
      ]);
    const monitored = tools.desired.skippedPhases?.has(checkMonitoring.id) === true ? [] : nodes;
    const results = await mapLimited(monitored, PARALLEL_REQUESTS, (node) =>
      checkMonitoring.verify(ctx, { ...step, node }, tools),
    );
    const unmet = results.find(({ state }) => state !== 'met');
    if (unmet !== undefined) return unmet;
    const changed = healthRows(before, after).filter(([, was, is]) => was !== is);
    const facts = [
      ...changed.map(([name, was, is]) => `${name}: ${was} → ${is}`),
      ...(await describePods(ctx, names, tools)),
    ];
    return { state: 'met', evidence: facts.join('; ') || 'no difference' };
  },
};

/** Kubernetes does not move running pods, so a new node often has only those of DaemonSets. */
async function describePods(
  ctx: CallContext,
  names: readonly string[],
  tools: ReadTools,
): Promise<readonly string[]> {
  const api = await connectApi(ctx, tools);
  return mapLimited(names, PARALLEL_REQUESTS, async (nodeName) => {
    const pods = (await api.pods(ctx, { nodeName })).filter(
      ({ isReady, isTerminating }) => isReady && !isTerminating,
    );
    const ofDaemonSets = pods.filter(({ owner }) => owner?.kind === 'DaemonSet').length;
    return `${nodeName} runs ${count(pods.length, 'pod', 'pods')} (${ofDaemonSets} of DaemonSets)`;
  });
}
