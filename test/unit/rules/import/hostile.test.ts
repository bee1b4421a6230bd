import { expect, it } from 'vitest';
import { importHosts } from '../../../../src/shared/rules/import/import-hosts.ts';

const fragments = [' ', '\n', 'a', '1', '[', 'a=', 'a=b ', '1.', '1.1 a', '"', 'lease 1 {\n', '{{', ':'];

it.each(fragments)('reads a megabyte of %j without hanging or throwing', (fragment) => {
  for (const start of ['', '[servers]\nn ', 'lease 1 {\n']) {
    const text = start + fragment.repeat(1e6 / fragment.length);
    expect(importHosts([{ name: 'file', text }]).hosts).toEqual([]);
  }
});
