import { type Command, InvalidArgumentError, Option } from 'commander';
import { type ResumeChangeName, resumeChangeNameSchema } from '../../../shared/model/run.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { confirmText, help, resumeText } from '../../../shared/words/cli.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { type ResumeOffer, readResume, resumeRun } from '../../use-cases/runs/resume.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { follow, offerNewCluster, printRunEnd, withoutLines } from '../follow-run.ts';
import { operationOptions, skipOption, withoutOption } from './operations.ts';

interface ResumeOptions {
  readonly accept: readonly ResumeChangeName[];
  readonly without: readonly string[];
  readonly skip: ReadonlyMap<string, string>;
  readonly newCluster?: string;
  readonly yes?: string;
}

export function addResumeCommand(program: Command, run: CommandRunner): void {
  program
    .command('resume [run|cluster]')
    .description(help.resume.command)
    .addOption(
      new Option('--accept <change>', help.resume.accept(resumeChangeNameSchema.options))
        .argParser(parseAccept)
        .default([]),
    )
    .option('--yes <name>', help.resume.yes)
    .addOption(withoutOption())
    .addOption(skipOption())
    .addOption(operationOptions['new-cluster']())
    .action((target: string | undefined, options: ResumeOptions) => {
      const { accept, without, skip, newCluster = null, yes = null } = options;
      return run((command) =>
        resume(command, { target: target ?? null, accept, without, skip, newCluster, yes }),
      );
    });
}

function parseAccept(value: string, before: readonly ResumeChangeName[]): readonly ResumeChangeName[] {
  const name = resumeChangeNameSchema.options.find((known) => known === value);
  if (name !== undefined) return [...before, name];
  throw new InvalidArgumentError(`Use one of: ${resumeChangeNameSchema.options.join(', ')}.`);
}

interface ResumeArguments {
  /** A run id or a cluster name; null if only one run can be resumed. */
  readonly target: string | null;
  readonly accept: readonly ResumeChangeName[];
  /** The value of `--yes`. */
  readonly yes: string | null;
  readonly without: readonly string[];
  readonly skip: ReadonlyMap<string, string>;
  /** The value of `--new-cluster`: creates the cluster even though a skipped host may already run it. */
  readonly newCluster: string | null;
}

/** An uninstall is confirmed again, because the user may not remember which operation the run was. */
async function resume(command: CommandContext, args: ResumeArguments): Promise<ExitCode> {
  const { app, ctx } = command;
  const { target, accept, without, skip } = args;
  const newCluster = args.newCluster ?? undefined;
  const offer = await readResume(ctx, app.deps, { target, accept, without, skip, newCluster, shown: null });
  const { skippedHosts, nodes } = offer.reading.desired;
  const skipped = nodes.filter(({ id }) => skippedHosts?.has(id)).map(({ hostname }) => hostname);
  command.print(...resumeLines(offer), ...withoutLines(skipped), '');
  command.json(resumeJson(offer));
  const { run, state, uninstalls } = offer;
  const { clusterName } = run.plan;
  if (uninstalls !== null) {
    const warning = resumeText.uninstalls(clusterName);
    if (!(await confirmName(command, { clusterName, yes: args.yes, warning }))) return exitCodes.cancelled;
  }
  const followed = await follow(command, (runCtx) => resumeRun(runCtx, app.deps, offer), state);
  return printRunEnd(command, await offerNewCluster(command, followed));
}

function resumeLines({ run, point, changes, uninstalls }: ResumeOffer): string[] {
  return [
    `Run ${run.id}: ${operationTitle(run.operation)} ${run.plan.clusterName}, started ${run.startedAt}.`,
    resumeText.status(describeRunStatus(run), stopReason(run)),
    ...pointLines(point, run.plan.phases.length),
    ...changes.map((change) => resumeText.accepted(change.name, oneLine(change.what))),
    ...changes.flatMap(({ details }) => details.map((detail) => `  ${oneLine(detail)}`)),
    ...(uninstalls === null ? [] : ['', ...uninstallLines(run.plan.clusterName, uninstalls)]),
  ];
}

function uninstallLines(clusterName: string, hosts: readonly string[]): readonly string[] {
  return [
    resumeText.uninstallWarning(clusterName),
    ...(hosts.length === 0 ? ['  none'] : hosts.map((host) => `  ${host}`)),
    confirmText.irreversible,
  ];
}

function resumeJson({ run, point, changes, uninstalls }: ResumeOffer): object {
  return {
    type: 'resume',
    runId: run.id,
    operation: run.operation,
    cluster: run.plan.clusterName,
    was: run.status,
    why: stopReason(run),
    resumesAt:
      point === null
        ? null
        : {
            phaseId: point.phase.id,
            stepId: point.step.id,
            nodeId: point.step.nodeId,
            title: point.step.title,
            completedSteps: point.completedSteps,
            totalSteps: point.totalSteps,
          },
    accepted: changes.map(({ name }) => name),
    uninstalls,
  };
}

function pointLines(point: ResumeOffer['point'], phases: number): string[] {
  if (point === null) return [resumeText.allDone];
  const { phase, number, step, completedSteps, totalSteps } = point;
  return [
    resumeText.progress(completedSteps, totalSteps),
    resumeText.position(`[${number}/${phases}] ${phase.title}`, oneLine(step.title)),
  ];
}

function stopReason({ status, error, owner }: ResumeOffer['run']): string {
  if (status === 'paused') return resumeText.paused;
  if (status === 'interrupted') return resumeText.interrupted(owner.pid, owner.host);
  if (error === null) return resumeText.partlyRolledBack;
  return oneLine(error.message);
}
