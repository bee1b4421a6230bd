import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { sysctlFile } from '../../../src/shared/rules/hosts/playbooks.ts';

const role = join(import.meta.dirname, '../../../playbooks/roles/host_preparation/tasks/main.yml');
const tasks = z.array(z.looseObject({ private_file: z.object({ path: z.string() }).optional() }));

test('the file that marks a host as prepared is written last', async () => {
  const last = tasks.parse(parse(await readFile(role, 'utf8'))).at(-1);
  expect(last?.private_file?.path).toBe(sysctlFile);
});
