import { describe, expect, it } from 'vitest';
import { install } from '../../../../src/main/orchestrator/operations/converge/index.ts';
import { isRemoval, nodeChangeSchema } from '../../../../src/shared/model/change.ts';
import { planChanges, stageOf } from '../../../../src/shared/rules/converge/plan-changes.ts';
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
  rebuilt,
  type Sample,
} from './samples.ts';

const changesOf = (sample: Sample) => planChanges(inputOf(sample)).changes;
const stepsOf = (sample: Sample) =>
  changesOf(sample).map((change) => `${stageOf(change)} ${change.hostname}`);
const gpu = { key: 'gpu', value: '', effect: 'NoSchedule' } as const;
const relabelled: NodeSample = { node: { labels: { zone: 'b' } }, api: { labels: {} } };

/** Every way in which a node that stays can differ from the site file. */
const differences: Readonly<Record<string, NodeSample>> = {
  'is new': added,
  'is down': down,
  'rejects the login': { unread: 'unknown' },
  'cannot be read': { unread: 'unreadable' },
  'was rebuilt': rebuilt,
  'is NotReady': { api: { ready: 'False' } },
  'is stopped': { host: { isUnitActive: false } },
  'did not finish its last run': { node: { status: 'failed' } },
  'has another setting': edited,
  'has another password': differing('registry.password', 'secret'),
  'has another masked value': differing('registry.endpoint', 'masked'),
  'has a file that is newer than its service': { host: { changedFiles: ['/etc/default/rke2'] } },
  'lacks a TLS name in its certificate': { missingTlsNames: ['api.site'] },
  'lacks its kernel settings': { host: { isPrepared: false } },
  'lacks a name in its hosts file': { host: { hostsFile: '' } },
  'lacks a label': relabelled,
  'lacks a taint': { node: { taints: [gpu] }, api: { taints: [] } },
  'has a stale label in its file': { host: { managed: { labels: { old: 'x' }, taints: [] } } },
  'was left cordoned by a drain': { api: { isCordoned: true, isCordonedByMuster: true } },
};

describe('a plan never', () => {
  it.each(Object.entries(differences))('is empty, or removes a node, when a node %s', (_, sample) => {
    for (const name of ['s1', 's2', 'a1']) {
      const changes = changesOf({ nodes: { [name]: sample } });
      expect(new Set(changes.map(({ hostname }) => hostname))).toEqual(new Set([name]));
      expect(changes.filter(isRemoval)).toEqual([]);
    }
  });

  it('leaves the etcd member of a former server that has not registered again', () => {
    const returned = { ...leaving, api: null, host: { facts: factsWith('v1.34.1+rke2r1') } };
    expect(stepsOf({ nodes: { a2: returned } })).toEqual(['remove-servers a2']);
  });

  it('is empty while the API or etcd cannot be read', () => {
    expect(changesOf({ actual: { apiProblem: 'refused' } })).toHaveLength(5);
    expect(changesOf({ actual: { members: null } })).toHaveLength(3);
  });

  it('removes a member that the site does not know', () => {
    expect(changesOf({ actual: { registered: ['s1', 's2', 's3', 'a1', 'a2', 'stray'] } })).toEqual([]);
  });

  it.each(['unknown', 'unreadable'] as const)('gives up a host as dead when it is only %s', (unread) => {
    expect(stepsOf({ nodes: { a1: { ...leaving, unread } } })).toEqual(['remove-agents a1']);
  });

  it('gives up a host as dead when it must join again', () => {
    expect(stepsOf({ nodes: { a1: { ...down, ...becoming('agent') } } })).toEqual([
      'remove-to-reinstall a1',
      'join-agents a1',
    ]);
  });

  it('skips the quorum gate for a node that is saved as an agent but runs as a server', () => {
    expect(stepsOf({ nodes: { a1: { ...leaving, api: { isServer: true } } } })).toEqual([
      'remove-servers a1',
    ]);
  });

  it('changes a host outside the limit', () => {
    const nodes = { s2: edited, s3: dead, a1: leaving, a2: edited, a3: added };
    expect(stepsOf({ nodes, limit: ['a2'] })).toEqual(['restart-agents a2']);
  });
});

describe('a plan is empty', () => {
  it.each<[string, NodeSample]>([
    ['when everything matches', { node: { labels: { zone: 'a' }, taints: [gpu] } }],
    ['when others set labels and taints', { api: { labels: { team: 'x' }, taints: [gpu] } }],
    ['when the user cordoned a node', { api: { isCordoned: true } }],
  ])('%s', (_, sample) => {
    expect(planChanges(inputOf({ nodes: { s1: sample, a1: sample } }))).toEqual({ changes: [], unsafe: [] });
  });
});

