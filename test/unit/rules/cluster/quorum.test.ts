import { describe, expect, it } from 'vitest';
import {
  quorumOf,
  removalProblem,
  serverCountAdvice,
  toleranceOf,
} from '../../../../src/shared/rules/cluster/quorum.ts';

describe('quorum and tolerance', () => {
  it.each([
    [0, 1, 0],
    [1, 1, 0],
    [2, 2, 0],
    [3, 2, 1],
    [4, 3, 1],
    [5, 3, 2],
    [6, 4, 2],
    [7, 4, 3],
  ])('%i voters have a quorum of %i and tolerate %i failures', (voters, quorum, tolerance) => {
    expect(quorumOf(voters)).toBe(quorum);
    expect(toleranceOf(voters)).toBe(tolerance);
  });

  it('keeps quorum after the tolerated failures, and loses it after one more', () => {
    for (let voters = 1; voters <= 15; voters += 1) {
      expect(voters - toleranceOf(voters)).toBeGreaterThanOrEqual(quorumOf(voters));
      expect(voters - toleranceOf(voters) - 1).toBeLessThan(quorumOf(voters));
    }
  });
});

describe('serverCountAdvice', () => {
  it.each([0, 1, 3, 5, 7])('has no warning for %i servers', (servers) => {
    expect(serverCountAdvice(servers)).toBeNull();
  });

  it.each([
    [2, '2 servers tolerate no failures, the same as 1; use 1 or 3'],
    [4, '4 servers tolerate 1 failure, the same as 3; use 3 or 5'],
    [6, '6 servers tolerate 2 failures, the same as 5; use 5 or 7'],
    [9, '9 servers slow etcd down unnecessarily; 7 already tolerate 3 failures'],
  ])('of %i: %s', (servers, advice) => {
    expect(serverCountAdvice(servers)).toBe(advice);
  });
});

describe('removalProblem', () => {
  it.each([
    [3, 3, true],
    [3, 3, false],
    [5, 4, false],
    [5, 3, false],
    [2, 2, true],
    [4, 4, true],
  ])(
    'allows a removal with %i voters, %i healthy (leaving voter healthy: %s)',
    (voting, healthy, leaving) => {
      expect(removalProblem({ voting, healthy }, { healthy: leaving })).toBeNull();
    },
  );

  it.each([
    [1, 1, true, 'it is the last server; uninstall the cluster instead'],
    [2, 1, false, 'only 1 of 2 voters are healthy, and quorum needs 2'],
    [3, 1, false, 'only 1 of 3 voters are healthy, and quorum needs 2'],
    [3, 2, true, 'only 1 of the remaining 2 voters would be healthy, and quorum needs 2'],
    [5, 3, true, 'only 2 of the remaining 4 voters would be healthy, and quorum needs 3'],
    [4, 3, true, null],
  ])(
    'checks a removal with %i voters, %i healthy (leaving voter healthy: %s): %s',
    (voting, healthy, leaving, problem) => {
      expect(removalProblem({ voting, healthy }, { healthy: leaving })).toBe(problem);
    },
  );
});
