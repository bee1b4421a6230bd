import type { SafeStorage } from 'electron';
import type { AppOptions } from '../app.ts';

type Keychain = NonNullable<AppOptions['keychain']>;

/** Prefix of what Chromium encrypts on Linux with a password that is part of its source code. */
const NO_KEYCHAIN_PREFIX = 'v10';

/**
 * The system keychain: Keychain on macOS, DPAPI on Windows, GNOME Keyring or KWallet on Linux. Null if there is none or it stayed
 * locked. The app then falls back to the key file and tells the user.
 * On Linux without a keyring, Electron would encrypt with a fixed password (`basic_text`). That is no protection, so it is refused.
 * Only the synchronous API of `safeStorage` names its backend. The asynchronous API can read what it wrote.
 */
export function systemKeychain(safeStorage: SafeStorage, platform: NodeJS.Platform): Keychain | null {
  const isLinux = platform === 'linux';
  if (isLinux && ['basic_text', 'unknown'].includes(safeStorage.getSelectedStorageBackend())) return null;
  if (!safeStorage.isEncryptionAvailable()) return null;
  return {
    encrypt: (text) => {
      const sealed = safeStorage.encryptString(text);
      if (isLinux && sealed.subarray(0, NO_KEYCHAIN_PREFIX.length).toString() === NO_KEYCHAIN_PREFIX)
        throw new Error('The keyring was not used.');
      return sealed;
    },
    decrypt: (sealed) => safeStorage.decryptString(Buffer.from(sealed)),
  };
}
