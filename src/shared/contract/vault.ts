import { z } from 'zod';
import { wireErrorSchema } from '../model/error.ts';
import { command, query } from './entry.ts';

/** What can protect the vault key, which encrypts all stored secrets. */
export const keyStorageKindSchema = z.enum(['keychain', 'passphrase', 'key-file']);
export type KeyStorageKind = z.infer<typeof keyStorageKindSchema>;

/** Shorter passphrases can be guessed by anyone who has a copy of the database. */
export const MIN_PASSPHRASE_LENGTH = 12;

const vaultStatusSchema = z.object({
  /** `empty`: no secret has been stored yet, so there is no key. */
  state: z.enum(['empty', 'unlocked', 'locked']),
  /** Why the secrets are locked, and how to unlock them. */
  problem: wireErrorSchema.nullable(),
  /** Also true for a backup from before the passphrase was set, restored where the passphrase protects its old key file. */
  opensWithPassphrase: z.boolean(),
  /** Each of them opens the secrets. */
  keyStorage: z.array(keyStorageKindSchema),
  /** Path of the key file, whether it is used or not. */
  keyFile: z.string(),
  /** An old key file that could not be deleted. It opens nothing in this database, but may open older copies. */
  hasOldKeyFile: z.boolean(),
  /** Whether this process can use the system keychain: only the desktop app can, and only where there is a real one. */
  hasKeychain: z.boolean(),
});
export type VaultStatus = z.infer<typeof vaultStatusSchema>;

/** Whether only a key file protects the secrets, although there is a system keychain: the database is from the CLI or an older version. */
export function canMoveToKeychain({ hasKeychain, keyStorage }: VaultStatus): boolean {
  return hasKeychain && keyStorage.length === 1 && keyStorage[0] === 'key-file';
}

const passphraseSchema = z.string().min(1).max(1000);

const newPassphraseSchema = z.object({
  passphrase: passphraseSchema,
  /** Keep a key file too, for scripts. */
  keepKeyFile: z.boolean(),
});
export type NewPassphrase = z.infer<typeof newPassphraseSchema>;

export const vaultEntries = {
  'vault.status': query(z.object({}), vaultStatusSchema),
  'vault.unlock': command(z.object({ passphrase: passphraseSchema }), vaultStatusSchema),
  'vault.setPassphrase': command(newPassphraseSchema, vaultStatusSchema),
  'vault.removePassphrase': command(z.object({}), vaultStatusSchema),
} as const;
