import { createHash } from 'node:crypto';
import type { Cluster, Distribution, RegistrySettings } from '../../shared/model/cluster.ts';
import type { AuthMethod, Credential, SecretSource } from '../../shared/model/credential.ts';
import { endpointOf, type HostKey, type HostRoute } from '../../shared/model/host-key.ts';
import {
  type ClusterId,
  type CredentialId,
  clusterIdSchema,
  credentialIdSchema,
  type NodeId,
  nodeIdSchema,
  type SiteId,
  siteIdSchema,
} from '../../shared/model/ids.ts';
import { type Node, sshAddressOf, type Taint } from '../../shared/model/node.ts';
import {
  defaultAgentBatchSize,
  networkDefaults,
  traitsOf,
} from '../../shared/rules/cluster/distributions.ts';
import { normalizeAddress } from '../../shared/rules/hosts/addresses.ts';
import { formatTaint, parseTaint } from '../../shared/rules/hosts/names.ts';
import {
  mapValues,
  omitDefault,
  omitEmptyList,
  omitEmptyMap,
  omitUndefined,
  withoutUndefined,
} from '../platform/records.ts';
import type { SiteCheck } from '../ports/site-file.ts';
import type { SiteDescription } from '../ports/stores.ts';
import { checkSite } from './check-site.ts';
import { formatHostKey, parseHostKey } from './host-key-text.ts';
import { exportProblem } from './schema/plain-values.ts';
import type {
  FileCluster,
  FileCredential,
  FileHost,
  FileRegistry,
  FileSecret,
  SiteFile,
} from './schema/site-file-schema.ts';

/** Values that equal these defaults are omitted when a file is written. */
type ClusterDefaults = Pick<
  Cluster,
  'cni' | 'dataDir' | 'clusterCidr' | 'serviceCidr' | 'clusterDns' | 'clusterDomain' | 'agentBatchSize'
>;

const defaultSshPort = 22;

function clusterDefaults(distribution: Distribution): ClusterDefaults {
  const { defaultCni, defaultDataDir } = traitsOf(distribution);
  return {
    cni: defaultCni,
    dataDir: defaultDataDir,
    ...networkDefaults,
    agentBatchSize: defaultAgentBatchSize,
  };
}

/**
 * Ids are derived from names, so parsing a file twice gives the same description. The store keeps the ids of rows that it finds by
 * name, and generates a new id if one is taken.
 */
interface SiteIds {
  readonly site: SiteId;
  cluster(name: string): ClusterId;
  node(name: string): NodeId;
  credential(name: string): CredentialId;
}

function idOf(prefix: string, ...names: readonly string[]): string {
  const sum = createHash('sha256').update(JSON.stringify(names)).digest('hex');
  return `${prefix}-${sum.slice(0, 20)}`;
}

function siteIds(site: string): SiteIds {
  return {
    site: siteIdSchema.parse(idOf('site', site)),
    cluster: (name) => clusterIdSchema.parse(idOf('cluster', site, name)),
    node: (name) => nodeIdSchema.parse(idOf('node', site, name)),
    credential: (name) => credentialIdSchema.parse(idOf('credential', site, name)),
  };
}

interface Membership {
  readonly cluster: string;
  readonly role: 'server' | 'agent';
  readonly isInitial: boolean;
}

function secretSource(secret: FileSecret): SecretSource {
  if (secret === 'ask' || secret === 'stored') return { from: secret };
  return 'env' in secret ? { from: 'env', name: secret.env } : { from: 'file', path: secret.file };
}

function authMethod(credential: FileCredential): AuthMethod {
  const { key, passphrase, password, keyboardInteractive } = credential;
  if (key !== undefined) {
    const opened = passphrase === undefined ? {} : { passphrase: secretSource(passphrase) };
    return { method: 'key', key: secretSource(key), ...opened };
  }
  if (password !== undefined) return { method: 'password', password: secretSource(password) };
  return keyboardInteractive === undefined
    ? { method: 'agent' }
    : { method: 'keyboard-interactive', password: secretSource(keyboardInteractive) };
}

