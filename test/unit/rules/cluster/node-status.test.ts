import { describe, expect, test } from 'vitest';
import { type NodeStatus, nodeStatusSchema } from '../../../../src/shared/model/node.ts';
import {
  canTransition,
  isOccupied,
  nodeStatusTransitions,
} from '../../../../src/shared/rules/cluster/lifecycle.ts';

const all = nodeStatusSchema.options;

/** All allowed transitions. */
const legal: readonly (readonly [from: NodeStatus, to: readonly NodeStatus[]])[] = [
  ['pending', ['installing', 'removed']],
  ['installing', ['active', 'failed', 'removed']],
  ['active', ['installing', 'draining', 'failed']],
  ['failed', ['installing', 'removed']],
  ['draining', ['active', 'installing', 'failed', 'removed']],
  ['removed', ['pending']],
];

describe('node status transitions', () => {
  test.each(legal)('%s may become %j and nothing else', (from, targets) => {
    expect(all.filter((to) => canTransition(from, to)).toSorted()).toEqual([...targets].toSorted());
  });

  test('covers every status', () => {
    expect(Object.keys(nodeStatusTransitions).toSorted()).toEqual([...all].toSorted());
  });

  test.each(all)('%s cannot transition to itself', (status) => {
    expect(canTransition(status, status)).toBe(false);
  });

  test.each(['pending', 'failed', 'removed', 'draining', 'installing'] as const)(
    '%s can eventually become active',
    (start) => {
      const reached = new Set<NodeStatus>([start]);
      for (const status of reached) for (const next of nodeStatusTransitions[status]) reached.add(next);
      expect(reached).toContain('active');
    },
  );

  test('requires an install before a node becomes active', () => {
    expect(canTransition('pending', 'active')).toBe(false);
    expect(canTransition('failed', 'active')).toBe(false);
    expect(canTransition('removed', 'active')).toBe(false);
    expect(canTransition('removed', 'installing')).toBe(false);
  });

  test('an active node is drained before it is removed', () => {
    expect(canTransition('active', 'removed')).toBe(false);
  });

  test.each([
    ['pending', false],
    ['installing', true],
    ['active', true],
    ['failed', true],
    ['draining', true],
    ['removed', false],
  ] as const)('%s: occupied %s', (status, expected) => {
    expect(isOccupied(status)).toBe(expected);
  });
});
