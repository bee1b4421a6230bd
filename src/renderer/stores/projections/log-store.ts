import { createStore, type StoreApi } from 'zustand/vanilla';
import { MAX_LOG_LINES } from '../../../shared/contract/log.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { LogFilter, RunEvent, SequenceRange } from '../../../shared/model/event.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import { type Client, isConnectionLost, type OpenStream } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { type Later, retryLater } from './live.ts';

export interface LogState {
  /** The number of matching lines so far. */
  readonly count: number;
  readonly scannedTo: number;
  /** The newest event. The search is still in progress while `scannedTo` is lower. Null until loaded. */
  readonly lastSequence: number | null;
  readonly error: WireError | null;
}

/** The filtered log of a run. Only sequence numbers are kept in memory; lines are loaded on demand. */
export interface FollowedLog {
  readonly store: StoreApi<LogState>;
  /** @returns null while disconnected. @throws MusterError */
  lines(position: number, count: number): Promise<readonly RunEvent[] | null>;
  /** The position of the first line with this sequence number or a higher one. */
  positionOf(sequence: number): number;
  /** Waits until all current lines are searched, then returns the number of matches. Null if stopped before that. */
  counted(): Promise<number | null>;
  /** Null if there is no line at that position. */
  sequenceAt(position: number): number | null;
  stop(): void;
}

export type OpenLog = (filter: LogFilter) => FollowedLog;

const initialState: LogState = { count: 0, scannedTo: 0, lastSequence: null, error: null };

/** Follows the log until `stop` is called. After a reconnect, the search starts again. */
export function followLog(
  connection: Connection,
  request: { readonly runId: RunId; readonly filter: LogFilter },
  later: Later = retryLater,
): FollowedLog {
  const store = createStore<LogState>(() => initialState);
  let index: LogIndex = createLogIndex();
  const stopping = new AbortController();
  let open: OpenStream | null = null;
  const start = (client: Client) => {
    let fresh: LogIndex | null = createLogIndex();
    open?.close();
    open = client.stream('log.matches', request, {
      onItem: ({ ranges, scannedTo, lastSequence }) => {
        // Keep showing the old index until the new one has data.
        if (fresh !== null) index = fresh;
        fresh = null;
        index.add(ranges);
        store.setState({ count: index.count(), scannedTo, lastSequence, error: null });
      },
      onEnd: (error) => {
        if (stopping.signal.aborted || error === null || isConnectionLost(error)) return;
        store.setState({ error: toWireError(error) });
        if (error.code !== 'not-found') later(() => retry(client));
      },
    });
  };
  const retry = (client: Client) => {
    const state = connection.state();
    if (!stopping.signal.aborted && state.status === 'open' && state.client === client) start(client);
  };
  const onState = () => {
    const state = connection.state();
    if (state.status === 'open') start(state.client);
  };
  const unlisten = connection.onDidChange(onState);
  onState();
  return {
    store,
    lines: (position, count) =>
      linesAt(connection, request.runId, index.ranges(position, Math.min(count, MAX_LOG_LINES))),
    positionOf: (sequence) => index.positionOf(sequence),
    counted: () => countedTo(store, stopping.signal),
    sequenceAt: (position) => index.ranges(position, 1)[0]?.[0] ?? null,
    stop: () => {
      stopping.abort();
      unlisten();
      open?.close();
    },
  };
}

/** @returns the number of matches up to the currently newest event, or null if aborted first. */
export function countedTo(store: StoreApi<LogState>, signal: AbortSignal): Promise<number | null> {
  const newest = store.getState().lastSequence ?? 0;
  return new Promise((resolve) => {
    const check = ({ scannedTo, count }: LogState) => {
      if (!signal.aborted && scannedTo < newest) return;
      unlisten();
      signal.removeEventListener('abort', onAbort);
      resolve(signal.aborted ? null : count);
    };
    const onAbort = () => check(store.getState());
    const unlisten = store.subscribe(check);
    signal.addEventListener('abort', onAbort);
    onAbort();
  });
}

/** @returns null while disconnected. @throws MusterError */
async function linesAt(
  connection: Connection,
  runId: RunId,
  ranges: readonly SequenceRange[],
): Promise<readonly RunEvent[] | null> {
  const state = connection.state();
  if (state.status !== 'open') return null;
  if (ranges.length === 0) return [];
  try {
    return await state.client.call('log.lines', { runId, ranges: ranges.map(([from, to]) => [from, to]) });
  } catch (error) {
    if (isConnectionLost(error)) return null;
    throw error;
  }
}

/** Maps between the position of a line in the filtered log (from 0) and its event's sequence number. Stores only ranges. */
interface LogIndex {
  /** The ranges must come after all earlier ones. */
  add(ranges: readonly SequenceRange[]): void;
  count(): number;
  /** The sequence numbers of up to `count` lines. */
  ranges(position: number, count: number): readonly SequenceRange[];
  /** The position of the first line with this sequence number or a higher one. `count()` if there is none. */
  positionOf(sequence: number): number;
}

export function createLogIndex(): LogIndex {
  const stored: [number, number][] = [];
  /** The position of the first line of each range. */
  const positions: number[] = [];
  const count = () => {
    const last = stored.at(-1);
    return last === undefined ? 0 : (positions.at(-1) ?? 0) + last[1] - last[0] + 1;
  };
  /** The index of the last range whose key is at most `target`, or -1. */
  const rangeAt = (target: number, key: (index: number) => number) => {
    let [low, high] = [0, stored.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (key(middle) <= target) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  };
  return {
    add: (ranges) => {
      for (const [from, to] of ranges) {
        const last = stored.at(-1);
        if (last !== undefined && from === last[1] + 1) last[1] = to;
        else {
          positions.push(count());
          stored.push([from, to]);
        }
      }
    },
    count,
    ranges: (position, target) => {
      const found: [number, number][] = [];
      let remaining = target;
      let at = Math.max(0, position);
      for (let index = rangeAt(at, (i) => positions[i] ?? 0); remaining > 0; index += 1) {
        const range = stored[index];
        if (range === undefined) break;
        const from = range[0] + at - (positions[index] ?? 0);
        const to = Math.min(range[1], from + remaining - 1);
        if (from <= to) found.push([from, to]);
        remaining -= to - from + 1;
        at += to - from + 1;
      }
      return found;
    },
    positionOf: (sequence) => {
      const index = rangeAt(sequence, (i) => stored[i]?.[0] ?? 0);
      const range = stored[index];
      if (range === undefined) return 0;
      return (positions[index] ?? 0) + Math.min(sequence, range[1] + 1) - range[0];
    },
  };
}
