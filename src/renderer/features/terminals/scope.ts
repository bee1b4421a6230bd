import type { FleetNode, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import { isDeleted, isSpare } from '../../../shared/rules/cluster/lifecycle.ts';

/** A cluster or a site, with the hosts on which terminals can be opened. */
export interface Scope {
  readonly name: string;
  /** The initial server first, then other servers, then agents. */
  readonly nodes: readonly FleetNode[];
  /** Jump hosts and, for a site, spare hosts. */
  readonly others: readonly FleetNode[];
}

/** Null if the id belongs to neither a cluster nor a site. */
export function scopeOf(fleet: FleetSnapshot, id: string): Scope | null {
  const cluster = fleet.clusters.find((one) => one.id === id);
  if (cluster !== undefined) {
    const nodes = fleet.nodes.filter(
      (node) => node.clusterId === cluster.id && !isSpare(node) && !isDeleted(node),
    );
    const others = jumpHostsOf(nodes, fleet.nodes).filter((host) => !nodes.includes(host));
    return { name: cluster.name, nodes: inOrder(nodes), others };
  }
  const site = fleet.sites.find((one) => one.id === id);
  if (site === undefined) return null;
  const hosts = fleet.nodes.filter((node) => node.siteId === site.id && !isDeleted(node));
  return {
    name: site.name,
    nodes: inOrder(hosts.filter((host) => !isSpare(host))),
    others: inOrder(hosts.filter(isSpare)),
  };
}

/** Includes the jump hosts of jump hosts. */
function jumpHostsOf(nodes: readonly FleetNode[], all: readonly FleetNode[]): readonly FleetNode[] {
  const found = new Set<FleetNode>();
  const pass = ({ jumpHostId }: FleetNode): void => {
    const jump = all.find(({ id }) => id === jumpHostId);
    if (jump === undefined || found.has(jump)) return;
    found.add(jump);
    pass(jump);
  };
  for (const node of nodes) pass(node);
  return [...found];
}

function inOrder(nodes: readonly FleetNode[]): readonly FleetNode[] {
  const rank = ({ role, isInitial }: FleetNode) =>
    isInitial ? 0 : role === 'server' ? 1 : role === 'agent' ? 2 : 3;
  return nodes.toSorted(
    (a, b) => rank(a) - rank(b) || a.hostname.localeCompare(b.hostname, 'en', { numeric: true }),
  );
}
