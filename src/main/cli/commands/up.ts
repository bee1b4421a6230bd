import type { StartRequest } from '../../use-cases/runs.ts';
import type { CommandContext } from '../command-context.ts';
import type { ExitCode } from '../exit-codes.ts';
import { followRun } from '../follow-run.ts';
import { offerNewCluster } from '../offer-new-cluster.ts';
import { tellEnd, withoutLines } from '../output/run-end.ts';
import { clusterFromSiteFile, type SiteArgument } from '../site-argument.ts';

export interface UpArguments extends SiteArgument {
  readonly wishes: NonNullable<StartRequest['wishes']>;
  readonly limit: StartRequest['limit'];
  readonly without: readonly string[];
  /** Name of the cluster, typed to create it although hosts that may run it are skipped. */
  readonly newCluster: string | null;
}

/** What the options ask of the run. */
export function runOptionsOf({
  wishes,
  limit,
  without,
  newCluster,
}: UpArguments): Pick<StartRequest, 'wishes' | 'limit' | 'without' | 'newCluster'> {
  return { wishes, limit, without, ...(newCluster !== null && { newCluster }) };
}

/** `muster up`: installs what a site file describes; on a finished cluster it looks, changes nothing and says so. */
export async function up(command: CommandContext, args: UpArguments): Promise<ExitCode> {
  const cluster = await clusterFromSiteFile(command, args);
  command.say(`Cluster ${cluster.name}: ${cluster.distribution} ${cluster.version}`);
  command.say(...withoutLines(args.without));
  const run = await followRun(command, {
    clusterId: cluster.id,
    operation: 'install',
    ...runOptionsOf(args),
  });
  return tellEnd(command, await offerNewCluster(command, run));
}
