import type { Distribution } from '../../model/cluster.ts';
import type { ClusterData, HostFacts } from '../../model/facts.ts';

/** `facts` is null if the host could not be inspected. */
export interface InspectedHost {
  readonly hostname: string;
  readonly facts: HostFacts | null;
}

export interface FoundCluster {
  /** SHA-256 of its CA certificate; null if the hosts have a datastore but no certificate yet. */
  readonly id: string | null;
  /** Hosts that have its datastore. */
  readonly servers: readonly string[];
  readonly agents: readonly string[];
}

/** The clusters found on the hosts, largest first. Hosts that could not be inspected are in `unknown`. */
export interface ExistingClusters {
  readonly clusters: readonly FoundCluster[];
  readonly unknown: readonly string[];
}

export function existingClusters(
  distribution: Distribution,
  hosts: readonly InspectedHost[],
): ExistingClusters {
  const members = hosts.flatMap(({ hostname, facts }) => {
    const data = facts === null ? null : clusterDataOf(distribution, facts);
    return data === null ? [] : [{ hostname, ...data }];
  });
  const clusters = [...Map.groupBy(members, ({ clusterId }) => clusterId)].map(
    ([id, of]): FoundCluster => ({
      id,
      servers: of.filter(({ hasDatastore }) => hasDatastore).map(({ hostname }) => hostname),
      agents: of.filter(({ hasDatastore }) => !hasDatastore).map(({ hostname }) => hostname),
    }),
  );
  return {
    clusters: clusters.toSorted(
      (one, other) => other.servers.length - one.servers.length || other.agents.length - one.agents.length,
    ),
    unknown: hosts.filter(({ facts }) => facts === null).map(({ hostname }) => hostname),
  };
}

/** Returns null if the host belongs to no cluster of this distribution. */
export function clusterDataOf(distribution: Distribution, facts: HostFacts): ClusterData | null {
  return facts.clusterData.find((data) => data.distribution === distribution) ?? null;
}
