import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import type { Journal } from '../../../src/main/ports/journal.ts';
import { createClusterLocks } from '../../../src/main/remote/lock/cluster-locks.ts';
import { createReportRenderer } from '../../../src/main/reports/report-renderer.ts';
import type { AppDeps } from '../../../src/main/use-cases/deps.ts';
import { hostTargets } from '../../../src/main/use-cases/hosts/host-targets.ts';
import { createActiveRuns } from '../../../src/main/use-cases/runs/active-runs.ts';
import {
  planRun,
  previewRun,
  requireSecrets,
  type StartRequest,
  startRun,
} from '../../../src/main/use-cases/runs/runs.ts';
import { outlineOf } from '../../../src/shared/contract/runs.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { commandStep } from '../../../src/shared/model/fix.ts';
import { clusterIdSchema, nodeIdSchema } from '../../../src/shared/model/ids.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { clusterRow, nodeRow, siteWith } from '../../support/descriptions.ts';
import { markInstalled } from '../../support/sample-cluster.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
});
afterEach(() => database.dispose());

/** Real dependencies. Those outside this process throw unless the test provides them. */
function depsWith(given: Partial<AppDeps>): AppDeps {
  const known = {
    stores: database.stores,
    journal: database.journal,
    clock: database.clock,
    reports: createReportRenderer(),
    runsDirectory: `${database.directory}/runs`,
    owner: { pid: process.pid, startedAt: '2026-03-01T08:00:00.000Z', host: 'test' },
    logSink: () => undefined,
    crash: () => undefined,
    locks: createClusterLocks({ hosts: { writer: () => Promise.reject(new Error('reached for a host')) } }),
    vault: { redact: (text: string) => text, requireKey: async () => undefined },
    createGit: () => ({}),
    ...given,
  };
  const trap = new Proxy(
    {},
    { get: (_, name) => () => Promise.reject(new Error(`reached for ${String(name)}`)) },
  );
  // A dependency that the test does not provide throws an error with its name on every call.
  return new Proxy(known, { get: (target, name) => Reflect.get(target, name) ?? trap }) as unknown as AppDeps;
}

/** A saved cluster whose bundle is on an unplugged USB drive. */
function clusterId() {
  const description = siteWith({ servers: 1, agents: 0 });
  const [cluster] = database.stores.descriptions.apply({
    ...description,
    clusters: [clusterRow({ bundlePath: '/media/usb/rke2' })],
  }).clusters;
  if (cluster === undefined) throw new Error('the description has no cluster');
  return cluster.id;
}

const missingBundle = () =>
  Promise.reject(new MusterError('bundle-unreadable', '/media/usb/rke2 does not exist.'));

describe('a plan', () => {
  it('needs a bundle to install, but not to uninstall', async () => {
    const id = clusterId();
    const bundles: Pick<AppDeps['bundles'], 'verify'> = { verify: missingBundle };
    // The other methods are for running a plan.
    const deps = depsWith({ bundles: bundles as AppDeps['bundles'] });
    await expect(planRun(rootContext(), deps, { clusterId: id, operation: 'install' })).rejects.toMatchObject(
      {
        code: 'bundle-unreadable',
      },
    );
    const { plan } = await planRun(rootContext(), deps, { clusterId: id, operation: 'uninstall' });
    expect(plan.phases.map(({ id: phase }) => phase)).toContain('uninstall-servers');
  });

  it('reports a missing initial server', async () => {
    const description = siteWith({ servers: 0, agents: 1 });
    const [cluster] = database.stores.descriptions.apply(description).clusters;
    const id = cluster?.id ?? clusterIdSchema.parse('none');
    await expect(
      planRun(rootContext(), depsWith({}), { clusterId: id, operation: 'install' }),
    ).rejects.toMatchObject({ code: 'bad-input', message: 'Cluster edge has no initial server.' });
  });
});

describe('starting a run', () => {
  it('starts nothing if the Ansible packages are missing', async () => {
    const missing = new MusterError('ansible-missing', 'The packages are missing.');
    const playbooks: Pick<AppDeps['playbooks'], 'check'> = { check: () => Promise.reject(missing) };
    // The other methods are for running a plan.
    const deps = depsWith({
      playbooks: playbooks as AppDeps['playbooks'],
    });
    database.stores.descriptions.apply(siteWith({ servers: 1, agents: 0 }));
    const started = startRun(rootContext(), deps, { clusterId: clusterRow().id, operation: 'install' });
    await expect(started).rejects.toBe(missing);
    expect(database.journal.runsOf(null)).toEqual([]);
  });
});

describe('starting a plan that was shown', () => {
  it('starts the run only if the plan is unchanged', async () => {
    const playbooks: Pick<AppDeps['playbooks'], 'check'> = { check: async () => undefined };
    // The other methods are for running a plan.
    const active = createActiveRuns(depsWith({ playbooks: playbooks as AppDeps['playbooks'] }));
    const request = { clusterId: clusterId(), operation: 'uninstall' } as const;
    const stale = await previewRun(rootContext(), depsWith({}), request);
    // Saves the site again.
    clusterId();
    const plan = await previewRun(rootContext(), depsWith({}), request);
    for (const other of [stale, { ...plan, pauseBetween: true }]) {
      await expect(
        active.start(rootContext(), { ...request, shown: outlineOf(other) }),
      ).rejects.toMatchObject({
        code: 'run-mismatch',
      });
    }
    expect(database.journal.runsOf(null)).toEqual([]);
    const runId = await active.start(rootContext(), { ...request, shown: outlineOf(plan) });
    expect(database.journal.run(runId)).not.toBeNull();
    await active.close();
  });
});

