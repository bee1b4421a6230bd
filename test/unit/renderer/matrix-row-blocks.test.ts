import { describe, expect, it } from 'vitest';
import type { Cell, Row } from '../../../src/renderer/features/run/matrix/matrix.ts';
import {
  BLOCKS_ABOVE,
  blockCell,
  type Line,
  linesOf,
} from '../../../src/renderer/features/run/matrix/row-blocks.ts';
import { nodeIdSchema, stepIdSchema } from '../../../src/shared/model/ids.ts';
import type { RunStep } from '../../../src/shared/model/run.ts';
import { freshRun } from './samples.ts';

const [step] = freshRun().steps;
const [node] = freshRun().nodes;
if (step === undefined || node === undefined) throw new Error('an empty run');

const marks = { done: 'done', failed: 'failed', running: 'running', waiting: 'waiting' } as const;

function cell(host: string, status: keyof typeof marks): Cell {
  const own: RunStep = { ...step, stepId: stepIdSchema.parse(`connect/${host}`), status } as RunStep;
  return { step: own, mark: marks[status] };
}

/** `count` rows that are all done, except those given by index. */
function rows(count: number, odd: Readonly<Record<number, keyof typeof marks>> = {}): readonly Row[] {
  return Array.from({ length: count }, (_, index) => {
    const host = `a${index}`;
    const own = node === undefined ? null : { ...node, id: nodeIdSchema.parse(host), hostname: host };
    return { node: own, cells: [cell(host, odd[index] ?? 'done'), null] };
  });
}

const summarize = (lines: readonly Line[]) =>
  lines.map((line) => (line.kind === 'row' ? line.row.node?.hostname : `${line.block.rows.length}`));
const none = { expanded: new Set<string>(), isPinned: () => false };

describe('lines of a group', () => {
  it('are plain rows up to the limit', () => {
    const few = linesOf(rows(BLOCKS_ABOVE), none);
    expect(few).toHaveLength(BLOCKS_ABOVE);
    expect(few.every(({ kind }) => kind === 'row')).toBe(true);
  });

  it('are blocks above the limit, each followed by its failed and waiting rows', () => {
    const many = linesOf(rows(200, { 3: 'failed', 90: 'waiting', 91: 'running' }), none);
    expect(summarize(many)).toEqual(['84', 'a3', '84', 'a90', '32']);
  });

  it('list a limited number of failed rows, always including the selected one', () => {
    const down = Object.fromEntries(Array.from({ length: 84 }, (_, index) => [index, 'failed' as const]));
    const isPinned = (row: Row) => row.node?.hostname === 'a70';
    const many = linesOf(rows(200, down), { ...none, isPinned });
    expect(summarize(many)).toHaveLength(12 + 3);
    expect(summarize(many)).toContain('a70');
  });

  it('include all rows of an expanded block', () => {
    const many = linesOf(rows(200), { ...none, expanded: new Set(['block of a84']) });
    expect(summarize(many)).toHaveLength(3 + 84);
    expect(many.map((line) => line.kind === 'block' && line.isOpen).filter(Boolean)).toHaveLength(1);
  });
});

describe("a block's cell", () => {
  const block = { id: 'block 0', rows: rows(84, { 1: 'running', 2: 'failed' }) };

  it('has the worst mark of its rows and the done count', () => {
    expect(blockCell(block, 0, null)).toEqual({ mark: 'failed', done: 82, of: 84 });
    expect(blockCell(block, 1, null)).toBeNull();
  });

  it('counts only the rows that match the filter', () => {
    expect(blockCell(block, 0, 'running')).toEqual({ mark: 'running', done: 1, of: 84 });
    expect(blockCell(block, 0, 'waiting')).toBeNull();
  });
});
