import { expect, it } from 'vitest';
import { applyTyped, profileFields } from '../../../src/shared/rules/onboard/profile-fields.ts';

const fields = profileFields();

it('changes only the typed fields, even if the form does not know the others', () => {
  const edited = {
    gitops: { author: 'Ada <ada@example.com>', reconcile: true },
    storage: {},
    network: { dns: false },
  };
  const known = fields.filter(({ name }) => name !== 'author');
  expect(applyTyped(edited, known, { 'gitops.reconcile': 'false', 'network.dns': '' })).toEqual({
    gitops: { author: 'Ada <ada@example.com>', reconcile: false },
    storage: {},
  });
});

it('shows the keys of a field that is typed as JSON', () => {
  const exampleOf = (name: string) => fields.find(({ path }) => path === name)?.example;
  expect(exampleOf('gitops.repository')).toBe('{"host": "…", "path": "…", "branch": "…"}');
  expect(exampleOf('gitops.edit')).toContain('"action"');
});

it.each([
  ['monitoring.nodeExporter', 'x', 'monitoring.nodeExporter is not valid. Use NAMESPACE/NAME'],
  ['gitops.repository', '{', 'gitops.repository is not valid. Use JSON'],
  [
    'gitops.repository',
    '{"path":"x","branch":"main"}',
    'gitops.repository.path is not valid. Use a full path',
  ],
])('explains what %s needs instead of %s', (path, text, expected) => {
  expect(applyTyped({}, fields, { [path]: text })).toContain(expected);
});
