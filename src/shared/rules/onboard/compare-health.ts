import type { ClusterHealth, HealthPart } from '../../model/cluster-health.ts';

export const NODE_KIND = 'Node';

type Parts = Pick<ClusterHealth, 'parts'>;

const keyOf = ({ kind, name }: HealthPart) => `${kind} ${name}`;

export function isHealthy({ ready, desired }: HealthPart): boolean {
  return ready >= desired;
}

/**
 * The parts that have less ready than before, as they are now. Scaling a workload down or deleting it is not a fault, but a node that
 * is gone is one.
 */
export function stoppedParts(before: Parts, after: Parts): readonly HealthPart[] {
  const current = new Map(after.parts.map((part) => [keyOf(part), part]));
  return before.parts.flatMap((was) => {
    const is = current.get(keyOf(was)) ?? (was.kind === NODE_KIND ? { ...was, ready: 0 } : undefined);
    return is !== undefined && is.ready < Math.min(was.ready, was.desired, is.desired) ? [is] : [];
  });
}

/** The kinds and names of the parts that no longer exist, for example because Flux has pruned them. */
export function deletedParts(before: Parts, after: Parts): readonly string[] {
  const current = new Set(after.parts.map(keyOf));
  return before.parts.map(keyOf).filter((key) => !current.has(key));
}

/** The DaemonSets that are missing on more nodes than before. */
export function incompleteDaemonSets(before: Parts, after: Parts): readonly HealthPart[] {
  const missingOf = ({ ready, desired }: HealthPart) => Math.max(desired - ready, 0);
  const missing = new Map(before.parts.map((part) => [keyOf(part), missingOf(part)]));
  return after.parts.filter(
    (part) =>
      part.kind === 'DaemonSet' && missingOf(part) > (missing.get(keyOf(part)) ?? Number.POSITIVE_INFINITY),
  );
}
