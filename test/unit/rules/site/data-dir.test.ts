import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { distributionSchema } from '../../../../src/shared/model/cluster.ts';
import { traitsOf } from '../../../../src/shared/rules/cluster/distributions.ts';
import { dataDirProblem } from '../../../../src/shared/rules/site/data-dir.ts';

describe('dataDirProblem', () => {
  it.each([
    ...distributionSchema.options.map((id) => traitsOf(id).defaultDataDir),
    '/data/rke2',
    '/srv/cluster',
    '/mnt/ssd/k3s',
    '/opt/rancher',
    '/var/lib/rancher',
    '/etcetera/data',
  ])('accepts %s', (path) => {
    expect(dataDirProblem(path)).toBeNull();
  });

  it.each([
    ['/data', 'it is a top-level directory'],
    ['/', 'it is a top-level directory'],
    ['/var/lib', 'it is a shared system directory'],
    ['/usr/local', 'it is a shared system directory'],
    ['/var/lib/muster', 'it is under /var/lib/muster, which is reserved for the system'],
    ['/var/lib/dpkg/info', 'it is under /var/lib/dpkg, which is reserved for the system'],
    ['/etc/rancher', 'it is under /etc, which is reserved for the system'],
    ['/run/k3s/data', 'it is under /run, which is reserved for the system'],
  ])('refuses %s: %s', (path, problem) => {
    expect(dataDirProblem(path)).toBe(problem);
  });
});

it('uses the same directory lists as the check on the hosts', async () => {
  const module = join(import.meta.dirname, '../../../../playbooks/library/install_record.py');
  const lines = /^SYSTEM = re\.compile\(\n(.*?)^\)/ms.exec(await readFile(module, 'utf8'))?.[1] ?? '';
  const system = new RegExp([...lines.matchAll(/r'(.*)'/g)].map(([, part]) => part).join(''));
  const names = [
    'cache',
    'lib',
    'lib/dpkg',
    'lib/kubelet',
    'lib/rancher',
    'local',
    'log',
    'rke2',
    'run',
    'tmp/x',
  ];
  const paths = ['', '/var', '/usr', '/usr/local', '/etc', '/srv', '/data'].flatMap((root) => [
    root,
    ...[...names, 'bin', 'sbin', 'share', 'share/x', 'etc', 'data', 'ssh', 'sys/x', 'boot'].map(
      (name) => `${root}/${name}`,
    ),
  ]);
  for (const path of paths.filter((each) => each !== ''))
    expect(system.test(path), path).toBe(dataDirProblem(path) !== null);
});
