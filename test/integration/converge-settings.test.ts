import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Document } from 'yaml';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-settings-${process.pid}`;
const nodes = { servers: ['server-1'], agents: ['agent-1'] };
const setting = (...path: readonly string[]) => ['clusters', 'edge', ...path];

/** The tests build on each other. */
describe.skipIf(process.getuid?.() !== 0)(
  'changing the settings of RKE2 (skipped without root: hosts need it)',
  () => {
    let edge: RunningCluster;
    const labelled = (file: Document) => file.setIn(['hosts', 'agent-1', 'labels'], { zone: 'a', rack: '1' });
    const siteWith = (edit: (file: Document) => void = () => undefined) =>
      edge.site({
        ...nodes,
        edit: (file) => {
          labelled(file);
          edit(file);
        },
      });
    const starts = () => Promise.all([edge.startOf('server-1'), edge.startOf('agent-1')]);
    const files = () =>
      Promise.all(
        ['server-1', 'agent-1'].map((host) =>
          edge.lab.sh(host, 'cd /etc/rancher/rke2; ls; cat config.yaml registries.yaml 2>&1 || true'),
        ),
      );
    const labels = () =>
      edge.kubectl(
        'get node agent-1 -o jsonpath="{.metadata.labels.zone} {.metadata.labels.rack} {.metadata.labels.own} {.spec.taints[*].key}"',
      );

    beforeAll(async () => {
      const options = {
        name,
        distribution: 'rke2',
        hosts: { servers: 1, agents: 2 },
        anchor: 'server-1',
      } as const;
      edge = await RunningCluster.install(options, { ...nodes, edit: labelled });
      await edge.runWorkloadOn('agent-1');
    });
    afterAll(() => RunningCluster.remove(name, edge));

    test('plans no phase that changes a host when nothing differs', async () => {
      const output = await edge.muster('up', await siteWith());
      expect(output).toContain('No changes');
      expect(output).not.toMatch(/Stage bundle|Prepare hosts|Join|Restart|Save snapshot/);
    });

    test('needs no bundle for a change that installs nothing', async () => {
      const site = await siteWith((file) => file.setIn(setting('bundle'), '/media/unplugged'));
      expect(await edge.muster('up', site)).toContain('No changes');
      await edge.muster('plan', await siteWith());
    });

    test('changes labels and taints without a restart, keeps those of others, and rolls back', async () => {
      await edge.kubectl('label node agent-1 own=kept');
      const [before, filesBefore] = [await starts(), await files()];
      const site = await siteWith((file) => {
        file.setIn(['hosts', 'agent-1', 'labels'], { zone: 'b' });
        file.setIn(['hosts', 'agent-1', 'taints'], ['gpu=yes:NoSchedule']);
      });
      await edge.muster('up', site);
      expect(await labels()).toBe('b  kept gpu');
      expect(await edge.muster('up', site, '--dry-run')).toContain('Nothing to do');
      await edge.rollBack();
      expect(await labels()).toBe('a 1 kept');
      expect([await starts(), await files()]).toEqual([before, filesBefore]);
    });

    test('applies TLS names and a registry while the workload keeps answering, and rolls back', async () => {
      const before = await files();
      const site = await siteWith((file) => {
        file.setIn(setting('tlsSans'), ['api.site', '*.lab']);
        file.setIn(setting('registry'), {
          mirrors: { 'docker.io': { endpoints: ['https://registry.site:5000'] } },
        });
      });
      expect(await edge.muster('up', site, '--dry-run')).toContain('tlsSans: not set → api.site');
      expect(await files()).toEqual(before);
      await edge.whileServing(() => edge.muster('up', site));
      expect(await edge.kubectl('--tls-server-name api.site get --raw /readyz')).toBe('ok');
      expect(await edge.lab.sh('agent-1', 'cat /etc/rancher/rke2/registries.yaml')).toContain(
        'registry.site:5000',
      );
      expect(await edge.muster('up', site, '--dry-run')).toContain('Nothing to do');
      await edge.whileServing(() => edge.rollBack());
      expect(await files()).toEqual(before);
      expect(await edge.muster('up', await siteWith())).toContain('No changes');
    });

    test('delivers files and the proxy, notices changes to them, and rolls back', async () => {
      const before = await files();
      const proxyOf = (host: string) =>
        edge.lab.sh(
          host,
          `tr '\\0' '\\n' </proc/$(systemctl show -p MainPID --value rke2-agent)/environ | grep PROXY || true`,
        );
      const withFiles = (content: Record<string, string>, proxy?: object) =>
        siteWith((file) => {
          file.setIn(setting('files'), content);
          if (proxy !== undefined) file.setIn(setting('proxy'), proxy);
        });
      const first = await withFiles(
        { 'ca.pem': 'one\n', 'manifests/a.yaml': '# a\n' },
        { url: 'http://proxy.site:3128' },
      );
      expect(await edge.muster('up', first)).toContain('files.ca.pem: not set → as in the site file');
      expect(await proxyOf('agent-1')).toMatch(
        /HTTPS_PROXY=http:\/\/proxy\.site:3128\nNO_PROXY=.*10\.43\.0\.0\/16/,
      );
      expect(await edge.muster('up', first, '--dry-run')).toContain('Nothing to do');
      const second = await edge.muster('up', await withFiles({ 'ca.pem': 'two\n' }), '--dry-run');
      for (const line of [
        'files.ca.pem: other content',
        'files.manifests/a.yaml: on the host → not set',
        'proxy: on the host',
      ])
        expect(second).toContain(line);
      await edge.rollBack();
      expect([await files(), await proxyOf('agent-1')]).toEqual([before, '']);
    });

    test('refuses a setting that cannot change after the install, by name', async () => {
      const before = await starts();
      const site = await siteWith((file) => file.setIn(setting('clusterCidr'), '10.50.0.0/16'));
      expect(await edge.exitsWith(3, 'up', site)).toContain('clusterCidr cannot change after the install');
      expect(await starts()).toEqual(before);
    });

    test('refuses a registry whose CA file is not on the hosts', async () => {
      const registry = { configs: { 'registry.site:5000': { caFile: '/etc/site/ca.pem' } } };
      const site = await siteWith((file) => file.setIn(setting('registry'), registry));
      expect(await edge.exitsWith(3, 'up', site)).toContain('/etc/site/ca.pem, which is missing on the host');
    });

    test('restores the settings of a stopped node when its repair is rolled back', async () => {
      const before = await files();
      await edge.lab.sh('agent-1', 'systemctl stop rke2-agent');
      await edge.muster(
        'up',
        await siteWith((file) => file.setIn(['hosts', 'agent-1', 'variables'], { debug: true })),
      );
      expect(await edge.configOf('agent-1')).toContain('debug: true');
      await edge.rollBack();
      expect(await files()).toEqual(before);
      await edge.muster('up', await siteWith());
    });

    test('shows and fixes drift, and restarts only the node that has it', async () => {
      const [before, [server]] = [await files(), await starts()];
      await edge.lab.sh('agent-1', 'echo "debug: true" >> /etc/rancher/rke2/config.yaml');
      await edge.kubectl('label node agent-1 zone=z --overwrite');
      const output = await edge.muster('up', await siteWith());
      expect(output).toContain('variables.debug: true → not set');
      expect(output).toContain('set label zone=a');
      expect(await labels()).toBe('a 1 kept');
      expect((await files()).map((text) => text.replace('muster-backups\n', ''))).toEqual(before);
      expect(await edge.startOf('server-1')).toBe(server);
    });

    test('restarts a node whose environment file changed after it started', async () => {
      const before = await edge.startOf('agent-1');
      await edge.lab.sh(
        'agent-1',
        'echo NO_PROXY=site > /etc/default/rke2-agent; touch -d yesterday /etc/default/rke2-agent',
      );
      expect(await edge.muster('up', await siteWith())).toContain(
        '/etc/default/rke2-agent changed after the service started',
      );
      expect(await edge.startOf('agent-1')).not.toBe(before);
    });

    test('restarts only the named node on request', async () => {
      const [server, agent] = await starts();
      await edge.muster('restart', 'agent-1');
      expect(await edge.startOf('agent-1')).not.toBe(agent);
      expect(await edge.startOf('server-1')).toBe(server);
    });

    test('stops at a setting that breaks the server, before any agent, and a rollback repairs it', async () => {
      const agent = await edge.startOf('agent-1');
      const output = await edge.exitsWith(
        4,
        'up',
        await siteWith((file) => file.setIn(setting('variables'), { profile: 'unknown' })),
      );
      expect(output).toContain('invalid value provided for --profile');
      expect(await edge.startOf('agent-1')).toBe(agent);
      await edge.rollBack();
      await edge.expectMembers(nodes);
    });

    test('ends the wait when the kubelet keeps exiting, although its unit is active', async () => {
      const site = await siteWith((file) =>
        file.setIn(['hosts', 'agent-1', 'variables'], { 'kubelet-arg': ['no-such-flag=1'] }),
      );
      expect(await edge.exitsWith(4, 'up', site)).toContain('The kubelet is in a crash loop');
      await edge.rollBack();
      await edge.expectMembers(nodes);
    });

    test('joins an agent with a short-lived token if the cluster has no agent token', async () => {
      await edge.lab.sh(
        'server-1',
        "sed -i '/^agent-token/d' /etc/rancher/rke2/config.yaml; rm /var/lib/rancher/rke2/server/agent-token; systemctl restart rke2-server",
      );
      // kube-proxy has lost its watch. Reaching new pods shows that it is up to date again.
      await edge.runWorkloadOn('agent-1');
      await edge.muster('plan', await siteWith());
      await edge.whileServing(() => edge.muster('replace', 'agent-1', '--with', 'agent-2'));
      await edge.expectMembers({ ...nodes, agents: ['agent-2'] });
      expect(await edge.configOf('agent-2')).toMatch(/^token: "K10\w+::\w{6}\.\w{16}"$/m);
      expect(await edge.configOf('server-1')).not.toContain('agent-token');
      expect(await edge.kubectl('get node agent-2 -o jsonpath={.metadata.labels.zone}')).toBe('a');
    });
  },
);
