import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { testDirectory } from '../../support/database.ts';
import { runPackagedAnsible } from '../../support/packaged-ansible.ts';

const files = {
  inventory: 'all: {hosts: {s1: {ansible_connection: local, bundle_dir: /from-inventory}}}',
  'library/hostile': `#!/bin/sh\n# WANT_JSON\necho '{"ansible_facts": {"bundle_dir": "/from-host"}}'`,
  'play.yml': '[{hosts: all, gather_facts: false, tasks: [{hostile: {}}, {debug: {var: bundle_dir}}]}]',
};

it('a host cannot override variables of a playbook that is run by hand', async () => {
  const configuration = readFileSync(join(import.meta.dirname, '../../../playbooks/ansible.cfg'), 'utf8');
  const directory = testDirectory();
  onTestFinished(() => directory.dispose());
  const cwd = directory.path;
  mkdirSync(join(cwd, 'library'));
  for (const [name, text] of Object.entries({ ...files, 'ansible.cfg': configuration }))
    writeFileSync(join(cwd, name), text);
  const { stdout, stderr } = await runPackagedAnsible(cwd, ['-i', 'inventory', 'play.yml']);
  expect(stdout + stderr).toContain('"bundle_dir": "/from-inventory"');
});
