import type { Keychain } from '../../src/main/secrets/key-storage.ts';

/** A keychain without an operating system. What one encrypts, another one (another computer, or after a reset) cannot read. */
export function fakeKeychain(id = 'this laptop'): Keychain {
  return {
    encrypt: (text) => Buffer.from(`${id}:${text}`).reverse(),
    decrypt: (sealed) => {
      const text = Buffer.from(sealed).reverse().toString();
      if (!text.startsWith(`${id}:`)) throw new Error('the keychain has no such key');
      return text.slice(id.length + 1);
    },
  };
}
