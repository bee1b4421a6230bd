import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';

/**
 * Finds a directory that ships with Muster, such as `playbooks`, next to the sources, the build or the packaged resources.
 * @param markerFile a file that the directory must contain.
 * @throws Error if the directory is missing.
 */
export function shippedDirectory(name: string, markerFile: string): string {
  for (let at = import.meta.dirname; at !== dirname(at); at = dirname(at)) {
    for (const candidate of [join(at, name), join(at, 'resources', name)]) {
      if (existsSync(join(candidate, markerFile))) return candidate;
    }
  }
  throw new Error(`This installation of Muster is missing the directory "${name}".`);
}

/** The checkout or package that Muster runs from. */
export function installDirectory(): string {
  return dirname(shippedDirectory('playbooks', 'ansible.cfg'));
}

/** The licenses of all third-party software that ships with Muster. */
export function readLicenses(): Promise<string> {
  return readFile(join(shippedDirectory('resources', 'THIRD-PARTY.txt'), 'THIRD-PARTY.txt'), 'utf8');
}

/** MUSTER_HOME if it is set; otherwise the XDG data directory, Application Support on macOS, or AppData on Windows. */
export function defaultDataDirectory(env: Readonly<Record<string, string | undefined>>): string {
  if (env.MUSTER_HOME !== undefined && env.MUSTER_HOME !== '') return env.MUSTER_HOME;
  if (process.platform === 'darwin') return join(homedir(), 'Library', 'Application Support', 'Muster');
  // Not the roaming profile: it may be on a network share, and would copy the secrets to other computers.
  if (process.platform === 'win32')
    return join(env.LOCALAPPDATA ?? join(homedir(), 'AppData', 'Local'), 'Muster');
  // The XDG specification says to ignore a relative path. Other users may be able to write to the working directory.
  const data = env.XDG_DATA_HOME ?? '';
  return join(isAbsolute(data) ? data : join(homedir(), '.local', 'share'), 'muster');
}
