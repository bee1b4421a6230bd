import type { Duplex } from 'node:stream';
// ssh2 is CommonJS, so Node exposes its values only on the default export.
import ssh2 from 'ssh2';
import type { MusterError } from '../../../shared/model/error.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { HostKeyCheck } from '../../ports/hosts.ts';
import { acquireHandshakeSlot, type Connector, openSocket } from './connect.ts';
import { abortError, closedEarly, hasNoSuchKey, systemCode, unreachableError } from './errors.ts';
import {
  compareKey,
  mayMatchAnotherKey,
  type OfferedKey,
  offeredAlgorithms,
  readOfferedKey,
} from './host-keys.ts';

/** Counted from the moment the socket is connected. */
const KEY_TIMEOUT_MS = 10_000;

/**
 * Fetches a host's key and compares it with the pinned ones. If only fingerprints are pinned, it requests one key type after
 * another until one matches.
 * @throws MusterError `host-unreachable`, and the errors of a jump host.
 */
export async function checkHostKey(
  ctx: CallContext,
  target: HostTarget,
  connector: Pick<Connector, 'hostKeys' | 'handshakes' | 'connectToJump'>,
): Promise<HostKeyCheck> {
  const pinned = connector.hostKeys.pinned(target);
  const first = pinned.map(({ algorithm }) => algorithm);
  const presented: OfferedKey[] = [];
  for (;;) {
    const offered = await fetchKey(ctx, target, connector, {
      first,
      without: presented.map(({ algorithm }) => algorithm),
    });
    if (offered !== null) presented.push(offered);
    const [firstKey] = presented;
    if (firstKey === undefined)
      throw new Error('the host presented no key although every key type was allowed');
    const verdict = compareKey(pinned, offered ?? firstKey);
    if (verdict !== 'changed' || offered === null || !mayMatchAnotherKey(pinned, presented))
      return { verdict, offered: verdict === 'changed' ? firstKey : (offered ?? firstKey), pinned };
  }
}

async function fetchKey(
  ctx: CallContext,
  target: HostTarget,
  { handshakes, connectToJump }: Pick<Connector, 'handshakes' | 'connectToJump'>,
  keyTypes: { readonly first: readonly string[]; readonly without: readonly string[] },
): Promise<OfferedKey | null> {
  const socket = await openSocket(ctx, target, { connectToJump });
  const release = await acquireHandshakeSlot(ctx, { target, socket, slots: handshakes });
  try {
    const limit = { ms: KEY_TIMEOUT_MS, what: `Reading the host key of ${target.name}` };
    return await withDeadline(ctx, limit, (limited) => readHostKey(limited, { target, socket, ...keyTypes }));
  } finally {
    release();
  }
}

export interface ReadKeyOptions {
  readonly target: HostTarget;
  /** Already connected. */
  readonly socket: Duplex;
  /** Key types to request first, and key types to exclude because the host has already presented them. */
  readonly first: readonly string[];
  readonly without: readonly string[];
}

/**
 * Starts a handshake, reads the host key and disconnects. The key is always rejected, so no credentials are sent.
 * @returns null if the host has only keys of the excluded types.
 * @throws MusterError `host-unreachable`.
 */
function readHostKey(
  ctx: CallContext,
  { target, socket, first, without }: ReadKeyOptions,
): Promise<OfferedKey | null> {
  const { signal } = ctx;
  const client = new ssh2.Client();
  let offered: OfferedKey | null = null;
  return new Promise((resolve, reject) => {
    const end = (outcome: () => void) => {
      signal.removeEventListener('abort', onAbort);
      client.removeAllListeners();
      // Ignore late errors from the discarded socket.
      client.on('error', () => socket.destroy());
      socket.destroy();
      outcome();
    };
    const onAbort = () => end(() => reject(abortError(signal, target, 'reading its host key')));
    const onEnd = (error: unknown) => {
      const key = offered;
      if (key === null && !(without.length > 0 && hasNoSuchKey(error)))
        end(() => reject(notSshError(target, error)));
      else end(() => resolve(key));
    };
    if (signal.aborted) return onAbort();
    signal.addEventListener('abort', onAbort, { once: true });
    client.on('error', onEnd);
    client.on('close', () => onEnd(new Error('the server closed the connection')));
    client.connect({
      sock: socket,
      username: 'nobody',
      readyTimeout: 0,
      algorithms: offeredAlgorithms(first, without),
      hostVerifier: (blob: Buffer) => {
        offered = readOfferedKey(blob);
        return false;
      },
    });
  });
}

function notSshError(target: HostTarget, error: unknown): MusterError {
  if (systemCode(error) !== undefined) return unreachableError(target, error);
  return closedEarly(target, 'before it sent a host key', error);
}
