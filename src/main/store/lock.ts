import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import Database from 'better-sqlite3';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import { commandStep } from '../../shared/model/fix.ts';
import { isRunning } from '../platform/process-identity.ts';
import type { OwnerState } from '../ports/journal.ts';
import { createPrivateFile, writePrivateFile } from './private-files.ts';

const holderSchema = z.object({ pid: z.number().int(), startedAt: z.string(), host: z.string() });
export type Holder = z.infer<typeof holderSchema>;

/** Lasts until it is released or the process ends, even by a crash. */
export interface DatabaseLock {
  release(): void;
}

/** Identifies this process in the holder file and in the rows of its runs. */
export function currentHolder(): Holder {
  const startedAt = new Date(Date.now() - process.uptime() * 1000).toISOString();
  return { pid: process.pid, startedAt, host: hostname() };
}

/**
 * Locks the database for this process.
 *
 * The lock is an open transaction on a separate file. The kernel releases it when the process dies, so stale locks and reused
 * process ids are not a problem. The holder file is written afterwards and is only used for error messages.
 * @throws MusterError `database-busy` with the holder's process id and start time.
 */
export function lockDatabase(path: string): DatabaseLock {
  const lockPath = `${path}.lock`;
  const holderPath = `${path}.holder`;
  createPrivateFile(lockPath);
  const lock = new Database(lockPath, { timeout: 0 });
  try {
    lock.exec('BEGIN EXCLUSIVE');
  } catch (error) {
    lock.close();
    throw busyError(path, readHolder(holderPath), error);
  }
  try {
    writePrivateFile(holderPath, `${JSON.stringify(currentHolder())}\n`);
  } catch (error) {
    lock.close();
    throw error;
  }
  return {
    release: () => {
      if (!lock.open) return;
      rmSync(holderPath, { force: true });
      lock.close();
    },
  };
}

/** Returns null if the file is missing or invalid. */
function readHolder(holderPath: string): Holder | null {
  try {
    return holderSchema.parse(JSON.parse(readFileSync(holderPath, 'utf8')));
  } catch {
    // The file does not exist yet for a moment after a process takes the lock.
    return null;
  }
}

function busyError(path: string, holder: Holder | null, cause: unknown): MusterError {
  const who =
    holder === null
      ? 'another process'
      : `process ${holder.pid} on ${holder.host}, since ${holder.startedAt}`;
  return new MusterError('database-busy', `The database ${path} is in use by ${who}.`, {
    fix: [
      'Wait for that process to finish, or stop it: close its window, or press Ctrl-C in its terminal.',
      commandStep('To see its progress', 'status'),
    ],
    retryable: true,
    cause,
  });
}

/**
 * Checks whether a process still has the database open. It does not try to take the lock, because that could block a process that
 * is starting.
 *
 * Process ids are reused and start times shift with the clock, so on Linux the process must have the lock file open. On other
 * systems, the process id only has to exist.
 */
export function ownerState(path: string, owner: Holder): OwnerState {
  if (owner.host !== hostname()) return 'elsewhere';
  if (!isRunning(owner.pid)) return 'gone';
  if (process.platform !== 'linux' || !existsSync('/proc/self/fd')) return 'alive';
  return hasOpen(owner.pid, `${path}.lock`) ? 'alive' : 'gone';
}

function hasOpen(pid: number, path: string): boolean {
  const files = `/proc/${pid}/fd`;
  try {
    const real = realpathSync(path);
    return readdirSync(files).some((name) => linkOf(`${files}/${name}`) === real);
  } catch {
    // There is no lock file, or the process belongs to another user and cannot have opened this private file.
    return false;
  }
}

/** Returns null if the process has closed the file in the meantime. */
function linkOf(path: string): string | null {
  try {
    return readlinkSync(path);
  } catch {
    return null;
  }
}
