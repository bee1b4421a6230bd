import { createStore, type StoreApi } from 'zustand/vanilla';
import { CHUNK_LIMIT_BYTES } from '../../../shared/contract/terminals.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { TerminalId, UploadId } from '../../../shared/model/ids.ts';
import { text } from '../../../shared/words/text.ts';
import { toBase64 } from '../../api/base64.ts';
import type { Client } from '../../api/client.ts';

/** Several chunks are in flight, so that reading from disk overlaps with writing. */
const MAX_PIECES_IN_FLIGHT = 4;
const PROGRESS_INTERVAL_MS = 250;

/** A file that is being sent to a host. Times are by the renderer's clock. */
export interface Transfer {
  readonly key: number;
  readonly terminalId: TerminalId;
  readonly hostname: string;
  readonly file: File;
  readonly status: 'asking' | 'sending' | 'whole' | 'off' | 'failed';
  /** The destination path, once the host has reported it. */
  readonly path: string | null;
  readonly done: number;
  readonly startedMs: number;
  readonly nowMs: number;
  readonly error: WireError | null;
}

export class Transfers {
  readonly state: StoreApi<readonly Transfer[]> = createStore<readonly Transfer[]>(() => []);
  readonly #client: () => Client | null;
  readonly #stops = new Map<number, AbortController>();
  #lastKey = 0;

  constructor(client: () => Client | null) {
    this.#client = client;
  }

  /** Adds the files, each with a form that asks for its destination. */
  add(terminal: { readonly id: TerminalId; readonly hostname: string }, files: readonly File[]): void {
    const added = files.map((file): Transfer => {
      this.#lastKey += 1;
      const initial = { status: 'asking', path: null, done: 0, startedMs: 0, nowMs: 0, error: null } as const;
      return { key: this.#lastKey, terminalId: terminal.id, hostname: terminal.hostname, file, ...initial };
    });
    this.state.setState([...this.state.getState(), ...added], true);
  }

  async start(key: number, where: { readonly directory: string; readonly replace: boolean }): Promise<void> {
    const transfer = this.state.getState().find((one) => one.key === key);
    const client = this.#client();
    if (transfer === undefined || transfer.status !== 'asking') return;
    if (client === null) {
      const error: WireError = { code: 'internal', ...text.notConnected, retryable: true };
      return this.#change(key, { error });
    }
    const { file, terminalId: id } = transfer;
    const stop = new AbortController();
    this.#stops.set(key, stop);
    const beganMs = performance.now();
    this.#change(key, { status: 'sending', startedMs: beganMs, nowMs: beganMs, error: null });
    try {
      const { name, size: sizeBytes } = file;
      const { sendingId, path } = await client.call('terminals.send', { id, name, sizeBytes, ...where });
      this.#change(key, { path });
      const onDone = this.#progressReporter(key, sizeBytes);
      const whole = await sendPieces({ client, sendingId, file, signal: stop.signal, onDone });
      this.#change(key, { status: whole ? 'whole' : 'off', done: whole ? sizeBytes : 0 });
    } catch (error) {
      this.#change(key, { status: 'failed', error: toWireError(error) });
    } finally {
      this.#stops.delete(key);
    }
  }

  /** Stops a transfer and deletes the partial file. */
  cancel(key: number): void {
    this.#stops.get(key)?.abort();
  }

  dismiss(key: number): void {
    this.cancel(key);
    this.state.setState(
      this.state.getState().filter((one) => one.key !== key),
      true,
    );
  }

  /** Returns a throttled progress callback. */
  #progressReporter(key: number, sizeBytes: number): (done: number) => void {
    let reportedAtMs = 0;
    return (done) => {
      const nowMs = performance.now();
      if (nowMs - reportedAtMs < PROGRESS_INTERVAL_MS && done < sizeBytes) return;
      reportedAtMs = nowMs;
      this.#change(key, { done, nowMs });
    };
  }

  #change(key: number, to: Partial<Transfer>): void {
    this.state.setState(
      this.state.getState().map((one) => (one.key === key ? { ...one, ...to } : one)),
      true,
    );
  }
}

interface SendRequest {
  readonly client: Client;
  readonly sendingId: UploadId;
  readonly file: File;
  readonly signal: AbortSignal;
  readonly onDone: (bytes: number) => void;
}

/** @returns true if the file was sent, false if the transfer was cancelled and the partial file deleted. */
async function sendPieces({ client, sendingId, file, signal, onDone }: SendRequest): Promise<boolean> {
  const inFlight = new Set<Promise<void>>();
  let arrived = 0;
  try {
    for (let at = 0; at < file.size && !signal.aborted; at += CHUNK_LIMIT_BYTES) {
      const bytes = new Uint8Array(await file.slice(at, at + CHUNK_LIMIT_BYTES).arrayBuffer());
      const piece = client
        .call('terminals.sendChunk', { id: sendingId, at, data: toBase64(bytes) })
        .then(() => {
          arrived += bytes.length;
          onDone(arrived);
          inFlight.delete(piece);
        });
      inFlight.add(piece);
      if (inFlight.size >= MAX_PIECES_IN_FLIGHT) await Promise.race(inFlight);
    }
    await Promise.all(inFlight);
  } catch (error) {
    await Promise.allSettled(inFlight);
    await client.call('terminals.sendCancel', { id: sendingId }).catch(() => undefined);
    throw error;
  }
  await client.call(signal.aborted ? 'terminals.sendCancel' : 'terminals.sendEnd', { id: sendingId });
  return !signal.aborted;
}

const units = ['B', 'kB', 'MB', 'GB', 'TB'];

/** For example `740 B`, `11.4 MB`, `2.10 GB`. */
export function sizeText(bytes: number): string {
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  const digits = unit === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2;
  return `${value.toFixed(digits)} ${units[unit] ?? ''}`;
}
