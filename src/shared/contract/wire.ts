import { z } from 'zod';
import { wireErrorSchema } from '../model/error.ts';

/** The number of items that a stream may send ahead. The reader grants more as it consumes them. */
export const STREAM_CREDIT = 8;

/** The WebSocket close code for `misunderstood`, from the private range (RFC 6455, 7.4.2). */
export const MISUNDERSTOOD_CODE = 4400;

const idSchema = z.number().int().nonnegative();

/** Each input is parsed later, by the schema of its entry. */
export const clientMessageSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('call'), id: idSchema, name: z.string().max(100), input: z.unknown() }),
  z.object({
    type: z.literal('open'),
    id: idSchema,
    name: z.string().max(100),
    input: z.unknown(),
    credit: z.number().int().min(1).max(1000),
  }),
  z.object({ type: z.literal('credit'), id: idSchema, count: z.number().int().min(1).max(1000) }),
  z.object({ type: z.literal('close'), id: idSchema }),
]);
export type ClientMessage = z.infer<typeof clientMessageSchema>;

export const serverMessageSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('result'), id: idSchema, output: z.unknown() }),
  z.object({ type: z.literal('item'), id: idSchema, item: z.unknown() }),
  z.object({ type: z.literal('end'), id: idSchema }),
  z.object({ type: z.literal('error'), id: idSchema, error: wireErrorSchema }),
]);
export type ServerMessage = z.infer<typeof serverMessageSchema>;

/** `gone`: the other side disconnected, and reconnecting may work. `misunderstood`: one side sent an invalid message. */
export type WireEnd = 'gone' | 'misunderstood';

/**
 * One side of a connection. Messages are plain data, and arrive complete and in order, or the connection closes. There are adapters
 * for WebSocket, Electron and in-process use.
 */
export interface Wire {
  /** Does nothing once closed. */
  send(message: unknown): void;
  /** One listener at a time; a later one replaces it. */
  onMessage(listener: (message: unknown) => void): void;
  /** Called once, whichever side closed the connection. */
  onClose(listener: (why: WireEnd) => void): void;
  /** @param why defaults to `gone`. Both sides are notified. */
  close(why?: WireEnd): void;
}

/** Both sides of an in-process connection. Messages are copied, so the sides share no objects. */
export function wirePair(): readonly [Wire, Wire] {
  const left = emptyEnd();
  const right = emptyEnd();
  let open = true;
  const close = (why: WireEnd = 'gone') => {
    if (!open) return;
    open = false;
    left.closed(why);
    right.closed(why);
  };
  const toWire = (own: End, other: End): Wire => ({
    send: (message) => {
      const text = JSON.stringify(message);
      void Promise.resolve().then(() => open && other.message(JSON.parse(text)));
    },
    onMessage: (listener) => {
      own.message = listener;
    },
    onClose: (listener) => {
      own.closed = listener;
    },
    close,
  });
  return [toWire(left, right), toWire(right, left)];
}

interface End {
  message: (message: unknown) => void;
  closed: (why: WireEnd) => void;
}

function emptyEnd(): End {
  return { message: () => undefined, closed: () => undefined };
}
