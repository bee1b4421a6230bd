import { createElement } from 'react';
import { renderToStaticMarkup } from 'react-dom/server';
import { describe, expect, it } from 'vitest';
import { createStore } from 'zustand/vanilla';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import { StatusBar, statusCells } from '../../../src/renderer/app/shell/status-bar.tsx';
import type { Transfer, Transfers } from '../../../src/renderer/features/terminals/transfers.ts';
import type { FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema, terminalIdSchema } from '../../../src/shared/model/ids.ts';
import type { NodeStatus } from '../../../src/shared/model/node.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

const km7 = clusterIdSchema.parse('cluster-km7');
const cam = clusterIdSchema.parse('cluster-km7-cam');
const app = scriptedApp({ pace: 1_000_000 });
const fleet = fleetSnapshot(app.sources, null);

const withStatus = (statuses: Readonly<Record<string, NodeStatus>>): FleetSnapshot => ({
  ...fleet,
  nodes: fleet.nodes.map((node) => ({ ...node, status: statuses[node.hostname] ?? node.status })),
});

function cells(snapshot: FleetSnapshot, more: Partial<Parameters<typeof statusCells>[0]> = {}) {
  const all = statusCells({
    fleet: snapshot,
    clusterId: km7,
    vault: { state: 'unlocked', keyStorage: ['keychain', 'passphrase'] },
    nowMs: Date.UTC(2026, 10, 20, 12),
    files: [],
    ...more,
  });
  return Object.fromEntries(all.map(({ name, value, mark }) => [name, [value, mark]]));
}

