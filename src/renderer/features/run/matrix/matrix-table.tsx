import { type FocusEvent, type KeyboardEvent, useCallback, useMemo, useState } from 'react';
import { useStore } from 'zustand';
import type { Finding } from '../../../../shared/model/finding.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { text } from '../../../../shared/words/text.ts';
import type { ViewStore } from '../../../stores/view/view-store.ts';
import { toggled } from '../../../ui/toggled.ts';
import { collapsedColumns, collapseRows, firstVisibleStep, MAX_READABLE_COLUMNS } from './collapse.ts';
import { CollapsedHeader, focusStep } from './collapsed-cells.tsx';
import { type Column, type Group, type Matrix, onlyMark, type Row, tabStopOf } from './matrix.ts';
import { GroupRows, type WorstFindings } from './matrix-rows.tsx';
import { type Line, linesOf } from './row-blocks.ts';

/** Fits the longest word of a phase's title. */
const COLUMN_PX = 70;
const COLLAPSED_PX = 88;

export interface MatrixTableProps {
  readonly matrix: Matrix;
  readonly findings: readonly Finding[];
  readonly view: ViewStore;
  /** The clock of the main process, in milliseconds. */
  readonly appNow: number;
  readonly clusterName: string;
}

/** Phases are columns and nodes are rows. Arrow keys move between cells; Enter selects or deselects one. */
export function MatrixTable({ view, clusterName, appNow, ...props }: MatrixTableProps) {
  const [last, setLast] = useState<string | null>(null);
  const mark = useStore(view, (state) => state.mark);
  const matrix = useMemo(() => onlyMark(props.matrix, mark), [props.matrix, mark]);
  const worst = useMemo(() => worstFindings(props.findings), [props.findings]);
  const focused = useMemo(() => cellOfStep(props.matrix, last), [props.matrix, last]);
  const collapsed = useCollapsedColumns(props.matrix, view, { mark, focused: focused?.phaseId ?? null });
  const columns = useMemo(() => matrix.columns.slice(collapsed), [matrix, collapsed]);
  const { groups, onToggleBlock } = useLines(matrix, view, {
    mark,
    focused: focused?.nodeId ?? null,
    worst,
    from: collapsed,
  });
  const tabStop = useMemo(
    () => findTabStop(groups, { mark, last, from: collapsed }),
    [groups, mark, last, collapsed],
  );
  const rows = props.matrix.groups.flatMap((group) => group.rows).filter(({ node }) => node !== null);
  const first = groups.flatMap(({ lines }) => lines).find(({ kind }) => kind === 'row');
  return (
    <section className="matrix" data-region="matrix" aria-label={text.run.matrix}>
      <table
        style={
          columns.length > MAX_READABLE_COLUMNS
            ? {
                minWidth: `calc(var(--name-width) + ${columns.length * COLUMN_PX + (collapsed === 0 ? 0 : COLLAPSED_PX)}px)`,
              }
            : undefined
        }
        onKeyDown={moveFocus}
        onFocus={(event) => setLast(stepAt(event))}
      >
        <colgroup>
          <col className="names" />
          {collapsed === 0 ? null : <col style={{ width: COLLAPSED_PX }} />}
          {columns.map(({ phase }) => (
            <col key={phase.id} />
          ))}
        </colgroup>
        <thead>
          <tr>
            <th scope="col">
              <span className="caption">
                {text.run.nodes(rows.length)}
                <br />
                {text.run.phases(matrix.columns.length)}
              </span>
              <CollapseSwitch view={view} matrix={matrix} />
            </th>
            {collapsed === 0 ? null : (
              <CollapsedHeader count={collapsed} row={first?.kind === 'row' ? first.row : null} view={view} />
            )}
            {columns.map((column, index) => (
              <PhaseHeader
                key={column.phase.id}
                column={column}
                startsGroup={column.group !== columns[index - 1]?.group}
                last={index === columns.length - 1}
              />
            ))}
          </tr>
        </thead>
        {groups.map(({ group, lines, collapsedRows, expand }) => (
          <GroupRows
            key={group.id}
            group={group}
            lines={lines}
            collapsedRows={collapsedRows}
            onExpand={expand}
            onToggleBlock={onToggleBlock}
            columns={columns}
            collapsed={collapsed}
            only={mark}
            tabStop={tabStop}
            worst={worst}
            clusterName={clusterName}
            view={view}
            appNow={appNow}
          />
        ))}
      </table>
    </section>
  );
}

function worstFindings(findings: readonly Finding[]): WorstFindings {
  const worst = new Map<string, Finding>();
  for (const finding of findings) {
    const { severity, subject } = finding;
    const before = worst.get(subject.name);
    if (severity === 'ok' || before?.severity === 'block') continue;
    if (before === undefined || severity === 'block') worst.set(subject.name, finding);
  }
  return worst;
}

function cellOfStep({ groups }: Matrix, stepId: string | null) {
  if (stepId === null) return null;
  for (const { rows } of groups) {
    for (const { cells } of rows) {
      const cell = cells.find((one) => one?.step.stepId === stepId);
      if (cell != null) return cell.step;
    }
  }
  return null;
}

interface CollapseRequest {
  readonly mark: string | null;
  /** The phase with the keyboard focus. */
  readonly focused: string | null;
}

/** How many leading phases are collapsed. Phases with the selection or the focus stay visible. */
function useCollapsedColumns(matrix: Matrix, view: ViewStore, { mark, focused }: CollapseRequest): number {
  const { touch, allPhases, cell } = useStore(view);
  const selected = cell?.phaseId ?? null;
  return useMemo(() => {
    if (mark !== null || allPhases) return 0;
    const keep = new Set([selected, focused].filter((phase) => phase !== null));
    return collapsedColumns(matrix, { keep, always: touch });
  }, [matrix, mark, allPhases, touch, selected, focused]);
}

