import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { NodeId } from '../../../shared/model/ids.ts';

type Routable = Pick<FleetNode, 'id' | 'jumpHostId'>;

/** Nearest first. */
export function jumpHostsOf<T extends Routable>(node: T, byId: ReadonlyMap<NodeId, T>): readonly T[] {
  const route: T[] = [];
  for (let at = jumpOf(node, byId); at !== undefined && route.length < byId.size; at = jumpOf(at, byId))
    route.unshift(at);
  return route;
}

/** Puts the jump hosts first, because Muster does not connect through a host whose key is unknown. */
export function withJumpHosts<T extends Routable>(nodes: readonly T[], all: readonly T[]): readonly T[] {
  const byId = new Map(all.map((node) => [node.id, node]));
  const replacement = new Set(nodes.map(({ id }) => id));
  const jumpHosts = nodes.flatMap((node) => jumpHostsOf(node, byId)).filter(({ id }) => !replacement.has(id));
  return [...new Map([...jumpHosts, ...nodes].map((node) => [node.id, node])).values()];
}

function jumpOf<T extends Routable>({ jumpHostId }: T, byId: ReadonlyMap<NodeId, T>): T | undefined {
  return jumpHostId === null ? undefined : byId.get(jumpHostId);
}
