import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';

/**
 * Finds a directory that ships with Muster, such as `playbooks`: beside the sources, beside the build, or among the resources of a
 * packaged application.
 * @throws Error when the installation lacks it.
 */
export function shippedDirectory(name: string, witness: string): string {
  for (let at = import.meta.dirname; at !== dirname(at); at = dirname(at)) {
    for (const candidate of [join(at, name), join(at, 'resources', name)]) {
      if (existsSync(join(candidate, witness))) return candidate;
    }
  }
  throw new Error(`this installation of Muster lacks its directory ${name}`);
}

/** Reads the licences of all third-party software that ships with Muster. */
export function readLicences(): Promise<string> {
  return readFile(join(shippedDirectory('resources', 'THIRD-PARTY.txt'), 'THIRD-PARTY.txt'), 'utf8');
}

/** Where this user's data lies when nothing else is said (XDG base directories; Application Support on macOS; AppData on Windows). */
export function defaultDataDirectory(env: Readonly<Record<string, string | undefined>>): string {
  if (env.MUSTER_HOME !== undefined && env.MUSTER_HOME !== '') return env.MUSTER_HOME;
  if (process.platform === 'darwin') return join(homedir(), 'Library', 'Application Support', 'Muster');
  // Not the roaming profile: it may be on a network share, and would copy the secrets to other computers.
  if (process.platform === 'win32')
    return join(env.LOCALAPPDATA ?? join(homedir(), 'AppData', 'Local'), 'Muster');
  // A relative path is to be ignored (XDG Base Directory Specification): the working directory may be one that others can write to.
  const data = env.XDG_DATA_HOME ?? '';
  return join(isAbsolute(data) ? data : join(homedir(), '.local', 'share'), 'muster');
}
