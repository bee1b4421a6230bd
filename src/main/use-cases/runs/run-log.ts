import type { RunEventBody } from '../../../shared/model/event.ts';
import type { NodeId, RunId } from '../../../shared/model/ids.ts';
import type { CallContext, Progress } from '../../platform/call-context.ts';
import type { Logger, LogRecord, LogSink } from '../../platform/log.ts';
import type { Journal } from '../../ports/journal.ts';

/** Buffers a run's log lines and writes them to its journal. */
export interface RunLog {
  readonly sink: LogSink;
  /**
   * Writes the buffered lines.
   * @throws the journal's error; the lines stay buffered then.
   */
  flush(): void;
}

export interface RunLogOptions {
  readonly journal: Pick<Journal, 'append'>;
  readonly runId: RunId;
  readonly nodeIdOf: (hostname: string) => NodeId | null;
  /** Called for each failed write. The lines stay buffered and are retried. */
  readonly onFailure: (error: unknown) => void;
}

const FLUSH_AFTER_MS = 100;
const FLUSH_AT_LINES = 50;
const RETRY_AFTER_MS = 1000;
/** Limits memory use while the journal is not writable. The oldest lines are dropped. */
const MAX_BUFFERED_LINES = 20_000;

/**
 * Writes log lines in batches, one transaction each. Logging never throws: if the disk is full, the lines stay buffered and
 * `onFailure` is called.
 */
export function createRunLog({ journal, runId, nodeIdOf, onFailure }: RunLogOptions): RunLog {
  let buffer: RunEventBody[] = [];
  let timer: NodeJS.Timeout | undefined;
  let failing = false;
  const flush = () => {
    if (buffer.length > 0) journal.append(runId, buffer);
    buffer = [];
    clearTimeout(timer);
    timer = undefined;
    failing = false;
  };
  const tryFlush = () => {
    try {
      flush();
    } catch (error) {
      failing = true;
      clearTimeout(timer);
      timer = setTimeout(tryFlush, RETRY_AFTER_MS);
      timer.unref();
      onFailure(error);
    }
  };
  const sink = (record: LogRecord) => {
    const nodeId = record.node === undefined ? null : nodeIdOf(record.node);
    buffer.push({
      type: 'log',
      level: record.level,
      phaseId: record.phase ?? null,
      nodeId,
      text: record.text,
    });
    if (buffer.length > MAX_BUFFERED_LINES) buffer = buffer.slice(-MAX_BUFFERED_LINES / 2);
    if (buffer.length >= FLUSH_AT_LINES && !failing) tryFlush();
    else timer ??= setTimeout(tryFlush, FLUSH_AFTER_MS);
  };
  return { sink, flush };
}

/** The minimum time between two log lines about the same task. An upload reports every chunk. */
const PROGRESS_INTERVAL_MS = 5000;

/** Wraps `ctx.progress` so that progress is also logged: the start, a line every few seconds, and the end. */
export function loggedProgress(
  log: Logger,
  { progress: report, clock }: Pick<CallContext, 'progress' | 'clock'>,
): CallContext['progress'] {
  const loggedAt = new Map<string, number>();
  return (progress) => {
    report(progress);
    const { text, about = {} } = progress;
    const name = JSON.stringify([about, text]);
    const last = loggedAt.get(name);
    const ended = progress.total !== undefined && progress.done === progress.total;
    if (!ended && last !== undefined && clock.now() - last < PROGRESS_INTERVAL_MS && clock.now() >= last)
      return;
    if (ended) loggedAt.delete(name);
    else loggedAt.set(name, clock.now());
    log.with(about).progress(progressText(progress));
  };
}

/** For example `Sending k3s to s1  45 %`. */
export function progressText({ text, done, total }: Progress): string {
  if (done === undefined || total === undefined || total === 0) return text;
  return `${text}  ${Math.floor((done / total) * 100)} %`;
}
