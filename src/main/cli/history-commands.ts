import { type Command, InvalidArgumentError, Option } from 'commander';
import { auditResultSchema } from '../../shared/model/audit.ts';
import { type LogLevel, logLevelSchema } from '../../shared/model/event.ts';
import { type ReportFormat, reportFormatSchema } from '../../shared/model/report.ts';
import type { AuditFilter } from '../ports/stores.ts';
import type { CommandContext } from './command-context.ts';
import { audit } from './commands/audit.ts';
import { logs } from './commands/logs.ts';
import { report } from './commands/report.ts';
import { runs } from './commands/runs.ts';
import { show } from './commands/show.ts';
import type { ExitCode } from './exit-codes.ts';

/** How the program runs a command; `readOnly` looks beside a process that has the database. */
type Run = (work: (command: CommandContext) => Promise<ExitCode>, readOnly?: boolean) => () => Promise<void>;

/** Commands that tell what was done; all of them only read the database. */
export function addHistoryCommands(program: Command, run: Run): void {
  program
    .command('runs [cluster]')
    .description('what was done and what came of it, newest first')
    .option('--limit <number>', 'how many at most', wholeNumber, 20)
    .action((cluster: string | undefined, { limit }: { limit: number }) =>
      run((command) => runs(command, { cluster: cluster ?? null, limit }), true)(),
    );
  program
    .command('audit [name]')
    .description(
      'who did what, when, and with which result, newest first; NAME is a cluster, host, run or site',
    )
    .option('--since <time>', `from this time on: ${timeForms}`, startTime)
    .option('--until <time>', 'up to this time, or to the end of this day', endTime)
    .option('--action <text>', 'only actions that contain this text, such as "terminal"')
    .addOption(new Option('--result <result>', 'only this result').choices(auditResultSchema.options))
    .option('--limit <number>', 'how many at most', wholeNumber, 50)
    .action((name: string | undefined, { limit, action, ...times }: AuditOptions) => {
      const filter = { ...times, ...(name && { name }), ...(action && { what: action }) };
      return run((command) => audit(command, { filter, limit }), true)();
    });
  program
    .command('show [run|cluster]')
    .description('one run as a timeline of phases and nodes; the newest where none is named')
    .action((name?: string) => run((command) => show(command, { run: name ?? null }), true)());
  program
    .command('report [run|cluster]')
    .description('write the report of a run, the newest where none is named')
    .addOption(
      new Option('--format <format>', 'its form').choices(reportFormatSchema.options).default('html'),
    )
    .option('--out <file>', 'where it goes; a file that is there is replaced')
    .action((name: string | undefined, { format, out }: { format: ReportFormat; out?: string }) =>
      run((command) => report(command, { run: name ?? null, format, out: out ?? null }), true)(),
    );
  program
    .command('logs [run|cluster]')
    .description('what happened in a run, the newest where none is named')
    .option('--follow', 'go on until the run has ended, whichever process works on it', false)
    .option('--node <hostname>', 'only what concerns this node')
    .option('--phase <id>', 'only what belongs to this phase')
    .addOption(
      new Option('--level <level>', 'what matters this much or more')
        .choices(logLevelSchema.options)
        .default('progress'),
    )
    .action((name: string | undefined, options: LogsOptions) =>
      run((command) => {
        const { follow, node = null, phase = null, level } = options;
        return logs(command, { run: name ?? null, follow, node, phase, level });
      }, true)(),
    );
}

interface AuditOptions extends Pick<AuditFilter, 'since' | 'until' | 'result'> {
  readonly action?: string;
  readonly limit: number;
}

interface LogsOptions {
  readonly follow: boolean;
  readonly node?: string;
  readonly phase?: string;
  readonly level: LogLevel;
}

const timeForms = '2026-12-24, 2026-12-24T18:30 (UTC), or an age such as 30m, 12h, 7d';
const spanUnitsMs = { m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** A time as the audit trail has it: ISO 8601, UTC. */
function startTime(text: string): string {
  const [, count, unit] = /^(\d+)([mhd])$/.exec(text) ?? [];
  const ms =
    count === undefined
      ? Date.parse(/T.*(Z|[+-]\d\d:?\d\d)$/.test(text) || !text.includes('T') ? text : `${text}Z`)
      : Date.now() - Number(count) * spanUnitsMs[unit as keyof typeof spanUnitsMs];
  const time = new Date(count !== undefined || /^\d{4}-\d\d-\d\d/.test(text) ? ms : Number.NaN);
  if (Number.isNaN(time.getTime())) throw new InvalidArgumentError(`Write it as ${timeForms}.`);
  return time.toISOString();
}

function endTime(text: string): string {
  return startTime(/^\d{4}-\d\d-\d\d$/.test(text) ? `${text}T23:59:59.999` : text);
}

function wholeNumber(text: string): number {
  const number = Number(text);
  if (Number.isInteger(number) && number > 0) return number;
  throw new InvalidArgumentError('It is a whole number above 0.');
}
