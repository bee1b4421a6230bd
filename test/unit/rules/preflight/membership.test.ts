import { describe, expect, it } from 'vitest';
import type { ClusterData, HostFacts } from '../../../../src/shared/model/facts.ts';
import { checkNewCluster } from '../../../../src/shared/rules/preflight/membership.ts';
import { findingsOf, goodCluster, goodHost, goodInput, problems } from './samples.ts';

const first = 'a'.repeat(64);
const second = 'b'.repeat(64);

const data = (changes: Partial<ClusterData> = {}): ClusterData => ({
  distribution: 'rke2',
  directory: '/var/lib/rancher/rke2',
  clusterId: first,
  hasDatastore: true,
  ...changes,
});

/** Facts of a server. By default it is running and belongs to the cluster `first`. */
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
const membershipFacts = (...of: Parameters<typeof hosts>) =>
  findingsOf(hosts(...of), 'F144').map(({ severity, fact: text }) => `${severity}: ${text}`);

describe('a new cluster while a host is skipped', () => {
  const withSkipped = (facts: readonly Partial<HostFacts>[]) => {
    const input = hosts([...facts, {}]);
    const nodes = input.nodes.map((node, at) => (at === facts.length ? { ...node, facts: null } : node));
    return checkNewCluster({ ...input, nodes });
  };

  it('is refused, because the host may already run it', () => {
    expect(withSkipped([{}, {}])).toMatchObject({
      rule: 'F147',
      severity: 'block',
      fact: expect.stringMatching(/^\S+ would be created, but \S+ cannot be checked and may already run it$/),
    });
  });

  it('is allowed if another host has the cluster data, or if all hosts were inspected', () => {
    expect(withSkipped([{}, server()])).toBeNull();
    expect(checkNewCluster(hosts([{}, {}]))).toBeNull();
  });
});

describe('which cluster the hosts belong to', () => {
  it('accepts new hosts, and one complete cluster', () => {
    expect(problems(hosts([{}, {}, {}, {}], 'none'))).toEqual([]);
    expect(membershipFacts([server(), server(), server(), agent])).toEqual([]);
  });

  it('accepts new hosts if the initial server has its data', () => {
    expect(membershipFacts([server(), {}, server(), {}])).toEqual([]);
  });

  it('warns if the initial server is new and the cluster runs on other servers', () => {
    expect(membershipFacts([{}, server(), server(), agent])).toEqual([
      'warn: server-1 has no cluster data, but the cluster is running on server-2, server-3',
    ]);
  });

  it('blocks if the initial server is new and the cluster is stopped', () => {
    expect(membershipFacts([{}, server(first, 'failed'), server(first, 'inactive'), agent])).toEqual([
      'block: server-1 has no cluster data, and the cluster is stopped on server-2, server-3',
    ]);
  });

  it.each([
    ['is starting for the first time', 'installing', 'none', {}, []],
    ['failed at its first start', 'failed', 'none', {}, []],
    ['was not installed from here', 'pending', 'none', {}, ['block']],
    ['ran the cluster before', 'failed', 'agents', {}, ['block']],
    ['has an agent', 'installing', 'none', agent, ['block']],
  ] as const)('checks an initial server without a datastore that %s', (...row) => {
    const [, status, stage, other, expected] = row;
    const input = hosts([agent, {}, {}, other], stage);
    const nodes = input.nodes.map((each) =>
      each.node.isInitial ? { ...each, node: { ...each.node, status } } : each,
    );
    expect(findingsOf({ ...input, nodes }, 'F144').map(({ severity }) => severity)).toEqual(expected);
  });

  it('blocks if only agents have cluster data', () => {
    expect(membershipFacts([{}, {}, {}, agent])).toEqual([
      'block: agent-4 belongs to a cluster, but no server has its data',
    ]);
  });

  it('blocks if no host of an installed cluster has data', () => {
    expect(membershipFacts([{}, {}, {}, {}])).toEqual([
      'block: lab was installed on these hosts, but no server has its data',
    ]);
  });

  it('blocks if the hosts belong to two clusters', () => {
    expect(membershipFacts([server(second), server(), server(), agent])).toEqual([
      'block: the hosts belong to 2 different clusters: server-2, server-3 and agent-4; server-1',
    ]);
  });

  it('does not count a starting server without a certificate as a second cluster', () => {
    expect(membershipFacts([server(null), {}, {}, {}], 'none')).toEqual([]);
  });

  it('ignores cluster data of the other distribution', () => {
    const other = { clusterData: [data({ distribution: 'k3s', clusterId: second })] };
    expect(membershipFacts([server(), server(), server(), other])).toEqual([]);
  });
});
