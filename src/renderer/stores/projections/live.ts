import { toWireError, type WireError } from '../../../shared/model/error.ts';
import { isConnectionLost } from '../../api/client.ts';

/**
 * Data and its freshness. `known` survives errors, so a screen always shows the last values. Times are milliseconds by this
 * window's clock.
 */
export interface Live<T> {
  readonly known: T | null;
  /** When the last update arrived. Null until loaded. */
  readonly updatedAtMs: number | null;
  /** The stream is open, so no updates means no changes. */
  readonly connected: boolean;
  readonly error: WireError | null;
  /** The main process's clock minus this window's. */
  readonly clockOffsetMs: number;
}

const RETRY_MS = 2000;

/** Runs `work` after a delay. Tests pass a shorter one. */
export type Later = (work: () => void) => void;

/** Waits long enough for a temporary error to clear. */
export const retryLater: Later = (work) => {
  setTimeout(work, RETRY_MS);
};

export function notLoaded<T>(): Live<T> {
  return { known: null, updatedAtMs: null, connected: false, error: null, clockOffsetMs: 0 };
}

/** @param takenAt by the main process's clock (ISO 8601). */
export function loadedLive<T>(known: T, takenAt: string, nowMs: number): Live<T> {
  return {
    known,
    updatedAtMs: nowMs,
    connected: true,
    error: null,
    clockOffsetMs: Date.parse(takenAt) - nowMs,
  };
}

/** Keeps the data after an error. A lost connection is not stored as an error, because the freshness indicator shows it. */
export function disconnected<T>(live: Live<T>, error: unknown): Live<T> {
  const wireError = error === null || isConnectionLost(error) ? null : toWireError(error);
  return { ...live, connected: false, error: wireError };
}
