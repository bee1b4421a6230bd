import type { WireError } from '../../../shared/model/error.ts';
import { runStatusSchema } from '../../../shared/model/run.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { historyText } from '../../../shared/words/cli.ts';
import { fixLines } from '../../../shared/words/fixes.ts';
import {
  describeRunStatus,
  phaseStatusText,
  runStatusText,
  stepStatusText,
} from '../../../shared/words/status.ts';
import { preciseDuration } from '../../../shared/words/units.ts';
import type { RunSummary, Timeline, TimelinePhase, TimelineStep } from '../../use-cases/runs/run-history.ts';
import { table } from './table.ts';

/** The status of a run, and whether its process is still running. */
export function runStatusLine(run: RunSummary): string {
  const status = statusText(run);
  if (run.owner === null || run.owner === 'alive') return status;
  if (run.owner === 'elsewhere') return `${status} on another laptop (last saved status)`;
  return `${status}, its process has exited`;
}

/** An unreadable row can have any status, and its error is unknown. */
function statusText({ status, error, unreadable }: RunSummary): string {
  const known = runStatusSchema.safeParse(status);
  if (!known.success) return oneLine(status);
  return unreadable === null ? describeRunStatus({ status: known.data, error }) : runStatusText[known.data];
}

export function runLines(runs: readonly RunSummary[]): string[] {
  const rows = runs.map((run) => [
    oneLine(run.id),
    oneLine(run.clusterName),
    oneLine(operationTitle(run.operation)),
    runStatusLine(run),
    oneLine(run.startedAt),
    durationOrDash(run.tookMs),
    stoppedAtText(run),
  ]);
  return table(['run', 'cluster', 'operation', 'status', 'started', 'took', 'stopped at'], rows);
}

function stoppedAtText({ stoppedAt, error, unreadable }: RunSummary): string {
  if (unreadable !== null) return `unreadable: ${oneLine(unreadable)}`;
  const why = error === null ? null : oneLine(error.message);
  return [stoppedAt === null ? null : oneLine(stoppedAt), why].filter((part) => part !== null).join(': ');
}

export function timelineLines(timeline: Timeline): string[] {
  const { run, startedBy, phases, unreadable } = timeline;
  const by = startedBy === null ? '' : `, by process ${startedBy.pid} on ${oneLine(startedBy.host)}`;
  return [
    `Run ${oneLine(run.id)}: ${oneLine(operationTitle(run.operation))} ${oneLine(run.clusterName)}, ${runStatusLine(run)}`,
    `  started ${oneLine(run.startedAt)}${by}; took ${durationOrDash(run.tookMs)}${clockNote(run)}`,
    ...(run.error === null ? [] : errorLines(run.error, '  ')),
    ...(run.owner === 'gone' ? ['  -> To continue, run `muster resume`.'] : []),
    '',
    ...table(['  phase', 'node', 'status', 'took', 'attempts', ''], phases.flatMap(phaseRows)),
    ...unreadableLines(run.unreadable, unreadable),
  ];
}

function clockNote({ startedAt, finishedAt }: RunSummary): string {
  if (finishedAt === null || Date.parse(finishedAt) >= Date.parse(startedAt)) return '';
  return " (the laptop's clock was set back during the run)";
}

function phaseRows(phase: TimelinePhase, index: number): string[][] {
  const title = `${String(index + 1).padStart(2)}. ${oneLine(phase.title)}`;
  const why = phase.skip === null ? '' : oneLine(phase.skip);
  const untouched = phase.status === 'pending' && phase.steps.every(({ status }) => status === 'pending');
  const head = [title, '', phaseStatusText[phase.status], durationOrDash(phase.tookMs), '', why];
  return [head, ...(untouched ? [] : phase.steps.map(stepRow))];
}

function stepRow(step: TimelineStep): string[] {
  const rollback = step.undoTookMs === null ? '' : ` + ${durationOrDash(step.undoTookMs)} rollback`;
  return [
    '',
    oneLine(step.node ?? 'cluster'),
    stepStatusText[step.status],
    `${durationOrDash(step.tookMs)}${rollback}`,
    step.attempt === 0 ? '' : String(step.attempt),
    noteOf(step),
  ];
}

function noteOf({ error, waitingFor, lastReason }: TimelineStep): string {
  if (error !== null) return oneLine(error.message);
  return waitingFor === null ? '' : oneLine(`waiting for ${waitingFor}: ${lastReason ?? 'no status yet'}`);
}

function errorLines({ message, fix }: WireError, indent: string): string[] {
  return [
    `${indent}${oneLine(message)}`,
    ...fixLines(fix, 'cli').map((line) => `${indent}-> ${oneLine(line)}`),
  ];
}

function unreadableLines(run: string | null, rows: readonly string[]): string[] {
  const all = [...(run === null ? [] : [`run: ${run}`]), ...rows];
  if (all.length === 0) return [];
  return [
    '',
    historyText.unreadableRows,
    ...all.map((where) => `  ${oneLine(where)}`),
    '  -> To list all unreadable rows, run `muster db verify`. If you need them, restore a backup.',
  ];
}

function durationOrDash(ms: number | null): string {
  return ms === null ? '-' : preciseDuration(ms);
}