describe('the order of a plan', () => {
  it.each<[string, Sample, readonly string[]]>([
    [
      'joins servers before agents',
      { nodes: { a3: added, s4: added } },
      ['join-servers s4', 'join-agents a3'],
    ],
    [
      'removes agents before servers',
      { nodes: { s3: leaving, a1: becoming('absent') } },
      ['remove-agents a1', 'remove-servers s3'],
    ],
    [
      'removes a dead server before its replacement joins',
      { nodes: { s3: dead, s4: added } },
      ['remove-dead s3', 'join-servers s4'],
    ],
    [
      'removes a healthy server after its replacement has joined',
      { nodes: { s3: leaving, s4: added } },
      ['join-servers s4', 'remove-servers s3'],
    ],
    [
      'moves the join address off the only server before it is replaced',
      { names: 's1 a1', nodes: { s1: leaving, s2: added, a1: differing('join address') } },
      ['join-servers s2', 'restart-servers s2', 'restart-agents a1', 'remove-servers s1'],
    ],
    [
      'needs no such move with an API address',
      { names: 's1', cluster: { apiAddress: 'vip' }, nodes: { s1: leaving, s2: added } },
      ['join-servers s2', 'remove-servers s1'],
    ],
    [
      'updates the join address of the others before the initial server leaves',
      { nodes: { s1: leaving, s2: differing('join address'), a1: differing('join address') } },
      ['restart-servers s2', 'restart-agents a1', 'remove-servers s1'],
    ],
    [
      'removes an agent before it joins as a server',
      { nodes: { a1: becoming('server') } },
      ['remove-to-reinstall a1', 'join-servers a1'],
    ],
    [
      'removes a server before it joins as an agent',
      { nodes: { s3: becoming('agent') } },
      ['remove-servers s3', 'join-former-servers s3'],
    ],
    [
      'keeps the only server until the agent that it swaps roles with has joined',
      { names: 's1 a1', nodes: { s1: becoming('agent'), a1: becoming('server') } },
      [
        'remove-to-reinstall a1',
        'join-servers a1',
        'restart-servers a1',
        'remove-servers s1',
        'join-former-servers s1',
      ],
    ],
    [
      'removes a server before it is reinstalled',
      { nodes: { s2: becoming('server') } },
      ['remove-to-reinstall s2', 'join-servers s2'],
    ],
    ['only joins a rebuilt host', { nodes: { s2: rebuilt } }, ['join-servers s2']],
    [
      'repairs a server that is a learner or no member',
      { nodes: { s2: { member: 'learner' }, s3: { member: 'none' } } },
      ['join-servers s2', 'join-servers s3'],
    ],
    [
      'restarts servers before agents',
      { names: 'a1 s1 s2 s3', nodes: { a1: edited, s3: edited } },
      ['restart-servers s3', 'restart-agents a1'],
    ],
    ['sets labels without a restart', { nodes: { s1: relabelled } }, ['relabel s1']],
    [
      'restarts agents that do not report',
      { nodes: { a1: { api: null }, a2: { api: { ready: 'Unknown' } } } },
      ['restart-agents a1', 'restart-agents a2'],
    ],
    [
      'has no restart for a setting that cannot be applied',
      { nodes: { s1: differing('cni', 'immutable') } },
      [],
    ],
    [
      'restarts on request, but only starts a stopped node',
      { restart: true, limit: ['s2', 'a1'], nodes: { a1: { host: { isUnitActive: false } } } },
      ['join-agents a1', 'restart-servers s2'],
    ],
  ])('%s', (_, sample, steps) => {
    expect(stepsOf(sample)).toEqual(steps);
  });

  const everything: Sample = {
    nodes: {
      s1: edited,
      s2: { ...becoming('agent'), api: { labels: { team: 'x' } } },
      s3: dead,
      s4: added,
      a1: leaving,
      a2: { ...relabelled, host: { ...edited.host, isPrepared: false } },
      a3: becoming('agent'),
    },
  };

  it('has all kinds of changes in their safe order, and can be saved', () => {
    expect(stepsOf(everything)).toEqual([
      'remove-dead s3',
      'remove-to-reinstall a3',
      'prepare a2',
      'join-servers s4',
      'join-agents a3',
      'relabel a2',
      'restart-servers s1',
      'restart-agents a2',
      'remove-agents a1',
      'remove-servers s2',
      'join-former-servers s2',
      'relabel-former-servers s2',
    ]);
    expect(nodeChangeSchema.array().parse(changesOf(everything))).toEqual(changesOf(everything));
  });

  it('is the order in which the phases run', () => {
    const changes = changesOf(everything);
    const desired = { ...inputOf(everything), changes, bundle: null, targets: new Map() };
    const phases = install.phases.filter(({ id }) => /^(remove|join|restart)-|label/.test(id));
    // Planning these phases uses nothing else.
    const steps = phases.flatMap((phase) => phase.plan(desired as never).flat());
    expect(steps.map(({ nodeId }) => nodeId)).toEqual(
      changes.filter(({ action }) => action !== 'prepare').map(({ nodeId }) => nodeId),
    );
  });
});

