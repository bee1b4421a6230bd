import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runPackagedAnsible } from '../test/support/packaged-ansible.ts';

const directory = join(import.meta.dirname, '..', 'playbooks');
const playbooks = readdirSync(directory).filter(
  (name) => name.endsWith('.yml') && name !== 'requirements.yml',
);

const { status, stdout, stderr } = await runPackagedAnsible(directory, ['--syntax-check', ...playbooks]);
if (status !== 0) process.stdout.write(`${stdout}\n${stderr}\n`);
else console.log(`${playbooks.length} playbooks read`);
process.exitCode = status ?? 1;
