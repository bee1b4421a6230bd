import { existsSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { drizzle } from 'drizzle-orm/better-sqlite3';
import { MusterError } from '../../shared/model/error.ts';
import { commandStep } from '../../shared/model/fix.ts';
import { requireOwnDirectory } from '../platform/own-directory.ts';
import type { MusterDatabase, StoreNotice } from './database.ts';
import { lockDatabase } from './lock.ts';
import { checkVersion, migrate } from './migrate.ts';
import { migrations } from './migrations/index.ts';
import { createPrivateDirectory, createPrivateFile } from './private-files.ts';
import { storeError } from './store-error.ts';

export const DATABASE_FILE = 'muster.db';

/** `MUST` in ASCII. It prevents migrating another program's database by mistake. */
const APPLICATION_ID = 0x4d555354;

/** How long SQLite waits for another connection's lock. */
const BUSY_TIMEOUT_MS = 5000;

export interface OpenOptions {
  /** The data directory. It is created if needed, and only this user can read it. */
  readonly directory: string;
  /** Reads without taking the lock, so another process may have the database open. Never migrates. */
  readonly readOnly?: boolean;
  /** Works on an in-memory copy, which is empty if there is no database. Takes no lock and never writes to the file. */
  readonly copy?: boolean;
  readonly notify?: (notice: StoreNotice) => void;
}

/**
 * Opens or creates the database in a data directory, and migrates it after making a backup.
 * @throws MusterError `database-busy`, `database-from-future`, `database-corrupt`; `not-found` if `readOnly` is set and there is no
 * database; `bad-input` if other users can change the directory.
 */
export function openDatabase(options: OpenOptions): MusterDatabase {
  const path = join(options.directory, DATABASE_FILE);
  const notify = options.notify ?? (() => undefined);
  if (options.copy !== true && options.readOnly !== true) return openToWrite(options.directory, path, notify);
  if (existsSync(options.directory)) requireOwnDirectory(options.directory);
  return options.copy === true ? openCopy(path, notify) : openToRead(path, notify);
}

function openToRead(path: string, notify: MusterDatabase['notify']): MusterDatabase {
  if (!existsSync(path)) {
    throw new MusterError('not-found', `There is no database at ${path} yet.`, {
      fix: [commandStep('To install a cluster from a site file', 'up', 'site.yaml')],
    });
  }
  return withStoreErrors(path, () => {
    const sqlite = new Database(path, { readonly: true, timeout: BUSY_TIMEOUT_MS });
    try {
      sqlite.pragma('foreign_keys = ON');
      checkIdentity(sqlite, path);
      checkVersion(sqlite, path, migrations, 'must-be-current');
    } catch (error) {
      sqlite.close();
      throw error;
    }
    return { sqlite, orm: drizzle(sqlite), path, readOnly: true, notify, close: () => sqlite.close() };
  });
}

/** @throws MusterError `database-from-future`, `database-corrupt`. */
function openCopy(path: string, notify: MusterDatabase['notify']): MusterDatabase {
  return withStoreErrors(path, () => {
    const sqlite = new Database(existsSync(path) ? serializeDatabase(path) : ':memory:');
    try {
      prepare(sqlite, path, null);
    } catch (error) {
      sqlite.close();
      throw error;
    }
    return { sqlite, orm: drizzle(sqlite), path, readOnly: false, notify, close: () => sqlite.close() };
  });
}

/** Header offsets of the write and read format: 1 is a rollback journal, 2 is WAL. An in-memory database cannot use WAL. */
const FORMAT_BYTES = [18, 19];

/** Includes changes that are only in the WAL. */
function serializeDatabase(path: string): Buffer {
  const sqlite = new Database(path, { readonly: true, timeout: BUSY_TIMEOUT_MS });
  try {
    const bytes = sqlite.serialize();
    for (const at of FORMAT_BYTES) bytes.writeUInt8(1, at);
    return bytes;
  } finally {
    sqlite.close();
  }
}

function openToWrite(directory: string, path: string, notify: MusterDatabase['notify']): MusterDatabase {
  const lock = withStoreErrors(path, () => {
    createPrivateDirectory(directory);
    return lockDatabase(path);
  });
  let sqlite: Database.Database | undefined;
  try {
    return withStoreErrors(path, () => {
      createPrivateFile(path);
      const opened = new Database(path, { timeout: BUSY_TIMEOUT_MS });
      sqlite = opened;
      prepare(opened, path, (backup) => notify({ kind: 'backup', path: backup }));
      const close = () => {
        checkpoint(opened);
        opened.close();
        lock.release();
      };
      return { sqlite: opened, orm: drizzle(opened), path, readOnly: false, notify, close };
    });
  } catch (error) {
    sqlite?.close();
    lock.release();
    throw error;
  }
}

/** Moves the WAL into the main file, even while another process reads, so that a plain copy of a closed database is complete. */
function checkpoint(sqlite: Database.Database): void {
  try {
    if (sqlite.open) sqlite.pragma('wal_checkpoint(PASSIVE)');
  } catch {
    // On a full disk the changes stay in the WAL, where the next process finds them.
  }
}

function prepare(sqlite: Database.Database, path: string, onBackup: ((path: string) => void) | null): void {
  checkIdentity(sqlite, path);
  checkVersion(sqlite, path, migrations, 'may-be-older');
  sqlite.pragma('journal_mode = WAL');
  sqlite.pragma('synchronous = FULL');
  // On macOS, a plain fsync does not flush the disk's cache.
  sqlite.pragma('fullfsync = ON');
  sqlite.pragma('trusted_schema = OFF');
  // Overwrites deleted secrets.
  sqlite.pragma('secure_delete = ON');
  sqlite.pragma(`application_id = ${APPLICATION_ID}`);
  migrate(sqlite, {
    path,
    migrations,
    now: new Date(),
    onBackup,
  });
  sqlite.pragma('foreign_keys = ON');
}

function checkIdentity(sqlite: Database.Database, path: string): void {
  const id = sqlite.pragma('application_id', { simple: true });
  const tables = sqlite.prepare('SELECT count(*) FROM sqlite_schema').pluck().get();
  if (id === APPLICATION_ID || (id === 0 && tables === 0)) return;
  throw new MusterError('database-corrupt', `${path} is not a Muster database.`, {
    fix: 'Use another data directory, or move that file.',
  });
}

function withStoreErrors<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw storeError(error, 'open', path);
  }
}
