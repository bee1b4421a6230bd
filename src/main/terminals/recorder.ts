import { mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import type { Recording, TerminalSize } from '../../shared/contract/terminals.ts';
import { type Clock, isoNow } from '../platform/clock.ts';
import type { StreamRedactor } from '../ports/secrets.ts';
import type { ReadCursor } from './flow-control.ts';
import type { OutputLog } from './output-log.ts';

/** A longer recording is probably a mistake, so it is stopped with a message. */
const LIMIT_BYTES = 256 * 1024 * 1024;
const CHUNK_BYTES = 64 * 1024;
/** How long to buffer a possible start of a secret. It is longer than the pause between two keystrokes. */
const FLUSH_MS = 1000;

export interface RecorderOptions {
  readonly directory: string;
  readonly hostname: string;
  readonly size: TerminalSize;
  readonly clock: Clock;
  readonly redactor: StreamRedactor;
  readonly log: OutputLog;
  readonly cursor: ReadCursor;
  /** Called when the recording stops because of an error or the size limit. */
  readonly onDidStop: (recording: Recording) => void;
}

export interface Recorder {
  readonly recording: Recording;
  onOutput(): void;
  resized(size: TerminalSize): void;
  /** Writes the remaining output and closes the file. Never throws. */
  stop(): Promise<void>;
}

/**
 * Records a terminal's output from now on. Input is never recorded, because it contains passwords. Known secrets are redacted even
 * if they span chunks, and only this user can read the file.
 * The recorder is a reader like any other, so a slow disk pauses the host.
 * @throws file system errors.
 */
export async function startRecorder(options: RecorderOptions): Promise<Recorder> {
  const { hostname, size, clock, log, cursor, redactor } = options;
  const { path, since, file } = await createFile(options);
  const cast = new Cast({ size, title: hostname, startedAt: clock.now(), redactor });
  let offset = log.end;
  let pending = cast.header;
  let isStopped = false;
  let recording: Recording = { path, since, stopped: null };

  const end = async (why: string | null) => {
    if (isStopped) return;
    isStopped = true;
    flushTimer.reset(false);
    cursor.close();
    await file.close();
    recording = { ...recording, stopped: why };
    if (why !== null) options.onDidStop(recording);
  };
  const put = async (text: string) => {
    if (!(await file.append(text))) await end('The recording was stopped at the size limit of 256 MiB.');
  };
  const catchUp = async () => {
    const before = offset;
    while (!isStopped && (pending !== '' || offset < log.end)) {
      const chunk = log.read(offset, CHUNK_BYTES);
      offset += chunk.length;
      const text = pending + cast.output(clock.now(), chunk);
      pending = '';
      await put(text);
      if (!isStopped) cursor.advance(offset);
    }
    if (offset !== before) flushTimer.reset(cast.isBuffering);
  };
  const flush = async () => {
    if (!isStopped && cast.isBuffering) await put(cast.flush(clock.now()));
  };
  let writing: Promise<void> = Promise.resolve();
  const enqueue = (work: () => Promise<void>) => {
    writing = writing.then(work).catch((error: unknown) => end(describeWriteError(error)));
  };
  const flushTimer = createTimer(clock, () => enqueue(flush));
  const write = () => enqueue(catchUp);
  write();
  return {
    get recording() {
      return recording;
    },
    onOutput: write,
    resized: (next) => {
      pending += cast.resized(clock.now(), next);
      write();
    },
    stop: async () => {
      write();
      enqueue(flush);
      await writing;
      await end(null);
    },
  };
}

async function createFile({ directory, hostname, clock }: RecorderOptions) {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const since = isoNow(clock);
  const path = join(directory, `${since.replace(/[-:]|\.\d+/g, '')}-${safeName(hostname)}.cast`);
  const file = await open(path, 'wx', 0o600);
  let written = 0;
  /** @returns false once the size limit is exceeded. */
  const append = async (text: string) => {
    written += Buffer.byteLength(text);
    await file.appendFile(text);
    return written <= LIMIT_BYTES;
  };
  return { path, since, file: { append, close: () => file.close().catch(() => undefined) } };
}

/** Runs `work` after a delay, unless the timer is reset first. */
function createTimer(clock: Clock, work: () => void) {
  let stopping = new AbortController();
  const reset = (shouldStart: boolean) => {
    stopping.abort();
    stopping = new AbortController();
    if (shouldStart) clock.sleep(FLUSH_MS, stopping.signal).then(work, () => undefined);
  };
  return { reset };
}

function describeWriteError(error: unknown): string {
  const message = error instanceof Error ? error.message : String(error);
  return `The recording was stopped because it could not be written: ${message}.`;
}

/** The hostname is untrusted, and must not be able to point the path at another directory. */
function safeName(hostname: string): string {
  return hostname
    .replace(/[^A-Za-z0-9.-]+/g, '_')
    .replace(/^\.+/, '')
    .slice(0, 64);
}

export interface CastOptions {
  readonly size: TerminalSize;
  readonly title: string;
  /** Milliseconds since the epoch. */
  readonly startedAt: number;
  readonly redactor: StreamRedactor;
}

/** Formats a recording as asciicast v2: a header, then one line per event. */
class Cast {
  readonly header: string;
  readonly #decoder = new StringDecoder('utf8');
  readonly #startedAt: number;
  readonly #redactor: StreamRedactor;

  constructor({ size, title, startedAt, redactor }: CastOptions) {
    this.#startedAt = startedAt;
    this.#redactor = redactor;
    this.header = jsonLine({
      version: 2,
      width: size.columns,
      height: size.rows,
      timestamp: Math.floor(startedAt / 1000),
      title,
      env: { TERM: 'xterm-256color' },
    });
  }

  /** Incomplete characters, and text that may be the start of a secret, are buffered until the rest arrives. */
  output(nowMs: number, bytes: Buffer): string {
    return this.#outputLine(nowMs, this.#redactor.push(this.#decoder.write(bytes)));
  }

  flush(nowMs: number): string {
    return this.#outputLine(nowMs, this.#redactor.flush());
  }

  get isBuffering(): boolean {
    return this.#redactor.isBuffering;
  }

  resized(nowMs: number, { columns, rows }: TerminalSize): string {
    return jsonLine([this.#elapsedSeconds(nowMs), 'r', `${columns}x${rows}`]);
  }

  #outputLine(nowMs: number, text: string): string {
    return text === '' ? '' : jsonLine([this.#elapsedSeconds(nowMs), 'o', text]);
  }

  /** Seconds since the start. Never negative, even if the clock is set back. */
  #elapsedSeconds(nowMs: number): number {
    return Math.max(0, nowMs - this.#startedAt) / 1000;
  }
}

function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}
