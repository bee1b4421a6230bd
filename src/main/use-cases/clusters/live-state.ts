import { X509Certificate } from 'node:crypto';
import { type Cluster, isReadOnly } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import {
  type ClusterState,
  knownValue,
  type LiveCertificate,
  type LiveNode,
  type LiveState,
  type Reading,
  type RuntimeState,
} from '../../../shared/model/live-state.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { liveText } from '../../../shared/words/live-state.ts';
import { readClusterState, tryReading } from '../../orchestrator/phases/cluster-state.ts';
import { readUsage } from '../../orchestrator/phases/node-usage.ts';
import { memberNameOf, membersOf } from '../../orchestrator/waits/etcd.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { certificatesCommand } from '../../ports/commands.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { AppDeps } from '../deps.ts';
import { hostTarget } from '../hosts/host-targets.ts';
import { targetSourcesOf } from './desired.ts';

type LiveDeps = Pick<AppDeps, 'stores' | 'hosts' | 'clusterAccess' | 'vault' | 'clock'>;

const LOGIN_MS = 30_000;
/** The user may have to read a fingerprint at the host's console. */
const PROMPTING_LOGIN_MS = 60 * 60_000;
/** The API and etcd respond at once, or never if there is no quorum. */
const REQUEST_MS = 10_000;

/** An installed node. Each host gets one login attempt, because rejected passwords can lock the account. */
interface Host {
  readonly node: Node;
  readonly login: Promise<Reading<HostTarget>>;
}

interface Sources {
  readonly deps: LiveDeps;
  readonly cluster: Cluster;
  readonly servers: readonly Host[];
}

/**
 * Reads a cluster now, and changes nothing. Every request has a time limit, and a part that fails is returned with its reason.
 * @throws MusterError `not-found` for an unknown cluster.
 */
export async function readLiveState(
  ctx: CallContext,
  deps: LiveDeps,
  clusterId: ClusterId,
): Promise<LiveState> {
  const cluster = deps.stores.clusters.byId(clusterId);
  if (cluster === null)
    throw new MusterError('not-found', 'This cluster is no longer saved.', {
      fix: 'Choose another cluster in the fleet.',
    });
  const saved = deps.stores.nodes.ofCluster(clusterId).filter(({ status }) => status !== 'removed');
  const targetSources = targetSourcesOf(deps, cluster.siteId);
  const installed = saved.filter(({ status }) => isOccupied(status));
  // Servers connect first, because only a few handshakes run at once.
  const hosts = installed
    // Agents are needed only for their certificates, which is not worth thousands of logins a minute.
    .filter(({ role }) => role === 'server' || ctx.isBackground !== true)
    .toSorted((one, other) => Number(other.role === 'server') - Number(one.role === 'server'))
    .map((node) => ({ node, login: logIn(ctx, deps, node, () => hostTarget(node, targetSources)) }));
  const sources = { deps, cluster, servers: hosts.filter(({ node }) => node.role === 'server') };
  const [state, etcd, certificates] = await Promise.all([
    readApi(ctx, sources),
    readEtcd(ctx, sources),
    Promise.all(hosts.map((host) => readCertificates(ctx, sources, host))),
  ]);
  const names = knownValue(state.nodes)?.map(({ name }) => name);
  const absent = installed.filter(({ hostname }) => names?.includes(hostname) === false);
  const states: readonly (readonly [string, RuntimeState])[] = [
    ...(knownValue(state.nodes) ?? []).map(
      (node) => [node.name, runtimeStateOf(node, deps.clock.now())] as const,
    ),
    ...absent.map(
      ({ hostname, status }) => [hostname, status === 'installing' ? 'registering' : 'missing'] as const,
    ),
  ];
  return {
    readAt: isoNow(deps.clock),
    ...state,
    runtimeStates: Object.fromEntries(states),
    missingNodes: states.flatMap(([name, runtimeState]) => (runtimeState === 'missing' ? [name] : [])),
    unsavedNodes: names?.filter((name) => !saved.some(({ hostname }) => hostname === name)) ?? [],
    etcd: etcd.status === 'unknown' && hasOtherDatastore(state) ? { status: 'read', value: [] } : etcd,
    certificates,
  };
}

/** A new node is NotReady until its pod network is up. */
const REGISTERING_MS = 10 * 60_000;

function runtimeStateOf({ isReady, conditions, createdAt }: LiveNode, now: number): RuntimeState {
  if (isReady) return 'active';
  const isSilent = conditions.some(({ type, status }) => type === 'Ready' && status === 'Unknown');
  return !isSilent && Math.abs(now - Date.parse(createdAt)) < REGISTERING_MS ? 'registering' : 'unavailable';
}

/** All prompts appear here, so that they do not count towards the time limit of a request. */
function logIn(ctx: CallContext, { hosts, vault }: LiveDeps, node: Node, targetOf: () => HostTarget) {
  const ms = ctx.isUnattended === true ? LOGIN_MS : PROMPTING_LOGIN_MS;
  return tryReading(ctx, { ms, what: `Connecting to ${node.hostname}` }, async (limited) => {
    const target = targetOf();
    await hosts.reader(limited, target);
    const { id, sudoPassword } = target.credential;
    if (sudoPassword !== undefined)
      await vault.resolve(limited, sudoPassword, { kind: 'credential-sudo', id });
    return target;
  });
}

async function askHost<T>(
  ctx: CallContext,
  { node, login }: Host,
  action: string,
  work: (ctx: CallContext, target: HostTarget) => Promise<T>,
): Promise<Reading<T>> {
  const target = await login;
  if (target.status === 'unknown') return target;
  const limit = { ms: REQUEST_MS, what: `${action} on ${node.hostname}` };
  return tryReading(ctx, limit, (limited) => work(limited, target.value));
}

