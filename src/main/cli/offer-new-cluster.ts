import { NEW_CLUSTER_RULE } from '../../shared/rules/preflight/membership.ts';
import { readResume, resumeRun } from '../use-cases/resume.ts';
import type { CommandContext } from './command-context.ts';
import { type FollowedRun, follow } from './follow-run.ts';

/**
 * Asks for the cluster's name where a run stopped only because a host that cannot be asked may run the cluster already. Continues the run once
 * the name is typed; without a terminal, the finding names the option.
 */
export async function offerNewCluster(command: CommandContext, run: FollowedRun): Promise<FollowedRun> {
  const { app, ctx, terminal, options, say } = command;
  const { runId, plan } = run.started;
  if (run.status !== 'stopped' || !terminal.interactive || options.json) return run;
  const blocking = app.deps.stores.findings.ofRun(runId).filter(({ severity }) => severity === 'block');
  const [finding] = blocking;
  if (blocking.length !== 1 || finding?.rule !== NEW_CLUSTER_RULE) return run;
  say('', `${finding.fact}.`, finding.why);
  const newCluster = await terminal.ask(
    'If it does not exist, type its name to create it. Press Enter to stop: ',
  );
  if (newCluster.trim() !== plan.clusterName) return run;
  const offer = await readResume(ctx, app.deps, { what: runId, accept: [], newCluster, shown: null });
  return follow(command, (working) => resumeRun(working, app.deps, offer), offer.state);
}
