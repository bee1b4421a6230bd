import type { KeyStorageKind, NewPassphrase, VaultStatus } from '../../shared/contract/vault.ts';
import type { SecretSource } from '../../shared/model/credential.ts';
import type { SiteId } from '../../shared/model/ids.ts';
import type { CallContext } from '../platform/call-context.ts';

/** The kind and owner of a secret: `cluster-token/<cluster id>`, `credential-key/<credential id>` … */
export interface SecretName {
  readonly kind:
    | 'cluster-token'
    | 'cluster-kubeconfig'
    | 'cluster-snapshot-key'
    | 'site-login-key'
    | 'credential-key'
    | 'credential-passphrase'
    | 'credential-password'
    | 'credential-sudo'
    | 'registry-password'
    | 'setting-secret';
  readonly id: string;
}

/** The private key that Muster creates for a site, to replace its passwords. */
export function loginKeyName(siteId: SiteId): SecretName {
  return { kind: 'site-login-key', id: siteId };
}

/** Keeps secrets encrypted in the database and decrypts them in memory. Every value is registered with the redactor. */
export interface SecretVault {
  seal(name: SecretName, value: string): void;
  /**
   * Null if nothing is stored under that name.
   * @throws MusterError `secret-sealed` if the key is wrong.
   */
  open(name: SecretName): string | null;
  /** Does not need the key. */
  has(name: SecretName): boolean;
  forget(name: SecretName): void;
  /** Keeps the answer to an `ask` source in memory until the process exits. */
  answer(name: SecretName, value: string): void;
  isAnswered(name: SecretName): boolean;
  /**
   * Call this before work that needs stored secrets. It asks for the passphrase, if one is set, once per process.
   * @throws MusterError `secret-sealed`.
   */
  requireKey(ctx: CallContext): Promise<void>;
  /**
   * Returns the value of a source. `stored` decrypts `name`; `ask` prompts the user once per process.
   * @throws MusterError `secret-sealed` or `not-found`, naming the missing secret and its owner.
   */
  resolve(ctx: CallContext, source: SecretSource, name: SecretName): Promise<string>;
  /** Registers a secret that was read from a host with the redactor, without saving it. */
  protect(value: string): void;
  /** Removes every secret that the vault has handled from a text. */
  redact(text: string): string;
  /** Like `redact`, for text that arrives in chunks. */
  createStreamRedactor(): StreamRedactor;
}

/** Text that may be the start of a secret is buffered until the next chunk settles it. */
export interface StreamRedactor {
  /** @returns the text that is safe to output so far. */
  push(chunk: string): string;
  /** @returns the buffered text. */
  flush(): string;
  /** The buffer is never longer than the longest secret. */
  readonly isBuffering: boolean;
}

/** A non-interactive front end has no prompt. */
export type SecretPrompt = (ctx: CallContext, question: string) => Promise<string>;

/** Shows and changes how the vault key is protected. Each change is complete when its method returns. */
export interface VaultKeyControl {
  status(): VaultStatus;
  /**
   * Lasts until the process exits.
   * @throws MusterError `secret-sealed` for a wrong passphrase; `bad-input` if none is set.
   */
  unlock(passphrase: string): void;
  /**
   * Protects the key with this passphrase, and with the system keychain where there is one. Deletes the key file unless it is kept.
   * @throws MusterError `bad-input` for a short passphrase, `secret-sealed` while locked; nothing was changed then.
   */
  setPassphrase(request: NewPassphrase): void;
  /**
   * Protects the key with the system keychain, or with a key file if there is no keychain.
   * @throws the errors of `setPassphrase`.
   */
  removePassphrase(): void;
  /** Completes a change that was interrupted before the old key file was deleted. Only for the process that owns the database. */
  deleteOldKeyFile(): void;
}

export interface KeyReplacement {
  readonly wrapped: ReadonlyMap<KeyStorageKind, string>;
  /** @returns the secret encrypted with the new key. @param label see {@link secretLabel}. */
  readonly reseal: (label: string, sealed: Uint8Array) => Uint8Array;
  /** Fingerprint of a key file that has to be deleted afterwards. */
  readonly oldKeyFile: string | null;
}

/** Stores encrypted bytes. Only the vault has the key. */
export interface SealedSecretStore {
  get(name: SecretName): Uint8Array | null;
  put(name: SecretName, sealed: Uint8Array): void;
  remove(name: SecretName): void;
  /** The vault key, encrypted once for each key storage. */
  wrappedKeys(): ReadonlyMap<KeyStorageKind, string>;
  putWrappedKey(storage: KeyStorageKind, wrapped: string): void;
  /** Replaces key and secrets in one transaction, and leaves no copy of the old ones in the database or its WAL. */
  replaceKey(replacement: KeyReplacement): void;
  /** Fingerprint of a key file that is no longer used and has not been deleted yet. */
  oldKeyFile(): string | null;
  setOldKeyFile(fingerprint: string | null): void;
  /** The name of the cluster or login that a secret belongs to, or null if it is unknown. */
  ownerName(name: SecretName): string | null;
}

/** Bound to each encrypted secret, so that a row copied to another name cannot be decrypted. */
export function secretLabel({ kind, id }: { readonly kind: string; readonly id: string }): string {
  return `${kind}/${id}`;
}
