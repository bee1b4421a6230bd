import { parse } from 'yaml';
import type { Cluster, Distribution, ProxySettings } from '../../model/cluster.ts';
import type { Node, Variables } from '../../model/node.ts';
import { contains, parseAddress, parseNetwork } from '../hosts/addresses.ts';
import {
  hasReference,
  insertSecrets,
  type SecretEncoding,
  type SecretValues,
} from '../site/secret-references.ts';
import { isAgentKey, traitsOf } from './distributions.ts';
import { listedIn } from './ports.ts';

/** A file that Muster writes to a node besides `config.yaml` and `registries.yaml`. */
export interface ManagedFile {
  readonly path: string;
  /** With references instead of secrets. */
  readonly content: string;
  /** As the site file names it. */
  readonly setting: string;
  readonly encoding?: SecretEncoding;
}

/** The file as it is on the node. Only root can read one with a secret. Others are public, because systemd complains about a drop-in that is not. */
export function renderFile(
  { content, encoding }: Omit<ManagedFile, 'setting'>,
  secrets: SecretValues,
): { readonly content: string; readonly mode: number } {
  return { content: insertSecrets(content, secrets, encoding), mode: hasReference(content) ? 0o600 : 0o644 };
}

/** Has the variables that refer to secrets. Muster compares only its checksum, so not even an old secret can appear in a diff. */
export const SECRETS_DROP_IN = '90-muster-secrets.yaml';

const HEADER = '# Written by Muster. Changes made here are overwritten.\n';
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
  const hasSecret = (document: string) => {
    if (/\bkind["']? ?: {0,9}["']?Secret\b/.test(document)) return hasPlainData(document);
    return /client-key-data|\bEncryptionConfiguration\b/.test(document) && !hasReference(document);
  };
  return content.includes('PRIVATE KEY-----') || content.split(/^---/m).some(hasSecret)
    ? 'it contains a private key or a Secret'
    : null;
}

/** Whether any value of a Secret is not a reference. A document that only names a Secret has no data. */
function hasPlainData(document: string): boolean {
  if (!/\b(?:data|stringData)["']? ?:/.test(document)) return false;
  try {
    const { data = {}, stringData = {} } = parse(document, { logLevel: 'error', uniqueKeys: false });
    return !hasReference(document) || !Object.values({ ...data, ...stringData }).every(hasReference);
  } catch {
    return true;
  }
}

/** Lists the files from `files` on a node, one path per line, so that one is deleted when the site file no longer has it. */
export function fileListPath(distribution: Distribution): string {
  return `${traitsOf(distribution).configDirectory}/${LIST}`;
}

export function proxyPath({ distribution }: Cluster, { role }: Pick<Node, 'role'>): string {
  return `/etc/systemd/system/${traitsOf(distribution).units[role ?? 'agent']}.service.d/${PROXY_DROP_IN}`;
}

function proxyEnvironmentPath({ distribution }: Cluster): string {
  return `${traitsOf(distribution).configDirectory}/muster-proxy.env`;
}

function secretsPath({ distribution }: Cluster): string {
  return `${traitsOf(distribution).configFile}.d/${SECRETS_DROP_IN}`;
}

const SECRET_VARIABLES = 'variables with secrets';

/** Whether a setting is one of those that {@link managedFiles} returns. */
export function isFileSetting(setting: string): boolean {
  return setting === 'proxy' || setting === SECRET_VARIABLES || setting.startsWith('files.');
}

function manifestsDirectory({ dataDir }: Cluster): string {
  return `${dataDir}/server/${MANIFESTS}`;
}

/** The setting that a path on a node comes from. Null for any path that Muster would never write, and so must never delete. */
export function settingOfPath(path: string, cluster: Cluster, node: Pick<Node, 'role'>): string | null {
  if (path === proxyPath(cluster, node) || path === proxyEnvironmentPath(cluster)) return 'proxy';
  if (path === secretsPath(cluster)) return SECRET_VARIABLES;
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
  node: Pick<Node, 'role' | 'variables'>,
  nodes: readonly Node[] = [],
): readonly ManagedFile[] {
  const { configDirectory } = traitsOf(cluster.distribution);
  const files = Object.entries(cluster.files ?? {}).flatMap(([name, content]): ManagedFile[] => {
    const file = {
      content,
      setting: `files.${name}`,
      encoding: /\.(?:ya?ml|json)$/.test(name) ? 'yaml' : 'text',
    } as const;
    if (!name.startsWith(MANIFESTS)) return [{ path: `${configDirectory}/${name}`, ...file }];
    const path = `${manifestsDirectory(cluster)}${name.slice(MANIFESTS.length)}`;
    return node.role === 'server' ? [{ path, ...file }] : [];
  });
  return [...files, ...secretsDropIn(cluster, node), ...proxyFiles(cluster, node, nodes)];
}

/** A drop-in replaces the whole list, so `KEY+` must move there with `KEY`. */
export function secretVariables(cluster: Cluster, node: Pick<Node, 'role' | 'variables'>): Node['variables'] {
  const ofCluster = Object.entries(cluster.variables).filter(
    ([key]) => node.role === 'server' || isAgentKey(key),
  );
  const all = { ...Object.fromEntries(ofCluster), ...node.variables };
  return Object.fromEntries(
    Object.entries(all).filter(([key, value]) => hasReference([value, all[key.replace(/\+$/, '')]])),
  );
}

function secretsDropIn(cluster: Cluster, node: Pick<Node, 'role' | 'variables'>): readonly ManagedFile[] {
  const variables = secretVariables(cluster, node);
  const lines = Object.keys(variables)
    .toSorted()
    .map((key) => `${key}: ${JSON.stringify(variables[key])}\n`);
  if (lines.length === 0) return [];
  return [
    {
      path: secretsPath(cluster),
      content: HEADER + lines.join(''),
      setting: SECRET_VARIABLES,
      encoding: 'yaml',
    },
  ];
}

/** Any user can read the `Environment=` lines of a unit with systemctl, so a password goes to an environment file. */
function proxyFiles(
  cluster: Cluster,
  node: Pick<Node, 'role'>,
  nodes: readonly Node[],
): readonly ManagedFile[] {
  if (cluster.proxy === undefined) return [];
  const variables = proxyVariables(cluster.proxy, cluster, nodes);
  const dropIn = (lines: readonly string[]): ManagedFile => ({
    path: proxyPath(cluster, node),
    content: `${HEADER}[Service]\n${lines.join('')}`,
    setting: 'proxy',
  });
  if (!hasReference(variables)) return [dropIn(variables.map((line) => `Environment=${line}`))];
  const path = proxyEnvironmentPath(cluster);
  return [
    { path, content: HEADER + variables.join(''), setting: 'proxy', encoding: 'url' },
    dropIn([`EnvironmentFile=${path}\n`]),
  ];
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
function proxyVariables(
  { url, noProxy }: ProxySettings,
  cluster: Cluster,
  nodes: readonly Node[],
): readonly string[] {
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
  return Object.entries(variables).map(([name, value]) => `${name}=${value}\n`);
}
