import { describe, expect, it } from 'vitest';
import type { NodeRole } from '../../../../src/shared/model/node.ts';
import { dropOutcome, hostStatements } from '../../../../src/shared/rules/placement/drop-outcome.ts';
import type { PlacementNode } from '../../../../src/shared/rules/placement/placement.ts';
import { cluster, GIB, host, hosts, ids, savedHosts } from './samples.ts';

function messages(
  nodes: readonly PlacementNode[],
  names: readonly string[],
  role: NodeRole | null,
  of = cluster(),
) {
  const outcome = dropOutcome(of, savedHosts(nodes, of), { ids: ids(...names), role });
  return outcome.statements.map(({ message, detail }) =>
    detail === null ? message : `${message} ${detail}`,
  );
}

describe('dropOutcome', () => {
  it('warns that a fourth server adds no fault tolerance', () => {
    expect(messages(hosts({ servers: 3, spare: 1 }), ['h1'], 'server')).toEqual([
      '4 servers tolerate 1 failure, the same as 3 servers. 5 servers tolerate 2 failures.',
    ]);
  });

  it('shows the fault tolerance that two more servers add', () => {
    expect(messages(hosts({ servers: 1, spare: 2 }), ['h1', 'h2'], 'server')).toEqual([
      '3 servers tolerate 1 failure.',
    ]);
  });

  it('warns about lost fault tolerance when a server becomes an agent', () => {
    expect(messages(hosts({ servers: 3, agents: 1 }), ['s2'], 'agent')).toEqual([
      '2 servers tolerate no failures, the same as 1 server. 3 servers tolerate 1 failure.',
      'edge will have 2 agents.',
    ]);
  });

  it('warns when the initial server is removed', () => {
    expect(messages(hosts({ servers: 2 }), ['s1'], null)).toEqual([
      '1 server tolerates no failures. 3 servers tolerate 1 failure.',
      's1 will be removed from cluster edge. It stays in the site as a spare host.',
      's1 is the initial server. You will need to select another. Make one server the initial server.',
    ]);
  });

  it('warns when no initial server is selected', () => {
    expect(messages(hosts({ servers: 0, spare: 1 }), ['h1'], 'server')).toContain(
      'No initial server is selected yet. Make one server the initial server.',
    );
  });

  it('counts added and removed agents', () => {
    expect(messages(hosts({ servers: 1, spare: 1 }), ['h1'], 'agent')).toEqual(['edge will have 1 agent.']);
    expect(messages(hosts({ servers: 1, agents: 2 }), ['a1', 'a2'], null)).toEqual([
      '2 hosts will be removed from cluster edge. They stay in the site as spare hosts.',
    ]);
  });

  it('names the first two hosts below the minimum and counts the rest', () => {
    const small = { facts: { cpus: 1, memoryBytes: GIB, architecture: 'amd64' } };
    const all = [
      ...hosts({ servers: 1 }),
      ...['p1', 'p2', 'p3'].map((name) => host(name, null, small)),
      host('p4', null, { facts: null }),
    ];
    expect(messages(all, ['p1'], 'agent')).toEqual([
      'edge will have 1 agent.',
      'p1 has 1 CPU, but RKE2 requires 2 per agent.',
    ]);
    expect(messages(all, ['p1', 'p2', 'p3', 'p4'], 'agent')).toEqual([
      'edge will have 4 agents.',
      'p1 has 1 CPU, but RKE2 requires 2 per agent.',
      'p2 has 1 CPU, but RKE2 requires 2 per agent.',
      '1 more host does not meet the requirements.',
      'p4 has not been checked yet. Preflight will check it.',
    ]);
  });

  it('reports nothing if no host would move', () => {
    const outcome = dropOutcome(cluster(), savedHosts(hosts({ servers: 1 })), {
      ids: ids('s1'),
      role: 'server',
    });
    expect(outcome).toMatchObject({ refusal: null, moving: 0, statements: [], servers: 1 });
  });

  it('returns the refusal together with the preview', () => {
    const all = [host('s1', 'server', { isInitial: true, status: 'active' }), host('h1', null)];
    const outcome = dropOutcome(cluster(), savedHosts(all), { ids: ids('s1', 'h1'), role: 'agent' });
    expect(outcome.refusal?.message).toBe('s1 is a server of edge (status: active).');
    expect(outcome.moving).toBe(2);
  });
});

describe('hostStatements', () => {
  const of = (
    role: NodeRole | null,
    facts: PlacementNode['facts'],
    distribution: 'rke2' | 'k3s' = 'rke2',
  ) => {
    const [one] = savedHosts([host('pi', role, { facts })]);
    if (one === undefined) throw new Error('no host');
    return hostStatements(cluster({ distribution }), one).map(
      ({ severity, message }) => `${severity}: ${message}`,
    );
  };

  it.each([
    [null, { cpus: 1, memoryBytes: 1, architecture: 'riscv64' }, []],
    ['agent', null, []],
    ['agent', { cpus: 2, memoryBytes: 4 * GIB, architecture: 'arm64' }, []],
    [
      'agent',
      { cpus: 2, memoryBytes: GIB, architecture: 'amd64' },
      ['warn: pi has 1 GiB of memory, but RKE2 requires 4 GiB per agent.'],
    ],
    [
      'server',
      { cpus: 4, memoryBytes: 8 * GIB, architecture: 'armhf' },
      ['block: pi is armhf, which RKE2 does not support.'],
    ],
  ] as const)('as %s with %j: %j', (role, facts, expected) => {
    expect(of(role, facts)).toEqual(expected);
  });

  it('uses the minimums of the distribution', () => {
    const facts = { cpus: 1, memoryBytes: GIB, architecture: 'armhf' };
    expect(of('agent', facts, 'k3s')).toEqual([]);
    expect(of('server', facts, 'k3s')).toEqual([
      'warn: pi has 1 CPU, but K3s requires 2 per server.',
      'warn: pi has 1 GiB of memory, but K3s requires 2 GiB per server.',
    ]);
  });
});
