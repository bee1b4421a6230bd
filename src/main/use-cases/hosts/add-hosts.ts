import type {
  AddedHost,
  AddHosts,
  LoginChoice,
  LoginMethod,
  LoginSelection,
  NewCluster,
  NewLogin,
  SiteSelection,
} from '../../../shared/contract/hosts.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import type { AuthMethod, Credential } from '../../../shared/model/credential.ts';
import { MusterError } from '../../../shared/model/error.ts';
import {
  type ClusterId,
  type CredentialId,
  clusterIdSchema,
  credentialIdSchema,
  type NodeId,
  nodeIdSchema,
  type SiteId,
  siteIdSchema,
} from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import {
  defaultAgentBatchSize,
  dnsAddressIn,
  networkDefaults,
  traitsOf,
} from '../../../shared/rules/cluster/distributions.ts';
import { plainNameProblem } from '../../../shared/rules/hosts/names.ts';
import { unusedName } from '../../../shared/rules/import/to-request.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { checkedSite, descriptionOf, saveSite } from '../sites/edit-site.ts';
import { absolutePath } from '../sites/site-paths.ts';

type AddDeps = Pick<AppDeps, 'stores' | 'siteFile' | 'clock'>;

/**
 * Saves hosts in a site, with their cluster if they have one: all of them or none. No host is contacted.
 * @throws MusterError `not-found`; `bad-input` for a duplicate name, an unknown jump host or an invalid site.
 */
export function addHosts(deps: AddDeps, request: AddHosts): SiteId {
  const { hosts, cluster } = request;
  const saved = saveSite(deps, withHosts(loadOrCreateSite(deps, request.site), request));
  if (cluster !== undefined)
    addAuditEntry(deps, {
      what: `add cluster ${cluster.name}`,
      subject: saved.site.name,
      names: [cluster.name],
    });
  addAuditEntry(deps, {
    what: `add ${hosts.length === 1 ? `host ${hosts[0]?.hostname}` : `${hosts.length} hosts`}`,
    subject: saved.site.name,
    names: hosts.map(({ hostname }) => hostname),
  });
  return saved.site.id;
}

/**
 * The site file of a new site with these hosts. Nothing is saved.
 * @throws MusterError `bad-input` with the first problem.
 */
export function renderNewSite(
  deps: Pick<AppDeps, 'siteFile'>,
  name: string,
  request: Omit<AddHosts, 'site'>,
): string {
  return deps.siteFile.render(checkedSite(deps, withHosts(emptySite(name), request)));
}

function withHosts(before: SiteDescription, request: Omit<AddHosts, 'site'>): SiteDescription {
  const { hosts } = request;
  const taken = new Set(before.nodes.map(({ hostname }) => hostname));
  const duplicate = hosts.find(({ hostname }) => taken.has(hostname) || !taken.add(hostname));
  if (duplicate !== undefined) {
    throw new MusterError(
      'bad-input',
      `${before.site.name} already has a host named ${duplicate.hostname}.`,
      {
        fix: 'Give each host in the site a unique name.',
      },
    );
  }
  const ids = new Map<string, NodeId>(before.nodes.map(({ hostname, id }) => [hostname, id]));
  for (const [index, { hostname }] of hosts.entries())
    ids.set(hostname, nodeIdSchema.parse(`node-added-${index}`));
  const { credentials, credentialOf } = withLogins(before.credentials, request);
  const cluster = request.cluster === undefined ? null : importedCluster(request.cluster, before);
  const initial = hosts.find(({ role }) => role === 'server');
  const added = hosts.map((host): Node => {
    const node = newNode(host, { siteId: before.site.id, credentialId: credentialOf(host), ids });
    const { role = null } = host;
    return cluster === null || role === null
      ? node
      : { ...node, clusterId: cluster.id, role, isInitial: host === initial };
  });
  const clusters = cluster === null ? before.clusters : [...before.clusters, cluster];
  return { ...before, credentials, clusters, nodes: [...before.nodes, ...added] };
}

