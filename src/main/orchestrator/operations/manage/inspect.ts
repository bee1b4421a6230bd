import { z } from 'zod';
import type { Cluster } from '../../../../shared/model/cluster.ts';
import { MusterError, toWireError } from '../../../../shared/model/error.ts';
import type { NodeRole } from '../../../../shared/model/node.ts';
import type { FoundNode } from '../../../../shared/rules/adopt/discover.ts';
import type { HostReading } from '../../../../shared/rules/adopt/node-settings.ts';
import {
  effectiveSettings,
  reportedSettings,
  valuesOf,
} from '../../../../shared/rules/adopt/node-settings.ts';
import { dataPathsOf, traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { clusterDataOf } from '../../../../shared/rules/cluster/existing-cluster.ts';
import { fileListPath } from '../../../../shared/rules/cluster/managed-files.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ClusterApi, ClusterNode } from '../../../ports/cluster-api.ts';
import { hostConfigurationCommand } from '../../../ports/commands.ts';
import type { HostTarget } from '../../../ports/host-target.ts';
import type { ReadTools } from '../../engine/phase.ts';

export interface HostRequest {
  readonly target: HostTarget;
  readonly distribution: Cluster['distribution'];
  readonly role: NodeRole;
}

/** Reads a node's facts and configuration. A host that cannot be read is a result. Changes nothing. */
export async function readHost(
  ctx: CallContext,
  { hosts, installedSettings, vault }: Pick<ReadTools, 'hosts' | 'installedSettings' | 'vault'>,
  { target, distribution, role }: HostRequest,
): Promise<HostReading> {
  const { units, configFile, registriesFile, defaultDataDir } = traitsOf(distribution);
  try {
    const facts = await hosts.facts(ctx, target);
    // A second attempt with a wrong password could lock the account.
    if (facts.sudoProblem !== undefined)
      throw new MusterError('sudo', facts.sudoProblem.message, { fix: facts.sudoProblem.fix });
    const runner = await hosts.reader(ctx, target);
    const read = async (dataDir: string) => {
      const command = hostConfigurationCommand({
        unit: `${units[role]}.service`,
        token: dataPathsOf(distribution, dataDir).serverToken,
        list: fileListPath(distribution),
        config: configFile,
        registries: registriesFile,
      });
      return installedSettings.readConfiguration((await runner.read(ctx, command)).stdout, distribution);
    };
    const guess = clusterDataOf(distribution, facts)?.directory ?? defaultDataDir;
    const first = await read(guess);
    // The facts do not know a data directory that is set in the unit.
    const [dataDir = guess] = valuesOf(effectiveSettings(distribution, first)['data-dir']);
    const configuration = dataDir === guess ? first : await read(dataDir);
    if (configuration.serverToken !== null) vault.protect(configuration.serverToken);
    return { status: 'read', facts, configuration };
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    // The detail may quote the files.
    const { detail: _detail, ...reason } = toWireError(error);
    return { status: 'unread', error: reason };
  }
}

export function foundNodeOf(
  { name, internalIp, kubeletVersion, labels, taints, annotations, conditions }: ClusterNode,
  distribution: Cluster['distribution'],
  host: HostReading | undefined,
): FoundNode {
  const isRead = host?.status === 'read' && host.configuration.problems.length === 0;
  return {
    name,
    internalIp: internalIp ?? '',
    serviceAddresses: [
      `${distribution}.io/internal-ip`,
      `${traitsOf(distribution).etcdAnnotationPrefix}/node-address`,
    ].flatMap((key) => annotations[key] ?? []),
    version: kubeletVersion,
    isReady: conditions.some(({ type, status }) => type === 'Ready' && status === 'True'),
    labels,
    taints,
    settings: isRead
      ? effectiveSettings(distribution, host.configuration)
      : reportedSettings(distribution, annotations),
  };
}

const planSchema = z.object({ metadata: z.object({ name: z.string() }) });

/** Empty if system-upgrade-controller is not installed, or the user may not list its Plans. */
export async function upgradePlans(ctx: CallContext, api: ClusterApi): Promise<readonly string[]> {
  const plans = await api
    .list(ctx, '/apis/upgrade.cattle.io/v1/plans', planSchema)
    .catch((error: unknown) => {
      if (error instanceof MusterError && error.detail?.startsWith('HTTP 403')) return null;
      throw error;
    });
  return (plans ?? []).map(({ metadata }) => metadata.name);
}
