import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type RunEvent, runEventSchema } from '../../../shared/model/event.ts';
import type { NodeId, RunId } from '../../../shared/model/ids.ts';
import { eventLine, formatEventLine } from '../../../shared/rules/runs/event-line.ts';
import { redactBody } from '../../../shared/rules/runs/redact-event.ts';
import type { Journal } from '../../ports/journal.ts';
import type { AppDeps } from '../deps.ts';
import { hostnameOf } from '../runs/run-history.ts';
import { createRotatingFile, type FileLimits, type RotatingFile } from './rotating-file.ts';
import { runDirectory } from './run-directory.ts';

/** About 200,000 events. Older events remain in the database. */
const runFileLimits: FileLimits = { bytes: 8 * 1024 * 1024, files: 5 };

const WRITE_AFTER_MS = 200;
const RETRY_AFTER_MS = 5000;

export interface RunFilesOptions extends Pick<AppDeps, 'journal' | 'stores' | 'vault' | 'runsDirectory'> {
  readonly limits?: FileLimits;
  /** How long events are buffered. Defaults to {@link WRITE_AFTER_MS}. */
  readonly writeAfterMs?: number;
}

export interface RunFiles {
  /** Writes the remaining events and stops listening. Never throws. */
  close(): Promise<void>;
}

/**
 * Copies each run's committed events to `log.txt` and `events.jsonl`. The files lag slightly and catch up after a crash. A full
 * disk is reported once in the run's log and does not stop the run.
 */
export function syncRunFiles(options: RunFilesOptions): RunFiles {
  const { journal } = options;
  const runs = new Map<RunId, SyncedRun>();
  const stop = journal.onDidAppend((events) => {
    const [first] = events;
    if (first === undefined) return;
    let run = runs.get(first.runId);
    if (run === undefined) {
      run = syncRun(options, first.runId);
      runs.set(first.runId, run);
    }
    run.add(events);
  });
  return {
    close: async () => {
      await Promise.all([...runs.values()].map((run) => run.close()));
      stop();
    },
  };
}

interface SyncedRun {
  add(events: readonly RunEvent[]): void;
  close(): Promise<void>;
}

function syncRun(options: RunFilesOptions, runId: RunId): SyncedRun {
  const writer = writerFor(options, runId);
  let timer: NodeJS.Timeout | undefined;
  let writing: Promise<void> = Promise.resolve();
  let warned = false;
  const write = () => {
    clearTimeout(timer);
    timer = undefined;
    writing = writing
      .then(() => writer.write())
      .catch((error: unknown) => {
        schedule(RETRY_AFTER_MS);
        if (!warned) warned = warn(options, runId, error);
      });
    return writing;
  };
  const schedule = (ms: number) => {
    timer ??= setTimeout(write, ms);
    timer.unref();
  };
  return {
    add: (events) => {
      writer.add(events);
      schedule(options.writeAfterMs ?? WRITE_AFTER_MS);
    },
    close: async () => {
      await write();
      clearTimeout(timer);
    },
  };
}

function writerFor(
  { stores, vault, journal, limits = runFileLimits, ...deps }: RunFilesOptions,
  runId: RunId,
): RunWriter {
  return createRunWriter({
    runId,
    directory: runDirectory(deps, runId),
    journal,
    nodeName: hostnameOf(stores),
    redact: (text) => vault.redact(text),
    limits,
  });
}

/** @returns whether the warning was saved. If the journal is unwritable too, the run stops with its own error. */
function warn({ journal, runsDirectory }: RunFilesOptions, runId: RunId, error: unknown): boolean {
  const reason = error instanceof Error ? error.message : String(error);
  const text = `The log files in ${runsDirectory} cannot be written (${reason}). The run continues, and \`muster logs\` still shows the full log.`;
  try {
    journal.append(runId, [{ type: 'log', level: 'warn', phaseId: null, nodeId: null, text }]);
    return true;
  } catch {
    return false;
  }
}

export interface RunWriterOptions {
  readonly runId: RunId;
  readonly directory: string;
  readonly journal: Pick<Journal, 'events'>;
  readonly nodeName: (id: NodeId) => string;
  /** Redacts again, because a secret may have been registered after its line was saved. */
  readonly redact: (text: string) => string;
  readonly limits: FileLimits;
}

/** Keeps the files of one run in sync with the journal. */
interface RunWriter {
  /** Takes newly committed events, in order. */
  add(events: readonly RunEvent[]): void;
  /**
   * Writes the missing events.
   * @throws file system errors. The next call retries.
   */
  write(): Promise<void>;
}

/** Beyond this many events, the buffer is dropped and the journal is read instead. */
const MAX_BUFFERED_EVENTS = 5000;
const BATCH_SIZE = 500;

interface Target {
  readonly file: RotatingFile;
  readonly format: (event: RunEvent) => string;
  /** The sequence number of the next event to write. */
  next: number;
}

function createRunWriter(options: RunWriterOptions): RunWriter {
  const { runId, directory, journal, redact, limits } = options;
  let buffer: RunEvent[] = [];
  let targets: readonly Target[] | null = null;

  const open = async (): Promise<readonly Target[]> => {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const eventFile = createRotatingFile(join(directory, 'events.jsonl'), limits);
    const logFile = createRotatingFile(join(directory, 'log.txt'), limits);
    await logFile.lastLine();
    const next = sequenceOf(await eventFile.lastLine()) + 1;
    return [
      { file: logFile, format: (event) => formatEventLine(eventLine(event), options.nodeName), next },
      { file: eventFile, format: (event) => JSON.stringify(event), next },
    ];
  };
  const clean = (event: RunEvent): RunEvent => ({ ...event, body: redactBody(event.body, redact) });
  /** Events from `next` on: from the buffer if it has them, otherwise from the journal. */
  const from = (next: number): readonly RunEvent[] => {
    buffer = buffer.filter(({ sequence }) => sequence >= next);
    const [first] = buffer;
    if (first === undefined) return [];
    return first.sequence === next
      ? buffer.slice(0, BATCH_SIZE)
      : journal.events(runId, next - 1, BATCH_SIZE);
  };
  return {
    add: (events) => {
      buffer.push(...events);
      if (buffer.length > MAX_BUFFERED_EVENTS) buffer = buffer.slice(-1);
    },
    write: async () => {
      targets ??= await open();
      for (;;) {
        const events = from(Math.min(...targets.map(({ next }) => next)));
        const last = events.at(-1);
        if (last === undefined) return;
        for (const target of targets) {
          const fresh = events.filter(({ sequence }) => sequence >= target.next).map(clean);
          await target.file.append(fresh.map((event) => `${target.format(event)}\n`).join(''));
          target.next = Math.max(target.next, last.sequence + 1);
        }
      }
    },
  };
}

const sequenceSchema = runEventSchema.pick({ sequence: true });

/** The sequence number in a line of `events.jsonl`. Returns 0 if there is none, so that all events are written again. */
export function sequenceOf(line: string | null): number {
  if (line === null) return 0;
  try {
    return sequenceSchema.parse(JSON.parse(line)).sequence;
  } catch {
    // Another program wrote this line. The journal's events are appended after it.
    return 0;
  }
}
