import type { Cluster } from '../../model/cluster.ts';
import { desiredRoleOf } from '../../model/node.ts';
import { type PortNeed, portsOf } from '../cluster/ports.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import {
  type InspectedNode,
  inspectedNodes,
  isJoining,
  isResidue,
  type PreflightInput,
} from '../preflight/rule.ts';

/** The process name of the test's listeners, so that a second check does not report their ports as taken. */
export const LISTENER_NAME = 'muster-net-test';

/** Up to this many hosts, each is tested against all others. Above it, against the servers and its neighbors in the list. */
export const FULL_MATRIX_HOSTS = 24;
const NEIGHBORS = 3;

/** One port of one host, tested from another host. */
export interface Probe {
  readonly from: InspectedNode;
  readonly to: InspectedNode;
  readonly port: PortNeed;
  /** For UDP: the size of the largest IP packet that both interfaces claim to carry. Null if unknown. */
  readonly mtu: number | null;
}

/** `too-large`: small packets arrive, but those of the MTU's size do not. */
export const probeOutcomes = ['open', 'refused', 'timeout', 'unreachable', 'too-large'] as const;
export type ProbeOutcome = (typeof probeOutcomes)[number];

/** `in-use`: a program sends data. `open`: the connection is accepted and closed, as by a load balancer without a backend. */
export const apiOutcomes = ['in-use', 'open', 'refused', 'timeout', 'unreachable', 'unresolved'] as const;
export type ApiOutcome = (typeof apiOutcomes)[number];

/** What one host found. */
export interface HostResult {
  readonly host: InspectedNode;
  readonly probes: readonly (Probe & { readonly outcome: ProbeOutcome })[];
  /** The addresses of each node name that was looked up. Empty if the name did not resolve. */
  readonly names: ReadonlyMap<string, readonly string[]>;
  /** The same for the names of each node address. The host skips addresses for which Muster's lines in /etc/hosts will answer. */
  readonly reverseNames: ReadonlyMap<string, readonly string[]>;
  /** False if nsswitch.conf makes the resolver skip /etc/hosts. */
  readonly readsHostsFile: boolean;
  /** The ports that the test could not listen on. */
  readonly unbound: readonly PortNeed[];
  /** Null if the cluster has no API address, or the host has joined. */
  readonly api: { readonly outcome: ApiOutcome; readonly addresses: readonly string[] } | null;
}

export interface NetworkResult {
  readonly tested: readonly HostResult[];
  readonly untested: readonly { readonly host: InspectedNode; readonly reason: string }[];
}

/** Such as `6443/tcp`. */
export function portName({ first, protocol }: Pick<PortNeed, 'first' | 'protocol'>): string {
  return `${first}/${protocol}`;
}

/** The hosts that take part, with their desired roles. Empty if no node has to join: a running cluster is its own proof. */
export function hostsToTest(input: PreflightInput): readonly InspectedNode[] {
  const hosts = inspectedNodes(input).flatMap(({ node, facts }) => {
    const role = desiredRoleOf(node);
    // Other rules block these hosts.
    const isUsable =
      facts.python !== null && facts.sudo !== 'denied' && interfaceOf({ node, facts }) !== undefined;
    return role !== null && isUsable ? [{ node: { ...node, role }, facts }] : [];
  });
  const hasPeers = hosts.length > 1 || input.cluster.apiAddress !== null;
  return hasPeers && hosts.some(isJoining) ? hosts : [];
}

/** The entry of the host's own address. */
export function interfaceOf({ node, facts }: InspectedNode) {
  const own = normalizeAddress(node.internalIp);
  return facts.addresses.find(({ address }) => normalizeAddress(address) === own);
}

/** The ports that other nodes must reach on a host, one entry per port. */
function inboundPorts({ node }: InspectedNode, cluster: Cluster): readonly PortNeed[] {
  const backend = cluster.variables['flannel-backend'];
  return portsOf({ ...cluster, role: node.role ?? 'agent' })
    .filter(({ from }) => from !== 'loopback')
    .flatMap((need) => {
      if (need.protocol === 'tcp' || backend === undefined || backend === 'vxlan') return [need];
      const wireguard = { ...need, first: 51820, last: 51820, use: 'pod network (WireGuard)' };
      return backend === 'wireguard-native' ? [wireguard] : [];
    })
    .flatMap((need) => samplesOf(need).map((port) => ({ ...need, first: port, last: port })))
    .filter((need, index, all) => all.findIndex((each) => portName(each) === portName(need)) === index);
}

/** Two ports stand for the NodePort range: the customary ones if it has them, or else its ends. */
function samplesOf({ first, last, from }: PortNeed): readonly number[] {
  if (from !== 'clients') return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  return first <= 30080 && last >= 30443 ? [30080, 30443] : [first, last];
}

/** Never a port of an installed service: it may start at any moment, and must find its ports free. */
export function portsToListenOn(host: InspectedNode, cluster: Cluster): readonly PortNeed[] {
  const { node, facts } = host;
  if (facts.installed.every(isResidue)) return inboundPorts(host, cluster);
  const isAgent =
    facts.clusterData.length > 0 && facts.clusterData.every(({ hasDatastore }) => !hasDatastore);
  if (node.reassignment !== 'server' || node.status !== 'active' || !isAgent) return [];
  const ofAgent = portsOf({ ...cluster, role: 'agent' });
  return inboundPorts(host, cluster).filter(
    ({ first }) => !ofAgent.some((need) => need.first <= first && first <= need.last),
  );
}

/** The hosts that `from` sends packets to. */
export function peersOf(from: InspectedNode, hosts: readonly InspectedNode[]): readonly InspectedNode[] {
  const at = hosts.indexOf(from);
  return hosts.filter((to, index) => {
    const distance = Math.min(Math.abs(index - at), hosts.length - Math.abs(index - at));
    const isNear = hosts.length <= FULL_MATRIX_HOSTS || distance <= NEIGHBORS || to.node.role === 'server';
    return to !== from && isNear && (isJoining(from) || isJoining(to));
  });
}

/**
 * A port is probed only if something listens there: the test itself, or the service of an installed node.
 * @param bound names of the ports that the test listens on at `to`.
 */
export function probesBetween(
  from: InspectedNode,
  to: InspectedNode,
  bound: ReadonlySet<string>,
  cluster: Cluster,
): readonly Probe[] {
  // A service may listen on another address of the host, or on the one that the host had when it started.
  const isReachable = (address: string) =>
    ['*', '0.0.0.0', '::'].includes(address) ||
    normalizeAddress(address) === normalizeAddress(to.node.internalIp);
  const isServed = ({ protocol, first }: PortNeed) =>
    protocol === 'tcp' &&
    to.facts.listeners.some(
      (each) => each.protocol === 'tcp' && each.port === first && isReachable(each.address),
    );
  const mtus = [from, to].map((host) => interfaceOf(host)?.mtu ?? 0);
  // The ports of clients are only a sample, and pairs of agents would be most of the work.
  const hasServer = [from, to].some(({ node }) => node.role === 'server');
  return inboundPorts(to, cluster)
    .filter((port) => port.from !== 'clients' || hasServer)
    .filter((port) => port.from !== 'servers' || from.node.role === 'server')
    .filter((port) => bound.has(portName(port)) || isServed(port))
    .map((port) => ({ from, to, port, mtu: Math.min(...mtus) || null }));
}
