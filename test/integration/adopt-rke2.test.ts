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
      await cluster.exitsWith(5, 'manage', 'edge', '--yes', 'edge');
      expect(await cluster.configOf('server-1')).not.toContain('Muster');
      await cluster.lab.sh('agent-1', 'iptables -D INPUT 1');
      expect(await cluster.muster('adopt', 'edge')).not.toContain('BLOCKER');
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
