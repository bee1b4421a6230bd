import type { RunId } from '../../../shared/model/ids.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import { cleanupText } from '../../../shared/rules/cleanup-text.ts';
import { AFTER_LIMIT, limitText, NO_CHANGES_IN_LIMIT } from '../../../shared/rules/limit-text.ts';
import { cleanupsOfCluster } from '../../use-cases/cleanups.ts';
import { reportPath } from '../../use-cases/reports.ts';
import { silentHosts, skippedHostNames } from '../../use-cases/skipped-hosts.ts';
import { type CommandContext, reportError } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import type { FollowedRun } from '../follow-run.ts';
import { findingLines } from './findings.ts';

/** Names the hosts that a run continues without, before it begins. */
export function withoutLines(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  return [
    `Without ${names.join(', ')}: all steps on ${names.length === 1 ? 'this host' : 'these hosts'} are skipped.`,
  ];
}

/** Where hosts do not answer: how the run continues without them. */
export function sayHowToSkip({ app, say }: CommandContext, runId: RunId, resumeCommand: string): void {
  const silent = silentHosts(app.deps, runId);
  if (silent.length === 0) return;
  const flags = silent.map((name) => ` --without ${name}`).join('');
  say(`To continue without ${silent.join(', ')}, run: ${resumeCommand}${flags}`);
}

/** Says how a run ended, shows what the preflight found, where the report is, and how the run can go on. */
export function tellEnd(command: CommandContext, run: FollowedRun): ExitCode {
  const { app } = command;
  const { runId, plan } = run.started;
  const goesOn =
    run.status === 'done' || run.status === 'unchanged' ? null : `muster resume ${plan.clusterName}`;
  command.json({ type: 'end', status: run.status, runId, pause: run.pause ?? null, goOnWith: goesOn });
  const findings = app.deps.stores.findings.ofRun(runId);
  const told = findings.filter(({ severity }) => severity !== 'ok');
  if (told.length > 0) command.say('', 'Findings:', ...findingLines(findings));
  command.say('', `Report: ${reportPath(app.deps, runId)}.html`);
  if (run.status === 'paused') {
    command.say(`The run stands still ${run.pause ?? 'here'}, as asked. Go on with: ${goesOn}`);
    return exitCodes.ok;
  }
  if (run.error !== null) {
    const code = reportError(run.error, command.terminal, command.options);
    // A run that was stopped by a person says it already.
    if (run.status !== 'cancelled') command.say(`Go on with: ${goesOn} (what is proved is not repeated)`);
    if (goesOn !== null) sayHowToSkip(command, runId, goesOn);
    command.say(...cleanupLines(command, plan));
    return run.status === 'cancelled' ? exitCodes.cancelled : code;
  }
  command.say(...resultLines(command, run));
  return exitCodes.ok;
}

/** The result of a run, and what is left to do on hosts that it skipped. */
function resultLines(command: CommandContext, { started, status }: FollowedRun): readonly string[] {
  const skipped = skippedHostNames(command.app.deps, started.runId);
  const { limit, operation, clusterName } = started.plan;
  const { words } = operationInfo(operation);
  const noChanges = limit === undefined ? words.unchanged(clusterName) : NO_CHANGES_IN_LIMIT;
  const unchanged = skipped.length === 0 ? noChanges : 'No changes on the hosts that answer.';
  return [
    status === 'unchanged' ? unchanged : words.done(clusterName),
    ...(limit === undefined ? [] : [limitText(limit), AFTER_LIMIT]),
    ...(skipped.length === 0 ? [] : [`Skipped because they do not answer: ${skipped.join(', ')}.`]),
    ...cleanupLines(command, started.plan),
  ];
}

function cleanupLines(
  { app }: CommandContext,
  { clusterId }: FollowedRun['started']['plan'],
): readonly string[] {
  return cleanupsOfCluster(app.deps, clusterId).map((cleanup) => cleanupText(cleanup));
}
