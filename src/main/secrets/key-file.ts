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
import { MusterError } from '../../shared/model/error.ts';
import type { KeyStorage } from './key-storage.ts';
import { KEY_BYTES, openBox, sealBox } from './sealed-box.ts';

const LABEL = 'vault-key/key-file';
/** The first word of the file, which identifies its format. */
const FORMAT = 'muster-vault-key-1';
const OTHERS_MASK = 0o077;

/** Name of an old key file that is encrypted with a passphrase. Several can exist: a passphrase can be removed and set again. */
const LOCKED_COPY = /^vault-key-[0-9a-f]{12}\.locked$/;

/** For unattended use. It gives no protection against anyone who can read the file. */
export interface KeyFile extends KeyStorage {
  /** The SHA-256 of the file, or null if there is no file. */
  fingerprint(): string | null;
  /** Overwrites and deletes the file and copies left by an interrupted write. @throws the system's error. */
  destroy(): void;
  /**
   * Saves a copy that is encrypted with `lock`. Older backups need it after the key file is deleted.
   * @returns the fingerprint of the file, or null if it does not decrypt `wrapped` and therefore belongs to another database.
   */
  saveLockedCopy(wrapped: string, lock: KeyStorage): string | null;
  hasLockedCopy(): boolean;
  /** @throws MusterError `secret-sealed` if `lock` is wrong or no copy decrypts `wrapped`. */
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
          fix: 'Copy it from the computer that this database came from. If it is lost, enter the secrets again.',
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
  throw new MusterError('secret-sealed', 'The passphrase is correct, but belongs to another database.', {
    fix: 'Restore the key file of this database.',
  });
}

function readOrCreate(path: string): Buffer {
  const existing = readKey(path);
  if (existing !== null) return existing;
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const text = `${FORMAT} ${randomBytes(KEY_BYTES).toString('base64')}\n`;
  // Linking fails if the name exists, so a key file is never replaced.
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

/** Unlinks first, so that a crash cannot leave a partly overwritten key file. */
function overwriteAndDelete(path: string): void {
  // Muster never creates a symlink here, so it does not follow one.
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
  // Windows cannot open a directory, and writes directory entries to disk immediately.
  if (process.platform === 'win32') return;
  const directory = openSync(path, 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** Returns null if there is no file. */
function readKey(path: string): Buffer | null {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined) return null;
  if (process.platform !== 'win32' && (stat.mode & OTHERS_MASK) !== 0) {
    throw new MusterError(
      'secret-sealed',
      `The key file ${path} was not used because other users can read it.`,
      {
        fix: `Run \`chmod 600 "${path}"\`.`,
      },
    );
  }
  return parseKey(path, readFileSync(path, 'utf8'));
}

function parseKey(path: string, text: string): Buffer {
  const key = keyIn(text);
  if (key !== null) return key;
  throw new MusterError('secret-sealed', `${path} is not a Muster key file.`, {
    fix: 'Restore the key file of this database.',
  });
}

function keyIn(text: string): Buffer | null {
  const [format, encoded = ''] = text.trim().split(' ');
  const key = Buffer.from(encoded, 'base64');
  return format === FORMAT && key.length === KEY_BYTES ? key : null;
}
