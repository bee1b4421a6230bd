import { resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { auditResultSchema } from '../../../shared/model/audit.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { LogLevel, RunEvent } from '../../../shared/model/event.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import { type ReportFormat, reportFormatSchema } from '../../../shared/model/report.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import {
  type EventLine,
  eventLine,
  formatEventLine,
  isLevelShown,
} from '../../../shared/rules/runs/event-line.ts';
import { oneLine, visible } from '../../../shared/rules/text/plain-text.ts';
import { help, historyText } from '../../../shared/words/cli.ts';
import { statisticsText } from '../../../shared/words/history.ts';
import { formatDuration, preciseDuration } from '../../../shared/words/units.ts';
import type { AuditFilter } from '../../ports/stores.ts';
import { followLog, readLog } from '../../use-cases/runs/read-log.ts';
import { reportOfRun, writeReportFile } from '../../use-cases/runs/reports.ts';
import { hostnameOf, runHistory, runNamed, runTimeline } from '../../use-cases/runs/run-history.ts';
import { runStatistics } from '../../use-cases/runs/run-statistics.ts';
import { clusterNamed } from '../../use-cases/sites/sites.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { table } from '../output/table.ts';
import { runLines, timelineLines } from '../output/timeline.ts';
import {
  addHostLogOptions,
  type HostLogOptions,
  isHostLog,
  printHostLog,
  requireHostArgument,
} from './host-logs.ts';

function addRunsCommand(program: Command, run: CommandRunner): void {
  program
    .command('runs [cluster]')
    .description(help.runs.command)
    .option('--limit <number>', help.runs.limit, wholeNumber, 20)
    .addOption(new Option('--stats', statisticsText.help).conflicts('limit'))
    .action((cluster: string | undefined, { limit, stats }: { limit: number; stats?: true }) =>
      run(
        (command) => (stats ? statistics : runs)(command, { cluster: cluster ?? null, limit }),
        'read-only',
      ),
    );
}

/** These commands only read the database, so they work while another process runs an operation. */
export function addHistoryCommands(program: Command, run: CommandRunner): void {
  addRunsCommand(program, run);
  program
    .command('show [run|cluster]')
    .description(help.show)
    .action((name?: string) => run((command) => show(command, { run: name ?? null }), 'read-only'));
  const logsCommand = program
    .command('logs [run|cluster|host]')
    .description(help.logs.command)
    .option('-f, --follow', help.logs.follow, false)
    .option('--node <hostname>', help.logs.node)
    .option('--phase <phase>', help.logs.phase)
    .addOption(
      new Option('--level <level>', help.logs.level)
        .choices(['debug', 'progress', 'info', 'warn', 'error'] satisfies LogLevel[])
        .default('progress'),
    );
  addHostLogOptions(logsCommand).action(async (name: string | undefined, options: LogsOptions) => {
    const { follow, node, phase, level } = options;
    const args = { run: name ?? null, follow, node: node ?? null, phase: phase ?? null, level };
    let host: string | undefined;
    await run(async (command) => {
      if (!isHostLog(command.app.deps, args.run, options)) return logs(command, args);
      host = requireHostArgument(name, logsCommand);
      return exitCodes.ok;
    }, 'read-only');
    // A read-only database could not pin a host key that the user confirms.
    const chosen = host;
    if (chosen !== undefined) await run((command) => printHostLog(command, chosen, options), 'copy');
  });
  program
    .command('report [run|cluster]')
    .description(help.report.command)
    .addOption(
      new Option('--format <format>', help.report.format).choices(reportFormatSchema.options).default('html'),
    )
    .option('--out <file>', help.report.out)
    .action((name: string | undefined, { format, out }: { format: ReportFormat; out?: string }) =>
      run((command) => report(command, { run: name ?? null, format, out: out ?? null }), 'read-only'),
    );
  program
    .command('audit [name]')
    .description(help.audit.command)
    .option('--since <time>', help.audit.since, startTime)
    .option('--until <time>', help.audit.until, endTime)
    .option('--action <text>', help.audit.action)
    .addOption(new Option('--result <result>', help.audit.result).choices(auditResultSchema.options))
    .option('--limit <number>', help.audit.limit, wholeNumber, 50)
    .action((name: string | undefined, { limit, action, ...times }: AuditOptions) => {
      const filter = { ...times, ...(name && { name }), ...(action && { what: action }) };
      return run((command) => audit(command, { filter, limit }), 'read-only');
    });
}

interface AuditOptions extends Pick<AuditFilter, 'since' | 'until' | 'result'> {
  readonly action?: string;
  readonly limit: number;
}

interface LogsOptions extends HostLogOptions {
  readonly node?: string;
  readonly phase?: string;
  readonly level: LogLevel;
}

