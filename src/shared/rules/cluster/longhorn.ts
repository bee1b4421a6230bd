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
  const safe = new Set(
    replicas
      .filter(
        (replica) => replica.isHealthy && replica.nodeName !== nodeName && staying.has(replica.nodeName),
      )
      .map(({ volume }) => volume),
  );
  return replicas.filter(
    (replica) => replica.nodeName === nodeName && replica.hasData && !safe.has(replica.volume),
  );
}
