import {
  type CallName,
  contract,
  type ItemOf,
  isEntryName,
  type OutputOf,
  type ParsedInputOf,
  type StreamName,
} from '../../shared/contract/contract.ts';
import type { Entry } from '../../shared/contract/entry.ts';
import type { ClientMessage, ServerMessage, Wire } from '../../shared/contract/wire.ts';
import { clientMessageSchema } from '../../shared/contract/wire.ts';
import { MusterError, toWireError, type WireError } from '../../shared/model/error.ts';
import { type CallContext, rootContext } from '../platform/call-context.ts';
import type { Logger } from '../platform/log.ts';

/** The context of one call and its parsed input. The context's signal aborts when the front end disconnects. */
interface Request<I> {
  readonly ctx: CallContext;
  readonly input: I;
}

/** One handler for each entry of the contract. A handler throws a MusterError for problems that the user can fix. */
export type Handlers = {
  readonly [N in CallName]: (request: Request<ParsedInputOf<N>>) => OutputOf<N> | Promise<OutputOf<N>>;
} & {
  readonly [N in StreamName]: (request: Request<ParsedInputOf<N>>) => AsyncIterable<ItemOf<N>>;
};

/** The most calls and streams that one connection may have open. A front end that needs more has a bug. */
const OPEN_LIMIT = 128;

type Opening = Extract<ClientMessage, { type: 'call' | 'open' }>;
/** The shape all handlers share once the entry's own schema has parsed the input. */
type AnyHandler = (request: Request<unknown>) => unknown;

interface OpenEntry {
  readonly stop: () => void;
  readonly grant: (count: number) => void;
}

export interface RouterOptions {
  readonly handlers: Handlers;
  readonly log: Logger;
}

/**
 * Serves one connection until it closes: parses each message, calls its handler and sends the result or error. A malformed message
 * closes the connection, because there is no id to reply to.
 */
export function serveWire(wire: Wire, { handlers, log }: RouterOptions): void {
  const open = new Map<number, OpenEntry>();
  const send = (message: ServerMessage) => wire.send(message);

  const handle = async (message: Opening) => {
    const stopped = new AbortController();
    const credit = createCredit(message.type === 'open' ? message.credit : 0, stopped.signal);
    open.set(message.id, { stop: () => stopped.abort(), grant: credit.grant });
    const ctx = rootContext({ signal: stopped.signal, log });
    try {
      const { entry, handler, input } = resolve(handlers, message);
      const answer = handler({ ctx, input });
      if (entry.kind === 'stream') {
        for await (const item of asItems(answer)) {
          await credit.take();
          if (stopped.signal.aborted) return;
          send({ type: 'item', id: message.id, item: entry.item.parse(item) });
        }
        send({ type: 'end', id: message.id });
      } else {
        send({ type: 'result', id: message.id, output: entry.output.parse(await answer) });
      }
    } catch (error) {
      if (!stopped.signal.aborted)
        send({ type: 'error', id: message.id, error: toReportedError(error, message, log) });
    } finally {
      open.delete(message.id);
    }
  };

  const mayOpen = ({ id }: Opening) => !open.has(id) && open.size < OPEN_LIMIT;
  wire.onClose(() => {
    for (const { stop } of open.values()) stop();
  });
  wire.onMessage((raw) => {
    const parsed = clientMessageSchema.safeParse(raw);
    if (!parsed.success || (isOpening(parsed.data) && !mayOpen(parsed.data))) {
      log.warn('A front end sent an invalid message. Its connection was closed.');
      wire.close('misunderstood');
      return;
    }
    const message = parsed.data;
    if (message.type === 'credit') open.get(message.id)?.grant(message.count);
    else if (message.type === 'close') open.get(message.id)?.stop();
    else void handle(message);
  });
}

function isOpening(message: ClientMessage): message is Opening {
  return message.type === 'call' || message.type === 'open';
}

function resolve(
  handlers: Handlers,
  message: Opening,
): { entry: Entry; handler: AnyHandler; input: unknown } {
  const { name } = message;
  if (!isEntryName(name)) throw contractError(`The API has no entry "${name}".`);
  const entry: Entry = contract[name];
  if ((entry.kind === 'stream') !== (message.type === 'open'))
    throw contractError(`"${name}" is a ${entry.kind}.`);
  const parsed = entry.input.safeParse(message.input);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    throw contractError(
      `"${name}" was called with an invalid ${issue?.path.join('.') || 'input'}: ${issue?.message}.`,
    );
  }
  // Safe: this entry's schema parsed the input, and `Handlers` gives each entry a handler for that input.
  return { entry, handler: handlers[name] as AnyHandler, input: parsed.data };
}

function contractError(message: string): MusterError {
  return new MusterError('bad-input', message, {
    fix: 'Reload the window to get the current version of the app.',
  });
}

function asItems(answer: unknown): AsyncIterable<unknown> {
  // Safe: `Handlers` requires stream handlers to return an AsyncIterable.
  return answer as AsyncIterable<unknown>;
}

/** A bug is logged with its stack and sent without it. */
function toReportedError(error: unknown, { name }: Opening, log: Logger): WireError {
  const wire = toWireError(error);
  if (wire.code !== 'internal') return wire;
  log.error(`${name} failed: ${wire.detail ?? wire.message}`);
  const { detail: _stack, ...rest } = wire;
  return rest;
}

/** Counts the items that a stream's reader still accepts. `take` waits for a grant, or until the signal aborts. */
function createCredit(initial: number, signal: AbortSignal) {
  let left = initial;
  let wake: (() => void) | null = null;
  signal.addEventListener('abort', () => wake?.(), { once: true });
  return {
    grant: (count: number) => {
      left += count;
      wake?.();
    },
    take: async () => {
      while (left <= 0 && !signal.aborted) {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
      wake = null;
      left -= 1;
    },
  };
}
