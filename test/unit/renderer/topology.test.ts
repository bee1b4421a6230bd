import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import {
  buildCanvas,
  type Canvas,
  type Card,
  changesOf,
  draftOf,
  markCounts,
  matchesFilter,
  shortName,
} from '../../../src/renderer/features/topology/canvas/canvas.ts';
import {
  describeHostIds,
  dropHosts,
  makeInitial,
  previewDrop,
} from '../../../src/renderer/features/topology/editing/draft-edits.ts';
import {
  beginDrag,
  cancelDrag,
  createDrafts,
  createTopologyStore,
  markSaved,
  noChanges,
  redo,
  selectHost,
  selectRange,
  setDragTarget,
  type TopologyStore,
  undo,
  type Zone,
} from '../../../src/renderer/stores/view/topology-store.ts';
import type { FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

const km7 = clusterIdSchema.parse('cluster-km7');
const id = (hostname: string) => nodeIdSchema.parse(`node-${hostname}`);
const fleet = () => fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);
const noStorage = { read: () => null, write: () => undefined };

function canvasOf(store: TopologyStore, known: FleetSnapshot = fleet()): Canvas {
  const canvas = buildCanvas(known, km7, store.getState());
  if (canvas === null) throw new Error('no such cluster');
  return canvas;
}

/** Drags hosts to a zone and drops them. */
function move(store: TopologyStore, zone: Zone, ...hostnames: readonly string[]): boolean {
  const [first = '', ...others] = hostnames;
  selectHost(store, id(first), false);
  for (const other of others) selectHost(store, id(other), true);
  beginDrag(store, id(first), 'mouse');
  setDragTarget(store, zone);
  return dropHosts(store, canvasOf(store));
}

const names = (cards: readonly Card[]) => cards.map(({ host, kind }) => `${kind} ${host.node.hostname}`);
const captionOf = (cards: readonly Card[], hostname: string) =>
  cards.find(({ host }) => host.node.hostname === hostname)?.caption;

describe('the canvas', () => {
  it('has each host in the zone of its role, in join order, with a caption', () => {
    const { zones } = canvasOf(createTopologyStore(noStorage));
    expect(names(zones.server)).toEqual(['saved km7-s1', 'saved km7-s2', 'saved km7-s3']);
    expect(zones.server.map(({ caption }) => caption)).toEqual([
      'bootstraps the cluster',
      'joins 1st',
      'joins 2nd',
    ]);
    expect(zones.agent.map(({ caption }) => caption).slice(0, 2)).toEqual(['canary', 'joins in a batch']);
    expect(zones.unassigned.map(({ mark }) => mark)).toEqual(['pending', 'unchecked']);
  });

  it('shows a moved host twice: as a draft in its new role, and as a ghost in its saved role', () => {
    const store = createTopologyStore(noStorage);
    expect(move(store, 'agent', 'km7-s3')).toBe(true);
    const canvas = canvasOf(store);
    expect(names(canvas.zones.server)).toEqual(['saved km7-s1', 'saved km7-s2', 'ghost km7-s3']);
    expect(names(canvas.zones.agent)).toContain('draft km7-s3');
    expect(changesOf(canvas)).toEqual({ adds: 0, moves: 1, leaves: 0, sets: 0 });
    expect(markCounts(canvas).get('adds')).toBe(1);
    expect(markCounts(canvas).get('leaves')).toBe(1);
  });

  it('numbers all servers when there is no initial server', () => {
    const store = createTopologyStore(noStorage);
    move(store, 'agent', 'km7-s1');
    const { zones } = canvasOf(store);
    expect(captionOf(zones.server, 'km7-s2')).toBe('joins 1st');
    expect(captionOf(zones.server, 'km7-s3')).toBe('joins 2nd');
  });

  it('can be filtered by one mark', () => {
    const { zones } = canvasOf(createTopologyStore(noStorage));
    expect(zones.unassigned.filter((card) => matchesFilter(card, 'unchecked'))).toHaveLength(1);
    expect(zones.server.filter((card) => matchesFilter(card, 'unchecked'))).toEqual([]);
    expect(zones.server.filter((card) => matchesFilter(card, null))).toHaveLength(3);
  });

  it('is null for an unknown cluster', () => {
    expect(buildCanvas(fleet(), clusterIdSchema.parse('gone'), noChanges)).toBeNull();
  });

  it.each([
    ['km7-s1', 's1'],
    ['server10', 'r10'],
    ['a.b.c', 'c'],
  ])('shortens %s to %s', (hostname, short) => {
    expect(shortName(hostname)).toBe(short);
  });
});