interface LinesRequest {
  readonly mark: string | null;
  /** The node with the keyboard focus. */
  readonly focused: NodeId | null;
  readonly worst: WorstFindings;
  /** The first visible column. */
  readonly from: number;
}

interface VisibleGroup {
  readonly group: Group;
  readonly lines: readonly Line[];
  /** How many completed rows are collapsed. */
  readonly collapsedRows: number;
  readonly expand: () => void;
}

/** The visible lines of each group: blocks if there are too many rows, and without collapsed rows. */
function useLines(matrix: Matrix, view: ViewStore, { mark, focused, worst, from }: LinesRequest) {
  const [expanded, setExpanded] = useState<ReadonlySet<string>>(new Set());
  const selected = useStore(view, ({ cell }) => cell?.nodeId ?? null);
  const onToggleBlock = useCallback((id: string) => setExpanded((before) => toggled(before, id)), []);
  const groups = useMemo(() => {
    const keep = new Set([selected, focused].filter((id) => id !== null));
    const blocked = new Set(
      [...worst].flatMap(([name, { severity }]) => (severity === 'block' ? [name] : [])),
    );
    const isPinned = ({ node }: Row) =>
      node !== null &&
      (keep.has(node.id) || (blocked.has(node.hostname) && blocked.size <= MAX_BLOCKED_ROWS));
    return matrix.groups.map((group): VisibleGroup => {
      const lines = linesOf(group.rows, { expanded, isPinned });
      const showsAll = mark !== null || expanded.has(group.id) || lines.some(({ kind }) => kind === 'block');
      const partition = showsAll
        ? { shown: group.rows, collapsed: [] }
        : collapseRows(matrix, group, { keep, blocked });
      const expand = () => {
        setExpanded((before) => new Set([...before, group.id]));
        focusStep(firstVisibleStep(partition.collapsed, from));
      };
      const hidden = new Set(partition.collapsed);
      const left = lines.filter((line) => line.kind === 'block' || !hidden.has(line.row));
      return { group, lines: left, collapsedRows: hidden.size, expand };
    });
  }, [matrix, mark, selected, focused, worst, from, expanded]);
  return { groups, onToggleBlock };
}

/** If more hosts than this are blocked, they are not listed one by one. */
const MAX_BLOCKED_ROWS = 24;

/** The tab stop is a visible cell, or else the first block. */
function findTabStop(
  groups: readonly VisibleGroup[],
  request: Parameters<typeof tabStopOf>[1],
): string | null {
  const visibleGroups = groups.map(({ group, lines }) => ({
    ...group,
    rows: lines.flatMap((line) => (line.kind === 'row' ? [line.row] : [])),
  }));
  const block = groups.flatMap(({ lines }) => lines).find(({ kind }) => kind === 'block');
  return (
    tabStopOf({ columns: [], groups: visibleGroups }, request) ??
    (block?.kind === 'block' ? block.block.id : null)
  );
}

/** Shown only if phases can collapse. */
function CollapseSwitch({ view, matrix }: { readonly view: ViewStore; readonly matrix: Matrix }) {
  const { touch, allPhases } = useStore(view);
  if (collapsedColumns(matrix, { keep: new Set(), always: touch }) === 0) return null;
  return (
    <button
      type="button"
      className="collapse-switch small"
      onClick={() => view.setState({ allPhases: !allPhases })}
    >
      {text.run.collapse.action(allPhases)} <kbd>U</kbd>
    </button>
  );
}

function PhaseHeader({ column, startsGroup, last }: { column: Column; startsGroup: boolean; last: boolean }) {
  const { phase, number, group, status, done, total } = column;
  const ends = `${number === 1 ? 'first' : ''} ${last ? 'last' : ''}`;
  return (
    <th scope="col" className={`phase-head ${status} ${ends}`} title={phase.purpose}>
      {group === null ? null : (
        <span className={startsGroup ? 'phase-group starts' : 'phase-group'} title={group}>
          {startsGroup ? group : ''}
        </span>
      )}
      <span className="phase-name">{phase.title}</span>
      <span className="phase-line">
        <span className="phase-number">{number}</span>
      </span>
      <span className="phase-count">
        {done}/{total}
      </span>
    </th>
  );
}

const steps: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [0, -1],
  ArrowRight: [0, 1],
  ArrowUp: [-1, 0],
  ArrowDown: [1, 0],
};

function stepAt({ target }: FocusEvent): string | null {
  return target.closest('td')?.dataset.step ?? null;
}

/** Arrow keys move to the next cell in that direction and skip empty ones. */
function moveFocus(event: KeyboardEvent<HTMLTableElement>): void {
  const step = steps[event.key];
  const from = document.activeElement?.closest<HTMLTableCellElement>('td, .square-row th');
  if (step === undefined || !from) return;
  const rows = [...event.currentTarget.querySelectorAll<HTMLTableRowElement>('tbody tr:not(.group)')];
  let row = rows.findIndex((candidate) => candidate.contains(from)) + step[0];
  let column = from.cellIndex + step[1];
  while (rows[row]?.cells[column] !== undefined) {
    const button = rows[row]?.cells[column]?.querySelector('button');
    if (button) {
      event.preventDefault();
      button.focus();
      return;
    }
    row += step[0];
    column += step[1];
  }
}
