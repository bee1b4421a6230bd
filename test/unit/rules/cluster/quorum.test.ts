import { describe, expect, it } from 'vitest';
import {
  type Member,
  type QuorumRequest,
  quorumOf,
  quorumProblem,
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

/** One letter per member, named s1, s2, …: `V` is a healthy voter and `L` a healthy learner. Lower case is unhealthy. */
function membersOf(letters: string): readonly Member[] {
  return letters.split('').map((letter, index) => ({
    name: `s${index + 1}`,
    isLearner: 'Ll'.includes(letter),
    isHealthy: 'VL'.includes(letter),
  }));
}

/** Every list of this many members. */
function clustersOf(size: number): readonly string[] {
  return size === 0
    ? ['']
    : clustersOf(size - 1).flatMap((rest) => ['V', 'v', 'L', 'l'].map((one) => rest + one));
}

/** The oracle knows no quorum formula: etcd works while more voters are up than down. */
function works(letters: string): boolean {
  return letters.split('V').length > letters.split('v').length;
}

/** Applies the request to the letters, and looks at the result. An index past the end is a server that is not a member. */
function isSafe(letters: string, action: QuorumRequest['action'], index: number): boolean {
  const replaced = (by: string) => letters.slice(0, index) + by + letters.slice(index + 1);
  if (!works(letters)) return false;
  if (action === 'add') return /^V*$/.test(replaced(''));
  if (action === 'remove') return works(replaced(''));
  const isOutageUnavoidable = /^VV?$/.test(letters.replaceAll(/l/gi, ''));
  return isOutageUnavoidable || works(replaced(letters.charAt(index).toLowerCase()));
}

describe('the quorum gate', () => {
  it.each([0, 1, 2, 3, 4, 5, 6, 7])(
    'gives no wrong answer for any health and request with %i members',
    (size) => {
      const wrong: string[] = [];
      for (const letters of clustersOf(size)) {
        const members = membersOf(letters);
        for (const action of ['add', 'remove', 'restart'] as const) {
          for (let index = 0; index <= size; index += 1) {
            const isAllowed = quorumProblem(members, { action, name: `s${index + 1}` }) === null;
            if (isAllowed !== isSafe(letters, action, index))
              wrong.push(`${letters}: ${action} s${index + 1}`);
          }
        }
      }
      expect(wrong).toEqual([]);
    },
  );

  it.each<[QuorumRequest['action'], string, string]>([
    ['remove', 'V', 'it is the last server'],
    ['remove', 'VL', 'it is the last server'],
    ['remove', 'vV', 'only 1 of 2 voters are healthy, and quorum needs 2'],
    ['remove', 'vvV', 'only 1 of 3 voters are healthy, and quorum needs 2 (unhealthy: s2)'],
    [
      'remove',
      'VVv',
      'only 1 of the remaining 2 voters would be healthy, and quorum needs 2 (unhealthy: s3)',
    ],
    [
      'remove',
      'VVVvv',
      'only 2 of the remaining 4 voters would be healthy, and quorum needs 3 (unhealthy: s4, s5)',
    ],
    [
      'restart',
      'VVv',
      'only 1 of 3 voters would be healthy during the restart, and quorum needs 2 (unhealthy: s3)',
    ],
    ['add', 'lVL', 's3 is still a learner, and etcd allows only one'],
    ['add', 'lVVv', 'etcd accepts no new member while a voter is unhealthy: s4'],
  ])('refuses to %s s1 of %s, and says why', (action, letters, problem) => {
    expect(quorumProblem(membersOf(letters), { action, name: 's1' })).toBe(problem);
  });
});
