import type { Cluster } from '../../model/cluster.ts';
import type { HostFacts } from '../../model/facts.ts';
import {
  chartInterface,
  interfaceOffDefaultRoute,
  ownChartConfig,
  ownInterface,
  podNetworkPath,
  selectsOwnInterface,
} from '../cluster/pod-interface.ts';
import {
  contains,
  isPodInterface,
  type Network,
  overlap,
  parseAddress,
  parseNetwork,
  parseNetworks,
} from '../hosts/addresses.ts';
import { interfaceOf } from '../network/plan-probes.ts';
import {
  block,
  hostRule,
  type InspectedNode,
  inspectedNodes,
  isJoining,
  isOwnInstall,
  type Rule,
  type Violation,
  warn,
} from './rule.ts';

function clusterNetworks({ clusterCidr, serviceCidr }: Cluster) {
  return Object.entries({ clusterCidr, serviceCidr }).flatMap(([setting, text]) =>
    (parseNetworks(text) ?? []).map((network) => ({ name: `${setting} ${text}`, network })),
  );
}

/** The networks that a host uses, each with a description. `isFirm`: the host's own entry would win over the cluster's, or be cut off. */
function hostNetworks(facts: HostFacts, own: Network) {
  const addresses = facts.addresses
    .filter((each) => !isPodInterface(each.interface))
    .map((each) => ({
      text: `${each.address}/${each.prefix}`,
      label: `the network of ${each.interface}`,
      address: each.address,
    }));
  const routes = (facts.routes ?? []).map((each) => ({
    text: each.network,
    label: `the route through ${each.interface}`,
    address: '',
  }));
  const nameservers = facts.nameservers.map((address) => ({
    text: `${address}/${address.includes(':') ? 128 : 32}`,
    label: 'the name server',
    address,
  }));
  return [...addresses, ...routes, ...nameservers].flatMap(({ text, label, address }) => {
    const network = parseNetwork(text);
    if (network === null || !overlap(network, own)) return [];
    const parsed = parseAddress(address);
    const isFirm = network.prefix >= own.prefix || (parsed !== null && contains(own, parsed));
    return [{ description: `${label} (${text})`, address, isFirm }];
  });
}

const separateNetworks = hostRule({
  number: 'F138',
  title: 'Host networks do not overlap with cluster networks',
  why: 'Traffic to an address in both goes to the wrong one. The cluster networks cannot be changed later.',
  checkHost: (host, input) => {
    if (!isJoining(host)) return null;
    // Once the service has run, routes and interfaces may be those of its pod network, and must not block a repair.
    const hasRun = isOwnInstall(host, input) && host.facts.clusterData.length > 0;
    const facts = hasRun ? { ...host.facts, routes: [] } : host.facts;
    const overlaps = clusterNetworks(input.cluster).flatMap(({ name, network }) =>
      hostNetworks(facts, network)
        // F206 reports the node's own address.
        .filter(({ address, isFirm }) => !(isFirm && address === host.node.internalIp))
        .map(({ description, isFirm }) => ({ fact: `${description} overlaps with ${name}`, isFirm })),
    );
    if (overlaps.length === 0) return null;
    return (!hasRun && overlaps.some(({ isFirm }) => isFirm) ? block : warn)(
      overlaps
        .map(({ fact }) => fact)
        .slice(0, 3)
        .join('; '),
      'Choose other networks for clusterCidr and serviceCidr in the site file, or change the network on the host.',
    );
  },
});

const addressFamilies = hostRule({
  number: 'F139',
  title: 'The host has the IP versions of the cluster networks',
  why: "The service does not start if the node's address and the first pod network have different IP versions.",
  checkHost: (host, { cluster }) => {
    const [first, second] = parseNetworks(cluster.clusterCidr) ?? [];
    const own = parseAddress(host.node.internalIp);
    if (first === undefined || own === null || !isJoining(host)) return null;
    if (first.family !== own.family)
      return block(
        `its address is IPv${own.family}, but the first network in clusterCidr is IPv${first.family}`,
        `Put an IPv${own.family} network first in clusterCidr and serviceCidr, or give the node an IPv${first.family} address.`,
      );
    if (
      second === undefined ||
      host.facts.addresses.some(({ address }) => parseAddress(address)?.family === second.family)
    )
      return null;
    return block(
      `it has no IPv${second.family} address, but clusterCidr is dual-stack`,
      `Add an IPv${second.family} address to the host, or remove that network from clusterCidr and serviceCidr.`,
    );
  },
});

