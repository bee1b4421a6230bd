import type { Lab } from '../lab/lab.ts';
import { hostSnapshot } from './host-snapshot.ts';

/** Paths that a host writes to on its own. */
const transientPaths = ['/dev', '/proc', '/run', '/sys', '/tmp', '/var/cache', '/var/log', '/var/tmp'];
const systemdPaths = ['/var/lib/systemd', '/var/lib/private'];

/** A snapshot that includes each file's ctime, so that any write changes it. */
export async function untouchedSnapshot(lab: Lab, host: string): Promise<readonly string[]> {
  const pruned = [...transientPaths, ...systemdPaths].map((path) => `-path ${path}`).join(' -o ');
  const [snapshot, times] = await Promise.all([
    hostSnapshot(lab, host),
    lab.sh(host, `find / -xdev \\( ${pruned} \\) -prune -o -printf 'changed: %p %C@\\n'`),
  ]);
  return [...snapshot, ...times.split('\n').filter((line) => line !== '')];
}
