import type {
  Recording,
  Terminal,
  TerminalItem,
  TerminalSize,
  TerminalState,
} from '../../shared/contract/terminals.ts';
import { MusterError, toWireError } from '../../shared/model/error.ts';
import type { NodeId, TerminalId } from '../../shared/model/ids.ts';
import { type CallContext, rootContext, withDeadline } from '../platform/call-context.ts';
import { type Clock, isoNow } from '../platform/clock.ts';
import { createListeners } from '../platform/listeners.ts';
import type { RemoteShell } from '../ports/hosts.ts';
import { FlowControl } from './flow-control.ts';
import { OutputLog } from './output-log.ts';
import type { Recorder } from './recorder.ts';

/** Output that is replayed to a new reader: about 10,000 lines. */
const SCROLLBACK_BYTES = 1024 * 1024;
const WATERMARKS = { high: 512 * 1024, low: 128 * 1024 };
const UNWATCHED = { bytes: 256 * 1024, everyMs: 250 };
const LOGIN_TIMEOUT_MS = 30_000;
/** Seconds before each reconnection attempt. The last delay repeats until {@link RETRY_FOR_MS} has passed. */
const RETRY_DELAYS_S = [1, 2, 5, 10, 15, 30];
const RETRY_FOR_MS = 15 * 60_000;

export interface SessionOptions {
  readonly id: TerminalId;
  readonly nodeId: NodeId;
  readonly hostname: string;
  readonly user: string;
  readonly size: TerminalSize;
  readonly ctx: Pick<CallContext, 'clock' | 'log'>;
  /** Called again after the connection is lost. */
  readonly connect: (ctx: CallContext, size: TerminalSize) => Promise<RemoteShell>;
}

/** One terminal: its shell, its output, and reconnection. */
export class TerminalSession {
  readonly log = new OutputLog(SCROLLBACK_BYTES);
  readonly flow: FlowControl;
  readonly #options: SessionOptions;
  readonly #listeners = createListeners<void>();
  readonly #closed = new AbortController();
  #state: TerminalState;
  #size: TerminalSize;
  #shell: RemoteShell | null = null;
  #recorder: Recorder | null = null;
  #lastRecording: Recording | null = null;
  #retry: AbortController | null = null;
  #everOpen = false;

  constructor(options: SessionOptions) {
    this.#options = options;
    this.#size = options.size;
    this.#state = { kind: 'opening', since: this.#now() };
    this.flow = new FlowControl({
      watermarks: WATERMARKS,
      unwatched: UNWATCHED,
      pause: () => this.#shell?.pause(),
      resume: () => this.#shell?.resume(),
    });
    void this.#run();
  }

  get terminal(): Terminal {
    const { id, nodeId, hostname, user } = this.#options;
    return {
      id,
      nodeId,
      hostname,
      user,
      state: this.#state,
      recording: this.#recorder?.recording ?? this.#lastRecording,
    };
  }

  get size(): TerminalSize {
    return this.#size;
  }

  get hasEnded(): boolean {
    return this.#state.kind === 'ended';
  }

  /**
   * Fires on new output and on state changes.
   * @returns a function that removes the listener.
   */
  onDidChange(listener: () => void): () => void {
    return this.#listeners.add(listener);
  }

