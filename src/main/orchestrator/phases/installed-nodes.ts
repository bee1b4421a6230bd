import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import {
  checkInstalledVersion,
  checkSettings,
  isInstalled,
  unknownSettings,
  unreadableSettings,
} from '../../../shared/rules/preflight/installed.ts';
import { replacedCluster } from '../../../shared/rules/preflight/membership.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { ClusterNode } from '../../ports/cluster-api.ts';
import { configurationCommand } from '../../ports/commands.ts';
import type { LiveCluster, ReadTools } from '../engine/phase.ts';
import { conditionOf, findNode } from '../waits/node-conditions.ts';
import { registryPasswords } from './distribution-node.ts';
import { hasOtherAuthority } from './fetch-kubeconfig.ts';
import { targetOf } from './steps.ts';

const PARALLEL_HOSTS = 20;
/** An API without quorum never responds. */
const API_MS = 30_000;

export type CompareTools = Pick<
  ReadTools,
  'desired' | 'hosts' | 'liveCluster' | 'vault' | 'compareSettings' | 'clusterAccess' | 'portableKubeconfig'
>;

/**
 * Compares installed nodes with the site file: certificate authority, version, configuration files, labels and taints. Muster
 * cannot change these yet, so each difference blocks the run. A node whose install never finished may still get other settings.
 * @param nodes the reachable nodes, with current facts.
 */
export async function checkInstalledNodes(
  ctx: CallContext,
  nodes: readonly Node[],
  tools: CompareTools,
): Promise<readonly Finding[]> {
  const { cluster } = tools.desired;
  const candidates = nodes.filter((node) => hasDistribution(node, cluster));
  if (candidates.length === 0) return [];
  const live = await queryApi(ctx, tools);
  if (
    live.isReachable &&
    tools.desired.mayCreateCluster !== true &&
    (await hasOtherAuthority(ctx, live.via, tools))
  )
    return [replacedCluster(cluster, live.via.hostname)];
  const known = new Map(
    candidates.map((node) => [node.id, live.isReachable ? findNode(live.nodes, node) : undefined]),
  );
  const versions = candidates.flatMap(
    (node) => checkInstalledVersion(node, cluster, known.get(node.id)?.kubeletVersion || null) ?? [],
  );
  const installed = candidates.filter((node) => isInstalled(node, cluster) || isReady(known.get(node.id)));
  const passwords = installed.length === 0 ? {} : knownPasswords(tools);
  const settings = await mapLimited(installed, PARALLEL_HOSTS, async (node) => {
    const configuration = await readConfiguration(ctx, node, tools);
    if (configuration instanceof MusterError) return [unreadableSettings(node, configuration.message)];
    const live = known.get(node.id) ?? null;
    const compared = { node, configuration, live, registryPasswords: passwords };
    return checkSettings(node, cluster, tools.compareSettings(compared));
  });
  const unknown = live.isReachable || installed.length === 0 ? [] : [unknownSettings(cluster, live.reason)];
  return [...versions, ...settings.flat(), ...unknown];
}

/** A host with a new disk has nothing to compare. */
function hasDistribution({ status, facts }: Node, { distribution }: Cluster): boolean {
  const found = facts?.installed.find((each) => each.distribution === distribution);
  return status !== 'pending' && status !== 'removed' && found !== undefined && found.version !== null;
}

function isReady(node: ClusterNode | undefined): boolean {
  return node !== undefined && conditionOf(node, 'Ready')?.status === 'True';
}

async function queryApi(ctx: CallContext, { liveCluster }: CompareTools): Promise<LiveCluster> {
  try {
    const limit = { ms: API_MS, what: 'Querying the Kubernetes API' };
    return await withDeadline(ctx, limit, (limited) => liveCluster(limited));
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code !== 'deadline') throw error;
    return { isReachable: false, reason: error.message };
  }
}

/** A laptop without the vault key cannot compare passwords. It cannot start an install either. */
function knownPasswords(tools: CompareTools): Readonly<Record<string, string>> {
  try {
    return registryPasswords(tools).registryPasswords ?? {};
  } catch (error) {
    if (error instanceof MusterError && error.code === 'secret-sealed') return {};
    throw error;
  }
}

/** @returns the files, or the error if they cannot be read. Show only its message: the detail may quote the files. */
async function readConfiguration(
  ctx: CallContext,
  node: Node,
  { desired, hosts }: CompareTools,
): Promise<string | MusterError> {
  const { configFile, registriesFile } = traitsOf(desired.cluster.distribution);
  try {
    const runner = await hosts.reader(ctx, targetOf(desired, node));
    const paths = [configFile, `${configFile}.d`, registriesFile];
    return (await runner.read(ctx, configurationCommand(paths))).stdout;
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code === 'host-key-changed') throw error;
    return error;
  }
}
