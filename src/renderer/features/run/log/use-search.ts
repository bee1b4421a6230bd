import { useEffect, useState } from 'react';
import type { LogFilter } from '../../../../shared/model/event.ts';
import type { FollowedLog, LogState, OpenLog } from '../../../stores/projections/log-store.ts';
import { useFollowedLog, useLogState } from './use-log.ts';

/** Previous or next match. */
export type Direction = 1 | -1;

export interface SearchRequest {
  readonly openLog: OpenLog;
  readonly filter: LogFilter;
  /** Whether the search field is shown. */
  readonly open: boolean;
  /** Called before jumping to a match. */
  readonly onJump: () => void;
}

export interface Search {
  readonly query: string;
  readonly found: LogState;
  /** Index of the current match; -1 before the first jump. */
  readonly index: number;
  /** Sequence number of the current match. */
  readonly currentMatch: number | null;
  /** @param by where to jump as soon as there is a match. */
  readonly onSearch: (next: string, by?: Direction) => void;
  readonly onStep: (by: Direction) => void;
}

/** A jump that waits for the results of its search. */
interface PendingJump {
  readonly by: Direction;
  /** The previous search, whose results must be ignored. */
  readonly before: FollowedLog | null;
}

export function useSearch({ openLog, filter, open, onJump }: SearchRequest): Search {
  const [query, setQuery] = useState('');
  const [index, setIndex] = useState(-1);
  const [pending, setPending] = useState<PendingJump | null>(null);
  const searchFilter = query === '' || !open ? null : { ...filter, text: query };
  const matches = useFollowedLog(openLog, searchFilter);
  const found = useLogState(matches);
  /** @returns false if more results are needed first. */
  const jump = (by: Direction): boolean => {
    const state = matches?.store.getState();
    if (state === undefined || !isReady(state, by, index)) return false;
    if (state.count === 0) return true;
    onJump();
    setIndex(nextMatch(index, by, state.count));
    return true;
  };
  const onStep = (by: Direction) => {
    setPending(jump(by) ? null : { by, before: null });
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: retries whenever more matches arrive.
  useEffect(() => {
    if (pending !== null && matches !== pending.before && jump(pending.by)) setPending(null);
  }, [pending, matches, found]);
  const onSearch = (next: string, by?: Direction) => {
    if (next === query) return;
    setIndex(-1);
    setQuery(next);
    setPending(by === undefined ? null : { by, before: matches });
  };
  const currentMatch = index < 0 ? null : (matches?.sequenceAt(index) ?? null);
  return { query, found, index, currentMatch, onSearch, onStep };
}

/** Wraps around at both ends. The first jump goes to the first or the last match. */
export function nextMatch(index: number, by: Direction, count: number): number {
  return (Math.max(index, by === 1 ? -1 : 0) + by + count) % count;
}

/** Matches arrive oldest first: the next one is known at once, the last one only after the scan. */
function isReady({ count, scannedTo, lastSequence }: LogState, by: Direction, index: number): boolean {
  if (by === 1 ? count > 0 : index > 0) return true;
  return lastSequence !== null && scannedTo >= lastSequence;
}