  /** @returns false if no shell is open. */
  async write(data: Buffer): Promise<boolean> {
    if (this.#shell === null || this.#state.kind !== 'open') return false;
    await this.#shell.write(data);
    return true;
  }

  resize(size: TerminalSize): void {
    if (size.columns === this.#size.columns && size.rows === this.#size.rows) return;
    this.#size = size;
    this.#shell?.resize(size);
    this.#recorder?.resized(size);
  }

  /** Reconnects now, even if the next attempt is scheduled for later or not at all. */
  reconnect(): void {
    if (this.#state.kind === 'lost') this.#retry?.abort();
  }

  setRecorder(recorder: Recorder): void {
    this.#recorder = recorder;
    this.#notify();
  }

  get isRecording(): boolean {
    return this.#recorder !== null;
  }

  async stopRecording(): Promise<void> {
    const recorder = this.#recorder;
    if (recorder === null) return;
    await recorder.stop();
    this.recordingStopped(recorder.recording);
  }

  recordingStopped(recording: Recording): void {
    this.#recorder = null;
    this.#lastRecording = recording.stopped === null ? null : recording;
    this.#notify();
  }

  /** Disconnects for good. */
  async close(): Promise<void> {
    if (!this.hasEnded) this.#setState({ kind: 'ended', since: this.#now(), exitCode: null, signal: null });
    this.#closed.abort(new MusterError('cancelled', 'The terminal was closed.'));
    this.#shell?.close();
    this.flow.stop();
    await this.stopRecording();
  }

  /** Connects, and reconnects after each loss, until the shell exits or the terminal is closed. */
  async #run(): Promise<void> {
    let lostAt: number | null = null;
    for (let attempt = 1; !this.#closed.signal.aborted; attempt += 1) {
      const end = await this.#serve(lostAt);
      if (this.#closed.signal.aborted) return;
      if (end.kind === 'exited') {
        this.#setState({ kind: 'ended', since: this.#now(), exitCode: end.code, signal: end.signal });
        await this.stopRecording();
        return;
      }
      if (end.wasOpen) {
        attempt = 1;
        lostAt = null;
      }
      lostAt ??= this.#options.ctx.clock.now();
      await this.#waitToRetry(end.error, attempt, lostAt);
    }
  }

  async #serve(lostAt: number | null) {
    const { ctx, connect, hostname } = this.#options;
    const limit = { ms: LOGIN_TIMEOUT_MS, what: `Logging in to ${hostname}` };
    try {
      const root = rootContext({ ...ctx, signal: this.#closed.signal });
      const shell = await withDeadline(root, limit, (within) => connect(within, this.#size));
      if (this.#closed.signal.aborted) shell.close();
      this.#shell = shell;
      if (this.#everOpen) this.#print(newShellLine(lostAt, ctx.clock.now()));
      this.#everOpen = true;
      this.#setState({ kind: 'open', since: this.#now() });
      shell.resize(this.#size);
      shell.onOutput((chunk) => this.#print(chunk));
      this.flow.onReconnect();
      const end = await shell.ended;
      return { ...end, wasOpen: true } as const;
    } catch (error) {
      return { kind: 'lost', error, wasOpen: false } as const;
    } finally {
      this.#shell = null;
    }
  }

  /** If the error is not retryable or the retry period is over, it waits until the user reconnects. */
  async #waitToRetry(error: unknown, attempt: number, lostAt: number): Promise<void> {
    const { clock } = this.#options.ctx;
    const wire = toWireError(error);
    const willRetry = wire.retryable && clock.now() - lostAt < RETRY_FOR_MS;
    const pauseMs = (RETRY_DELAYS_S[Math.min(attempt, RETRY_DELAYS_S.length) - 1] ?? 1) * 1000;
    const retry = new AbortController();
    this.#retry = retry;
    this.#setState({
      kind: 'lost',
      since: new Date(lostAt).toISOString(),
      error: wire,
      attempt,
      nextAt: willRetry ? new Date(clock.now() + pauseMs).toISOString() : null,
    });
    const wakeUp = AbortSignal.any([retry.signal, this.#closed.signal]);
    // The timer and an abort both end the wait.
    await clock.sleep(willRetry ? pauseMs : 2 ** 31 - 1, wakeUp).catch(() => undefined);
    if (!this.#closed.signal.aborted) this.#setState({ kind: 'opening', since: this.#now() });
  }

  #print(chunk: Buffer): void {
    if (this.#closed.signal.aborted) return;
    this.log.append(chunk);
    this.flow.onOutput(this.log.end);
    this.#recorder?.onOutput();
    this.#notify();
  }

  #setState(state: TerminalState): void {
    this.#state = state;
    this.#notify();
  }

  #notify(): void {
    this.#listeners.emit();
  }

  #now(): string {
    return isoNow(this.#options.ctx.clock);
  }
}

/**
 * Printed between two shells of one terminal. It also resets modes that the old shell may have left on: alternate buffer, mouse
 * reporting, bracketed paste, hidden cursor.
 */
function newShellLine(lostAt: number | null, nowMs: number): Buffer {
  const from = lostAt === null ? '' : ` ${new Date(lostAt).toISOString().slice(11, 19)} UTC`;
  const now = new Date(nowMs).toISOString().slice(11, 19);
  const reset = '\u001b[?1049l\u001b[?1000;1002;1003;1006;2004l\u001b[?25h\u001b[!p';
  return Buffer.from(`${reset}\r\n--- connection lost${from}, new shell ${now} UTC ---\r\n`);
}

/** Small enough that other terminals do not wait long for their turn. */
const ITEM_BYTES = 64 * 1024;
/** Output within this time is sent as one item. */
const COALESCE_MS = 5;

/**
 * Yields a terminal's state and past output, then live updates, until the terminal ends or the signal aborts.
 * Items are created on demand. Until then the bytes stay in the shared log, and a slow reader pauses the host.
 */
export async function* followTerminal(
  session: TerminalSession,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): AsyncGenerator<TerminalItem> {
  const before = session.log.end;
  let offset = session.log.firstLine;
  let expected = 0;
  let reported: Terminal | null = null;
  let sentAt = 0;
  const cursor = session.flow.addReader(offset);
  const updates = createNotifier(signal);
  const stop = session.onDidChange(updates.notify);
  try {
    while (!signal.aborted) {
      const { terminal } = session;
      if (!isSame(terminal, reported)) {
        reported = terminal;
        yield { type: 'state', terminal };
        continue;
      }
      const waiting = session.log.end - offset;
      if (waiting === 0) {
        if (session.hasEnded) return;
        await updates.wait();
        continue;
      }
      const early = sentAt + COALESCE_MS - clock.now();
      if (early > 0 && early <= COALESCE_MS && waiting < ITEM_BYTES) await pause(clock, early, signal);
      // Replayed and live output never share an item.
      const maxBytes = offset < before ? Math.min(ITEM_BYTES, before - offset) : ITEM_BYTES;
      const from = Math.max(offset, session.log.start);
      const data = session.log.read(from, maxBytes);
      const missing = from - expected;
      offset = from + data.length;
      expected = offset;
      sentAt = clock.now();
      yield { type: 'output', data: data.toString('base64'), replayed: from < before, missing };
      cursor.advance(offset);
    }
  } finally {
    stop();
    cursor.close();
  }
}

function isSame(terminal: Terminal, reported: Terminal | null): boolean {
  return reported !== null && terminal.state === reported.state && terminal.recording === reported.recording;
}

async function pause(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
  // An abort ends the sleep early, and the loop checks for it.
  await clock.sleep(ms, signal).catch(() => undefined);
}

/** Wakes one waiter. A notification that arrives with no waiter is kept for the next one. */
function createNotifier(signal: AbortSignal) {
  let isPending = false;
  let wake: () => void = () => undefined;
  const notify = () => {
    isPending = true;
    wake();
  };
  signal.addEventListener('abort', notify, { once: true });
  const wait = async () => {
    if (!isPending) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
    isPending = false;
  };
  return { notify, wait };
}
