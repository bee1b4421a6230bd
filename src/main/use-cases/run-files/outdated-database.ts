import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { MusterError } from '../../../shared/model/error.ts';
import { type RunEvent, runEventSchema } from '../../../shared/model/event.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { type RunId, runIdSchema } from '../../../shared/model/ids.ts';
import type { AppDeps } from '../deps.ts';
import { lastLineOf } from './rotating-file.ts';
import { runDirectory } from './run-directory.ts';
import { sequenceOf } from './run-files.ts';

type FileDeps = Pick<AppDeps, 'journal' | 'runsDirectory'>;

/** A run whose files contain events that the database lacks. */
interface Mismatch {
  /** The last sequence number in the files. */
  readonly inFiles: number;
  /** The last sequence number in the database; 0 if the run is not there. */
  readonly inDatabase: number;
}

/**
 * One sentence for each run whose files are newer than the database. The files are a copy of the journal, so this happens only if
 * `muster.db` was copied without its `muster.db-wal` after a crash, or an older backup was restored.
 */
export async function missingEvents(deps: FileDeps): Promise<readonly string[]> {
  const missing: string[] = [];
  for (const name of await entriesOf(deps.runsDirectory)) {
    const mismatch = /^run-[\w-]+$/.test(name) ? await findMismatch(deps, runIdSchema.parse(name)) : null;
    if (mismatch !== null) missing.push(`run ${name}: ${describeMismatch(mismatch)}`);
  }
  return missing;
}

/** The directory is missing if only the database was copied to this laptop. */
async function entriesOf(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}

/**
 * Call this before acting on a run's journal.
 * @throws MusterError `database-corrupt` if the run's files are newer than the database.
 */
export async function requireCurrentDatabase(deps: FileDeps, runId: RunId): Promise<void> {
  const mismatch = await findMismatch(deps, runId);
  if (mismatch === null) return;
  const path = eventFile(deps, runId);
  throw new MusterError('database-corrupt', `Run ${runId}: ${describeMismatch(mismatch)}.`, {
    fix: [
      'Restore the whole database: muster.db together with its muster.db-wal, or a newer backup.',
      commandStep('To make a complete backup on the laptop that has the newer database', 'db backup', 'FILE'),
      `To continue with the older database anyway, move ${path} to another directory.`,
    ],
  });
}

function describeMismatch({ inFiles, inDatabase }: Mismatch): string {
  const difference =
    inFiles > inDatabase
      ? `its log files end at event ${inFiles}, but the database ends at event ${inDatabase}`
      : `event ${inFiles} differs between its log files and the database`;
  return `${difference}, so the database is older than the log files`;
}

/** Null if the database is up to date. The file is read first, because a live run writes to the database before the file. */
async function findMismatch(deps: FileDeps, runId: RunId): Promise<Mismatch | null> {
  const line = await lastLineOf(eventFile(deps, runId));
  const inFiles = sequenceOf(line);
  const inDatabase = deps.journal.lastSequence(runId);
  return inFiles > inDatabase || (line !== null && isDifferentEvent(deps, runId, line))
    ? { inFiles, inDatabase }
    : null;
}

/** A restored database that was used again has the same sequence number for a different event, with a different time. */
function isDifferentEvent(deps: FileDeps, runId: RunId, line: string): boolean {
  const inFiles = eventIn(line);
  const [inDatabase] = inFiles === null ? [] : deps.journal.events(runId, inFiles.sequence - 1, 1);
  return inFiles !== null && inDatabase !== undefined && inDatabase.at !== inFiles.at;
}

const datedEventSchema = runEventSchema.pick({ sequence: true, at: true });

/** Null if the line is not an event. */
function eventIn(line: string): Pick<RunEvent, 'sequence' | 'at'> | null {
  try {
    return datedEventSchema.parse(JSON.parse(line));
  } catch {
    return null;
  }
}

function eventFile(deps: FileDeps, runId: RunId): string {
  return join(runDirectory(deps, runId), 'events.jsonl');
}
