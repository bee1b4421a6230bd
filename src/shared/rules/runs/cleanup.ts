import type { Cluster } from '../../model/cluster.ts';
import { commandStep } from '../../model/fix.ts';
import type { Cleanup, Run, SavedCleanup } from '../../model/run.ts';
import { type CommandAction, commandLine, describeFix } from '../../words/fixes.ts';

/** Each field is null if its row no longer exists in the database. */
export interface CleanupContext {
  readonly cluster: Pick<Cluster, 'installStage'> | null;
  readonly run: Pick<Run, 'status'> | null;
}

const purpose = 'When the host is reachable again';

/** Adds the command that cleans the host, based on the current state. */
export function withCommand(saved: SavedCleanup, { cluster, run }: CleanupContext): Cleanup {
  const { operation, hostname, clusterName, runId } = saved;
  const withAction = (step: CommandAction) => ({ ...saved, command: commandLine(step), fix: [step] });
  if (operation === 'rollback') {
    // After a partial rollback, the command without a limit would roll back the rest of the run too.
    const args = run?.status === 'rolled-back' ? [] : ['--only-failed'];
    return withAction({ action: 'rollback', target: runId, args, purpose });
  }
  // Once the cluster is installed again, `muster down` would remove the new one.
  if (cluster === null || cluster.installStage === 'none')
    return withAction(commandStep(purpose, 'down', clusterName));
  return withAction(commandStep(purpose, 'remove', hostname));
}

export function cleanupMessage({ hostname, clusterName, remains }: Cleanup): string {
  return `${hostname} still has ${remains} of cluster ${clusterName}.`;
}

/** The message and its fix in one line, for the CLI. */
export function cleanupText(cleanup: Cleanup): string {
  return `${cleanupMessage(cleanup)} ${describeFix(cleanup.fix, 'cli')}`;
}
