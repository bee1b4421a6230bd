import { abandonedHosts } from '../../use-cases/cleanups.ts';
import type { StartRequest } from '../../use-cases/runs.ts';
import { clusterNamed } from '../../use-cases/sites.ts';
import type { CommandContext } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { followRun } from '../follow-run.ts';
import { tellEnd } from '../output/run-end.ts';

export interface DownArguments {
  readonly cluster: string | null;
  /** The cluster's name, typed on the command line instead of at the question. */
  readonly yes: string | null;
  readonly wishes: NonNullable<StartRequest['wishes']>;
  readonly without: readonly string[];
}

/** `muster down`: uninstalls a cluster. There is no way back, so its name has to be typed. */
export async function down(command: CommandContext, args: DownArguments): Promise<ExitCode> {
  const { app } = command;
  const { wishes, without } = args;
  const cluster = clusterNamed(app.deps, args.cluster);
  const all = app.deps.stores.nodes.ofCluster(cluster.id);
  const nodes = all.filter(({ hostname }) => !without.includes(hostname));
  const earlier = abandonedHosts(app.deps, cluster.id);
  command.say(
    `This uninstalls ${cluster.distribution} from ${nodes.length} hosts and deletes the data of cluster ${cluster.name}:`,
    ...nodes.map(
      (node) =>
        `  ${node.hostname}  ${node.role ?? ''}  ${node.internalIp}${node.status === 'pending' ? '  not installed from this laptop: check its address' : ''}`,
    ),
    ...earlier.map(({ hostname }) => `  ${hostname}  skipped by an earlier run; cleaned now if it answers`),
    ...(without.length === 0
      ? []
      : [
          `Skipped: ${without.join(', ')}. Nothing is removed from these hosts. If they are still up, their part of the cluster keeps running.`,
        ]),
    `This includes etcd and local volumes in ${cluster.dataDir}. To list every path first, run: muster down ${cluster.name} --dry-run`,
    'It cannot be undone.',
  );
  if (!(await confirmName(command, { clusterName: cluster.name, yes: args.yes }))) return exitCodes.cancelled;
  const run = await followRun(command, { clusterId: cluster.id, operation: 'uninstall', wishes, without });
  return tellEnd(command, run);
}
