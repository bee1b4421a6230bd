import { randomBytes, timingSafeEqual } from 'node:crypto';
import {
  type KeyStorageKind,
  MIN_PASSPHRASE_LENGTH,
  type NewPassphrase,
} from '../../shared/contract/vault.ts';
import { MusterError, toWireError, type WireError } from '../../shared/model/error.ts';
import { commandStep } from '../../shared/model/fix.ts';
import type { SealedSecretStore, VaultKeyControl } from '../ports/secrets.ts';
import { type KeyFile, keyFileStorage } from './key-file.ts';
import type { KeyStorage } from './key-storage.ts';
import { type Keychain, keychainStorage, passphraseStorage, type ScryptCost } from './key-storage.ts';
import type { Redactor } from './redactor.ts';
import { KEY_BYTES, openBox, sealBox } from './sealed-box.ts';

type WrappedKeys = ReturnType<SealedSecretStore['wrappedKeys']>;

/** Crash points during a key change, at which tests kill the process. */
export const keyChangePoints = ['wrapped', 'resealing', 'committed', 'key-file-deleted'] as const;

export interface VaultKeyOptions {
  readonly store: SealedSecretStore;
  /** Path of the key file, created only when it is needed. */
  readonly keyFile: string;
  /** Only the desktop app has one. */
  readonly keychain?: Keychain | null;
  readonly redactor: Pick<Redactor, 'register'>;
  /** Only tests override the default. */
  readonly scryptCost?: ScryptCost;
  /** Only tests use this. */
  readonly onChangePoint?: (point: (typeof keyChangePoints)[number]) => void;
}

/** The key that encrypts all stored secrets of one database, and what protects it. */
export interface VaultKey extends VaultKeyControl {
  /** @throws MusterError `secret-sealed` while the secrets are locked. */
  forOpening(): Uint8Array;
  /** Like `forOpening`, but creates the key if there is none yet. */
  forSealing(): Uint8Array;
}

export function createVaultKey(options: VaultKeyOptions): VaultKey {
  const { store, redactor } = options;
  const storages: KeyStorages = {
    keyFile: keyFileStorage(options.keyFile),
    keychain: options.keychain ? keychainStorage(options.keychain) : null,
  };
  const { keyFile, keychain } = storages;
  const lockWith = (passphrase: string) => passphraseStorage(passphrase, options.scryptCost);
  const holder = createKeyHolder(options, storages);
  return {
    forOpening: holder.open,
    forSealing: () => (store.wrappedKeys().size === 0 ? holder.create() : holder.open()),
    deleteOldKeyFile: () => deleteOldKeyFile(options, keyFile),
    status: () => {
      const wrapped = store.wrappedKeys();
      const problem = wrapped.size === 0 ? null : problemOf(holder.open);
      return {
        state: wrapped.size === 0 ? 'empty' : problem === null ? 'unlocked' : 'locked',
        problem,
        opensWithPassphrase: opensWithPassphrase(wrapped, keyFile),
        keyStorage: [...wrapped.keys()],
        keyFile: options.keyFile,
        hasOldKeyFile: store.oldKeyFile() !== null,
        hasKeychain: keychain !== null,
      };
    },
    unlock: (passphrase) => {
      redactor.register(passphrase);
      holder.adopt(unwrapWithPassphrase(store.wrappedKeys(), lockWith(passphrase), keyFile));
    },
    setPassphrase: ({ passphrase, keepKeyFile }) => {
      redactor.register(passphrase);
      checkStrength(passphrase);
      const oldWrapped = keepKeyFile ? undefined : store.wrappedKeys().get('key-file');
      const lock = lockWith(passphrase);
      const oldKeyFile = oldWrapped === undefined ? null : keyFile.saveLockedCopy(oldWrapped, lock);
      holder.replace([lock, keychain, keepKeyFile ? keyFile : null], oldKeyFile);
    },
    removePassphrase: () => {
      const kinds = store.wrappedKeys();
      if (!kinds.has('passphrase')) throw noPassphrase();
      holder.replace([keychain, keychain === null || kinds.has('key-file') ? keyFile : null], null);
    },
  };
}

interface KeyStorages {
  readonly keyFile: KeyFile;
  readonly keychain: KeyStorage | null;
}

/** Keeps the opened key in memory, and replaces it. */
function createKeyHolder(options: VaultKeyOptions, { keyFile, keychain }: KeyStorages) {
  const { store, onChangePoint = () => undefined } = options;
  let key: Uint8Array | null = null;
  const open = (): Uint8Array => {
    if (key !== null) return key;
    const wrapped = store.wrappedKeys();
    try {
      key = unwrapFirst(wrapped, keychain === null ? [keyFile] : [keychain, keyFile]);
      return key;
    } catch (cause) {
      if (wrapped.has('passphrase')) throw needsPassphrase(cause);
      throw opensWithPassphrase(wrapped, keyFile) ? mayBeBackup(cause) : cause;
    }
  };
  return {
    open,
    create: (): Uint8Array => {
      const storage = keychain ?? keyFile;
      const created = randomBytes(KEY_BYTES);
      store.putWrappedKey(storage.kind, wrapAndVerify(storage, created));
      key = created;
      return created;
    },
    /** Uses a key that was unlocked with a passphrase. */
    adopt: (opened: Uint8Array): void => {
      key = opened;
      // The database came from another computer, or the keychain was reset. From now on, this keychain unlocks the secrets.
      if (keychain !== null) store.putWrappedKey(keychain.kind, wrapAndVerify(keychain, opened));
    },
    /**
     * Replaces the key, so that copies of the old one cannot decrypt new secrets. One transaction re-encrypts all secrets and drops
     * every storage that is not listed. The old key file is deleted after that.
     * @param oldKeyFile the fingerprint of the key file to delete.
     */
    replace: (storages: readonly (KeyStorage | null)[], oldKeyFile: string | null): void => {
      const old = store.wrappedKeys().size === 0 ? null : open();
      const next = randomBytes(KEY_BYTES);
      const used = storages.filter((storage) => storage !== null);
      const wrapped = new Map(used.map((storage) => [storage.kind, wrapAndVerify(storage, next)]));
      onChangePoint('wrapped');
      store.replaceKey({
        wrapped,
        oldKeyFile,
        reseal: (label, sealed) => {
          onChangePoint('resealing');
          return old === null ? sealed : reseal({ old, next }, label, sealed);
        },
      });
      onChangePoint('committed');
      key = next;
      old?.fill(0);
      deleteOldKeyFile(options, keyFile);
    },
  };
}

