import { createConnection, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { usesPassword } from '../../../shared/model/credential.ts';
import { type ErrorCode, MusterError } from '../../../shared/model/error.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { LoginMethod } from '../../ports/hosts.ts';
import { loginKeyName } from '../../ports/secrets.ts';
import { type AuthSources, resolveAuth, resolveLoginKey } from './auth.ts';
import { isChannelRefusal, SshConnection } from './connection.ts';
import { abortError, forwardRefused, jumpHostError, unreachableError } from './errors.ts';
import { handshake } from './handshake.ts';
import type { HostKeys, OfferedKey } from './host-keys.ts';
import type { Semaphore } from './semaphore.ts';

export interface Connector extends AuthSources {
  readonly hostKeys: HostKeys;
  /** Limits concurrent handshakes: they cost CPU, and sshd drops those beyond MaxStartups (10). */
  readonly handshakes: Semaphore;
  readonly connectToJump: (ctx: CallContext, jump: HostTarget) => Promise<SshConnection>;
}

/** A login with a password tries the site's login key first, and needs the password only if the host rejects that key. */
export async function connect(
  ctx: CallContext,
  target: HostTarget,
  connector: Connector,
): Promise<SshConnection> {
  const { credential } = target;
  if (!usesPassword(credential) || !connector.vault.has(loginKeyName(credential.siteId)))
    return connectWith(ctx, target, connector, 'credential');
  try {
    return await connectWith(ctx, target, connector, 'login-key');
  } catch (keyError) {
    if (!hasCode(keyError, 'host-login') && !hasCode(keyError, 'secret-sealed')) throw keyError;
    // This is a second connection, so that sshd does not time out while the user types the password.
    return connectWith(ctx, target, connector, 'credential').catch((error: unknown) => {
      if (!hasCode(error, 'not-found')) throw error;
      if (keyError.code === 'secret-sealed') throw keyError;
      const message = `${target.name} does not accept the login key. ${error.message}`;
      throw new MusterError(error.code, message, { fix: error.fix, detail: keyError.message, cause: error });
    });
  }
}

function hasCode(error: unknown, code: ErrorCode): error is MusterError {
  return error instanceof MusterError && error.code === code;
}

/**
 * Connects to a host, through its jump host if it has one, and logs in.
 * An unknown key is confirmed between two connections, so that the user has no time limit. If only a fingerprint is pinned, it
 * requests one key type after another until one matches.
 */
export async function connectWith(
  ctx: CallContext,
  target: HostTarget,
  connector: Connector,
  method: LoginMethod,
): Promise<SshConnection> {
  const auth =
    method === 'login-key'
      ? await resolveLoginKey(ctx, target, connector.vault)
      : await resolveAuth(ctx, target, connector);
  const others: OfferedKey[] = [];
  for (;;) {
    const socket = await openSocket(ctx, target, connector);
    const pinned = connector.hostKeys.pinned(target);
    const release = await acquireHandshakeSlot(ctx, { target, socket, slots: connector.handshakes });
    const outcome = await handshake(ctx, { target, socket, auth, pinned, others }).finally(release);
    switch (outcome.kind) {
      case 'ready':
        connector.hostKeys.complete(target, outcome.offered);
        return new SshConnection(target, outcome.client, socket);
      case 'other-key':
        others.push(outcome.offered);
        break;
      case 'unknown-key':
        await connector.hostKeys.confirmAndPin(ctx, target, outcome.offered);
    }
  }
}

/**
 * The server may disconnect during the wait, when nothing else listens for the socket's errors.
 * @returns a function that releases the slot.
 * @throws MusterError `host-unreachable`, after destroying the socket.
 */
export async function acquireHandshakeSlot(
  ctx: CallContext,
  {
    target,
    socket,
    slots,
  }: { readonly target: HostTarget; readonly socket: Duplex; readonly slots: Semaphore },
): Promise<() => void> {
  const lost = new AbortController();
  const onError = (error: Error) => lost.abort(unreachableError(target, error));
  socket.on('error', onError);
  try {
    return await slots.acquire(AbortSignal.any([ctx.signal, lost.signal]));
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    socket.off('error', onError);
  }
}

/** Opens a stream to a host's sshd, through its jump host if it has one. */
export async function openSocket(
  ctx: CallContext,
  target: HostTarget,
  connector: Pick<Connector, 'connectToJump'>,
): Promise<Duplex> {
  const { jump } = target;
  if (jump === null) return dial(ctx, target);
  let connection: SshConnection;
  try {
    connection = await connector.connectToJump(ctx, jump);
  } catch (error) {
    throw jumpHostError(target, jump, error);
  }
  try {
    return await connection.forward(ctx, target.address, target.port);
  } catch (error) {
    if (isChannelRefusal(error)) throw forwardRefused(target, jump, error);
    throw jumpHostError(target, jump, error);
  }
}

/** Enough for three lost packets. The operating system would keep trying for two minutes. */
const CONNECT_TIMEOUT_MS = 10_000;

/**
 * Opens a TCP connection. Without `noDelay`, Nagle's algorithm would delay every command by about 40 ms.
 * @throws MusterError `host-unreachable`.
 */
export function dial(ctx: CallContext, target: HostTarget): Promise<Socket> {
  const limit = { ms: CONNECT_TIMEOUT_MS, what: `Connecting to ${target.name}` };
  return withDeadline(ctx, limit, (limited) => connectTcp(limited, target));
}

function connectTcp(ctx: CallContext, target: HostTarget): Promise<Socket> {
  const { signal } = ctx;
  return new Promise((resolve, reject) => {
    if (signal.aborted) {
      reject(signal.reason);
      return;
    }
    const socket = createConnection({ host: target.address, port: target.port, noDelay: true });
    const settle = () => {
      signal.removeEventListener('abort', onAbort);
      socket.removeListener('error', onError);
    };
    const onAbort = () => {
      settle();
      socket.destroy();
      reject(abortError(signal, target, 'connecting'));
    };
    const onError = (error: Error) => {
      settle();
      socket.destroy();
      reject(unreachableError(target, error));
    };
    signal.addEventListener('abort', onAbort, { once: true });
    socket.once('error', onError);
    socket.once('connect', () => {
      settle();
      resolve(socket);
    });
  });
}
