import { describe, expect, it } from 'vitest';
import { commandStep } from '../../../../src/shared/model/fix.ts';
import { checkChanges, mayDiffer } from '../../../../src/shared/rules/converge/check-changes.ts';
import { checkUnplanned } from '../../../../src/shared/rules/converge/check-unplanned.ts';
import { planChanges } from '../../../../src/shared/rules/converge/plan-changes.ts';
import {
  added,
  becoming,
  dead,
  differing,
  down,
  edited,
  factsWith,
  inputOf,
  leaving,
  type NodeSample,
  type Sample,
} from './samples.ts';

function findingsOf(sample: Sample) {
  const input = inputOf(sample);
  return checkChanges(input, planChanges(input));
}
const summaryOf = (sample: Sample) =>
  findingsOf(sample).map(({ rule, severity, subject }) => `${rule} ${severity} ${subject.name}`);
const tainted: NodeSample = { node: { taints: [{ key: 'only', value: '', effect: 'NoSchedule' }] } };
const withData: NodeSample = { ...leaving, drain: { losses: ['pod a/b has data in an emptyDir volume'] } };
const leavingAt: NodeSample = { node: { reassignment: 'spare', internalIp: '10.1.1.3' } };
const expiring = (certificateExpiresAt: string): NodeSample => ({ host: { certificateExpiresAt } });
const voter = (name: string) => ({ name, isLearner: false, isHealthy: true });

const busyAgent = { ...becoming('agent'), drain: { workloads: ['Deployment shop/web: 1 pod'] } };

describe('a plan is blocked', () => {
  it.each<[string, Sample, string]>([
    ['when a removal would lose quorum', { nodes: { s2: down, s3: leaving } }, 'F220 block s3'],
    [
      'when a removal would lose quorum, even with an override',
      { nodes: { s1: edited, s2: down, s3: leaving }, quorumOverride: 'urgent' },
      'F220 block s3',
    ],
    ['when a server would join while a dead one stays', { nodes: { s3: down, s4: added } }, 'F220 block s4'],
    [
      'when etcd knows a server by another address',
      { actual: { members: [voter('s1'), voter('s2'), { ...voter('s3'), formerAddress: '10.9.9.9' }] } },
      'F231 block s3',
    ],
    ['when a restart would lose quorum', { nodes: { s2: down, s3: edited } }, 'F220 block s3'],
    [
      'when the only server would be reinstalled',
      { names: 's1 a1', nodes: { s1: becoming('server') } },
      'F220 block s1',
    ],
    [
      'when a node would be removed while etcd is unreachable',
      { nodes: { s3: leaving }, actual: { members: null } },
      'F221 block s3',
    ],
    [
      'when a host is unreachable but its node is Ready',
      { nodes: { a1: { ...dead, api: {} } } },
      'F221 block a1',
    ],
    [
      'when a host is unreachable but its node still reports that it is NotReady',
      { nodes: { a1: { ...dead, api: { ready: 'False' } } } },
      'F221 block a1',
    ],
    [
      'when a server that failed in an earlier run has a new address',
      {
        nodes: {
          s3: { ...differing('address', 'immutable'), node: { status: 'failed' }, api: { ready: 'Unknown' } },
        },
      },
      'F145 block s3',
    ],
    [
      'when a node would restart without a file that its settings name',
      { nodes: { a1: { host: { ...edited.host, missingFiles: ['/etc/ca.pem'] } } } },
      'F232 block a1',
    ],
    [
      'when the API address is a name that resolves to a server that leaves',
      {
        cluster: { apiAddress: 'api.site' },
        nodes: { s3: leavingAt },
        actual: { apiAddresses: ['10.1.1.3'] },
      },
      'F226 block s3',
    ],
    [
      'when the only node that accepts pods would be reinstalled',
      { names: 's1 a1', nodes: { s1: tainted, a1: busyAgent } },
      'F224 block a1',
    ],
    [
      'when the only other node that accepts pods joins after the drain',
      { names: 's1 a1', nodes: { s1: tainted, a1: busyAgent, a2: added } },
      'F224 block a1',
    ],
    ['when a drain would delete data', { nodes: { a1: withData } }, 'F222 block a1'],
    [
      'when all remaining nodes are tainted',
      { names: 's1 a1', nodes: { s1: tainted, a1: leaving } },
      'F224 block a1',
    ],
    [
      'when all remaining nodes are cordoned',
      { names: 's1 a1', nodes: { s1: { api: { isCordoned: true } }, a1: leaving } },
      'F224 block a1',
    ],
    [
      'when the only new agent is outside the limit',
      { names: 's1 a1', nodes: { s1: tainted, a1: leaving, a2: added }, limit: ['a1'] },
      'F224 block a1',
    ],
    [
      'when the API address is that of a server that leaves',
      { cluster: { apiAddress: 's3' }, nodes: { s3: leaving } },
      'F226 block s3',
    ],
    [
      'when the API address is that of a server that becomes an agent',
      { cluster: { apiAddress: 's3' }, nodes: { s3: becoming('agent') } },
      'F226 block s3',
    ],
    [
      'when a node would join through an address that no certificate has',
      { cluster: { apiAddress: 'vip' }, nodes: { s1: differing('apiAddress'), a3: added } },
      'F226 block a3',
    ],
    [
      'when a node outside the limit joins through a server that leaves',
      { nodes: { s1: leaving, a1: differing('join address') }, limit: ['s1'] },
      'F226 block a1',
    ],
    [
      'when a setting cannot change after the install',
      { nodes: { s1: differing('clusterCidr', 'immutable') } },
      'F145 block s1',
    ],
    [
      'when a drop-in file overrides a setting',
      { nodes: { a1: differing('cni', 'overridden') } },
      'F145 block a1',
    ],
    [
      'when another tool owns the registries file',
      { nodes: { a1: differing('registry', 'foreign') } },
      'F145 block a1',
    ],
    [
      'when the configuration is damaged',
      { nodes: { a1: differing('configuration', 'unreadable') } },
      'F145 block a1',
    ],
    ['when the files of a node cannot be read', { nodes: { a1: { unread: 'unreadable' } } }, 'F145 block a1'],
    [
      'when a node has another version',
      { nodes: { a1: { host: { facts: factsWith('v1.19.0+rke2r1') } } } },
      'F146 block a1',
    ],
  ])('%s', (_, sample, finding) => {
    expect(summaryOf(sample)).toEqual([finding]);
  });

  it('when a dead node would be removed while the API is unreachable', () => {
    expect(summaryOf({ nodes: { a1: dead }, actual: { apiProblem: 'refused' } })).toEqual([
      'F221 block a1',
      'F145 warn edge',
    ]);
  });

  it('with the arithmetic of the quorum', () => {
    expect(findingsOf({ nodes: { s2: down, s3: leaving } })).toMatchObject([
      {
        fact: 's3 cannot be removed: only 1 of the remaining 2 voters would be healthy, and quorum needs 2 (unhealthy: s2)',
      },
    ]);
  });
});

