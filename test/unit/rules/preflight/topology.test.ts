import { describe, expect, it } from 'vitest';
import type { Cluster } from '../../../../src/shared/model/cluster.ts';
import type { Node } from '../../../../src/shared/model/node.ts';
import { checkTopology } from '../../../support/check-topology.ts';
import { sampleNode } from '../../../support/site-samples.ts';
import { goodCluster } from './samples.ts';

function problems(cluster: Cluster, nodes: readonly Node[]): readonly string[] {
  return checkTopology(cluster, nodes)
    .filter(({ severity }) => severity !== 'ok')
    .map(({ rule, severity, subject, fact }) => `${rule} ${severity} ${subject.name}: ${fact}`);
}

/** The first server is the initial one. */
function servers(count: number): Node[] {
  return Array.from({ length: count }, (_, index) =>
    sampleNode(`server-${index + 1}`, `192.168.7.${index + 1}`, { isInitial: index === 0 }),
  );
}

describe('topology rules', () => {
  it.each([1, 3, 5, 7])('accepts %i servers', (count) => {
    expect(problems(goodCluster(), servers(count))).toEqual([]);
  });

  it.each([
    [2, 'F202 warn lab: 2 servers tolerate no failures, the same as 1; use 1 or 3'],
    [4, 'F202 warn lab: 4 servers tolerate 1 failure, the same as 3; use 3 or 5'],
    [9, 'F202 warn lab: 9 servers slow etcd down unnecessarily; 7 already tolerate 3 failures'],
  ])('warns about %i servers', (count, expected) => {
    expect(problems(goodCluster(), servers(count))).toEqual([expected]);
  });

  it('requires exactly one initial server', () => {
    const none = servers(3).map((node) => ({ ...node, isInitial: false }));
    const all = servers(3).map((node) => ({ ...node, isInitial: true }));
    expect(problems(goodCluster(), none)).toEqual([
      'F201 block lab: no server is marked as the initial server',
    ]);
    expect(problems(goodCluster(), all)).toEqual([
      'F201 block lab: 3 servers are marked as the initial server: server-1, server-2, server-3',
    ]);
  });

  it('requires unique names and addresses', () => {
    const [first, second, third] = servers(3);
    if (first === undefined || second === undefined || third === undefined) throw new Error('three servers');
    const twins = [first, { ...second, hostname: 'SERVER-1' }, { ...third, internalIp: first.internalIp }];
    expect(problems(goodCluster(), twins)).toEqual([
      'F203 block lab: two nodes are named server-1',
      'F204 block lab: server-1 and server-3 have the same address 192.168.7.1',
      'F205 block SERVER-1: "SERVER-1" is not a valid node name: it contains uppercase letters',
    ]);
  });

  it.each([
    [
      'pods and services',
      { clusterCidr: '10.0.0.0/8' },
      ['F206 block lab: 10.0.0.0/8 and 10.43.0.0/16 overlap'],
    ],
    [
      'nodes in the pod network',
      { clusterCidr: '192.168.0.0/16' },
      ['F206 block lab: server-1 (192.168.7.1) is inside clusterCidr 192.168.0.0/16'],
    ],
    ['dual stack', { clusterCidr: '10.42.0.0/16,fd42::/56', serviceCidr: '10.43.0.0/16,fd43::/112' }, []],
    [
      'the DNS address elsewhere',
      { clusterDns: '10.44.0.10' },
      ['F207 block lab: clusterDns 10.44.0.10 is not in serviceCidr 10.43.0.0/16'],
    ],
    [
      'a pod network that is too small',
      { clusterCidr: '10.42.0.0/25' },
      ['F213 block lab: clusterCidr 10.42.0.0/25 has room for 0 of 1 nodes (one /24 each)'],
    ],
    [
      'a small pod network with smaller subnets',
      {
        clusterCidr: '10.42.0.0/24',
        variables: { 'kube-controller-manager-arg': 'node-cidr-mask-size=27' },
      },
      [],
    ],
    [
      'a moved service network',
      { serviceCidr: '10.99.0.0/16' },
      ['F207 block lab: clusterDns 10.43.0.10 is not in serviceCidr 10.99.0.0/16'],
    ],
    [
      "another product's version",
      { version: 'v1.36.4+k3s1' },
      ['F209 block lab: version v1.36.4+k3s1 is not valid: it is a version of K3s, not RKE2'],
    ],
    [
      'no such pod network',
      { distribution: 'k3s', version: 'v1.36.4+k3s1' },
      ['F209 block lab: K3s does not support the CNI canal'],
    ],
  ] as const)('%s', (_what, changes, expected) => {
    expect(problems(goodCluster(changes), servers(1))).toEqual(expected);
  });

  it('warns if several servers have no apiAddress', () => {
    const cluster = goodCluster({ apiAddress: null });
    expect(problems(cluster, servers(1))).toEqual([]);
    expect(problems(cluster, servers(3))).toEqual([
      'F208 warn lab: apiAddress is not set, so nodes join through the initial server',
    ]);
  });

  it('blocks labels that keep the kubelet from starting', () => {
    const labels = { disk: 'nvme', 'node-role.kubernetes.io/worker': 'true' };
    const nodes = [...servers(1), sampleNode('agent-1', '192.168.7.9', { labels })];
    expect(problems(goodCluster(), nodes)).toEqual([
      'F210 block agent-1: these labels are reserved: node-role.kubernetes.io/worker',
    ]);
  });
});
