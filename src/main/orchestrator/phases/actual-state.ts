import { X509Certificate } from 'node:crypto';
import { MusterError } from '../../../shared/model/error.ts';
import type { HostFacts } from '../../../shared/model/facts.ts';
import { desiredRoleOf, type Node } from '../../../shared/model/node.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { type DrainPreview, previewDrain } from '../../../shared/rules/cluster/drain.ts';
import { requiredFiles } from '../../../shared/rules/cluster/host-needs.ts';
import { isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { fileListPath, managedFiles, proxyPath } from '../../../shared/rules/cluster/managed-files.ts';
import type {
  ActualState,
  ApiState,
  HostState,
  NodeState,
} from '../../../shared/rules/converge/actual-state.ts';
import { checkChanges } from '../../../shared/rules/converge/check-changes.ts';
import { planChanges } from '../../../shared/rules/converge/plan-changes.ts';
import { sysctlFile } from '../../../shared/rules/hosts/playbooks.ts';
import { hasChangedKey, isUnreachable } from '../../../shared/rules/hosts/unreachable.ts';
import { replacedCluster } from '../../../shared/rules/preflight/membership.ts';
import type { SecretValues } from '../../../shared/rules/site/secret-references.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { ClusterNode } from '../../ports/cluster-api.ts';
import { nodeStateCommand } from '../../ports/commands.ts';
import type { DesiredSettings } from '../../ports/installed-settings.ts';
import type { LiveCluster, Observation, ReadTools } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { parseProperties } from '../waits/distribution-running.ts';
import { readMembers } from '../waits/etcd.ts';
import { createLiveCluster } from '../waits/live-cluster.ts';
import { conditionOf, findNode, isCordonedByMuster, isServer } from '../waits/node-conditions.ts';
import { registryPasswords } from './distribution-node.ts';
import { hasOtherAuthority } from './fetch-kubeconfig.ts';
import { connectApi } from './leave-cluster.ts';
import { tryPreviewReplicas } from './longhorn.ts';
import { resolveApiAddress } from './resolve-api-address.ts';
import { currentNodes, targetOf } from './steps.ts';

const PARALLEL_HOSTS = 50;
/** An API without quorum never responds. */
const API_MS = 30_000;

/**
 * Reads the state of all installed nodes: two commands per host, and a few requests to the API and etcd. Hosts and an API that
 * cannot be read are part of the result.
 * @param factsOf throws the error of a host that cannot be inspected.
 */
export async function readActualState(
  ctx: CallContext,
  tools: ReadTools,
  factsOf: (node: Node) => Promise<HostFacts>,
): Promise<ActualState> {
  // A missing secret is one error, and no problem of any host.
  await tools.readSecrets(ctx);
  const installed = tools.desired.nodes.filter(({ status }) => isOccupied(status));
  const hosts = await mapLimited(installed, PARALLEL_HOSTS, async (node) => ({
    node,
    host: await readHost(ctx, node, tools, factsOf),
  }));
  const reachable = withoutHosts(
    tools,
    hosts.flatMap(({ node, host }) => (host.status === 'read' ? [] : [node])),
  );
  const [live, members] = await Promise.all([queryApi(ctx, reachable), readMembers(ctx, reachable)]);
  const leaving = live.isReachable ? installed.filter(({ reassignment }) => reassignment !== null) : [];
  // A node that only changes its role keeps its replicas.
  const evicted = leaving.filter((node) => desiredRoleOf(node) === null);
  const drains = await previewDrains(ctx, leaving, reachable, evicted);
  const registered = live.isReachable ? live.nodes : [];
  const states = await mapLimited(hosts, PARALLEL_HOSTS, async ({ node, host }) => {
    const isServing = live.isReachable && host.status === 'read' && host.isUnitActive;
    const state = {
      host,
      ...(isServing ? await queryTlsNames(ctx, node, tools) : { missingTlsNames: [] }),
      api: apiStateOf(findNode(registered, node)),
      drain: drains.get(node.hostname) ?? null,
    };
    return [node.id, state] as const;
  });
  // A leaving server is asked last, because it may resolve its own name to a loopback address.
  const readable = hosts.flatMap(({ node, host }) => (host.status === 'read' ? [node] : []));
  const resolver = leaving.some(({ role }) => role === 'server')
    ? (readable.find(({ reassignment }) => reassignment === null) ?? readable[0])
    : undefined;
  return {
    readAt: ctx.clock.now(),
    nodes: new Map(states),
    apiProblem: live.isReachable ? null : live.reason,
    registered: registered.map(({ name }) => name),
    members,
    ...(resolver !== undefined && { apiAddresses: await resolveApiAddress(ctx, resolver, tools) }),
  };
}

/** Plans the changes from an actual state, and finds what blocks them. */
export async function compareWithActual(
  ctx: CallContext,
  actual: ActualState,
  tools: ReadTools,
): Promise<Observation> {
  const {
    cluster,
    nodes,
    limit,
    restart,
    quorumOverride,
    removeMembers,
    drain,
    unwiped = [],
    mayCreateCluster,
  } = tools.desired;
  const input = {
    cluster,
    nodes,
    actual,
    limit,
    restart,
    quorumOverride,
    removeMembers,
    unwiped,
    force: drain?.force === true,
  };
  const difference = planChanges(input);
  const unread = nodes.filter(({ id }) => (actual.nodes.get(id)?.host.status ?? 'read') !== 'read');
  const live = actual.apiProblem === null ? await queryApi(ctx, withoutHosts(tools, unread)) : null;
  const isReplaced =
    live?.isReachable === true &&
    mayCreateCluster !== true &&
    (await hasOtherAuthority(ctx, live.via, tools));
  const findings = isReplaced
    ? [replacedCluster(cluster, live.via.hostname)]
    : checkChanges(input, difference);
  return { actual, changes: difference.changes, findings };
}

/** A host that could not be read is not tried again: it would cost another timeout, or another rejected password. */
function withoutHosts(tools: ReadTools, unread: readonly Node[]): ReadTools {
  if (unread.every(({ id }) => isSkipped(tools.desired, id))) return tools;
  const skippedHosts = new Set([...(tools.desired.skippedHosts ?? []), ...unread.map(({ id }) => id)]);
  const desired = { ...tools.desired, skippedHosts };
  return { ...tools, desired, liveCluster: createLiveCluster({ ...tools, desired }) };
}

async function readHost(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
  factsOf: (node: Node) => Promise<HostFacts>,
): Promise<NodeState['host']> {
  let facts: HostFacts | null = null;
  try {
    facts = await factsOf(node);
    const settings = await readSettings(ctx, { ...node, facts }, tools);
    const found = facts.installed.find(
      ({ distribution }) => distribution === tools.desired.cluster.distribution,
    );
    // A host with a new disk has nothing to compare.
    return { ...settings, facts, ...((found?.version ?? null) === null && { differences: [] }) };
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    // Only the message is used, because the detail may quote the files.
    const isDown = isUnreachable(error) || hasChangedKey(error, node.hostname);
    return { status: facts !== null ? 'unreadable' : isDown ? 'down' : 'unknown', reason: error.message };
  }
}

/** Reads everything about an installed node except its facts, with one command. */
export async function readSettings(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
): Promise<Omit<HostState, 'facts'>> {
  return readAndCompare(ctx, node, tools, await tools.readSecrets(ctx));
}

/** Like {@link readSettings}, but needs no secrets, so a rollback works without them. */
export function readService(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
): Promise<Omit<HostState, 'facts' | 'differences'>> {
  return readAndCompare(ctx, node, tools, undefined);
}

async function readAndCompare(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
  secrets: SecretValues | undefined,
): Promise<Omit<HostState, 'facts'>> {
  const { cluster } = tools.desired;
  const { units, configFile, registriesFile } = traitsOf(cluster.distribution);
  const unit = units[node.role ?? 'agent'];
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const named = requiredFiles(cluster, node).map(({ path }) => path);
  const managed = managedFiles(cluster, node);
  const readAtStart = managed.flatMap(({ path, setting }) =>
    setting.startsWith('files.manifests/') ? [] : [path],
  );
  const command = nodeStateCommand({
    unit: `${unit}.service`,
    certificate: dataPathsOf(cluster.distribution, cluster.dataDir).kubeletCertificate,
    prepared: sysctlFile,
    config: configFile,
    registries: registriesFile,
    list: fileListPath(cluster.distribution),
    managed: [proxyPath(cluster, node), ...managed.map(({ path }) => path)],
    watched: [...environmentFiles(unit), ...named, ...readAtStart],
  });
  const { stdout } = await runner.read(ctx, command);
  const [state = '', changed = '', forwarding = '', hostsFile = '', certificate = '', ...configuration] =
    stdout.split('\0');
  const properties = parseProperties(state);
  const files = changed.split('\n');
  return {
    status: 'read',
    isUnitActive: properties.get('ActiveState') === 'active',
    invocationId: properties.get('InvocationID') ?? '',
    startedAt: Number(properties.get('Started') ?? 0) * 1000,
    // The service ignores other files in its drop-in directory, such as an editor's backup.
    changedFiles: files.filter((path) =>
      path.startsWith(configFile) ? /\.ya?ml$/.test(path) : path.startsWith('/'),
    ),
    missingFiles: named.filter((path) => files.includes(`missing ${path}`)),
    isPrepared: forwarding.trim() === '1',
    hostsFile,
    certificateExpiresAt: expiryOf(certificate),
    ...tools.installedSettings.compare(configuration.join(''), desiredSettingsOf(node, tools, secrets)),
  };
}

/** The EnvironmentFile entries of the units of RKE2 and K3s. */
function environmentFiles(unit: string): readonly string[] {
  return [
    `/etc/default/${unit}`,
    `/etc/sysconfig/${unit}`,
    `/etc/systemd/system/${unit}.service.env`,
    `/usr/local/lib/systemd/system/${unit}.env`,
  ];
}

function expiryOf(pem: string): string | null {
  try {
    return new X509Certificate(pem).validToDate.toISOString();
  } catch {
    // A node that has not started yet has no certificate.
    return null;
  }
}

export function desiredSettingsOf(
  node: Node,
  tools: ReadTools,
  secrets: SecretValues | undefined,
): DesiredSettings {
  const { cluster } = tools.desired;
  const nodes = currentNodes(tools);
  const unavailable = new Set(
    nodes.flatMap(({ id, role }) =>
      role === 'server' && (isSkipped(tools.desired, id) || tools.nodeById(id).status !== 'active')
        ? [id]
        : [],
    ),
  );
  return {
    cluster,
    node,
    nodes,
    unavailable,
    secrets,
    registryPasswords: secrets === undefined ? {} : knownPasswords(tools, secrets),
    earlier: tools.earlierSettings,
  };
}

/** A laptop without the vault key cannot compare passwords. It cannot start a run either. */
function knownPasswords(tools: ReadTools, secrets: SecretValues): Readonly<Record<string, string>> {
  try {
    return registryPasswords(tools, secrets);
  } catch (error) {
    if (error instanceof MusterError && error.code === 'secret-sealed') return {};
    throw error;
  }
}

async function queryApi(ctx: CallContext, { liveCluster }: ReadTools): Promise<LiveCluster> {
  try {
    const limit = { ms: API_MS, what: 'Querying the Kubernetes API' };
    return await withDeadline(ctx, limit, (limited) => liveCluster(limited));
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code !== 'deadline') throw error;
    return { isReachable: false, reason: error.message };
  }
}

