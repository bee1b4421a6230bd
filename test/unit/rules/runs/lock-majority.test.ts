import { describe, expect, it } from 'vitest';
import { type LockScope, lockedNodes, locksCluster } from '../../../../src/shared/rules/runs/lock.ts';

const all = ['s1', 's2', 's3', 's4', 's5'];
const scope = (servers: number, more: Partial<LockScope> = {}): LockScope => ({
  servers: all.slice(0, servers),
  members: [],
  ...more,
});

/** Every subset of servers that a laptop might reach. */
const subsets = Array.from({ length: 2 ** all.length }, (_, bits) =>
  all.filter((_name, index) => (bits >> index) % 2 === 1),
);

describe('locksCluster', () => {
  it.each([
    ['the only server', scope(1), ['s1'], true],
    ['none of one', scope(1), [], false],
    ['one of two', scope(2), ['s1'], false],
    ['both of two', scope(2), ['s1', 's2'], true],
    ['one of three', scope(3), ['s3'], false],
    ['two of three, without the first', scope(3), ['s2', 's3'], true],
    [
      'three of five new ones, but one of the three members',
      scope(5, { members: ['s1', 's2', 's3'] }),
      ['s3', 's4', 's5'],
      false,
    ],
    [
      'a majority of the members and of all',
      scope(5, { members: ['s1', 's2', 's3'] }),
      ['s1', 's2', 's4'],
      true,
    ],
  ])('%s', (_, within, locked, expected) => {
    expect(locksCluster(within, locked)).toBe(expected);
  });

  it('makes any two locks share a server', () => {
    for (const count of [1, 2, 3, 4, 5]) {
      const enough = subsets.filter((locked) => locksCluster(scope(count), locked));
      for (const one of enough)
        for (const other of enough) expect(one.some((name) => other.includes(name))).toBe(true);
    }
  });

  it('makes two locks share a server when only one laptop knows the new servers', () => {
    const members = ['s1', 's2', 's3'];
    const adding = subsets.filter((locked) => locksCluster(scope(5, { members }), locked));
    const old = subsets.filter((locked) => locksCluster(scope(3, { members }), locked));
    for (const one of adding)
      for (const other of old) expect(one.some((name) => other.includes(name))).toBe(true);
  });
});

it('locks the remaining agents if all servers were removed', () => {
  const [server, agent] = [{ role: 'server' }, { role: 'agent' }] as const;
  expect(lockedNodes([server, agent])).toEqual([server]);
  expect(lockedNodes([agent])).toEqual([agent]);
});
