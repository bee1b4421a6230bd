import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Client, ClientChannel, SFTPWrapper } from 'ssh2';
import { MusterError } from '../../../shared/model/error.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { ShellSize } from '../../ports/hosts.ts';
import { abortError, connectionLost, describeTarget, messageOf } from './errors.ts';
import { Semaphore } from './semaphore.ts';

/** sshd allows 10 sessions per connection by default (MaxSessions). The other two are for the `control` lane. */
const WORK_SESSIONS = 8;
/** Sessions reserved for killing the commands in the others. */
const CONTROL_SESSIONS = 2;
/** How long to wait for a channel that is still opening after an abort. If it opens, its command must be killed. */
const OPENING_GRACE_MS = 1_000;
/** sshd may refuse a session because it still counts ones that have ended. These set the delay and number of retries. */
const SESSION_RETRY_MS = 100;
const SESSION_RETRIES = 20;
/** How long a clean disconnect may take before the socket is destroyed. */
const DISCONNECT_MS = 500;

export interface OpenSession {
  readonly channel: ClientChannel;
}

/** The connection was lost before the command started. Nothing happened on the host, so it is safe to reconnect and retry. */
export class LostBeforeStart extends MusterError {}

/** `control` has reserved sessions, so that a command can be killed while all others are in use. */
export type Lane = 'work' | 'control';