function importedCluster(
  { settings, ...request }: NonNullable<AddHosts['cluster']>,
  site: SiteDescription,
): Cluster {
  const defined = Object.entries(settings).filter(([, value]) => value !== undefined);
  const cluster: Cluster = {
    ...newCluster({ ...request, bundle: null, credential: null }, site),
    ...Object.fromEntries(defined),
  };
  return { ...cluster, clusterDns: settings.clusterDns ?? dnsAddressIn(cluster.serviceCidr) };
}

/** Adds the logins that the hosts need. An imported login never changes a saved one. */
function withLogins(saved: readonly Credential[], { login, hosts }: Omit<AddHosts, 'site'>) {
  const common = hosts.some((host) => host.login === undefined) ? withLogin(saved, login) : null;
  const credentials = [...(common?.all ?? saved)];
  const used = new Set(credentials.map(({ name }) => name));
  const imported = new Map<string, CredentialId>();
  for (const own of hosts.flatMap((host) => host.login ?? [])) {
    if (imported.has(own.newCredential)) continue;
    const created = newCredential({ ...own, newCredential: unusedName(own.newCredential, used) });
    used.add(created.name);
    credentials.push(created);
    imported.set(own.newCredential, created.id);
  }
  const credentialOf = (host: AddedHost) =>
    (host.login === undefined ? common?.chosen : imported.get(host.login.newCredential)) ?? null;
  return { credentials, credentialOf };
}

/**
 * Saves a cluster without hosts.
 * @throws MusterError `not-found`; `bad-input` for a duplicate name or an invalid site.
 */
export function addCluster(
  deps: AddDeps,
  request: NewCluster,
): { readonly siteId: SiteId; readonly clusterId: ClusterId } {
  const before = loadOrCreateSite(deps, request.site);
  const cluster = newCluster(request, before);
  const saved = saveSite(deps, { ...before, clusters: [...before.clusters, cluster] });
  const created = saved.clusters.find(({ name }) => name === request.name);
  if (created === undefined)
    throw new MusterError('internal', `Cluster ${request.name} is missing after it was saved.`);
  addAuditEntry(deps, {
    what: `add cluster ${request.name}`,
    subject: saved.site.name,
    names: [request.name],
  });
  return { siteId: saved.site.id, clusterId: created.id };
}