function toCredential(ids: SiteIds, [name, credential]: readonly [string, FileCredential]): Credential {
  const { user, sudoPassword } = credential;
  return {
    id: ids.credential(name),
    siteId: ids.site,
    name,
    user,
    auth: authMethod(credential),
    ...(sudoPassword && { sudoPassword: secretSource(sudoPassword) }),
  };
}

/** Normalizes an IP address, and returns a DNS name unchanged. */
function addressText(text: string): string {
  return normalizeAddress(text) ?? text;
}

function orNull<T>(text: string | undefined, read: (text: string) => T): T | null {
  return text === undefined ? null : read(text);
}

function optionalSettings({
  files = {},
  proxy,
  secrets = {},
  packages = [],
  keepSwap,
  timeouts = {},
  onboarding = {},
}: FileCluster) {
  return omitUndefined({
    files: omitEmptyMap(files),
    proxy: proxy && { url: proxy.url, noProxy: proxy.noProxy ?? [] },
    secrets: omitEmptyMap(mapValues(secrets, secretSource)),
    packages: omitEmptyList(packages),
    keepSwap: omitDefault(keepSwap, false),
    timeouts: omitEmptyMap(timeouts),
    onboarding: omitEmptyMap(onboarding),
  });
}

function toRegistry(file: FileRegistry | undefined): RegistrySettings {
  return {
    systemDefault: file?.systemDefault ?? null,
    mirrors: withoutUndefined(file?.mirrors ?? {}),
    configs: withoutUndefined(file?.configs ?? {}),
  };
}

function toSettings(file: FileCluster): ClusterDefaults {
  const { cni, dataDir, clusterCidr, serviceCidr, clusterDns, clusterDomain, agentBatchSize } = file;
  const own = { cni, dataDir, clusterCidr, serviceCidr, clusterDns, clusterDomain, agentBatchSize };
  return { ...clusterDefaults(file.distribution), ...omitUndefined(own) };
}

function toCluster(ids: SiteIds, [name, file]: readonly [string, FileCluster]): Cluster {
  return {
    id: ids.cluster(name),
    siteId: ids.site,
    name,
    distribution: file.distribution,
    version: file.version,
    origin: file.adopted === true ? 'registered' : 'created',
    apiAddress: orNull(file.apiAddress, addressText),
    ...toSettings(file),
    tlsSans: (file.tlsSans ?? []).map(addressText),
    registry: toRegistry(file.registry),
    imageOverrides: file.imageOverrides ?? {},
    ...optionalSettings(file),
    variables: file.variables ?? {},
    credentialId: orNull(file.credential, ids.credential),
    bundlePath: file.bundle ?? null,
    bundleChecksums: file.bundleChecksums ?? {},
    installStage: 'none',
  };
}

function membershipsIn(file: SiteFile): ReadonlyMap<string, Membership> {
  const memberships = new Map<string, Membership>();
  for (const [cluster, { servers, agents }] of Object.entries(file.clusters ?? {})) {
    for (const [host, server] of Object.entries(servers)) {
      memberships.set(host, { cluster, role: 'server', isInitial: server?.initial ?? false });
    }
    for (const host of agents ?? []) memberships.set(host, { cluster, role: 'agent', isInitial: false });
  }
  return memberships;
}

function toTaints(host: FileHost): Taint[] {
  return (host.taints ?? []).map(parseTaint).filter((taint) => typeof taint !== 'string');
}

function toNode(
  ids: SiteIds,
  host: { readonly name: string; readonly file: FileHost; readonly membership: Membership | undefined },
): Node {
  const { name, file, membership } = host;
  return {
    id: ids.node(name),
    siteId: ids.site,
    clusterId: orNull(membership?.cluster, ids.cluster),
    hostname: name,
    internalIp: addressText(file.address),
    externalIp: orNull(file.externalAddress, addressText),
    useExternalIp: file.useExternalAddress ?? false,
    sshPort: file.port ?? defaultSshPort,
    jumpHostId: orNull(file.jump, ids.node),
    credentialId: orNull(file.credential, ids.credential),
    role: membership?.role ?? null,
    isInitial: membership?.isInitial ?? false,
    status: 'pending',
    labels: file.labels ?? {},
    taints: toTaints(file),
    variables: file.variables ?? {},
    facts: null,
    installationStartedAt: null,
    installationFinishedAt: null,
    installationError: null,
    reassignment: null,
  };
}

