import type { RunEvent } from '../../shared/model/event.ts';
import type { NodeId, RunId } from '../../shared/model/ids.ts';
import type { Plan } from '../../shared/model/plan.ts';
import type { Run, RunPhase } from '../../shared/model/run.ts';
import { operationInfo } from '../../shared/operations/index.ts';
import { mayDiffer } from '../../shared/rules/converge/check-changes.ts';
import { NEW_CLUSTER_RULE } from '../../shared/rules/preflight/membership.ts';
import { cleanupText } from '../../shared/rules/runs/cleanup.ts';
import { phaseResults } from '../../shared/rules/runs/phase-results.ts';
import { summarizeGroups } from '../../shared/rules/runs/summarize-groups.ts';
import { oneLine } from '../../shared/rules/text/plain-text.ts';
import { changeText } from '../../shared/words/changes.ts';
import { confirmText, preflightText, runEndText } from '../../shared/words/cli.ts';
import { AFTER_LIMIT, limitText, NO_CHANGES_IN_LIMIT } from '../../shared/words/limit.ts';
import { onboardText } from '../../shared/words/onboard.ts';
import { cleanupsOfCluster } from '../use-cases/runs/cleanups.ts';
import { reportPath } from '../use-cases/runs/reports.ts';
import { isComplete, type ResumeOffer, readResume, resumeRun } from '../use-cases/runs/resume.ts';
import { type StartedRun, skippablePhases } from '../use-cases/runs/runs.ts';
import { skippedHostNames, unreachableHostNames } from '../use-cases/runs/skipped-hosts.ts';
import { type CommandContext, reportError } from './command-context.ts';
import { type ExitCode, exitCodes } from './exit-codes.ts';
import { findingLines } from './output/findings.ts';
import { createRunProgress, type RunProgress } from './output/run-progress.ts';

const TICK_MS = 1000;

type FollowedRun = Awaited<StartedRun['finished']> & { readonly started: StartedRun };

/**
 * Starts, resumes or rolls back a run, and prints its progress until it ends.
 * @param savedState the progress before a resume; absent for a new run.
 */
export async function follow(
  command: CommandContext,
  start: (ctx: CommandContext['ctx']) => Promise<StartedRun>,
  savedState?: ResumeOffer['state'],
): Promise<FollowedRun> {
  const { app, ctx, options } = command;
  let progress: RunProgress | undefined;
  const early: RunEvent[] = [];
  const printEvent = (event: RunEvent) => {
    if (options.json) command.json({ type: 'event', event });
    else if (progress === undefined) early.push(event);
    else progress.onEvent(event);
  };
  const stopListening = app.deps.journal.onDidAppend((events) => events.forEach(printEvent));
  try {
    const started = await start(ctx);
    progress = progressFor(command, started.plan, savedState);
    early.splice(0).forEach(printEvent);
    const ticking = setInterval(() => progress?.tick(), TICK_MS);
    try {
      return { ...(await command.withGracefulStop(() => started.finished)), started };
    } finally {
      clearInterval(ticking);
      progress.end();
    }
  } finally {
    stopListening();
  }
}

function progressFor(
  { app, terminal, options }: CommandContext,
  plan: Plan,
  savedState: ResumeOffer['state'] | undefined,
): RunProgress {
  return createRunProgress({
    plan,
    isComplete: (stepId) => savedState !== undefined && isComplete(savedState, stepId),
    nodeName: (id: NodeId) => app.deps.stores.nodes.byId(id)?.hostname ?? id,
    write: (text) => !options.json && terminal.out(text),
    redraws: terminal.redraws,
    columns: terminal.columns,
    now: () => app.deps.clock.now(),
    verbose: options.verbose,
  });
}

/**
 * If a run stopped only because an unreachable host may already run the cluster, asks for the cluster's name and
 * resumes. Without a terminal, the finding names the option to use.
 */
export async function offerNewCluster(command: CommandContext, run: FollowedRun): Promise<FollowedRun> {
  const { app, ctx, terminal, options, print } = command;
  const { runId, plan } = run.started;
  if (run.status !== 'stopped' || !terminal.interactive || options.json) return run;
  const blocking = app.deps.stores.findings.ofRun(runId).filter(({ severity }) => severity === 'block');
  const [finding] = blocking;
  if (blocking.length !== 1 || finding?.rule !== NEW_CLUSTER_RULE) return run;
  print('', `${finding.fact}.`, finding.why);
  const newCluster = await terminal.ask(confirmText.newCluster);
  if (newCluster.trim() !== plan.clusterName) return run;
  const offer = await readResume(ctx, app.deps, { target: runId, accept: [], newCluster, shown: null });
  return follow(command, (runCtx) => resumeRun(runCtx, app.deps, offer), offer.state);
}

/** Printed before a run that skips hosts. */
export function withoutLines(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  return [runEndText.without(names)];
}

