import type { Duplex } from 'node:stream';
// ssh2 is CommonJS, so Node exposes its values only on the default export.
import ssh2, { type Client } from 'ssh2';
import { MusterError } from '../../../shared/model/error.ts';
import type { HostKey } from '../../../shared/model/host-key.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { ResolvedAuth } from './auth.ts';
import { createAuthenticator } from './auth.ts';
import {
  abortError,
  closedEarly,
  describeTarget,
  hasNoSuchKey,
  loginFailed,
  messageOf,
  systemCode,
  unreachableError,
  withHostMessage,
} from './errors.ts';
import {
  compareKey,
  keyChanged,
  mayMatchAnotherKey,
  type OfferedKey,
  offeredAlgorithms,
  readOfferedKey,
} from './host-keys.ts';

/** No credentials are sent unless the host key is known. */
export type Handshake =
  | { readonly kind: 'ready'; readonly client: Client; readonly offered: OfferedKey }
  /** `unknown-key`: nothing is pinned. `other-key`: only fingerprints are pinned, and another key of the host may match. */
  | { readonly kind: 'unknown-key' | 'other-key'; readonly offered: OfferedKey };

export interface HandshakeOptions {
  readonly target: HostTarget;
  /** Already connected. */
  readonly socket: Duplex;
  readonly auth: ResolvedAuth;
  readonly pinned: readonly HostKey[];
  /** Keys that the host has already presented and that match no pinned fingerprint. Their types are not requested again. */
  readonly others: readonly OfferedKey[];
}

/** A dead peer is detected after about 20 s. */
const keepAlive = { keepaliveInterval: 5_000, keepaliveCountMax: 3 };

/** How far the handshake got, which determines the error message. */
interface Progress {
  offered: OfferedKey | undefined;
  verdict: ReturnType<typeof compareKey> | undefined;
  authenticating: boolean;
  banner?: string;
}

/**
 * Verifies the host key, then logs in.
 * @throws MusterError `host-key-changed`, `host-login` or `host-unreachable`.
 */
export function handshake(ctx: CallContext, options: HandshakeOptions): Promise<Handshake> {
  const { target, socket, auth, pinned, others } = options;
  const { signal } = ctx;
  const client = new ssh2.Client();
  const authenticator = createAuthenticator(target, auth);
  const progress: Progress = { offered: undefined, verdict: undefined, authenticating: false };

  return new Promise((resolve, reject) => {
    const finish = (outcome: () => void) => {
      signal.removeEventListener('abort', onAbort);
      client.removeAllListeners();
      outcome();
    };
    const disconnect = (outcome: () => void) =>
      finish(() => {
        // Ignore late errors from the discarded socket.
        client.on('error', () => socket.destroy());
        socket.destroy();
        outcome();
      });
    const fail = (error: unknown) => disconnect(() => reject(error));
    const onAbort = () =>
      fail(abortError(signal, target, progress.authenticating ? 'logging in' : 'starting the SSH handshake'));
    const end = (error: unknown) => {
      const result = stoppedAtKey(progress, options);
      if (result !== null) disconnect(() => resolve(result));
      else fail(withBanner(reasonOf(progress, options, error) ?? authenticator.failure(), progress, target));
    };

    if (signal.aborted) {
      onAbort();
      return;
    }
    signal.addEventListener('abort', onAbort, { once: true });
    client.on('banner', (banner: string) => Object.assign(progress, { banner }));
    client.on('handshake', () => {
      progress.authenticating = true;
    });
    client.on('error', (error: Error) =>
      levelOf(error) === 'agent' ? authenticator.note(error) : end(error),
    );
    client.on('close', () => end(new Error('the server closed the connection')));
    client.on('ready', () => {
      const { offered } = progress;
      if (offered === undefined) fail(new Error('the SSH handshake finished without a host key'));
      else finish(() => resolve({ kind: 'ready', client, offered }));
    });
    client.connect({
      sock: socket,
      username: target.credential.user,
      readyTimeout: 0,
      ...keepAlive,
      algorithms: offeredAlgorithms(keyTypesOf(pinned), keyTypesOf(others)),
      authHandler: authenticator.handler,
      hostVerifier: (blob: Buffer) => {
        progress.offered = readOfferedKey(blob);
        progress.verdict = compareKey(pinned, progress.offered);
        return progress.verdict === 'known';
      },
    });
  });
}

/** The result of a handshake that stopped at the host key. Null if it stopped for another reason, or if the key has changed. */
function stoppedAtKey(
  { verdict, offered }: Progress,
  { pinned, others }: HandshakeOptions,
): Handshake | null {
  if (offered === undefined) return null;
  if (verdict === 'unknown') return { kind: 'unknown-key', offered };
  const another = verdict === 'changed' && mayMatchAnotherKey(pinned, [...others, offered]);
  return another ? { kind: 'other-key', offered } : null;
}

/** PAM explains a refused account in a banner, as with /run/nologin or an expired account. The credentials may well be right then. */
function withBanner(error: MusterError, { banner = '' }: Progress, target: HostTarget): MusterError {
  if (error.code !== 'host-login' || banner.trim() === '') return error;
  const isAccount =
    /pam_nologin|^"?System is (?:booting up|going down)|^Your account has expired|^The account is locked due to/m.test(
      banner,
    );
  const fix =
    'Wait until the host accepts logins, or unlock the account on its console. Check /run/nologin and /etc/nologin there.';
  const explained = isAccount
    ? loginFailed(target, 'the host does not accept this account now', { fix })
    : error;
  const options = { fix: explained.fix, detail: error.detail, host: target.name, cause: error };
  return new MusterError('host-login', withHostMessage(explained.message, banner), options);
}

/** Null if the server rejected the credentials. */
function reasonOf(progress: Progress, { target, pinned, others }: HandshakeOptions, error: unknown) {
  const [presented = progress.offered] = others;
  if (presented !== undefined && (progress.verdict === 'changed' || hasNoSuchKey(error)))
    return keyChanged(target, pinned, presented);
  if (levelOf(error) === 'client-authentication') return null;
  return progress.authenticating ? loginError(target, error) : handshakeError(target, error);
}

function keyTypesOf(keys: readonly { readonly algorithm: string }[]): string[] {
  return keys.map(({ algorithm }) => algorithm);
}

function levelOf(error: unknown): unknown {
  return error instanceof Error && 'level' in error ? error.level : undefined;
}

function handshakeError(target: HostTarget, error: unknown): MusterError {
  if (systemCode(error) !== undefined) return unreachableError(target, error);
  if (/no matching/i.test(messageOf(error))) {
    const message = `${describeTarget(target)} and Muster have no SSH algorithm in common.`;
    return new MusterError('host-unreachable', message, {
      host: target.name,
      fix: 'Update OpenSSH on the host, or enable curve25519-sha256, aes128-gcm and an ed25519 host key.',
      detail: messageOf(error),
      cause: error,
    });
  }
  return closedEarly(target, 'before the SSH handshake', error);
}

function loginError(target: HostTarget, error: unknown): MusterError {
  const text = messageOf(error);
  if (/too many authentication failures/i.test(text)) {
    const fix = 'Remove unused keys from the agent (`ssh-add -d`), or specify one key in the site file.';
    return loginFailed(target, 'the server closed the connection after too many attempts', {
      fix,
      detail: text,
    });
  }
  if (systemCode(error) !== undefined) return unreachableError(target, error);
  const fix = 'Check the sshd log on the host (`journalctl -u ssh -u sshd`).';
  return loginFailed(target, 'the server closed the connection during authentication', {
    fix,
    detail: text,
    cause: error,
  });
}
