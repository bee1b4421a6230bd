import { describe, expect, it } from 'vitest';
import {
  editDistance,
  formatPath,
  formatValue,
  mayBeSecret,
  nearest,
  quoted,
} from '../../../src/main/site-file/site-problem.ts';

describe('distance', () => {
  it.each([
    ['', '', 0],
    ['a', '', 1],
    ['', 'abc', 3],
    ['kitten', 'sitting', 3],
    ['address', 'adress', 1],
    ['same', 'same', 0],
  ])('%j to %j is %i', (a, b, steps) => {
    expect(editDistance(a, b)).toBe(steps);
    expect(editDistance(b, a)).toBe(steps);
  });
});

describe('nearest', () => {
  const known = ['address', 'externalAddress', 'jump', 'credential', 'hostKey', 'tlsSans'];

  it.each([
    ['adress', 'address'],
    ['Address', 'address'],
    ['external-address', 'externalAddress'],
    ['external_adress', 'externalAddress'],
    ['credentials', 'credential'],
    ['hostkeys', 'hostKey'],
    ['tls-san', 'tlsSans'],
    ['jmp', 'jump'],
    ['zzz', null],
    ['', null],
    ['x'.repeat(100_000), null],
  ])('%s is %s', (word, meant) => {
    expect(nearest(word, known)).toBe(meant);
  });

  it('returns null when there are no known words', () => {
    expect(nearest('a', [])).toBeNull();
  });
});

describe('formatting values for messages', () => {
  it.each([
    [null, 'nothing'],
    [undefined, 'nothing'],
    [[], 'an empty list'],
    [[1, 2], 'a list of length 2'],
    [{}, 'a map'],
    [12, '12'],
    [true, 'true'],
    ['text', '"text"'],
    ['two\nlines', '"two\\nlines"'],
    ['with "quotes"', '"with \'quotes\'"'],
    ['a\u202eb\u0000', '"a\\u202eb\\u0000"'],
    ['x'.repeat(100), `"${'x'.repeat(60)}…"`],
  ])('%j', (value, text) => {
    expect(formatValue(value)).toBe(text);
  });

  it('escapes control characters', () => {
    expect(
      quoted(Array.from({ length: 0x300 }, (_, code) => String.fromCharCode(code)).join('')),
    ).not.toMatch(/\p{Cc}/u);
  });

  it.each([
    [[], 'the file'],
    [['hosts', 'server-1', 'taints', 0], 'hosts.server-1.taints[0]'],
    [['hosts', 'a b'], 'hosts."a b"'],
  ])('the path %j', (path, text) => {
    expect(formatPath(path)).toBe(text);
  });

  it.each([
    [['credentials', 'f', 'password'], true],
    [['credentials', 'f', 'key', 'file'], true],
    [['credentials', 'f', 'user'], false],
    [['hosts', 'a', 'hostKey'], false],
  ])('the value at %j may be a secret: %s', (path, secret) => {
    expect(mayBeSecret(path)).toBe(secret);
  });
});
