import { describe, expect, it } from 'vitest';
import {
  collapsedColumns,
  collapsedMark,
  collapsedSteps,
  collapseRows,
  firstVisibleStep,
} from '../../../src/renderer/features/run/matrix/collapse.ts';
import { type Matrix, matrixOf, type Row } from '../../../src/renderer/features/run/matrix/matrix.ts';
import { type NodeId, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { endedRun } from './samples.ts';

const none = { keep: new Set<NodeId>(), blocked: new Set<string>() };
const nothing = { keep: new Set<string>(), always: false };
const { run: failed } = await endedRun('fails');
const { run: good } = await endedRun('good');

/** Repeats every row `count` times. */
function times(matrix: Matrix, count: number): Matrix {
  const copies = ({ node, cells }: Row): readonly Row[] =>
    Array.from({ length: count }, (_, index) => ({
      node: node && { ...node, id: nodeIdSchema.parse(`${node.id}-${index}`) },
      cells,
    }));
  return {
    ...matrix,
    groups: matrix.groups.map((group) => ({ ...group, rows: group.rows.flatMap(copies) })),
  };
}

it('shows a failed step in its cell although the phase has a later step for the same node', () => {
  const later = failed.steps
    .filter(({ status }) => status === 'failed')
    .map((step) => ({ ...step, status: 'pending' as const }));
  expect(later).not.toEqual([]);
  expect(matrixOf({ ...failed, steps: [...failed.steps, ...later] }).groups).toEqual(matrixOf(failed).groups);
});

describe('completed phases', () => {
  it('collapse up to the first incomplete one when there are more than twelve', () => {
    const matrix = matrixOf(failed);
    expect(matrix.columns).toHaveLength(13);
    expect(collapsedColumns(matrix, nothing)).toBe(9);
    const few = { ...matrix, columns: matrix.columns.slice(0, 12) };
    expect(collapsedColumns(few, nothing)).toBe(0);
    expect(collapsedColumns(few, { ...nothing, always: true })).toBe(9);
  });

  it('stay visible from the selected phase on, and when only one would collapse', () => {
    const matrix = matrixOf(failed);
    expect(collapsedColumns(matrix, { ...nothing, keep: new Set(['stage-bundle']) })).toBe(4);
    expect(collapsedColumns(matrix, { ...nothing, keep: new Set(['gather-facts']) })).toBe(0);
  });

  it('stay visible when the run is finished', () => {
    expect(collapsedColumns(matrixOf(good), nothing)).toBe(0);
  });

  it('collapse when a finished run has too many to read', () => {
    const matrix = matrixOf(good);
    const columns = [...matrix.columns, ...matrix.columns];
    expect(columns.length - collapsedColumns({ ...matrix, columns }, nothing)).toBe(10);
  });

  it.each(['failed', 'waiting', 'running', 'interrupted', 'rollback-failed', 'rolled-back'] as const)(
    'stay visible when a step is %s',
    (status) => {
      const steps = failed.steps.map((step) =>
        step.stepId === 'preflight/cluster' || step.phaseId === 'preflight' ? { ...step, status } : step,
      );
      expect(collapsedColumns(matrixOf({ ...failed, steps }), nothing)).toBe(2);
    },
  );

  it('are skipped when the focus moves to the first visible cell', () => {
    const [servers] = matrixOf(failed).groups;
    const rows = servers?.rows ?? [];
    expect(firstVisibleStep(rows, 0)).toMatch(/^connect\//);
    expect(firstVisibleStep(rows, 7)).toMatch(/^join-servers\//);
    expect(firstVisibleStep(rows, 13)).toBeNull();
  });

  it('count the done steps of a row', () => {
    const [servers] = matrixOf(failed).groups;
    const [row] = servers?.rows ?? [];
    if (row === undefined) throw new Error('no row');
    const { done, of } = collapsedSteps(row, 9);
    expect(done).toBe(of);
    expect(of).toBe(row.cells.slice(0, 9).filter((cell) => cell !== null).length);
  });
});

describe('completed rows', () => {
  const of = (matrix: Matrix, id: string) => {
    const group = matrix.groups.find((one) => one.id === id);
    if (group === undefined) throw new Error(`no ${id}`);
    return group;
  };

  it('stay visible while the matrix has room', () => {
    const matrix = matrixOf(good);
    expect(collapseRows(matrix, of(matrix, 'agents'), none).collapsed).toEqual([]);
  });

  it('collapse when there are more than 24, except the selected one', () => {
    const matrix = times(matrixOf(good), 5);
    const agents = of(matrix, 'agents');
    expect(collapseRows(matrix, agents, none)).toMatchObject({ shown: [], collapsed: { length: 25 } });
    const [, , , chosen] = agents.rows.flatMap(({ node }) => node?.id ?? []);
    const keep = new Set(chosen === undefined ? [] : [chosen]);
    expect(collapseRows(matrix, agents, { ...none, keep }).shown.map(({ node }) => node?.id)).toEqual([
      chosen,
    ]);
  });

  it('stay visible with a blocking finding, a failed node or a skipped step', () => {
    const matrix = times(matrixOf(good), 5);
    const agents = of(matrix, 'agents');
    const [first, second, third, ...rest] = agents.rows;
    if (first === undefined || second === undefined || third === undefined) throw new Error('no rows');
    const odd: readonly Row[] = [
      { ...first, node: first.node && { ...first.node, hostname: 'found' } },
      { ...second, node: second.node && { ...second.node, status: 'failed' } },
      { ...third, cells: third.cells.map((cell) => cell && { ...cell, mark: 'skipped' as const }) },
    ];
    const group = { ...agents, rows: [...odd, ...rest] };
    expect(collapseRows(matrix, group, { ...none, blocked: new Set(['found']) }).shown).toEqual(odd);
    expect(collapsedMark(third, 9)).toBe('done');
    expect(odd[2] && collapsedMark(odd[2], 9)).toBe('skipped');
  });

  it('collapse without hiding failed or unfinished rows', () => {
    const matrix = times(matrixOf(failed), 5);
    const { shown, collapsed } = collapseRows(matrix, of(matrix, 'agents'), none);
    expect(shown.length).toBeGreaterThan(0);
    for (const { cells } of collapsed)
      for (const cell of cells) if (cell !== null) expect(['done', 'unchanged']).toContain(cell.mark);
    expect(shown.some(({ cells }) => cells.some((cell) => cell?.mark === 'failed'))).toBe(true);
    // The cluster's own row never collapses.
    expect(collapseRows(matrix, of(matrix, 'cluster'), none).collapsed).toEqual([]);
  });
});