const unitsMs = { m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Returns ISO 8601 in UTC, the format of the audit trail. */
function startTime(text: string): string {
  const [, count, unit] = /^(\d+)([mhd])$/.exec(text) ?? [];
  const ms =
    count === undefined
      ? Date.parse(/T.*(Z|[+-]\d\d:?\d\d)$/.test(text) || !text.includes('T') ? text : `${text}Z`)
      : Date.now() - Number(count) * unitsMs[unit as keyof typeof unitsMs];
  const time = new Date(count !== undefined || /^\d{4}-\d\d-\d\d/.test(text) ? ms : Number.NaN);
  if (Number.isNaN(time.getTime())) throw new InvalidArgumentError(`Expected ${help.audit.timeFormats}.`);
  return time.toISOString();
}

function endTime(text: string): string {
  return startTime(/^\d{4}-\d\d-\d\d$/.test(text) ? `${text}T23:59:59.999` : text);
}

function wholeNumber(text: string): number {
  const number = Number(text);
  if (Number.isInteger(number) && number > 0) return number;
  throw new InvalidArgumentError('Expected a whole number greater than 0.');
}

interface RunsArguments {
  readonly cluster: string | null;
  readonly limit: number;
}

async function runs(command: CommandContext, args: RunsArguments): Promise<ExitCode> {
  const { deps } = command.app;
  const cluster = args.cluster === null ? null : clusterNamed(deps, args.cluster).id;
  const found = runHistory(deps, cluster, args.limit);
  for (const run of found) command.json({ type: 'run', run });
  if (found.length === 0) command.print(historyText.noRuns);
  command.print(...runLines(found));
  return exitCodes.ok;
}

async function statistics(
  command: CommandContext,
  args: { readonly cluster: string | null },
): Promise<ExitCode> {
  const { deps } = command.app;
  const all = runStatistics(deps, args.cluster === null ? null : clusterNamed(deps, args.cluster).id);
  if (all.length === 0) command.print(statisticsText.none);
  for (const one of all) {
    command.json({ type: 'statistics', ...one });
    const duration = (ms: number | null) => (ms === null ? 'unknown' : preciseDuration(ms));
    const rows = one.phases.map((phase) => [
      phase.phaseId,
      String(phase.failures),
      duration(phase.medianMs),
      duration(phase.longestMs),
      formatDuration(phase.timeoutMs),
      oneLine(phase.lastError ?? ''),
    ]);
    command.print(
      statisticsText.summary(operationTitle(one.operation), one),
      ...table(statisticsText.headers, rows).map((line) => `  ${line}`),
      '',
    );
  }
  if (all.length > 0) command.print(statisticsText.next);
  return exitCodes.ok;
}

async function show(command: CommandContext, args: { readonly run: string | null }): Promise<ExitCode> {
  const { deps } = command.app;
  const timeline = runTimeline(deps, runNamed(deps, args.run));
  command.json({ type: 'timeline', ...timeline });
  command.print(...timelineLines(timeline));
  return exitCodes.ok;
}

interface LogsArguments {
  readonly run: string | null;
  readonly follow: boolean;
  readonly node: string | null;
  readonly phase: string | null;
  readonly level: LogLevel;
}

async function logs(command: CommandContext, args: LogsArguments): Promise<ExitCode> {
  const { app, ctx } = command;
  const { id: runId } = runNamed(app.deps, args.run);
  const hostname = hostnameOf(app.deps.stores);
  checkNames(command, runId, args);
  const matches = ({ level, phaseId, nodeId }: EventLine) =>
    isLevelShown(level, args.level) &&
    (args.phase === null || phaseId === args.phase) &&
    (args.node === null || (nodeId !== null && hostname(nodeId) === args.node));
  const printEvent = (event: RunEvent) => {
    const line = eventLine(event);
    if (!matches(line)) return;
    command.json({ type: 'event', event });
    command.print(formatEventLine(line, hostname));
  };
  if (!args.follow) {
    readLog(app.deps, { runId, after: 0 }, printEvent);
    return exitCodes.ok;
  }
  const end = await followLog(ctx, app.deps, runId, printEvent);
  if (end === 'owner-gone') {
    command.print(historyText.processExited);
  }
  return exitCodes.ok;
}

/** A mistyped name would print an empty log, as if nothing had happened. */
function checkNames({ app }: CommandContext, runId: RunId, { node, phase }: LogsArguments): void {
  const { journal, stores } = app.deps;
  const hostname = hostnameOf(stores);
  const phases = journal.phases(runId).map(({ phaseId }) => phaseId);
  const nodes = journal.steps(runId).flatMap(({ nodeId }) => (nodeId === null ? [] : [hostname(nodeId)]));
  checkName('phase', phase, phases);
  checkName('node', node, [...new Set(nodes)]);
}

function checkName(kind: string, name: string | null, known: readonly string[]): void {
  if (name === null || known.length === 0 || known.includes(name)) return;
  throw new MusterError('not-found', `The run has no ${kind} "${name}".`, {
    fix: `Use one of: ${known.join(', ')}.`,
  });
}

interface ReportArguments {
  readonly run: string | null;
  readonly format: ReportFormat;
  /** Null for the default file name in the current directory. */
  readonly out: string | null;
}

async function report(command: CommandContext, args: ReportArguments): Promise<ExitCode> {
  const { deps } = command.app;
  const { fileName, content } = await reportOfRun(deps, runNamed(deps, args.run).id, args.format);
  const path = resolve(args.out ?? fileName);
  await writeReportFile(path, content);
  command.print(`Report: ${path}`);
  command.json({ type: 'report', path });
  return exitCodes.ok;
}

interface AuditArguments {
  readonly filter: AuditFilter;
  readonly limit: number;
}

async function audit(command: CommandContext, { filter, limit }: AuditArguments): Promise<ExitCode> {
  const entries = command.app.deps.stores.audit.list(limit, filter);
  for (const { what: action, ...entry } of entries) command.json({ type: 'audit', action, ...entry });
  if (entries.length === 0) command.print(historyText.noResults);
  const rows = entries.map(({ at, who, what, subject, result, detail }) =>
    [at, who, what, subject, result, detail.includes('\n') ? '' : detail].map(oneLine),
  );
  // A detail with several lines, such as a script, follows its row.
  const linesBelow = (detail = '') =>
    detail.includes('\n') ? detail.split('\n').map((line) => `    ${visible(line)}`) : [];
  const lines = table(['time', 'user', 'action', 'target', 'result', 'detail'], rows);
  command.print(...lines.flatMap((line, index) => [line, ...linesBelow(entries[index - 1]?.detail)]));
  if (entries.length === limit) command.print(historyText.truncated(limit));
  return exitCodes.ok;
}
