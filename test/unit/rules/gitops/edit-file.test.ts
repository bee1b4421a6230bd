import { describe, expect, test } from 'vitest';
import type { EditRule } from '../../../../src/shared/model/gitops.ts';
import {
  addedPaths,
  diffOf,
  enable,
  revert,
  ruleFor,
} from '../../../../src/shared/rules/gitops/edit-file.ts';

const file = 'nodes/kustomization.yaml';
const uncommentRule: EditRule = { action: 'uncomment', file, line: '- {node}' };
const addRule: EditRule = { action: 'add', file, list: 'resources', entry: '{node}' };
const [uncomment, add] = [ruleFor(uncommentRule, 'n1'), ruleFor(addRule, 'n1')];

const edits: readonly (readonly [EditRule, string, string])[] = [
  [uncomment, 'resources:\n  - a\n  # - n1\n  # - n10\n', 'resources:\n  - a\n  - n1\n  # - n10\n'],
  [uncomment, 'resources:\n  - a\n#  - n1\n', 'resources:\n  - a\n  - n1\n'],
  [uncomment, 'resources:\n  - a\n# - n1\n', 'resources:\n  - a\n  - n1\n'],
  [uncomment, 'resources:\n- a\n    ##   - n1\n', 'resources:\n- a\n- n1\n'],
  [
    uncomment,
    '\ufeffresources:\r\n  #- n1  # later \r\n\r\nx:   1',
    '\ufeffresources:\r\n  - n1  # later \r\n\r\nx:   1',
  ],
  [uncomment, 'a: 1\n---\nresources:\n  # - n1', 'a: 1\n---\nresources:\n  - n1'],
  [
    add,
    'resources:\n    - "a" # x\n    # - b\n\nz: 1\n',
    'resources:\n    - "a" # x\n    - n1\n    # - b\n\nz: 1\n',
  ],
  [add, 'resources:\r\n- n10', 'resources:\r\n- n10\r\n- n1'],
  [add, '\ufeffresources: # none\nz: 1\n', '\ufeffresources: # none\n  - n1\nz: 1\n'],
  [add, 'resources: []\n', 'resources: [n1]\n'],
  [add, 'resources: [ a, b ] # x\n', 'resources: [ a, b, n1 ] # x\n'],
  [add, 'resources:\n  - a: 1\n    b: 2\nz: 1\n', 'resources:\n  - a: 1\n    b: 2\n  - n1\nz: 1\n'],
  [{ action: 'add', file, list: 'a.b', entry: 'x: y' }, 'a:\n  b:\n  - c\n', 'a:\n  b:\n  - c\n  - "x: y"\n'],
];

