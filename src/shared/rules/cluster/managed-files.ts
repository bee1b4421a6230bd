import type { Cluster, Distribution, ProxySettings } from '../../model/cluster.ts';
import type { Node, Variables } from '../../model/node.ts';
import { contains, parseAddress, parseNetwork } from '../hosts/addresses.ts';
import { traitsOf } from './distributions.ts';
import { listedIn } from './ports.ts';

/** A file that Muster writes to a node besides `config.yaml` and `registries.yaml`. It never contains a secret. */
export interface ManagedFile {
  readonly path: string;
  readonly content: string;
  /** As the site file names it. */
  readonly setting: string;
}

/** Public, because systemd complains about a drop-in that is not. */
export const MANAGED_FILE_MODE = 0o644;

const MANIFESTS = 'manifests/';
/** See `pod-interface.ts`. */
export const POD_NETWORK_MANIFEST = `${MANIFESTS}muster-pod-network.yaml`;
const LIST = 'muster-files';
const PROXY_DROP_IN = '90-muster-proxy.conf';

/** RKE2 and K3s docs: managing packaged components. */
const packagedManifest =
  /^manifests\/(?:rke2-(?!.*-config\.)|metrics-server\/|(?:ccm|coredns|local-storage|rolebindings|runtimes|traefik)\.yaml$)/;

/** Why a name cannot be a key of `files` (as a clause), or null. */
export function fileNameProblem(name: string): string | null {
  if (!/^\w[\w.-]{0,99}(?:\/\w[\w.-]{0,99}){0,3}$/.test(name))
    return 'it must be a relative path of letters, digits, ".", "_" and "-", such as audit-policy.yaml';
  if (packagedManifest.test(name))
    return 'the distribution rewrites that manifest at each start; use a HelmChartConfig in a file with another name';
  return /^(?:(?:config|registries|rke2|k3s)\.yaml|muster-|manifests$)/.test(name) ||
    name === POD_NETWORK_MANIFEST
    ? 'Muster or the distribution writes that file'
    : null;
}

interface WithVariables {
  readonly variables?: Variables | undefined;
}

/** {@link fileNameProblem}, and whether the cluster or one of its servers disables the manifest. */
export function fileNameCheck(
  cluster: WithVariables & { readonly servers: object },
  hosts: Readonly<Record<string, WithVariables>>,
): (name: string) => string | null {
  const servers = Object.keys(cluster.servers).map((name) => hosts[name]);
  const variables = [cluster, ...servers].map((each) => each?.variables ?? {});
  return (name) => fileNameProblem(name) ?? disabledProblem(name, variables);
}

/** `disable` matches the name of a manifest and its directories (K3s docs: managing packaged components). */
function disabledProblem(name: string, variables: readonly Variables[]): string | null {
  if (!name.startsWith(MANIFESTS)) return null;
  const parts = name
    .slice(MANIFESTS.length)
    .replace(/\.(?:ya?ml|json)$/, '')
    .split('/');
  const names = [parts.at(-1), ...parts.map((_, index) => parts.slice(0, index + 1).join('/'))];
  const disabled = variables
    .flatMap((each) => listedIn(each, 'disable'))
    .find((each) => names.includes(each));
  return disabled === undefined
    ? null
    : `"disable" lists ${disabled}, so the distribution would delete that manifest at each start`;
}

/** Why a file cannot have this content (as a clause), or null. */
export function fileContentProblem(content: string): string | null {
  // A reference to a Secret has no data.
  const isSecret = (document: string) =>
    /\bkind["']? ?: {0,9}["']?Secret\b/.test(document) && /\b(?:data|stringData)["']? ?:/.test(document);
  const hasKey = /PRIVATE KEY-----|client-key-data|\bEncryptionConfiguration\b/.test(content);
  return hasKey || content.split(/^---/m).some(isSecret)
    ? 'it contains a private key or a Secret, and a site file must not contain secrets'
    : null;
}

/** Lists the files from `files` on a node, one path per line, so that one is deleted when the site file no longer has it. */
export function fileListPath(distribution: Distribution): string {
  return `${traitsOf(distribution).configDirectory}/${LIST}`;
}

export function proxyPath({ distribution }: Cluster, { role }: Pick<Node, 'role'>): string {
  return `/etc/systemd/system/${traitsOf(distribution).units[role ?? 'agent']}.service.d/${PROXY_DROP_IN}`;
}

function manifestsDirectory({ dataDir }: Cluster): string {
  return `${dataDir}/server/${MANIFESTS}`;
}

/** The setting that a path on a node comes from. Null for any path that Muster would never write, and so must never delete. */
export function settingOfPath(path: string, cluster: Cluster, node: Pick<Node, 'role'>): string | null {
  if (path === proxyPath(cluster, node)) return 'proxy';
  const roots = [
    [manifestsDirectory(cluster), MANIFESTS],
    [`${traitsOf(cluster.distribution).configDirectory}/`, ''],
  ] as const;
  const [root = '', prefix] = roots.find(([directory]) => path.startsWith(directory)) ?? [];
  const name = `${prefix}${path.slice(root.length)}`;
  return prefix !== undefined && fileNameProblem(name) === null ? `files.${name}` : null;
}

/** The files of one node, without their list. Manifests go to servers only. */
export function managedFiles(
  cluster: Cluster,
  node: Pick<Node, 'role'>,
  nodes: readonly Node[] = [],
): readonly ManagedFile[] {
  const { configDirectory } = traitsOf(cluster.distribution);
  const files = Object.entries(cluster.files ?? {}).flatMap(([name, content]): ManagedFile[] => {
    const setting = `files.${name}`;
    if (!name.startsWith(MANIFESTS)) return [{ path: `${configDirectory}/${name}`, content, setting }];
    const path = `${manifestsDirectory(cluster)}${name.slice(MANIFESTS.length)}`;
    return node.role === 'server' ? [{ path, content, setting }] : [];
  });
  if (cluster.proxy === undefined) return files;
  const content = proxyDropIn(cluster.proxy, cluster, nodes);
  return [...files, { path: proxyPath(cluster, node), content, setting: 'proxy' }];
}

export function fileList(paths: readonly string[]): string {
  return paths
    .toSorted()
    .map((path) => `${path}\n`)
    .join('');
}

/** Exempting whole ranges means that adding a node does not restart all others (K3s docs: configuring an HTTP proxy). */
const privateNetworks = ['127.0.0.0/8', '10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', 'fc00::/7'];

/** Traffic inside the cluster never goes through the proxy. */
function proxyDropIn({ url, noProxy }: ProxySettings, cluster: Cluster, nodes: readonly Node[]): string {
  const networks = privateNetworks.flatMap((text) => parseNetwork(text) ?? []);
  const isPrivate = (text: string) => {
    const address = parseAddress(text);
    return address !== null && networks.some((network) => contains(network, address));
  };
  const exceptions = new Set([
    'localhost',
    ...privateNetworks,
    ...`${cluster.clusterCidr},${cluster.serviceCidr}`.split(/\s*,\s*/),
    '.svc',
    `.${cluster.clusterDomain}`,
    ...[cluster.apiAddress ?? [], nodes.map(({ internalIp }) => internalIp).toSorted()]
      .flat()
      .filter((each) => !isPrivate(each)),
    ...noProxy,
  ]);
  const variables = { HTTP_PROXY: url, HTTPS_PROXY: url, NO_PROXY: [...exceptions].join(',') };
  const lines = Object.entries(variables).map(([name, value]) => `Environment=${name}=${value}\n`);
  return `# Written by Muster. Changes made here are overwritten.\n[Service]\n${lines.join('')}`;
}