/** The logins of a site, without their secrets. */
export function loginChoices({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId): readonly LoginChoice[] {
  return stores.credentials
    .ofSite(siteId)
    .map(({ name, user, auth }) => ({ name, user, method: auth.method }));
}

/** The saved site, or an empty new one. A new site cannot use the name of an existing one. */
export function loadOrCreateSite(deps: AddDeps, which: SiteSelection): SiteDescription {
  if ('siteId' in which) return descriptionOf(deps, which.siteId);
  const name = which.newSite.trim();
  if (deps.stores.sites.byName(name) !== null) {
    throw new MusterError('bad-input', `A site named "${name}" already exists.`, {
      fix: 'Select that site, or choose another name.',
    });
  }
  return emptySite(name);
}

function emptySite(name: string): SiteDescription {
  const site = { id: siteIdSchema.parse('site-new'), name, notes: '' };
  return { site, credentials: [], clusters: [], nodes: [], hostKeys: [] };
}

export function withLogin(
  all: readonly Credential[],
  login: LoginSelection,
): { readonly all: readonly Credential[]; readonly chosen: CredentialId } {
  const name = 'credential' in login ? login.credential : login.newCredential;
  const known = all.find((credential) => credential.name === name);
  if ('credential' in login) {
    if (known !== undefined) return { all, chosen: known.id };
    throw new MusterError('not-found', `This site has no login named "${name}".`, {
      fix: `Choose one of: ${all.map((one) => one.name).join(', ') || 'a new login'}.`,
    });
  }
  const problem = plainNameProblem(name);
  if (known !== undefined || problem !== null) {
    throw new MusterError(
      'bad-input',
      problem === null
        ? `A login named "${name}" already exists.`
        : `"${name}" is not a valid login name: ${problem}.`,
      {
        fix: 'Give the new login another name.',
      },
    );
  }
  const created = newCredential(login);
  return { all: [...all, created], chosen: created.id };
}

function newCredential({ newCredential: name, user, login, sudoNeedsPassword }: NewLogin): Credential {
  return {
    id: credentialIdSchema.parse(`credential-new-${name}`),
    siteId: siteIdSchema.parse('site-new'),
    name,
    user,
    auth: authOf(login),
    ...(sudoNeedsPassword && { sudoPassword: { from: 'stored' } }),
  };
}

function authOf(login: LoginMethod): AuthMethod {
  switch (login.method) {
    case 'agent':
      return { method: 'agent' };
    case 'key-file':
      return { method: 'key', key: { from: 'file', path: absolutePath(login.path, 'the private key') } };
    case 'key':
      return { method: 'key', key: { from: 'stored' } };
    case 'password':
      return { method: 'password', password: { from: 'stored' } };
  }
}

interface NodeContext {
  readonly siteId: SiteId;
  readonly credentialId: CredentialId | null;
  readonly ids: ReadonlyMap<string, NodeId>;
}

export function newNode(
  { hostname, address, port, jump, ...imported }: AddedHost,
  { siteId, credentialId, ids }: NodeContext,
): Node {
  const id = ids.get(hostname);
  const jumpHostId = jump === null ? null : ids.get(jump);
  if (id === undefined || jumpHostId === undefined) {
    throw new MusterError('bad-input', `The jump host of ${hostname}, ${jump}, is not in this site.`, {
      fix: 'Add the jump host too, or remove it from this host.',
    });
  }
  return {
    id,
    siteId,
    clusterId: null,
    hostname,
    internalIp: address,
    externalIp: imported.externalAddress ?? null,
    useExternalIp: imported.useExternalAddress ?? false,
    sshPort: port,
    jumpHostId,
    credentialId,
    role: null,
    isInitial: false,
    status: 'pending',
    labels: imported.labels ?? {},
    taints: imported.taints ?? [],
    variables: imported.variables ?? {},
    facts: null,
    installationStartedAt: null,
    installationFinishedAt: null,
    installationError: null,
    reassignment: null,
  };
}

export function newCluster(
  { name, distribution, version, bundle, credential }: Omit<NewCluster, 'site'>,
  { site, credentials, clusters }: SiteDescription,
): Cluster {
  if (clusters.some((cluster) => cluster.name === name)) {
    throw new MusterError('bad-input', `${site.name} already has a cluster named ${name}.`, {
      fix: 'Choose another name.',
    });
  }
  const { defaultCni, defaultDataDir } = traitsOf(distribution);
  const login = credentials.find((one) => one.name === credential);
  if (credential !== null && login === undefined) {
    throw new MusterError('not-found', `${site.name} has no login named "${credential}".`, {
      fix: 'Choose a login from the list, or none.',
    });
  }
  return {
    id: clusterIdSchema.parse('cluster-new'),
    siteId: site.id,
    name,
    distribution,
    version,
    origin: 'created',
    apiAddress: null,
    cni: defaultCni,
    dataDir: defaultDataDir,
    ...networkDefaults,
    tlsSans: [],
    registry: { systemDefault: null, mirrors: {}, configs: {} },
    imageOverrides: {},
    variables: {},
    credentialId: login?.id ?? null,
    bundleChecksums: {},
    bundlePath: bundle === null ? null : absolutePath(bundle, 'the bundle'),
    agentBatchSize: defaultAgentBatchSize,
    installStage: 'none',
  };
}
