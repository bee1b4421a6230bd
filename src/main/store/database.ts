import type Database from 'better-sqlite3';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { storeError } from './store-error.ts';

/** Slower calls are reported, because they block the whole process. */
export const SLOW_CALL_MS = 20;

export type StoreNotice =
  | { readonly kind: 'slow'; readonly call: string; readonly ms: number }
  | { readonly kind: 'parked'; readonly table: string; readonly key: string; readonly reason: string }
  | { readonly kind: 'backup'; readonly path: string };

/** Only code in `store` may use these fields. */
export interface MusterDatabase {
  readonly sqlite: Database.Database;
  readonly orm: BetterSQLite3Database;
  readonly path: string;
  readonly readOnly: boolean;
  readonly notify: (notice: StoreNotice) => void;
  /** Releases the database for other processes. Safe to call twice. */
  close(): void;
}

/**
 * Runs a query. `call` names it in errors and slow-call notices.
 * @throws MusterError for SQLite errors.
 */
export function read<T>(db: MusterDatabase, call: string, work: () => T): T {
  const started = performance.now();
  try {
    return work();
  } catch (error) {
    throw storeError(error, call, db.path);
  } finally {
    const ms = performance.now() - started;
    if (ms > SLOW_CALL_MS) db.notify({ kind: 'slow', call, ms: Math.round(ms) });
  }
}

/**
 * Runs `work` in one transaction, which is on disk when this returns.
 * @throws MusterError for SQLite errors, or the error from `work` after rolling back.
 */
export function transact<T>(db: MusterDatabase, call: string, work: () => T): T {
  return read(db, call, () => db.sqlite.transaction(work).immediate());
}