describe('an edit rule', () => {
  test.each(edits)('keeps every other byte: %j in %j', (rule, before, after) => {
    expect(enable(before, rule)).toBe(after);
    expect(enable(after, rule)).toBe(after);
    expect(revert(after, { before, after }, rule)).toBe(before);
    const changed = (text: string) => text.replace(/^\ufeff?/, '$&# later\n');
    expect(revert(changed(after), { before, after }, rule)).toBe(changed(before));
  });

  test('does not add an entry that is only written differently', () => {
    expect(enable('resources: ["./n1/"]', add)).toBe('resources: ["./n1/"]');
  });

  test.each([
    [uncomment, 'resources:\n  # - n10\n', 'has no line "# - n1" to uncomment'],
    [uncomment, 'a:\n  # - n1\nb:\n  # - n1\n', '2 times'],
    [uncomment, 'a: 1\n# - n1\nb: 2\n', 'would make nodes/kustomization.yaml invalid'],
    [uncomment, 'a: [\n# - n1\n', 'is not valid YAML'],
    [uncomment, 'monitored:\n  - n1\nnodes:\n  # - n1\n', 'is ambiguous'],
    [add, 'resources: text\n', 'has no list "resources"'],
    [add, '', 'has no list "resources"'],
    [add, 'resources: []\n---\nresources: []\n', 'more than one list'],
    [add, 'resources: []\nsops:\n  mac: x\n', 'encrypted with SOPS'],
  ])('is refused if it does not fit: %j in %j', (rule, text, message) => {
    expect(() => enable(text, rule)).toThrow(message);
  });

  test.each([
    [uncommentRule, 'resources:\n  # - n1\n  # - n2'],
    [addRule, 'resources:\n  - a'],
    [addRule, 'resources: []\n'],
    [addRule, 'resources:\n'],
  ])('of one node is reverted without that of the next: %j in %j', (rule, before) => {
    const [first, second] = [ruleFor(rule, 'n1'), ruleFor(rule, 'n2')];
    const after = enable(before, first);
    expect(revert(enable(after, second), { before, after }, first)).toBe(enable(before, second));
  });

  test('is not reverted over a later edit of the same line', () => {
    const edit = { before: 'a:\n  # - n1\n', after: 'a:\n  - n1\n' };
    expect(() => revert('a:\n  - n1 # keep this\n', edit, uncomment)).toThrow(
      'conflicts with a later commit',
    );
  });

  test.each([
    ['- name: n1', 'a:\n  - name: n0\n  # - name: n1\n', '\n    # Theirs\n    disk: sdb\n'],
    ['n1:', 'n0:\n- a\n# n1:\n', '- b\n'],
  ])('is not reverted if a later line belongs to %j', (line, before, later) => {
    const rule: EditRule = { action: 'uncomment', file, line };
    const after = enable(before, rule);
    expect(() => revert(`${after}${later}`, { before, after }, rule)).toThrow('conflicts');
  });

  test.each([uncomment, add])('keeps lines that were squashed into its commit: %j', (rule) => {
    const before = 'resources:\n  - a\n  # - n1\n';
    const after = `x: 1\n${enable(before, rule)}z: 1\n`;
    expect(revert(after, { before, after }, rule)).toBe(`x: 1\n${before}z: 1\n`);
  });

  test.each([
    'dsn: s3cret',
    'l:\n- tls.key=s3cret',
    'pem: |\n  s3cret==',
    '# old: s3cret',
    'l:\n- s3cret',
    'l:\n- s3cret==',
    '# was s3cret',
    'l:\n- a.yaml # s3cret',
    '# - s3cret',
  ])('hides the value in the context line %j', (context) => {
    const before = `${context}\nresources:\n  # - n1\n`;
    expect(diffOf(file, before, enable(before, uncomment))).not.toContain('s3cret');
  });

  test('keeps paths readable, and hides the comment of the edited line', () => {
    const before = 'resources:\n  - base.yaml\n  - ../shared\n  # - n1 # s3cret\n  # - n2.yaml\n';
    expect(diffOf(file, before, enable(before, uncomment)).split('\n').slice(3)).toEqual([
      ...['   - base.yaml', '   - ../shared'],
      ...['-  # - n1 # (hidden)', '+  - n1 # (hidden)', '   # - n2.yaml'],
    ]);
  });

  test('is shown as a unified diff without secrets', () => {
    const before = 'a: 1\npassword: hunter22\nresources:\n  # - n1\nz: 1\n';
    expect(diffOf(file, before, enable(before, uncomment)).split('\n')).toEqual([
      ...[`--- a/${file}`, `+++ b/${file}`, '@@ -2,4 +2,4 @@'],
      ...[' password: (hidden)', ' resources:', '-  # - n1', '+  - n1', ' z: (hidden)'],
    ]);
  });

  test('names the paths that it adds to a kustomization', () => {
    const after = 'resources: [a, ../b/, ./c.yaml, "https://example.com/d"]';
    expect(addedPaths(file, 'resources: [a]', after)).toEqual(['b', 'nodes/c.yaml']);
    expect(addedPaths('values.yaml', '', after)).toEqual([]);
  });
});
