import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { installIscsi, installLonghorn, installMonitoring } from '../lab/addons/addons.ts';
import { RunningCluster } from '../support/running-cluster.ts';

const name = `test-addons-${process.pid}`;
const installed = { servers: ['server-1'], agents: [] };
const grown = { ...installed, agents: ['agent-1'] };

/** A replica of a detached volume. */
const replicaOn = (node: string) => `
apiVersion: longhorn.io/v1beta2
kind: Replica
metadata: {name: db-${node}, namespace: longhorn-system}
spec: {volumeName: pvc-db, nodeID: ${node}, healthyAt: "2026-01-01T00:00:00Z", failedAt: "", desireState: stopped}`;

/** The tests build on each other. */
describe.skipIf(process.getuid?.() !== 0)(
  'onboarding with Prometheus and a stand-in for Longhorn (skipped without root: hosts need it)',
  () => {
    let edge: RunningCluster;

    beforeAll(async () => {
      const hosts = { servers: 1, agents: 1 };
      edge = await RunningCluster.install(
        { name, distribution: 'k3s', hosts, anchor: 'server-1' },
        installed,
      );
      const cluster = { lab: edge.lab, server: 'server-1', distribution: 'k3s' } as const;
      await Promise.all([installLonghorn(cluster), installMonitoring(rootContext(), cluster)]);
    });
    afterAll(() => RunningCluster.remove(name, edge));

    const longhorn = (words: string) => edge.kubectl(`-n longhorn-system ${words}`);
    const longhornObjects = () => longhorn('get lhn,lhr -o jsonpath={.items[*].metadata.name}');
    const reserve = (gib: number) =>
      longhorn(
        `patch lhn agent-1 --type merge -p '{"spec":{"disks":{"default-disk":{"storageReserved":${gib * 2 ** 30}}}}}'`,
      );

    test('names the prerequisites of Longhorn that the new host lacks', async () => {
      await edge.lab.sh('agent-1', 'systemd-run -q --unit multipathd sleep infinity');
      const text = await edge.exitsWith(4, 'onboard', await edge.site(grown));
      expect(text).toMatch(
        /agent-1 is not ready for Longhorn: iscsiadm is not installed; .*multipathd is running/,
      );
      expect(text).not.toContain('NFS');
    });

    test('waits for a full disk and for a target that is down, and says why', async () => {
      await installIscsi(edge.lab, 'agent-1');
      await edge.lab.sh(
        'agent-1',
        `printf 'blacklist {\\n  devnode "^sd[a-z0-9]+"\\n}\\n' > /etc/multipath.conf`,
      );
      await longhorn('wait --for=create lhn/agent-1 --timeout 240s');
      await reserve(70);
      const rule = 'PREROUTING -p tcp --dport 9100 -j DROP';
      await edge.lab.sh('agent-1', `iptables -t raw -I ${rule}`);
      const command = edge.cli.start(['--json', 'resume']);
      const reported = (pattern: RegExp) => command.event((event) => pattern.test(JSON.stringify(event)));
      await reported(/disk \/var\/lib\/longhorn\/: Schedulable is False \(the disk has less than 25%/);
      await reserve(30);
      await reported(/:9100 is down: .*deadline exceeded/);
      await edge.lab.sh('agent-1', `iptables -t raw -D ${rule}`);
      const { code, stdout } = await command.ended;
      expect(code, stdout.slice(-2000)).toBe(0);
      const path = join(edge.cli.home, 'onboarding.md');
      await edge.muster('report', '--format', 'markdown', '--out', path);
      const report = await readFile(path, 'utf8');
      expect(report).toContain('schedulable in Longhorn; /var/lib/longhorn/ has 80 GiB free');
      expect(report).toMatch(/Prometheus scrapes 10\.\S+:9100/);
    });

    test('refuses to roll back a node with the last replica, although a missing node has another', async () => {
      await edge.apply(`${replicaOn('agent-1')}\n---${replicaOn('gone')}`);
      expect(await edge.exitsWith(4, 'rollback', 'edge', '--yes', 'edge')).toContain(
        'Removing agent-1 would lose data: Longhorn volume pvc-db has its last healthy replica on agent-1.',
      );
      await edge.expectMembers(grown);
      await longhorn('delete lhr db-gone');
    });

    test('leaves no Longhorn node and no replica of the node after a rollback', async () => {
      await edge.apply(replicaOn('server-1'));
      expect(await edge.exitsWith(0, 'rollback', 'edge', '--yes', 'edge')).toContain(
        'replica data stays in /var/lib/longhorn/ on agent-1',
      );
      await edge.expectMembers(installed);
      expect(await longhornObjects()).toBe('server-1 db-server-1');
    });

    test('names the last replica before a removal, and deletes the Longhorn node once it has moved', async () => {
      await edge.muster('onboard', await edge.site(grown));
      await edge.apply(replicaOn('agent-1'));
      await longhorn('delete lhr db-server-1');
      const words = ['remove', 'agent-1', '--yes', 'edge'];
      expect(await edge.exitsWith(3, ...words)).toContain('pvc-db has its last healthy replica on agent-1');
      await edge.apply(replicaOn('server-1'));
      expect(await edge.exitsWith(0, ...words)).toContain('pvc-db drops to 1 replica');
      expect(await longhornObjects()).toBe('server-1 db-server-1');
    });
  },
);