/** The desired TLS names that a server's API certificate is not valid for. Always empty for an agent. */
export async function missingTlsNames(
  ctx: CallContext,
  node: Node,
  { desired, clusterAccess }: ReadTools,
): Promise<readonly string[]> {
  const { cluster } = desired;
  const names = [cluster.apiAddress ?? [], cluster.tlsSans].flat();
  if (node.role !== 'server' || names.length === 0) return [];
  return clusterAccess.namesMissingFromCertificate(ctx, { server: targetOf(desired, node), cluster, names });
}

async function queryTlsNames(
  ctx: CallContext,
  node: Node,
  tools: ReadTools,
): Promise<Pick<NodeState, 'missingTlsNames' | 'certificateProblem'>> {
  try {
    const limit = { ms: API_MS, what: `Reading the API certificate of ${node.hostname}` };
    return {
      missingTlsNames: await withDeadline(ctx, limit, (limited) => missingTlsNames(limited, node, tools)),
    };
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    return { missingTlsNames: [], certificateProblem: error.message };
  }
}

function apiStateOf(node: ClusterNode | undefined): ApiState | null {
  if (node === undefined) return null;
  return {
    labels: node.labels,
    taints: node.taints,
    ready: conditionOf(node, 'Ready')?.status ?? 'False',
    isServer: isServer(node),
    runningVersion: node.kubeletVersion,
    isCordoned: node.unschedulable,
    isCordonedByMuster: isCordonedByMuster(node),
  };
}

/** By node name. @param evicted those of the nodes whose Longhorn replicas are moved first. */
export async function previewDrains(
  ctx: CallContext,
  nodes: readonly Node[],
  tools: ReadTools,
  evicted: readonly Node[] = [],
): Promise<ReadonlyMap<string, DrainPreview>> {
  if (nodes.length === 0) return new Map();
  return withDeadline(ctx, { ms: API_MS, what: 'Listing the workloads' }, async (limited) => {
    const api = await connectApi(limited, tools);
    const [budgets, volumes, longhorn] = await Promise.all([
      api.budgets(limited),
      api.localVolumes(limited),
      tryPreviewReplicas(limited, nodes, tools, evicted),
    ]);
    const previews = await mapLimited(nodes, PARALLEL_HOSTS, async ({ hostname: nodeName }) => {
      const pods = await api.pods(limited, { nodeName });
      const preview = previewDrain(nodeName, { pods, budgets, volumes });
      const { losses = [], degraded = [], moves = [] } = longhorn.get(nodeName) ?? {};
      return [nodeName, { ...preview, losses: [...preview.losses, ...losses], degraded, moves }] as const;
    });
    return new Map(previews);
  });
}
