import { lstatSync, realpathSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { MusterError } from '../../shared/model/error.ts';

const WRITABLE_BY_OTHERS = 0o022;
const WRITABLE_BY_ALL = 0o002;
const STICKY = 0o1000;

/**
 * Refuses a data directory that another local user owns, can write to, or has linked to: its content decides which secrets are read and
 * where they are sent. The same applies if another user can replace it, or a directory above it.
 * @throws MusterError `bad-input`; the file system's error where there is no such directory.
 */
export function requireOwnDirectory(path: string): void {
  const user = process.getuid?.();
  // Windows has no owners in this sense; a user's profile is private there.
  if (user === undefined) return;
  const directory = statSync(path);
  const owner = [lstatSync(path).uid, directory.uid].find((uid) => uid !== user);
  if (owner !== undefined) {
    throw new MusterError('bad-input', `The data directory ${path} belongs to another user (uid ${owner}).`, {
      cure: 'Run Muster as that user, without sudo, or choose another directory with --home.',
    });
  }
  const shared = [resolve(path), realpathSync(path)]
    .flatMap(parentsOf)
    .find((parent) => isShared(parent, user));
  if (shared !== undefined) {
    throw new MusterError(
      'bad-input',
      `Another user can change ${shared}, and could replace the data directory ${path}.`,
      {
        cure: 'Choose a directory in your home directory with --home.',
      },
    );
  }
  if ((directory.mode & WRITABLE_BY_OTHERS) === 0) return;
  throw new MusterError('bad-input', `Other users can write to the data directory ${path}.`, {
    cure: `Check that its files are yours, then run: chmod 700 "${path}"`,
  });
}

function parentsOf(path: string): string[] {
  const parent = dirname(path);
  return parent === path ? [] : [parent, ...parentsOf(parent)];
}

/** Group write access is allowed: with one group per user, many systems create every directory that way. */
function isShared(path: string, user: number): boolean {
  const { uid, mode } = statSync(path);
  const isForeign = [uid, lstatSync(path).uid].some((owner) => owner !== user && owner !== 0);
  return isForeign || (mode & (WRITABLE_BY_ALL | STICKY)) === WRITABLE_BY_ALL;
}
