import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import type { Client } from '../../../src/renderer/api/client.ts';
import { saveTopology } from '../../../src/renderer/app/pages/topology-page.tsx';
import { buildCanvas } from '../../../src/renderer/features/topology/canvas/canvas.ts';
import { draftRoles, draftSettings } from '../../../src/renderer/features/topology/editing/draft-edits.ts';
import { type Live, loadedLive } from '../../../src/renderer/stores/projections/live.ts';
import { createTopologyStore } from '../../../src/renderer/stores/view/topology-store.ts';
import type { FleetNode, FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { moveHosts } from '../../../src/shared/rules/placement/placement.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

const clusterId = clusterIdSchema.parse('cluster-km7');
const moved = nodeIdSchema.parse('node-km7-a1');

/** Unassigns and labels an agent in the draft, then starts saving. */
function saving() {
  const before = fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);
  const fleet = createStore<Live<FleetSnapshot>>(() => loadedLive(before, before.takenAt, 0));
  const store = createTopologyStore({ read: () => null, write: () => undefined });
  const canvas = buildCanvas(before, clusterId, store.getState());
  const there = before.nodes.find(({ id }) => id === moved);
  if (canvas === null || there === undefined) throw new Error('no such cluster');
  draftRoles(store, moveHosts(canvas.hosts, new Set([moved]), null));
  draftSettings(store, new Map([[moved, { saved: there, edit: { labels: { rack: '9' } } }]]));
  const client = { call: () => Promise.resolve({ revision: 2 }) } as unknown as Client;
  const done = vi.fn();
  void saveTopology({
    clusterId,
    connection: { state: () => ({ status: 'open', client }) },
    fleet,
    store,
  }).then(done);
  const know = (changes: Partial<FleetNode>, revision = 2) =>
    fleet.setState({
      known: {
        ...before,
        sites: before.sites.map((site) => ({ ...site, revision })),
        nodes: before.nodes.map((node) => (node.id === moved ? { ...node, ...changes } : node)),
      },
    });
  return { store, done, know, canvas, there };
}

const asSaved = { role: null, clusterId: null, isInitial: false, labels: { rack: '9' } };

describe('saving a topology', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  it('keeps the draft until a snapshot includes the save', async () => {
    const { store, done, know } = saving();
    await vi.advanceTimersByTimeAsync(10);
    know({}, 1);
    await vi.advanceTimersByTimeAsync(10);
    know({ ...asSaved, labels: {} }, 1);
    await vi.advanceTimersByTimeAsync(10);
    expect(done).not.toHaveBeenCalled();
    expect(store.getState().saving).toBe(true);
    know(asSaved);
    await vi.advanceTimersByTimeAsync(10);
    expect(done).toHaveBeenCalledWith(true);
    expect(store.getState()).toMatchObject({
      saving: false,
      saved: true,
      placements: new Map(),
      edits: new Map(),
    });
  });

  it('keeps changes that were undone during the save as a new draft', async () => {
    const { store, done, know, canvas, there } = saving();
    await vi.advanceTimersByTimeAsync(10);
    draftRoles(store, moveHosts(canvas.hosts, new Set([moved]), 'agent'));
    draftSettings(store, new Map([[moved, { saved: there, edit: { labels: there.labels } }]]));
    expect(store.getState()).toMatchObject({ placements: new Map(), edits: new Map() });
    know(asSaved);
    await vi.advanceTimersByTimeAsync(10);
    expect(done).toHaveBeenCalledWith(true);
    const { placements, base, edits } = store.getState();
    expect(placements).toEqual(new Map([[moved, { role: 'agent', isInitial: false }]]));
    expect(base).toEqual(new Map([[moved, { role: null, isInitial: false }]]));
    expect(edits.get(moved)?.desired.labels).toEqual(there.labels);
  });

  it('stops waiting when no new snapshot arrives', async () => {
    const { done } = saving();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(done).toHaveBeenCalledWith(true);
  });

  it('clears the draft even if another window has saved since', async () => {
    const { store, done, know } = saving();
    know({ labels: { rack: '3' } }, 3);
    await vi.advanceTimersByTimeAsync(10);
    expect(done).toHaveBeenCalledWith(true);
    expect(store.getState()).toMatchObject({ placements: new Map(), edits: new Map() });
  });
});