function reseal(
  { old, next }: { readonly old: Uint8Array; readonly next: Uint8Array },
  label: string,
  sealed: Uint8Array,
): Uint8Array {
  const content = openBox(old, label, sealed);
  // The row was already damaged. Keep it; the error appears when the secret is needed.
  if (content === null) return sealed;
  const resealed = sealBox(next, label, content);
  content.fill(0);
  return resealed;
}

/** Deletes a replaced key file, but only if its fingerprint still matches. */
function deleteOldKeyFile({ store, onChangePoint }: VaultKeyOptions, keyFile: KeyFile): void {
  const old = store.oldKeyFile();
  if (old === null) return;
  try {
    if (!store.wrappedKeys().has('key-file') && keyFile.fingerprint() === old) keyFile.destroy();
  } catch {
    // The status reports that the file still exists, and the next start tries again.
    return;
  }
  onChangePoint?.('key-file-deleted');
  store.setOldKeyFile(null);
}

function opensWithPassphrase(wrapped: WrappedKeys, keyFile: KeyFile): boolean {
  return wrapped.has('passphrase') || (wrapped.has('key-file') && keyFile.hasLockedCopy());
}

function unwrapWithPassphrase(wrapped: WrappedKeys, lock: KeyStorage, keyFile: KeyFile): Uint8Array {
  const own = wrapped.get('passphrase');
  if (own !== undefined) return lock.unwrap(own);
  // A restored backup from before the passphrase was set.
  const withFile = wrapped.get('key-file');
  if (withFile === undefined || !keyFile.hasLockedCopy()) throw noPassphrase();
  return keyFile.unwrapWithLockedCopy(withFile, lock);
}

/** Checks that the key can be decrypted again. Nothing may be removed before this succeeds. */
function wrapAndVerify(storage: KeyStorage, key: Uint8Array): string {
  const wrapped = storage.wrap(key);
  const unwrapped = storage.unwrap(wrapped);
  if (unwrapped.length === key.length && timingSafeEqual(unwrapped, key)) return wrapped;
  throw new MusterError(
    'secret-sealed',
    `The key could not be read back from ${storageNames[storage.kind]}.`,
    {
      fix: 'Nothing was changed. Choose another way to protect the key.',
    },
  );
}

function unwrapFirst(wrapped: WrappedKeys, storages: readonly KeyStorage[]): Uint8Array {
  let failure: unknown = null;
  for (const storage of storages) {
    const text = wrapped.get(storage.kind);
    if (text === undefined) continue;
    try {
      return storage.unwrap(text);
    } catch (error) {
      failure ??= error;
    }
  }
  throw failure ?? lockedElsewhere([...wrapped.keys()]);
}

function needsPassphrase(cause: unknown): MusterError {
  return new MusterError('secret-sealed', 'The stored secrets are locked with a passphrase.', {
    fix: [{ action: 'unlock-vault' }],
    cause,
  });
}

/** A locked copy of an old key file may belong to this database or to another backup. Only the passphrase can show which. */
function mayBeBackup(cause: unknown): MusterError {
  const { message, fix = [] } = toWireError(cause);
  return new MusterError('secret-sealed', message, {
    fix: [
      'If this database is a backup from before you set a passphrase, enter the passphrase that you set later. Otherwise, follow the next step.',
      ...fix,
    ],
    cause,
  });
}

const storageNames: Readonly<Record<KeyStorageKind, string>> = {
  'key-file': 'the key file',
  passphrase: 'the passphrase',
  keychain: 'the system keychain',
};

function lockedElsewhere(kinds: readonly KeyStorageKind[]): MusterError {
  const names = kinds.map((kind) => storageNames[kind]).join(' or ');
  return new MusterError('secret-sealed', `The stored secrets can only be unlocked with ${names}.`, {
    fix: 'Unlock the keychain and restart the desktop app. To unlock the secrets without the keychain next time, set a passphrase in the desktop app.',
  });
}

function noPassphrase(): MusterError {
  return new MusterError('bad-input', 'No passphrase is set for the stored secrets.', {
    fix: [commandStep('To set one', 'vault passphrase set')],
  });
}

/** @throws MusterError `bad-input`. */
function checkStrength(passphrase: NewPassphrase['passphrase']): void {
  if (passphrase.length >= MIN_PASSPHRASE_LENGTH) return;
  throw new MusterError('bad-input', `The passphrase has fewer than ${MIN_PASSPHRASE_LENGTH} characters.`, {
    fix: 'Choose a longer one: four random words are easy to remember and hard to guess.',
  });
}

/** Returns the reason why the key cannot be unlocked, or null. */
function problemOf(open: () => unknown): WireError | null {
  try {
    open();
    return null;
  } catch (error) {
    if (error instanceof MusterError && error.code === 'secret-sealed') return toWireError(error);
    throw error;
  }
}
