import { memo } from 'react';
import { useStore } from 'zustand';
import type { Finding } from '../../../../shared/model/finding.ts';
import type { PhaseStatus, RunStep } from '../../../../shared/model/run.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import { text } from '../../../../shared/words/text.ts';
import type { ViewStore } from '../../../stores/view/view-store.ts';
import { InitialFlag, Mark, type MarkName } from '../../../ui/mark.tsx';
import { clockDuration } from '../../../ui/time.ts';
import { CollapsedCell, CollapsedRows } from './collapsed-cells.tsx';
import { type Cell, type Column, type Group, type Row, stepDurationMs } from './matrix.ts';
import { blockCell, type Line, type RowBlock } from './row-blocks.ts';

/** The worst finding of each host, by host name. */
export type WorstFindings = ReadonlyMap<string, Finding>;

export interface GroupRowsProps {
  readonly group: Group;
  readonly lines: readonly Line[];
  /** How many completed rows are collapsed. */
  readonly collapsedRows: number;
  readonly onExpand: () => void;
  readonly onToggleBlock: (id: string) => void;
  readonly columns: readonly Column[];
  /** How many phases before these columns are collapsed. */
  readonly collapsed: number;
  /** The legend filter, or null. */
  readonly only: string | null;
  /** The id of the step or block that is the tab stop. */
  readonly tabStop: string | null;
  readonly worst: WorstFindings;
  readonly clusterName: string;
  readonly view: ViewStore;
  /** The clock of the main process, in milliseconds. */
  readonly appNow: number;
}

const groupText = {
  cluster: [text.run.wholeCluster, ''],
  servers: [text.run.servers, text.run.serversHint],
  agents: [text.run.agents, text.run.agentsHint],
} as const;

export function GroupRows(props: GroupRowsProps) {
  const { group, lines, collapsedRows, onExpand, columns, collapsed } = props;
  const [title, hint] = groupText[group.id];
  const width = columns.length + 1 + (collapsed === 0 ? 0 : 1);
  return (
    <tbody>
      <tr className="group">
        <th scope="rowgroup" colSpan={width}>
          <span className="caption">{title}</span>{' '}
          <span className="small muted">{group.isOrdered ? hint : ''}</span>
        </th>
      </tr>
      {lines.map((line) =>
        line.kind === 'row' ? (
          <NodeRow key={line.row.node?.id ?? 'cluster'} {...props} row={line.row} />
        ) : (
          <BlockRow
            key={line.block.id}
            block={line.block}
            isOpen={line.isOpen}
            isTabStop={line.block.id === props.tabStop}
            columns={columns}
            collapsed={collapsed}
            only={props.only}
            onToggle={props.onToggleBlock}
          />
        ),
      )}
      {collapsedRows === 0 ? null : (
        <CollapsedRows count={collapsedRows} columns={width} onExpand={onExpand} />
      )}
    </tbody>
  );
}

function NodeRow({ row, ...props }: GroupRowsProps & { readonly row: Row }) {
  const { columns, collapsed, only, view } = props;
  const name = row.node?.hostname ?? props.clusterName;
  return (
    <tr>
      <RowName row={row} name={name} worst={props.worst.get(name)} />
      {collapsed === 0 ? null : <CollapsedCell row={row} host={name} count={collapsed} view={view} />}
      {columns.map(({ phase, status }, index) => {
        const cell = row.cells[collapsed + index] ?? null;
        return (
          <MatrixCell
            key={phase.id}
            step={cell === null || (only !== null && cell.mark !== only) ? null : cell.step}
            mark={cell?.mark ?? 'pending'}
            duration={cell === null ? '' : durationText(cell, props.appNow)}
            isTabStop={cell !== null && cell.step.stepId === props.tabStop}
            phaseId={phase.id}
            title={phase.title}
            status={status}
            host={name}
            view={view}
          />
        );
      })}
    </tr>
  );
}

function RowName({
  row: { node },
  name,
  worst,
}: {
  readonly row: Row;
  readonly name: string;
  readonly worst: Finding | undefined;
}) {
  return (
    <th scope="row">
      <span className="row">
        {node === null ? null : <Mark name={node.status} />}
        <span className="host">{name}</span>
        {node?.isInitial === true ? (
          // A label would push the host name out of its column, so it is a tooltip.
          <span className="row muted initial" title={text.fleet.initial}>
            <InitialFlag />
          </span>
        ) : null}
        {worst === undefined ? null : (
          <span title={oneLine(worst.fact)}>
            <Mark
              name={worst.severity === 'block' ? 'blocks' : 'warns'}
              size={16}
              label={`${worst.rule}: ${oneLine(worst.fact)}`}
            />
          </span>
        )}
      </span>
    </th>
  );
}

