import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/distributions.ts';
import {
  isInstalled,
  judgeInstalledVersion,
  judgeSettings,
  unknownSettings,
  unreadableSettings,
} from '../../../shared/rules/preflight/installed.ts';
import { replacedCluster } from '../../../shared/rules/preflight/membership.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/limited.ts';
import type { ClusterNode } from '../../ports/cluster-api.ts';
import { configurationCommand } from '../../ports/commands.ts';
import type { LiveCluster, ReadTools } from '../engine/phase.ts';
import { conditionOf, findNode } from '../waits/node-conditions.ts';
import { registryPasswords } from './distribution-node.ts';
import { hasOtherAuthority } from './fetch-kubeconfig.ts';
import { targetOf } from './steps.ts';

/** Hosts looked at at once. */
const PARALLEL_HOSTS = 20;
/** An API without quorum keeps one waiting; what it would say is unknown then. Milliseconds. */
const API_MS = 30_000;

/** What comparing takes. */
export type CompareTools = Pick<
  ReadTools,
  'desired' | 'hosts' | 'liveCluster' | 'vault' | 'compareSettings' | 'clusterAccess' | 'portableKubeconfig'
>;

/**
 * Compares nodes that are installed with the site file: certificate authority, version, configuration files, labels and taints. Muster cannot change any of them yet,
 * so each difference blocks before anything is touched. A node whose install was never finished may still get other settings.
 * @param nodes those whose host was reached, with the facts of now.
 */
export async function judgeInstalledNodes(
  ctx: CallContext,
  nodes: readonly Node[],
  tools: CompareTools,
): Promise<readonly Finding[]> {
  const { cluster } = tools.desired;
  const begun = nodes.filter((node) => hasDistribution(node, cluster));
  if (begun.length === 0) return [];
  const live = await askApi(ctx, tools);
  if (
    live.isReachable &&
    tools.desired.mayCreateCluster !== true &&
    (await hasOtherAuthority(ctx, live.via, tools))
  )
    return [replacedCluster(cluster, live.via.hostname)];
  const known = new Map(
    begun.map((node) => [node.id, live.isReachable ? findNode(live.nodes, node) : undefined]),
  );
  const versions = begun.flatMap(
    (node) => judgeInstalledVersion(node, cluster, known.get(node.id)?.kubeletVersion || null) ?? [],
  );
  const installed = begun.filter((node) => isInstalled(node, cluster) || isReady(known.get(node.id)));
  const passwords = installed.length === 0 ? {} : knownPasswords(tools);
  const settings = await mapLimited(installed, PARALLEL_HOSTS, async (node) => {
    const configuration = await readConfiguration(ctx, node, tools);
    if (configuration instanceof MusterError) return [unreadableSettings(node, configuration.message)];
    const live = known.get(node.id) ?? null;
    const compared = { node, configuration, live, registryPasswords: passwords };
    return judgeSettings(node, cluster, tools.compareSettings(compared));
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

async function askApi(ctx: CallContext, { liveCluster }: CompareTools): Promise<LiveCluster> {
  try {
    const limit = { ms: API_MS, what: 'Asking the Kubernetes API' };
    return await withDeadline(ctx, limit, (limited) => liveCluster(limited));
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code !== 'deadline') throw error;
    return { isReachable: false, reason: error.message };
  }
}

/** A laptop without the key cannot compare passwords; an install there does not begin at all. */
function knownPasswords(tools: CompareTools): Readonly<Record<string, string>> {
  try {
    return registryPasswords(tools).registryPasswords ?? {};
  } catch (error) {
    if (error instanceof MusterError && error.code === 'secret-sealed') return {};
    throw error;
  }
}

/** @returns the error of a host whose files cannot be read. Its detail may quote them, so only its message may be shown. */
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
