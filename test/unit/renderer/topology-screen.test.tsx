import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import { buildCanvas } from '../../../src/renderer/features/topology/canvas/canvas.ts';
import { Facts } from '../../../src/renderer/features/topology/properties/host-properties.tsx';
import { TopologyScreen } from '../../../src/renderer/features/topology/topology-screen.tsx';
import { type Live, loadedLive, notLoaded } from '../../../src/renderer/stores/projections/live.ts';
import { createTopologyStore, noChanges } from '../../../src/renderer/stores/view/topology-store.ts';
import { createViewStore } from '../../../src/renderer/stores/view/view-store.ts';
import type { FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

const noop = () => undefined;

function render(
  live: Live<FleetSnapshot>,
  cluster = 'cluster-km7',
  store = createTopologyStore({ read: () => null, write: noop }),
  view = createViewStore({ read: () => null, write: noop }, false),
): string {
  return renderToStaticMarkup(
    <TopologyScreen
      live={live}
      clusterId={clusterIdSchema.parse(cluster)}
      store={store}
      view={view}
      onSave={noop}
      onPlan={noop}
      onSiteFile={noop}
      onLeave={noop}
      requests={{
        host: () => Promise.resolve(null),
        terminal: () => undefined,
        liveState: () => undefined,
        logs: () => undefined,
        templates: () => Promise.resolve([]),
        saveTemplate: () => Promise.resolve(true),
        deleteTemplate: () => Promise.resolve(true),
        editCluster: () => Promise.resolve(null),
        removeCluster: () => Promise.resolve(null),
        removeHosts: () => Promise.resolve(null),
      }}
    />,
  );
}

const known = (fleet: FleetSnapshot) => loadedLive(fleet, fleet.takenAt, 0);
const planButton = /<button type="button" class="btn primary"( disabled="")?>Review plan/;

describe('the topology screen', () => {
  it('offers the plan when there are no unsaved changes', () => {
    const html = render(known(fleetSnapshot(scriptedApp({ pace: 1000 }).sources, null)));
    expect(html).toContain('Topology of km7');
    expect(planButton.exec(html)?.[1]).toBeUndefined();
    expect(html).toMatch(planButton);
  });

  it.each([
    ['during a run', 'cluster-km7', 'A run is in progress on km7.'],
    ['for a cluster that Muster did not install', 'cluster-km7-cam', 'km7-cam is read-only.'],
  ])('disables the plan %s, and says why', (_what, cluster, why) => {
    const app = scriptedApp({ pace: 1000 });
    app.start();
    const html = render(known(fleetSnapshot(app.sources, null)), cluster);
    expect(html).toContain(why);
    expect(planButton.exec(html)?.[1]).toBe(' disabled=""');
  });

  it('shows the current voters when they differ from the saved servers', () => {
    const fleet = fleetSnapshot(scriptedApp({ pace: 1000 }).sources, null);
    const rows = (html: string) =>
      [...html.matchAll(/<tr class="voters-(\w+)">.*?<td>(\d+)/g)].map(([, row, n]) => `${row} ${n}`);
    expect(rows(render(known(fleet)))).toEqual(['now 0', 'saved 3']);
    const nodes = fleet.nodes.map((node) => ({ ...node, status: 'active' as const }));
    expect(rows(render(known({ ...fleet, nodes })))).toEqual(['saved 3']);
  });

  it('escapes control characters in host facts', () => {
    const fleet = fleetSnapshot(scriptedApp({ pace: 1000 }).sources, null);
    const [host] = buildCanvas(fleet, clusterIdSchema.parse('cluster-km7'), noChanges)?.hosts ?? [];
    if (host?.node.facts == null) throw new Error('the first host has no facts');
    const node = { ...host.node, facts: { ...host.node.facts, architecture: 'arm\u202e64' } };
    const html = renderToStaticMarkup(<Facts host={{ ...host, node }} details={null} nowMs={0} />);
    expect(html).toContain('<dd>arm[U+202E]64</dd>');
    expect(html).not.toContain('\u202e');
  });

  it('disables saving the site file while there are unsaved changes', () => {
    const fleet = fleetSnapshot(scriptedApp({ pace: 1000 }).sources, null);
    const button = /<button[^>]*>Export site file/;
    expect(button.exec(render(known(fleet)))?.[0]).not.toContain('disabled');
    const agent = fleet.nodes.find(({ role }) => role === 'agent');
    const place = { role: 'agent', isInitial: false };
    const kept = { places: [[agent?.id, place, { ...place, role: 'server' }]], hosts: [] };
    const store = createTopologyStore({ read: () => JSON.stringify(kept), write: noop });
    const html = render(known(fleet), 'cluster-km7', store);
    expect(button.exec(html)?.[0]).toContain('disabled');
    expect(html).toContain('Save the draft first.');
  });

  it('sets the row height of a long list of spare hosts, higher in touch mode', () => {
    const fleet = fleetSnapshot(scriptedApp({ pace: 1000 }).sources, null);
    const [model] = fleet.nodes;
    if (model === undefined) throw new Error('no hosts');
    const spare = Array.from({ length: 120 }, (_, n) => ({
      ...model,
      id: nodeIdSchema.parse(`spare-${n}`),
      hostname: `spare-${n}`,
      role: null,
      isInitial: false,
      clusterId: null,
    }));
    const live = known({ ...fleet, nodes: spare });
    expect(render(live)).toContain('--row-height:48px');
    const flag = (on: boolean) => ({ read: () => on, write: noop });
    const view = createViewStore({ read: () => null, write: noop }, false, {
      touch: flag(true),
      allPhases: flag(false),
    });
    expect(render(live, 'cluster-km7', undefined, view)).toContain('--row-height:70px');
  });

  it('says that a cluster was not found only after the fleet has loaded', () => {
    expect(render(notLoaded())).not.toContain('was not found');
    const fleet = fleetSnapshot(scriptedApp({ pace: 1000 }).sources, null);
    expect(render(known(fleet), 'gone')).toContain('This cluster was not found on this laptop.');
  });
});
