import type { Template } from '../../model/cluster.ts';
import { isOccupied } from '../cluster/lifecycle.ts';
import { hostStatements } from './drop-outcome.ts';
import {
  type HostPlacement,
  type PlacedHost,
  type PlacementCluster,
  type PlacementNode,
  unassigned,
} from './placement.ts';
import type { Refusal } from './refusal.ts';

/** A single server is a valid choice. An even number is never offered. */
export const builtInTemplates: readonly Template[] = [
  { name: '1 server', servers: 1, agents: 0 },
  { name: '3 servers', servers: 3, agents: 0 },
  { name: '3 servers + agents', servers: 3, agents: null },
  { name: '5 servers + agents', servers: 5, agents: null },
];

export type TemplateResult<N extends PlacementNode> =
  | { readonly hosts: readonly PlacedHost<N>[]; readonly refusal: null }
  | { readonly hosts: null; readonly refusal: Refusal };

/**
 * Assigns roles according to a template. Installed nodes keep their roles. Hosts that are already servers in the draft are
 * preferred as servers, then hosts with enough resources. Jump hosts and hosts with an unsupported architecture are not used.
 */
export function applyTemplate<N extends PlacementNode>(
  cluster: PlacementCluster,
  hosts: readonly PlacedHost<N>[],
  template: Template,
): TemplateResult<N> {
  const installed = hosts.filter(({ node }) => isOccupied(node.status));
  const free = freeHosts(cluster, hosts);
  const count = (role: HostPlacement['role']) => installed.filter(({ saved }) => saved.role === role).length;
  const missingServers = Math.max(0, template.servers - count('server'));
  const servers = byFitness(cluster, free, 'server').slice(0, missingServers);
  if (servers.length < missingServers)
    return { hosts: null, refusal: tooFew(cluster, template, free.length) };
  const left = free.filter((host) => !servers.includes(host));
  const missingAgents =
    template.agents === null ? left.length : Math.max(0, template.agents - count('agent'));
  const agents = byFitness(cluster, left, 'agent').slice(0, missingAgents);
  const initial = initialOf(installed, servers);
  const placementOf = (host: PlacedHost<N>): HostPlacement => {
    if (servers.includes(host)) return { role: 'server', isInitial: host === initial };
    return agents.includes(host) ? { role: 'agent', isInitial: false } : unassigned;
  };
  return {
    hosts: hosts.map((host) =>
      installed.includes(host) ? { ...host, desired: host.saved } : { ...host, desired: placementOf(host) },
    ),
    refusal: null,
  };
}

function freeHosts<N extends PlacementNode>(
  cluster: PlacementCluster,
  hosts: readonly PlacedHost<N>[],
): readonly PlacedHost<N>[] {
  const jumps = new Set(hosts.map(({ node }) => node.jumpHostId));
  return hosts.filter((host) => {
    if (isOccupied(host.node.status)) return false;
    if (host.desired.role === null && jumps.has(host.node.id)) return false;
    const asAgent = { ...host, desired: { role: 'agent' as const, isInitial: false } };
    return hostStatements(cluster, asAgent).every(({ severity }) => severity !== 'block');
  });
}

/** Sorts hosts that already have the role first, then those with enough resources and no other role. Ties use natural name order. */
function byFitness<N extends PlacementNode>(
  cluster: PlacementCluster,
  hosts: readonly PlacedHost<N>[],
  role: 'server' | 'agent',
): readonly PlacedHost<N>[] {
  const rank = (host: PlacedHost<N>): number => {
    if (host.desired.isInitial) return 0;
    if (host.desired.role === role) return 1;
    const candidate = { ...host, desired: { role, isInitial: false } };
    const short = host.node.facts === null ? 1 : hostStatements(cluster, candidate).length;
    return 2 + 2 * Math.min(short, 2) + (host.desired.role === null ? 0 : 1);
  };
  const ranks = new Map(hosts.map((host) => [host, rank(host)]));
  const name = new Intl.Collator('en', { numeric: true });
  return hosts.toSorted(
    (a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0) || name.compare(a.node.hostname, b.node.hostname),
  );
}

function initialOf<N extends PlacementNode>(
  installed: readonly PlacedHost<N>[],
  servers: readonly PlacedHost<N>[],
): PlacedHost<N> | null {
  if (installed.some(({ saved }) => saved.isInitial)) return null;
  return servers.find(({ desired }) => desired.isInitial) ?? servers[0] ?? null;
}

function tooFew(cluster: PlacementCluster, { servers }: Template, free: number): Refusal {
  const has = free === 1 ? '1 suitable host' : `${free} suitable hosts`;
  return {
    message: `The template needs ${servers} ${servers === 1 ? 'server' : 'servers'}, but ${cluster.name} has ${has}.`,
    why: 'Jump hosts and hosts with an unsupported architecture are not used.',
    fix: 'Add hosts to the site, or choose a smaller template.',
  };
}

/** Creates a template from the current draft. */
export function templateOf(hosts: readonly PlacedHost[], name: string): Template {
  const count = (role: HostPlacement['role']) => hosts.filter(({ desired }) => desired.role === role).length;
  return { name, servers: count('server'), agents: count('agent') };
}
