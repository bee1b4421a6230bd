import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseDocument, visit, type YAMLMap } from 'yaml';

/** Names of the plays and tasks that match. */
function tasksWhere(matches: (task: YAMLMap) => boolean): string[] {
  const cwd = join(import.meta.dirname, '../../playbooks');
  const names: string[] = [];
  for (const path of globSync('**/*.yml', { cwd })) {
    visit(parseDocument(readFileSync(join(cwd, path), 'utf8'), { version: '1.1' }), {
      Map: (_, task) => {
        if (matches(task)) names.push(String(task.get('name')));
      },
    });
  }
  return names.toSorted();
}

test('no playbook task hides a failure', () => {
  const hides = (task: YAMLMap) =>
    task.has('ignore_errors') ||
    task.has('ignore_unreachable') ||
    /^false$/i.test(String(task.get('failed_when')));
  // The task after it fails, with the reasons.
  expect(tasksWhere(hides)).toEqual(['Wait for the nodes']);
});

test('only the verification, which Muster does not run, needs another host', () => {
  expect(tasksWhere((task) => task.has('delegate_to'))).toEqual(['Wait for the nodes']);
});
