import type { Cleanup, SavedCleanup } from '../model/cleanup.ts';
import type { Cluster } from '../model/cluster.ts';
import type { Node } from '../model/node.ts';
import type { Run } from '../model/run.ts';
import { traitsOf } from './distributions.ts';

/** Where a cleanup is left; null for what is not in the database any more. */
export interface CleanupPlace {
  readonly node: Pick<Node, 'role'> | null;
  readonly cluster: Pick<Cluster, 'distribution' | 'installStage'> | null;
  readonly run: Pick<Run, 'status'> | null;
}

/** A saved cleanup with the command that cleans the host now. Pure. */
export function withCommand(saved: SavedCleanup, place: CleanupPlace): Cleanup {
  return { ...saved, command: commandFor(saved, place) };
}

function commandFor(
  { operation, hostname, clusterName, runId }: SavedCleanup,
  { node, cluster, run }: CleanupPlace,
): string {
  // After a partial rollback, the command without a limit would roll back the rest of the run too.
  if (operation === 'rollback')
    return `muster rollback ${runId}${run?.status === 'rolled-back' ? '' : ' --only-failed'}`;
  // Once the cluster is installed again, `muster down` would remove the new one.
  if (cluster === null || cluster.installStage === 'none') return `muster down ${clusterName}`;
  const script = traitsOf(cluster.distribution).uninstallScripts[node?.role ?? 'agent'];
  return `ssh ${hostname} sudo ${script} # deletes the whole data directory`;
}

/** What is left to clean up on a host, and how. */
export function cleanupWords({
  hostname,
  clusterName,
  remains,
  command,
}: Cleanup): readonly [string, string] {
  return [
    `${hostname} still has ${remains} of cluster ${clusterName}.`,
    `When it answers again, run: ${command}`,
  ];
}

/** The same in one line. */
export function cleanupText(cleanup: Cleanup): string {
  return cleanupWords(cleanup).join(' ');
}