describe('a plan has a warning', () => {
  it.each<[string, Sample, string]>([
    [
      'when the quorum gate is overridden for a restart',
      { nodes: { s2: down, s3: edited }, quorumOverride: 'urgent' },
      'F220 warn s3',
    ],
    [
      'when a node lacks a file that its settings name',
      { nodes: { a1: { host: { missingFiles: ['/etc/ca.pem'] } } } },
      'F232 warn a1',
    ],
    [
      'when a server that leaves is one of several behind the API address',
      {
        cluster: { apiAddress: 'api.site' },
        nodes: { s3: leavingAt },
        actual: { apiAddresses: ['10.1.1.2', '10.1.1.3'] },
      },
      'F226 warn s3',
    ],
    [
      'when a server that leaves has the virtual IP',
      { cluster: { apiAddress: '10.0.0.1' }, nodes: { s3: leaving } },
      'F226 warn s3',
    ],
    [
      'when the only node that accepts pods is reinstalled by force',
      { names: 's1 a1', nodes: { s1: tainted, a1: busyAgent }, force: true },
      'F224 warn a1',
    ],
    ['when a dead host is left as it is', { nodes: { s3: dead } }, 'F221 warn s3'],
    ['when a forced drain deletes data', { nodes: { a1: withData }, force: true }, 'F222 warn a1'],
    [
      'when a budget allows no eviction',
      { nodes: { a1: { ...leaving, drain: { blockingBudgets: ['shop/web'] } } } },
      'F223 warn a1',
    ],
    [
      'when a volume loses a replica',
      { nodes: { a1: { ...leaving, drain: { degraded: ['volume db drops to 1 replica'] } } } },
      'F222 warn a1',
    ],
    [
      'when a replica is moved',
      { nodes: { a1: { ...leaving, drain: { moves: [{ volume: 'db', line: 'volume db is moved' }] } } } },
      'F222 warn a1',
    ],
    ['when the last agent leaves', { nodes: { a1: leaving, a2: leaving } }, 'F225 warn a2'],
    [
      'when the last agent becomes a server',
      { names: 's1 s2 a1', nodes: { a1: becoming('server') } },
      'F225 warn a1',
    ],
    ['when the only server restarts', { names: 's1', nodes: { s1: edited } }, 'F220 warn edge'],
    ['when one of two servers restarts', { names: 's1 s2', nodes: { s2: edited } }, 'F220 warn edge'],
    ['when a node is not in the site file', { actual: { registered: ['s1', 'stray'] } }, 'F227 warn stray'],
    [
      'when an etcd member has no node',
      { names: 's1', actual: { members: [voter('s1'), voter('s9')] } },
      'F227 warn s9',
    ],
    [
      'when certificates expire within 90 days',
      { nodes: { a1: expiring('2026-05-29T00:00:00Z') } },
      'F228 warn a1',
    ],
  ])('%s', (_, sample, finding) => {
    expect(summaryOf(sample)).toEqual([finding]);
  });

  it('for each volume on a dead node, which its change lists too', () => {
    const loss = 'volume claim shop/db is stored on this node';
    const sample = { nodes: { a1: { ...dead, drain: { losses: [loss] } } } };
    expect(findingsOf(sample)).toMatchObject([{ rule: 'F221' }, { rule: 'F222', fact: loss }]);
    expect(planChanges(inputOf(sample)).changes[0]?.details).toContain(loss);
  });

  it('when a host that was removed as dead has rejoined', () => {
    expect(findingsOf({ actual: { registered: ['a9'] }, unwiped: ['a9'] })).toMatchObject([
      { rule: 'F227', fix: [commandStep('To remove and wipe it', 'remove', 'a9')] },
    ]);
  });
});

