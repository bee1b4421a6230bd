import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Document } from 'yaml';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { ManualCluster, until } from '../lab/manual-cluster.ts';
import { leftoversOn } from '../support/cli-lab.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-watch-${process.pid}`;
const small = { servers: ['server-1'], agents: [] };
const grown = { ...small, agents: ['agent-1'] };
const withSetting = (file: Document) =>
  file.setIn(['hosts', 'agent-1', 'variables'], { 'kubelet-arg': 'max-pods=90' });

/** Each test continues where the last one ended. */
describe.skipIf(process.getuid?.() !== 0)(
  'a node that other tooling joins (skipped without root: hosts need it)',
  () => {
    let cluster: RunningCluster;
    let manual: ManualCluster;

    const onAgent = (line: string) => cluster.lab.sh('agent-1', line);
    const configure = async (token: string) =>
      manual.configure('agent-1', {
        server: manual.joinSettings().server,
        token,
        'kubelet-arg': 'max-pods=90',
      });
    const realToken = async () =>
      (await cluster.lab.sh('server-1', 'cat /var/lib/rancher/k3s/server/agent-token')).trim();
    const isRunning = async () => (await manual.show('agent-1', 'agent')).ActiveState !== 'inactive';

    beforeAll(async () => {
      const hosts = { servers: 1, agents: 1 };
      cluster = await RunningCluster.install({ name, distribution: 'k3s', hosts, anchor: 'server-1' }, small);
      await cluster.kubectl('-n kube-system rollout status deployment/coredns --timeout 180s');
      manual = new ManualCluster(cluster.lab, 'k3s');
    });
    afterAll(() => RunningCluster.remove(name, cluster));

    test('is not joined a second time by Muster, and keeps its install in a rollback', async () => {
      await cluster.muster('onboard', await cluster.site(grown), '--pause-before', 'stage-bundle');
      await manual.install('agent-1', 'agent', defaultVersions.k3s);
      expect(await cluster.exitsWith(3, 'resume', 'edge')).toContain('an earlier installation exists');
      await cluster.cli.run(['rollback', 'edge', '--yes', 'edge']);
      expect(await onAgent('ls /usr/local/bin')).toContain('k3s');
    });

    test('names each missing signal while the host starts', async () => {
      await onAgent('systemctl stop ssh ssh.socket 2>/dev/null; true');
      await onAgent(
        `printf '#!/bin/sh\\necho "status: running"\\n' >/usr/bin/cloud-init; chmod +x /usr/bin/cloud-init`,
      );
      await cluster.muster('onboard', await cluster.site(grown), '--watch-join', '--dry-run');
      const command = cluster.cli.start(['--json', 'onboard', await cluster.site(grown), '--watch-join']);
      const reported = (pattern: RegExp) => command.event((event) => pattern.test(JSON.stringify(event)));
      await reported(/a login on agent-1/);
      await onAgent('systemctl start ssh');
      await reported(/k3s-agent on agent-1.*the status of cloud-init is \\"running/);
      await configure('not-the-token');
      await onAgent('systemctl enable --now --no-block k3s-agent');
      const { code, stdout, stderr } = await command.ended;
      expect([code, stdout.slice(-3000) + stderr]).toEqual([4, expect.stringMatching(/agent-1: [^"]*token/)]);
    });

    test('is not stopped by a rollback while the cluster does not list it', async () => {
      await cluster.rollBack();
      expect(await isRunning()).toBe(true);
    });

    test('is not taken over while the site file lacks one of its settings', async () => {
      await manual.stop('agent-1', 'agent');
      await onAgent('sleep 3');
      const command = cluster.cli.start(['--json', 'onboard', await cluster.site(grown), '--watch-join']);
      await command.event((event) => JSON.stringify(event).includes('k3s-agent on agent-1'));
      await configure(await realToken());
      await onAgent('systemctl restart --no-block k3s-agent');
      const { code, stdout } = await command.ended;
      expect(code, stdout.slice(-2000)).toBe(4);
      expect(stdout).toContain('kubelet-arg is max-pods=90 on the host');
    });

    test('passes all checks, and needs no change afterwards', async () => {
      const started = await cluster.startOf('agent-1');
      const site = await cluster.site({ ...grown, edit: withSetting });
      expect(await cluster.exitsWith(3, 'plan', site)).toContain('an earlier installation exists');
      expect(await cluster.muster('resume', 'edge', '--accept', 'site-file')).toContain(
        'reaches pods on 1 node',
      );
      expect(await cluster.muster('up', site, '--dry-run')).not.toMatch(/restart|BLOCKER/);
      expect(await cluster.startOf('agent-1')).toBe(started);
    });

    test('is drained and stopped by a rollback, and keeps its own files', async () => {
      await cluster.runWorkloadOn('agent-1');
      await cluster.rollBack();
      await cluster.expectMembers(small);
      expect(await cluster.workloadNodes()).toEqual(['server-1', 'server-1']);
      expect(await isRunning()).toBe(false);
      expect(await cluster.configOf('agent-1')).not.toContain('Muster');
      expect(
        await onAgent('pgrep containerd || :; ls -d /var/lib/muster /usr/local/bin/k3s 2>/dev/null || :'),
      ).toBe('/usr/local/bin/k3s\n');
    });

    test('stays in the cluster after a rollback if it had joined before the run', async () => {
      await onAgent('systemctl enable --now k3s-agent');
      await until(() => cluster.kubectl('wait --for condition=Ready --timeout 60s node agent-1'));
      const site = await cluster.site({ ...grown, edit: withSetting });
      expect(await cluster.exitsWith(2, 'onboard', site)).toContain('--watch-join');
      await cluster.muster('onboard', site, '--watch-join', '--skip', 'check-network=tested');
      await cluster.rollBack();
      await cluster.expectMembers(grown);
      expect(await cluster.configOf('agent-1')).not.toContain('Muster');
    });

    test('can be removed like any other node', async () => {
      await cluster.muster(
        'onboard',
        await cluster.site({ ...grown, edit: withSetting }),
        '--watch-join',
        '--skip',
        'check-network=tested',
      );
      await cluster.muster('remove', 'agent-1', '--yes', 'edge');
      expect(await leftoversOn(cluster.lab, 'agent-1')).toBe('');
    });
  },
);
