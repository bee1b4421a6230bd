import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import {
  faultTolerance,
  fleetRows,
  onlyStatus,
  statusCounts,
} from '../../../src/renderer/features/fleet/fleet-rows.ts';
import { FleetScreen } from '../../../src/renderer/features/fleet/fleet-screen.tsx';
import { problemsOf } from '../../../src/renderer/features/fleet/problem-list.tsx';
import {
  disconnected,
  type Live,
  loadedLive,
  notLoaded,
} from '../../../src/renderer/stores/projections/live.ts';
import { createViewStore } from '../../../src/renderer/stores/view/view-store.ts';
import type { FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';
import { endedRun } from './samples.ts';

const fresh = () => fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);

describe('fleet rows', () => {
  it('group nodes by role with the initial server first, and list spare hosts separately', () => {
    const { sites, spare, nodeCount } = fleetRows(fresh());
    const [km7] = sites[0]?.clusters ?? [];
    expect(km7?.servers.map(({ hostname }) => hostname)).toEqual(['km7-s1', 'km7-s2', 'km7-s3']);
    expect(km7?.agents).toHaveLength(5);
    expect(spare).toHaveLength(2);
    expect(nodeCount).toBe(10);
  });

  it('omit removed nodes', () => {
    const fleet = fresh();
    const nodes = fleet.nodes.map((node) =>
      node.hostname === 'km7-a5' ? { ...node, status: 'removed' as const } : node,
    );
    expect(fleetRows({ ...fleet, nodes }).nodeCount).toBe(9);
  });

  it.each([
    [0, 0],
    [1, 0],
    [2, 0],
    [3, 1],
    [4, 1],
    [5, 2],
  ])('say that %i servers tolerate %i failures', (servers, failures) =>
    expect(faultTolerance(servers)).toBe(failures),
  );

  it('give a cluster the mark of its worst status', async () => {
    const mark = (fleet: FleetSnapshot) => fleetRows(fleet).sites[0]?.clusters.map((row) => row.mark);
    expect(mark(fresh())).toEqual(['pending', 'active']);
    expect(mark((await endedRun('fails')).fleet)).toEqual(['failed', 'active']);
    expect(mark((await endedRun('good')).fleet)).toEqual(['active', 'active']);
  });

  it('count statuses, and filter by one', () => {
    const rows = fleetRows(fresh());
    expect(Object.fromEntries(statusCounts(rows))).toMatchObject({ active: 2, pending: 8, failed: 0 });
    expect(onlyStatus(rows, 'active').sites[0]?.clusters.map(({ cluster }) => cluster.name)).toEqual([
      'km7-cam',
    ]);
    expect(onlyStatus(rows, 'failed').sites).toEqual([]);
  });
});

describe('problems', () => {
  it('are empty when all is well', async () => {
    expect(problemsOf(fleetRows((await endedRun('good')).fleet))).toEqual([]);
  });

  it('list a failed run with its fix, but not its failed node', async () => {
    const problems = problemsOf(fleetRows((await endedRun('fails')).fleet));
    expect(problems).toMatchObject([
      { kind: 'stopped', clusterName: 'km7', error: { fix: [expect.any(String)] } },
    ]);
  });

  it.each(['paused', 'needs-attention'] as const)('list a run that is %s', async (status) => {
    const { fleet } = await endedRun('fails');
    const runs = fleet.runs.map((row) => ({ ...row, run: { ...row.run, status } }));
    expect(problemsOf(fleetRows({ ...fleet, runs }))).toMatchObject([{ kind: status, clusterName: 'km7' }]);
  });

  it('list a failed node that has no failed run', () => {
    const fleet = fresh();
    const nodes = fleet.nodes.map((node) =>
      node.hostname === 'cam-a1' ? { ...node, status: 'failed' as const, installationError: 'gone' } : node,
    );
    expect(problemsOf(fleetRows({ ...fleet, nodes }))).toMatchObject([
      { kind: 'node-failed', hostname: 'cam-a1', error: { message: 'gone' } },
    ]);
  });
});

