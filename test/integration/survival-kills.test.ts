import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, processesOf, siteFor } from '../support/cli-lab.ts';
import {
  clusterShape,
  countServiceEvents,
  type ShapedCluster,
  stableIdsOf,
} from '../support/cluster-shape.ts';
import type { CrashLocation } from '../support/crash-trigger.ts';
import { programsOn } from '../support/host-programs.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
import { completedSteps, journalFaults, readSavedRuns } from '../support/journal-faults.ts';
import { type KillRounds, killRounds, type Moment, randomNumbers } from '../support/kill-rounds.ts';
import { linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-kills-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const hosts = ['server-1', 'agent-1'] as const;
const seed = Number(process.env.MUSTER_TEST_SEED ?? Date.now() % 1_000_000);

// It takes minutes. This timeout allows for a busy machine.
vi.setConfig({ testTimeout: 1_800_000 });
/** The timeout of one command. */
const budgetMs = 240_000;

/** One install is killed at each of these points, in order. */
const installCrashes: readonly CrashLocation[] = [
  'run-started',
  'phase-started@connect',
  'step-verified@connect/agent-1',
  'phase-finished@gather-facts',
  'step-started@lock-cluster',
  'step-applied@lock-cluster',
  'phase-finished@preflight',
  'phase-started@stage-bundle',
  'step-started@stage-bundle/agent-1',
  'step-finished@stage-bundle',
  'phase-finished@stage-bundle',
  'step-started@prepare-hosts/server-1',
  'step-applied@prepare-hosts/server-1',
  'step-verified@prepare-hosts/agent-1',
  'phase-finished@prepare-hosts',
  'step-started@install-initial-server',
  'step-applied@install-initial-server',
  'step-verified@install-initial-server',
  'stage-reached@install-initial-server',
  'phase-finished@install-initial-server',
  'phase-started@join-first-agent',
  'step-started@join-first-agent',
  'step-applied@join-first-agent',
  'step-verified@join-first-agent',
  'phase-finished@join-first-agent',
  'step-started@fetch-kubeconfig',
  'step-finished@fetch-kubeconfig',
  'step-verified@verify-cluster',
  'stage-reached@verify-cluster',
  'step-applied@report',
  'run-finished',
];

/** The same for the rollback. */
const rollbackCrashes: readonly CrashLocation[] = [
  'rollback-started',
  'undo-started@fetch-kubeconfig',
  'undo-finished@fetch-kubeconfig',
  'undo-started@join-first-agent',
  'undo-applied@join-first-agent',
  'undo-started@install-initial-server',
  'undo-verified@install-initial-server',
  'undo-applied@prepare-hosts/agent-1',
  'undo-started@stage-bundle',
  'undo-finished@stage-bundle',
  'run-finished',
];

/** Two hosts are installed and rolled back once without interruption, then again with repeated kills. */
describe.skipIf(!isRoot)('repeated kills (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;
  let cluster: ShapedCluster;
  let bare: ReadonlyMap<string, BareState>;
  let uninterrupted: Awaited<ReturnType<typeof clusterShape>>;
  const random = randomNumbers(seed);
  const killed: Record<string, number> = {};

  const back = ['rollback', 'edge', '--yes', 'edge'];

  beforeAll(async () => {
    process.stdout.write(`random moments of seed ${seed}; for the same again: MUSTER_TEST_SEED=${seed}\n`);
    lab = await createLab({ name, servers: 1, agents: 1 });
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'k3s', user: 'keyed' });
    cluster = { lab, server: 'server-1', agents: ['agent-1'] };
    // Logs in once first, so that the files a login creates are in the snapshot.
    expect((await cli.run(['check', site])).stderr).toBe('');
    bare = new Map(await Promise.all(hosts.map(async (host) => [host, await bareStateOf(host)] as const)));
    const installed = await cli.run(['up', site]);
    expect(installed.code, installed.stdout.slice(-1500) + installed.stderr).toBe(0);
    uninterrupted = await clusterShape(cluster);
    const taken = await cli.run(back);
    expect(taken.code, taken.stdout.slice(-1500) + taken.stderr).toBe(0);
  });
  afterAll(async () => {
    process.stdout.write(`${JSON.stringify(killed)} kills\n`);
    await cli?.dispose();
    await removeLab(name);
  }, 60_000);

  interface BareState {
    readonly snapshot: readonly string[];
    readonly programs: string;
  }
  async function bareStateOf(host: string): Promise<BareState> {
    return { snapshot: await hostSnapshot(lab, host), programs: await programsOn(lab, host) };
  }

  /** After each kill, checks that nothing is lost or repeated. */
  function installRounds(): KillRounds {
    let settled: ReadonlyMap<string, string> = new Map();
    let completedRunId = '';
    const made = new Map<string, string>();
    return killRounds({
      cli,
      budgetMs,
      afterEach: async () => {
        const run = readSavedRuns(cli.home).at(-1);
        if (run?.run.operation !== 'install') return;
        // A kill can come before the new run is saved. Steps of another run do not count.
        if (run.run.id !== completedRunId) settled = new Map();
        completedRunId = run.run.id;
        const now = completedSteps(run);
        expect(Object.fromEntries([...now].filter(([step]) => settled.has(step)))).toEqual(
          Object.fromEntries(settled),
        );
        settled = now;
        for (const [what, is] of await stableIdsOf(cluster)) {
          expect(is, 'made once').toBe(made.get(what) ?? is);
          made.set(what, is);
        }
      },
    });
  }

  async function expectConsistent(): Promise<void> {
    const kept = readSavedRuns(cli.home);
    expect(kept.flatMap((run) => journalFaults(run).map((fault) => `${run.run.id}: ${fault}`))).toEqual([]);
    const verified = await cli.run(['--json', 'db', 'verify']);
    expect(linesOf(verified.stdout)).toEqual([{ type: 'verify', problems: [] }]);
  }

  async function expectNothingLeft(): Promise<void> {
    expect(await processesOf(cli)).toEqual([]);
    for (const below of await readdir(cli.temporary)) {
      expect(await readdir(join(cli.temporary, below)), below).toEqual([]);
    }
    for (const host of hosts) {
      expect(await lab.sh(host, 'ls /var/lib/muster/lease.json 2>/dev/null || true')).toBe('');
      const files = await lab.sh(
        host,
        "find /tmp /var/tmp /root /home -iname '*ansible-tmp*' -o -path '/tmp/muster*'",
      );
      expect(files, host).toBe('');
    }
  }

  /** Expects that the services were started once since then, and never stopped. */
  async function expectStartedOnce(before: Readonly<Record<string, number>>): Promise<void> {
    const now = await countServiceEvents(cluster, 'starts');
    const since = hosts.map((host) => (now[host] ?? 0) - (before[host] ?? 0));
    expect(since).toEqual([1, 1]);
  }

  async function expectSameAsUninterrupted(): Promise<void> {
    expect(await clusterShape(cluster)).toEqual(uninterrupted);
    const { nodes, cluster: saved } = await cli.status();
    expect(nodes.map(({ status }) => status)).toEqual(['active', 'active']);
    expect(saved.installStage).toBe('completed');
    // A new run must find no changes.
    const again = await cli.run(['--json', 'up', site]);
    expect(linesOf(again.stdout).at(-1), again.stderr).toMatchObject({ type: 'end', status: 'unchanged' });
  }

  test('end in the same cluster, at every crash point of an install', async () => {
    const starts = await countServiceEvents(cluster, 'starts');
    const rounds = installRounds();
    for (const [index, place] of installCrashes.entries()) {
      await rounds.at(place, index === 0 ? ['up', site] : ['resume', 'edge']);
    }
    killed.install = rounds.kills();
    expect(rounds.kills()).toBe(installCrashes.length);
    expect((await cli.status()).run).toMatchObject({ operation: 'install', status: 'done' });
    await expectStartedOnce(starts);
    await expectSameAsUninterrupted();
    await expectNothingLeft();
    await expectConsistent();
  });

  test('end with bare hosts, at every crash point of a rollback', async () => {
    const stops = await countServiceEvents(cluster, 'stops');
    const rounds = killRounds({ cli, budgetMs, afterEach: () => Promise.resolve() });
    // The killed install itself; the run after it found nothing to do.
    const install = readSavedRuns(cli.home).at(-2)?.run.id ?? '';
    for (const place of rollbackCrashes) await rounds.at(place, ['rollback', install, '--yes', 'edge']);
    killed.rollback = rounds.kills();
    expect(readSavedRuns(cli.home).at(-2)?.run.status).toBe('rolled-back');
    await expectRolledBackOnce(stops);
  });

  async function expectRolledBackOnce(stops: Readonly<Record<string, number>>): Promise<void> {
    await expectBare();
    const now = await countServiceEvents(cluster, 'stops');
    expect(hosts.map((host) => (now[host] ?? 0) - (stops[host] ?? 0))).toEqual([1, 1]);
    expect((await cli.status()).nodes).toEqual([]);
    await expectNothingLeft();
    await expectConsistent();
  }

  async function expectBare(): Promise<void> {
    for (const host of hosts) {
      const before = bare.get(host);
      expect(snapshotDiff(before?.snapshot ?? [], await hostSnapshot(lab, host)), host).toEqual([]);
      await expect
        .poll(() => programsOn(lab, host), { timeout: 20_000, interval: 1000 })
        .toBe(before?.programs);
    }
  }

  test(`end in the same cluster, at random moments of an install (seed ${seed})`, async () => {
    const starts = await countServiceEvents(cluster, 'starts');
    const rounds = installRounds();
    // Always the same run: a rollback undoes one run, and the next test wants bare hosts.
    const next = () => {
      const open = readSavedRuns(cli.home).at(-1)?.run;
      const isOpen = open?.operation === 'install' && ['running', 'interrupted'].includes(open.status);
      return isOpen ? ['resume', 'edge'] : ['up', site];
    };
    while (rounds.kills() < 12) if (!(await rounds.atMoment(anyMoment(random), next()))) break;
    killed.installAtRandom = rounds.kills();
    expect(rounds.kills()).toBeGreaterThanOrEqual(6);
    await rounds.toEnd(next());
    await expectStartedOnce(starts);
    await expectSameAsUninterrupted();
    await expectNothingLeft();
    await expectConsistent();
  });

  test(`end with bare hosts, at random moments of a rollback (seed ${seed})`, async () => {
    const stops = await countServiceEvents(cluster, 'stops');
    const rounds = killRounds({ cli, budgetMs, afterEach: () => Promise.resolve() });
    const rolledBackCount = () =>
      readSavedRuns(cli.home).filter(({ run }) => run.status === 'rolled-back').length;
    const before = rolledBackCount();
    // A kill can come after the end was saved. Then there is nothing left to roll back.
    const isOver = () => rolledBackCount() > before;
    // The runs after it changed nothing.
    const install = readSavedRuns(cli.home).findLast(({ run }) => run.status === 'done')?.run.id ?? '';
    const rollBack = ['rollback', install, '--yes', 'edge'];
    while (!isOver() && rounds.kills() < 6) if (!(await rounds.atMoment(anyMoment(random), rollBack))) break;
    killed.rollbackAtRandom = rounds.kills();
    if (!isOver()) await rounds.toEnd(rollBack);
    await expectRolledBackOnce(stops);
    const sum = Object.values(killed).reduce((all, some) => all + some, 0);
    expect(sum).toBeGreaterThanOrEqual(40);
  });
});

/** Every second kill hits a playbook. */
function anyMoment(random: () => number): Moment {
  const after = random() < 0.6 ? 'first-task' : 'start';
  return { after, ms: Math.round(random() * (after === 'start' ? 6000 : 2500)) };
}
