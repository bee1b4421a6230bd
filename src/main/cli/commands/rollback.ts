import { type Command, Option } from 'commander';
import {
  continueRollback,
  type RollbackItem,
  type RollbackLimit,
  type RollbackPlan,
  stepsToUndo,
} from '../../../shared/model/rollback.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { cleanupText } from '../../../shared/rules/runs/cleanup.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { help, rollbackText, runEndText } from '../../../shared/words/cli.ts';
import { commandLine, describeFix } from '../../../shared/words/fixes.ts';
import { restartStep } from '../../../shared/words/limit.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { cleanupsOfRollback } from '../../use-cases/runs/cleanups.ts';
import { reportPath } from '../../use-cases/runs/reports.ts';
import {
  dryRunRollback,
  type RollbackCheck,
  type RollbackOffer,
  readRollback,
  startRollback,
} from '../../use-cases/runs/rollback.ts';
import { type CommandContext, type CommandRunner, reportError } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { follow, printHowToSkip, withoutLines } from '../follow-run.ts';
import { withoutOption } from './operations.ts';

interface RollbackOptions {
  readonly onlyFailed: boolean;
  readonly without: readonly string[];
  readonly to?: string;
  readonly dryRun: boolean;
  readonly yes?: string;
  readonly force: boolean;
}

export function addRollbackCommand(program: Command, run: CommandRunner): void {
  const rollbackCommand = program
    .command('rollback [run|cluster]')
    .description(help.rollback.command)
    .addOption(new Option('--only-failed', help.rollback.onlyFailed).default(false).conflicts('to'))
    .option('--to <phase>', help.rollback.to)
    .option('--dry-run', help.rollback.dryRun, false)
    .option('--force', help.rollback.force, false)
    .option('--yes <name>', help.options.yes);
  rollbackCommand
    .addOption(withoutOption())
    .action(
      (target: string | undefined, { onlyFailed, to, dryRun, yes, without, force }: RollbackOptions) => {
        const all: RollbackLimit = onlyFailed ? { kind: 'only-failed' } : { kind: 'all' };
        const limit: RollbackLimit = to === undefined ? all : { kind: 'to', phaseId: to };
        const args = { target: target ?? null, limit, dryRun, yes: yes ?? null, without, force };
        return run((command) => rollback(command, args));
      },
    );
}

interface RollbackArguments {
  /** A run id or a cluster name; null if there is only one cluster. */
  readonly target: string | null;
  readonly limit: RollbackLimit;
  readonly dryRun: boolean;
  readonly force: boolean;
  /** The value of `--yes`. */
  readonly yes: string | null;
  /** Names of unreachable hosts to skip. */
  readonly without: readonly string[];
}

async function rollback(command: CommandContext, args: RollbackArguments): Promise<ExitCode> {
  const offer = readRollback(command.app.deps, args);
  const { run, plan } = offer;
  command.print(
    rollbackText.heading(
      run.id,
      `${operationTitle(run.operation)}, ${describeRunStatus(run)}`,
      plan.clusterName,
    ),
    '',
  );
  if (args.dryRun) return dryRun(command, offer);
  command.print(...rollbackLines(plan), '', ...lossLines(plan));
  command.json({ type: 'rollback-plan', plan });
  if (!offer.isOpen) {
    command.print(
      run.status === 'unchanged' ? rollbackText.unchanged(run.id) : rollbackText.nothingLeft(run.id),
      rollbackText.earlierRun,
    );
    return exitCodes.ok;
  }
  command.print(...withoutLines(args.without), ...(offer.drains && offer.force ? [rollbackText.forced] : []));
  if (offer.touchesHosts && !(await confirmRollback(command, offer, args.yes))) return exitCodes.cancelled;
  return startAndFollow(command, offer, args.without);
}

