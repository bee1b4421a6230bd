import { execFile } from 'node:child_process';
import { createHash, randomUUID } from 'node:crypto';
import { readFile, readlink, writeFile } from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ProcessIdentity } from '../../shared/model/lease.ts';

/** Without /proc the start time is unknown, so a reused process id counts as the same process. That errs on the safe side. */
const UNKNOWN_START = 'running';

export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists and belongs to another user.
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

/** When a process was started, on Linux in clock ticks since boot; null if there is no such process. */
export async function startOfProcess(pid: number): Promise<string | null> {
  if (process.platform !== 'linux') return isRunning(pid) ? UNKNOWN_START : null;
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
  // Field 22 of proc(5). Count from the end of the name in parentheses, which can contain spaces.
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19] ?? null;
}

/** Identifies this process, so that a later one on the same laptop can tell whether it has ended. */
export async function ownIdentity(): Promise<ProcessIdentity> {
  const { pid, platform } = process;
  if (platform !== 'linux')
    return {
      pid,
      start: UNKNOWN_START,
      boot: platform === 'darwin' ? await macBootId() : await laptopMarker(),
      space: platform,
    };
  const [start, boot, space] = await Promise.all([
    startOfProcess(pid),
    readFile('/proc/sys/kernel/random/boot_id', 'utf8').catch(() => ''),
    readlink('/proc/self/ns/pid').catch(() => ''),
  ]);
  return { pid, start: start ?? '', boot: boot.trim(), space };
}

/**
 * Stands in for the boot id on Windows; empty if it cannot be saved. Each user has their own temporary directory there, and unlike the
 * data directory it is not copied to other laptops.
 */
async function laptopMarker(): Promise<string> {
  const path = join(tmpdir(), 'muster-laptop-id');
  await writeFile(path, randomUUID(), { flag: 'wx', mode: 0o600 }).catch(() => undefined);
  const id = await readFile(path, 'utf8').catch(() => '');
  return id === '' ? '' : createHash('sha256').update(`${id} ${hostname()}`).digest('hex').slice(0, 32);
}

function macBootId(): Promise<string> {
  return promisify(execFile)('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid']).then(
    ({ stdout }) => stdout.trim(),
    () => '',
  );
}
