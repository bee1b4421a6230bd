import type { SafeStorage } from 'electron';
import { describe, expect, it } from 'vitest';
import { systemKeychain } from '../../../src/main/electron/keychain.ts';

/** Electron's encryption, with what Chromium puts before the text: `v11` with a keyring, `v10` with its built-in password. */
function safeStorage(backend: string, { isAvailable = true, prefix = 'v11' } = {}): SafeStorage {
  const fake: Partial<SafeStorage> = {
    isEncryptionAvailable: () => isAvailable,
    getSelectedStorageBackend: () => backend as ReturnType<SafeStorage['getSelectedStorageBackend']>,
    encryptString: (text) => Buffer.from(`${prefix}${text}`),
    decryptString: (sealed) => sealed.subarray(prefix.length).toString(),
  };
  return fake as SafeStorage;
}

describe('the system keychain', () => {
  it.each(['gnome_libsecret', 'kwallet6'])('is %s on Linux', (backend) => {
    const keychain = systemKeychain(safeStorage(backend), 'linux');
    expect(keychain?.decrypt(keychain.encrypt('key'))).toBe('key');
  });

  it.each(['basic_text', 'unknown'])(
    'is not %s, which encrypts with a publicly known password',
    (backend) => {
      expect(systemKeychain(safeStorage(backend), 'linux')).toBeNull();
    },
  );

  it('is unavailable while it is locked', () => {
    expect(systemKeychain(safeStorage('gnome_libsecret', { isAvailable: false }), 'linux')).toBeNull();
    expect(systemKeychain(safeStorage('unknown', { isAvailable: false }), 'darwin')).toBeNull();
  });

  it('refuses to encrypt when Chromium has fallen back to its built-in password since the start', () => {
    const keychain = systemKeychain(safeStorage('gnome_libsecret', { prefix: 'v10' }), 'linux');
    expect(() => keychain?.encrypt('key')).toThrow('keyring was not used');
    // On macOS everything begins with v10.
    const mac = systemKeychain(safeStorage('unknown', { prefix: 'v10' }), 'darwin');
    expect(mac?.decrypt(mac.encrypt('key'))).toBe('key');
  });
});
