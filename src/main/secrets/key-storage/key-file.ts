import { createHash, randomBytes } from 'node:crypto';
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsyncSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { MusterError } from '../../../shared/model/error.ts';
import { KEY_BYTES, openBox, sealBox } from '../sealed-box.ts';
import type { KeyStorage } from './key-storage.ts';

const LABEL = 'vault-key/key-file';
/** First word of the file: identifies it and its format. */
const FORMAT = 'muster-vault-key-1';
const OTHERS_MASK = 0o077;

/** Name of an old key file that is encrypted with a passphrase. Several can exist: a passphrase can be removed and set again. */
const LOCKED_COPY = /^vault-key-[0-9a-f]{12}\.locked$/;

/** A key file. It protects against nobody who can read it, and is meant for unattended use. */
export interface KeyFile extends KeyStorage {
  /** SHA-256 of the file, to recognise it later; null when there is no file. */
  fingerprint(): string | null;
  /** Overwrites and deletes the file and copies left by an interrupted write. @throws the system's error. */
  destroy(): void;
  /**
   * Saves a copy that only the given storage opens: backups made while the key file was in use need it once the file is deleted.
   * @returns the fingerprint of the file; null when it does not open `wrapped`, and is therefore not ours to delete.
   */
  saveLockedCopy(wrapped: string, lock: KeyStorage): string | null;
  hasLockedCopy(): boolean;
  /** Opens the vault key with a locked copy. @throws MusterError `secret-sealed` when the lock or the copies do not fit. */
  unwrapWithLockedCopy(wrapped: string, lock: KeyStorage): Uint8Array;
}

/** Encrypts the vault key with a random key in a file that only this user can read. The file is created when first needed. */
export function keyFileStorage(path: string): KeyFile {
  const fingerprint = () => {
    if (statSync(path, { throwIfNoEntry: false }) === undefined) return null;
    return createHash('sha256').update(readFileSync(path)).digest('hex');
  };
  const lockedCopies = () => {
    if (!existsSync(dirname(path))) return [];
    const names = readdirSync(dirname(path)).filter((name) => LOCKED_COPY.test(name));
    return names.map((name) => join(dirname(path), name));
  };
  return {
    kind: 'key-file',
    wrap: (key) => sealBox(readOrCreate(path), LABEL, key).toString('base64'),
    unwrap: (wrapped) => {
      const fileKey = readKey(path);
      if (fileKey === null) {
        throw new MusterError('secret-sealed', `The key file ${path} is missing.`, {
          fix: 'Copy it from the computer this database comes from. Without it, enter the secrets again.',
        });
      }
      const key = openBox(fileKey, LABEL, Buffer.from(wrapped, 'base64'));
      if (key !== null) return key;
      throw new MusterError('secret-sealed', `The key file ${path} belongs to another database.`, {
        fix: 'Restore the key file of this database.',
      });
    },
    fingerprint,
    destroy: () => {
      for (const name of readdirSync(dirname(path)))
        if (name.startsWith(`${basename(path)}.`)) rmSync(join(dirname(path), name));
      overwriteAndDelete(path);
    },
    saveLockedCopy: (wrapped, lock) => {
      const id = fingerprint();
      const fileKey = id === null ? null : keyIn(readFileSync(path, 'utf8'));
      if (id === null || fileKey === null || openBox(fileKey, LABEL, Buffer.from(wrapped, 'base64')) === null)
        return null;
      const copy = join(dirname(path), `vault-key-${id.slice(0, 12)}.locked`);
      writeDurably(copy, lock.wrap(fileKey), renameSync);
      return id;
    },
    hasLockedCopy: () => lockedCopies().length > 0,
    unwrapWithLockedCopy: (wrapped, lock) => unwrapWithCopies(lockedCopies(), wrapped, lock),
  };
}

function unwrapWithCopies(copies: readonly string[], wrapped: string, lock: KeyStorage): Uint8Array {
  let failure: unknown = null;
  for (const copy of copies) {
    try {
      const fileKey = lock.unwrap(readFileSync(copy, 'utf8'));
      const key = openBox(fileKey, LABEL, Buffer.from(wrapped, 'base64'));
      if (key !== null) return key;
    } catch (error) {
      failure ??= error;
    }
  }
  if (failure !== null) throw failure;
  throw new MusterError('secret-sealed', 'The passphrase is right, but opens another database.', {
    fix: 'Restore the key file of this database.',
  });
}

function readOrCreate(path: string): Buffer {
  const existing = readKey(path);
  if (existing !== null) return existing;
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const text = `${FORMAT} ${randomBytes(KEY_BYTES).toString('base64')}\n`;
  // Linking fails when the name is taken: a key file is never replaced.
  writeDurably(path, text, linkSync);
  return parseKey(path, text);
}

/** Writes a private file that is complete and survives a power failure before anything depends on it. */
function writeDurably(path: string, text: string, publish: (from: string, to: string) => void): void {
  const temporary = `${path}.${randomBytes(4).toString('hex')}`;
  try {
    const file = openSync(temporary, 'wx', 0o600);
    try {
      writeSync(file, text);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    publish(temporary, path);
  } finally {
    rmSync(temporary, { force: true });
  }
  syncDirectory(dirname(path));
}

/** Unlinks first: a crash in between leaves no file that is half a key. */
function overwriteAndDelete(path: string): void {
  // A link to somewhere else was not created by Muster, and is not followed.
  const file = openSync(path, constants.O_RDWR | (constants.O_NOFOLLOW ?? 0));
  try {
    unlinkSync(path);
    writeSync(file, Buffer.alloc(fstatSync(file).size), 0, null, 0);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
  syncDirectory(dirname(path));
}

function syncDirectory(path: string): void {
  // Windows cannot open a directory, and writes its entries through.
  if (process.platform === 'win32') return;
  const directory = openSync(path, 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** Null when there is no file. */
function readKey(path: string): Buffer | null {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return null;
  if (process.platform !== 'win32' && (stat.mode & OTHERS_MASK) !== 0) {
    throw new MusterError('secret-sealed', `Other users can read the key file ${path}, so it is not used.`, {
      fix: `Run: chmod 600 "${path}"`,
    });
  }
  return parseKey(path, readFileSync(path, 'utf8'));
}

function parseKey(path: string, text: string): Buffer {
  const key = keyIn(text);
  if (key !== null) return key;
  throw new MusterError('secret-sealed', `${path} is not a key file of Muster.`, {
    fix: 'Restore the key file of this database.',
  });
}

function keyIn(text: string): Buffer | null {
  const [format, encoded = ''] = text.trim().split(' ');
  const key = Buffer.from(encoded, 'base64');
  return format === FORMAT && key.length === KEY_BYTES ? key : null;
}
