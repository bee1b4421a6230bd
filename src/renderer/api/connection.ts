import type { Wire, WireEnd } from '../../shared/contract/wire.ts';
import { MusterError } from '../../shared/model/error.ts';
import { type Client, createClient } from './client.ts';

/**
 * `refused`: this window is not authorized, and retrying does not help. `misunderstood`: one side sent a message that the other
 * could not parse, and only a reload helps. Times are by this window's clock.
 */
export type ConnectionState =
  | { readonly status: 'connecting'; readonly sinceMs: number }
  | { readonly status: 'open'; readonly client: Client }
  | { readonly status: 'lost'; readonly sinceMs: number }
  | { readonly status: 'refused' | 'misunderstood' };

/** A connection that reconnects automatically. */
export interface Connection {
  state(): ConnectionState;
  /** @returns a function that removes the listener. */
  onDidChange(listener: (state: ConnectionState) => void): () => void;
}

export interface ConnectionOptions {
  /** @throws MusterError `unauthorized` if retrying does not help. */
  readonly openWire: () => Promise<Wire>;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

/** The last delay is repeated. */
const RETRY_DELAYS_MS = [250, 500, 1000, 2000, 5000];

/** Opens a wire, and reopens it whenever it closes. */
export function createConnection(options: ConnectionOptions): Connection {
  const listeners = new Set<(state: ConnectionState) => void>();
  let state: ConnectionState = { status: 'connecting', sinceMs: options.nowMs() };
  const setState = (next: ConnectionState) => {
    state = next;
    for (const listener of listeners) listener(next);
  };

  const open = async () => {
    for (let attempt = 0; ; attempt += 1) {
      try {
        const wire = await options.openWire();
        const client = createClient(withCloseListener(wire, onEnd));
        setState({ status: 'open', client });
        return;
      } catch (error) {
        if (error instanceof MusterError && error.code === 'unauthorized')
          return setState({ status: 'refused' });
        await options.sleep(RETRY_DELAYS_MS[Math.min(attempt, RETRY_DELAYS_MS.length - 1)] ?? 0);
      }
    }
  };
  const onEnd = (reason: WireEnd) => {
    if (reason === 'misunderstood') return setState({ status: 'misunderstood' });
    setState({ status: 'lost', sinceMs: options.nowMs() });
    void open();
  };

  void open();
  return {
    state: () => state,
    onDidChange: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  };
}

/** Adds a close listener that runs after the client's own. */
function withCloseListener(wire: Wire, onEnd: (reason: WireEnd) => void): Wire {
  return {
    ...wire,
    onClose: (listener) =>
      wire.onClose((reason) => {
        listener(reason);
        onEnd(reason);
      }),
  };
}
