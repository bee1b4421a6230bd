import type { NodeId } from '../../../../shared/model/ids.ts';
import type { MarkName } from '../../../ui/mark.tsx';
import type { Cell, Column, Group, Matrix, Row } from './matrix.ts';

/** With more phases than this, completed ones are collapsed. */
export const MAX_COLUMNS = 12;

/** More phases than this do not fit on a laptop's screen without breaking the words of their titles. */
export const MAX_READABLE_COLUMNS = 14;

/** With more rows than this, completed ones are collapsed. */
export const MAX_ROWS = 24;

/** Only cells with these marks may be collapsed. */
const completeMarks: ReadonlySet<MarkName> = new Set(['done', 'unchanged', 'skipped']);

export interface CollapseRequest {
  /** Phases that stay visible because they contain the selection or the focus. */
  readonly keep: ReadonlySet<string>;
  /** Collapse even when there are few phases. Touch mode needs wide columns. */
  readonly always: boolean;
}

/** How many leading phases collapse into one column. A finished run is shown in full if it fits. */
export function collapsedColumns({ columns, groups }: Matrix, { keep, always }: CollapseRequest): number {
  if (!always && columns.length <= MAX_COLUMNS) return 0;
  const rows = groups.flatMap((group) => group.rows);
  const passed = columns.findIndex(
    (column, index) => keep.has(column.phase.id) || !isPhaseComplete(column, rows, index),
  );
  if (passed === -1 && columns.length > MAX_READABLE_COLUMNS) return columns.length - MAX_COLUMNS + 2;
  return passed < 2 ? 0 : passed;
}

function isPhaseComplete({ status }: Column, rows: readonly Row[], index: number): boolean {
  return (
    (status === 'done' || status === 'skipped') && rows.every(({ cells }) => isComplete(cells[index] ?? null))
  );
}

function isComplete(cell: Cell | null): boolean {
  return cell === null || completeMarks.has(cell.mark);
}

export interface CollapsedGroup {
  readonly shown: readonly Row[];
  readonly collapsed: readonly Row[];
}

export interface CollapseRowsRequest {
  /** Rows that stay visible because they contain the selection or the focus. */
  readonly keep: ReadonlySet<NodeId>;
  /** Names of hosts with a blocking finding. Warnings are common and appear only in the notes. */
  readonly blocked: ReadonlySet<string>;
}

/** Collapses completed rows without problems, if the matrix has too many rows. */
export function collapseRows(
  matrix: Matrix,
  group: Group,
  { keep, blocked }: CollapseRowsRequest,
): CollapsedGroup {
  const all = matrix.groups.reduce((sum, { rows }) => sum + rows.length, 0);
  const canCollapse = ({ node, cells }: Row) =>
    node !== null &&
    !keep.has(node.id) &&
    !blocked.has(node.hostname) &&
    node.status !== 'failed' &&
    cells.some((cell) => cell !== null) &&
    cells.every((cell) => isComplete(cell) && cell?.mark !== 'skipped');
  const collapsed = all > MAX_ROWS ? group.rows.filter(canCollapse) : [];
  if (collapsed.length < 2) return { shown: group.rows, collapsed: [] };
  const hidden = new Set(collapsed);
  return { shown: group.rows.filter((row) => !hidden.has(row)), collapsed };
}

/** The mark for a row's collapsed cells: skipped if any of them was skipped. */
export function collapsedMark({ cells }: Row, count: number): MarkName {
  const isSkipped = cells.slice(0, count).some((cell) => cell?.mark === 'skipped');
  return isSkipped ? 'skipped' : 'done';
}

/** The row's first step in column `from` or later. */
export function firstStep({ cells }: Row, from = 0): string | null {
  return cells.slice(from).find((cell) => cell !== null)?.step.stepId ?? null;
}

/** The first visible step of these rows; null if all their steps are in collapsed columns. */
export function firstVisibleStep(rows: readonly Row[], from: number): string | null {
  return rows.map((row) => firstStep(row, from)).find((step) => step !== null) ?? null;
}

export function collapsedSteps(
  { cells }: Row,
  count: number,
): { readonly done: number; readonly of: number } {
  const steps = cells.slice(0, count).filter((cell) => cell !== null);
  return { done: steps.filter(({ mark }) => mark !== 'skipped').length, of: steps.length };
}
