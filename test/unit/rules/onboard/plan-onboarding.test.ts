import { describe, expect, it } from 'vitest';
import type { ClusterHealth, HealthPart } from '../../../../src/shared/model/cluster-health.ts';
import { mergeProfiles } from '../../../../src/shared/model/profile.ts';
import { planChanges } from '../../../../src/shared/rules/converge/plan-changes.ts';
import { checkCluster } from '../../../../src/shared/rules/onboard/check-cluster.ts';
import { incompleteDaemonSets, stoppedParts } from '../../../../src/shared/rules/onboard/compare-health.ts';
import {
  checkOtherChanges,
  isNewJoin,
  selectNodes,
} from '../../../../src/shared/rules/onboard/plan-onboarding.ts';
import { added, becoming, edited, inputOf, leaving, rebuilt, type Sample } from '../converge/samples.ts';

describe('the nodes to onboard', () => {
  it.each<[string, Sample, readonly string[]]>([
    ['are the new ones', { nodes: { a3: added, s4: added, a1: edited } }, ['a3', 's4']],
    ['are the new ones within the limit', { nodes: { a3: added, a4: added }, limit: ['a1', 'a4'] }, ['a4']],
    ['are members if the limit names only those', { nodes: { a3: added }, limit: ['a1'] }, ['a1']],
  ])('%s', (_, sample, names) => expect(selectNodes(inputOf(sample))).toEqual(names));

  it.each<[string, Sample]>([
    ['has no new nodes', { nodes: { a1: rebuilt } }],
    ['already has a node a3', { nodes: { a3: added }, actual: { registered: ['s1', 'a3'] } }],
    ['cannot be the initial server', { nodes: { s1: added } }],
  ])('are refused: %s', (message, sample) => expect(() => selectNodes(inputOf(sample))).toThrow(message));

  it('never include a member, whose changes are only reported', () => {
    const input = inputOf({
      nodes: { s2: edited, s3: becoming('agent'), a1: leaving, a2: rebuilt, a3: added },
    });
    const joins = planChanges(input).changes.filter((change) => isNewJoin(change, input));
    expect(joins.map(({ hostname }) => hostname)).toEqual(['a3']);
    const reported = checkOtherChanges({ ...input, limit: ['a3'] }).map(({ subject }) => subject.name);
    expect(new Set(reported)).toEqual(new Set(['s2', 's3', 'a1', 'a2']));
  });
});

const part = (kind: string, name: string, ready = 1, desired = 1): HealthPart => ({
  kind,
  name,
  ready,
  desired,
});

describe('pre-validation', () => {
  const nodes = (...names: string[]) => names.map((name) => part('Node', name));
  const summary = (parts: HealthPart[], sample: Sample = {}, skipped: string[] = [], requested = 0) => {
    const resources = (cpuMillis: number) => ({ cpuMillis, memoryBytes: 0, pods: 0 });
    const value = { requested: resources(requested), allocatable: resources(100) };
    const health: ClusterHealth = { readAt: '', parts, capacity: { status: 'read', value } };
    return checkCluster(inputOf({ names: 's1 a1', ...sample }), health, skipped).map(
      ({ rule, severity }) => `${rule} ${severity}`,
    );
  };
  const notReady = [...nodes('s1'), part('Node', 'a1', 0)];

  it('blocks for a member that is NotReady, missing, or unhealthy in etcd', () => {
    expect(summary(notReady)).toEqual(['F402 block']);
    expect(summary(nodes('s1'))).toEqual(['F402 block']);
    expect(summary(nodes('s1', 'a1'), { nodes: { s1: { member: 'unhealthy' } } })).toEqual(['F402 block']);
  });

  it('accepts a skipped host, and a new node that is still starting', () => {
    expect(summary(notReady, {}, ['a1'])).toEqual(['F402 warn']);
    expect(summary(notReady, { limit: ['a1'] })).toEqual([]);
  });

  it.each([
    ['kube-system/coredns', 'F403 block'],
    ['kube-system/rke2-coredns-rke2-coredns', 'F403 block'],
    ['calico-system/calico-node', 'F403 block'],
    ['kube-system/rke2-coredns-rke2-coredns-autoscaler', 'F403 warn'],
    ['shop/web', 'F403 warn'],
  ])('reports %s without pods as %s', (name, expected) =>
    expect(summary([...nodes('s1', 'a1'), part('Deployment', name, 0)])).toEqual([expected]),
  );

  it('warns about a cluster that is almost full', () =>
    expect(summary(nodes('s1', 'a1'), {}, [], 95)).toEqual(['F404 warn']));
});

describe('comparing health', () => {
  const web = (ready: number, desired: number) => part('Deployment', 'a/web', ready, desired);
  const agent = (ready: number, desired: number) => part('DaemonSet', 'a/agent', ready, desired);

  it.each<[string, HealthPart, HealthPart[], number]>([
    ['a workload that lost a pod has stopped', web(2, 2), [web(1, 2)], 1],
    ['a node that is gone has stopped', part('Node', 'a1'), [], 1],
    ['a workload that lost its last working pod has stopped', web(1, 2), [web(0, 2)], 1],
    ['a workload that is as broken as before has not', web(1, 2), [web(1, 2)], 0],
    ['a workload that was scaled down has not', web(2, 2), [web(1, 1)], 0],
    ['a workload that was deleted has not', web(2, 2), [], 0],
    ['a DaemonSet that is starting on the new node has not', agent(2, 2), [agent(2, 3)], 0],
  ])('%s', (_, before, parts, stopped) =>
    expect(stoppedParts({ parts: [before] }, { parts })).toHaveLength(stopped),
  );

  it('waits for DaemonSets that are missing on more nodes than before', () => {
    expect(incompleteDaemonSets({ parts: [agent(1, 2)] }, { parts: [agent(1, 3)] })).toHaveLength(1);
    expect(incompleteDaemonSets({ parts: [agent(2, 2)] }, { parts: [agent(2, 3)] })).toHaveLength(1);
    expect(incompleteDaemonSets({ parts: [agent(1, 2)] }, { parts: [agent(2, 3)] })).toEqual([]);
  });
});

it('a field in the site file overrides only that field of the learned profile', () => {
  const learned = { security: { rbac: true, podSecurity: true }, network: { dns: true } };
  expect(mergeProfiles(learned, { security: { rbac: false } })).toEqual({
    security: { rbac: false, podSecurity: true },
    network: { dns: true },
  });
});
