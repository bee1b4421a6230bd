import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Document, parseDocument } from 'yaml';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { createLab, removeLab } from '../lab/lab.ts';
import { ManualCluster, until } from '../lab/manual-cluster.ts';
import { acceptOptions } from '../support/accepted-site.ts';
import { cliFor, leftoversOn, siteFor, standInBundle } from '../support/cli-lab.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-adopt-${process.pid}`;
const members = ['server-1', 'server-2', 'agent-1'];
const REGISTRY_PASSWORD = 'registry-password-7f3a';
const S3_KEY = 's3-secret-key-91c4';
const registries = `mirrors:\n  registry.site: {endpoint: ["https://registry.site:5000"]}\nconfigs:\n  "registry.site:5000": {auth: {username: puller, password: ${REGISTRY_PASSWORD}}}\n`;

describe.skipIf(process.getuid?.() !== 0)(
  'a K3s cluster from the install script (skipped without root: hosts need it)',
  () => {
    let cluster: RunningCluster;
    let original: readonly (readonly string[])[];
    let starts: readonly string[];
    let spareHost: unknown;

    /** Without the files that a running node keeps changing. */
    const snapshots = () =>
      Promise.all(
        members.map(async (host) =>
          (await hostSnapshot(cluster.lab, host)).filter((line) =>
            / \/(?:etc|usr|opt|var\/lib\/muster)\b|^unit file/.test(line),
          ),
        ),
      );
    const expectOriginalHosts = async () => {
      expect((await snapshots()).flatMap((now, index) => snapshotDiff(original[index] ?? [], now))).toEqual(
        [],
      );
      expect(await Promise.all(members.map((host) => cluster.startOf(host)))).toEqual(starts);
    };
    const exported = async (edit?: (file: Document) => void) => {
      const file = parseDocument(await cluster.muster('export'));
      file.setIn(['clusters', 'edge', 'bundle'], await standInBundle('k3s'));
      // A host that was rolled back is no longer in the site.
      file.setIn(['hosts', 'agent-2'], spareHost);
      edit?.(file);
      return cluster.cli.file('site.yaml', file.toString());
    };

    beforeAll(async () => {
      const lab = await createLab({ name, servers: 2, agents: 2 });
      cluster = new RunningCluster(lab, await cliFor(lab), { distribution: 'k3s', anchor: 'server-1' });
      const manual = new ManualCluster(lab, 'k3s');
      const { token } = manual.joinSettings();
      // The first server is not the first by name, and each node is configured in another way.
      const url = `https://${lab.host('server-2').address}:6443`;
      const script =
        'INSTALL_K3S_SKIP_DOWNLOAD=true INSTALL_K3S_FORCE_RESTART=true sh /var/lib/artifacts/install.sh';
      for (const host of members) {
        await manual.install(host, host === 'agent-1' ? 'agent' : 'server', defaultVersions.k3s);
        await lab.sh(
          host,
          `mkdir -p /etc/rancher/k3s; cat >/etc/rancher/k3s/registries.yaml <<'END'\n${registries}END`,
        );
      }
      await lab.sh(
        'server-2',
        `${script} server --cluster-init --token ${token} --tls-san api.site --etcd-s3-secret-key ${S3_KEY}`,
      );
      await manual.configure('server-1', {
        server: url,
        token,
        'tls-san': 'api.site',
        'etcd-snapshot-retention': 9,
      });
      await Promise.all([
        lab.sh('server-1', `${script} server`),
        lab.sh(
          'agent-1',
          `K3S_URL=${url} K3S_TOKEN=${token} ${script} --node-label zone=a --kubelet-arg max-pods=90`,
        ),
      ]);
      await until(() =>
        cluster.kubectl(`wait --for condition=Ready --timeout 60s node ${members.join(' ')}`),
      );
      original = await snapshots();
      starts = await Promise.all(members.map((host) => cluster.startOf(host)));
    });
    afterAll(async () => {
      await cluster?.cli.dispose();
      await removeLab(name);
    });

    it('is adopted from a kubeconfig without any login, and forgotten again', async () => {
      const admin = await cluster.lab.sh('server-1', 'cat /etc/rancher/k3s/k3s.yaml');
      const adopt = async (code: number, text: string) =>
        cluster.exitsWith(
          code,
          'adopt',
          'edge',
          '--site',
          `lab ${name}`,
          '--kubeconfig',
          await cluster.cli.file('config', text),
        );
      const reachable = admin.replace('127.0.0.1', cluster.lab.host('server-1').address);
      const otherAuthority = btoa(
        await cluster.lab.sh('server-1', 'cat /var/lib/rancher/k3s/server/tls/etcd/server-ca.crt'),
      );
      expect(await adopt(4, admin)).toContain('which is this laptop');
      expect(await adopt(4, reachable.replace(/(authority-data: ).*/, `$1${otherAuthority}`))).toContain(
        'belongs to another cluster',
      );
      const output = await adopt(0, reachable);
      expect(output).toMatch(/server-2 +server, initial/);
      expect(output).toContain('F501 server-2, server-1, agent-1: it has no login');
      expect(await cluster.muster('export')).toContain('max-pods=90');
      expect((await cluster.cli.run(['status', '--live'])).stdout).toMatch(/agent-1 .*Ready/);
      await cluster.muster('forget', 'edge');
      expect(await cluster.muster('status')).not.toContain('edge');
    });

    it('is adopted over SSH with its settings, and without a secret in the database or the site file', async () => {
      const hosts = await siteFor(cluster.lab, cluster.cli, {
        distribution: 'k3s',
        user: 'keyed',
        edit: (file) => {
          file.delete('clusters');
          for (const host of cluster.lab.hosts) file.setIn(['hosts', host.name, 'credential'], 'engineer');
        },
      });
      const output = await cluster.muster(
        'adopt',
        'edge',
        '--site',
        hosts,
        '--server',
        'server-1',
        ...acceptOptions(await readFile(hosts, 'utf8')),
      );
      expect(output).not.toContain('BLOCKER');
      expect(output).toContain(
        'etcd-snapshot-retention differs between the servers: 9 on server-1; not set on server-2',
      );
      expect(output).toMatch(/F506 server-2: .*etcd-s3-secret-key/);
      const text = await cluster.muster('export');
      const { clusters, hosts: saved } = parseDocument(text).toJS();
      expect(clusters.edge).toMatchObject({
        adopted: true,
        tlsSans: ['api.site'],
        servers: { 'server-1': {}, 'server-2': { initial: true } },
        agents: ['agent-1'],
        registry: { configs: { 'registry.site:5000': { username: 'puller' } } },
      });
      spareHost = saved['agent-2'];
      expect(saved['agent-1']).toMatchObject({
        labels: { zone: 'a' },
        variables: { 'kubelet-arg': 'max-pods=90' },
      });
      const files = await Promise.all(
        ['muster.db', 'muster.db-wal'].map((file) =>
          readFile(join(cluster.cli.home, file), 'latin1').catch(() => ''),
        ),
      );
      expect(files.join()).toContain('max-pods=90');
      for (const secret of [REGISTRY_PASSWORD, S3_KEY, cluster.lab.passwords.key])
        expect([output, text, ...files].join()).not.toContain(secret);
      expect(await cluster.exitsWith(2, 'up', hosts)).toContain('lacks the adopted cluster edge');
    });

    it('cannot be changed while it is read-only, whatever the site file says', async () => {
      const site = await exported((file) => file.deleteIn(['clusters', 'edge', 'adopted']));
      for (const words of [
        ['up', site],
        ['down', 'edge', '--yes', 'edge'],
        ['remove', 'agent-1'],
        ['restart'],
      ])
        expect(await cluster.exitsWith(2, ...words)).toContain('Cluster edge is read-only');
      await expectOriginalHosts();
    });

    it('is not taken over after a host was edited, or while an agent would start as a server', async () => {
      await cluster.lab.sh(
        'agent-1',
        'echo "debug: true" >/etc/rancher/k3s/config.yaml; cd /etc/systemd/system; cp k3s-agent.service k3s.service; systemctl enable k3s',
      );
      const output = await cluster.exitsWith(3, 'manage', 'edge', '--yes', 'edge');
      await cluster.lab.sh(
        'agent-1',
        'rm /etc/rancher/k3s/config.yaml; systemctl disable k3s; rm /etc/systemd/system/k3s.service; systemctl daemon-reload',
      );
      expect(output).toContain('debug is true on the host, but not set in the saved settings');
      expect(output).toContain('it is an agent, but k3s is enabled too');
      await expectOriginalHosts();
    });

    it('is restored when an interrupted takeover is rolled back', async () => {
      await cluster.killAt('step-applied@take-over-nodes', 'manage', 'edge', '--yes', 'edge');
      expect(await cluster.configOf('agent-1')).toContain('max-pods=90');
      await cluster.rollBack();
      await expectOriginalHosts();
    });

    it('needs no change once it is managed, and has no trace of Muster once it is not', async () => {
      await cluster.muster('manage', 'edge', '--yes', 'edge');
      expect(await cluster.muster('up', await exported())).toContain('No changes');
      await cluster.muster('unmanage', 'edge', '--yes', 'edge');
      await expectOriginalHosts();
      expect(await cluster.exitsWith(2, 'restart')).toContain('read-only');
    });

    it('gets a node onboarded after a crash, and is as before once that is rolled back', async () => {
      await cluster.muster('manage', 'edge', '--yes', 'edge');
      const site = await exported((file) =>
        file.setIn(['clusters', 'edge', 'agents'], ['agent-1', 'agent-2']),
      );
      await cluster.killAt('step-applied@join-first-agent', 'onboard', site);
      await cluster.muster('resume', 'edge');
      await cluster.expectMembers({ servers: ['server-1', 'server-2'], agents: ['agent-1', 'agent-2'] });
      await cluster.rollBack();
      expect(await leftoversOn(cluster.lab, 'agent-2')).toBe('');
      await cluster.muster('unmanage', 'edge', '--yes', 'edge');
      await expectOriginalHosts();
    });

    it('loses its initial server, gets a new one and a new setting, and keeps them when Muster leaves', async () => {
      await cluster.muster('manage', 'edge', '--yes', 'edge');
      const site = await exported((file) => {
        file.setIn(['clusters', 'edge', 'servers'], { 'server-1': { initial: true }, 'agent-2': {} });
        file.setIn(['hosts', 'agent-1', 'variables', 'kubelet-arg'], 'max-pods=80');
      });
      await cluster.muster('up', site, '--remove', 'server-2');
      await cluster.expectMembers({ servers: ['server-1', 'agent-2'], agents: ['agent-1'] });
      expect(await leftoversOn(cluster.lab, 'server-2')).toBe('');
      expect(await cluster.lab.sh('agent-2', 'cat /etc/rancher/k3s/registries.yaml')).toContain(
        REGISTRY_PASSWORD,
      );
      await cluster.muster('unmanage', 'edge', '--yes', 'edge');
      for (const host of ['server-1', 'agent-1', 'agent-2'])
        expect(
          await cluster.lab.sh(
            host,
            'grep -rli muster /etc/rancher /etc/systemd/system || ls -d /var/lib/muster /run/muster 2>/dev/null || true',
          ),
        ).toBe('');
      await cluster.lab.sh('agent-1', 'systemctl restart k3s-agent');
      expect(await cluster.configOf('agent-1')).not.toContain(cluster.lab.host('server-2').address);
      expect(await cluster.kubectl('get node agent-1 -o jsonpath={.status.capacity.pods}')).toBe('80');
    });
  },
);
