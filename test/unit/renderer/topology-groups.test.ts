import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import {
  buildCanvas,
  type Canvas,
  type Card,
} from '../../../src/renderer/features/topology/canvas/canvas.ts';
import {
  isFullySelected,
  pickUpAll,
  selectAll,
} from '../../../src/renderer/features/topology/editing/selection.ts';
import { symbolOf } from '../../../src/renderer/features/topology/groups/dots.tsx';
import {
  byBatch,
  commonReason,
  exceptionsIn,
  groupingsOf,
  groupsOf,
  selectedGroup,
} from '../../../src/renderer/features/topology/groups/groups.ts';
import { createTopologyStore, noChanges } from '../../../src/renderer/stores/view/topology-store.ts';
import type { FleetNode } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

/** A canvas whose agents are replaced by `count` generated ones. */
function canvasWith(count: number, change: (index: number) => Partial<FleetNode>): Canvas {
  const fleet = fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);
  const model = fleet.nodes.find(({ role }) => role === 'agent');
  if (model === undefined) throw new Error('no agent');
  const agents = Array.from({ length: count }, (_, index) => ({
    ...model,
    id: nodeIdSchema.parse(`many-${index}`),
    hostname: `many-${index}`,
    internalIp: `10.9.${Math.floor(index / 200)}.${(index % 200) + 1}`,
    status: 'active' as const,
    labels: {},
    ...change(index),
  }));
  const others = fleet.nodes.filter(({ role }) => role !== 'agent');
  const canvas = buildCanvas(
    { ...fleet, nodes: [...others, ...agents] },
    clusterIdSchema.parse('cluster-km7'),
    noChanges,
  );
  if (canvas === null) throw new Error('no canvas');
  return canvas;
}

const names = (cards: readonly Card[]) => cards.map(({ host }) => host.node.hostname);

describe('the symbols in a square', () => {
  it('have different shapes for active, failed, pending, in-progress and draft hosts', () => {
    const statuses = ['active', 'failed', 'pending', 'installing', 'draining'] as const;
    const { zones } = canvasWith(statuses.length, (index) => ({ status: statuses[index] ?? 'active' }));
    const [first] = zones.agent;
    if (first === undefined) throw new Error('no agents');
    expect(zones.agent.map(symbolOf)).toEqual(['dot', 'square', 'ring', 'bar', 'bar']);
    expect(symbolOf({ ...first, kind: 'draft' })).toBe('cross');
  });
});

describe('groups of agents', () => {
  it('follow a label in numeric order, with unlabeled hosts last', () => {
    const { zones } = canvasWith(30, (index) => ({
      labels: index === 0 ? {} : { 'site.example/rack': String((index % 11) + 1) },
    }));
    const groups = groupsOf(zones.agent, 'site.example/rack');
    expect(groups.map(({ name }) => name).slice(0, 3)).toEqual(['rack 1', 'rack 2', 'rack 3']);
    expect(groups.at(-2)?.name).toBe('rack 11');
    expect(groups.at(-1)?.name).toBe('without rack');
    expect(groups.flatMap(({ cards }) => names(cards)).toSorted()).toEqual(names(zones.agent).toSorted());
  });

  it('are batches by name when no label is used', () => {
    const { zones } = canvasWith(200, () => ({}));
    const groups = groupsOf(zones.agent, byBatch);
    expect(groups.map(({ name, cards }) => [name, cards.length])).toEqual([
      ['group 01', 84],
      ['group 02', 84],
      ['group 03', 32],
    ]);
    expect(names(groups[0]?.cards ?? []).at(-1)).toBe('many-83');
  });

  it('are offered for useful labels, racks and zones first', () => {
    const { zones } = canvasWith(300, (index) => ({
      labels: { same: '1', own: String(index), batch: String(index % 2), rack: String(index % 3) },
    }));
    expect(groupingsOf(zones.agent.map(({ host }) => host.node))).toEqual(['rack', 'batch']);
  });

  it('count exceptions, worst first, and report a common error', () => {
    const { zones } = canvasWith(10, (index) => ({
      status: index < 3 ? 'failed' : index === 3 ? 'draining' : 'active',
      installationError: index < 2 ? 'disk full' : index === 2 ? 'no answer' : null,
    }));
    const [group] = groupsOf(zones.agent, byBatch);
    if (group === undefined) throw new Error('no group');
    expect(group.exceptions).toEqual([
      ['failed', 3],
      ['draining', 1],
    ]);
    expect(names(exceptionsIn(group))).toEqual(['many-0', 'many-1', 'many-2', 'many-3']);
    expect(commonReason(group)).toEqual({ reason: 'disk full', count: 2 });
    expect(commonReason({ ...group, cards: group.cards.slice(2) })).toBeNull();
  });

  it('are selected and dragged as a whole', () => {
    const { zones } = canvasWith(200, () => ({}));
    const groups = groupsOf(zones.agent, byBatch);
    const grouping = { labelKeys: [], by: byBatch, groups, collapsed: true, open: null };
    const store = createTopologyStore({ read: () => null, write: () => undefined });
    selectAll(store, groups[1]?.cards ?? []);
    expect(selectedGroup(grouping, store.getState().selected)?.name).toBe('group 02');
    expect(selectedGroup(grouping, new Set())).toBeNull();
    pickUpAll(store, groups[2]?.cards ?? [], 'keys');
    expect(store.getState().drag).toMatchObject({ by: 'keys', over: 'agent' });
    expect(store.getState().drag?.ids.size).toBe(32);
  });

  it('count as fully selected when they also contain a ghost', () => {
    const { zones } = canvasWith(3, () => ({}));
    const [gone, ...others] = zones.agent;
    if (gone === undefined) throw new Error('no agents');
    const cards: readonly Card[] = [...others, { ...gone, kind: 'ghost' }];
    const store = createTopologyStore({ read: () => null, write: () => undefined });
    selectAll(store, cards);
    const { selected } = store.getState();
    expect(selected.size).toBe(2);
    expect(isFullySelected(cards, selected)).toBe(true);
    expect(isFullySelected(cards, new Set([...selected].slice(1)))).toBe(false);
    expect(isFullySelected([{ ...gone, kind: 'ghost' }], selected)).toBe(false);
  });
});
