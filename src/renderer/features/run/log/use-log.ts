import { useEffect, useState } from 'react';
import type { LogFilter, RunEvent } from '../../../../shared/model/event.ts';
import type { FollowedLog, LogState, OpenLog } from '../../../stores/projections/log-store.ts';

/** Follows the filtered log while mounted. Null until it is open, and if `filter` is null. */
export function useFollowedLog(openLog: OpenLog, filter: LogFilter | null): FollowedLog | null {
  const [log, setLog] = useState<FollowedLog | null>(null);
  const key = JSON.stringify(filter);
  // biome-ignore lint/correctness/useExhaustiveDependencies: filters are compared by value.
  useEffect(() => {
    if (filter === null) return setLog(null);
    const opened = openLog(filter);
    setLog(opened);
    return opened.stop;
  }, [openLog, key]);
  return log;
}

const unknown: LogState = { count: 0, scannedTo: 0, lastSequence: null, error: null };

/** Updates at most once per frame. */
export function useLogState(log: FollowedLog | null): LogState {
  const [state, setState] = useState<LogState>(unknown);
  useEffect(() => {
    if (log === null) return setState(unknown);
    let frame = 0;
    const show = () => {
      frame = 0;
      setState(log.store.getState());
    };
    show();
    const unsubscribe = log.store.subscribe(() => {
      if (frame === 0) frame = requestAnimationFrame(show);
    });
    return () => {
      unsubscribe();
      cancelAnimationFrame(frame);
    };
  }, [log]);
  return state;
}

export interface LoadedLines {
  readonly log: FollowedLog | null;
  /** Index of the first line. */
  readonly from: number;
  readonly events: readonly RunEvent[];
  /** Lines in the whole log at the time of the request. */
  readonly count: number;
}

const nothing: LoadedLines = { log: null, from: 0, events: [], count: 0 };

export interface LineRange {
  readonly from: number;
  readonly count: number;
  /** Lines in the whole log. */
  readonly of: number;
  /** Whether to follow the end of the log. */
  readonly follows: boolean;
}

const RETRY_MS = 1000;

/**
 * Loads the requested lines, one request at a time. The next request uses the latest range, so a fast-growing log renders less
 * often but never lags.
 */
export function useLines(log: FollowedLog | null, range: LineRange): LoadedLines {
  const [loaded, setLoaded] = useState<LoadedLines>(nothing);
  const [loading, setLoading] = useState(false);
  const { from, count, of, follows } = range;
  const isNew = !follows || loaded.count === of;
  const isLoaded = loaded.log === log && isNew && covers(loaded, range);
  useEffect(() => {
    if (log === null || loading || isLoaded) return;
    if (count === 0) return setLoaded({ log, from, events: [], count: of });
    setLoading(true);
    // The log's own state reports the error.
    const request = log.lines(from, count).catch(() => null);
    void request.then((events) => {
      if (events !== null) setLoaded({ log, from, events, count: of });
      if (events !== null) setLoading(false);
      else setTimeout(() => setLoading(false), RETRY_MS);
    });
  }, [log, loading, isLoaded, from, count, of]);
  return loaded.log === log ? loaded : nothing;
}

function covers({ from, events }: LoadedLines, range: LineRange): boolean {
  return from <= range.from && from + events.length >= range.from + range.count;
}
