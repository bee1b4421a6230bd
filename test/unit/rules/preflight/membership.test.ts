import { describe, expect, it } from 'vitest';
import type { ClusterData, HostFacts } from '../../../../src/shared/model/facts.ts';
import { judgeNewCluster } from '../../../../src/shared/rules/preflight/membership.ts';
import { complaints, findingsOf, goodCluster, goodHost, goodInput } from './world.ts';

const first = 'a'.repeat(64);
const second = 'b'.repeat(64);

const data = (changes: Partial<ClusterData> = {}): ClusterData => ({
  distribution: 'rke2',
  directory: '/var/lib/rancher/rke2',
  clusterId: first,
  hasDatastore: true,
  ...changes,
});

/** Facts of a server of the cluster `first`, running unless said otherwise. */
const server = (clusterId: string | null = first, active = 'active'): Partial<HostFacts> => ({
  clusterData: [data({ clusterId })],
  installed: [
    {
      distribution: 'rke2',
      version: 'v1.36.4+rke2r1',
      paths: ['/usr/local/bin/rke2'],
      units: [{ name: 'rke2-server', active, enabled: 'enabled' }],
    },
  ],
});
const agent: Partial<HostFacts> = { clusterData: [data({ hasDatastore: false })] };

/** Three servers and an agent with these facts, in this order. */
function hosts(facts: readonly Partial<HostFacts>[], installStage: 'none' | 'agents' = 'agents') {
  const cluster = goodCluster({ installStage });
  return goodInput({ cluster, nodes: facts.map((each, at) => goodHost(at + 1, { facts: each })) });
}
const seen = (...of: Parameters<typeof hosts>) =>
  findingsOf(hosts(...of), 'F144').map(({ severity, fact: text }) => `${severity}: ${text}`);

describe('a new cluster while a host is skipped', () => {
  const withSkipped = (facts: readonly Partial<HostFacts>[]) => {
    const input = hosts([...facts, {}]);
    const nodes = input.nodes.map((node, at) => (at === facts.length ? { ...node, facts: null } : node));
    return judgeNewCluster({ ...input, nodes });
  };

  it('is refused, because the host may run it already', () => {
    expect(withSkipped([{}, {}])).toMatchObject({
      rule: 'F147',
      severity: 'block',
      fact: expect.stringMatching(/^\S+ would be created, but \S+ cannot be asked and may run it already$/),
    });
  });

  it('is no question where another host has the data of the cluster, nor where all were asked', () => {
    expect(withSkipped([{}, server()])).toBeNull();
    expect(judgeNewCluster(hosts([{}, {}]))).toBeNull();
  });
});

describe('which cluster the hosts belong to', () => {
  it('does not complain of new hosts, nor of one whole cluster', () => {
    expect(complaints(hosts([{}, {}, {}, {}], 'none'))).toEqual([]);
    expect(seen([server(), server(), server(), agent])).toEqual([]);
  });

  it('does not complain where only other hosts are new', () => {
    expect(seen([server(), {}, server(), {}])).toEqual([]);
  });

  it('warns where the initial server is new and the cluster runs on others', () => {
    expect(seen([{}, server(), server(), agent])).toEqual([
      'warn: server-1 has no cluster data, but the cluster is running on server-2, server-3',
    ]);
  });

  it('blocks where nothing of the cluster runs that the initial server could join', () => {
    expect(seen([{}, server(first, 'failed'), server(first, 'inactive'), agent])).toEqual([
      'block: server-1 has no cluster data, and the cluster is stopped on server-2, server-3',
    ]);
  });

  it.each([
    ['is starting for the first time', 'installing', 'none', {}, []],
    ['failed at its first start', 'failed', 'none', {}, []],
    ['was not installed from here', 'pending', 'none', {}, ['block']],
    ['ran the cluster before', 'failed', 'agents', {}, ['block']],
    ['has an agent', 'installing', 'none', agent, ['block']],
  ] as const)('judges an initial server without a datastore that %s', (...row) => {
    const [, status, stage, other, expected] = row;
    const input = hosts([agent, {}, {}, other], stage);
    const nodes = input.nodes.map((each) =>
      each.node.isInitial ? { ...each, node: { ...each.node, status } } : each,
    );
    expect(findingsOf({ ...input, nodes }, 'F144').map(({ severity }) => severity)).toEqual(expected);
  });

  it('blocks where only agents know the cluster', () => {
    expect(seen([{}, {}, {}, agent])).toEqual([
      'block: agent-4 belongs to a cluster, but no server has its data',
    ]);
  });

  it('blocks where an installed cluster has left no data anywhere', () => {
    expect(seen([{}, {}, {}, {}])).toEqual(['block: lab was installed here, but no server has its data']);
  });

  it('blocks where hosts belong to two clusters, whoever has the initial server', () => {
    expect(seen([server(second), server(), server(), agent])).toEqual([
      'block: the hosts belong to 2 different clusters: server-2, server-3 and agent-4; server-1',
    ]);
  });

  it('takes a server that is still starting, without a certificate, for no second cluster', () => {
    expect(seen([server(null), {}, {}, {}], 'none')).toEqual([]);
  });

  it('looks only at the distribution of the site file; the other one is a leftover', () => {
    const other = { clusterData: [data({ distribution: 'k3s', clusterId: second })] };
    expect(seen([server(), server(), server(), other])).toEqual([]);
  });
});