describe('the status bar', () => {
  it('always has the same cells in the same order', () => {
    const empty: FleetSnapshot = { ...fleet, sites: [], clusters: [], nodes: [], runs: [] };
    const names = ['Hosts checked', 'etcd', 'Failed', 'Lock', 'Bundle', 'Clocks', 'Secrets', 'Transfers'];
    expect(Object.keys(cells(empty, { clusterId: null, vault: null }))).toEqual(names);
    expect(Object.keys(cells(fleet))).toEqual(names);
    expect(Object.values(cells(empty, { clusterId: null })).every(([, mark]) => mark === null)).toBe(true);
  });

  it('shows the mode only in read-only mode, even before the fleet is loaded', () => {
    const live = { known: null, updatedAtMs: null, connected: true, error: null, clockOffsetMs: 0 };
    const files = { state: createStore(() => []) } as unknown as Transfers;
    const props = { vault: null, onVault: () => undefined, live, clusterId: null, files };
    const render = (refusesChanges: boolean) =>
      renderToStaticMarkup(createElement(StatusBar, { ...props, refusesChanges }));
    expect(render(true)).toContain('read-only');
    expect(render(false)).not.toContain('read-only');
  });

  it('shows no marks when all is well', () => {
    const healthy = withStatus({ 'km7-s1': 'active', 'km7-s2': 'active', 'km7-s3': 'active' });
    expect(cells(healthy)).toEqual({
      'Hosts checked': ['8 of 8', null],
      etcd: ['3 voters, tolerates 1 failure (last known)', null],
      Failed: ['0', null],
      Lock: ['not locked', null],
      Bundle: ['rke2', null],
      Clocks: ['in sync', null],
      Secrets: ['encrypted', null],
      Transfers: ['none', null],
    });
  });

  it('marks cells that have a problem', () => {
    const degraded = withStatus({ 'km7-s1': 'active', 'km7-s2': 'active', 'km7-s3': 'failed' });
    expect(cells(degraded, { vault: { state: 'locked', keyStorage: ['passphrase'] } })).toMatchObject({
      etcd: ['2 voters, tolerates 0 failures (last known)', 'warns'],
      Failed: ['1', 'failed'],
      Secrets: ['locked', 'blocks'],
    });
    const all = fleet.nodes.length;
    const seen = fleet.nodes.filter(({ facts }) => facts !== null).length;
    expect(seen).toBeLessThan(all);
    expect(cells(fleet, { clusterId: null })['Hosts checked']).toEqual([`${seen} of ${all}`, 'unchecked']);
  });

  it.each([
    [['keychain'], 'keychain, no passphrase'],
    [['keychain', 'key-file', 'passphrase'], 'key file'],
  ] as const)('shows the weakness of protection by %j', (keyStorage, shown) => {
    const vault = { state: 'unlocked' as const, keyStorage: [...keyStorage] };
    expect(cells(fleet, { vault })).toMatchObject({ Secrets: [shown, null] });
  });

  it('names the host whose clock is furthest from its initial server', () => {
    const off = (ms: number): FleetSnapshot => ({
      ...fleet,
      nodes: fleet.nodes.map((node) =>
        node.facts === null
          ? node
          : {
              ...node,
              facts: { ...node.facts, clockSkewMs: node.hostname === 'km7-a2' ? 500_000 + ms : 500_000 },
            },
      ),
    });
    expect(cells(off(900)).Clocks).toEqual(['in sync', null]);
    expect(cells(off(-2000)).Clocks).toEqual(['km7-a2 is 2 s off', 'warns']);
    expect(cells(off(900_000)).Clocks).toEqual(['km7-a2 is 15 min 0 s off', 'blocks']);
  });

  it('shows the weakest of several clusters, and the run that has the lock', () => {
    const two = withStatus({ 'km7-s1': 'active', 'km7-s2': 'active', 'km7-s3': 'active' });
    expect(cells(two, { clusterId: null }).etcd).toEqual([
      '1 voter, tolerates 0 failures (last known)',
      null,
    ]);
    expect(cells(two, { clusterId: cam }).etcd).toEqual(['1 voter, tolerates 0 failures (last known)', null]);
    const runId = app.start();
    expect(cells(fleetSnapshot(app.sources, null)).Lock).toEqual([`locked by ${runId}`, 'running']);
  });

  it('counts an installed cluster without voters, but not one that is not installed', () => {
    const lost = withStatus({ 'cam-s1': 'failed' });
    expect(cells(lost, { clusterId: null }).etcd).toEqual([
      '0 voters, tolerates 0 failures (last known)',
      'blocks',
    ]);
    expect(cells(lost, { clusterId: cam }).etcd).toEqual([
      '0 voters, tolerates 0 failures (last known)',
      'blocks',
    ]);
    expect(cells(fleet, { clusterId: null }).etcd).toEqual([
      '1 voter, tolerates 0 failures (last known)',
      null,
    ]);
  });

  it('prefers the voters that a run saw to the saved servers, and shows when', () => {
    const three = withStatus({ 'km7-s1': 'active', 'km7-s2': 'active', 'km7-s3': 'active' });
    const [run] = fleetSnapshot(app.sources, km7).runs;
    if (run === undefined) throw new Error('no run');
    const at = new Date(2026, 10, 19, 14, 3).toISOString();
    const nodeIds = three.nodes.filter(({ hostname }) => /s[12]$/.test(hostname)).map(({ id }) => id);
    const seen = { ...three, runs: [{ ...run, votes: { nodeIds, at } }] };
    expect(cells(seen).etcd).toEqual(['2 voters, tolerates 0 failures (checked 19 Nov 14:03)', 'warns']);
  });

  it('shows file transfers', () => {
    const file = (status: Transfer['status'], done: number): Transfer => ({
      key: done,
      terminalId: terminalIdSchema.parse('t'),
      hostname: 'km7-s1',
      file: new File(['x'.repeat(2000)], 'a.tar'),
      status,
      path: null,
      done,
      startedMs: 0,
      nowMs: 0,
      error: null,
    });
    const shown = (...files: Transfer[]) => cells(fleet, { files }).Transfers;
    expect(shown(file('asking', 0))).toEqual(['1 needs attention', 'warns']);
    expect(shown(file('sending', 1000), file('whole', 2000))).toEqual([
      '1 to km7-s1, 1.00 kB of 2.00 kB',
      'running',
    ]);
    expect(shown(file('sending', 1000), file('sending', 2000))).toEqual([
      '2 files, 3.00 kB of 4.00 kB',
      'running',
    ]);
    expect(shown(file('failed', 1), file('whole', 2000))).toEqual(['1 failed', 'failed']);
    expect(shown(file('whole', 2000))).toEqual(['none', null]);
  });
});
