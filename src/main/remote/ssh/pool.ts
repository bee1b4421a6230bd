import { endpointOf } from '../../../shared/model/host-key.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { HostKeyCheck, LoginMethod } from '../../ports/hosts.ts';
import { checkHostKey } from './check-host-key.ts';
import { type Connector, connect, connectWith } from './connect.ts';
import type { SshConnection } from './connection.ts';
import { abortError } from './errors.ts';
import type { RejectedLogins } from './rejected-logins.ts';
import { Semaphore } from './semaphore.ts';

/** A connection attempt shared by all callers. It is aborted when the last of them stops waiting. */
interface Entry {
  readonly connection: Promise<SshConnection>;
  readonly stop: AbortController;
  waiting: number;
}

/** Concurrent host key checks. An unreachable host occupies its slot for seconds. */
const MAX_KEY_CHECKS = 8;

/** One connection per route and login, opened on first use and again after it is lost. */
export class ConnectionPool {
  readonly #entries = new Map<string, Entry>();
  readonly #connector: Connector;
  /** Host key checks have their own limit, so that logins do not wait for them. */
  readonly #keyChecks = new Semaphore(MAX_KEY_CHECKS);
  readonly #rejected: RejectedLogins;
  #closing = false;

  constructor(connector: Omit<Connector, 'connectToJump'>, rejected: RejectedLogins) {
    this.#rejected = rejected;
    this.#connector = { ...connector, connectToJump: (ctx, jump) => this.get(ctx, jump) };
  }

  /**
   * Returns the open connection to a host, or opens one.
   * @throws MusterError if connecting or logging in fails.
   */
  async get(ctx: CallContext, target: HostTarget): Promise<SshConnection> {
    ctx.signal.throwIfAborted();
    const entry = this.#entries.get(keyOf(target)) ?? this.#connect(ctx, target);
    entry.waiting += 1;
    try {
      return await this.#waitFor(ctx.signal, target, entry);
    } finally {
      entry.waiting -= 1;
    }
  }

  /** Opens a connection that is not shared. The caller must close it. */
  async open(ctx: CallContext, target: HostTarget, method: LoginMethod): Promise<SshConnection> {
    this.#requireOpen();
    return connectWith(ctx, target, this.#connector, method);
  }

  /** Checks a host's key without logging in to that host. */
  async checkKey(ctx: CallContext, target: HostTarget): Promise<HostKeyCheck> {
    this.#requireOpen();
    return checkHostKey(ctx, target, { ...this.#connector, handshakes: this.#keyChecks });
  }

  /** Closes every connection. Hosts are closed before their jump hosts. */
  async close(): Promise<void> {
    this.#closing = true;
    const entries = [...this.#entries.values()];
    for (const { stop } of entries) stop.abort(new Error('Muster is shutting down.'));
    const connecting = await Promise.allSettled(entries.map((entry) => entry.connection));
    const open = connecting.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    open.sort((a, b) => depth(b.target) - depth(a.target));
    for (const level of new Set(open.map(({ target }) => depth(target)))) {
      await Promise.all(
        open.filter(({ target }) => depth(target) === level).map((connection) => connection.close()),
      );
    }
  }

  /** Waits for the shared attempt until this caller aborts. The last caller to abort also aborts the attempt. */
  #waitFor(signal: AbortSignal, target: HostTarget, entry: Entry): Promise<SshConnection> {
    return new Promise((resolve, reject) => {
      const onAbort = () => {
        if (entry.waiting > 1) {
          reject(abortError(signal, target, 'connecting'));
          return;
        }
        this.#forget(target, entry);
        // The shared attempt fails with the same reason and names the host it was waiting for.
        entry.stop.abort(signal.reason);
      };
      signal.addEventListener('abort', onAbort, { once: true });
      entry.connection.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort));
    });
  }

  #requireOpen(): void {
    if (this.#closing) throw new Error('A connection was requested after the pool was closed.');
  }

  #forget(target: HostTarget, entry: Entry): void {
    const key = keyOf(target);
    if (this.#entries.get(key) === entry) this.#entries.delete(key);
  }

  #connect(ctx: CallContext, target: HostTarget): Entry {
    this.#requireOpen();
    const stop = new AbortController();
    const connecting = this.#rejected.attempt(ctx, target, 'host-login', () =>
      connect({ ...ctx, signal: stop.signal }, target, this.#connector),
    );
    const entry: Entry = { connection: connecting, stop, waiting: 0 };
    this.#entries.set(keyOf(target), entry);
    const forget = () => this.#forget(target, entry);
    connecting.then((connection) => connection.closed.then(forget), forget);
    return entry;
  }
}

function keyOf(target: HostTarget): string {
  const { credential, jump } = target;
  return `${credential.id} ${endpointOf(target)}${jump === null ? '' : ` (${keyOf(jump)})`}`;
}

function depth(target: HostTarget): number {
  return target.jump === null ? 0 : 1 + depth(target.jump);
}
