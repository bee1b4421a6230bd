import {
  type CallName,
  contract,
  type InputOf,
  type ItemOf,
  type OutputOf,
  type StreamName,
} from '../../shared/contract/contract.ts';
import {
  type ClientMessage,
  type ServerMessage,
  STREAM_CREDIT,
  serverMessageSchema,
  type Wire,
} from '../../shared/contract/wire.ts';
import { fromWireError, MusterError } from '../../shared/model/error.ts';
import { shellText } from '../../shared/words/shell.ts';

export interface StreamReader<T> {
  /** Return a promise to apply back-pressure: credit for the next item is granted only when it resolves. */
  onItem(item: T): void | Promise<void>;
  /** Called once, when the stream ends or the connection closes. Not called after `close()`. */
  readonly onEnd: (error: MusterError | null) => void;
}

export interface OpenStream {
  close(): void;
}

/** A typed client for the contract. Calls reject with a MusterError; a closed connection gives a retryable `internal` error. */
export interface Client {
  call<N extends CallName>(name: N, input: InputOf<N>): Promise<OutputOf<N>>;
  stream<N extends StreamName>(name: N, input: InputOf<N>, reader: StreamReader<ItemOf<N>>): OpenStream;
}

interface PendingRequest {
  readonly message: (message: ServerMessage) => void;
  readonly lost: (error: MusterError) => void;
}

/** The client stops working when its wire closes. */
export function createClient(wire: Wire): Client {
  const pending = new Map<number, PendingRequest>();
  let nextId = 1;
  let closed = false;
  const send = (message: ClientMessage) => wire.send(message);

  wire.onMessage((raw) => {
    const parsed = serverMessageSchema.safeParse(raw);
    if (parsed.success) pending.get(parsed.data.id)?.message(parsed.data);
    else wire.close('misunderstood');
  });
  wire.onClose(() => {
    closed = true;
    const lost = [...pending.values()];
    pending.clear();
    for (const { lost: fail } of lost) fail(connectionLost());
  });

  return {
    call: (name, input) => {
      if (closed) return Promise.reject(connectionLost());
      const id = nextId++;
      return new Promise((resolve, reject) => {
        pending.set(id, {
          lost: reject,
          message: (message) => {
            pending.delete(id);
            settleCall(name, message, { resolve, reject });
          },
        });
        send({ type: 'call', id, name, input });
      });
    },
    stream: (name, input, reader) => {
      const id = nextId++;
      const end = (error: MusterError | null) => {
        if (pending.delete(id)) reader.onEnd(error);
      };
      if (closed) return endedStream(reader);
      pending.set(id, {
        lost: (error) => reader.onEnd(error),
        message: (message) => {
          if (message.type === 'error') return end(fromWireError(message.error));
          if (message.type !== 'item') return end(null);
          const item = contract[name].item.safeParse(message.item);
          if (!item.success) {
            send({ type: 'close', id });
            return end(versionMismatch(name));
          }
          // The item was parsed with the schema for `name`, but TypeScript cannot follow the index.
          const handled = reader.onItem(item.data as ItemOf<typeof name>);
          afterHandled(handled, () => pending.has(id) && send({ type: 'credit', id, count: 1 }));
        },
      });
      send({ type: 'open', id, name, input, credit: STREAM_CREDIT });
      return {
        close: () => {
          if (pending.delete(id)) send({ type: 'close', id });
        },
      };
    },
  };
}

function afterHandled(handled: void | Promise<void>, grant: () => void): void {
  if (handled === undefined) grant();
  else void handled.then(grant);
}

function endedStream({ onEnd }: Pick<StreamReader<never>, 'onEnd'>): OpenStream {
  onEnd(connectionLost());
  return { close: () => undefined };
}

/** Validates the response against the contract, then resolves or rejects the call. */
function settleCall<N extends CallName>(
  name: N,
  message: ServerMessage,
  { resolve, reject }: { resolve(output: OutputOf<N>): void; reject(error: MusterError): void },
): void {
  if (message.type === 'error') {
    reject(fromWireError(message.error));
    return;
  }
  const output = contract[name].output.safeParse(message.type === 'result' ? message.output : null);
  // The output was parsed with the schema for `name`, but TypeScript cannot follow the index.
  if (output.success) resolve(output.data as OutputOf<N>);
  else reject(versionMismatch(name));
}

/** Distinguishes a lost connection from an error response. */
export function isConnectionLost(error: unknown): boolean {
  return error instanceof MusterError && error.code === 'internal' && error.retryable;
}

function connectionLost(): MusterError {
  return new MusterError('internal', shellText.connection.lost, { retryable: true });
}

function versionMismatch(name: string): MusterError {
  return new MusterError('internal', shellText.connection.otherVersion(name), {
    fix: shellText.connection.otherVersionFix,
  });
}
