import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, leftoversOn, siteFor } from '../support/cli-lab.ts';
import { etcdOn } from '../support/etcd-on-host.ts';
import type { MusterCli } from '../support/muster-cli.ts';

const isRoot = process.getuid?.() === 0;
const dataDir = '/var/lib/rancher/k3s';
vi.setConfig({ testTimeout: 900_000 });

/** Hosts that lose their disks while the rest of the cluster runs on. */
describe.skipIf(!isRoot)('hosts that were rebuilt (skipped without root: hosts need it)', () => {
  const name = `test-rebuilt-${process.pid}`;
  let lab: Lab;
  let cli: MusterCli;
  let site: string;
  let clusterId: string;

  const kubectl = (host: string, words: string) =>
    lab.sh(host, `k3s kubectl --cache-dir=/tmp/kubectl-cache ${words}`);
  const clusterOf = (host: string) =>
    lab.sh(host, `sha256sum ${dataDir}/agent/server-ca.crt | cut -d' ' -f1`);
  const memberHosts = async (host: string) =>
    (await etcdOn(lab, host, dataDir).members()).map(({ name: member }) => member.slice(0, -9)).toSorted();

  async function expectOneCluster(): Promise<void> {
    for (const { name: host } of lab.hosts) expect(await clusterOf(host), host).toBe(clusterId);
    expect(await memberHosts('server-2')).toEqual(['server-1', 'server-2', 'server-3']);
    expect(await kubectl('server-1', 'get configmap proof -o jsonpath={.data.made}')).toBe('before');
  }

  beforeAll(async () => {
    lab = await createLab({ name, servers: 3, agents: 1 });
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'k3s', user: 'keyed' });
    const installed = await cli.run(['up', site]);
    expect(installed.code, installed.stderr).toBe(0);
    await kubectl('server-1', 'create configmap proof --from-literal=made=before');
    clusterId = await clusterOf('server-1');
  });
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  });

  test('a new disk in the initial server: a laptop that knows nothing of the cluster creates no second one', async () => {
    await lab.reset('server-1');
    const other = await cliFor(lab);
    onTestFinished(() => other.dispose());
    const withoutRoles = await siteFor(lab, other, {
      distribution: 'k3s',
      user: 'keyed',
      edit: (file) => {
        file.setIn(['clusters', 'edge', 'servers'], { 'server-1': { initial: true } });
        file.deleteIn(['clusters', 'edge', 'agents']);
        for (const host of lab.hosts) file.setIn(['hosts', host.name, 'credential'], 'engineer');
      },
    });
    for (const command of ['check', 'up']) {
      const refused = await other.run([command, withoutRoles]);
      expect(refused.stdout).toContain('a cluster exists on spare hosts: server-2, server-3');
      expect(refused.code).toBe(3);
    }
    const whole = await other.run(['up', await siteFor(lab, other, { distribution: 'k3s', user: 'keyed' })]);
    expect(whole.stdout).toContain('work from the laptop that installed it');
    expect(await leftoversOn(lab, 'server-1')).toBe('');
  });

  test('a new disk in the initial server: it joins the running cluster and creates no second one', async () => {
    const checked = await cli.run(['check', site]);
    expect(checked.stdout + checked.stderr).toContain(
      'server-1 has no cluster data, but the cluster is running on server-2, server-3',
    );
    const again = await cli.run(['up', site]);
    expect(again.code, again.stdout.slice(-2000) + again.stderr).toBe(0);
    await expectOneCluster();
  });

  test('an initial server that joined keeps its join address and token when a run starts it again', async () => {
    const configuration = () => lab.sh('server-1', 'sha256sum /etc/rancher/k3s/config.yaml');
    const before = await configuration();
    await lab.sh('server-1', 'systemctl stop k3s');
    const again = await cli.run(['up', site]);
    expect(again.code, again.stdout.slice(-2000) + again.stderr).toBe(0);
    expect(await configuration()).toBe(before);
  });

  test('a new disk in a joining server and in an agent: both join again under their names', async () => {
    await Promise.all([lab.reset('server-3'), lab.reset('agent-1')]);
    const again = await cli.run(['up', site]);
    expect(again.code, again.stdout.slice(-2000) + again.stderr).toBe(0);
    await expectOneCluster();
  });

  test('a second cluster that the initial server created on an empty disk stops a run and a rollback before any change', async () => {
    // Without its data, the service of an initial server creates a cluster by itself.
    await lab.sh(
      'server-1',
      `systemctl stop k3s; k3s-killall.sh >/dev/null 2>&1; rm -rf ${dataDir}/server ${dataDir}/agent`,
    );
    await lab.sh(
      'server-1',
      "sed -i '/server:/d' /etc/rancher/k3s/config.yaml; systemctl start --no-block k3s",
    );
    await expect.poll(() => clusterOf('server-1').catch(() => '')).toMatch(/^[0-9a-f]{64}/);
    expect(await clusterOf('server-1')).not.toBe(clusterId);
    // The last run installed server-3, which the empty cluster does not know.
    const rollback = await cli.run(['rollback', 'edge', '--yes', 'edge']);
    expect(rollback.stderr).toContain(
      'Nothing was rolled back, because the hosts belong to 2 different clusters',
    );
    expect(await clusterOf('server-3')).toBe(clusterId);
    const refused = await cli.run(['up', site]);
    expect(refused.code).toBe(3);
    expect(refused.stderr + refused.stdout).toContain('belong to 2 different clusters');
    expect(await kubectl('server-2', 'get configmap proof -o jsonpath={.data.made}')).toBe('before');
  });
});
