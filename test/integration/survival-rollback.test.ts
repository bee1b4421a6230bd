import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, processesOf, siteFor } from '../support/cli-lab.ts';
import type { CrashLocation } from '../support/crash-trigger.ts';
import { etcdOn } from '../support/etcd-on-host.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
import { isTaskIn, outcomesOf, serviceHistory } from '../support/install-state.ts';
import { journalFaults, readSavedRuns } from '../support/journal-faults.ts';
import { killRounds, type Moment, randomNumbers } from '../support/kill-rounds.ts';
import { eventsOf, linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-surv-rb-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const servers = ['server-1', 'server-2', 'server-3'];
const agents = ['agent-1', 'agent-2'];
const hosts = [...servers, ...agents];
const seed = Number(process.env.MUSTER_TEST_SEED ?? Date.now() % 1_000_000);

vi.setConfig({ testTimeout: 1_800_000 });
/** The timeout of one command on a busy machine. */
const budgetMs = 300_000;

/** One rollback is killed at each of these points, in order. A step that was complete at the kill has no further crash points. */
const rollbackCrashes: readonly CrashLocation[] = [
  'rollback-started',
  'undo-finished@fetch-kubeconfig',
  'undo-started@join-agents/agent-2',
  'undo-applied@join-first-agent',
  'undo-started@join-servers/server-3',
  'undo-started@join-servers/server-2',
  'undo-applied@join-servers/server-3',
  'undo-started@install-initial-server',
  'undo-verified@install-initial-server',
  'undo-applied@prepare-hosts/server-2',
  'undo-finished@stage-bundle',
  'run-finished',
];

/** One cluster. The tests build on each other. */
describe.skipIf(!isRoot)('rolling back RKE2, 3 + 2 (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;
  let bare: ReadonlyMap<string, readonly string[]>;
  const random = randomNumbers(seed);
  const back = ['rollback', 'edge', '--yes', 'edge'];

  beforeAll(async () => {
    process.stdout.write(`random moments of seed ${seed}; for the same again: MUSTER_TEST_SEED=${seed}\n`);
    lab = await createLab({ name, servers: 3, agents: 2 });
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'rke2', user: 'keyed' });
    // Logs in once first, so that the files a login creates are in the snapshot.
    expect((await cli.run(['check', site])).stderr).toBe('');
    bare = new Map(
      await Promise.all(hosts.map(async (host) => [host, await hostSnapshot(lab, host)] as const)),
    );
  });
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  }, 60_000);

  const etcd = () => etcdOn(lab, 'server-1', '/var/lib/rancher/rke2');
  const historyOf = (of: readonly string[]) =>
    Promise.all(
      of.map((host) => serviceHistory(lab, host, servers.includes(host) ? 'rke2-server' : 'rke2-agent')),
    );

  /** @returns the steps that were rolled back. */
  async function rollback(status: string, ...words: readonly string[]): Promise<readonly string[]> {
    const result = await cli.run(['--json', ...back, ...words]);
    expect(result.code, result.stdout.slice(-1500) + result.stderr).toBe(0);
    expect(linesOf(result.stdout).at(-1)).toMatchObject({ type: 'end', status });
    const outcomes = Object.entries(outcomesOf(eventsOf(result.stdout)));
    return outcomes.flatMap(([stepId, outcome]) => (outcome === 'rolled-back' ? [stepId] : [])).toSorted();
  }

  async function runToEnd(words: readonly string[]): Promise<void> {
    const result = await cli.run(words);
    expect(result.code, result.stdout.slice(-1500) + result.stderr).toBe(0);
    expect((await cli.status()).nodes.map(({ status }) => status)).toEqual(hosts.map(() => 'active'));
    expect((await etcd().members()).map(({ name: member }) => member.slice(0, -9)).toSorted()).toEqual(
      servers,
    );
  }

  async function expectBare(of: readonly string[] = hosts): Promise<void> {
    for (const host of of)
      expect(snapshotDiff(bare.get(host) ?? [], await hostSnapshot(lab, host)), host).toEqual([]);
  }

  async function expectConsistent(): Promise<void> {
    const kept = readSavedRuns(cli.home);
    expect(kept.flatMap((run) => journalFaults(run).map((fault) => `${run.run.id}: ${fault}`))).toEqual([]);
    const verified = await cli.run(['--json', 'db', 'verify']);
    expect(linesOf(verified.stdout)).toEqual([{ type: 'verify', problems: [] }]);
    expect(await processesOf(cli)).toEqual([]);
  }

  test('with --only-failed removes the failed node and touches no other', async () => {
    const running = cli.start(['--json', 'up', site]);
    await running.event(isTaskIn('join-agents'));
    await lab.cut('agent-2');
    expect((await running.ended).code).not.toBe(0);
    await lab.heal('agent-2');
    const others = hosts.filter((host) => host !== 'agent-2');
    const before = await historyOf(others);
    expect(await rollback('stopped', '--only-failed')).toEqual(
      ['join-agents', 'prepare-hosts', 'stage-bundle'].map((phase) => `${phase}/agent-2`),
    );
    await expectBare(['agent-2']);
    expect(await historyOf(others)).toEqual(before);
    const { nodes } = await cli.status();
    expect(nodes.map(({ status }) => status)).toEqual(['active', 'active', 'active', 'active', 'pending']);
  });

  test('installs that node again on resume', async () => {
    await runToEnd(['resume', 'edge']);
  });

  test('with --to rolls back later phases and keeps earlier ones', async () => {
    const before = await historyOf(servers);
    expect(await rollback('stopped', '--to', 'join-servers')).toEqual([
      'fetch-kubeconfig',
      'join-agents/agent-2',
      'join-first-agent/agent-1',
    ]);
    expect(await historyOf(servers)).toEqual(before);
    for (const agent of agents) {
      const left = await lab.sh(
        agent,
        'ls -d /etc/rancher /usr/local/bin/rke2* /var/lib/muster/* 2>/dev/null || true',
      );
      expect(left).toContain('/var/lib/muster/before.json');
      expect(left).not.toMatch(/rancher|rke2/);
    }
    expect(await etcd().members()).toHaveLength(3);
  });

  test('with --to an earlier phase removes the joined servers and keeps one member', async () => {
    // The newest run is the one that was partly rolled back.
    const id = readSavedRuns(cli.home).at(-1)?.run.id ?? '';
    const stopped = await cli.run([
      '--json',
      'rollback',
      id,
      '--to',
      'install-initial-server',
      '--yes',
      'edge',
    ]);
    expect(stopped.code, stopped.stdout.slice(-1500)).toBe(0);
    expect((await etcd().members()).map(({ name: member }) => member.slice(0, -9))).toEqual(['server-1']);
  });

  test('installs everything again on resume', async () => {
    await runToEnd(['resume', 'edge']);
    await expectConsistent();
  });

  test('ends with bare hosts and never loses quorum when killed at every crash point', async () => {
    const rounds = killRounds({ cli, budgetMs, afterEach: expectQuorum });
    const run = readSavedRuns(cli.home).at(-1)?.run.id ?? '';
    for (const place of rollbackCrashes) await rounds.at(place, ['rollback', run, '--yes', 'edge']);
    expect(rounds.kills()).toBe(rollbackCrashes.length);
    expect(readSavedRuns(cli.home).at(-1)?.run.status).toBe('rolled-back');
    await expectBare();
    await expectConsistent();
  });

  /** While the initial server exists, etcd must answer, and each member's host must still have its data. */
  async function expectQuorum(where: string): Promise<void> {
    if ((await lab.sh('server-1', 'test -e /usr/local/bin/rke2-killall.sh && echo there || true')) === '')
      return;
    for (const { name: member } of await etcd().members()) {
      const host = member.slice(0, -9);
      const kept = await lab.sh(host, 'cat /var/lib/rancher/rke2/server/db/etcd/name 2>/dev/null || true');
      expect(kept, `${where}: the member of ${host}`).toBe(member);
    }
  }

  test(`ends with bare hosts when killed at random moments (seed ${seed})`, async () => {
    await runToEnd(['up', site]);
    const rounds = killRounds({ cli, budgetMs, afterEach: () => Promise.resolve() });
    const rolledBackCount = () =>
      readSavedRuns(cli.home).filter(({ run }) => run.status === 'rolled-back').length;
    const before = rolledBackCount();
    // A kill can come after the end was saved. Then there is nothing left to roll back.
    const isOver = () => rolledBackCount() > before;
    while (!isOver() && rounds.kills() < 8) if (!(await rounds.atMoment(anyMoment(random), back))) break;
    expect(rounds.kills()).toBeGreaterThanOrEqual(3);
    if (!isOver()) await rounds.toEnd(back);
    await expectBare();
    await expectConsistent();
  });
});

/** Every second kill hits a playbook. */
function anyMoment(random: () => number): Moment {
  const after = random() < 0.6 ? 'first-task' : 'start';
  return { after, ms: Math.round(random() * (after === 'start' ? 8000 : 4000)) };
}
