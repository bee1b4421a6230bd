import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Template } from '../../../../src/shared/model/cluster.ts';
import type { PlacedHost } from '../../../../src/shared/rules/placement/placement.ts';
import { clusterRefusal, saveRefusal } from '../../../../src/shared/rules/placement/refusal.ts';
import {
  applyTemplate,
  builtInTemplates,
  templateOf,
} from '../../../../src/shared/rules/placement/template.ts';
import { cluster, GIB, host, hosts, savedHosts } from './samples.ts';

const names = (placed: readonly PlacedHost[] | null, role: string | null) =>
  (placed ?? []).filter(({ desired }) => desired.role === role).map(({ node }) => node.hostname);
const three: Template = { name: 't', servers: 3, agents: null };

describe('applyTemplate', () => {
  it('picks servers with enough resources in natural name order, and makes the rest agents', () => {
    const small = { cpus: 1, memoryBytes: GIB, architecture: 'amd64' };
    const spare = ['n10', 'n2', 'n1', 'n3'].map((name) => host(name, null));
    const { hosts: placed } = applyTemplate(
      cluster(),
      savedHosts([...spare, host('n0', null, { facts: small })]),
      three,
    );
    expect(names(placed, 'server')).toEqual(['n1', 'n2', 'n3']);
    expect(names(placed, 'agent')).toEqual(['n0', 'n10']);
    expect(placed?.find(({ desired }) => desired.isInitial)?.node.hostname).toBe('n1');
  });

  it('keeps the servers and the initial server of the draft', () => {
    const { hosts: placed } = applyTemplate(cluster(), savedHosts(hosts({ servers: 1, agents: 4 })), three);
    expect(names(placed, 'server')).toContain('s1');
    expect(placed?.find(({ desired }) => desired.isInitial)?.node.hostname).toBe('s1');
  });

  it('counts installed nodes and never moves them', () => {
    const nodes = hosts({ servers: 2, agents: 3 }).map((node) => ({ ...node, status: 'active' as const }));
    const { hosts: placed } = applyTemplate(
      cluster(),
      savedHosts([...nodes, ...hosts({ servers: 0, spare: 2 })]),
      three,
    );
    expect(names(placed, 'server')).toEqual(['h1', 's1', 's2']);
    expect(names(placed, 'agent')).toEqual(['a1', 'a2', 'a3', 'h2']);
  });

  it('skips jump hosts and unsupported architectures', () => {
    const gate = host('gate', null);
    const foreign = host('odd', null, { facts: { cpus: 8, memoryBytes: 32 * GIB, architecture: 's390x' } });
    const behind = host('n1', null, { jumpHostId: gate.id });
    const { hosts: placed } = applyTemplate(cluster(), savedHosts([gate, foreign, behind]), {
      ...three,
      servers: 1,
    });
    expect(names(placed, 'server')).toEqual(['n1']);
    expect(names(placed, null)).toEqual(['gate', 'odd']);
  });

  it('refuses if there are too few hosts', () => {
    const { hosts: placed, refusal } = applyTemplate(
      cluster(),
      savedHosts(hosts({ servers: 0, spare: 2 })),
      three,
    );
    expect(placed).toBeNull();
    expect(refusal?.message).toBe('The template needs 3 servers, but edge has 2 suitable hosts.');
  });

  it('is idempotent and gives a draft that can be saved, for any hosts', () => {
    const shape = fc.record({
      servers: fc.integer({ min: 0, max: 4 }),
      agents: fc.integer({ min: 0, max: 6 }),
      spare: fc.integer({ min: 0, max: 6 }),
      active: fc.boolean(),
    });
    fc.assert(
      fc.property(shape, fc.constantFrom(...builtInTemplates), ({ active, ...counts }, template) => {
        const nodes = hosts(counts).map((node) =>
          active && node.role !== null ? { ...node, status: 'active' as const } : node,
        );
        const before = savedHosts(nodes);
        const { hosts: placed } = applyTemplate(cluster(), before, template);
        if (placed === null) return;
        expect(saveRefusal(cluster(), placed)).toBeNull();
        expect(applyTemplate(cluster(), placed, template).hosts).toEqual(placed);
        expect(names(placed, 'server').length).toBeGreaterThanOrEqual(template.servers);
      }),
      { numRuns: 100 },
    );
  });

  it('gives a draft that can be saved as a template', () => {
    const { hosts: placed } = applyTemplate(cluster(), savedHosts(hosts({ servers: 0, spare: 7 })), three);
    expect(templateOf(placed ?? [], 'mast')).toEqual({ name: 'mast', servers: 3, agents: 4 });
    expect(clusterRefusal(cluster())).toBeNull();
  });
});
