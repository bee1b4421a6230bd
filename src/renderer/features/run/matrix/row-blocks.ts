import type { MarkName } from '../../../ui/mark.tsx';
import { isDone, type Row } from './matrix.ts';

/** A group with more rows than this is shown as blocks, because rows would give no overview. */
export const BLOCKS_ABOVE = 120;

const BLOCK_SIZE = 84;

/** The most rows that a collapsed block still shows because they need attention. */
const MAX_EXCEPTIONS = 12;

/** Consecutive rows shown as one line. */
export interface RowBlock {
  readonly id: string;
  readonly rows: readonly Row[];
}

export type Line =
  | { readonly kind: 'row'; readonly row: Row }
  | { readonly kind: 'block'; readonly block: RowBlock; readonly isOpen: boolean };

export interface LinesRequest {
  /** Ids of the expanded blocks. */
  readonly expanded: ReadonlySet<string>;
  /** Whether a row is always shown: it is selected, has the focus, or has a blocking finding. */
  readonly isPinned: (row: Row) => boolean;
}

/** A group's rows, or blocks of them if there are too many. */
export function linesOf(rows: readonly Row[], { expanded, isPinned }: LinesRequest): readonly Line[] {
  if (rows.length <= BLOCKS_ABOVE) return rows.map((row) => ({ kind: 'row', row }));
  const count = Math.ceil(rows.length / BLOCK_SIZE);
  return Array.from({ length: count }, (_, index): readonly Line[] => {
    const own = rows.slice(index * BLOCK_SIZE, (index + 1) * BLOCK_SIZE);
    // Named after its first row, because a filter changes which rows are at this position.
    const block = { id: `block of ${own[0]?.node?.id ?? index}`, rows: own };
    const isOpen = expanded.has(block.id);
    const shown = isOpen ? block.rows : exceptionRows(block, isPinned);
    return [{ kind: 'block', block, isOpen }, ...shown.map((row): Line => ({ kind: 'row', row }))];
  }).flat();
}

/** The rows that a collapsed block shows: pinned ones, then failed ones, then waiting ones, up to the limit. */
function exceptionRows({ rows }: RowBlock, isPinned: (row: Row) => boolean): readonly Row[] {
  const exceptions = new Set(rows.filter(isPinned));
  for (const marks of [broken, waiting]) {
    for (const row of rows) {
      if (exceptions.size >= MAX_EXCEPTIONS) break;
      if (row.cells.some((cell) => cell !== null && marks.has(cell.mark))) exceptions.add(row);
    }
  }
  return rows.filter((row) => exceptions.has(row));
}

const broken: ReadonlySet<MarkName> = new Set(['failed', 'interrupted']);
const waiting: ReadonlySet<MarkName> = new Set(['waiting']);

export interface BlockCell {
  /** The worst mark in the block. */
  readonly mark: MarkName;
  /** How many steps are done; with a filter, how many match it. */
  readonly done: number;
  readonly of: number;
}

const worstFirst: readonly MarkName[] = [
  'failed',
  'interrupted',
  'waiting',
  'rolling-back',
  'running',
  'queued',
  'pending',
  'rolled-back',
  'skipped',
  'done',
];

/** Null if the phase applies to no row of the block, or none matches the filter. */
export function blockCell({ rows }: RowBlock, column: number, only: string | null): BlockCell | null {
  const cells = rows.flatMap((row) => row.cells[column] ?? []);
  const shown = cells.filter(({ mark }) => only === null || mark === only);
  const [first] = shown;
  if (first === undefined) return null;
  const mark = worstFirst.find((one) => shown.some((cell) => cell.mark === one)) ?? first.mark;
  const done = only === null ? shown.filter(({ step }) => isDone(step)).length : shown.length;
  return { mark, done, of: cells.length };
}
