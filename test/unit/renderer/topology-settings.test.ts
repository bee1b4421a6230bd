import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import {
  buildCanvas,
  type Canvas,
  changesOf,
  conflictingHosts,
  draftOf,
  rebaseDraft,
} from '../../../src/renderer/features/topology/canvas/canvas.ts';
import {
  draftRoles,
  draftSettings,
  draftTemplate,
  makeInitial,
  previewInitial,
  showJoinAddress,
} from '../../../src/renderer/features/topology/editing/draft-edits.ts';
import {
  cancelDrag,
  createTopologyStore,
  setFlagTarget,
  type TopologyStore,
  undo,
} from '../../../src/renderer/stores/view/topology-store.ts';
import type { FleetNode, FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { moveHosts } from '../../../src/shared/rules/placement/placement.ts';
import type { HostEdit } from '../../../src/shared/rules/placement/settings.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

const km7 = clusterIdSchema.parse('cluster-km7');
const id = (hostname: string) => nodeIdSchema.parse(`node-${hostname}`);
const fleet = () => fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);
const draft = () => createTopologyStore({ read: () => null, write: () => undefined });

function canvasOf(store: TopologyStore, known: FleetSnapshot = fleet()): Canvas {
  const canvas = buildCanvas(known, km7, store.getState());
  if (canvas === null) throw new Error('no such cluster');
  return canvas;
}

function nodeIn(known: FleetSnapshot, hostname: string): FleetNode {
  const node = known.nodes.find((one) => one.hostname === hostname);
  if (node === undefined) throw new Error(`no ${hostname}`);
  return node;
}

const set = (store: TopologyStore, hostname: string, edit: HostEdit) =>
  draftSettings(store, new Map([[id(hostname), { saved: nodeIn(fleet(), hostname), edit }]]));

const changed = (known: FleetSnapshot, hostname: string, changes: Partial<FleetNode>): FleetSnapshot => ({
  ...known,
  nodes: known.nodes.map((node) => (node.hostname === hostname ? { ...node, ...changes } : node)),
});

describe('edited settings', () => {
  it('show on the card, count as one change and one undo step, and are sent without unchanged settings', () => {
    const store = draft();
    set(store, 'km7-a1', { labels: { rack: '7' }, sshPort: 22 });
    const canvas = canvasOf(store);
    const card = canvas.zones.agent.find(({ host }) => host.node.hostname === 'km7-a1');
    expect(card).toMatchObject({ kind: 'draft', caption: 'labels edited' });
    expect(card?.host.node.labels).toEqual({ rack: '7' });
    expect(changesOf(canvas)).toEqual({ adds: 0, moves: 0, leaves: 0, sets: 1 });
    expect(draftOf(canvas).hosts).toEqual([
      {
        nodeId: id('km7-a1'),
        desired: { labels: { rack: '7' } },
      },
    ]);
    undo(store);
    expect(changesOf(canvasOf(store)).sets).toBe(0);
  });

  it('are sent with the previous variables, which the fleet does not include', () => {
    const store = draft();
    const [previousVariables, variables] = [{ debug: false }, { debug: true }];
    draftSettings(
      store,
      new Map([[id('km7-a1'), { saved: { variables: previousVariables }, edit: { variables } }]]),
    );
    expect(draftOf(canvasOf(store)).hosts).toEqual([
      { nodeId: id('km7-a1'), desired: { variables }, previousVariables },
    ]);
  });

  it('are no change when they equal the saved values', () => {
    const store = draft();
    set(store, 'km7-a1', { labels: { rack: '7' } });
    expect(changesOf(canvasOf(store, changed(fleet(), 'km7-a1', { labels: { rack: '7' } }))).sets).toBe(0);
    set(store, 'km7-a1', { labels: nodeIn(fleet(), 'km7-a1').labels });
    expect(store.getState().edits.size).toBe(0);
  });

  it('survive a reload', () => {
    let kept = '';
    const memory = {
      read: () => kept,
      write: (text: string) => {
        kept = text;
      },
    };
    const store = createTopologyStore(memory);
    set(store, 'km7-a1', { labels: { rack: '7' }, externalIp: null });
    expect(createTopologyStore(memory).getState().edits).toEqual(store.getState().edits);
  });
});

