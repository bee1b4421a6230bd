import { spawnSync } from 'node:child_process';
import { chmodSync, lstatSync, realpathSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, resolve, sep } from 'node:path';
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
  // On Windows, restrictToOwner sets the access list instead.
  if (user === undefined) return;
  const directory = statSync(path);
  const owner = [lstatSync(path).uid, directory.uid].find((uid) => uid !== user);
  if (owner !== undefined) {
    throw new MusterError('bad-input', `The data directory ${path} belongs to another user (uid ${owner}).`, {
      fix: 'Run Muster as that user, without sudo, or choose another directory with `--home`.',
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
        fix: 'Use `--home` to choose a directory inside your home directory.',
      },
    );
  }
  if ((directory.mode & WRITABLE_BY_OTHERS) === 0) return;
  throw new MusterError('bad-input', `Other users can write to the data directory ${path}.`, {
    fix: `Check that its files are yours, then run: chmod 700 "${path}"`,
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

/** SIDs need no domain controller and are the same in every language. */
const sids = { system: 'S-1-5-18', administrators: 'S-1-5-32-544', owner: 'S-1-3-4' } as const;

function runWindowsTool(name: string, args: readonly string[]) {
  const program = join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', name);
  return spawnSync(program, args, {
    stdio: ['ignore', 'pipe', 'ignore'],
    encoding: 'utf8',
    windowsHide: true,
  });
}

/**
 * Keeps other users out of a file or directory. On Windows the user's profile is private already; elsewhere, such as in C:\muster, all users
 * would inherit read access.
 * @throws MusterError `bad-input` if Windows refuses; the file system's error on other systems.
 */
export function restrictToOwner(path: string): void {
  const isDirectory = statSync(path).isDirectory();
  if (process.platform !== 'win32') {
    chmodSync(path, isDirectory ? 0o700 : 0o600);
    return;
  }
  const real = realpathSync.native(path);
  if (real.toLowerCase().startsWith(join(homedir(), sep).toLowerCase())) return;
  // The owner is only a fallback: files from an elevated shell belong to Administrators.
  const user = /S-1-[\d-]+/.exec(runWindowsTool('whoami.exe', ['/user']).stdout ?? '')?.[0] ?? sids.owner;
  const grants = [user, sids.system, sids.administrators].map(
    (sid) => `*${sid}:${isDirectory ? '(OI)(CI)' : ''}F`,
  );
  const { status } = runWindowsTool('icacls.exe', [real, '/inheritance:r', '/grant:r', ...grants]);
  if (status === 0) return;
  throw new MusterError('bad-input', `Cannot protect ${path} from other users.`, {
    fix: `Choose a path in ${homedir()}.`,
  });
}
