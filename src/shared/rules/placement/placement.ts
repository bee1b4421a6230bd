import type { Cluster } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import type { ClusterId, NodeId } from '../../model/ids.ts';
import { desiredRoleOf, type Node, type NodeRole } from '../../model/node.ts';
import { isBootstrapped, isDeleted, isOccupied } from '../cluster/lifecycle.ts';

/** A host's role in one cluster. A null role means that it is not in the cluster. */
export interface HostPlacement {
  readonly role: NodeRole | null;
  readonly isInitial: boolean;
}

export const unassigned: HostPlacement = { role: null, isInitial: false };

/** The fields of a host that placement needs. */
export type PlacementNode = Pick<
  Node,
  | 'id'
  | 'siteId'
  | 'clusterId'
  | 'hostname'
  | 'internalIp'
  | 'jumpHostId'
  | 'role'
  | 'reassignment'
  | 'isInitial'
  | 'status'
> & {
  /** Null if the host has not been inspected yet. */
  readonly facts: Pick<HostFacts, 'cpus' | 'memoryBytes' | 'architecture'> | null;
};

/** The fields of a cluster that placement needs. */
export type PlacementCluster = Pick<
  Cluster,
  'id' | 'siteId' | 'name' | 'distribution' | 'origin' | 'isManaged' | 'installStage'
> & {
  /** Whether a run is in progress. */
  readonly busy: boolean;
};

export interface PlacedHost<N extends PlacementNode = PlacementNode> {
  readonly node: N;
  readonly saved: HostPlacement;
  readonly desired: HostPlacement;
}

/** The unsaved placements, only for the hosts that change. */
export type PlacementChanges = ReadonlyMap<NodeId, HostPlacement>;

/** For an installed node, this is what it becomes when the plan runs. */
export function savedPlacement(node: PlacementNode, clusterId: ClusterId): HostPlacement {
  if (node.clusterId !== clusterId || node.status === 'removed') return unassigned;
  const role = desiredRoleOf(node);
  return { role, isInitial: role === 'server' && node.isInitial };
}

export function isSamePlacement(one: HostPlacement, other: HostPlacement): boolean {
  return one.role === other.role && one.isInitial === other.isInitial;
}

export function isMoved({ saved, desired }: PlacedHost): boolean {
  return !isSamePlacement(saved, desired);
}

/**
 * The hosts that can be placed in a cluster, sorted by hostname: its nodes, and the site's hosts without a cluster. A removed host
 * is included unless it was deleted from the site, or another host now has its name.
 */
export function eligibleHosts<N extends PlacementNode>(
  nodes: readonly N[],
  cluster: PlacementCluster,
): readonly N[] {
  const ofSite = nodes.filter((node) => node.siteId === cluster.siteId && !isDeleted(node));
  const currentNames = new Set(
    ofSite.filter(({ status }) => status !== 'removed').map(({ hostname }) => hostname),
  );
  const removed = new Map(
    ofSite.filter(({ status }) => status === 'removed').map((node) => [node.hostname, node] as const),
  );
  const free = (node: N) =>
    node.status === 'removed'
      ? !currentNames.has(node.hostname) && removed.get(node.hostname) === node
      : node.clusterId === null || node.clusterId === cluster.id;
  return ofSite.filter(free).toSorted((a, b) => (a.hostname < b.hostname ? -1 : 1));
}

/** Applies unsaved changes to the saved placements. */
export function placedHosts<N extends PlacementNode>(
  nodes: readonly N[],
  cluster: PlacementCluster,
  changes: PlacementChanges,
): readonly PlacedHost<N>[] {
  return eligibleHosts(nodes, cluster).map((node) => {
    const saved = savedPlacement(node, cluster.id);
    return { node, saved, desired: changes.get(node.id) ?? saved };
  });
}

/** Moves hosts to a role, or out of the cluster. A host that changes its role is no longer the initial server. */
export function moveHosts<N extends PlacementNode>(
  hosts: readonly PlacedHost<N>[],
  ids: ReadonlySet<NodeId>,
  role: NodeRole | null,
): readonly PlacedHost<N>[] {
  return hosts.map((host) =>
    !ids.has(host.node.id) || host.desired.role === role
      ? host
      : { ...host, desired: { role, isInitial: false } },
  );
}

/** Makes one server the initial server, and clears the flag on all others. */
export function withInitial<N extends PlacementNode>(
  hosts: readonly PlacedHost<N>[],
  id: NodeId,
): readonly PlacedHost<N>[] {
  return hosts.map((host) => {
    const isInitial = host.node.id === id && host.desired.role === 'server';
    return host.desired.isInitial === isInitial ? host : { ...host, desired: { ...host.desired, isInitial } };
  });
}

/** An installed agent must be removed before it joins as a server, so other nodes cannot rely on it. */
export function canBeInitial({ node }: PlacedHost): boolean {
  return !isOccupied(node.status) || node.role === 'server';
}

/**
 * Keeps an initial server in a bootstrapped cluster. A running server takes over from one that leaves, and the saved initial server
 * gets its flag back when it returns.
 * @param movedIds the hosts that were just moved.
 */
export function withTakeover<N extends PlacementNode>(
  cluster: PlacementCluster,
  hosts: readonly PlacedHost<N>[],
  movedIds: ReadonlySet<NodeId>,
): readonly PlacedHost<N>[] {
  if (!isBootstrapped(cluster)) return hosts;
  const servers = hosts.filter((host) => host.desired.role === 'server' && canBeInitial(host));
  const next =
    servers.find(({ node, saved }) => saved.isInitial && movedIds.has(node.id)) ??
    servers.find(({ desired }) => desired.isInitial) ??
    servers.find(({ node }) => node.status === 'active') ??
    servers[0];
  return next === undefined ? hosts : withInitial(hosts, next.node.id);
}

export function changedPlacements(hosts: readonly PlacedHost[]): PlacementChanges {
  return new Map(hosts.filter(isMoved).map(({ node, desired }) => [node.id, desired]));
}

/** The order in which nodes join: the initial server, the other servers, then the agents, each sorted by hostname. */
export function joinOrder<N extends PlacementNode>(
  hosts: readonly PlacedHost<N>[],
): { readonly servers: readonly PlacedHost<N>[]; readonly agents: readonly PlacedHost<N>[] } {
  const sorted = hosts.toSorted(
    (a, b) =>
      Number(b.desired.isInitial) - Number(a.desired.isInitial) ||
      (a.node.hostname < b.node.hostname ? -1 : 1),
  );
  return {
    servers: sorted.filter(({ desired }) => desired.role === 'server'),
    agents: sorted.filter(({ desired }) => desired.role === 'agent'),
  };
}