describe('editing', () => {
  it('sends the changes with the revision of the site', () => {
    const store = createTopologyStore(noStorage);
    move(store, 'agent', 'km7-h4');
    makeInitial(store, canvasOf(store), id('km7-s2'));
    expect(draftOf(canvasOf(store))).toEqual({
      clusterId: km7,
      revision: 1,
      changes: [
        {
          nodeId: id('km7-h4'),
          desired: { role: 'agent', isInitial: false },
        },
        {
          nodeId: id('km7-s1'),
          desired: { role: 'server', isInitial: false },
        },
        {
          nodeId: id('km7-s2'),
          desired: { role: 'server', isInitial: true },
        },
      ],
    });
  });

  it('undoes and redoes each step, and clears redo after a new edit', () => {
    const store = createTopologyStore(noStorage);
    const places = () => [...store.getState().placements.keys()];
    move(store, 'agent', 'km7-h4');
    move(store, 'server', 'km7-a1', 'km7-a2');
    undo(store);
    expect(places()).toEqual([id('km7-h4')]);
    redo(store);
    expect(places()).toHaveLength(3);
    undo(store);
    undo(store);
    undo(store);
    expect(places()).toEqual([]);
    move(store, 'agent', 'km7-h7');
    redo(store);
    expect(places()).toEqual([id('km7-h7')]);
  });

  it('ignores a drop that moves nothing, and keeps a refusal until the next edit', () => {
    const store = createTopologyStore(noStorage);
    expect(move(store, 'server', 'km7-s1')).toBe(false);
    expect(store.getState().undo).toEqual([]);
    const known = fleet();
    const active = known.nodes.map((node) =>
      node.hostname === 'km7-s1' ? { ...node, status: 'active' as const } : node,
    );
    beginDrag(store, id('km7-s1'), 'keys');
    setDragTarget(store, 'agent');
    expect(dropHosts(store, canvasOf(store, { ...known, nodes: active }))).toBe(false);
    expect(store.getState().refused).toMatchObject({ zone: 'agent', who: 'km7-s1' });
    move(store, 'agent', 'km7-h4');
    expect(store.getState().refused).toBeNull();
  });

  it('selects a range, or a single host when there is no anchor', () => {
    const store = createTopologyStore(noStorage);
    const order = ['a', 'b', 'c', 'd', 'e'].map((name) => nodeIdSchema.parse(name));
    const [a, b, , d, e] = order;
    if (a === undefined || b === undefined || d === undefined || e === undefined) throw new Error('none');
    selectHost(store, d, false);
    selectRange(store, b, order);
    expect([...store.getState().selected].toSorted()).toEqual(['b', 'c', 'd']);
    selectRange(store, a, order);
    expect([...store.getState().selected].toSorted()).toEqual(['a', 'b', 'c', 'd']);
    store.setState({ selected: new Set(), at: null });
    selectRange(store, e, order);
    expect([...store.getState().selected]).toEqual(['e']);
  });

  it('drags all selected hosts, and changes nothing when cancelled', () => {
    const store = createTopologyStore(noStorage);
    selectHost(store, id('km7-a1'), false);
    selectHost(store, id('km7-a2'), true);
    beginDrag(store, id('km7-a2'), 'mouse');
    expect(store.getState().drag?.ids).toEqual(new Set([id('km7-a1'), id('km7-a2')]));
    expect(describeHostIds(canvasOf(store), store.getState().drag?.ids ?? new Set())).toBe('2 hosts');
    cancelDrag(store);
    expect(store.getState()).toMatchObject({ drag: null, placements: new Map() });
    selectHost(store, id('km7-a2'), true);
    beginDrag(store, id('km7-a3'), 'mouse');
    expect(store.getState().drag?.ids).toEqual(new Set([id('km7-a3')]));
  });

  it('previews a drop with the placement rules', () => {
    const { refusal, servers } = previewDrop(
      canvasOf(createTopologyStore(noStorage)),
      new Set([id('km7-h4')]),
      'server',
    );
    expect([refusal, servers]).toEqual([null, 4]);
  });
});

describe('a draft', () => {
  it('survives a reload, and is empty when the stored value is invalid', () => {
    let kept = '';
    const write = (text: string) => {
      kept = text;
    };
    const memory = { read: () => kept, write };
    const store = createTopologyStore(memory);
    move(store, 'agent', 'km7-h4');
    expect(createTopologyStore(memory).getState().placements).toEqual(store.getState().placements);
    for (const text of [
      '',
      '{',
      '{"a":1}',
      '{"places":[["n",{"role":"king","isInitial":false}]],"hosts":[]}',
    ]) {
      kept = text;
      expect(createTopologyStore(memory).getState().placements).toEqual(new Map());
    }
  });

  it('is empty after it is saved', () => {
    const store = createTopologyStore(noStorage);
    move(store, 'agent', 'km7-h4');
    markSaved(store, noChanges);
    expect(store.getState()).toMatchObject({ placements: new Map(), undo: [], redo: [], saved: true });
  });

  it('is kept separately for each cluster', () => {
    const draftFor = createDrafts(() => noStorage);
    expect(draftFor(km7)).toBe(draftFor(km7));
    expect(draftFor(km7)).not.toBe(draftFor(clusterIdSchema.parse('other')));
  });
});
