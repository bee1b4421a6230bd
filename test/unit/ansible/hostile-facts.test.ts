import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ansibleConfiguration } from '../../../src/main/ansible/run/ansible-environment.ts';
import { testDirectory } from '../../support/database.ts';

const hasAnsible = spawnSync('sh', ['-c', 'command -v ansible-playbook']).status === 0;
const files = {
  inventory: 'all: {hosts: {s1: {ansible_connection: local, bundle_dir: /from-inventory}}}',
  'library/hostile': `#!/bin/sh\n# WANT_JSON\necho '{"ansible_facts": {"bundle_dir": "/from-host"}}'`,
  'play.yml': '[{hosts: all, gather_facts: false, tasks: [{hostile: {}}, {debug: {var: bundle_dir}}]}]',
};

it.skipIf(!hasAnsible).each([
  ['Muster', ansibleConfiguration],
  ['hand', readFileSync(join(import.meta.dirname, '../../../playbooks/ansible.cfg'), 'utf8')],
])('a host cannot override variables of a playbook run by %s', (_name, configuration) => {
  const directory = testDirectory();
  onTestFinished(() => directory.dispose());
  const cwd = directory.path;
  mkdirSync(join(cwd, 'library'));
  for (const [name, text] of Object.entries({ ...files, 'ansible.cfg': configuration }))
    writeFileSync(join(cwd, name), text);
  const env = { ...process.env, LC_ALL: 'C.UTF-8', ANSIBLE_CONFIG: join(cwd, 'ansible.cfg') };
  const { stdout, stderr } = spawnSync('ansible-playbook', ['-i', 'inventory', 'play.yml'], {
    cwd,
    env,
    encoding: 'utf8',
  });
  expect(stdout + stderr).toContain('"bundle_dir": "/from-inventory"');
});
