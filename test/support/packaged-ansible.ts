import { execFileSync, type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { extract } from 'tar';
import { packagesDirectory } from '../../scripts/pack-ansible.ts';
import { readPackages } from '../../src/main/ansible/launcher.ts';

/** Runs the ansible-playbook that ships with Muster on this machine, with the ansible.cfg in `cwd`. */
export async function runPackagedAnsible(
  cwd: string,
  args: readonly string[],
): Promise<SpawnSyncReturns<string>> {
  const minorOf = (version: string) => Number(version.split('.')[1]);
  const python = execFileSync('python3', ['--version'], { encoding: 'utf8' });
  const found = (await readPackages(packagesDirectory)).find(
    ({ oldestPython }) => minorOf(oldestPython) <= minorOf(python),
  );
  if (found === undefined) throw new Error(`There is no Ansible package for ${python}`);
  const directory = mkdtempSync(join(tmpdir(), 'muster-ansible-'));
  try {
    extract({ file: found.file, cwd: directory, sync: true });
    const env = {
      ...process.env,
      LC_ALL: 'C.UTF-8',
      ANSIBLE_HOME: directory,
      ANSIBLE_CONFIG: join(cwd, 'ansible.cfg'),
    };
    return spawnSync('python3', ['-I', '-S', join(directory, 'launcher/ansible_playbook.py'), ...args], {
      cwd,
      env,
      encoding: 'utf8',
    });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
