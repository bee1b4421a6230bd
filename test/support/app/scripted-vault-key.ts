import type { VaultKeyControl } from '../../../src/main/ports/secrets.ts';
import type { VaultStatus } from '../../../src/shared/contract/vault.ts';
import { MusterError } from '../../../src/shared/model/error.ts';

/** The only one that unlocks it. */
export const SCRIPTED_PASSPHRASE = 'four random words here';

/** A vault key that exists only in the status of a scripted app. */
export function scriptedVaultKey(initial: Partial<VaultStatus> = {}): VaultKeyControl {
  let status: VaultStatus = {
    state: 'unlocked',
    problem: null,
    opensWithPassphrase: true,
    keyStorage: ['keychain', 'passphrase'],
    keyFile: '/home/mika/.local/share/muster/vault.key',
    hasOldKeyFile: false,
    hasKeychain: true,
    ...initial,
  };
  return {
    status: () => status,
    unlock: (passphrase) => {
      if (passphrase !== SCRIPTED_PASSPHRASE)
        throw new MusterError('secret-sealed', 'Wrong passphrase for the stored secrets.', {
          fix: 'Try again.',
        });
      status = { ...status, state: 'unlocked', problem: null };
    },
    setPassphrase: ({ keepKeyFile }) => {
      const others = status.hasKeychain ? (['keychain'] as const) : [];
      status = {
        ...status,
        keyStorage: [...others, ...(keepKeyFile ? (['key-file'] as const) : []), 'passphrase'],
      };
    },
    removePassphrase: () => {
      status = { ...status, keyStorage: [status.hasKeychain ? 'keychain' : 'key-file'] };
    },
    deleteOldKeyFile: () => undefined,
  };
}