describe('a plan that removes a1 and a2', () => {
  const confirmed = new MusterError('ansible-missing', 'The removals were confirmed.');

  /** All hosts are down. The start ends at the first check after the confirmation. */
  async function start(confirmation: Partial<StartRequest>, { isShown = false } = {}) {
    const { stores } = database;
    stores.descriptions.apply(siteWith({ servers: 1, agents: 2 }));
    const request = { clusterId: markInstalled(stores).id, operation: 'install' } as const;
    stores.descriptions.apply(siteWith({ servers: 1, agents: 0 }));
    const deps = depsWith({
      hosts: {
        facts: () => Promise.reject(new MusterError('host-unreachable', 'No answer.', { retryable: true })),
      },
      playbooks: { check: () => Promise.reject(confirmed) },
    } as unknown as Partial<AppDeps>);
    const shown = isShown && { shown: outlineOf(await previewRun(rootContext(), deps, request)) };
    return startRun(rootContext(), deps, { ...request, ...shown, ...confirmation });
  }

  it.each<[Partial<StartRequest>, string]>([
    [{}, 'a1, a2'],
    [{ remove: ['a1'] }, 'a2'],
    [{ remove: ['agents'] }, 'a1, a2'],
    [{ typedName: 'edge' }, 'a1, a2'],
  ])('is refused with %j, which does not name %s', async (confirmation, unnamed) => {
    await expect(start(confirmation)).rejects.toMatchObject({
      message: `This would remove nodes that you did not name: ${unnamed}. No host was changed.`,
      fix: [
        expect.any(String),
        commandStep('To drain and remove them', 'up', 'site.yaml', '--remove', 'a1,a2'),
      ],
    });
    expect(database.journal.runsOf(null)).toEqual([]);
  });

  it.each<Partial<StartRequest>>([{}, { typedName: 'Edge' }, { remove: ['a1', 'a2'] }])(
    'is refused with %j if it was shown, because the name of the cluster must be typed',
    async (confirmation) => {
      await expect(start(confirmation, { isShown: true })).rejects.toThrow(
        'did not confirm with the cluster name',
      );
      expect(database.journal.runsOf(null)).toEqual([]);
    },
  );

  it('is accepted if both are named', async () => {
    await expect(start({ remove: ['a2', 'a1'] })).rejects.toBe(confirmed);
  });

  it('is accepted if it was shown and the name of the cluster is typed', async () => {
    await expect(start({ typedName: 'edge' }, { isShown: true })).rejects.toBe(confirmed);
  });
});

describe('a missing vault key', () => {
  it('blocks an install, but not an uninstall', async () => {
    const locked = new MusterError('secret-sealed', 'The key is not there.');
    const vault = {
      requireKey: () => Promise.reject(locked),
    };
    await expect(requireSecrets(rootContext(), { vault }, 'install')).rejects.toBe(locked);
    await expect(requireSecrets(rootContext(), { vault }, 'uninstall')).resolves.toBeUndefined();
  });
});

describe('a run in the background', () => {
  it('warns if its result cannot be saved, and does not crash the process', async () => {
    const warnings: string[] = [];
    const onWarning = (warning: Error) => void warnings.push(warning.message);
    process.on('warning', onWarning);
    const journal: Journal = {
      ...database.journal,
      finishRun: () => {
        throw new MusterError('disk-full', "The laptop's disk is full.");
      },
    };
    const playbooks: Pick<AppDeps['playbooks'], 'check'> = { check: async () => undefined };
    // The other methods are for running a plan.
    const active = createActiveRuns(depsWith({ journal, playbooks: playbooks as AppDeps['playbooks'] }));
    await active.start(rootContext(), { clusterId: clusterId(), operation: 'uninstall' });
    await active.close();
    await expect.poll(() => warnings).not.toEqual([]);
    process.off('warning', onWarning);
    expect(warnings).toEqual(["The laptop's disk is full."]);
  });

  it('can be resumed as soon as the journal is writable again', async () => {
    const full = new MusterError('disk-full', "The laptop's disk is full.");
    let refusals = 3;
    const journal: Journal = {
      ...database.journal,
      finishRun: () => {
        throw full;
      },
      reap: (isAlive) => {
        refusals -= 1;
        if (refusals > 0) throw full;
        return database.journal.reap(isAlive);
      },
    };
    const playbooks: Pick<AppDeps['playbooks'], 'check'> = { check: async () => undefined };
    // The other methods are for running a plan.
    const active = createActiveRuns(depsWith({ journal, playbooks: playbooks as AppDeps['playbooks'] }));
    const runId = await active.start(rootContext(), { clusterId: clusterId(), operation: 'uninstall' });
    await expect.poll(() => database.journal.run(runId)?.status).toBe('interrupted');
    expect(refusals).toBe(0);
    await active.close();
  });
});

describe('SSH targets', () => {
  it('ignore another cluster that has no login', () => {
    const { credentials } = siteWith({ servers: 1, agents: 0 });
    const [credential] = credentials;
    if (credential === undefined) throw new Error('the description has no credential');
    const jump = nodeRow('gate', 'server', { clusterId: null, role: null, credentialId: credential.id });
    const own = nodeRow('s1', 'server', { credentialId: credential.id, jumpHostId: jump.id });
    const other = nodeRow('b1', 'server', { clusterId: clusterIdSchema.parse('cluster-other') });
    const gone = nodeRow('old', 'agent', { status: 'removed' });
    const targets = hostTargets(clusterRow().id, {
      nodes: [jump, own, other, gone],
      credentials,
      clusters: [clusterRow({ credentialId: null })],
    });
    expect([...targets.keys()].sort()).toEqual(['node-gate', 'node-s1']);
    expect(targets.get(nodeIdSchema.parse('node-s1'))?.jump?.name).toBe('gate');
  });
});
