import { createHash } from 'node:crypto';
import type { Algorithms, ServerHostKeyAlgorithm } from 'ssh2';
import { MusterError } from '../../../shared/model/error.ts';
import { withCliHint } from '../../../shared/model/fix.ts';
import { endpointOf, type HostKey } from '../../../shared/model/host-key.ts';
import { maskFingerprint } from '../../../shared/rules/hosts/fingerprint.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { type Clock, isoNow } from '../../platform/clock.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { HostKeyDecider } from '../../ports/hosts.ts';
import type { HostKeyStore } from '../../ports/stores.ts';
import { describeTarget } from './errors.ts';

export interface OfferedKey {
  readonly algorithm: string;
  /** base64 */
  readonly key: string;
  readonly fingerprint: string;
}

/** Parses the public key blob of a handshake (RFC 4253, 6.6). Its first string is the algorithm. */
export function readOfferedKey(blob: Buffer): OfferedKey {
  const length = blob.length >= 4 ? blob.readUInt32BE(0) : 0;
  const sum = createHash('sha256').update(blob).digest('base64').replace(/=+$/, '');
  return {
    algorithm: blob.subarray(4, 4 + length).toString('latin1'),
    key: blob.toString('base64'),
    fingerprint: `SHA256:${sum}`,
  };
}

/** Once a key is pinned for a host, any other key counts as changed. */
export function compareKey(pinned: readonly HostKey[], offered: OfferedKey): 'known' | 'unknown' | 'changed' {
  if (pinned.length === 0) return 'unknown';
  return pinned.some(({ fingerprint }) => fingerprint === offered.fingerprint) ? 'known' : 'changed';
}

/**
 * Whether another key of the host could still match. A fingerprint does not reveal its key type, and a host presents one key per
 * handshake.
 * @param presented all keys that the host has presented so far.
 */
export function mayMatchAnotherKey(pinned: readonly HostKey[], presented: readonly OfferedKey[]): boolean {
  const kinds = presented.map(({ algorithm }) => algorithm);
  return pinned.some(({ key }) => key === '') && hostKeyAlgorithmsFor([], kinds).length > 0;
}

/** Errors appear in the app, where the user confirms a key by reading its fingerprint on the host. They must not reveal all of it. */
function maskedFingerprint({ fingerprint }: OfferedKey): string {
  return maskFingerprint(fingerprint);
}

/** A changed key is always an error, never a prompt. The pinned fingerprint is shown in full, and the offered one is masked. */
export function keyChanged(target: HostTarget, pinned: readonly HostKey[], offered: OfferedKey): MusterError {
  const known = pinned.map(({ fingerprint }) => fingerprint).join(' or ');
  const message = `The host key of ${describeTarget(target)} has changed: expected ${known}, got ${maskedFingerprint(offered)}.`;
  return new MusterError('host-key-changed', message, {
    host: target.name,
    fix: [
      'The host was reinstalled, or the connection is being intercepted. Before you replace the saved key, run `ssh-keygen -lf` ' +
        "on the public host key file at the host's console, and compare the fingerprints.",
      withCliHint(
        `If another machine now has this address, continue without ${target.name}`,
        `add \`--without ${target.name}\``,
      ),
    ],
    detail: `endpoint ${endpointOf(target)}, algorithm ${offered.algorithm}`,
  });
}

/** Reads pinned keys, and pins new ones after confirmation. */
export class HostKeys {
  readonly #store: HostKeyStore;
  readonly #decider: HostKeyDecider;
  readonly #clock: Clock;
  readonly #prompts = new Map<string, Promise<void>>();

  constructor(store: HostKeyStore, decider: HostKeyDecider, clock: Clock) {
    this.#store = store;
    this.#decider = decider;
    this.#clock = clock;
  }

  pinned(target: HostTarget): readonly HostKey[] {
    return this.#store.byEndpoint(endpointOf(target));
  }

  /** Adds the key to a pin that has only a fingerprint, such as one from a site file. */
  complete(target: HostTarget, offered: OfferedKey): void {
    const pin = this.pinned(target).find(({ fingerprint }) => fingerprint === offered.fingerprint);
    if (pin !== undefined && pin.key === '')
      this.#store.pin({ ...pin, algorithm: offered.algorithm, key: offered.key });
  }

