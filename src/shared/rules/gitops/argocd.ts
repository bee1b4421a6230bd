import { z } from 'zod';
import { objectNameSchema } from '../../model/gitops.ts';
import { keyOf, type ReconcilerState } from './reconcilers.ts';

export const ARGOCD_API = '/apis/argoproj.io/v1alpha1';
const SKIP_RECONCILE = 'argocd.argoproj.io/skip-reconcile';

const stringsSchema = z.record(z.string(), z.string()).default({});
const sourceSchema = z.object({
  repoURL: z.string(),
  targetRevision: z.string().default(''),
  path: z.string().default(''),
  chart: z.string().optional(),
});
const revisionsSchema = z.object({
  revision: z.string().optional(),
  revisions: z.array(z.string()).default([]),
});

export const applicationSchema = z.object({
  metadata: z.object({
    namespace: objectNameSchema,
    name: objectNameSchema,
    labels: stringsSchema,
    annotations: stringsSchema,
  }),
  spec: z.object({
    source: sourceSchema.optional(),
    sources: z.array(sourceSchema).default([]),
    syncPolicy: z
      .object({
        automated: z.object({ enabled: z.boolean().nullish(), prune: z.boolean().optional() }).nullish(),
      })
      .prefault({}),
  }),
  status: z
    .object({
      sync: revisionsSchema.extend({ status: z.string().default('Unknown') }).prefault({}),
      resources: z
        .array(z.object({ status: z.string().optional(), requiresPruning: z.boolean().optional() }))
        .default([]),
      conditions: z.array(z.object({ message: z.string() })).default([]),
      operationState: z
        .object({ phase: z.string(), message: z.string().optional(), syncResult: revisionsSchema.optional() })
        .optional(),
    })
    .prefault({}),
});
type Application = z.infer<typeof applicationSchema>;

export function argoCdState({ metadata, spec, status }: Application): ReconcilerState {
  const { namespace, name, annotations } = metadata;
  const label = `Argo CD Application ${keyOf(metadata)}`;
  const { automated } = spec.syncPolicy;
  const prunes = automated?.prune === true;
  const skipped = {
    message: `${label} is paused by the annotation ${SKIP_RECONCILE}, so new commits are not applied.`,
    fix: 'Find out why it was paused, then remove the annotation.',
  };
  const manual = {
    message: `${label} has no automated sync, so new commits are not applied.`,
    fix: 'Turn on automated sync. To sync by hand instead, set "onboarding.gitops.reconcile" to false in the site file.',
  };
  return {
    tool: 'argocd',
    namespace,
    name,
    source: sourceOf(spec),
    needs: parentOf(metadata),
    suspension: annotations[SKIP_RECONCILE] === 'true' ? skipped : null,
    obstacle: automated == null || automated.enabled === false ? manual : null,
    applied: isSynced(status, prunes) ? commitsIn(status.sync) : [],
    ...outcomeOf(status),
    prunes,
    triggers: [`${ARGOCD_API}/namespaces/${namespace}/applications/${name}`],
  };
}

function outcomeOf(status: Application['status']): Pick<ReconcilerState, 'failed' | 'status'> {
  const { operationState: operation, conditions, sync } = status;
  const failure = operation?.phase === 'Failed' || operation?.phase === 'Error' ? operation : undefined;
  return {
    failed: commitsIn(failure?.syncResult),
    status: conditions[0]?.message ?? failure?.message ?? sync.status,
  };
}

function sourceOf({ source, sources }: Application['spec']): ReconcilerState['source'] {
  const git = [...sources, ...(source ? [source] : [])].find(({ chart }) => chart === undefined);
  if (git === undefined) return null;
  return {
    url: git.repoURL,
    branch: git.targetRevision.replace(/^refs\/heads\//, '') || 'HEAD',
    path: git.path,
  };
}

/** Without pruning, an Application stays OutOfSync after an object was removed from Git. */
function isSynced({ sync, resources }: Application['status'], prunes: boolean): boolean {
  if (sync.status !== 'OutOfSync' || prunes) return sync.status === 'Synced';
  const differing = resources.filter(({ status }) => status === 'OutOfSync');
  return differing.length > 0 && differing.every(({ requiresPruning }) => requiresPruning);
}

function commitsIn(result: z.infer<typeof revisionsSchema> | undefined): readonly string[] {
  return [result?.revision ?? '', ...(result?.revisions ?? [])].filter((id) => /^[0-9a-f]{40}$/.test(id));
}

/** Argo CD tracks what it applied with an annotation or a label. An Application in another namespace is `namespace_name`. */
function parentOf({ namespace, labels, annotations }: Application['metadata']): readonly string[] {
  const parent =
    annotations['argocd.argoproj.io/tracking-id']?.split(':')[0] ?? labels['app.kubernetes.io/instance'];
  if (parent === undefined) return [];
  return [parent.includes('_') ? parent.replace('_', '/') : `${namespace}/${parent}`];
}
