import type { RunNode, RunSnapshot } from '../../../../shared/contract/runs.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import type { PlannedPhase } from '../../../../shared/model/plan.ts';
import type { PhaseStatus, RunStep } from '../../../../shared/model/run.ts';
import { operationInfo } from '../../../../shared/operations/index.ts';
import { groupTitleOf } from '../../../../shared/rules/runs/summarize-groups.ts';
import type { MarkName } from '../../../ui/mark.tsx';

export interface Column {
  readonly phase: PlannedPhase;
  /** Starts at 1. */
  readonly number: number;
  /** The title under which the report summarizes the phase. */
  readonly group: string | null;
  readonly status: PhaseStatus;
  readonly startedAt: string | null;
  readonly done: number;
  readonly total: number;
}

export interface Cell {
  readonly step: RunStep;
  readonly mark: MarkName;
}

export interface Row {
  /** Null for the cluster's own row. */
  readonly node: RunNode | null;
  /** One per column; null if the phase does not apply to the row. */
  readonly cells: readonly (Cell | null)[];
}

export interface Group {
  readonly id: 'cluster' | 'servers' | 'agents';
  readonly rows: readonly Row[];
  /** Set if the operation joins nodes, in the order that the group's heading explains. */
  readonly isOrdered?: boolean;
}

export interface Matrix {
  readonly columns: readonly Column[];
  readonly groups: readonly Group[];
}

/** Rows keep the order of the snapshot's nodes. */
export function matrixOf(snapshot: RunSnapshot): Matrix {
  const byPhase = Map.groupBy(snapshot.steps, ({ phaseId }) => phaseId);
  const columns = snapshot.run.plan.phases.map((phase, index) =>
    columnOf(snapshot, { phase, number: index + 1, steps: byPhase.get(phase.id) ?? [] }),
  );
  const byRow = new Map<NodeId | null, Map<string, RunStep>>();
  for (const step of snapshot.steps) {
    const ofRow = byRow.get(step.nodeId) ?? new Map<string, RunStep>();
    byRow.set(step.nodeId, ofRow.set(step.phaseId, shownStep(ofRow.get(step.phaseId), step)));
  }
  const row = (node: RunNode | null): Row => {
    const steps = byRow.get(node?.id ?? null);
    return { node, cells: columns.map((column) => cellOf(steps?.get(column.phase.id), column)) };
  };
  const nodes = (role: RunNode['role']) => snapshot.nodes.filter((node) => node.role === role).map(row);
  const isOrdered = operationInfo(snapshot.run.operation).needsBundle;
  const groups: Group[] = [
    { id: 'servers', rows: nodes('server'), isOrdered },
    { id: 'agents', rows: nodes('agent'), isOrdered },
    { id: 'cluster', rows: byRow.has(null) ? [row(null)] : [] },
  ];
  return { columns, groups: groups.filter(({ rows }) => rows.length > 0) };
}

interface ColumnRequest extends Pick<Column, 'phase' | 'number'> {
  readonly steps: readonly RunStep[];
}

function columnOf(snapshot: RunSnapshot, { phase, number, steps }: ColumnRequest): Column {
  const row = snapshot.phases.find(({ phaseId }) => phaseId === phase.id);
  return {
    phase,
    number,
    group: groupTitleOf(snapshot.run.operation, phase.id),
    status: row?.status ?? 'pending',
    startedAt: row?.startedAt ?? null,
    done: steps.filter(isDone).length,
    total: steps.length,
  };
}

export function isDone({ status }: Pick<RunStep, 'status'>): boolean {
  return status === 'done' || status === 'unchanged';
}

/** A phase can have several steps for one row, such as site scripts. Its cell shows the first that is not done, or else the last. */
export function shownStep(earlier: RunStep | undefined, later: RunStep): RunStep {
  return earlier === undefined || isDone(earlier) ? later : earlier;
}

function cellOf(step: RunStep | undefined, column: Column): Cell | null {
  return step === undefined ? null : { step, mark: stepMark(step, column.status) };
}

/** A pending step in a running phase is shown as queued. */
export function stepMark({ status }: Pick<RunStep, 'status'>, phase: PhaseStatus): MarkName {
  if (status === 'pending') return phase === 'running' ? 'queued' : 'pending';
  return status === 'rollback-failed' ? 'failed' : status;
}

/** Counts for the legend. The common marks are included even if their count is 0. */
export function markCounts({ groups }: Matrix): ReadonlyMap<MarkName, number> {
  const usual: MarkName[] = [
    'done',
    'unchanged',
    'running',
    'waiting',
    'failed',
    'queued',
    'pending',
    'interrupted',
  ];
  const counts = new Map<MarkName, number>(usual.map((mark) => [mark, 0]));
  for (const cell of groups.flatMap(({ rows }) => rows).flatMap(({ cells }) => cells)) {
    if (cell !== null) counts.set(cell.mark, (counts.get(cell.mark) ?? 0) + 1);
  }
  return counts;
}

/** Elapsed milliseconds; null if the step has not started. */
export function stepDurationMs(
  { startedAt, finishedAt }: Pick<RunStep, 'startedAt' | 'finishedAt'>,
  appNowMs: number,
): number | null {
  if (startedAt === null) return null;
  const end = finishedAt === null ? appNowMs : Date.parse(finishedAt);
  return Math.max(0, end - Date.parse(startedAt));
}

/** Keeps the rows that have at least one cell with this mark. */
export function onlyMark(matrix: Matrix, mark: string | null): Matrix {
  if (mark === null) return matrix;
  const shows = ({ cells }: Row) => cells.some((cell) => cell?.mark === mark);
  const groups = matrix.groups.map((group) => ({ ...group, rows: group.rows.filter(shows) }));
  return { ...matrix, groups: groups.filter(({ rows }) => rows.length > 0) };
}

export interface TabStopRequest {
  /** The legend filter, or null. */
  readonly mark: string | null;
  /** The step that last had the focus. */
  readonly last: string | null;
  /** The first visible column. */
  readonly from?: number;
}

/** @returns the id of the step that last had the focus, or else of the first visible one. */
export function tabStopOf({ groups }: Matrix, { mark, last, from = 0 }: TabStopRequest): string | null {
  const shown = groups
    .flatMap(({ rows }) => rows)
    .flatMap(({ cells }) => cells.slice(from))
    .flatMap((cell) => (cell !== null && (mark === null || cell.mark === mark) ? [cell.step.stepId] : []));
  return shown.find((id) => id === last) ?? shown[0] ?? null;
}
