import { createContext, useContext, useEffect } from 'react';
import type { ClusterId } from '../../shared/model/ids.ts';
import type { LastReadings } from '../../shared/model/last-reading.ts';
import type { LiveState } from '../../shared/model/live-state.ts';
import { liveText } from '../../shared/words/live-state.ts';
import {
  describeReady,
  describeRequests,
  describeUnknown,
  knownProblems,
  summaryText,
} from '../../shared/words/live-summary.ts';
import { Mark, type MarkName } from './mark.tsx';
import './live-summary.css';

export interface LiveStatesValue {
  readonly readings: LastReadings;
  readonly isAutomatic: boolean;
  readonly onAutomatic: (isOn: boolean) => void;
  /** Marks a cluster as visible until the returned function is called. */
  readonly watch: (clusterId: ClusterId, isOpen: boolean) => () => void;
  readonly add: (clusterId: ClusterId, state: LiveState) => void;
}

/** The default value reads nothing. It is for screens that are rendered on their own, as in tests. */
export const LiveStatesContext = createContext<LiveStatesValue>({
  readings: new Map(),
  isAutomatic: false,
  onAutomatic: () => undefined,
  watch: () => () => undefined,
  add: () => undefined,
});

export interface LiveSummaryProps {
  readonly clusterId: ClusterId;
  /** Whether a run is in progress on the cluster. */
  readonly isBusy: boolean;
  readonly maxProblems: number;
  readonly nowMs: number;
  readonly onDetails: () => void;
}

/** The live state of a cluster in a few lines. It is refreshed while this is shown. */
export function LiveSummary({ clusterId, isBusy, maxProblems, nowMs, onDetails }: LiveSummaryProps) {
  const { readings, watch, isAutomatic, onAutomatic } = useContext(LiveStatesContext);
  useEffect(() => watch(clusterId, true), [watch, clusterId]);
  const last = readings.get(clusterId);
  return (
    <section className="live-summary" aria-label={summaryText.title}>
      <div className="live-facts">
        <p className="live-line">
          <span className="row">
            <Mark name={markOf(last?.state)} size={16} label="" />
            <b>{last === undefined ? summaryText.notRead : describeReady(last.state)}</b>
          </span>
          {last === undefined ? null : (
            <span className="small muted">{summaryText.age(nowMs - last.receivedAtMs)}</span>
          )}
          {isBusy && isAutomatic ? <span className="small muted">{summaryText.duringRun}</span> : null}
        </p>
        {last === undefined ? null : <Facts state={last.state} maxProblems={maxProblems} />}
      </div>
      <div className="live-controls">
        <button type="button" className="btn slim" onClick={onDetails}>
          {liveText.button}
        </button>
        <label className="checkbox small">
          <input type="checkbox" checked={isAutomatic} onChange={() => onAutomatic(!isAutomatic)} />
          {summaryText.automatic}
        </label>
      </div>
    </section>
  );
}

function markOf(state: LiveState | undefined): MarkName {
  if (state === undefined) return 'unchecked';
  if (knownProblems(state).length > 0) return 'warns';
  return state.nodes.status === 'unknown' ? 'unchecked' : 'active';
}

function Facts({ state, maxProblems }: { readonly state: LiveState; readonly maxProblems: number }) {
  const problems = [...new Set(knownProblems(state))];
  const more = problems.length - maxProblems;
  const notes = [describeRequests(state), describeUnknown(state)].filter((note) => note !== null);
  return (
    <>
      {problems.slice(0, maxProblems).map((problem, index) => (
        <p key={problem} className="small live-problem">
          <span title={problem}>{problem}</span>
          {more > 0 && index === maxProblems - 1 ? <b>{summaryText.more(more)}</b> : null}
        </p>
      ))}
      <p className="small muted live-notes">{notes.join('. ')}</p>
    </>
  );
}
