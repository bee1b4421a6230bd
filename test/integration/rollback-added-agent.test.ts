import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor } from '../support/cli-lab.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
import { outcomesOf } from '../support/install-state.ts';
import { crashingEntry } from '../support/kill-rounds.ts';
import { eventsOf, linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-added-${process.pid}`;
const isRoot = process.getuid?.() === 0;
vi.setConfig({ testTimeout: 900_000 });

const members = ['server-1', 'agent-1'] as const;

/** One cluster that is in use: each test continues where the last one ended. */
describe.skipIf(!isRoot)('rolling back on a running cluster (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;
  /** The cluster in use, and the new host, before the agent was added. */
  let inUse: Readonly<Record<string, readonly string[]>>;
  let bare: readonly string[];

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 2 });
    // Lab hosts know each other's names from the start. Real hosts get them from Muster.
    for (const host of members) await lab.sh(host, "sed -i '/agent-2/d' /etc/hosts");
    cli = await cliFor(lab);
    const small = await siteFor(lab, cli, {
      distribution: 'k3s',
      user: 'keyed',
      edit: (file) => {
        file.deleteIn(['hosts', 'agent-2']);
        file.setIn(['clusters', 'edge', 'agents'], ['agent-1']);
      },
    });
    await up(small, 'done');
    await lab.sh('server-1', 'k3s kubectl create configmap orders --from-literal=count=42');
    site = await siteFor(lab, cli, { distribution: 'k3s', user: 'keyed' });
    // Logs in once first, so that the files a login creates are in the snapshot.
    expect((await cli.run(['check', site])).stderr).toBe('');
    inUse = await stateOfMembers();
    bare = await hostSnapshot(lab, 'agent-2');
  }, 900_000);
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  });

  async function up(file: string, status: string): Promise<void> {
    const result = await cli.run(['--json', 'up', file]);
    expect(result.code, result.stdout.slice(-2000) + result.stderr).toBe(0);
    expect(linesOf(result.stdout).at(-1)).toMatchObject({ type: 'end', status });
  }

  /** Every file outside the distribution's own data, and the process of the service: a restart is a change too. */
  async function stateOfMembers(): Promise<Readonly<Record<string, readonly string[]>>> {
    const found = members.map(async (host) => {
      const files = (await hostSnapshot(lab, host)).filter(
        (line) =>
          /^(?:tree|content|unit file):/.test(line) &&
          !/\/(?:var\/lib\/(?:rancher|kubelet)|root\/\.kube)/.test(line),
      );
      const unit = host === 'server-1' ? 'k3s' : 'k3s-agent';
      return [
        host,
        [...files, await lab.sh(host, `systemctl show ${unit} -p MainPID -p NRestarts`)],
      ] as const;
    });
    return Object.fromEntries(await Promise.all(found));
  }

  async function readyNodes(): Promise<readonly string[]> {
    const nodes = await lab.sh('server-1', 'k3s kubectl get nodes --no-headers');
    const rows = nodes.split('\n').map((line) => line.split(/\s+/));
    return rows.flatMap(([node, status]) => (status === 'Ready' ? [node ?? ''] : [])).toSorted();
  }

  async function expectUntouched(): Promise<void> {
    expect(await readyNodes()).toEqual(['agent-1', 'server-1']);
    expect(await lab.sh('server-1', "k3s kubectl get configmap orders -o jsonpath='{.data.count}'")).toBe(
      '42',
    );
    const now = await stateOfMembers();
    for (const host of members) expect(snapshotDiff(inUse[host] ?? [], now[host] ?? []), host).toEqual([]);
    expect(snapshotDiff(bare, await hostSnapshot(lab, 'agent-2'))).toEqual([]);
    const { nodes, cluster } = await cli.status();
    expect(nodes.map(({ hostname, status }) => `${hostname} ${status}`)).toEqual([
      'server-1 active',
      'agent-1 active',
    ]);
    expect(cluster.installStage).toBe('completed');
  }

  async function rollback(): Promise<readonly string[]> {
    const result = await cli.run(['--json', 'rollback', 'edge', '--yes', 'edge']);
    expect(result.code, result.stdout.slice(-1500) + result.stderr).toBe(0);
    expect(linesOf(result.stdout).at(-1)).toMatchObject({ type: 'end', status: 'rolled-back' });
    const outcomes = Object.entries(outcomesOf(eventsOf(result.stdout)));
    return outcomes.flatMap(([stepId, outcome]) => (outcome === 'rolled-back' ? [stepId] : []));
  }

  test('removes the agent that the run added, and nothing else', async () => {
    await up(site, 'done');
    expect(await readyNodes()).toEqual(['agent-1', 'agent-2', 'server-1']);
    const undone = await rollback();
    expect(undone).toEqual(expect.arrayContaining(['join-first-agent/agent-2', 'prepare-hosts/server-1']));
    expect(undone).not.toContain('install-initial-server/server-1');
    await expectUntouched();
  });

  test('does nothing when run a second time', async () => {
    const again = await cli.run(['rollback', 'edge', '--yes', 'edge']);
    expect(again.code).not.toBe(0);
    expect(again.stderr).toContain('already rolled back. Nothing was changed.');
    await expectUntouched();
  });

  test('removes the agent of a run that was killed and resumed', async () => {
    const options = {
      entry: crashingEntry,
      env: { MUSTER_TEST_CRASH: 'step-applied@join-first-agent/agent-2' },
    };
    expect((await cli.run(['up', site], options)).code).toBe(137);
    const resumed = await cli.run(['resume', 'edge']);
    expect(resumed.code, resumed.stdout.slice(-2000) + resumed.stderr).toBe(0);
    expect(await readyNodes()).toEqual(['agent-1', 'agent-2', 'server-1']);
    await rollback();
    await expectUntouched();
  });

  test('does nothing after a run that changed nothing', async () => {
    await up(site, 'done');
    await up(site, 'unchanged');
    const before = await stateOfMembers();
    const result = await cli.run(['rollback', 'edge', '--yes', 'edge']);
    expect(result.code, result.stderr).toBe(0);
    expect(result.stdout).toMatch(/Nothing to roll back: run \S+ changed nothing\./);
    expect(await stateOfMembers()).toEqual(before);
    expect(await readyNodes()).toEqual(['agent-1', 'agent-2', 'server-1']);
  });
});