  /**
   * Asks the user to confirm an unknown key, and pins it. Concurrent logins to one host share one prompt.
   * @throws MusterError `host-key-unknown` if the key is not confirmed.
   */
  async confirmAndPin(ctx: CallContext, target: HostTarget, offered: OfferedKey): Promise<void> {
    // Another login has pinned a key in the meantime. The next handshake is checked against it.
    if (this.pinned(target).length > 0) return;
    const endpoint = endpointOf(target);
    const running = this.#prompts.get(endpoint);
    if (running !== undefined) return running;
    const prompt = this.#ask(ctx, target, offered).finally(() => this.#prompts.delete(endpoint));
    this.#prompts.set(endpoint, prompt);
    return prompt;
  }

  async #ask(ctx: CallContext, target: HostTarget, offered: OfferedKey): Promise<void> {
    const firstSeenAt = isoNow(this.#clock);
    const key: HostKey = { endpoint: endpointOf(target), ...offered, firstSeenAt, confirmedAt: firstSeenAt };
    if (ctx.isUnattended === true || !(await this.#decider.confirm(ctx, { target, key }))) {
      const message = `The host key of ${describeTarget(target)} has not been verified: ${maskedFingerprint(offered)}.`;
      throw new MusterError('host-key-unknown', message, {
        host: target.name,
        fix: "Verify the fingerprint at the host's console, or add it to the site file.",
        detail: `endpoint ${key.endpoint}, algorithm ${offered.algorithm}`,
      });
    }
    this.#store.pin({ ...key, confirmedAt: isoNow(this.#clock) });
  }
}

/** Accepted host key algorithms, best first. No SHA-1, no DSA. */
const hostKeyAlgorithms: readonly ServerHostKeyAlgorithm[] = [
  'ssh-ed25519',
  'ecdsa-sha2-nistp256',
  'ecdsa-sha2-nistp384',
  'ecdsa-sha2-nistp521',
  'rsa-sha2-512',
  'rsa-sha2-256',
];

/** An RSA key can sign with either SHA-2 algorithm. */
function signaturesOf(keyType: string): readonly ServerHostKeyAlgorithm[] {
  if (keyType === 'ssh-rsa') return ['rsa-sha2-512', 'rsa-sha2-256'];
  return hostKeyAlgorithms.filter((algorithm) => algorithm === keyType);
}

/** The host key algorithms to request: key types in `pinned` come first, and those in `without` are excluded. */
function hostKeyAlgorithmsFor(
  pinned: readonly string[],
  without: readonly string[] = [],
): ServerHostKeyAlgorithm[] {
  const known = pinned.flatMap(signaturesOf);
  const excluded = new Set(without.flatMap(signaturesOf));
  return [...new Set([...known, ...hostKeyAlgorithms])].filter((algorithm) => !excluded.has(algorithm));
}

/**
 * The list is explicit because the defaults differ between Node and Electron, whose BoringSSL lacks chacha20-poly1305. Key types in
 * `pinned` come first, so that a host with several keys presents the pinned one.
 */
export function offeredAlgorithms(pinned: readonly string[], without: readonly string[] = []): Algorithms {
  return {
    kex: [
      'curve25519-sha256',
      'curve25519-sha256@libssh.org',
      'ecdh-sha2-nistp256',
      'ecdh-sha2-nistp384',
      'ecdh-sha2-nistp521',
      'diffie-hellman-group16-sha512',
      'diffie-hellman-group14-sha256',
    ],
    cipher: ['aes128-gcm@openssh.com', 'aes256-gcm@openssh.com', 'aes128-ctr', 'aes192-ctr', 'aes256-ctr'],
    hmac: [
      'hmac-sha2-256-etm@openssh.com',
      'hmac-sha2-512-etm@openssh.com',
      'hmac-sha2-256',
      'hmac-sha2-512',
    ],
    serverHostKey: hostKeyAlgorithmsFor(pinned, without),
    compress: ['none'],
  };
}
