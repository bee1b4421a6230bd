import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import { fleetRows } from '../../../src/renderer/features/fleet/fleet-rows.ts';
import { problemsOf } from '../../../src/renderer/features/fleet/problem-list.tsx';
import { createLiveStates } from '../../../src/renderer/stores/projections/live-states.ts';
import type { FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { clusterIdSchema } from '../../../src/shared/model/ids.ts';
import type { LiveState } from '../../../src/shared/model/live-state.ts';
import { healthyLiveState } from '../../support/app/sample-live-state.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';
import { endedRun } from './samples.ts';

const installed = fleetSnapshot(scriptedApp({ pace: 1, isRunning: true }).sources, null);
const km7 = clusterIdSchema.parse('cluster-km7');

function setUp(fleet: FleetSnapshot) {
  const world = { fleet, nowMs: 1_000_000, reads: [] as string[] };
  const open: PromiseWithResolvers<LiveState>[] = [];
  const states = createLiveStates({
    read: (id) => {
      const answer = Promise.withResolvers<LiveState>();
      world.reads.push(id);
      open.push(answer);
      return answer.promise;
    },
    fleet: () => world.fleet,
    nowMs: () => world.nowMs,
  });
  /** Ends the reads in progress, lets time pass, and refreshes. */
  const advance = async (ms: number, error?: Error) => {
    for (const { resolve, reject } of open.splice(0)) {
      if (error === undefined) resolve(healthyLiveState([]));
      else reject(error);
    }
    await new Promise((resolve) => setTimeout(resolve));
    world.nowMs += ms;
    states.refresh();
    return world.reads.length;
  };
  return { world, states, advance };
}

describe('automatic refresh', () => {
  it('reads a cluster when it opens, then once a minute while it is visible, also after an error', async () => {
    const { world, states, advance } = setUp(installed);
    const stop = states.watch(km7, true);
    expect(world.reads).toEqual([km7]);
    expect([await advance(59_000, new Error('Broken.')), await advance(1000)]).toEqual([1, 2]);
    expect(states.store.getState().get(km7)?.state.nodes).toEqual({ status: 'unknown', reason: 'Broken.' });
    stop();
    expect(await advance(600_000)).toBe(2);
  });

  it('reads two of 300 clusters at a time, each in turn, and the open one at once', async () => {
    const idOf = (n: number) => clusterIdSchema.parse(`cluster-${n}`);
    const clusters = Array.from({ length: 300 }, (_, n) =>
      installed.clusters.slice(0, 1).map((one) => ({ ...one, id: idOf(n) })),
    ).flat();
    const { world, states, advance } = setUp({ ...installed, clusters });
    for (const { id } of clusters.slice(0, 10)) states.watch(id, false);
    states.refresh();
    states.refresh();
    expect(world.reads).toEqual([0, 1].map(idOf));
    const stop = states.watch(idOf(9), true);
    stop();
    await advance(60_000);
    expect(world.reads).toEqual([0, 1, 9, 2, 3].map(idOf));
  });

  it('waits during a run, and reads right after it', async () => {
    const { runs } = (await endedRun('good')).fleet;
    const { world, states, advance } = setUp(installed);
    states.watch(km7, true);
    world.fleet = {
      ...installed,
      runs: runs.map((one) => ({ ...one, run: { ...one.run, status: 'running' } })),
    };
    expect(await advance(1000)).toBe(1);
    world.fleet = { ...installed, runs };
    expect([await advance(1000), await advance(1000)]).toEqual([2, 2]);
  });

  it('does not read a cluster that is not installed', () => {
    const { world, states } = setUp(fleetSnapshot(scriptedApp({ pace: 1 }).sources, null));
    states.watch(km7, true);
    expect(world.reads).toEqual([]);
  });
});

describe('the fleet with a live state', () => {
  const rowsWith = (changes: Partial<LiveState>) =>
    fleetRows(
      installed,
      new Map([[km7, { state: { ...healthyLiveState([]), ...changes }, receivedAtMs: 0 }]]),
    );

  it('keeps a vanished node, and shows it as missing', () => {
    const rows = rowsWith({ missingNodes: ['km7-a1'] });
    const [row] = rows.sites[0]?.clusters ?? [];
    expect([row?.health, row?.agents.length, row?.faults.get('km7-a1')]).toEqual(['degraded', 5, 'missing']);
    expect(problemsOf(rows)).toMatchObject([{ kind: 'degraded', clusterName: 'km7' }]);
  });

  it('does not call a cluster degraded because it cannot be reached', () => {
    const part = { status: 'unknown', reason: 'No route.' } as const;
    const certificates = [{ node: 'km7-s1', files: part }];
    expect(
      problemsOf(rowsWith({ nodes: part, capacity: part, workloads: part, etcd: part, certificates })),
    ).toEqual([]);
  });
});
