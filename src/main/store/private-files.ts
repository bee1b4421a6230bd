import { closeSync, existsSync, mkdirSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { requireOwnDirectory, restrictToOwner } from '../platform/own-directory.ts';

const OWNER_ONLY_FILE = 0o600;
const OWNER_ONLY_DIRECTORY = 0o700;

/**
 * Also restricts the permissions of an existing directory.
 * @throws the errors of {@link requireOwnDirectory}.
 */
export function createPrivateDirectory(path: string): void {
  mkdirSync(path, { recursive: true, mode: OWNER_ONLY_DIRECTORY });
  requireOwnDirectory(path);
  restrictToOwner(path);
}

/**
 * Creates an empty file that only this user can read, or restricts an existing one. SQLite gives its WAL and SHM files the same
 * mode. An existing file is not opened, because closing it would release this process's SQLite locks on it (SQLite, "How To
 * Corrupt", 2.2).
 */
export function createPrivateFile(path: string): void {
  if (!existsSync(path)) closeSync(openSync(path, 'a', OWNER_ONLY_FILE));
  restrictToOwner(path);
}

/** Writes atomically: readers see either the old or the new content. */
export function writePrivateFile(path: string, content: string): void {
  const temporary = `${path}.new`;
  writeFileSync(temporary, content, { mode: OWNER_ONLY_FILE });
  renameSync(temporary, path);
}
