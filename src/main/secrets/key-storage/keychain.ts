import { MusterError } from '../../../shared/model/error.ts';
import type { KeyStorage } from './key-storage.ts';

/** The operating system's keychain, as the desktop app provides it. */
export interface Keychain {
  encrypt(text: string): Uint8Array;
  decrypt(sealed: Uint8Array): string;
}

/** Encrypts the vault key with the keychain of the user who is logged in. */
export function keychainStorage(keychain: Keychain): KeyStorage {
  return {
    kind: 'keychain',
    wrap: (key) => Buffer.from(keychain.encrypt(Buffer.from(key).toString('base64'))).toString('base64'),
    unwrap: (wrapped) => {
      try {
        return Buffer.from(keychain.decrypt(Buffer.from(wrapped, 'base64')), 'base64');
      } catch (cause) {
        throw new MusterError('secret-sealed', 'The system keychain does not open the stored secrets.', {
          fix: 'Unlock the keychain and start Muster again.',
          cause,
        });
      }
    },
  };
}
