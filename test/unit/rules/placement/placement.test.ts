import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { clusterIdSchema, nodeIdSchema, siteIdSchema } from '../../../../src/shared/model/ids.ts';
import type { NodeRole } from '../../../../src/shared/model/node.ts';
import {
  changedPlacements,
  eligibleHosts,
  joinOrder,
  moveHosts,
  type PlacedHost,
  placedHosts,
  savedPlacement,
  unassigned,
  withInitial,
} from '../../../../src/shared/rules/placement/placement.ts';
import { cluster, host, hosts, ids, savedHosts } from './samples.ts';

const names = (list: readonly PlacedHost[]) => list.map(({ node }) => node.hostname);

describe('eligibleHosts', () => {
  it('lists the nodes of the cluster and the spare hosts of the site, by hostname', () => {
    const others = [
      host('x1', 'agent', { clusterId: clusterIdSchema.parse('other') }),
      host('far', null, { siteId: siteIdSchema.parse('elsewhere') }),
    ];
    const all = [...hosts({ servers: 1, agents: 1, spare: 1 }), ...others];
    expect(eligibleHosts(all, cluster()).map(({ hostname }) => hostname)).toEqual(['a1', 'h1', 's1']);
  });

  it('includes a removed host unless another host has its name', () => {
    const gone = host('a1', 'agent', { status: 'removed' });
    expect(savedPlacement(gone, cluster().id)).toEqual(unassigned);
    expect(eligibleHosts([gone], cluster())).toEqual([gone]);
    const older = host('a1', 'agent', { status: 'removed', id: nodeIdSchema.parse('a1-older') });
    expect(eligibleHosts([older, gone], cluster())).toEqual([gone]);
    const back = host('a1', null, { id: nodeIdSchema.parse('a1-new') });
    expect(eligibleHosts([gone, back], cluster())).toEqual([back]);
  });
});

describe('moving', () => {
  it('sets the role, and clears the initial flag of a server that becomes an agent', () => {
    const before = savedHosts(hosts({ servers: 2, spare: 1 }));
    const after = moveHosts(before, ids('s1', 'h1'), 'agent');
    expect(changedPlacements(after)).toEqual(
      new Map([
        ['h1', { role: 'agent', isInitial: false }],
        ['s1', { role: 'agent', isInitial: false }],
      ]),
    );
  });

  it('does not change hosts that already have the role', () => {
    const before = savedHosts(hosts({ servers: 2 }));
    expect(moveHosts(before, ids('s1', 's2'), 'server')).toEqual(before);
  });

  it('has no changes after moving a host out and back', () => {
    const before = savedHosts(hosts({ servers: 1, agents: 1 }));
    expect(changedPlacements(moveHosts(moveHosts(before, ids('a1'), null), ids('a1'), 'agent'))).toEqual(
      new Map(),
    );
  });

  it('makes exactly one server the initial server, never an agent', () => {
    const before = savedHosts(hosts({ servers: 3, agents: 1 }));
    const initial = (list: readonly PlacedHost[]) => names(list.filter(({ desired }) => desired.isInitial));
    expect(initial(withInitial(before, nodeIdSchema.parse('s3')))).toEqual(['s3']);
    expect(initial(withInitial(before, nodeIdSchema.parse('a1')))).toEqual([]);
  });

  it('keeps at most one initial server and no initial agent after any sequence of moves', () => {
    const all = hosts({ servers: 3, agents: 2, spare: 2 });
    const step = fc.record({
      names: fc.subarray(all.map(({ hostname }) => hostname)),
      role: fc.constantFrom<(NodeRole | null | 'initial')[]>('server', 'agent', null, 'initial'),
    });
    fc.assert(
      fc.property(fc.array(step, { maxLength: 12 }), (steps) => {
        let now = savedHosts(all);
        for (const { names: chosen, role } of steps) {
          const [first = 's1'] = chosen;
          now =
            role === 'initial'
              ? withInitial(now, nodeIdSchema.parse(first))
              : moveHosts(now, ids(...chosen), role);
        }
        const initial = now.filter(({ desired }) => desired.isInitial);
        expect(initial.length).toBeLessThanOrEqual(1);
        expect(initial.every(({ desired }) => desired.role === 'server')).toBe(true);
        expect(placedHosts(all, cluster(), changedPlacements(now))).toEqual(now);
      }),
    );
  });
});

describe('joinOrder', () => {
  it('puts the initial server first, then the other servers, then the agents', () => {
    const before = savedHosts(hosts({ servers: 3, agents: 2 }));
    const { servers, agents } = joinOrder(withInitial(before, nodeIdSchema.parse('s2')));
    expect(names(servers)).toEqual(['s2', 's1', 's3']);
    expect(names(agents)).toEqual(['a1', 'a2']);
  });
});
