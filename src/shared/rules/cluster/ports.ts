import type { Cni, Distribution } from '../../model/cluster.ts';
import type { NodeRole, Variables } from '../../model/node.ts';
import { traitsOf } from './distributions.ts';

export interface PortNeed {
  readonly protocol: 'tcp' | 'udp';
  readonly first: number;
  /** Same as `first` for a single port. */
  readonly last: number;
  /** Who must reach it; `loopback` never leaves the host. */
  readonly from: 'all-nodes' | 'servers' | 'clients' | 'loopback';
  readonly use: string;
  /**
   * Whether RKE2 or K3s listens on the port, so that it must be free before an install. False for ports served by the kernel or a
   * workload.
   */
  readonly mustBeFree: boolean;
}

type Row = readonly [PortNeed['protocol'], number, number, PortNeed['from'], string, boolean];

/** Sources: RKE2 docs and K3s docs: requirements, inbound network rules. */
const everyNode: readonly Row[] = [
  ['tcp', 10250, 10250, 'all-nodes', 'kubelet', true],
  ['tcp', 10248, 10249, 'loopback', 'kubelet and kube-proxy health and metrics', true],
  ['tcp', 10256, 10256, 'loopback', 'kube-proxy health', true],
  ['tcp', 10010, 10010, 'loopback', 'container streams', true],
  ['tcp', 6444, 6444, 'loopback', 'local load balancer', true],
];

const everyServer: readonly Row[] = [
  ['tcp', 6443, 6443, 'all-nodes', 'Kubernetes API', true],
  ['tcp', 2379, 2380, 'servers', 'etcd clients and peers', true],
  ['tcp', 2381, 2382, 'loopback', 'etcd metrics and local access', true],
  ['tcp', 10257, 10259, 'loopback', 'controller manager, cloud controller and scheduler', true],
];

const supervisor: Readonly<Record<Distribution, readonly Row[]>> = {
  rke2: [['tcp', 9345, 9345, 'all-nodes', 'supervisor API (nodes join through it)', true]],
  k3s: [],
};

const perCni: Readonly<Record<Cni, readonly Row[]>> = {
  canal: [
    ['udp', 8472, 8472, 'all-nodes', 'pod network (VXLAN)', false],
    ['tcp', 9099, 9099, 'all-nodes', 'canal health', true],
  ],
  flannel: [['udp', 8472, 8472, 'all-nodes', 'pod network (VXLAN)', false]],
  cilium: [
    ['udp', 8472, 8472, 'all-nodes', 'pod network (VXLAN)', false],
    ['tcp', 4240, 4240, 'all-nodes', 'cilium health', true],
  ],
  calico: [
    ['tcp', 179, 179, 'all-nodes', 'calico routes (BGP)', true],
    ['udp', 4789, 4789, 'all-nodes', 'pod network (VXLAN)', false],
    ['tcp', 5473, 5473, 'all-nodes', 'calico typha', true],
    ['tcp', 9098, 9099, 'all-nodes', 'calico health', true],
  ],
  none: [],
};

/** RKE2's flannel uses the standard VXLAN port. Canal and the K3s flannel use the kernel's older default. */
const rke2Flannel: readonly Row[] = [['udp', 4789, 4789, 'all-nodes', 'pod network (VXLAN)', false]];

export function portsOf(node: {
  readonly distribution: Distribution;
  readonly role: NodeRole;
  readonly cni: Cni;
  readonly variables?: Variables;
}): readonly PortNeed[] {
  const { distribution, role, cni, variables = {} } = node;
  const network = distribution === 'rke2' && cni === 'flannel' ? rke2Flannel : perCni[cni];
  const server = role === 'server' ? [...supervisor[distribution], ...everyServer] : agentOnly(distribution);
  return [...server, ...everyNode, ...network, ...ingress(variables), nodePorts(variables)].map(portNeed);
}

/** The items of a setting that takes a list, which may also be written with commas or as `key+`. */
export function listedIn(variables: Variables, key: string): readonly string[] {
  return [variables[key], variables[`${key}+`]]
    .flat()
    .flatMap((item) => (typeof item === 'string' ? item.split(',').map((text) => text.trim()) : []));
}

/** RKE2 publishes its ingress as host ports, and K3s through servicelb. */
function ingress(variables: Variables): readonly Row[] {
  const chosen = listedIn(variables, 'ingress-controller');
  const isUsed = (name: string) =>
    chosen.length === 0
      ? /^(?:servicelb|(?:rke2-)?traefik|rke2-ingress-nginx)$/.test(name)
      : chosen.includes(name.replace(/^rke2-/, ''));
  const isDisabled = chosen.includes('none') || listedIn(variables, 'disable').some(isUsed);
  return isDisabled ? [] : [80, 443].map((port) => ['tcp', port, port, 'clients', 'the ingress', false]);
}

function nodePorts(variables: Variables): Row {
  const settings = [
    ...listedIn(variables, 'service-node-port-range').map((range) => `service-node-port-range=${range}`),
    ...listedIn(variables, 'kube-apiserver-arg'),
  ];
  const [first = 30000, last = 32767] =
    settings
      .map((text) => /^-*service-node-port-range=(\d+)-(\d+)$/.exec(text)?.slice(1).map(Number) ?? [])
      .findLast(([from = 0, to = 0]) => from >= 1 && from <= to && to <= 65535) ?? [];
  return ['tcp', first, last, 'clients', 'NodePort services', false];
}

/** An RKE2 agent runs a load balancer for the API on loopback port 6443. */
function agentOnly(distribution: Distribution): readonly Row[] {
  const { apiPort } = traitsOf(distribution);
  return distribution === 'rke2'
    ? [['tcp', apiPort, apiPort, 'loopback', 'local Kubernetes API proxy', true]]
    : [];
}

function portNeed([protocol, first, last, from, use, mustBeFree]: Row): PortNeed {
  return { protocol, first, last, from, use, mustBeFree };
}
