import { z } from 'zod';
import { wireErrorSchema } from '../model/error.ts';
import { nodeIdSchema, terminalIdSchema, uploadIdSchema } from '../model/ids.ts';
import { command, query, stream } from './entry.ts';

/** The most open terminals across all windows. */
export const TERMINAL_LIMIT = 64;
/** The limit for one `terminals.write`. Longer input is split. */
export const WRITE_LIMIT_BYTES = 32 * 1024;
/** The limit for one `terminals.sendChunk`. */
export const CHUNK_LIMIT_BYTES = 128 * 1024;

/** Bytes are sent as base64, because messages are JSON. */
const bytesSchema = (maxBytes: number) => z.string().max(Math.ceil(maxBytes / 3) * 4);

export const terminalSizeSchema = z.object({
  columns: z.number().int().min(2).max(1000),
  rows: z.number().int().min(1).max(1000),
});
export type TerminalSize = z.infer<typeof terminalSizeSchema>;

/** Times are ISO 8601, from the laptop's clock. */
export const terminalStateSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('opening'), since: z.string() }),
  z.object({ kind: z.literal('open'), since: z.string() }),
  /** Disconnected. If `nextAt` is null, Muster reconnects only on request. */
  z.object({
    kind: z.literal('lost'),
    since: z.string(),
    error: wireErrorSchema,
    attempt: z.number().int(),
    nextAt: z.string().nullable(),
  }),
  /** The shell exited, or the user closed it. */
  z.object({
    kind: z.literal('ended'),
    since: z.string(),
    exitCode: z.number().int().nullable(),
    signal: z.string().nullable(),
  }),
]);
export type TerminalState = z.infer<typeof terminalStateSchema>;

/** The current or most recent recording. */
export const recordingSchema = z.object({
  /** On this laptop. */
  path: z.string(),
  since: z.string(),
  /** Why it stopped unexpectedly; null while it is in progress. */
  stopped: z.string().nullable(),
});
export type Recording = z.infer<typeof recordingSchema>;

export const terminalSchema = z.object({
  id: terminalIdSchema,
  nodeId: nodeIdSchema,
  hostname: z.string(),
  /** The login user on the host. */
  user: z.string(),
  state: terminalStateSchema,
  recording: recordingSchema.nullable(),
});
export type Terminal = z.infer<typeof terminalSchema>;

export const terminalItemSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('state'), terminal: terminalSchema }),
  z.object({
    type: z.literal('output'),
    data: z.string(),
    /** Printed before this reader connected. The reader must not answer terminal queries in it again. */
    replayed: z.boolean(),
    /** The number of earlier bytes that were dropped from the buffer. */
    missing: z.number().int().nonnegative(),
  }),
]);
export type TerminalItem = z.infer<typeof terminalItemSchema>;

const one = z.object({ id: terminalIdSchema });
const sending = z.object({ id: uploadIdSchema });
const nothing = z.object({});

export const terminalsEntries = {
  /** Oldest first. */
  'terminals.list': query(nothing, z.array(terminalSchema)),
  /** Returns immediately. `terminals.output` reports the progress of the login. */
  'terminals.open': command(z.object({ nodeId: nodeIdSchema, size: terminalSizeSchema }), terminalSchema),
  /** Buffered output, then live output. A stalled reader pauses the host instead of filling this laptop's memory. */
  'terminals.output': stream(one, terminalItemSchema),
  /** Sends the same input to one or more terminals. Returns when all have accepted or refused it. */
  'terminals.write': command(
    z.object({
      ids: z.array(terminalIdSchema).min(1).max(TERMINAL_LIMIT),
      data: bytesSchema(WRITE_LIMIT_BYTES),
    }),
    z.object({ refused: z.array(terminalIdSchema) }),
  ),
  'terminals.resize': command(one.extend({ size: terminalSizeSchema }), nothing),
  /** Reconnects now, whether or not a retry is scheduled. */
  'terminals.reconnect': command(one, nothing),
  'terminals.close': command(one, nothing),
  /** Starts or stops a recording (asciicast v2) of the terminal's output. */
  'terminals.record': command(one.extend({ on: z.boolean() }), terminalSchema),
  /** Starts a file upload to the terminal's host, as the login user. An empty `directory` means that user's home. */
  'terminals.send': command(
    one.extend({
      directory: z.string().max(4096),
      name: z.string().min(1).max(255),
      sizeBytes: z.number().int().nonnegative(),
      replace: z.boolean(),
    }),
    z.object({ sendingId: uploadIdSchema, path: z.string() }),
  ),
  /** The next bytes of the file, at byte offset `at`. */
  'terminals.sendChunk': command(
    sending.extend({ at: z.number().int().nonnegative(), data: bytesSchema(CHUNK_LIMIT_BYTES) }),
    nothing,
  ),
  /** Gives the completely uploaded file its final name. */
  'terminals.sendEnd': command(sending, nothing),
  /** Deletes the partial upload. */
  'terminals.sendCancel': command(sending, nothing),
} as const;