/** The site may have chosen another interface than that of the node's address on purpose, but the host must have it. */
function checkNamedInterface(config: string, { facts }: InspectedNode): Violation | null {
  const names = [...config.matchAll(/\biface["']?[:=] *["']?(\w[\w.-]*)/g)].map(([, name]) => name);
  if (names.length === 0 || facts.addresses.some((each) => names.includes(each.interface))) return null;
  return block(
    `the HelmChartConfig in "files" uses the interface ${names.join(' or ')}, which has no address on this host`,
    'Correct the name in the site file, or set up that interface on the host.',
  );
}

const keptInterface = hostRule({
  number: 'F159',
  title: "The site's HelmChartConfig keeps the interface of the pod network",
  why: 'It replaces the one that Muster wrote. Without that setting, the running pod network would move to another interface.',
  checkHost: ({ facts: { flannelInterface: chosen } }, { cluster }) => {
    const config = cluster.distribution === 'rke2' ? ownChartConfig(cluster) : undefined;
    if (chosen === undefined || config === undefined || /iface|nodeAddressAutodetection/i.test(config))
      return null;
    return block(
      `the HelmChartConfig in "files" sets no interface, but the pod network uses ${chosen}`,
      `Copy valuesContent from ${podNetworkPath(cluster)} on the host into your HelmChartConfig.`,
    );
  },
});

const podInterface = hostRule({
  number: 'F155',
  title: "The pod network uses the interface with the node's address",
  why: 'Canal and flannel use the interface of the default route, or one name for all nodes. That interface may not reach the other nodes.',
  checkHost: (host, { cluster, nodes }) => {
    const { distribution, cni } = cluster;
    if (distribution !== 'rke2' || !['canal', 'flannel'].includes(cni) || !isJoining(host)) return null;
    const node = { ...host.node, facts: host.facts };
    const own = ownInterface(node);
    const config = ownChartConfig(cluster) ?? '';
    if (/iface/i.test(config)) return checkNamedInterface(config, host);
    const chosen = chartInterface(
      cluster,
      nodes.map((each) => ({ ...each.node, facts: each.facts })),
    );
    const setting = cni === 'canal' ? 'flannel.regexIface' : '--iface-regex in flannel.args';
    const fix = `Add a HelmChartConfig for rke2-${cni} to "files" in the site file, with ${setting} set to match the interface of every node.`;
    if (own === undefined || selectsOwnInterface(chosen ?? '', node)) return null;
    if (chosen !== null)
      return block(`its address is on ${own}, but the pod network uses ${chosen} on all nodes`, fix);
    return interfaceOffDefaultRoute(node) === null
      ? null
      : warn(`its address is on ${own}, but its default route uses another interface`, fix);
  },
});

const sameMtu = hostRule({
  number: 'F156',
  title: 'All hosts have the same MTU',
  why: "Each node derives its pods' MTU from its own interface. Larger packets from other nodes can be lost.",
  checkHost: (host, input) => {
    const [first] = inspectedNodes(input);
    const [own, usual] = [host, first].map((each) => each && interfaceOf(each)?.mtu);
    if (own === undefined || usual === undefined || own === usual || !isJoining(host)) return null;
    return warn(
      `its MTU is ${own}, but that of ${first?.node.hostname} is ${usual}`,
      'Set the same MTU on all hosts.',
    );
  },
});

export const routingRules: readonly Rule[] = [
  separateNetworks,
  addressFamilies,
  podInterface,
  keptInterface,
  sameMtu,
];
