import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor } from '../support/cli-lab.ts';
import { etcdOn } from '../support/etcd-on-host.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
import { isTaskIn, outcomesOf, serviceHistory } from '../support/install-state.ts';
import { readSavedRuns } from '../support/journal-faults.ts';
import { crashingEntry } from '../support/kill-rounds.ts';
import { eventsOf, linesOf, type MusterCli } from '../support/muster-cli.ts';

const isRoot = process.getuid?.() === 0;
vi.setConfig({ testTimeout: 900_000 });

const shapes = [
  { distribution: 'k3s', servers: 1, agents: 1 },
  { distribution: 'rke2', servers: 3, agents: 1 },
] as const;

describe.skipIf(!isRoot).each(shapes)(
  'rolling back $distribution, $servers + $agents (skipped without root: hosts need it)',
  ({ distribution, servers, agents }) => {
    const name = `test-bare-${distribution}-${process.pid}`;
    let lab: Lab;
    let cli: MusterCli;
    let site: string;
    let hosts: readonly string[];
    let bare: ReadonlyMap<string, readonly string[]>;

    beforeAll(async () => {
      lab = await createLab({ name, servers, agents });
      cli = await cliFor(lab);
      site = await siteFor(lab, cli, { distribution, user: 'keyed' });
      hosts = lab.hosts.map((host) => host.name);
      for (const host of hosts) await lab.sh(host, 'systemctl is-system-running --wait >/dev/null || true');
      // Logs in once first, so that the files a login creates are in the snapshot.
      expect((await cli.run(['check', site])).stderr).toBe('');
      bare = new Map(
        await Promise.all(hosts.map(async (host) => [host, await hostSnapshot(lab, host)] as const)),
      );
    });
    afterAll(async () => {
      await cli?.dispose();
      await removeLab(name);
    });

    /** @returns the steps that were rolled back, with their hosts. */
    async function rollback(status: string, ...words: readonly string[]): Promise<readonly string[]> {
      const result = await cli.run(['--json', 'rollback', 'edge', ...words, '--yes', 'edge']);
      expect(result.code, result.stdout.slice(-1500) + result.stderr).toBe(0);
      expect(linesOf(result.stdout).at(-1)).toMatchObject({ type: 'end', status });
      const outcomes = Object.entries(outcomesOf(eventsOf(result.stdout)));
      return outcomes.filter(([, outcome]) => outcome === 'rolled-back').map(([stepId]) => stepId);
    }

    const etcd = () => etcdOn(lab, 'server-1', '/var/lib/rancher/rke2');
    const memberHosts = async () =>
      (await etcd().members()).map(({ name: member }) => member.slice(0, -9)).toSorted();

    async function expectBare(host: string): Promise<void> {
      expect(snapshotDiff(bare.get(host) ?? [], await hostSnapshot(lab, host)), host).toEqual([]);
    }

    const testJoining = servers > 1 ? test : () => undefined;
    testJoining('removes the etcd member of a server that never became a node', async () => {
      // The process dies before it changes the server. The member is added by hand, as an interrupted install would leave it.
      const options = {
        entry: crashingEntry,
        env: { MUSTER_TEST_CRASH: 'step-started@join-servers/server-3' },
      };
      expect((await cli.run(['up', site], options)).code).toBe(137);
      await etcd().addLearner(`https://${lab.host('server-3').address}:2380`);
      expect(await etcd().members()).toHaveLength(3);
      const undone = await rollback('stopped', '--only-failed');
      expect(undone).toContain('join-servers/server-3');
      expect(await memberHosts()).toEqual(['server-1', 'server-2']);
      await expectBare('server-3');
    });

    testJoining('rolls back a server whose join was interrupted, and removes its etcd member', async () => {
      const command = cli.start(['--json', 'resume', 'edge']);
      await command.event(isTaskIn('join-servers'));
      await expect
        .poll(() =>
          lab.sh('server-3', 'test -e /var/lib/rancher/rke2/server/db/etcd/name && echo begun || true'),
        )
        .toBe('begun\n');
      command.signal('SIGKILL');
      await command.ended;
      const undone = await rollback('stopped', '--only-failed');
      expect(undone.toSorted()).toEqual(
        ['join-servers', 'prepare-hosts', 'stage-bundle'].map((phase) => `${phase}/server-3`),
      );
      expect(await memberHosts()).toEqual(['server-1', 'server-2']);
      await expectBare('server-3');
    });

    /** Resumes the run of the earlier tests, because a rollback covers only one run. */
    async function install(): Promise<void> {
      const hasStarted = readSavedRuns(cli.home).length > 0;
      const installed = await cli.run(hasStarted ? ['resume', 'edge'] : ['up', site]);
      expect(installed.code, installed.stderr).toBe(0);
    }

    // Once is enough, and K3s is the quicker one.
    const testOnce = distribution === 'k3s' ? test : () => undefined;
    testOnce('rolls back to a phase and keeps the earlier phases', async () => {
      await install();
      const before = await serviceHistory(lab, 'server-1', 'k3s');
      const undone = await rollback('stopped', '--to', 'install-initial-server');
      expect(undone.toSorted()).toEqual(['fetch-kubeconfig', 'join-first-agent/agent-1']);
      expect(await serviceHistory(lab, 'server-1', 'k3s')).toBe(before);
      expect(
        await lab.sh(
          'server-1',
          'k3s kubectl --cache-dir=/tmp/kubectl-cache get nodes --no-headers | cut -d" " -f1',
        ),
      ).toBe('server-1\n');
      const left = await lab.sh(
        'agent-1',
        'ls -d /etc/rancher /usr/local/bin/k3s* /var/lib/muster/* 2>/dev/null || true',
      );
      expect(left).toMatch(/^\/var\/lib\/muster\/before\.json$/m);
      expect(left).not.toMatch(/rancher|k3s/);
    });

    test('leaves every host as it was found', async () => {
      await install();
      const undone = await rollback('rolled-back');
      for (const host of hosts)
        expect(undone).toEqual(expect.arrayContaining([`prepare-hosts/${host}`, `stage-bundle/${host}`]));
      for (const host of hosts) await expectBare(host);
    });

    test('leaves a consistent database without the token and kubeconfig', async () => {
      const verified = await cli.run(['--json', 'db', 'verify']);
      expect(linesOf(verified.stdout)).toEqual([{ type: 'verify', problems: [] }]);
      const { cluster, nodes } = await cli.status();
      expect(cluster.installStage).toBe('none');
      expect(nodes).toEqual([]);
      expect((await cli.run(['kubeconfig'])).code).toBe(2);
    });
  },
);
