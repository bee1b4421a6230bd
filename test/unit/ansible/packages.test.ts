import { appendFileSync, cpSync } from 'node:fs';
import { join } from 'node:path';
import { list } from 'tar';
import { expect, onTestFinished, test } from 'vitest';
import { ansiblePins } from '../../../scripts/ansible-pins.ts';
import { packagesDirectory } from '../../../scripts/pack-ansible.ts';
import { readPackages } from '../../../src/main/ansible/launcher.ts';
import { supportedPython } from '../../../src/shared/rules/hosts/playbooks.ts';
import { testDirectory } from '../../support/database.ts';

test('each Ansible package is under 3 MB, has no compiled files, and carries its licenses', async () => {
  const packages = await readPackages(packagesDirectory);
  expect(packages.at(-1)?.oldestPython).toBe(`3.${supportedPython.oldest}`);
  for (const [index, { file, sizeBytes }] of packages.entries()) {
    const paths: string[] = [];
    list({ file, sync: true, onReadEntry: ({ path }) => paths.push(path) });
    expect(sizeBytes).toBeLessThan(3e6);
    expect(paths.filter((path) => /\.(so|pyc)$|^playbooks\/inventory/.test(path))).toEqual([]);
    for (const { name, version } of ansiblePins[index]?.pins ?? [])
      expect(paths).toContainEqual(expect.stringMatching(`^licenses/${name}-${version}/(LICENSE|COPYING)`));
  }
});

test('missing or damaged Ansible packages are refused', async () => {
  const directory = testDirectory();
  onTestFinished(() => directory.dispose());
  await expect(readPackages(directory.path)).rejects.toMatchObject({ code: 'ansible-missing' });
  cpSync(packagesDirectory, directory.path, { recursive: true });
  expect(await readPackages(directory.path)).toHaveLength(3);
  appendFileSync(join(directory.path, 'python-3.6.tar.gz'), 'x');
  await expect(readPackages(directory.path)).rejects.toMatchObject({ code: 'ansible-missing' });
});
