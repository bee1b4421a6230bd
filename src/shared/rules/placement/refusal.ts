import { isOccupied } from '../cluster/lifecycle.ts';
import { quorumOf } from '../cluster/quorum.ts';
import { findDuplicates, initialServerProblem } from '../cluster/topology.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import { isMoved, type PlacedHost, type PlacementCluster } from './placement.ts';

/** Why an edit is refused, in full sentences. */
export interface Refusal {
  /** The problem, naming the hosts or the cluster. */
  readonly message: string;
  readonly why: string;
  readonly fix: string;
}

/** Returns why no host of the cluster can be moved now, or null. */
export function clusterRefusal(cluster: PlacementCluster): Refusal | null {
  if (cluster.busy) {
    return {
      message: `A run is in progress on ${cluster.name}.`,
      why: 'Roles cannot change during a run, because its plan depends on them.',
      fix: 'Wait for the run to finish, or cancel it.',
    };
  }
  return cluster.origin === 'created'
    ? null
    : {
        message: `${cluster.name} was not installed by Muster.`,
        why: 'Muster cannot change the nodes of an adopted cluster yet.',
        fix: 'Use the tools that installed the cluster.',
      };
}

/** Returns why a host cannot have its desired placement, or null. The editor cannot move installed nodes. */
export function hostRefusal(cluster: PlacementCluster, host: PlacedHost): Refusal | null {
  const { node, saved, desired } = host;
  if (!isMoved(host) || !isOccupied(node.status)) return null;
  if (saved.role === desired.role) {
    return {
      message: saved.isInitial
        ? `${node.hostname} is the initial server of ${cluster.name} (status: ${node.status}).`
        : `${node.hostname} is already in ${cluster.name} (status: ${node.status}).`,
      why: 'The initial server cannot change once its install has started. A second bootstrap would create a second cluster.',
      fix: 'Keep the current initial server.',
    };
  }
  const move =
    desired.role === null ? 'remove a node from a cluster' : `change a node into ${article(desired.role)}`;
  return {
    message: `${node.hostname} is ${saved.role === null ? 'a host' : article(saved.role)} of ${cluster.name} (status: ${node.status}).`,
    why: `Muster cannot ${move} yet.`,
    fix: 'Keep its current role, or remove the whole cluster first: select "Uninstall" on its Plan screen.',
  };
}

function article(role: 'server' | 'agent'): string {
  return role === 'server' ? 'a server' : 'an agent';
}

/** Refuses to remove so many voters at once that etcd would lose quorum. */
export function quorumRefusal(cluster: PlacementCluster, hosts: readonly PlacedHost[]): Refusal | null {
  const voters = hosts.filter(({ node, saved }) => saved.role === 'server' && node.status === 'active');
  const staying = voters.filter(({ desired }) => desired.role === 'server').length;
  const needed = quorumOf(voters.length);
  if (voters.length < 2 || staying >= needed) return null;
  return {
    message: `This would leave ${cluster.name} with ${staying} of its ${voters.length} voters.`,
    why: `etcd needs ${needed} of ${voters.length} voters for quorum.`,
    fix: 'Remove servers one at a time, and keep enough voters for quorum.',
  };
}

/** Refuses nodes that share an address. */
export function addressRefusal(hosts: readonly PlacedHost[]): Refusal | null {
  const members = hosts.filter(({ desired }) => desired.role !== null);
  const shared = findDuplicates(members, {
    value: ({ node }) => normalizeAddress(node.internalIp),
    name: ({ node }) => node.hostname,
  });
  const [first] = shared;
  if (first === undefined) return null;
  const [address, names] = first;
  return {
    message: `${names.join(' and ')} have the same address ${address}.`,
    why: 'Two nodes of a cluster cannot share an address.',
    fix: 'Correct the address of one of them.',
  };
}

/** Returns why an edit of the draft is refused, or null. Problems that existed before the edit are ignored. */
export function moveRefusal(
  cluster: PlacementCluster,
  { before, after }: { readonly before: readonly PlacedHost[]; readonly after: readonly PlacedHost[] },
): Refusal | null {
  const moving = after.filter((host, index) => host !== before[index]);
  const address = addressRefusal(before) === null ? addressRefusal(after) : null;
  const quorum = quorumRefusal(cluster, before) === null ? quorumRefusal(cluster, after) : null;
  return clusterRefusal(cluster) ?? quorum ?? firstRefusal(cluster, moving) ?? address;
}

function firstRefusal(cluster: PlacementCluster, hosts: readonly PlacedHost[]): Refusal | null {
  for (const host of hosts) {
    const refusal = hostRefusal(cluster, host);
    if (refusal !== null) return refusal;
  }
  return null;
}

/** Returns why a draft cannot be saved, or null. Besides the checks for a drop, it requires an initial server. */
export function saveRefusal(cluster: PlacementCluster, hosts: readonly PlacedHost[]): Refusal | null {
  const refusal = clusterRefusal(cluster) ?? firstRefusal(cluster, hosts) ?? addressRefusal(hosts);
  if (refusal !== null) return refusal;
  const problem = initialServerProblem(
    hosts
      .filter(({ desired }) => desired.role !== null)
      .map(({ node, desired }) => ({ hostname: node.hostname, internalIp: node.internalIp, ...desired })),
  );
  if (problem === null) return null;
  const none = hosts.every(({ desired }) => desired.role !== 'server');
  return {
    message: none ? `${cluster.name} has no server.` : `${cluster.name} has no initial server.`,
    why: 'One server bootstraps the cluster and the others join it.',
    fix: none ? 'Make at least one host a server.' : 'Make one server the initial server.',
  };
}