/** If hosts are unreachable, prints the command that continues without them. */
export function printHowToSkip({ app, print }: CommandContext, runId: RunId, resumeCommand: string): void {
  const unreachable = unreachableHostNames(app.deps, runId);
  if (unreachable.length === 0) return;
  print(runEndText.continueWithout(unreachable, resumeCommand));
}

/** If the failed phase can be skipped: the impact, and the command. */
export function skipPhaseLines(
  { plan, status: runStatus }: Pick<Run, 'plan' | 'status'>,
  phases: readonly Pick<RunPhase, 'phaseId' | 'status'>[],
  resumeCommand: string,
): readonly string[] {
  if (runStatus !== 'stopped') return [];
  const failed = phases.find(({ status }) => status === 'failed');
  const phase = plan.phases.find(({ id }) => id === failed?.phaseId);
  const warning = skippablePhases(plan.operation).find(({ phaseId }) => phaseId === phase?.id)?.warning;
  if (phase === undefined || warning === undefined) return [];
  return [runEndText.skipPhase(phase.title, phase.id, resumeCommand), warning];
}

/** Prints the findings, the path of the report, the result and the next command. */
export function printRunEnd(command: CommandContext, run: FollowedRun): ExitCode {
  const { app } = command;
  const { runId, plan } = run.started;
  const resumeCommand = `muster resume ${plan.clusterName}`;
  const isComplete = run.status === 'done' || run.status === 'unchanged';
  const { groups } = operationInfo(plan.operation);
  if (groups !== undefined)
    command.json({
      type: 'summary',
      phases: summarizeGroups(groups, plan.phases, app.deps.journal.phases(runId)),
    });
  command.json({
    type: 'end',
    status: run.status,
    runId,
    pause: run.pause ?? null,
    resumeCommand: isComplete ? null : resumeCommand,
  });
  command.print(...evidenceLines(command, run.started));
  const findings = app.deps.stores.findings.ofRun(runId);
  const problems = findings.filter(({ severity }) => severity !== 'ok');
  if (problems.length > 0) command.print('', preflightText.findings, ...findingLines(findings));
  command.print('', runEndText.report(`${reportPath(app.deps, runId)}.html`));
  if (run.status === 'paused') {
    command.print(runEndText.paused(run.pause ?? 'here'), runEndText.resume(resumeCommand));
    return exitCodes.ok;
  }
  if (run.error !== null) {
    const code = reportError(run.error, command.terminal, command.options);
    // The error of a cancelled run already says how to resume.
    if (run.status !== 'cancelled') command.print(runEndText.resume(resumeCommand));
    if (!isComplete) printHowToSkip(command, runId, resumeCommand);
    command.print(
      ...skipPhaseLines({ plan, status: run.status }, app.deps.journal.phases(runId), resumeCommand),
    );
    command.print(...cleanupLines(command, plan));
    return run.status === 'cancelled' ? exitCodes.cancelled : code;
  }
  command.print(...resultLines(command, run));
  return exitCodes.ok;
}

function evidenceLines({ app }: CommandContext, { runId, plan }: FollowedRun['started']): readonly string[] {
  const nameOf = (id: NodeId) => app.deps.stores.nodes.byId(id)?.hostname;
  const lines = phaseResults(plan, app.deps.journal.steps(runId), nameOf).map(({ subject, evidence }) =>
    oneLine(`${subject}: ${evidence}`),
  );
  return lines.length === 0 ? [] : ['', onboardText.results, ...lines.map((line) => `  ${line}`)];
}

/** The result of a completed run, and the cleanup that skipped hosts still need. */
function resultLines(command: CommandContext, { started, status }: FollowedRun): readonly string[] {
  const skipped = skippedHostNames(command.app.deps, started.runId);
  const { limit, operation, clusterName } = started.plan;
  const { words } = operationInfo(operation);
  const findings = command.app.deps.stores.findings.ofRun(started.runId);
  const matches = mayDiffer(findings) ? changeText.mayDiffer : words.unchanged(clusterName);
  const noChanges = limit === undefined ? matches : NO_CHANGES_IN_LIMIT;
  const unchanged = skipped.length === 0 ? noChanges : runEndText.noChangesOnReachable;
  const cleanups = cleanupLines(command, started.plan);
  const isWholeClusterDone =
    status === 'done' &&
    started.plan.stageBefore !== 'completed' &&
    limit === undefined &&
    skipped.length + cleanups.length === 0;
  return [
    status === 'unchanged' ? unchanged : words.done(clusterName),
    ...(limit === undefined ? [] : [limitText(limit), AFTER_LIMIT]),
    ...(skipped.length === 0 ? [] : [runEndText.skipped(skipped)]),
    ...cleanups,
    ...(isWholeClusterDone ? words.nextSteps.slice(0, 1) : []),
  ];
}

function cleanupLines(
  { app }: CommandContext,
  { clusterId }: FollowedRun['started']['plan'],
): readonly string[] {
  return cleanupsOfCluster(app.deps, clusterId).map((cleanup) => cleanupText(cleanup));
}
