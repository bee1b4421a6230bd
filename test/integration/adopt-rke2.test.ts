import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { defaultVersions } from '../lab/distribution/pack.ts';
import { createLab } from '../lab/lab.ts';
import { ManualCluster } from '../lab/manual-cluster.ts';
import { acceptOptions } from '../support/accepted-site.ts';
import { cliFor, leftoversOn, siteFor } from '../support/cli-lab.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-adopt-rke2-${process.pid}`;

describe.skipIf(process.getuid?.() !== 0)(
  'an RKE2 cluster from the install script (skipped without root: hosts need it)',
  () => {
    let cluster: RunningCluster;

    beforeAll(async () => {
      const lab = await createLab({ name, servers: 1, agents: 1 });
      cluster = new RunningCluster(lab, await cliFor(lab), { distribution: 'rke2', anchor: 'server-1' });
      await new ManualCluster(lab, 'rke2').startCluster(defaultVersions.rke2, {
        'service-cidr': '10.99.0.0/16',
      });
    });
    afterAll(() => RunningCluster.remove(name, cluster));

    it('names a host that is unreachable, and is not taken over without it', async () => {
      const hosts = await siteFor(cluster.lab, cluster.cli, {
        distribution: 'rke2',
        user: 'asking',
        edit: (file) => {
          file.delete('clusters');
          for (const host of cluster.lab.hosts) file.setIn(['hosts', host.name, 'credential'], 'engineer');
        },
      });
      const adopt = [
        'adopt',
        'edge',
        '--site',
        hosts,
        ...acceptOptions(await readFile(hosts, 'utf8')),
        '--server',
      ];
      expect(await cluster.exitsWith(2, ...adopt, 'agent-1')).toContain(
        'agent-1 is not a running RKE2 or K3s server',
      );
      await cluster.lab.sh(
        'agent-1',
        'iptables -I INPUT -p tcp --dport 22 -j REJECT --reject-with tcp-reset',
      );
      expect(await cluster.muster(...adopt, cluster.lab.host('server-1').address)).toContain(
        'BLOCKER F501 agent-1',
      );
      const live = await cluster.muster('status', '--live');
      expect(live).toMatch(/The certificates of agent-1 are unknown.*refused the connection/);
      expect(live).toMatch(/server-1 +server +Ready.* active/);
      expect(await cluster.exitsWith(5, 'manage', 'edge', '--yes', 'edge')).toMatch(
        /agent-1 .*refused the connection/,
      );
      expect(await cluster.configOf('server-1')).not.toContain('Muster');
      await cluster.lab.sh('agent-1', 'iptables -D INPUT 1');
      expect(await cluster.muster('adopt', 'edge')).not.toContain('BLOCKER');
    });

    it('reports the usage of a node, and none of its secrets', async () => {
      const { stdout: output } = await cluster.cli.run(['status', '--live', '--json']);
      const { usage } = JSON.parse(output).clusters[0].live;
      expect(usage, JSON.stringify(usage)).toContainEqual(
        expect.objectContaining({ node: 'server-1', memoryBytes: expect.any(Number), problem: null }),
      );
      expect(output).not.toContain(cluster.lab.passwords.key);
    });

    it('is still read if the sudo password is wrong, and is not taken over', async () => {
      const env = { LAB_ASKING: 'not-the-password' };
      const adopted = await cluster.cli.run(['adopt', 'edge'], { env });
      expect(adopted.stdout).toMatch(/F501 agent-1: The sudo password for asking on agent-1 .* is wrong/);
      const managed = await cluster.cli.run(['manage', 'edge', '--yes', 'edge'], { env });
      expect(managed.code).not.toBe(0);
      expect(managed.stdout + managed.stderr).toMatch(/The sudo password for asking on .* is wrong/);
      expect(await cluster.muster('adopt', 'edge')).toContain('No change since the last reading.');
    });

    it('keeps its configuration through a full disk and a cut connection in manage and unmanage', async () => {
      const sh = (line: string) => cluster.lab.sh('agent-1', line);
      const directory = '/etc/rancher/rke2';
      const original = await cluster.configOf('agent-1');
      const start = await cluster.startOf('agent-1');
      const onFullDisk = async (...words: readonly string[]) => {
        const before = await cluster.configOf('agent-1');
        await sh(`cp -a ${directory} /run/saved; mount -t tmpfs -o size=64k none ${directory}
          cp -a /run/saved/. ${directory}; rm -r /run/saved; cat /dev/zero >${directory}/filler || true`);
        expect(await cluster.exitsWith(4, ...words)).toContain('agent-1 has a full disk');
        expect(await cluster.configOf('agent-1')).toBe(before);
        await sh(`umount ${directory}`);
      };
      // The connection is reset when the new config.yaml is written, but not in place yet.
      const resumeWithCut = async () => {
        await sh(`cat >/usr/local/bin/sync <<'END'
#!/bin/sh
case "$*" in *config.yaml.new) iptables -I INPUT -p tcp --dport 22 -j REJECT --reject-with tcp-reset; echo >&2; sleep 3; exit 1; esac
END
chmod 755 /usr/local/bin/sync`);
        expect(await cluster.exitsWith(5, 'resume', 'edge')).toMatch(/connection to agent-1 .* was lost/);
        await sh('rm /usr/local/bin/sync; iptables -D INPUT 1');
      };

      await onFullDisk('manage', 'edge', '--yes', 'edge');
      await resumeWithCut();
      expect(await cluster.exitsWith(4, 'forget', 'edge')).toMatch(
        /left .* on .*agent-1.*muster rollback edge/s,
      );
      await cluster.muster('resume', 'edge');

      await onFullDisk('unmanage', 'edge', '--yes', 'edge');
      await resumeWithCut();
      expect(await cluster.exitsWith(4, 'forget', 'edge')).toMatch(
        /config.yaml on agent-1,.*muster resume edge/s,
      );
      await cluster.muster('resume', 'edge');
      expect(await cluster.configOf('agent-1')).toBe(original);
      expect(await sh(`find ${directory} -name '*.new'; ls -d /var/lib/muster 2>/dev/null || true`)).toBe('');
      expect(await cluster.startOf('agent-1')).toBe(start);
    });

    it('needs no change once it is managed, and starts again with the new files', async () => {
      await cluster.muster('manage', 'edge', '--yes', 'edge');
      const site = await cluster.cli.file('site.yaml', await cluster.muster('export'));
      expect(parseDocument(await readFile(site, 'utf8')).toJS().clusters.edge.clusterDns).toBe('10.99.0.10');
      expect(await cluster.muster('up', site)).toContain('No changes');
      await cluster.muster('restart');
      await cluster.expectMembers({ servers: ['server-1'], agents: ['agent-1'] });
    });

    it('is uninstalled, but not from a host that another cluster has adopted', async () => {
      const rename = (from: string, to: string) =>
        cluster.lab.sh('agent-1', `sed -i s/${from}/${to}/ /var/lib/muster/adopted/owner.json`);
      await rename('edge', 'other');
      expect(await cluster.exitsWith(4, 'down', 'edge', '--yes', 'edge')).toContain(
        'This host belongs to cluster other',
      );
      await rename('other', 'edge');
      await cluster.muster('down', 'edge', '--yes', 'edge');
      for (const host of ['server-1', 'agent-1']) expect(await leftoversOn(cluster.lab, host)).toBe('');
    });
  },
);
