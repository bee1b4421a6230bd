import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import type { Lab } from './lab.ts';
import { withLock } from './lock.ts';
import { cacheRoot, hostPaths, labPaths } from './paths.ts';
import { run } from './run-command.ts';

/** Debian has one Python version per release, so the others come from conda-forge. */
export function canInstallPythons(): boolean {
  return spawnSync('micromamba', ['--version']).status === 0;
}

/** Makes `python3` on a host another version, such as 3.6. The system's own programs keep /usr/bin/python3. */
export async function installPython(
  ctx: CallContext,
  lab: Lab,
  host: string,
  version: string,
): Promise<void> {
  const prefix = join(cacheRoot(), `python-${version}`);
  await withLock(
    ctx,
    { file: join(cacheRoot(), 'locks', 'pythons.lock'), what: 'the Python versions' },
    async () => {
      if (existsSync(join(prefix, 'complete'))) return;
      await rm(prefix, { recursive: true, force: true });
      await run('micromamba', [
        'create',
        '--yes',
        '--prefix',
        prefix,
        '--override-channels',
        '--channel',
        'conda-forge',
        `python=${version}`,
      ]);
      await writeFile(join(prefix, 'complete'), '');
    },
  );
  await run('cp', ['-a', prefix, join(hostPaths(labPaths(lab.name), host).root, 'opt/python')]);
  await lab.sh(host, 'ln -s /opt/python/bin/python3 /usr/local/bin/python3');
}