async function dryRun(command: CommandContext, offer: RollbackOffer): Promise<ExitCode> {
  const { app, ctx } = command;
  const previews = await command.withGracefulStop(() => dryRunRollback(ctx, app.deps, offer));
  command.print(...rollbackLines(offer.plan, previews), '', ...lossLines(offer.plan));
  command.json({ type: 'rollback-plan', plan: offer.plan });
  for (const { item, status, text } of previews) {
    command.json({ type: 'rollback-preview', stepId: item.stepId, status, text });
  }
  const count = (status: (typeof previews)[number]['status']) =>
    previews.filter((one) => one.status === status).length;
  command.print(
    rollbackText.dryRunSummary({
      wouldRollBack: count('would-roll-back'),
      unchanged: count('unchanged'),
      unknown: count('unknown'),
    }),
    ...(offer.isOpen ? [rollbackText.afterDryRun] : []),
  );
  return exitCodes.ok;
}

function lossLines({ removesCluster, clusterName }: RollbackPlan): readonly string[] {
  if (!removesCluster) return [];
  return [rollbackText.deletesCluster(clusterName), ''];
}

function confirmRollback(
  command: CommandContext,
  { plan }: RollbackOffer,
  yes: string | null,
): Promise<boolean> {
  command.print(rollbackText.confirm(stepsToUndo(plan).length));
  return confirmName(command, { clusterName: plan.clusterName, yes });
}

async function startAndFollow(
  command: CommandContext,
  offer: RollbackOffer,
  without: readonly string[],
): Promise<ExitCode> {
  const { app } = command;
  let evidence = '';
  const result = await follow(command, async (ctx) => {
    const started = await startRollback(ctx, app.deps, offer, without);
    evidence = started.evidence;
    return started;
  });
  const { runId, plan } = result.started;
  command.json({ type: 'end', status: result.status, runId, evidence });
  command.print(
    '',
    ...(stepsToUndo(offer.plan).length > 0 ? [`Evidence: ${evidence}`] : []),
    runEndText.report(`${reportPath(app.deps, runId)}.html`),
  );
  if (result.error !== null) {
    reportError(result.error, command.terminal, command.options);
    printHowToSkip(command, runId, commandLine(continueRollback(offer.plan)));
    return result.error.code === 'cancelled' ? exitCodes.cancelled : exitCodes.stopped;
  }
  const cleanups = cleanupsOfRollback(app.deps, offer.run);
  command.print(
    result.status === 'rolled-back'
      ? `${rollbackText.done(runId)} ${describeFix([restartStep(plan)], 'cli')}`
      : rollbackText.partlyDone(runId, plan.clusterName),
    ...cleanups.map((cleanup) => cleanupText(cleanup)),
  );
  return exitCodes.ok;
}

const previewText: Readonly<Record<RollbackCheck['status'], string>> = {
  'would-roll-back': 'would be rolled back',
  unchanged: 'no change',
  unknown: 'unknown',
};

/** In rollback order: the steps to roll back, and the steps that are kept, with the reason. */
function rollbackLines(plan: RollbackPlan, previews: readonly RollbackCheck[] = []): string[] {
  const found = new Map(previews.map((preview) => [preview.item.stepId, preview]));
  return plan.phases.flatMap(({ title, batches }, index) => {
    const items = batches.flat();
    // Descriptions can differ within a phase: a host that an earlier run prepared is restored to a different state.
    const descriptions = new Set(items.flatMap((item) => (item.action === 'undo' ? [item.description] : [])));
    const [only] = descriptions;
    const head = `${String(index + 1).padStart(2)}. ${title}${only === undefined || descriptions.size > 1 ? '' : `: ${only}`}`;
    return [head, ...items.map((item) => `      ${itemText(item, found.get(item.stepId))}`)];
  });
}

function itemText(item: RollbackItem, preview: RollbackCheck | undefined): string {
  const title = oneLine(item.title);
  if (item.action !== 'undo') return `= ${title}  kept: ${oneLine(item.description)}`;
  const status = preview === undefined ? '' : `  ${previewText[preview.status]}: ${oneLine(preview.text)}`;
  return `- ${title}${status}`;
}