export interface MatrixCellProps {
  /** Null if the phase does not apply to the row, or the cell is filtered out. */
  readonly step: RunStep | null;
  readonly mark: MarkName;
  readonly duration: string;
  /** The matrix has one tab stop; arrow keys move on from there. */
  readonly isTabStop: boolean;
  readonly phaseId: string;
  readonly title: string;
  readonly status: PhaseStatus;
  readonly host: string;
  readonly view: ViewStore;
}

/** One phase on one node; an empty track if the phase does not apply to the node. */
const MatrixCell = memo(function MatrixCell(props: MatrixCellProps) {
  const { step, mark, duration, isTabStop, phaseId, title, status, host, view } = props;
  const nodeId = step?.nodeId ?? null;
  const selected = useStore(view, (state) => state.cell?.nodeId === nodeId && state.cell.phaseId === phaseId);
  if (step === null) {
    return (
      <td className={`no-step on-${status}`}>
        <span className="track" />
      </td>
    );
  }
  const toggle = () => view.setState({ cell: selected ? null : { nodeId, phaseId } });
  return (
    <td className={`${mark} ${selected ? 'selected' : ''}`} data-step={step.stepId}>
      <span className="track" />
      <button
        type="button"
        className="cell"
        tabIndex={isTabStop ? 0 : -1}
        aria-pressed={selected}
        aria-label={text.run.cellLabel(host, title, text.marks[mark], duration)}
        title={step.title}
        onClick={toggle}
      >
        <Mark name={mark} label="" />
        {duration === '' ? null : <span className="time">{duration}</span>}
      </button>
    </td>
  );
});

/** `appNow` is the clock of the main process, in milliseconds. */
function durationText({ step, mark }: Cell, appNow: number): string {
  if (mark === 'skipped') return '';
  if (step.status === 'rolling-back' || step.status === 'rolled-back' || step.status === 'rollback-failed') {
    const ms = stepDurationMs({ startedAt: step.undoStartedAt, finishedAt: step.undoFinishedAt }, appNow);
    return ms === null ? '' : clockDuration(ms);
  }
  const ms = stepDurationMs(step, appNow);
  return ms === null ? '' : clockDuration(ms);
}

export interface BlockRowProps {
  readonly block: RowBlock;
  readonly isOpen: boolean;
  readonly isTabStop: boolean;
  readonly columns: readonly Column[];
  /** How many phases before these columns are collapsed. */
  readonly collapsed: number;
  /** The legend filter, or null. */
  readonly only: string | null;
  readonly onToggle: (id: string) => void;
}

/** Many hosts as one row, with the worst status and the done count of each phase. Enter expands and collapses it. */
const BlockRow = memo(function BlockRow(props: BlockRowProps) {
  const { block, isOpen, isTabStop, columns, collapsed, only, onToggle } = props;
  const words = text.run.block;
  const [first, last] = [block.rows[0], block.rows.at(-1)].map((row) => row?.node?.hostname ?? '');
  const name = words.name(first ?? '', last ?? '');
  const toggle = () => onToggle(block.id);
  return (
    <tr className="square-row">
      <th scope="row" title={name}>
        <button type="button" tabIndex={isTabStop ? 0 : -1} aria-expanded={isOpen} onClick={toggle}>
          <span className="host">{first}</span>{' '}
          <span className="small muted">{words.more(block.rows.length - 1)}</span>
        </button>
      </th>
      {collapsed === 0 ? null : (
        <td className="no-step on-done">
          <span className="track" />
        </td>
      )}
      {columns.map(({ phase, status }, index) => {
        const cell = blockCell(block, collapsed + index, only);
        if (cell === null) {
          return (
            <td key={phase.id} className={`no-step on-${status}`}>
              <span className="track" />
            </td>
          );
        }
        const done = words.done(cell.done, cell.of);
        return (
          <td key={phase.id} className={cell.mark}>
            <span className="track" />
            <button
              type="button"
              className="cell"
              tabIndex={-1}
              aria-expanded={isOpen}
              aria-label={text.run.cellLabel(name, phase.title, text.marks[cell.mark], done)}
              onClick={toggle}
            >
              <Mark name={cell.mark} label="" />
              <span className="time">{done}</span>
            </button>
          </td>
        );
      })}
    </tr>
  );
});
