import { randomBytes, scryptSync } from 'node:crypto';
import { z } from 'zod';
import type { KeyStorageKind } from '../../shared/contract/vault.ts';
import { MusterError } from '../../shared/model/error.ts';
import { KEY_BYTES, openBox, sealBox } from './sealed-box.ts';

/** Protects the vault key. The database has one encrypted copy of the key for each storage. */
export interface KeyStorage {
  readonly kind: KeyStorageKind;
  wrap(key: Uint8Array): string;
  /** @throws MusterError `secret-sealed` if this storage cannot decrypt it. */
  unwrap(wrapped: string): Uint8Array;
}

/** The operating system's keychain, as the desktop app provides it. */
export interface Keychain {
  encrypt(text: string): Uint8Array;
  decrypt(sealed: Uint8Array): string;
}

export function keychainStorage(keychain: Keychain): KeyStorage {
  return {
    kind: 'keychain',
    wrap: (key) => Buffer.from(keychain.encrypt(Buffer.from(key).toString('base64'))).toString('base64'),
    unwrap: (wrapped) => {
      try {
        return Buffer.from(keychain.decrypt(Buffer.from(wrapped, 'base64')), 'base64');
      } catch (cause) {
        throw new MusterError('secret-sealed', 'The system keychain cannot unlock the stored secrets.', {
          fix: 'Unlock the keychain and start Muster again.',
          cause,
        });
      }
    },
  };
}

const LABEL = 'vault-key/passphrase';
const SALT_BYTES = 16;

/**
 * 128 MiB and about half a second for one guess: the first choice for scrypt in OWASP's Password Storage Cheat Sheet. Stored with the
 * key, so that it can be raised later. Not Argon2: Node has it, but Electron's BoringSSL does not.
 */
const SCRYPT_COST = { N: 131_072, r: 8, p: 1 };
export type ScryptCost = typeof SCRYPT_COST;

const wrappedSchema = z.object({
  /** Absent in keys written before there was more than one format. */
  version: z.literal(1).default(1),
  kdf: z.literal('scrypt').default('scrypt'),
  salt: z.string(),
  cost: z.object({
    N: z.number().int().max(1_048_576),
    r: z.number().int().max(32),
    p: z.number().int().max(16),
  }),
  box: z.string(),
});

/** Encrypts the vault key with a passphrase, which is never stored. One instance derives its key only once per salt. */
export function passphraseStorage(passphrase: string, cost: ScryptCost = SCRYPT_COST): KeyStorage {
  const salt = randomBytes(SALT_BYTES).toString('base64');
  const derivedKeys = new Map<string, Uint8Array>();
  const derive = (from: { readonly salt: string; readonly cost: ScryptCost }) => {
    const known = derivedKeys.get(from.salt);
    if (known !== undefined) return known;
    const { N, r } = from.cost;
    // The same passphrase can be typed as different bytes on two keyboards: é, or e and an accent.
    const derived = scryptSync(passphrase.normalize('NFKC'), Buffer.from(from.salt, 'base64'), KEY_BYTES, {
      ...from.cost,
      // scrypt needs 128·N·r bytes, and Node refuses to use more than `maxmem`.
      maxmem: 128 * N * r * 2,
    });
    derivedKeys.set(from.salt, derived);
    return derived;
  };
  return {
    kind: 'passphrase',
    wrap: (key) => {
      const box = sealBox(derive({ salt, cost }), LABEL, key).toString('base64');
      return JSON.stringify({ version: 1, kdf: 'scrypt', cost, salt, box });
    },
    unwrap: (wrapped) => {
      const saved = wrappedSchema.parse(JSON.parse(wrapped));
      const key = openBox(derive(saved), LABEL, Buffer.from(saved.box, 'base64'));
      if (key !== null) return key;
      throw new MusterError('secret-sealed', 'Wrong passphrase for the stored secrets.', {
        fix: 'Try again. For a restored backup, use the passphrase that was set when the backup was made.',
      });
    },
  };
}
