import { describe, expect, it } from 'vitest';
import { fleetSnapshot } from '../../../src/main/api/fleet-snapshot.ts';
import { notificationsBetween } from '../../../src/renderer/app/shell/notifications.ts';
import { pageTitle } from '../../../src/renderer/app/shell/screens.ts';
import type { FleetSnapshot } from '../../../src/shared/contract/fleet.ts';
import { runIdSchema } from '../../../src/shared/model/ids.ts';
import type { RunStatus } from '../../../src/shared/model/run.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

const runId = runIdSchema.parse('run-1');

const app = scriptedApp({ pace: 1_000_000 });
app.start();
const known = fleetSnapshot(app.sources, null);

function fleet(status: RunStatus | null, name = 'km7'): FleetSnapshot {
  const [run] = known.runs;
  if (run === undefined) throw new Error('the script has no run');
  const clusters = known.clusters.map((cluster) =>
    cluster.id === run.run.clusterId ? { ...cluster, name } : cluster,
  );
  const error =
    status === 'stopped' ? ({ code: 'internal', message: 'It broke.', retryable: false } as const) : null;
  const runs = status === null ? [] : [{ ...run, run: { ...run.run, id: runId, status, error } }];
  return { ...known, clusters, runs };
}

describe('notifications', () => {
  it('report only runs that ended since the previous snapshot', () => {
    const [running, stopped, none] = [fleet('running'), fleet('stopped'), fleet(null)];
    expect(notificationsBetween(running, stopped).map(({ title }) => title)).toEqual(['Apply km7: failed']);
    expect(notificationsBetween(stopped, stopped)).toEqual([]);
    expect(notificationsBetween(null, stopped)).toEqual([]);
    expect(notificationsBetween(none, running)).toEqual([]);
    // A run that started and ended between two snapshots.
    expect(notificationsBetween(none, stopped)).toHaveLength(1);
  });
});

describe('the page title', () => {
  it('shows the run status as plain text', () => {
    const run = { screen: 'run', runId } as const;
    const home = { screen: 'fleet' } as const;
    expect(pageTitle(home, null, null)).toBe('Muster');
    expect(pageTitle(home, fleet(null), null)).toBe('Muster');
    expect(pageTitle(run, fleet('done'), null)).toBe('km7: done – Muster');
    expect(pageTitle(home, fleet('done'), null)).toBe('Muster');
    expect(pageTitle(home, fleet('running'), null)).toBe('km7: running – Muster');
    expect(pageTitle(home, fleet('stopped', 'k\u202em'), null)).toBe('k[U+202E]m: failed – Muster');
  });
});