describe('the details of a change', () => {
  it.each<[string, NodeSample, readonly string[]]>([
    ['name the setting', edited, ['tlsSans: a → b']],
    ['hide a secret', differing('password', 'secret'), ['password: changed (values are not shown)']],
    [
      'name the workloads of a drain',
      { ...leaving, drain: { workloads: ['Deployment shop/web: 2 pods'] } },
      ['evict Deployment shop/web: 2 pods'],
    ],
    [
      'say that a dead host must be wiped',
      dead,
      ['the host is down, and must be wiped before it can rejoin'],
    ],
    [
      'say that the old node of a rebuilt host is removed',
      rebuilt,
      ['the host was rebuilt, so its old node is removed first'],
    ],
  ])('%s', (_, a1, details) => {
    expect(changesOf({ nodes: { a1 } })).toMatchObject([{ details }]);
  });

  it('of a requested restart name the start that must end', () => {
    expect(changesOf({ restart: true, limit: ['a1'] })).toMatchObject([{ invocationId: 'start-a1' }]);
  });
});

describe('a node that joins again keeps the labels and taints that were set by hand', () => {
  const api = {
    labels: {
      team: 'x',
      zone: 'a',
      old: 'y',
      'kubernetes.io/hostname': 'a1',
      'node-role.kubernetes.io/etcd': 'true',
    },
    taints: [gpu, { key: 'node.kubernetes.io/unreachable', value: '', effect: 'NoExecute' }],
  };
  const host = { managed: { labels: { zone: 'a', old: 'y' }, taints: [] } };
  const node = { labels: { zone: 'b' } };

  it.each<[string, NodeSample]>([
    ['after its host was rebuilt', { node, api, host: { ...host, ...rebuilt.host } }],
    ['with another role', { node: { ...node, reassignment: 'server' }, api, host }],
  ])('%s, but not those that the site file has changed or deleted', (_, a1) => {
    expect(changesOf({ nodes: { a1 } }).at(-1)?.patch).toEqual({
      labels: { team: 'x' },
      taints: { 'gpu:NoSchedule': true },
    });
  });
});

describe('the quorum in a plan', () => {
  it('is noted after each change to a server', () => {
    const changes = changesOf({ nodes: { s1: leaving, s3: dead, s4: added, s5: added, a1: edited } });
    expect(
      changes.map(({ hostname, etcd }) => [hostname, etcd?.healthy, etcd?.voters].join(' ').trim()),
    ).toEqual(['s3 2 2', 's4 3 3', 's5 4 4', 'a1', 's1 3 3']);
  });

  it.each<[string, Sample, readonly string[]]>([
    ['allows shrinking three servers to one', { nodes: { s2: leaving, s3: leaving } }, []],
    ['allows removing a dead server and a healthy one', { nodes: { s2: leaving, s3: dead } }, []],
    [
      'allows a restart once a stopped server is started again',
      { nodes: { s1: edited, s2: { host: { isUnitActive: false }, member: 'unhealthy' } } },
      [],
    ],
    [
      'allows rebuilding two servers of five',
      { names: 's1 s2 s3 s4 s5', nodes: { s1: rebuilt, s4: rebuilt } },
      [],
    ],
    [
      'allows a new server once a stopped one is started again',
      {
        names: 's1 s2 s3 s4',
        nodes: { s2: added, s4: { host: { isUnitActive: false }, member: 'unhealthy' } },
      },
      [],
    ],
    ['refuses a new server while a dead one stays', { nodes: { s3: down, s4: added } }, ['s4']],
    ['refuses removing the last server', { nodes: { s1: leaving, s2: leaving, s3: leaving } }, ['s3']],
    [
      'refuses reinstalling the only server',
      { names: 's1', nodes: { s1: becoming('server') } },
      ['s1', 's1'],
    ],
    ['refuses removing a dead server of two', { names: 's1 s2', nodes: { s2: dead } }, ['s2']],
    [
      'refuses a removal while a server outside the limit is down',
      { nodes: { s2: down, s3: leaving }, limit: ['s3'] },
      ['s3'],
    ],
    ['refuses a removal while a server that stays is down', { nodes: { s2: down, s3: leaving } }, ['s3']],
    ['refuses a restart while a server that stays is down', { nodes: { s2: down, s3: edited } }, ['s3']],
  ])('%s', (_, sample, names) => {
    expect(planChanges(inputOf(sample)).unsafe.map(({ change }) => change.hostname)).toEqual(names);
  });
});

it('only enables a running service that is disabled', () => {
  const facts = factsWith('v1.20.2+rke2r1', false);
  const units = [{ name: 'rke2-agent', active: 'active', enabled: 'disabled' }];
  const installed = facts.installed.map((each) => ({ ...each, units }));
  expect(changesOf({ nodes: { a1: { host: { facts: { ...facts, installed } } } } })).toMatchObject([
    { action: 'prepare', hostname: 'a1', details: [expect.stringContaining('enable rke2-agent')] },
  ]);
});

it('saves the volumes whose replicas a removal moves', () => {
  const changes = changesOf({
    nodes: { a1: { ...leaving, drain: { moves: [{ volume: 'db', line: '' }] } } },
  });
  expect(nodeChangeSchema.parse(changes.find(isRemoval)).movedVolumes).toEqual(['db']);
});