/** The API of the first server that answers over SSH. */
async function reachApi(ctx: CallContext, { deps, cluster, servers }: Sources): Promise<Reading<ClusterApi>> {
  const attempts = servers.map((server) =>
    askHost(ctx, server, 'Querying the Kubernetes API', async (limited, target) => {
      const api = await deps.clusterAccess.connect(limited, target, cluster);
      // The session may be cached, and a server without etcd still answers requests that need no data.
      await api.send(limited, 'GET', '/api/v1/namespaces/kube-system');
      return api;
    }),
  );
  const all = Promise.all(attempts).then(
    (results) => results.find(({ status }) => status === 'read') ?? noAnswer(results),
  );
  return Promise.race(attempts.map(async (one) => ((await one).status === 'read' ? one : all)).concat(all));
}

/** A cluster that was adopted from a kubeconfig may have no logins. */
async function reachDirectly(
  ctx: CallContext,
  { deps, cluster }: Sources,
  overSsh: Reading<never>,
): Promise<Reading<ClusterApi>> {
  const ms = ctx.isUnattended === true ? LOGIN_MS : PROMPTING_LOGIN_MS;
  const api = await tryReading(ctx, { ms, what: 'Connecting with the saved kubeconfig' }, async (limited) => {
    await deps.vault.requireKey(limited);
    const kubeconfig = deps.vault.open({ kind: 'cluster-kubeconfig', id: cluster.id });
    if (kubeconfig === null) throw new MusterError('not-found', 'No kubeconfig is saved.');
    return deps.clusterAccess.connectDirectly(limited, kubeconfig);
  });
  return api.status === 'read' ? api : noAnswer([api, overSsh]);
}

function noAnswer(results: readonly Reading<unknown>[]): Reading<never> {
  const reasons = new Set(results.flatMap((result) => (result.status === 'unknown' ? [result.reason] : [])));
  return { status: 'unknown', reason: reasons.size === 0 ? liveText.noServer : [...reasons].join(' ') };
}

async function readApi(ctx: CallContext, sources: Sources): Promise<ClusterState & Pick<LiveState, 'usage'>> {
  const overSsh = await reachApi(ctx, sources);
  const api =
    overSsh.status === 'unknown' && isReadOnly(sources.cluster)
      ? await reachDirectly(ctx, sources, overSsh)
      : overSsh;
  if (api.status === 'unknown') return { nodes: api, capacity: api, workloads: api, usage: [] };
  const state = await readClusterState(ctx, api.value);
  // Usage takes one request per node, and only the dialog shows it.
  if (ctx.isBackground === true) return { ...state, usage: [] };
  return { ...state, usage: await readUsage(ctx, api.value, knownValue(state.nodes) ?? []) };
}

/** Servers with embedded etcd have this label (K3s docs: embedded etcd). Without a listed server, the labels prove nothing. */
function hasOtherDatastore({ nodes }: ClusterState): boolean {
  const servers = knownValue(nodes)?.filter(({ role }) => role === 'server') ?? [];
  return servers.length > 0 && !servers.some(({ labels }) => 'node-role.kubernetes.io/etcd' in labels);
}

/** Asks every server, because only a member's own answer shows that it is healthy. */
async function readEtcd(ctx: CallContext, { deps, cluster, servers }: Sources): Promise<LiveState['etcd']> {
  const answers = await Promise.all(
    servers.map(async (server) => ({
      node: server.node,
      answer: await askHost(ctx, server, 'Querying etcd', async (limited, target) => ({
        members: await deps.clusterAccess.etcdMembers(limited, target, cluster),
        leaderId: await deps.clusterAccess.etcdLeader(limited, target, cluster),
      })),
    })),
  );
  // A server that lost its data and created an empty cluster lists only itself.
  const [longest] = answers
    .flatMap(({ answer }) => knownValue(answer) ?? [])
    .toSorted((one, other) => other.members.length - one.members.length);
  if (longest === undefined) return noAnswer(answers.map(({ answer }) => answer));
  const value = longest.members.map((member) => {
    const own = answers.find(({ node }) => membersOf([member], node).length > 0)?.answer;
    const isListed = own?.status === 'read' && own.value.members.some(({ id }) => id === member.id);
    const problem = own?.status === 'unknown' ? own.reason : liveText.noServerForMember;
    return {
      name: oneLine(memberNameOf(member)),
      isLearner: member.isLearner,
      isLeader: longest.leaderId === null ? null : longest.leaderId === member.id,
      problem: isListed ? null : problem,
    };
  });
  return { status: 'read', value };
}

async function readCertificates(ctx: CallContext, { deps, cluster }: Sources, host: Host) {
  const files = await askHost(ctx, host, 'Reading the certificates', async (limited, target) => {
    const runner = await deps.hosts.reader(limited, target);
    const { stdout } = await runner.read(limited, certificatesCommand(cluster.dataDir));
    const found = stdout.split('\0').flatMap(parseCertificate);
    if (found.length === 0)
      throw new MusterError('not-found', `${target.name} has no certificates in ${cluster.dataDir}.`);
    return found.toSorted((one, other) => one.expiresAt.localeCompare(other.expiresAt));
  });
  return { node: host.node.hostname, files };
}

function parseCertificate(section: string): readonly LiveCertificate[] {
  const [file = '', ...pem] = section.split('\n');
  try {
    return [
      { file: oneLine(file), expiresAt: new X509Certificate(pem.join('\n')).validToDate.toISOString() },
    ];
  } catch {
    // The service may be writing the file.
    return [];
  }
}
