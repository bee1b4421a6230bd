import { describe, expect, it } from 'vitest';
import {
  duplicateAddresses,
  duplicateHostnames,
  findDuplicates,
  initialServerProblem,
  invalidNames,
  type TopologyNode,
  topologyOf,
} from '../../../../src/shared/rules/cluster/topology.ts';

function server(hostname: string, internalIp: string, isInitial = false): TopologyNode {
  return { hostname, internalIp, role: 'server', isInitial };
}

function agent(hostname: string, internalIp: string, isInitial = false): TopologyNode {
  return { hostname, internalIp, role: 'agent', isInitial };
}

const good = [server('s1', '10.0.0.1', true), server('s2', '10.0.0.2'), agent('a1', '10.0.0.3')];

describe('topologyOf', () => {
  it('groups nodes by role', () => {
    const { servers, agents, initial } = topologyOf(good);
    expect([servers.length, agents.length, initial.length]).toEqual([2, 1, 1]);
  });

  it('omits hosts without a role', () => {
    const spare = { hostname: 'spare', internalIp: '10.0.0.9', role: null, isInitial: false };
    expect(topologyOf([spare])).toEqual({ servers: [], agents: [], initial: [] });
  });
});

describe('initialServerProblem', () => {
  it.each([
    ['a good cluster', good, null],
    ['a single server', [server('s1', '10.0.0.1', true)], null],
    ['nothing', [], 'the cluster has no server'],
    ['agents only', [agent('a1', '10.0.0.1')], 'the cluster has no server'],
    [
      'none chosen',
      [server('s1', '10.0.0.1'), server('s2', '10.0.0.2')],
      'no server is marked as the initial server',
    ],
    [
      'two chosen',
      [server('s1', '10.0.0.1', true), server('s2', '10.0.0.2', true)],
      '2 servers are marked as the initial server: s1, s2',
    ],
    [
      'an agent chosen',
      [server('s1', '10.0.0.1'), agent('a1', '10.0.0.2', true)],
      'a1 is marked as the initial server, but is not a server',
    ],
  ] as const)('%s', (_what, nodes, problem) => {
    expect(initialServerProblem(nodes)).toBe(problem);
  });

  it('ignores the order of nodes', () => {
    expect(initialServerProblem([...good].reverse())).toBeNull();
  });
});

describe('duplicates', () => {
  it('finds hostnames that differ only in case', () => {
    expect(duplicateHostnames([server('Node', '10.0.0.1'), server('node', '10.0.0.2')])).toEqual(['node']);
    expect(duplicateHostnames(good)).toEqual([]);
  });

  it('finds the same address in two notations', () => {
    const shared = duplicateAddresses([
      server('a', 'fd00::1'),
      agent('b', 'FD00:0::1'),
      agent('c', 'fd00::2'),
    ]);
    expect([...shared]).toEqual([['fd00::1', ['a', 'b']]]);
  });

  it('ignores invalid addresses', () => {
    expect(duplicateAddresses([server('a', 'x'), server('b', 'x')]).size).toBe(0);
  });

  it('names every item with a duplicate value, and ignores null values', () => {
    const items = [
      { name: 'a', value: '1' },
      { name: 'b', value: '1' },
      { name: 'c', value: null },
      { name: 'd', value: null },
      { name: 'e', value: '1' },
      { name: 'f', value: '2' },
    ];
    const shared = findDuplicates(items, { value: (item) => item.value, name: (item) => item.name });
    expect([...shared]).toEqual([['1', ['a', 'b', 'e']]]);
  });
});

describe('invalidNames', () => {
  it('gives the reason for each invalid name', () => {
    const bad = invalidNames([
      server('Good', '10.0.0.1'),
      server('good', '10.0.0.2'),
      agent('a b', '10.0.0.3'),
    ]);
    expect([...bad.keys()]).toEqual(['Good', 'a b']);
    expect(bad.get('Good')).toBe('it contains uppercase letters');
  });
});
