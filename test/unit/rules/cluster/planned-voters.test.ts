import { describe, expect, it } from 'vitest';
import { nodeIdSchema } from '../../../../src/shared/model/ids.ts';
import { plannedVoters } from '../../../../src/shared/rules/cluster/voters.ts';
import { changeOf } from '../../../support/node-change.ts';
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
      ({ host, votes, quorum, mayFail, isDangerous }) =>
        `${host} ${votes}/${quorum}/${mayFail}${isDangerous ? ' !' : ''}`,
    );
    expect(output).toEqual(['null 0/0/0', 'a 1/1/0', 'b 2/2/0 !', 'c 3/2/1']);
  });

  it('counts existing voters only once', () => {
    expect(rows(['a']).map(({ votes }) => votes)).toEqual([1, 2, 3]);
    expect(rows(['a', 'b', 'c'])).toEqual([]);
  });

  it('follows the planned etcd members of a running cluster, including unhealthy ones', () => {
    const changes = [
      changeOf('join', 'd', { role: 'server', etcd: { voters: 4, healthy: 3 } }),
      changeOf('restart', 'a', { role: 'server', etcd: { voters: 4, healthy: 3 } }),
      changeOf('remove', 'b', { role: 'server', etcd: { voters: 3, healthy: 3 } }),
    ];
    expect(rows(['a', 'b', 'c'], { ...plan, changes })).toEqual([
      { host: 'd', leaves: false, votes: 4, quorum: 3, mayFail: 0, isDangerous: true },
      { host: 'b', leaves: true, votes: 3, quorum: 2, mayFail: 1, isDangerous: false },
    ]);
  });

  it('returns no rows for a single-server cluster', () => {
    expect(rows([], planOf([phaseOn('install-initial-server', ['a'])]))).toEqual([]);
  });
});
