import type { Node } from '../../model/node.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import { hostnameProblem } from '../hosts/names.ts';

export type TopologyNode = Pick<Node, 'hostname' | 'internalIp' | 'role' | 'isInitial'>;

export interface Topology {
  readonly servers: readonly TopologyNode[];
  readonly agents: readonly TopologyNode[];
  readonly initial: readonly TopologyNode[];
}

export function topologyOf(nodes: readonly TopologyNode[]): Topology {
  return {
    servers: nodes.filter((node) => node.role === 'server'),
    agents: nodes.filter((node) => node.role === 'agent'),
    initial: nodes.filter((node) => node.isInitial),
  };
}

/** Returns null if exactly one server is the initial server, or else a clause that explains the problem. */
export function initialServerProblem(nodes: readonly TopologyNode[]): string | null {
  const { servers, initial } = topologyOf(nodes);
  const names = initial.map((node) => node.hostname).join(', ');
  if (servers.length === 0) return 'the cluster has no server';
  if (initial.length === 0) return 'no server is marked as the initial server';
  if (initial.length > 1) return `${initial.length} servers are marked as the initial server: ${names}`;
  return initial[0]?.role === 'server'
    ? null
    : `${names} is marked as the initial server, but is not a server`;
}

/** Maps each duplicate value to the names of the items that have it. Null values are ignored. */
export function findDuplicates<T>(
  items: readonly T[],
  read: { readonly value: (item: T) => string | null; readonly name: (item: T) => string },
): ReadonlyMap<string, readonly string[]> {
  const owners = new Map<string, string[]>();
  for (const item of items) {
    const value = read.value(item);
    if (value !== null) owners.set(value, [...(owners.get(value) ?? []), read.name(item)]);
  }
  return new Map([...owners].filter(([, names]) => names.length > 1));
}

/** Duplicate hostnames. Case is ignored, because Kubernetes node names are lowercase. */
export function duplicateHostnames(nodes: readonly TopologyNode[]): readonly string[] {
  const shared = findDuplicates(nodes, {
    value: (node) => node.hostname.toLowerCase(),
    name: (node) => node.hostname,
  });
  return [...shared.keys()];
}

/** Maps each duplicate address to the names of its nodes. Invalid addresses are ignored. */
export function duplicateAddresses(nodes: readonly TopologyNode[]): ReadonlyMap<string, readonly string[]> {
  return findDuplicates(nodes, {
    value: (node) => normalizeAddress(node.internalIp),
    name: (node) => node.hostname,
  });
}

/** Maps each invalid node name to the reason. */
export function invalidNames(nodes: readonly TopologyNode[]): ReadonlyMap<string, string> {
  const bad = new Map<string, string>();
  for (const { hostname } of nodes) {
    const problem = hostnameProblem(hostname);
    if (problem !== null) bad.set(hostname, problem);
  }
  return bad;
}
