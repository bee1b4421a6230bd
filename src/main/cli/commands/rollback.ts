import {
  continueRollback,
  type RollbackLimit,
  type RollbackPlan,
  stepsToUndo,
} from '../../../shared/model/rollback.ts';
import { cleanupText } from '../../../shared/rules/cleanup-text.ts';
import { commandLine } from '../../../shared/words/fixes.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { cleanupsOfRollback } from '../../use-cases/cleanups.ts';
import { reportPath } from '../../use-cases/reports.ts';
import { lookBack, type RollbackOffer, readRollback, startRollback } from '../../use-cases/rollback.ts';
import { type CommandContext, reportError } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { follow } from '../follow-run.ts';
import { rollbackLines } from '../output/rollback.ts';
import { sayHowToSkip, withoutLines } from '../output/run-end.ts';

export interface RollbackArguments {
  /** Id of a run or name of a cluster; null for the only cluster. */
  readonly what: string | null;
  readonly limit: RollbackLimit;
  /** Look and tell, change nothing. */
  readonly dryRun: boolean;
  /** The cluster's name, typed on the command line instead of at the question. */
  readonly yes: string | null;
  /** Names of hosts that do not answer and are skipped. */
  readonly without: readonly string[];
}

/** `muster rollback`: shows what a run changed and what stays, asks, and rolls it back. */
export async function rollback(command: CommandContext, args: RollbackArguments): Promise<ExitCode> {
  const offer = readRollback(command.app.deps, args);
  const { run, plan } = offer;
  command.say(
    `Rollback plan for run ${run.id} (${run.operation}, ${describeRunStatus(run)}) of cluster ${plan.clusterName}:`,
    '',
  );
  if (args.dryRun) return dryRun(command, offer);
  command.say(...rollbackLines(plan), '', ...lossLines(plan));
  command.json({ type: 'rollback-plan', plan });
  if (!offer.isOpen) {
    command.say(
      `Nothing to roll back: run ${run.id} ${status === 'unchanged' ? 'changed nothing' : 'left nothing that can be rolled back'}.`,
      `To roll back an earlier run, name it: muster rollback RUN (muster runs lists them).`,
    );
    return exitCodes.ok;
  }
  command.say(...withoutLines(args.without));
  if (offer.touchesHosts && !(await confirmed(command, offer, args.yes))) return exitCodes.cancelled;
  return startAndFollow(command, offer, args.without);
}

async function dryRun(command: CommandContext, offer: RollbackOffer): Promise<ExitCode> {
  const { app, ctx } = command;
  const seen = await command.gently(() => lookBack(ctx, app.deps, offer));
  command.say(...rollbackLines(offer.plan, seen), '', ...lossLines(offer.plan));
  command.json({ type: 'rollback-plan', plan: offer.plan });
  for (const { item, look, text } of seen) {
    command.json({ type: 'rollback-look', stepId: item.stepId, look, text });
  }
  const count = (look: (typeof seen)[number]['look']) => seen.filter((one) => one.look === look).length;
  command.say(
    `${count('would-be-taken-back')} of ${seen.length} steps would be rolled back, ${count('already-gone')} need no change, ${count('cannot-tell')} are unknown. Nothing was changed.`,
  );
  return exitCodes.ok;
}

function lossLines({ removesCluster, clusterName }: RollbackPlan): readonly string[] {
  if (!removesCluster) return [];
  return [
    `This run created cluster ${clusterName}. Rolling it back DELETES THE CLUSTER with all its data.`,
    '',
  ];
}

function confirmed(command: CommandContext, { plan }: RollbackOffer, yes: string | null): Promise<boolean> {
  command.say(
    `Steps to roll back: ${stepsToUndo(plan).length}. Everything that existed before this run is kept.`,
  );
  return confirmName(command, { clusterName: plan.clusterName, yes });
}

async function startAndFollow(
  command: CommandContext,
  offer: RollbackOffer,
  without: readonly string[],
): Promise<ExitCode> {
  const { app } = command;
  let evidence = '';
  const back = await follow(command, async (ctx) => {
    const started = await startRollback(ctx, app.deps, offer, without);
    evidence = started.evidence;
    return started;
  });
  const { runId, plan } = back.started;
  command.json({ type: 'end', status: back.status, runId, evidence });
  command.say(
    '',
    ...(stepsToUndo(offer.plan).length > 0 ? [`Evidence: ${evidence}`] : []),
    `Report: ${reportPath(app.deps, runId)}.html`,
  );
  if (back.error !== null) {
    reportError(back.error, command.terminal, command.options);
    sayHowToSkip(command, runId, commandLine(continueRollback(offer.plan)));
    return back.error.code === 'cancelled' ? exitCodes.cancelled : exitCodes.stopped;
  }
  const cleanups = cleanupsOfRollback(app.deps, offer.run);
  command.say(
    back.status === 'rolled-back'
      ? `Run ${runId} is rolled back.`
      : `That part of run ${runId} is rolled back. To continue the run: muster resume ${plan.clusterName}. To roll back the rest: muster rollback ${runId}`,
    ...cleanups.map((cleanup) => cleanupText(cleanup)),
  );
  return exitCodes.ok;
}
