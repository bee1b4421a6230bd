import { createHash } from 'node:crypto';
import type { Cluster, Distribution, RegistrySettings } from '../../shared/model/cluster.ts';
import type { AuthMethod, Credential, SecretSource } from '../../shared/model/credential.ts';
import { endpointOf, type HostKey, type KeyedWay } from '../../shared/model/host-key.ts';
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
import { normaliseAddress } from '../../shared/rules/addresses.ts';
import { defaultAgentBatchSize, networkDefaults, traitsOf } from '../../shared/rules/distributions.ts';
import { formatTaint, parseTaint } from '../../shared/rules/names.ts';
import type { SiteCheck } from '../ports/site-file.ts';
import type { SiteDescription } from '../ports/stores.ts';
import { checkSite } from './check-site.ts';
import { readHostKey, writeHostKey } from './host-key-text.ts';
import { exportProblem } from './schema/plain-values.ts';
import type {
  FileCluster,
  FileCredential,
  FileHost,
  FileRegistry,
  FileSecret,
  SiteFile,
} from './schema/site-file-schema.ts';

/** What a cluster gets where the file says nothing; the same values are left out when a file is written. */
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
 * Ids made from names, so that reading a file twice gives the same description and parts of it can refer to each other. The store
 * keeps the ids of rows it knows by name and gives another id where one is taken.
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

/** Where a host stands. */
interface Place {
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

/** An address in its one form; a name as it is. */
function addressText(text: string): string {
  return normaliseAddress(text) ?? text;
}

/** A text that may be absent, as something else or null. */
function orNull<T>(text: string | undefined, read: (text: string) => T): T | null {
  return text === undefined ? null : read(text);
}

function toRegistry(file: FileRegistry | undefined): RegistrySettings {
  return {
    systemDefault: file?.systemDefault ?? null,
    mirrors: withoutUndefined(file?.mirrors ?? {}),
    configs: withoutUndefined(file?.configs ?? {}),
  };
}

/** Settings that have a default, the file's own before it. */
function toSettings(file: FileCluster): ClusterDefaults {
  const { cni, dataDir, clusterCidr, serviceCidr, clusterDns, clusterDomain, agentBatchSize } = file;
  const own = { cni, dataDir, clusterCidr, serviceCidr, clusterDns, clusterDomain, agentBatchSize };
  return { ...clusterDefaults(file.distribution), ...present(own) };
}

function toCluster(ids: SiteIds, [name, file]: readonly [string, FileCluster]): Cluster {
  return {
    id: ids.cluster(name),
    siteId: ids.site,
    name,
    distribution: file.distribution,
    version: file.version,
    origin: 'created',
    apiAddress: orNull(file.apiAddress, addressText),
    ...toSettings(file),
    tlsSans: (file.tlsSans ?? []).map(addressText),
    registry: toRegistry(file.registry),
    imageOverrides: file.imageOverrides ?? {},
    variables: file.variables ?? {},
    credentialId: orNull(file.credential, ids.credential),
    bundlePath: file.bundle ?? null,
    bundleChecksums: file.bundleChecksums ?? {},
    installStage: 'none',
  };
}

type Defined<T> = { [K in keyof T]: Exclude<T[K], undefined> };

/** The schema types absent settings as `undefined`; here their keys are left out. */
function present<T extends object>(settings: T): Partial<Defined<T>> {
  const given = Object.entries(settings).filter(([, value]) => value !== undefined);
  // Only keys without a value were left out, which is what the type says.
  return Object.fromEntries(given) as Partial<Defined<T>>;
}

function withoutUndefined<T extends object>(map: Readonly<Record<string, T>>): Record<string, Defined<T>> {
  // A required setting is never undefined, so none of them was left out.
  const entries = Object.entries(map).map(
    ([name, settings]) => [name, present(settings) as Defined<T>] as const,
  );
  return Object.fromEntries(entries);
}

function placesIn(file: SiteFile): ReadonlyMap<string, Place> {
  const places = new Map<string, Place>();
  for (const [cluster, { servers, agents }] of Object.entries(file.clusters ?? {})) {
    for (const [host, server] of Object.entries(servers)) {
      places.set(host, { cluster, role: 'server', isInitial: server?.initial ?? false });
    }
    for (const host of agents ?? []) places.set(host, { cluster, role: 'agent', isInitial: false });
  }
  return places;
}

function toTaints(host: FileHost): Taint[] {
  return (host.taints ?? []).map(parseTaint).filter((taint) => typeof taint !== 'string');
}

function toNode(
  ids: SiteIds,
  host: { readonly name: string; readonly file: FileHost; readonly place: Place | undefined },
): Node {
  const { name, file, place } = host;
  return {
    id: ids.node(name),
    siteId: ids.site,
    clusterId: orNull(place?.cluster, ids.cluster),
    hostname: name,
    internalIp: addressText(file.address),
    externalIp: orNull(file.externalAddress, addressText),
    useExternalIp: file.useExternalAddress ?? false,
    sshPort: file.port ?? defaultSshPort,
    jumpHostId: orNull(file.jump, ids.node),
    credentialId: orNull(file.credential, ids.credential),
    role: place?.role ?? null,
    isInitial: place?.isInitial ?? false,
    status: 'pending',
    labels: file.labels ?? {},
    taints: toTaints(file),
    variables: file.variables ?? {},
    facts: null,
    installationStartedAt: null,
    installationFinishedAt: null,
    installationError: null,
  };
}

/** Returns the route that a node's host key is pinned under. It ends where a loop begins, which `checkSite` reports. */
function routeTo(node: Node, nodes: readonly Node[], visited: readonly Node[] = []): KeyedWay {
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
    const keys = texts.map(readHostKey).filter((key) => typeof key !== 'string');
    return keys.map((key) => ({
      endpoint: endpointOf(routeTo(node, nodes)),
      ...key,
      firstSeenAt: now,
      confirmedAt: now,
    }));
  });
}

