import type { ResumeChangeName } from '../../../shared/model/run.ts';
import { readResume, resumeRun } from '../../use-cases/resume.ts';
import type { CommandContext } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { follow } from '../follow-run.ts';
import { offerNewCluster } from '../offer-new-cluster.ts';
import { resumeJson, resumeLines } from '../output/resume.ts';
import { tellEnd, withoutLines } from '../output/run-end.ts';

export interface ResumeArguments {
  /** Id of a run or name of a cluster; null for the only one that can go on. */
  readonly what: string | null;
  readonly accept: readonly ResumeChangeName[];
  /** The cluster's name, typed on the command line instead of at the question. */
  readonly yes: string | null;
  readonly without: readonly string[];
  /** Name of the cluster, typed to create it although hosts that may run it are skipped. */
  readonly newCluster: string | null;
}

/** `muster resume`: says what it continues, where, and why that had stopped. An uninstall is confirmed again: whoever resumes may not remember it. */
export async function resume(command: CommandContext, args: ResumeArguments): Promise<ExitCode> {
  const { app, ctx } = command;
  const { what, accept, without } = args;
  const newCluster = args.newCluster ?? undefined;
  const offer = await readResume(ctx, app.deps, { what, accept, without, newCluster, shown: null });
  const { skippedHosts, nodes } = offer.reading.desired;
  const skipped = nodes.filter(({ id }) => skippedHosts?.has(id)).map(({ hostname }) => hostname);
  command.say(...resumeLines(offer), ...withoutLines(skipped), '');
  command.json(resumeJson(offer));
  const { run, state, uninstalls } = offer;
  const { clusterName } = run.plan;
  if (uninstalls !== null) {
    const besides = `This run uninstalls cluster ${clusterName}.`;
    if (!(await confirmName(command, { clusterName, yes: args.yes, besides }))) return exitCodes.cancelled;
  }
  const followed = await follow(command, (working) => resumeRun(working, app.deps, offer), state);
  return tellEnd(command, await offerNewCluster(command, followed));
}
