import type {
  AddedHost,
  AddHosts,
  LoginChoice,
  LoginMethod,
  LoginSelection,
  NewCluster,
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
  networkDefaults,
  traitsOf,
} from '../../../shared/rules/cluster/distributions.ts';
import { plainNameProblem } from '../../../shared/rules/hosts/names.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { descriptionOf, saveSite } from '../sites/edit-site.ts';
import { absolutePath } from '../sites/site-paths.ts';

type AddDeps = Pick<AppDeps, 'stores' | 'siteFile' | 'clock'>;

/**
 * Saves spare hosts in a site: all of them or none. No host is contacted.
 * @throws MusterError `not-found`; `bad-input` for a duplicate name, an unknown jump host or an invalid site.
 */
export function addHosts(deps: AddDeps, { site, login, hosts }: AddHosts): SiteId {
  const before = loadOrCreateSite(deps, site);
  const credentials = withLogin(before.credentials, login);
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
  const added = hosts.map((host) =>
    newNode(host, { siteId: before.site.id, credentialId: credentials.chosen, ids }),
  );
  const saved = saveSite(deps, {
    ...before,
    credentials: credentials.all,
    nodes: [...before.nodes, ...added],
  });
  addAuditEntry(deps, {
    what: `add ${hosts.length === 1 ? `host ${hosts[0]?.hostname}` : `${hosts.length} hosts`}`,
    subject: saved.site.name,
    names: hosts.map(({ hostname }) => hostname),
  });
  return saved.site.id;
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
  if (before.clusters.some(({ name }) => name === request.name)) {
    throw new MusterError('bad-input', `${before.site.name} already has a cluster named ${request.name}.`, {
      fix: 'Choose another name.',
    });
  }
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
function loadOrCreateSite(deps: AddDeps, which: SiteSelection): SiteDescription {
  if ('siteId' in which) return descriptionOf(deps, which.siteId);
  const name = which.newSite.trim();
  if (deps.stores.sites.byName(name) !== null) {
    throw new MusterError('bad-input', `A site named "${name}" already exists.`, {
      fix: 'Select that site, or choose another name.',
    });
  }
  const site = { id: siteIdSchema.parse('site-new'), name, notes: '' };
  return { site, credentials: [], clusters: [], nodes: [], hostKeys: [] };
}

function withLogin(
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
  const chosen = credentialIdSchema.parse('credential-new');
  const siteId = siteIdSchema.parse('site-new');
  const created: Credential = {
    id: chosen,
    siteId,
    name,
    user: login.user,
    auth: authOf(login.login),
    ...(login.sudoNeedsPassword && { sudoPassword: { from: 'stored' } }),
  };
  return { all: [...all, created], chosen };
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
  readonly credentialId: CredentialId;
  readonly ids: ReadonlyMap<string, NodeId>;
}

function newNode(
  { hostname, address, port, jump }: AddedHost,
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
    externalIp: null,
    useExternalIp: false,
    sshPort: port,
    jumpHostId,
    credentialId,
    role: null,
    isInitial: false,
    status: 'pending',
    labels: {},
    taints: [],
    variables: {},
    facts: null,
    installationStartedAt: null,
    installationFinishedAt: null,
    installationError: null,
    reassignment: null,
  };
}

function newCluster(
  { name, distribution, version, bundle, credential }: NewCluster,
  { site, credentials }: SiteDescription,
): Cluster {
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