describe('fleet screen', () => {
  const noop = () => undefined;
  const draw = (live: Live<FleetSnapshot>) =>
    renderToStaticMarkup(
      <FleetScreen
        live={live}
        about={null}
        view={createViewStore({ read: () => null, write: noop }, false)}
        onOpenRun={noop}
        onInstall={noop}
        onTopology={noop}
        onLiveState={noop}
        onImportFile={noop}
        onSecrets={noop}
        onAddHosts={noop}
        onVerifyKeys={noop}
        onTerminal={noop}
        onNewCluster={noop}
        onAdopt={noop}
        onManage={noop}
      />,
    );

  it('shows the layout without a spinner while loading', () => {
    const html = draw(notLoaded());
    expect(html).toContain('Fleet');
    expect(html).not.toMatch(/spinner|skeleton/);
  });

  it('shows nodes with role and status, and the next action', () => {
    const html = draw(loadedLive(fresh(), new Date().toISOString(), Date.now()));
    expect(html).toContain('data-node="km7-s1" data-status="pending"');
    expect(html).toContain('Install…');
    expect(html).toContain('initial server');
  });

  it('keeps the data and shows its age when the connection is lost', () => {
    const live = disconnected(loadedLive(fresh(), new Date().toISOString(), Date.now()), null);
    const html = draw(live);
    expect(html).toContain('km7-s1');
    expect(html).toMatch(/as of \d\d:\d\d · no connection to Muster for/);
  });

  it('offers no install during a rollback', async () => {
    const { fleet } = await endedRun('fails');
    const runs = fleet.runs.map((row) => ({ ...row, run: { ...row.run, status: 'rolling-back' as const } }));
    const html = draw(loadedLive({ ...fleet, runs }, fleet.takenAt, Date.now()));
    expect(html).toContain('Open run');
    expect(html).not.toMatch(/Finish install…|Install…/);
  });

  it('offers no install after an incomplete uninstall', async () => {
    const { fleet } = await endedRun('fails');
    const runs = fleet.runs.map((row) => ({ ...row, run: { ...row.run, operation: 'uninstall' as const } }));
    const html = draw(loadedLive({ ...fleet, runs }, fleet.takenAt, Date.now()));
    expect(html).toContain('Open run');
    expect(html).not.toMatch(/Finish install…|Install…/);
  });

  it('explains how to assign hosts to an empty cluster, and offers no install', async () => {
    const { fleet } = await endedRun('good');
    const nodes = fleet.nodes.map((node) => ({ ...node, status: 'removed' as const }));
    const runs = fleet.runs.map((row) => ({ ...row, run: { ...row.run, status: 'rolled-back' as const } }));
    const html = draw(loadedLive({ ...fleet, nodes, runs }, fleet.takenAt, Date.now()));
    expect(html).toContain('This cluster has no hosts.');
    expect(html).toContain('Open run');
    expect(html).not.toMatch(/0 servers|No agents|Install…/);
  });

  it('renders only the visible rows of a large fleet', () => {
    const fleet = fresh();
    const [cluster] = fleet.clusters;
    const spare = fleet.nodes.find(({ clusterId }) => clusterId === null);
    if (cluster === undefined || spare === undefined) throw new Error('the sample has neither');
    const many = <T,>(make: (n: number) => T) => Array.from({ length: 2000 }, (_, n) => make(n));
    const clusters = many((n) => ({ ...cluster, id: clusterIdSchema.parse(`c-${n}`), name: `c-${n}` }));
    const nodes = many((n) => ({ ...spare, id: nodeIdSchema.parse(`n-${n}`), hostname: `n-${n}` }));
    const html = draw(loadedLive({ ...fleet, clusters, nodes, runs: [] }, fleet.takenAt, Date.now()));
    const countMatches = (what: RegExp) => html.match(what)?.length ?? 0;
    expect(html).toContain('data-cluster="c-0"');
    expect(countMatches(/data-cluster=/g)).toBeLessThan(60);
    expect(html).toContain('aria-rowcount="2003"');
    expect(countMatches(/class="spare-host"/g)).toBeLessThan(120);
    expect(countMatches(/class="spare-host"/g)).toBeGreaterThan(0);
  });

  it('shows how to get started when nothing is saved', () => {
    const empty = fleetSnapshot(scriptedApp({ pace: 1, empty: true }).sources, null);
    const html = draw(loadedLive(empty, empty.takenAt, Date.now()));
    expect(html).toContain('No hosts yet');
    expect(html).toContain('Choose a file…');
  });
});
