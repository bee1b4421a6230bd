/** One copy of a Longhorn volume. */
export interface Replica {
  readonly namespace: string;
  readonly name: string;
  readonly volume: string;
  /** Empty until it is scheduled. */
  readonly nodeName: string;
  /** Complete, not failed and not being deleted. The replica of a detached volume is stopped, but healthy. */
  readonly isHealthy: boolean;
  /** It was complete at some time. Longhorn can salvage a volume from such a replica. */
  readonly hasData: boolean;
}

/**
 * The replicas on a node whose data would be lost with it.
 * @param staying the nodes that exist, are Ready and do not leave. Longhorn still calls a replica on a missing node healthy
 * (longhorn/longhorn#2237).
 */
export function lastReplicas(
  nodeName: string,
  replicas: readonly Replica[],
  staying: ReadonlySet<string>,
): readonly Replica[] {
  const safe = new Set(healthyElsewhere(nodeName, replicas, staying).map(({ volume }) => volume));
  return replicas.filter(
    (replica) => replica.nodeName === nodeName && replica.hasData && !safe.has(replica.volume),
  );
}

/** For each volume that loses a healthy replica with a node and keeps others, how many it keeps. */
export function remainingReplicas(
  nodeName: string,
  replicas: readonly Replica[],
  staying: ReadonlySet<string>,
): ReadonlyMap<string, number> {
  const others = Map.groupBy(healthyElsewhere(nodeName, replicas, staying), ({ volume }) => volume);
  const own = replicas.filter((replica) => replica.isHealthy && replica.nodeName === nodeName);
  return new Map(
    own
      .map(({ volume }) => [volume, others.get(volume)?.length ?? 0] as const)
      .filter(([, left]) => left > 0),
  );
}

function healthyElsewhere(nodeName: string, replicas: readonly Replica[], staying: ReadonlySet<string>) {
  return replicas.filter(
    (replica) => replica.isHealthy && replica.nodeName !== nodeName && staying.has(replica.nodeName),
  );
}
