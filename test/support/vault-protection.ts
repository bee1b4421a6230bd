import { join } from 'node:path';
import type { SecretVault } from '../../src/main/ports/secrets.ts';
import { createVault } from '../../src/main/secrets/create-vault.ts';
import { createRedactor } from '../../src/main/secrets/redactor.ts';
import { createVaultKey, type VaultKey, type VaultKeyOptions } from '../../src/main/secrets/vault-key.ts';
import { openDatabase } from '../../src/main/store/open-database.ts';
import { createSealedSecretStore } from '../../src/main/store/repositories/sealed-secret-store.ts';

export const OLD_PASSPHRASE = 'old passphrase of the vault';
export const NEW_PASSPHRASE = 'new passphrase of the vault';

/** The default cost is half a second per key, and tests derive hundreds. */
export const CHEAP_SCRYPT = { N: 1024, r: 8, p: 1 };

/** Every way in which the vault key can be protected. */
export const protections = [
  'key-file',
  'passphrase',
  'passphrase+key-file',
  'keychain',
  'keychain+passphrase',
] as const;
export type Protection = (typeof protections)[number];

export interface TestVault {
  readonly key: VaultKey;
  readonly vault: SecretVault;
  close(): void;
}

/** Opens the vault of a data directory, as a start of the app does. */
export function openTestVault(directory: string, options: Partial<VaultKeyOptions> = {}): TestVault {
  const database = openDatabase({ directory });
  const store = createSealedSecretStore(database);
  const redactor = createRedactor();
  const keyFile = join(directory, 'vault.key');
  const key = createVaultKey({ store, redactor, keyFile, scryptCost: CHEAP_SCRYPT, ...options });
  key.deleteOldKeyFile();
  return { key, vault: createVault({ store, redactor, key, env: {} }), close: () => database.close() };
}

/** Switches to a protection with the calls that a user would make. */
export function changeProtection(key: VaultKey, next: Protection, passphrase = NEW_PASSPHRASE): void {
  const hasPassphrase = key.status().keyStorage.includes('passphrase');
  if (next === 'key-file' || next === 'keychain') {
    if (!hasPassphrase) key.setPassphrase({ passphrase, keepKeyFile: false });
    key.removePassphrase();
  } else {
    key.setPassphrase({ passphrase, keepKeyFile: next === 'passphrase+key-file' });
  }
}
