import type { ClusterHealth, HealthPart } from '../../model/cluster-health.ts';

export const NODE_KIND = 'Node';

type Parts = Pick<ClusterHealth, 'parts'>;

const keyOf = ({ kind, name }: HealthPart) => `${kind} ${name}`;

export function isHealthy({ ready, desired }: HealthPart): boolean {
  return ready >= desired;
}

/**
 * The parts that worked before and have less ready now, as they are now. Scaling a workload down or deleting it is not a fault, but
 * a node that is gone is one.
 */
export function stoppedParts(before: Parts, after: Parts): readonly HealthPart[] {
  const current = new Map(after.parts.map((part) => [keyOf(part), part]));
  return before.parts.filter(isHealthy).flatMap((was) => {
    const is = current.get(keyOf(was)) ?? (was.kind === NODE_KIND ? { ...was, ready: 0 } : undefined);
    return is !== undefined && is.ready < Math.min(was.desired, is.desired) ? [is] : [];
  });
}

/** The DaemonSets that ran on all their nodes before, and are missing on one now. */
export function incompleteDaemonSets(before: Parts, after: Parts): readonly HealthPart[] {
  const complete = new Set(before.parts.filter(isHealthy).map(keyOf));
  return after.parts.filter(
    (part) => part.kind === 'DaemonSet' && complete.has(keyOf(part)) && !isHealthy(part),
  );
}