describe('a plan has no findings', () => {
  it.each<[string, Sample]>([
    ['without changes', {}],
    [
      'when one of two agents is reinstalled',
      { names: 's1 a1 a2', nodes: { s1: tainted, a1: becoming('agent') } },
    ],
    ['when three servers restart', { restart: true }],
    ['when a server is replaced', { nodes: { s1: leaving, s4: added } }],
    ['when the last agent is replaced', { names: 's1 a1', nodes: { s1: tainted, a1: leaving, a2: added } }],
    [
      'when a node that leaves has another version or network',
      {
        nodes: {
          a1: {
            ...leaving,
            host: { ...differing('cni', 'immutable').host, facts: factsWith('v1.19.0+rke2r1', false) },
          },
        },
      },
    ],
    ['when certificates expire later', { nodes: { a1: expiring('2026-06-01T00:00:00Z') } }],
  ])('%s', (_, sample) => {
    expect(summaryOf(sample)).toEqual([]);
  });
});

describe('a dead etcd member without a node', () => {
  const members = [voter('s1'), voter('s2'), { ...voter('s9'), isHealthy: false }];
  const sample = { names: 's1 s2', nodes: { s4: added }, actual: { members } };

  it('blocks a join, and the finding has the command that removes it', () => {
    expect(findingsOf(sample)).toMatchObject([
      { rule: 'F220' },
      { rule: 'F227', fix: [commandStep('If its host is gone', 'remove', 's9', '--etcd-member')] },
    ]);
  });

  it('is removed before the join if it is named, but a node never is', () => {
    const named = { ...sample, removeMembers: ['s9', 's2'] };
    expect(findingsOf(named)).toEqual([]);
    expect(planChanges(inputOf(named)).changes).toMatchObject([
      { action: 'remove-member', hostname: 's9', etcd: { voters: 2, healthy: 2 } },
      { action: 'join' },
    ]);
  });

  it('is not removed without quorum', () => {
    const actual = { members: members.slice(1) };
    expect(summaryOf({ names: 's2', actual, removeMembers: ['s9'] })).toEqual(['F220 block s9']);
  });
});

describe('a change that is needed now', () => {
  const changesOf = (sample: Sample) => planChanges(inputOf(sample)).changes;
  const relabelled: NodeSample = { node: { labels: { zone: 'b' } }, api: { labels: {} } };

  it.each<[string, NodeSample, NodeSample, readonly string[]]>([
    ['blocks a run that has no restart for it', edited, relabelled, ['block']],
    ['blocks a run that does not set the label', relabelled, edited, ['block']],
    ['blocks a run that does not remove the node', leaving, added, ['block']],
    ['is covered by the same change', edited, edited, []],
    ['is covered by the join of the node', edited, added, []],
    ['is covered by the removal of a host that has died since', dead, leaving, []],
  ])('%s', (_, needed, planned, severities) => {
    const findings = checkUnplanned(
      changesOf({ nodes: { a1: needed } }),
      changesOf({ nodes: { a1: planned } }),
    );
    expect(findings.map(({ severity }) => severity)).toEqual(severities);
  });

  it('is not covered by a change to another node', () => {
    expect(
      checkUnplanned(changesOf({ nodes: { a1: edited } }), changesOf({ nodes: { a2: edited } })),
    ).toMatchObject([{ severity: 'block' }]);
  });

  it('is a warning outside a run', () => {
    expect(checkUnplanned(changesOf({ nodes: { a1: edited } }), null)).toMatchObject([
      { severity: 'warn', fact: 'pending change: tlsSans: a → b' },
    ]);
  });
});

it.each([
  ['F227', true],
  ['F232', true],
  ['F233', true],
  ['F228', false],
])('treats a cluster with the warning %s as possibly different: %s', (rule, expected) => {
  expect(mayDiffer([{ rule }])).toBe(expected);
});
