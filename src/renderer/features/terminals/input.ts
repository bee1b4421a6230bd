import { WRITE_LIMIT_BYTES } from '../../../shared/contract/terminals.ts';
import type { TerminalId } from '../../../shared/model/ids.ts';
import { toBase64 } from '../../api/base64.ts';
import type { Client } from '../../api/client.ts';

/** Input beyond this is dropped, because the host has evidently stopped reading. */
const QUEUE_LIMIT_BYTES = 4 * 1024 * 1024;

interface QueuedInput {
  readonly ids: readonly TerminalId[];
  bytes: Uint8Array;
  /** Resolves when all bytes are sent or refused. */
  typed: Promise<void>;
}

export interface InputSenderOptions {
  /** Null while disconnected. Input is then dropped, not queued. */
  readonly client: () => Client | null;
  readonly onRefused: (ids: readonly TerminalId[]) => void;
}

/**
 * Sends input with one message in flight per set of terminals, and merges what is typed meanwhile. Input to a terminal waits for
 * all earlier input to it, including broadcasts. This keeps keys in order, and a shell that does not read blocks only one message.
 */
export function createInputSender({
  client,
  onRefused,
}: InputSenderOptions): (ids: readonly TerminalId[], bytes: Uint8Array) => void {
  /** In typing order. */
  const queue: QueuedInput[] = [];

  const send = async (queued: QueuedInput): Promise<void> => {
    while (queued.bytes.length > 0) {
      const piece = queued.bytes.subarray(0, WRITE_LIMIT_BYTES);
      queued.bytes = queued.bytes.subarray(piece.length);
      try {
        const call = client()?.call('terminals.write', { ids: [...queued.ids], data: toBase64(piece) });
        const refused = (await call)?.refused ?? queued.ids;
        if (refused.length > 0) onRefused(refused);
        if (refused.length === queued.ids.length) break;
      } catch {
        // The app reports the lost connection elsewhere. The input is dropped.
        break;
      }
    }
    queue.splice(queue.indexOf(queued), 1);
  };
  return (ids, bytes) => {
    const before = queue.filter((one) => one.ids.some((id) => ids.includes(id)));
    const last = before.at(-1);
    if (last !== undefined && last.ids.join() === ids.join()) {
      if (last.bytes.length + bytes.length <= QUEUE_LIMIT_BYTES) last.bytes = joined(last.bytes, bytes);
      return;
    }
    const entry: QueuedInput = { ids, bytes, typed: Promise.resolve() };
    queue.push(entry);
    entry.typed =
      last === undefined
        ? send(entry)
        : Promise.all(before.map(({ typed }) => typed)).then(() => send(entry));
  };
}

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  const both = new Uint8Array(a.length + b.length);
  both.set(a);
  both.set(b, a.length);
  return both;
}

/** Control characters would act as key presses and could end a bracketed paste. */
const control = /[^\P{Cc}\t\n\r]/gu;

export interface Pasted {
  readonly text: string;
  readonly lines: readonly string[];
  readonly asks: boolean;
}

/** Any line break needs confirmation, even at the end of a single line, because it runs a command at once. */
export function parsePaste(raw: string): Pasted {
  const text = raw.replace(/\r\n?/g, '\n').replace(control, '');
  const lines = text.replace(/\n$/, '').split('\n');
  return { text, lines, asks: text.includes('\n') };
}