describe('a draft that is older than the saved site', () => {
  it('reports hosts whose saved role changed, and can be reapplied', () => {
    const store = draft();
    draftRoles(store, moveHosts(canvasOf(store).hosts, new Set([id('km7-h4')]), 'agent'));
    const newer = changed(fleet(), 'km7-h4', { clusterId: km7, role: 'server' });
    const canvas = canvasOf(store, newer);
    expect(conflictingHosts(canvas, store.getState().base).map(({ node }) => node.hostname)).toEqual([
      'km7-h4',
    ]);
    expect(store.getState().base.get(id('km7-h4'))?.role).toBeNull();
    store.setState(rebaseDraft(canvas, store.getState()));
    expect(conflictingHosts(canvasOf(store, newer), store.getState().base)).toEqual([]);
    expect(store.getState().base.get(id('km7-h4'))?.role).toBe('server');
  });

  it('reports hosts whose saved settings changed', () => {
    const store = draft();
    set(store, 'km7-a1', { labels: { rack: '7' } });
    const newer = changed(fleet(), 'km7-a1', { labels: { rack: '3' } });
    expect(conflictingHosts(canvasOf(store, newer), store.getState().base)).toHaveLength(1);
    store.setState(rebaseDraft(canvasOf(store, newer), store.getState()));
    expect(conflictingHosts(canvasOf(store, newer), store.getState().base)).toEqual([]);
    expect(canvasOf(store, newer).edits.get(id('km7-a1'))).toMatchObject({
      base: { labels: { rack: '3' } },
      desired: { labels: { rack: '7' } },
    });
  });

  it('is sent with the latest revision when other hosts were saved', () => {
    const store = draft();
    set(store, 'km7-a1', { labels: { rack: '7' } });
    const newer = { ...fleet(), sites: fleet().sites.map((site) => ({ ...site, revision: 5 })) };
    expect(draftOf(canvasOf(store, newer)).revision).toBe(5);
  });

  it('has no conflict when other hosts changed', () => {
    const store = draft();
    draftRoles(store, moveHosts(canvasOf(store).hosts, new Set([id('km7-h4')]), 'agent'));
    expect(
      conflictingHosts(
        canvasOf(store, changed(fleet(), 'km7-a1', { role: 'server' })),
        store.getState().base,
      ),
    ).toEqual([]);
  });
});

describe('a template', () => {
  it('is applied as one undo step, and refused when there are too few hosts', () => {
    const store = draft();
    draftTemplate(store, canvasOf(store), { name: '1 server', servers: 1, agents: 0 });
    expect(canvasOf(store).zones.server.filter(({ kind }) => kind !== 'ghost')).toHaveLength(1);
    expect(store.getState().undo).toHaveLength(1);
    draftTemplate(store, canvasOf(store), { name: 'hall', servers: 99, agents: 0 });
    expect(store.getState().refused?.refusal.message).toContain('The template needs 99 servers, but km7');
    expect(store.getState().undo).toHaveLength(1);
  });
});

describe('the join address of a host', () => {
  const joinInfo = (hostname: string, known: FleetSnapshot = fleet()) => {
    const store = draft();
    showJoinAddress(store, canvasOf(store, known), id(hostname));
    return store.getState().refused;
  };

  it("is shown in the host's zone as information, not as a refusal", () => {
    expect(joinInfo('km7-a1')).toMatchObject({ zone: 'agent', who: 'km7-a1', isInfo: true });
    expect(joinInfo('km7-a1')?.refusal.message).toBe(
      'km7-a1 joins through km7-s1:9345, like all other nodes.',
    );
    expect(joinInfo('km7-s1')?.refusal.message).toContain('it is the initial server');
    expect(joinInfo('km7-h4')).toMatchObject({ zone: 'unassigned' });
  });

  it('is the API address when the cluster has one, with a hint on how to change it', () => {
    const known = fleet();
    const clusters = known.clusters.map((cluster) => ({ ...cluster, apiAddress: 'fd00::10' }));
    const { refusal } = joinInfo('km7-a1', { ...known, clusters }) ?? {};
    expect(refusal?.message).toContain('[fd00::10]:9345');
    expect(refusal?.fix).toBe('To change it, edit the cluster’s API address in the site file.');
  });
});

describe('dragging the initial server flag', () => {
  it('previews the new initial server, but not over an agent or the current one', () => {
    const store = draft();
    const canvas = canvasOf(store);
    expect(previewInitial(canvas, id('km7-s2'))).toMatchObject({ who: 'km7-s2', refusal: null });
    expect(previewInitial(canvas, id('km7-a1'))).toBeNull();
    expect(previewInitial(canvas, id('km7-s1'))).toBeNull();
    setFlagTarget(store, id('km7-s2'));
    cancelDrag(store);
    expect(store.getState().flagDrag).toBeNull();
    makeInitial(store, canvas, id('km7-s2'));
    expect(canvasOf(store).hosts.find(({ desired }) => desired.isInitial)?.node.hostname).toBe('km7-s2');
  });
});
