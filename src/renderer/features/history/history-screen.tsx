import { useState } from 'react';
import type { RunHeader } from '../../../shared/contract/runs.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';
import { Mark, runMark } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { formatTime } from '../../ui/time.ts';
import type { Comparison } from './run-comparison.tsx';
import { ComparisonView } from './run-comparison.tsx';
import './history.css';

export type ListedRun = RunHeader & { readonly clusterName: string };

export interface HistoryScreenProps {
  /** Newest first. Null until loaded. */
  readonly runs: readonly ListedRun[] | null;
  /** There are older runs than these. */
  readonly more: boolean;
  readonly error: WireError | null;
  readonly nowMs: number;
  /** At most two. */
  readonly selected: readonly RunId[];
  readonly onSelect: (runId: RunId) => void;
  /** Null until two runs are selected and loaded. */
  readonly comparison: Comparison | null;
  readonly hrefOf: (runId: RunId) => string;
}

/** Matches part of the cluster name, operation, status or id. */
export function filterRuns(runs: readonly ListedRun[], typed: string): readonly ListedRun[] {
  const query = typed.trim().toLowerCase();
  return runs.filter(({ clusterName, operation, status, error, id }) =>
    [clusterName, operationInfo(operation).title, describeRunStatus({ status, error }), id].some((part) =>
      part.toLowerCase().includes(query),
    ),
  );
}

export function HistoryScreen(props: HistoryScreenProps) {
  const { runs, more, error, comparison } = props;
  const [typed, setTyped] = useState('');
  const labels = text.history;
  const shown = filterRuns(runs ?? [], typed);
  return (
    <>
      <main className="history" aria-label={labels.title}>
        <header className="screen-head history-head" data-region="head">
          <h1>{labels.title}</h1>
          <span className="muted">{runs === null ? '' : labels.found(shown.length, runs.length)}</span>
          <span className="push" />
          <a href="#/audit">{text.audit.title}</a>
          <input
            type="search"
            aria-label={labels.filter}
            placeholder={labels.filter}
            value={typed}
            onChange={({ target }) => setTyped(target.value)}
          />
        </header>
        <section className="history-list" data-region="runs" aria-label={labels.list}>
          <ErrorNote error={error} />
          {shown.length === 0 ? null : <Runs {...props} shown={shown} />}
          {runs !== null && more ? (
            <p className="prose muted">
              <Message text={labels.newest(runs.length)} />
            </p>
          ) : null}
          <p className="prose muted">{listHint(props, shown.length)}</p>
        </section>
        {comparison === null ? null : <ComparisonView comparison={comparison} nowMs={props.nowMs} />}
      </main>
      <footer className="legend" />
    </>
  );
}

function listHint({ runs, error, comparison }: HistoryScreenProps, shown: number): string {
  const labels = text.history;
  if (runs === null) return error === null ? labels.loading : '';
  if (shown === 0) return runs.length === 0 ? labels.empty : labels.noResults;
  return comparison === null && runs.length > 1 ? labels.selectTwo : '';
}

function Runs({
  shown,
  selected,
  onSelect,
  hrefOf,
  nowMs,
}: HistoryScreenProps & { readonly shown: readonly ListedRun[] }) {
  const { columns, select } = text.history;
  return (
    <table>
      <thead>
        <tr>
          {Object.entries(columns).map(([name, title]) => (
            <th key={name} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {shown.map((run) => (
          <tr key={run.id} data-run={run.id} className={selected.includes(run.id) ? 'selected' : ''}>
            <td>
              <input
                type="checkbox"
                aria-label={select(run.id)}
                checked={selected.includes(run.id)}
                onChange={() => onSelect(run.id)}
              />
            </td>
            <td>
              <a href={hrefOf(run.id)}>
                {text.run.title(operationInfo(run.operation).title, run.clusterName)}
              </a>
            </td>
            <td className="host">{run.clusterName}</td>
            <td>
              <span className="row">
                <Mark name={runMark(run)} size={16} label="" /> {describeRunStatus(run)}
              </span>
            </td>
            <td className="mono">{formatTime(run.startedAt, nowMs)}</td>
            <td className="mono">{durationText(run, nowMs)}</td>
            <td className="muted detail">
              <Message text={run.error?.message ?? ''} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function durationText(run: ListedRun, nowMs: number): string {
  const end = isBusy(run) ? nowMs : Date.parse(run.finishedAt ?? '');
  const ms = end - Date.parse(run.startedAt);
  return Number.isNaN(ms) ? '' : formatDuration(ms);
}
