import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../lab/lab.ts';

/** Text on this machine that another process could read. */
export interface Readable {
  readonly where: string;
  readonly text: string;
}

/** The command line and environment of every other process, and every file below `directories`. Entries that vanish are skipped. */
export async function everythingReadable(directories: readonly string[]): Promise<readonly Readable[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid);
  const ofProcesses = await Promise.all(pids.map((pid) => readProcess(pid)));
  const files = (await Promise.all(directories.map((directory) => filesBelow(directory)))).flat();
  const ofFiles = await Promise.all(files.map((where) => readIfThere(where)));
  return [...ofProcesses.flat(), ...ofFiles].filter((readable) => readable !== null);
}

/**
 * A process can exec between two reads, and would then show its parent's environment. The environment counts only if the program is
 * the same before and after.
 */
async function readProcess(pid: string): Promise<readonly (Readable | null)[]> {
  const before = await readIfThere(`/proc/${pid}/cmdline`);
  const environment = await readIfThere(`/proc/${pid}/environ`);
  const after = await readIfThere(`/proc/${pid}/cmdline`);
  return before?.text === after?.text ? [after, environment] : [after];
}

async function filesBelow(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => []);
  const nested = entries.map((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? filesBelow(path) : Promise.resolve(entry.isFile() ? [path] : []);
  });
  return (await Promise.all(nested)).flat();
}

async function readIfThere(where: string): Promise<Readable | null> {
  try {
    return { where, text: await readFile(where, 'latin1') };
  } catch {
    // Gone between listing and reading.
    return null;
  }
}

/**
 * Samples arguments, environments and temporary files on a host.
 * @returns a function that stops it, searches the journal too, and lists where a secret was seen.
 */
export async function watchHostForSecrets(
  lab: Lab,
  host: string,
  secrets: readonly string[],
): Promise<() => Promise<string[]>> {
  // In a file, because an argument of grep would be found.
  await lab.sh(host, `printf '%s\\n' ${secrets.join(' ')} >/srv/secrets`);
  const places =
    '/proc/[0-9]*/cmdline /proc/[0-9]*/environ /run/muster/jobs /tmp /var/tmp /dev/shm /root /home /var/lib/muster';
  const found: string[] = [];
  const stop = new AbortController();
  const watching = (async () => {
    while (!stop.signal.aborted) {
      found.push(await lab.sh(host, `grep -rlsF -D skip -f /srv/secrets ${places} || true`));
      await sleep(50);
    }
  })();
  return async () => {
    stop.abort();
    await watching;
    found.push(
      await lab.sh(
        host,
        'journalctl --no-pager --output verbose | grep -F -f /srv/secrets || true; rm /srv/secrets',
      ),
    );
    return found.filter((where) => where !== '');
  };
}