/** Turns a checked file into rows. `now` is when its host keys count as confirmed (ISO 8601). */
export function toDescription(file: SiteFile, now: string): SiteDescription {
  const ids = siteIds(file.site.name);
  const places = placesIn(file);
  const nodes = Object.entries(file.hosts).map(([name, host]) =>
    toNode(ids, { name, file: host, place: places.get(name) }),
  );
  return {
    site: { id: ids.site, name: file.site.name, notes: file.site.notes ?? '' },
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

/** The map, or nothing where it is empty. */
function filled<T extends object>(map: T): T | undefined {
  return Object.keys(map).length === 0 ? undefined : map;
}

function listed<T>(list: readonly T[]): T[] | undefined {
  return list.length === 0 ? undefined : [...list];
}

/** The value, or nothing where the file says it by saying nothing. */
function unless<T>(value: T, silent: T): T | undefined {
  return value === silent ? undefined : value;
}

function nameOf<Id>(
  rows: readonly { readonly id: Id; readonly name: string }[],
  id: Id | null,
): string | undefined {
  return rows.find((row) => row.id === id)?.name;
}

function fileHost(node: Node, description: SiteDescription): FileHost {
  const endpoint = endpointOf(routeTo(node, description.nodes));
  const keys = description.hostKeys.filter((key) => key.endpoint === endpoint).map(writeHostKey);
  return {
    address: node.internalIp,
    externalAddress: node.externalIp ?? undefined,
    useExternalAddress: unless(node.useExternalIp, false),
    port: unless(node.sshPort, defaultSshPort),
    jump:
      node.jumpHostId === null
        ? undefined
        : description.nodes.find(({ id }) => id === node.jumpHostId)?.hostname,
    credential: nameOf(description.credentials, node.credentialId),
    hostKey: keys.length > 1 ? keys : keys[0],
    labels: filled(node.labels),
    taints: listed(node.taints.map(formatTaint)),
    variables: filled(node.variables),
  };
}

function fileRegistry({ systemDefault, mirrors, configs }: RegistrySettings): FileRegistry | undefined {
  return filled({
    ...(systemDefault !== null && { systemDefault }),
    ...(filled(mirrors) && { mirrors }),
    ...(filled(configs) && { configs }),
  });
}

function fileServers(nodes: readonly Node[]): FileCluster['servers'] {
  const servers = nodes.filter(({ role }) => role === 'server');
  return Object.fromEntries(
    servers.map(({ hostname, isInitial }) => [hostname, isInitial ? { initial: true } : {}]),
  );
}

function fileCluster(cluster: Cluster, description: SiteDescription): FileCluster {
  const silent = clusterDefaults(cluster.distribution);
  const nodes = description.nodes.filter(({ clusterId }) => clusterId === cluster.id);
  return {
    distribution: cluster.distribution,
    version: cluster.version,
    bundle: cluster.bundlePath ?? undefined,
    bundleChecksums: filled(cluster.bundleChecksums),
    apiAddress: cluster.apiAddress ?? undefined,
    credential: nameOf(description.credentials, cluster.credentialId),
    cni: unless(cluster.cni, silent.cni),
    dataDir: unless(cluster.dataDir, silent.dataDir),
    clusterCidr: unless(cluster.clusterCidr, silent.clusterCidr),
    serviceCidr: unless(cluster.serviceCidr, silent.serviceCidr),
    clusterDns: unless(cluster.clusterDns, silent.clusterDns),
    clusterDomain: unless(cluster.clusterDomain, silent.clusterDomain),
    tlsSans: listed(cluster.tlsSans),
    registry: fileRegistry(cluster.registry),
    imageOverrides: filled(cluster.imageOverrides),
    variables: filled(cluster.variables),
    agentBatchSize: unless(cluster.agentBatchSize, silent.agentBatchSize),
    servers: fileServers(nodes),
    agents: listed(nodes.filter(({ role }) => role === 'agent').map(({ hostname }) => hostname)),
  };
}

function byName<T extends { readonly name: string }, U>(
  rows: readonly T[],
  write: (row: T) => U,
): Record<string, U> {
  return Object.fromEntries(rows.map((row) => [row.name, write(row)]));
}

/** A description in the shape of the file, keys in the order in which they are written. Values that go without saying are `undefined`. */
export function fromDescription(description: SiteDescription): SiteFile {
  const { site, credentials, clusters, nodes } = description;
  return {
    muster: 1,
    site: { name: site.name, notes: unless(site.notes, '') },
    credentials: filled(byName(credentials, fileCredential)),
    hosts: Object.fromEntries(nodes.map((node) => [node.hostname, fileHost(node, description)])),
    clusters: filled(byName(clusters, (cluster) => fileCluster(cluster, description))),
  };
}

/** Validates an edited site with `checkSite`, and normalises it as importing a file would: addresses, ids and host keys. */
export function checkDescription(description: SiteDescription, now: string): SiteCheck {
  const site = fromDescription(description);
  const checked = checkSite(site);
  if (!checked.ok) return { ok: false, problems: checked.troubles };
  const problem = exportProblem(site);
  if (problem !== null) return { ok: false, problems: [problem] };
  return { ok: true, description: toDescription(checked.site, now) };
}
