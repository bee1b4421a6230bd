import { expect, it } from 'vitest';
import { importHosts } from '../../../../src/shared/rules/import/import-hosts.ts';

const fragments = [
  ' ',
  '\n',
  'a',
  '1',
  '[',
  'a=',
  'a=b ',
  'a=b=c=d ',
  '1.',
  '1.1 a',
  '"',
  'lease 1 {\n',
  '{{',
  ':',
];

it.each(fragments)('reads a megabyte of %j without hanging or throwing', (fragment) => {
  for (const start of ['', 'h ', '[servers]\nn ', 'lease 1 {\n']) {
    const text = start + fragment.repeat(1e6 / fragment.length);
    expect(importHosts([{ name: 'file', text }]).hosts).toEqual([]);
  }
});

it('limits the hosts of an inventory with very many shared variables', () => {
  const variables = Array.from({ length: 90_000 }, (_, index) => `v${index}=1`).join('\n');
  const text = `[servers]\n10.0.[0:7].[1:250]\n[all:vars]\n${variables}\n`;
  expect(JSON.stringify(importHosts([{ name: 'hosts.ini', text }]).notes)).toContain(
    'Only the first 55 hosts',
  );
});
