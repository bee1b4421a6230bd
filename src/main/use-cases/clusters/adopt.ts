import { isDeepStrictEqual } from 'node:util';
import type { Adoption, AdoptRequest } from '../../../shared/contract/adopt.ts';
import { type Cluster, type Distribution, isReadOnly } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { type CredentialId, nodeIdSchema } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { type AdoptedNode, checkAdoption } from '../../../shared/rules/adopt/check-adoption.ts';
import { compareReadings } from '../../../shared/rules/adopt/compare-readings.ts';
import {
  discoverCluster,
  discoverRegistries,
  type FoundNode,
  roleOf,
} from '../../../shared/rules/adopt/discover.ts';
import type { HostReading } from '../../../shared/rules/adopt/node-settings.ts';
import { isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { distributionOf } from '../../../shared/rules/import/settings.ts';
import { hasReference } from '../../../shared/rules/site/secret-references.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { adoptText } from '../../../shared/words/adopt.ts';
import { foundNodeOf, readHost } from '../../orchestrator/operations/manage/inspect.ts';
import { authorityIn } from '../../orchestrator/phases/fetch-kubeconfig.ts';
import { conditionOf } from '../../orchestrator/waits/node-conditions.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { ClusterNode } from '../../ports/cluster-api.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { loadOrCreateSite, newCluster, newNode, withLogin } from '../hosts/add-hosts.ts';
import { PARALLEL_HOSTS } from '../runs/run-tools.ts';
import { requireIdleCluster } from '../sites/edit-saved.ts';
import { checkedSite, descriptionOf, requireRevision } from '../sites/edit-site.ts';
import { markSiteSaved } from '../sites/site-file-state.ts';
import { type Entry, enterCluster, loginKeyOf, targetIn } from './adoption-entry.ts';

/**
 * Reads a running cluster, and saves it as read-only with its nodes and settings. Nothing is changed in the cluster or on its hosts.
 * Hosts that cannot be read are findings.
 * @throws MusterError `bad-input`, `not-found`, `run-locked`, `unsupported`, and the errors of SSH and the API. Nothing is saved then.
 */
export async function adoptCluster(
  ctx: CallContext,
  deps: AppDeps,
  request: AdoptRequest,
): Promise<Adoption> {
  const { name } = request;
  const saved = loadOrCreateSite(deps, request.site);
  const revision = deps.stores.sites.revision(saved.site.id);
  const existing = saved.clusters.find((cluster) => cluster.name === name);
  if (existing !== undefined) requireAdoptable(deps, existing);
  await deps.vault.requireKey(ctx);
  const { all: credentials, chosen: login } =
    request.login === null
      ? { all: saved.credentials, chosen: null }
      : withLogin(saved.credentials, request.login);
  const site = { ...saved, credentials };
  const entry = await enterCluster(ctx, deps, { request, site, existing, login });
  // This comes first, so that no login is sent to the hosts of another cluster.
  if (existing !== undefined) requireSameCluster(deps, existing, entry.kubeconfigOf(site, name));
  const { members } = entry;
  const distribution = requireDistribution(members);
  const base =
    existing ?? newCluster({ name, distribution, version: '', bundle: null, credential: null }, site);
  const credentialId = login ?? base.credentialId ?? entry.server?.credentialId ?? null;
  const cluster = { ...base, distribution, origin: 'registered', credentialId } as const;
  const placed = withMembers(site, { cluster, members, entry });
  const hosts = await readHosts(ctx, deps, placed, { cluster, entry });
  const found = members.map((node) => foundNodeOf(node, distribution, hosts.get(node.name)));
  const { description, passwords } = describe(deps, placed, { cluster, found, hosts });
  const kubeconfig = entry.kubeconfigOf(description, name);

  requireRevision(deps, saved.site.id, revision);
  if (existing !== undefined) requireAdoptable(deps, existing);
  const adopted = save(deps, description, name);
  deps.vault.seal({ kind: 'cluster-kubeconfig', id: adopted.id }, kubeconfig);
  for (const [registry, password] of Object.entries(passwords))
    deps.vault.seal({ kind: 'registry-password', id: `${adopted.id}/${registry}` }, password);
  addAuditEntry(deps, { what: 'adopt cluster', subject: name, names: members.map((node) => node.name) });
  markNotReady(deps, adopted, members);

  const nodes = deps.stores.nodes.ofCluster(adopted.id);
  const inspected = inspect(deps, { cluster: adopted, nodes, hosts, passwords });
  const wasRead = saved.nodes.some(({ clusterId, status }) => clusterId === adopted.id && isOccupied(status));
  return {
    clusterId: adopted.id,
    findings: checkAdoption({ cluster: adopted, nodes: inspected, found, upgradePlans: entry.upgradePlans }),
    ...(wasRead && { changes: compareReadings(saved, descriptionOf(deps, adopted.siteId), adopted.id) }),
  };
}

function markNotReady({ stores }: AppDeps, { id }: Cluster, members: readonly ClusterNode[]): void {
  for (const node of stores.nodes.ofCluster(id)) {
    const member = members.find(({ name }) => name === node.hostname);
    if (member === undefined || node.status !== 'active') continue;
    const ready = conditionOf(member, 'Ready');
    if (ready?.status === 'True') continue;
    const error = adoptText.notReady(node.hostname, oneLine(ready?.message ?? ''));
    stores.nodes.setStatus(node.id, { status: 'failed', error });
  }
}

interface Inspection extends Pick<Reading, 'cluster' | 'hosts'> {
  readonly nodes: readonly Node[];
  readonly passwords: Readonly<Record<string, string>>;
}

/** Saves the facts of each host that was read, and plans its takeover. */
function inspect(deps: AppDeps, { cluster, nodes, hosts, passwords }: Inspection): readonly AdoptedNode[] {
  return nodes.map((node) => {
    const host = hosts.get(node.hostname) ?? ({ status: 'unread', error: null } as const);
    if (host.status === 'unread') return { node, host, takeover: null };
    deps.stores.nodes.setFacts(node.id, host.facts);
    const desired = {
      cluster,
      node: { ...node, facts: host.facts },
      nodes,
      registryPasswords: passwords,
      earlier: () => [],
    };
    return { node, host, takeover: deps.installedSettings.planTakeover(host.configuration, desired) };
  });
}

function requireAdoptable(deps: AppDeps, { id }: Cluster): void {
  const cluster = requireIdleCluster(deps, id);
  const { name } = cluster;
  if (isReadOnly(cluster) || !deps.stores.nodes.ofCluster(id).some(({ status }) => isOccupied(status)))
    return;
  throw new MusterError('bad-input', `Muster already manages cluster ${name}.`, {
    fix: [
      'To adopt another cluster, choose another name.',
      ...(cluster.isManaged
        ? [commandStep('To make it read-only, so that you can read it again', 'unmanage', name)]
        : []),
    ],
  });
}

/** The current context of a kubeconfig is easily that of another cluster. */
function requireSameCluster({ vault }: AppDeps, { id, name }: Cluster, kubeconfig: string): void {
  const saved = vault.open({ kind: 'cluster-kubeconfig', id });
  if (saved === null || authorityIn(saved) === authorityIn(kubeconfig)) return;
  throw new MusterError(
    'bad-input',
    `This is not cluster ${name}: it has another certificate authority. Nothing was saved.`,
    {
      fix: [
        'Check the context or the server.',
        commandStep('If you replaced the cluster or its certificate authority', 'forget', name),
      ],
    },
  );
}

function requireDistribution(members: readonly ClusterNode[]): Distribution {
  const server = members.find((node) => roleOf(node) === 'server');
  const distribution = distributionOf(server?.kubeletVersion ?? '');
  if (distribution !== null) return distribution;
  const found =
    server === undefined
      ? 'none of its nodes is a server'
      : `${oneLine(server.name)} runs ${oneLine(server.kubeletVersion)}`;
  throw new MusterError('unsupported', `This is not an RKE2 or K3s cluster: ${found}.`, {
    fix: 'Check that the context or the server belongs to the cluster that you want to adopt.',
  });
}

/** The host of a node is found by its address, and gets the node's name. A new one is reached like the server that was named. */
function withMembers(
  site: SiteDescription,
  { cluster, members, entry }: { cluster: Cluster; members: readonly ClusterNode[]; entry: Entry },
): SiteDescription {
  const { sshPort: port = 22, jumpHostId = null } = entry.server ?? {};
  const adopted = members.map((member, index): Node => {
    const { name: hostname, internalIp } = member;
    if (internalIp === null) {
      throw new MusterError('cluster-api', `The node ${oneLine(hostname)} reports no address.`, {
        fix: 'If it is joining, try again in a minute. If its host is gone, delete the node.',
      });
    }
    const atAddress = (node: Node) =>
      node.internalIp === internalIp && (node.jumpHostId === jumpHostId || node.hostname === hostname);
    const known =
      site.nodes.find(atAddress) ??
      site.nodes.find((node) => node.hostname === hostname && node.clusterId === cluster.id);
    requireFree(
      site,
      cluster,
      known ?? site.nodes.find((node) => node.hostname === hostname),
      known !== undefined,
    );
    const ids = new Map([[hostname, nodeIdSchema.parse(`node-adopted-${index}`)]]);
    const host = known ?? {
      ...newNode(
        { hostname, address: internalIp, port, jump: null },
        { siteId: site.site.id, credentialId: null, ids },
      ),
      jumpHostId,
    };
    return { ...host, hostname, internalIp, clusterId: cluster.id, role: roleOf(member) };
  });
  const others = site.nodes.filter((node) => !adopted.some(({ id }) => id === node.id));
  return {
    ...site,
    clusters: site.clusters.some(({ id }) => id === cluster.id)
      ? site.clusters.map((each) => (each.id === cluster.id ? cluster : each))
      : [...site.clusters, cluster],
    nodes: [...asSpareHosts(others, cluster), ...adopted],
  };
}

function requireFree(
  site: SiteDescription,
  cluster: Cluster,
  host: Node | undefined,
  isSameHost: boolean,
): void {
  if (host === undefined) return;
  const owner = site.clusters.find(({ id }) => id === host.clusterId && id !== cluster.id);
  if (owner === undefined && isSameHost) return;
  const message = isSameHost
    ? `${host.hostname} (${host.internalIp}) already belongs to cluster ${owner?.name}.`
    : `${site.site.name} already has a host named ${host.hostname}, at ${host.internalIp}. The node of that name has another address.`;
  throw new MusterError('bad-input', `${message} Nothing was saved.`, {
    fix: isSameHost
      ? 'Use the name of that cluster.'
      : 'Correct that host, or adopt the cluster into another site.',
  });
}

/** A host without a login cannot be a spare host, and is deleted. */
export function asSpareHosts(nodes: readonly Node[], cluster: Cluster): readonly Node[] {
  return nodes.flatMap((node) => {
    if (node.clusterId !== cluster.id) return [node];
    const credentialId: CredentialId | null = node.credentialId ?? cluster.credentialId;
    return credentialId === null
      ? []
      : [{ ...node, clusterId: null, role: null, isInitial: false, credentialId }];
  });
}

/** By node name. Nodes without a login have no entry. */
async function readHosts(
  ctx: CallContext,
  deps: AppDeps,
  site: SiteDescription,
  { cluster, entry }: { cluster: Cluster; entry: Entry },
): Promise<ReadonlyMap<string, HostReading>> {
  const { id, distribution, credentialId } = cluster;
  const nodes = site.nodes.filter(
    (node) => node.clusterId === id && (node.credentialId ?? credentialId) !== null,
  );
  const readings = await mapLimited(nodes, PARALLEL_HOSTS, async (node) => {
    ctx.progress({ text: `Reading the configuration of ${node.hostname}` });
    const target = targetIn(deps, site, node);
    const error = entry.failures?.get(loginKeyOf(target));
    const request = { target, distribution, role: node.role ?? 'agent' };
    const reading: HostReading =
      error === undefined ? await readHost(ctx, deps, request) : { status: 'unread', error };
    return [node.hostname, reading] as const;
  });
  return new Map(readings);
}

interface Reading {
  readonly cluster: Cluster;
  readonly found: readonly FoundNode[];
  readonly hosts: ReadonlyMap<string, HostReading>;
}

/** If a site file would refuse a setting, the cluster is saved without the optional ones. Findings then name what is missing. */
function describe(
  deps: AppDeps,
  site: SiteDescription,
  { cluster, found, hosts }: Reading,
): { description: SiteDescription; passwords: Readonly<Record<string, string>> } {
  const read = [...hosts.values()].flatMap((host) => (host.status === 'read' ? [host] : []));
  const [registries = null, ...others] = read.map(({ configuration }) =>
    discoverRegistries(configuration.registries),
  );
  const shared = others.every((each) => isDeepStrictEqual(each, registries)) ? registries : null;
  // Only the hosts know their registries, so the saved ones stay if no host was read.
  const { mirrors, configs } = read.length === 0 ? cluster.registry : { mirrors: {}, configs: {} };
  const { passwords, ...registry } = shared ?? { mirrors, configs, passwords: {} };
  const {
    settings: { systemDefault, ...settings },
    nodes,
  } = discoverCluster(cluster.distribution, found);
  // A variable that refers to a secret comes from this laptop's site file, and is not read back from the hosts.
  const references = ({ variables }: Pick<Node, 'variables'>) =>
    Object.fromEntries(Object.entries(variables).filter(([, value]) => hasReference(value)));
  const build = (ofCluster: Partial<Cluster>, ofNodes: Partial<Node>): SiteDescription => ({
    ...site,
    clusters: site.clusters.map((each) =>
      each.id !== cluster.id
        ? each
        : {
            ...cluster,
            ...settings,
            variables: { ...settings.variables, ...references(cluster) },
            imageOverrides: {},
            registry: { systemDefault, ...registry },
            ...(read.some(({ facts }) => facts.swap !== undefined) && { keepSwap: true }),
            ...ofCluster,
          },
    ),
    nodes: site.nodes.map((node) => {
      const discovered = nodes.find(({ hostname }) => hostname === node.hostname);
      if (discovered === undefined) return node;
      const externalIp = node.useExternalIp ? node.externalIp : discovered.externalIp;
      return {
        ...node,
        ...discovered,
        externalIp,
        variables: { ...discovered.variables, ...references(node) },
        ...ofNodes,
      };
    }),
  });
  const noRegistry = { registry: { systemDefault: null, mirrors: {}, configs: {} } };
  for (const [ofCluster, kept] of [
    [{}, passwords],
    [noRegistry, {}],
  ] as const) {
    const checked = deps.siteFile.check(build(ofCluster, {}));
    if (checked.ok) return { description: checked.description, passwords: kept };
  }
  const minimal = build(
    { ...noRegistry, variables: {}, tlsSans: [], dataDir: cluster.dataDir },
    { variables: {}, labels: {}, taints: [] },
  );
  return { description: checkedSite(deps, minimal), passwords: {} };
}

function save(deps: AppDeps, description: SiteDescription, name: string): Cluster {
  const saved = deps.stores.descriptions.applyAdoption(description, name);
  markSiteSaved(deps, saved.site.id);
  const cluster = saved.clusters.find((each) => each.name === name);
  if (cluster === undefined)
    throw new MusterError('internal', `Cluster ${name} is missing after it was saved.`);
  return cluster;
}