/** Returns the route that a node's host key is pinned under. It ends where a loop begins, which `checkSite` reports. */
function routeTo(node: Node, nodes: readonly Node[], visited: readonly Node[] = []): HostRoute {
  const jump = node.jumpHostId === null ? undefined : nodes.find(({ id }) => id === node.jumpHostId);
  return {
    address: sshAddressOf(node),
    port: node.sshPort,
    jump: jump === undefined || visited.includes(jump) ? null : routeTo(jump, nodes, [...visited, node]),
  };
}

function toHostKeys(file: SiteFile, nodes: readonly Node[], now: string): readonly HostKey[] {
  return nodes.flatMap((node) => {
    const texts = [file.hosts[node.hostname]?.hostKey ?? []].flat();
    const keys = texts.map(parseHostKey).filter((key) => typeof key !== 'string');
    return keys.map((key) => ({
      endpoint: endpointOf(routeTo(node, nodes)),
      ...key,
      firstSeenAt: now,
      confirmedAt: now,
    }));
  });
}

/** Converts a validated file to the model. `now` is the confirmation time of its host keys (ISO 8601). */
export function toDescription(file: SiteFile, now: string): SiteDescription {
  const ids = siteIds(file.site.name);
  const memberships = membershipsIn(file);
  const loginKey = file.site.loginKey === false && { loginKey: file.site.loginKey };
  const nodes = Object.entries(file.hosts).map(([name, host]) =>
    toNode(ids, { name, file: host, membership: memberships.get(name) }),
  );
  return {
    site: { id: ids.site, name: file.site.name, notes: file.site.notes ?? '', ...loginKey },
    credentials: Object.entries(file.credentials ?? {}).map((entry) => toCredential(ids, entry)),
    clusters: Object.entries(file.clusters ?? {}).map((entry) => toCluster(ids, entry)),
    nodes,
    hostKeys: toHostKeys(file, nodes, now),
  };
}

function fileSecret(source: SecretSource): FileSecret {
  if (source.from === 'env') return { env: source.name };
  return source.from === 'file' ? { file: source.path } : source.from;
}

function fileLogin(auth: AuthMethod): Partial<FileCredential> {
  if (auth.method === 'agent') return { agent: true };
  if (auth.method === 'password') return { password: fileSecret(auth.password) };
  if (auth.method === 'keyboard-interactive') return { keyboardInteractive: fileSecret(auth.password) };
  return { key: fileSecret(auth.key), ...(auth.passphrase && { passphrase: fileSecret(auth.passphrase) }) };
}

function fileCredential({ user, auth, sudoPassword }: Credential): FileCredential {
  return { user, ...fileLogin(auth), ...(sudoPassword && { sudoPassword: fileSecret(sudoPassword) }) };
}

function nameOf<Id>(
  rows: readonly { readonly id: Id; readonly name: string }[],
  id: Id | null,
): string | undefined {
  return rows.find((row) => row.id === id)?.name;
}

function fileHost(node: Node, description: SiteDescription): FileHost {
  const endpoint = endpointOf(routeTo(node, description.nodes));
  const keys = description.hostKeys.filter((key) => key.endpoint === endpoint).map(formatHostKey);
  return {
    address: node.internalIp,
    externalAddress: node.externalIp ?? undefined,
    useExternalAddress: omitDefault(node.useExternalIp, false),
    port: omitDefault(node.sshPort, defaultSshPort),
    jump:
      node.jumpHostId === null
        ? undefined
        : description.nodes.find(({ id }) => id === node.jumpHostId)?.hostname,
    credential: nameOf(description.credentials, node.credentialId),
    hostKey: keys.length > 1 ? keys : keys[0],
    labels: omitEmptyMap(node.labels),
    taints: omitEmptyList(node.taints.map(formatTaint)),
    variables: omitEmptyMap(node.variables),
  };
}