/** One authenticated connection. It never reconnects; the pool creates a new one. */
export class SshConnection {
  readonly target: HostTarget;
  readonly #client: Client;
  readonly #socket: Duplex;
  readonly #lanes: Readonly<Record<Lane, Semaphore>> = {
    work: new Semaphore(WORK_SESSIONS),
    control: new Semaphore(CONTROL_SESSIONS),
  };
  readonly #closed: Promise<void>;
  #hasOpenedSession = false;
  #lost = false;
  #reason: unknown;

  /** @param socket the client's transport. The connection takes ownership of it. */
  constructor(target: HostTarget, client: Client, socket: Duplex) {
    this.target = target;
    this.#client = client;
    this.#socket = socket;
    client.on('error', (error: Error) => {
      this.#reason ??= error;
      this.#destroy();
    });
    // A jump host that loses the host closes only its half of the channel, and ssh2 would wait forever for the other half.
    if (!(socket instanceof Socket)) client.once('end', () => this.#destroy());
    this.#closed = new Promise((resolve) => {
      client.once('close', () => {
        this.#lost = true;
        resolve();
      });
    });
  }

  get isLost(): boolean {
    return this.#lost;
  }

  /** Resolves when the connection ends, for any reason. */
  get closed(): Promise<void> {
    return this.#closed;
  }

  /** @param doing completes the phrase "was lost while …". */
  lostError(doing: string): MusterError {
    return connectionLost(this.target, doing, this.#reason);
  }

  /**
   * Waits for a free session, then starts a command.
   * @throws MusterError `host-unreachable` (retryable) if the connection was lost before the command started.
   */
  async session(ctx: CallContext, command: string, lane: Lane = 'work'): Promise<OpenSession> {
    const exec = channelOf((done) => this.#client.exec(command, done));
    return { channel: await this.#inLane(ctx, lane, exec) };
  }

  /** @throws the errors of {@link session}, and the ssh2 error if the host refuses a PTY. */
  shell(ctx: CallContext, { columns, rows }: ShellSize): Promise<ClientChannel> {
    const window = { term: 'xterm-256color', cols: columns, rows };
    return this.#inLane(
      ctx,
      'work',
      channelOf((done) => this.#client.shell(window, done)),
    );
  }

  /**
   * Uses the `control` lane, so that it works while shells occupy all other sessions.
   * @throws the errors of {@link session}, and the ssh2 error if the host has no SFTP.
   */
  async sftp(ctx: CallContext): Promise<SFTPWrapper> {
    const sftp = await this.#inLane<SFTPWrapper>(ctx, 'control', {
      start: (done) =>
        this.#client.sftp((error, opened) => {
          // A protocol error also fails the pending requests, which report it. Without a listener it would crash the process.
          opened?.on('error', () => undefined);
          done(error, opened);
        }),
      drop: (opened) => opened.end(),
    });
    return sftp;
  }

  async #inLane<C extends ClientChannel | SFTPWrapper>(
    ctx: CallContext,
    lane: Lane,
    opener: ChannelOpener<C>,
  ): Promise<C> {
    const slots = this.#lanes[lane];
    for (let retries = 0; ; ) {
      const release = await slots.acquire(ctx.signal);
      try {
        const channel = await this.#open(ctx, opener);
        channel.once('close', release);
        this.#hasOpenedSession = true;
        return channel;
      } catch (error) {
        const others = slots.inUse - 1;
        release();
        if (!isChannelRefusal(error)) throw error;
        if (others > 0) {
          // The server allows fewer sessions than usual, so lower the limit to the number it accepted.
          slots.shrink(others);
          continue;
        }
        if (!this.#hasOpenedSession || retries === SESSION_RETRIES) throw noSessionError(this.target, error);
        retries += 1;
        await ctx.clock.sleep(SESSION_RETRY_MS, ctx.signal);
      }
    }
  }

  /**
   * Opens a TCP stream from this host to an address.
   * @throws the ssh2 error if the host refuses.
   */
  async forward(ctx: CallContext, address: string, port: number): Promise<Duplex> {
    const channel = await this.#open(
      ctx,
      channelOf((done) => this.#client.forwardOut('127.0.0.1', 0, address, port, done)),
    );
    if (!ctx.signal.aborted) return channel;
    channel.destroy();
    throw abortError(ctx.signal, this.target, 'opening a channel');
  }

  /** Disconnects cleanly, or destroys the socket if the server does not respond. */
  async close(): Promise<void> {
    if (this.#lost) return;
    this.#client.end();
    const timer = setTimeout(() => this.#destroy(), DISCONNECT_MS);
    await this.#closed;
    clearTimeout(timer);
  }

  /** Resets the connection, because after a normal close the kernel would keep sending buffered data. */
  #destroy(): void {
    if (this.#socket instanceof Socket) this.#socket.resetAndDestroy();
    else this.#socket.destroy();
  }

  #lostBeforeStart(): LostBeforeStart {
    const { code, message, fix, detail, retryable } = this.lostError('opening a channel');
    return new LostBeforeStart(code, message, { fix, detail, retryable });
  }

  /** A channel that opens despite an abort is still returned, because its command may have started. */
  #open<C>(ctx: CallContext, { start, drop }: ChannelOpener<C>): Promise<C> {
    const { signal } = ctx;
    signal.throwIfAborted();
    return new Promise((resolve, reject) => {
      let grace: NodeJS.Timeout | undefined;
      let isAbandoned = false;
      const onAbort = () => {
        grace = setTimeout(() => {
          isAbandoned = true;
          reject(abortError(signal, this.target, 'opening a channel'));
        }, OPENING_GRACE_MS);
      };
      signal.addEventListener('abort', onAbort, { once: true });
      const done = (error: Error | undefined, channel: C | undefined) => {
        signal.removeEventListener('abort', onAbort);
        clearTimeout(grace);
        if (channel !== undefined && error === undefined) {
          if (isAbandoned) drop(channel);
          resolve(channel);
        } else if (isChannelRefusal(error) || isRequestRefusal(error)) reject(error);
        else reject(this.#lostBeforeStart());
      };
      try {
        start(done);
      } catch {
        // ssh2 throws only if the connection is lost.
        done(this.#lostBeforeStart(), undefined);
      }
    });
  }
}

/** Opens a channel, and closes it if it is no longer needed by the time it opens. */
interface ChannelOpener<C> {
  readonly start: (done: (error: Error | undefined, channel: C) => void) => void;
  readonly drop: (channel: C) => void;
}

function channelOf(start: ChannelOpener<ClientChannel>['start']): ChannelOpener<ClientChannel> {
  return { start, drop: (channel) => channel.close() };
}

/** Whether the server opened a channel but refused the PTY, shell or SFTP request. */
export function isRequestRefusal(error: unknown): error is Error {
  return (
    error instanceof Error && /^Unable to (request a pseudo|open shell|start subsystem)/.test(error.message)
  );
}

/** Whether the server refused to open a channel on a working connection. */
export function isChannelRefusal(error: unknown): error is Error {
  return error instanceof Error && /Channel open failure/.test(error.message);
}

function noSessionError(target: HostTarget, error: unknown): MusterError {
  return new MusterError(
    'host-unreachable',
    `sshd on ${describeTarget(target)} accepted the connection but refuses to open a session.`,
    {
      host: target.name,
      fix: "Set MaxSessions to 10 or more in the host's sshd_config, and check that the login is allowed to run commands.",
      detail: messageOf(error),
      retryable: true,
      cause: error,
    },
  );
}
