import { describe, expect, it } from 'vitest';
import { nodeIdSchema } from '../../../../src/shared/model/ids.ts';
import { plannedVoters } from '../../../../src/shared/rules/cluster/voters.ts';
import { phaseOn, planOf } from '../../../support/plans.ts';

const plan = planOf([
  phaseOn('connect', ['a', 'b', 'c']),
  phaseOn('install-initial-server', ['a']),
  phaseOn('join-servers', ['b', 'c']),
]);
const rows = (voting: readonly string[], of = plan) =>
  plannedVoters(of, new Set(voting.map((id) => nodeIdSchema.parse(id))), (id) => id);

describe('plannedVoters', () => {
  it('has a row for each joining server, and marks the risky state with two voters', () => {
    const output = rows([]).map(
      ({ host, phase, votes, quorum, mayFail, isDangerous }) =>
        `${host} ${phase} ${votes}/${quorum}/${mayFail}${isDangerous ? ' !' : ''}`,
    );
    expect(output).toEqual(['null null 0/0/0', 'a 2 1/1/0', 'b 3 2/2/0 !', 'c 3 3/2/1']);
  });

  it('counts existing voters only once', () => {
    expect(rows(['a']).map(({ votes }) => votes)).toEqual([1, 2, 3]);
    expect(rows(['a', 'b', 'c'])).toEqual([]);
  });

  it('returns no rows for a single-server cluster', () => {
    expect(rows([], planOf([phaseOn('install-initial-server', ['a'])]))).toEqual([]);
  });
});