function fileRegistry({ systemDefault, mirrors, configs }: RegistrySettings): FileRegistry | undefined {
  return omitEmptyMap({
    ...(systemDefault !== null && { systemDefault }),
    ...(omitEmptyMap(mirrors) && { mirrors }),
    ...(omitEmptyMap(configs) && { configs }),
  });
}

function fileServers(nodes: readonly Node[]): FileCluster['servers'] {
  const servers = nodes.filter(({ role }) => role === 'server');
  return Object.fromEntries(
    servers.map(({ hostname, isInitial }) => [hostname, isInitial ? { initial: true } : {}]),
  );
}

function fileCluster(cluster: Cluster, description: SiteDescription): FileCluster {
  const defaults = clusterDefaults(cluster.distribution);
  const nodes = description.nodes.filter(({ clusterId }) => clusterId === cluster.id);
  return {
    distribution: cluster.distribution,
    version: cluster.version,
    adopted: omitDefault(cluster.origin === 'registered', false),
    bundle: cluster.bundlePath ?? undefined,
    bundleChecksums: omitEmptyMap(cluster.bundleChecksums),
    apiAddress: cluster.apiAddress ?? undefined,
    credential: nameOf(description.credentials, cluster.credentialId),
    cni: omitDefault(cluster.cni, defaults.cni),
    dataDir: omitDefault(cluster.dataDir, defaults.dataDir),
    clusterCidr: omitDefault(cluster.clusterCidr, defaults.clusterCidr),
    serviceCidr: omitDefault(cluster.serviceCidr, defaults.serviceCidr),
    clusterDns: omitDefault(cluster.clusterDns, defaults.clusterDns),
    clusterDomain: omitDefault(cluster.clusterDomain, defaults.clusterDomain),
    tlsSans: omitEmptyList(cluster.tlsSans),
    registry: fileRegistry(cluster.registry),
    imageOverrides: omitEmptyMap(cluster.imageOverrides),
    variables: omitEmptyMap(cluster.variables),
    files: cluster.files,
    proxy: cluster.proxy && {
      url: cluster.proxy.url,
      ...omitUndefined({ noProxy: omitEmptyList(cluster.proxy.noProxy) }),
    },
    secrets: cluster.secrets && mapValues(cluster.secrets, fileSecret),
    packages: cluster.packages,
    keepSwap: cluster.keepSwap,
    timeouts: cluster.timeouts,
    onboarding: cluster.onboarding,
    agentBatchSize: omitDefault(cluster.agentBatchSize, defaults.agentBatchSize),
    servers: fileServers(nodes),
    agents: omitEmptyList(nodes.filter(({ role }) => role === 'agent').map(({ hostname }) => hostname)),
  };
}

function byName<T extends { readonly name: string }, U>(
  rows: readonly T[],
  write: (row: T) => U,
): Record<string, U> {
  return Object.fromEntries(rows.map((row) => [row.name, write(row)]));
}

/** Converts the model to the structure of a site file, with the keys in output order. Default values become `undefined`. */
export function fromDescription(description: SiteDescription): SiteFile {
  const { site, credentials, clusters, nodes } = description;
  return {
    muster: 1,
    site: { name: site.name, notes: omitDefault(site.notes, ''), loginKey: site.loginKey },
    credentials: omitEmptyMap(byName(credentials, fileCredential)),
    hosts: Object.fromEntries(nodes.map((node) => [node.hostname, fileHost(node, description)])),
    clusters: omitEmptyMap(byName(clusters, (cluster) => fileCluster(cluster, description))),
  };
}

/** Validates an edited site with `checkSite`, and normalises it as importing a file would: addresses, ids and host keys. */
export function checkDescription(description: SiteDescription, now: string): SiteCheck {
  const site = fromDescription(description);
  const checked = checkSite(site);
  if (!checked.ok) return { ok: false, problems: checked.problems };
  const problem = exportProblem(site);
  if (problem !== null) return { ok: false, problems: [problem] };
  return { ok: true, description: toDescription(checked.site, now) };
}
