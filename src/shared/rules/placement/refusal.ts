import { isReadOnly } from '../../model/cluster.ts';
import { isBootstrapped, isOccupied } from '../cluster/lifecycle.ts';
import { findDuplicates, initialServerProblem } from '../cluster/topology.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import { canBeInitial, isMoved, type PlacedHost, type PlacementCluster } from './placement.ts';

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
  if (!isReadOnly(cluster)) return null;
  return {
    message: `${cluster.name} is read-only.`,
    why: 'Muster changes an adopted cluster only with your consent.',
    fix: 'To allow changes, select "Manage" on the Plan screen.',
  };
}

/** Returns why a host cannot have its desired placement, or null. Installed nodes can move once the cluster is bootstrapped. */
export function hostRefusal(cluster: PlacementCluster, host: PlacedHost): Refusal | null {
  const { node, saved, desired } = host;
  if (!isMoved(host) || !isOccupied(node.status)) return null;
  if (isBootstrapped(cluster)) {
    if (!desired.isInitial || canBeInitial(host)) return null;
    return {
      message: `${node.hostname} is still installed as an agent.`,
      why: 'It must join again as a server before it can be the initial server.',
      fix: 'Run the plan first, or make another server the initial server.',
    };
  }
  if (saved.role === desired.role) {
    return {
      message: saved.isInitial
        ? `${node.hostname} is the initial server of ${cluster.name} (status: ${node.status}).`
        : `${node.hostname} is already in ${cluster.name} (status: ${node.status}).`,
      why: 'The initial server cannot change while it bootstraps the cluster. A second bootstrap would create a second cluster.',
      fix: 'Keep the current initial server until the cluster is installed.',
    };
  }
  return {
    message: `${node.hostname} is ${saved.role === null ? 'a host' : article(saved.role)} of ${cluster.name} (status: ${node.status}).`,
    why: 'Installed nodes cannot move before the initial server has created the cluster.',
    fix: 'Keep its current role. To move it, first resume the run or roll it back.',
  };
}

function article(role: 'server' | 'agent'): string {
  return role === 'server' ? 'a server' : 'an agent';
}

/** A running cluster keeps a server. Quorum is not checked here: a run removes servers one at a time, and asks etcd before each. */
function lastServerRefusal(cluster: PlacementCluster, hosts: readonly PlacedHost[]): Refusal | null {
  if (!isBootstrapped(cluster)) return null;
  const servers = hosts.filter(({ desired }) => desired.role === 'server');
  if (servers.some(canBeInitial)) return null;
  if (servers.length > 0) {
    return {
      message: `${cluster.name} would have no initial server.`,
      why: 'A node that is still installed as an agent cannot take over.',
      fix: 'Keep one of the current servers until the plan has run, or add a spare host as a server.',
    };
  }
  return {
    message: `${cluster.name} would have no server.`,
    why: 'The last server cannot be removed.',
    fix: 'Add another server first. To remove the whole cluster, select "Uninstall" on its Plan screen.',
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
  const servers = lastServerRefusal(cluster, before) === null ? lastServerRefusal(cluster, after) : null;
  return clusterRefusal(cluster) ?? servers ?? firstRefusal(cluster, moving) ?? address;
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
  const refusal =
    clusterRefusal(cluster) ??
    lastServerRefusal(cluster, hosts) ??
    firstRefusal(cluster, hosts) ??
    addressRefusal(hosts);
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
