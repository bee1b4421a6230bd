import { describe, expect, it } from 'vitest';
import { nodeIdSchema } from '../../../../src/shared/model/ids.ts';
import { type NodeStatus, nodeStatusSchema } from '../../../../src/shared/model/node.ts';
import { moveHosts, type PlacedHost, withInitial } from '../../../../src/shared/rules/placement/placement.ts';
import { moveRefusal, saveRefusal } from '../../../../src/shared/rules/placement/refusal.ts';
import { cluster, host, hosts, ids, savedHosts } from './samples.ts';

const refused = (before: readonly PlacedHost[], after: readonly PlacedHost[], of = cluster()) =>
  moveRefusal(of, { before, after })?.message ?? null;

describe('moveRefusal', () => {
  const free: readonly NodeStatus[] = ['pending', 'removed'];
  it.each(nodeStatusSchema.options)(
    'allows moving a host that is %s only if nothing is installed on it',
    (status) => {
      const before = savedHosts([host('s1', 'server', { isInitial: true }), host('a1', 'agent', { status })]);
      const after = moveHosts(before, ids('a1'), 'server');
      expect(refused(before, after) === null).toBe(free.includes(status));
    },
  );

  it('explains that an installed node cannot be moved before the cluster is bootstrapped', () => {
    const before = savedHosts([host('a1', 'agent', { status: 'active' })]);
    const after = moveHosts(before, ids('a1'), null);
    expect(moveRefusal(cluster(), { before, after })).toEqual({
      message: 'a1 is an agent of edge (status: active).',
      why: 'Installed nodes cannot move before the initial server has created the cluster.',
      fix: 'Keep its current role. To move it, first resume the run or roll it back.',
    });
  });

  it('refuses to change the initial server while it bootstraps the cluster', () => {
    const before = savedHosts([
      host('s1', 'server', { isInitial: true, status: 'active' }),
      host('s2', 'server'),
    ]);
    const after = withInitial(before, nodeIdSchema.parse('s2'));
    expect(refused(before, after)).toBe('s1 is the initial server of edge (status: active).');
    const pending = savedHosts(hosts({ servers: 2 }));
    expect(refused(pending, withInitial(pending, nodeIdSchema.parse('s2')))).toBeNull();
  });

  it('refuses during a run, and in an adopted cluster', () => {
    const before = savedHosts(hosts({ servers: 1, spare: 1 }));
    const after = moveHosts(before, ids('h1'), 'agent');
    expect(refused(before, after)).toBeNull();
    expect(refused(before, after, cluster({ busy: true }))).toBe('A run is in progress on edge.');
    expect(refused(before, after, cluster({ origin: 'registered' }))).toBe('edge is read-only.');
  });

  it('refuses two nodes with the same address in any notation', () => {
    const twins = [
      host('s1', 'server', { isInitial: true, internalIp: 'fd00::1' }),
      host('h1', null, { internalIp: 'FD00:0::1' }),
      host('h2', null, { internalIp: '10.9.9.9' }),
    ];
    const before = savedHosts(twins);
    expect(refused(before, moveHosts(before, ids('h1'), 'agent'))).toBe(
      'h1 and s1 have the same address fd00::1.',
    );
    expect(refused(before, moveHosts(before, ids('h2'), 'agent'))).toBeNull();
  });
});

describe('saving', () => {
  it('needs an initial server', () => {
    const all = hosts({ servers: 1, agents: 1, spare: 1 });
    const before = savedHosts(all);
    expect(saveRefusal(cluster(), before)).toBeNull();
    expect(saveRefusal(cluster(), moveHosts(before, ids('s1'), 'agent'))?.message).toBe(
      'edge has no server.',
    );
    const another = moveHosts(moveHosts(before, ids('s1'), 'agent'), ids('h1'), 'server');
    expect(saveRefusal(cluster(), another)).toMatchObject({
      message: 'edge has no initial server.',
      fix: 'Make one server the initial server.',
    });
    expect(saveRefusal(cluster(), withInitial(another, nodeIdSchema.parse('h1')))).toBeNull();
  });

  it('is refused if a moved host was installed after the draft was made', () => {
    const before = savedHosts(hosts({ servers: 1, agents: 1 }));
    const draft = moveHosts(before, ids('a1'), 'server');
    const since = draft.map((one) =>
      one.node.hostname === 'a1' ? { ...one, node: { ...one.node, status: 'active' as const } } : one,
    );
    expect(saveRefusal(cluster(), draft)).toBeNull();
    expect(saveRefusal(cluster(), since)?.message).toBe('a1 is an agent of edge (status: active).');
  });
});
