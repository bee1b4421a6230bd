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

/** The interface that Muster sets for RKE2's canal or flannel, or null. The chart takes one name for all nodes. */
export function chartInterface(cluster: Cluster, nodes: readonly Node[]): string | null {
  const usesFlannel = cluster.distribution === 'rke2' && ['canal', 'flannel'].includes(cluster.cni);
  if (!usesFlannel || ownChartConfig(cluster) !== undefined) return null;
  const staying = stayingNodes(nodes).filter(({ facts }) => facts !== null);
  const written = nodes.flatMap(({ facts }) => facts?.flannelInterface ?? []);
  const needed = isNew(nodes) ? staying.flatMap((node) => interfaceOffDefaultRoute(node) ?? []) : [];
  const common = needed.find((name) => staying.every((node) => ownInterface(node) === name));
  // The name comes from a host, and goes into YAML.
  return [...written, common ?? ''].find((name) => /^\w[\w.-]{0,14}$/.test(name)) ?? null;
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
    installation: { calicoNetwork: { nodeAddressAutodetectionV4: { kubernetes: 'NodeInternalIP' } } },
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
  const flannel =
    cluster.cni === 'canal' ? { iface } : { args: ['--ip-masq', '--kube-subnet-mgr', `--iface=${iface}`] };
  const values = iface === null ? calicoValues(cluster, nodes) : { flannel };
  if (values === null) return null;
  const lines = [
    '# Written by Muster. To replace it, add your own HelmChartConfig to "files" in the site file.',
    ...(iface === null ? [] : [`# interface: ${iface}`]),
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
