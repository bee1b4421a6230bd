import { z } from 'zod';
import { objectNameSchema, type Problem } from '../../model/gitops.ts';
import { keyOf, type ReconcilerState } from './reconcilers.ts';

export const KUSTOMIZE_API = '/apis/kustomize.toolkit.fluxcd.io/v1';
export const SOURCE_API = '/apis/source.toolkit.fluxcd.io/v1';

const metadataSchema = z.object({
  namespace: objectNameSchema,
  name: objectNameSchema,
  labels: z.record(z.string(), z.string()).default({}),
});
const referenceSchema = z.object({ name: z.string(), namespace: z.string().optional() });
const conditionsSchema = z
  .array(z.object({ type: z.string(), status: z.string(), reason: z.string(), message: z.string() }))
  .default([]);

export const kustomizationSchema = z.object({
  metadata: metadataSchema,
  spec: z.object({
    suspend: z.boolean().default(false),
    prune: z.boolean().default(false),
    path: z.string().default(''),
    sourceRef: referenceSchema.extend({ kind: z.string() }),
    dependsOn: z.array(referenceSchema).default([]),
  }),
  status: z
    .object({
      lastAppliedRevision: z.string().default(''),
      lastAttemptedRevision: z.string().default(''),
      conditions: conditionsSchema,
    })
    .prefault({}),
});

export const fluxSourceSchema = z.object({
  metadata: metadataSchema,
  spec: z.object({
    suspend: z.boolean().default(false),
    url: z.string(),
    ref: z.record(z.string(), z.string()).default({}),
  }),
  status: z.object({ conditions: conditionsSchema }).prefault({}),
});

type Kustomization = z.infer<typeof kustomizationSchema>;
type Source = z.infer<typeof fluxSourceSchema>;

export function fluxState(kustomization: Kustomization, sources: readonly Source[]): ReconcilerState {
  const { metadata, spec, status } = kustomization;
  const { namespace, name } = metadata;
  const keyFor = (other: z.infer<typeof referenceSchema>) => `${other.namespace ?? namespace}/${other.name}`;
  const source = sources.find(
    (each) => spec.sourceRef.kind === 'GitRepository' && keyOf(each.metadata) === keyFor(spec.sourceRef),
  );
  const ready = readyOf(kustomization);
  return {
    tool: 'flux',
    namespace,
    name,
    source: source === undefined ? null : { url: source.spec.url, branch: branchOf(source), path: spec.path },
    needs: [...parentOf(metadata), ...spec.dependsOn.map(keyFor)],
    suspension: spec.suspend ? suspended('Kustomization', 'kustomization', metadata) : null,
    obstacle: source?.spec.suspend ? suspended('GitRepository', 'source git', source.metadata) : null,
    applied: commitIn(appliedRevision(kustomization)),
    // Flux retries other failures, and they can pass later.
    failed: ready?.reason === 'BuildFailed' ? commitIn(status.lastAttemptedRevision) : [],
    status: messageOf(kustomization, source),
    prunes: spec.prune,
    triggers: [
      ...(source === undefined ? [] : [pathOf(SOURCE_API, 'gitrepositories', source.metadata)]),
      pathOf(KUSTOMIZE_API, 'kustomizations', metadata),
    ],
  };
}

type Metadata = z.infer<typeof metadataSchema>;

function readyOf({ status }: Kustomization | Source) {
  return status.conditions.find(({ type }) => type === 'Ready');
}

/**
 * Flux sets `lastAppliedRevision` only after the health checks, which a workload on the new node cannot pass before the join.
 * The Healthy condition can be left from an older revision, but Ready is reset at the start of each attempt.
 */
function appliedRevision(kustomization: Kustomization): string {
  const { conditions, lastAppliedRevision, lastAttemptedRevision: attempted } = kustomization.status;
  const isChecking = conditions.some(
    ({ type, status, message }) => type === 'Healthy' && status === 'Unknown' && message.includes(attempted),
  );
  const hasFailed = readyOf(kustomization)?.reason === 'HealthCheckFailed';
  return attempted !== '' && (isChecking || hasFailed) ? attempted : lastAppliedRevision;
}

/** A source that cannot be fetched is the cause, although the Kustomization is still Ready. */
function messageOf(kustomization: Kustomization, source: Source | undefined): string {
  const fetched = source && readyOf(source);
  return (fetched?.status === 'False' ? fetched : readyOf(kustomization))?.message ?? '';
}

/** Flux labels each object with the Kustomization that applied it. */
function parentOf({ labels }: Metadata): readonly string[] {
  const name = labels['kustomize.toolkit.fluxcd.io/name'];
  return name === undefined ? [] : [`${labels['kustomize.toolkit.fluxcd.io/namespace']}/${name}`];
}

/** In Flux's order of precedence. */
function branchOf({ spec: { ref } }: Source): string | null {
  if (ref.commit) return null;
  if (ref.name) return /^refs\/heads\/(.+)/.exec(ref.name)?.[1] ?? null;
  return ref.semver || ref.tag ? null : ref.branch || 'master';
}

/** A revision looks like `main@sha1:…`. */
function commitIn(revision: string): readonly string[] {
  return /[0-9a-f]{40}$/.exec(revision)?.slice(0, 1) ?? [];
}

function pathOf(api: string, plural: string, { namespace, name }: Metadata): string {
  return `${api}/namespaces/${namespace}/${plural}/${name}`;
}

function suspended(kind: string, command: string, metadata: Metadata): Problem {
  return {
    message: `Flux ${kind} ${keyOf(metadata)} is suspended, so new commits are not applied.`,
    fix: `Find out why it was suspended, then run \`flux resume ${command} ${metadata.name} -n ${metadata.namespace}\`.`,
  };
}
