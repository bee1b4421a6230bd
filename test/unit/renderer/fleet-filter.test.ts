import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import { filterRows, rackOf, racksIn } from '../../../src/renderer/features/fleet/filter-rows.ts';
import { fleetRows, healthCounts } from '../../../src/renderer/features/fleet/fleet-rows.ts';
import { tableItems } from '../../../src/renderer/features/fleet/fleet-table.tsx';
import { problemsOf } from '../../../src/renderer/features/fleet/problem-list.tsx';
import { type FleetFilter, noFilter } from '../../../src/renderer/stores/view/fleet-filter.ts';
import type { FleetNode, FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';
import { endedRun } from './samples.ts';

const fresh = () => fleetSnapshot(scriptedApp({ pace: 1 }).sources, null);

function changed(fleet: FleetSnapshot, hostname: string, part: Partial<FleetNode>): FleetSnapshot {
  const nodes = fleet.nodes.map((node) => (node.hostname === hostname ? { ...node, ...part } : node));
  return { ...fleet, nodes };
}

/** The names that match a filter: clusters with their matching hosts, then spare hosts. */
function matching(fleet: FleetSnapshot, filter: Partial<FleetFilter>) {
  const { rows, hosts } = filterRows(fleetRows(fleet), { ...noFilter, ...filter });
  const nameOf = new Map(fleet.nodes.map(({ id, hostname }) => [id, hostname]));
  const clusters = rows.sites
    .flatMap((site) => site.clusters)
    .map(({ cluster, shown }) => [
      cluster.name,
      shown === null ? null : [...shown].map((id) => nameOf.get(id)),
    ]);
  return { clusters, spare: rows.spare.map(({ hostname }) => hostname), hosts };
}

describe('the fleet filter', () => {
  it('matches everything when empty', () => {
    expect(matching(fresh(), {})).toEqual({
      clusters: [
        ['km7', null],
        ['km7-cam', null],
      ],
      spare: ['km7-h4', 'km7-h7'],
      hosts: 12,
    });
  });

  it('requires every word to match a name, address or label', () => {
    expect(matching(fresh(), { text: 'km7-s2' })).toEqual({
      clusters: [['km7', ['km7-s2']]],
      spare: [],
      hosts: 1,
    });
    expect(matching(fresh(), { text: '10.47.7.24' })).toEqual({ clusters: [], spare: ['km7-h4'], hosts: 1 });
    const labelled = changed(fresh(), 'km7-a3', { labels: { rack: '2', disk: 'fast' } });
    expect(matching(labelled, { text: 'DISK=fast rack=2' }).clusters).toEqual([['km7', ['km7-a3']]]);
    expect(matching(labelled, { text: 'disk=fast rack=3' })).toEqual({ clusters: [], spare: [], hosts: 0 });
  });

  it('keeps all hosts of a cluster that matches by name', () => {
    const { clusters } = matching(fresh(), { text: 'km7-cam' });
    expect(clusters).toEqual([['km7-cam', ['cam-s1', 'cam-a1']]]);
  });

  it('filters by role, including spare hosts', () => {
    expect(matching(fresh(), { role: 'server' })).toMatchObject({
      clusters: [
        ['km7', ['km7-s1', 'km7-s2', 'km7-s3']],
        ['km7-cam', ['cam-s1']],
      ],
      spare: [],
    });
    expect(matching(fresh(), { role: 'none' })).toEqual({
      clusters: [],
      spare: ['km7-h4', 'km7-h7'],
      hosts: 2,
    });
  });

  it('filters by rack and by site', () => {
    const racked = changed(fresh(), 'km7-a1', { labels: { 'topology.example.org/rack': '10' } });
    expect(matching(racked, { rack: '10' }).clusters).toEqual([['km7', ['km7-a1']]]);
    expect(matching(racked, { rack: '10', role: 'server' }).clusters).toEqual([]);
    expect(matching(fresh(), { siteId: 'elsewhere' })).toEqual({ clusters: [], spare: [], hosts: 0 });
  });

  it('filters by status, and counts a spare host with a changed key as needing attention', async () => {
    const { fleet } = await endedRun('fails');
    const odd = changed(fleet, 'km7-h7', { connection: 'changed' });
    expect(matching(odd, { state: 'attention' })).toMatchObject({
      clusters: [['km7', expect.anything()]],
      spare: ['km7-h7'],
    });
    expect(matching(odd, { state: 'healthy' })).toMatchObject({
      clusters: [['km7-cam', expect.anything()]],
      spare: [],
    });
  });
});

describe('racks', () => {
  it('come from rack labels, in natural order', () => {
    expect(rackOf({ labels: { tracks: '1' } })).toBeNull();
    const named = ['10', '9', 'B'].reduce(
      (fleet, rack, index) => changed(fleet, `km7-a${index + 1}`, { labels: { rack } }),
      fresh(),
    );
    expect(racksIn(named.nodes)).toEqual(['9', '10', 'B']);
  });
});

describe('cluster health', () => {
  const healthOfAll = (fleet: FleetSnapshot) =>
    fleetRows(fleet).sites.flatMap(({ clusters }) => clusters.map(({ health }) => health));

  it('goes from not installed to running to healthy', async () => {
    expect(healthOfAll(fresh())).toEqual(['planned', 'healthy']);
    const { fleet, fresh: started } = await endedRun('good');
    expect(healthOfAll(started.fleet)).toEqual(['running', 'healthy']);
    expect(healthOfAll(fleet)).toEqual(['healthy', 'healthy']);
  });

  it.each([
    ['a host that failed', { status: 'failed' }, 'attention'],
    ['a host with a changed key', { connection: 'changed' }, 'attention'],
    ['an unreachable host', { connection: 'unreachable' }, 'degraded'],
    ['a host that rejects the login', { connection: 'refused' }, 'degraded'],
    ['a draining host', { status: 'draining' }, 'degraded'],
    ['an unverified host', { connection: 'unverified' }, 'healthy'],
  ] as const)('accounts for %s', (_what, part, health) =>
    expect(healthOfAll(changed(fresh(), 'cam-a1', part))[1]).toBe(health),
  );

  it.each([
    ['active', 'healthy', 'active'],
    ['failed', 'attention', 'failed'],
  ] as const)('has a matching mark when a host is %s', (status, health, mark) => {
    const [, cam] = fleetRows(changed(fresh(), 'cam-a1', { status })).sites[0]?.clusters ?? [];
    expect(cam).toMatchObject({ health, mark });
  });

  it.each([
    [{ connection: 'changed' }, 'warns'],
    [{ connection: 'unreachable' }, 'waiting'],
  ] as const)('does not show the healthy mark for a host with %j', (part, mark) => {
    const [, cam] = fleetRows(changed(fresh(), 'cam-a1', part)).sites[0]?.clusters ?? [];
    expect(cam?.mark).toBe(mark);
  });

  it.each([
    ['none', 'planned'],
    ['initial-server', 'partial'],
    ['agents', 'partial'],
    ['completed', 'healthy'],
  ] as const)('at install stage %s is %s when no run is in progress', (installStage, health) => {
    const fleet = fresh();
    const clusters = fleet.clusters.map((one) => ({ ...one, installStage }));
    expect(healthOfAll({ ...fleet, clusters })[1]).toBe(health);
  });

  it('needs attention after a failed run, and is counted per site, worst first', async () => {
    const rows = fleetRows((await endedRun('fails')).fleet);
    expect(rows.sites.map(healthCounts)).toEqual([
      [
        ['attention', 1],
        ['healthy', 1],
      ],
    ]);
  });
});

describe('the table', () => {
  it('has a row per site and cluster, and a card below the selected cluster', () => {
    const rows = fleetRows(fresh());
    const [km7] = rows.sites[0]?.clusters ?? [];
    const kinds = (selected: typeof km7) => tableItems(rows, selected?.cluster.id).map(({ kind }) => kind);
    expect(kinds(undefined)).toEqual(['site', 'cluster', 'cluster']);
    expect(kinds(km7)).toEqual(['site', 'cluster', 'card', 'cluster']);
  });
});

describe('the problem list', () => {
  const other = { connection: 'changed' } as const;
  const lines = (fleet: FleetSnapshot) =>
    problemsOf(fleetRows(fleet)).map(({ kind, hostname, nodes }) => [kind, hostname, nodes.length]);

  it('lists changed host keys, with one entry per site', () => {
    const one = changed(fresh(), 'km7-h7', other);
    expect(lines(one)).toEqual([['key-changed', 'km7-h7', 1]]);
    expect(lines(changed(one, 'km7-s1', other))).toEqual([['key-changed', null, 2]]);
  });

  it('lists the worst problem first', async () => {
    const { fleet } = await endedRun('fails');
    const unhealthy = changed(changed(fleet, 'km7-s1', other), 'cam-a1', { status: 'failed' });
    expect(lines(unhealthy).map(([kind]) => kind)).toEqual(['stopped', 'node-failed', 'key-changed']);
    const runs = unhealthy.runs.map((row) => ({ ...row, run: { ...row.run, status: 'paused' as const } }));
    expect(lines({ ...unhealthy, runs }).map(([kind]) => kind)).toEqual([
      'node-failed',
      'key-changed',
      'paused',
    ]);
  });

  it('lists a partly installed cluster that has no run in progress', () => {
    const fleet = fresh();
    const clusters = fleet.clusters.map((one) =>
      one.name === 'km7' ? { ...one, installStage: 'agents' as const } : one,
    );
    expect(lines({ ...fleet, clusters })).toEqual([['partly-installed', null, 0]]);
  });
});
