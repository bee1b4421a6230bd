import type { Cluster } from '../../model/cluster.ts';
import { type Node, stayingNodes } from '../../model/node.ts';
import { isPodInterface, parseAddress } from '../hosts/addresses.ts';
import { interfaceOf } from '../network/plan-probes.ts';
import { POD_NETWORK_MANIFEST } from './managed-files.ts';

/** The interface with the node's address. */
export function ownInterface({ facts, ...node }: Node): string | undefined {
  return facts === null ? undefined : interfaceOf({ node: { ...node, facts }, facts })?.interface;
}

/** {@link ownInterface}, if flannel would choose another: it takes that of the default route (K3s docs: flannel-iface). */
export function interfaceOffDefaultRoute(node: Node): string | null {
  const own = ownInterface(node);
  const routed = / dev (\S+)/.exec(node.facts?.defaultRoute ?? '')?.[1];
  return own === undefined || routed === undefined || own === routed ? null : own;
}

/**
 * The value of `flannel-iface` that Muster writes for a K3s node. Null if none is needed, or the site file sets one. A node that has
 * joined without it never gets it, because that would move a working pod network.
 */
export function flannelInterface(cluster: Cluster, node: Node): string | null {
  const isSet = 'flannel-iface' in { ...cluster.variables, ...node.variables };
  if (cluster.distribution !== 'k3s' || cluster.cni !== 'flannel' || isSet) return null;
  const chosen = interfaceOffDefaultRoute(node);
  return node.facts?.clusterData.length === 0 || node.facts?.flannelInterface === chosen ? chosen : null;
}

/** The site's own HelmChartConfig for RKE2's CNI. A chart can have only one. */
export function ownChartConfig({ cni, files = {} }: Cluster): string | undefined {
  const name = new RegExp(`\\bname["']?: *["']?rke2-${cni}(?![\\w-])`);
  return Object.entries(files)
    .flatMap(([file, content]) => (file.startsWith('manifests/') ? content.split(/^---/m) : []))
    .find((document) => document.includes('HelmChartConfig') && name.test(document));
}

/** Only a new cluster gets a choice, because changing it would move a working pod network. */
function isNew(nodes: readonly Node[]): boolean {
  return nodes.every(({ facts, status }) =>
    facts === null ? status !== 'active' : facts.clusterData.length === 0,
  );
}

/** The marker of Muster's manifest for calico, which is the value that it sets. */
const CALICO_CHOICE = 'NodeInternalIP';

/** Flannel also matches a regular expression against addresses. Null unless the nodes share a /24 that no other interface is in. */
function addressPattern(nodes: readonly Node[]): string | null {
  const prefix = /^(?:\d+\.){3}/.exec(nodes[0]?.internalIp ?? '')?.[0];
  if (prefix === undefined) return null;
  const isUnambiguous = (node: Node) =>
    node.internalIp.startsWith(prefix) &&
    node.facts?.addresses.every(
      (each) => each.address === node.internalIp || !each.address.startsWith(prefix),
    );
  return nodes.every(isUnambiguous) ? `^${prefix.replaceAll('.', '[.]')}` : null;
}

/** Whether a result of {@link chartInterface} selects the interface with the node's address. */
export function selectsOwnInterface(choice: string, node: Node): boolean {
  return choice.startsWith('^')
    ? node.internalIp.startsWith(choice.slice(1).replaceAll('[.]', '.'))
    : ownInterface(node) === choice;
}

/**
 * The interface that Muster sets for RKE2's canal or flannel, or null. The chart takes one value for all nodes: a name, or a pattern
 * for their addresses, which starts with "^".
 */
export function chartInterface(cluster: Cluster, nodes: readonly Node[]): string | null {
  const usesFlannel = cluster.distribution === 'rke2' && ['canal', 'flannel'].includes(cluster.cni);
  if (!usesFlannel || ownChartConfig(cluster) !== undefined) return null;
  const staying = stayingNodes(nodes).filter(({ facts }) => facts !== null);
  const written = nodes.flatMap(({ facts }) => facts?.flannelInterface ?? []);
  const needed = isNew(nodes) ? staying.flatMap((node) => interfaceOffDefaultRoute(node) ?? []) : [];
  const common = needed.find((name) => staying.every((node) => ownInterface(node) === name));
  const pattern = needed.length > 0 ? addressPattern(staying) : null;
  // The name comes from a host, and goes into YAML.
  return (
    [...written, common ?? pattern ?? ''].find((name) =>
      /^(?:\w[\w.-]{0,14}|\^(?:\d{1,3}\[\.\]){3})$/.test(name),
    ) ?? null
  );
}

function flannelValues({ cni }: Cluster, choice: string): object {
  const [key, flag] = choice.startsWith('^') ? ['regexIface', 'iface-regex'] : ['iface', 'iface'];
  return {
    flannel:
      cni === 'canal'
        ? { [key]: choice }
        : { args: ['--ip-masq', '--kube-subnet-mgr', `--${flag}=${choice}`] },
  };
}

/** Calico takes the first interface that it finds, but can be told to use each node's address instead. */
function calicoValues(cluster: Cluster, nodes: readonly Node[]): object | null {
  const hasSecondInterface = (node: Node) =>
    node.facts?.addresses.some(
      (each) =>
        each.interface !== 'lo' && each.interface !== ownInterface(node) && !isPodInterface(each.interface),
    );
  const isIpv4 = nodes.every(({ internalIp }) => parseAddress(internalIp)?.family === 4);
  if (cluster.cni !== 'calico' || ownChartConfig(cluster) !== undefined) return null;
  if (!isNew(nodes) || !isIpv4 || !nodes.some(hasSecondInterface)) return null;
  return {
    installation: { calicoNetwork: { nodeAddressAutodetectionV4: { kubernetes: CALICO_CHOICE } } },
  };
}

/**
 * The HelmChartConfig that a new RKE2 server gets so that the pod network uses the nodes' addresses, or null (RKE2 docs: network
 * options). It is written once, and is not compared later. The probe reads the name back from its comment.
 */
export function podNetworkManifest(
  cluster: Cluster,
  nodes: readonly Node[],
): { readonly path: string; readonly content: string } | null {
  const iface = chartInterface(cluster, nodes);
  const values = iface === null ? calicoValues(cluster, nodes) : flannelValues(cluster, iface);
  if (values === null) return null;
  const lines = [
    '# Written by Muster. To replace it, add your own HelmChartConfig to "files" in the site file.',
    `# interface: ${iface ?? CALICO_CHOICE}`,
    'apiVersion: helm.cattle.io/v1',
    'kind: HelmChartConfig',
    `metadata: {name: rke2-${cluster.cni}, namespace: kube-system}`,
    'spec:',
    '  valuesContent: |-',
    `    ${JSON.stringify(values)}`,
  ];
  return { path: podNetworkPath(cluster), content: `${lines.join('\n')}\n` };
}

export function podNetworkPath({ dataDir }: Cluster): string {
  return `${dataDir}/server/${POD_NETWORK_MANIFEST}`;
}
