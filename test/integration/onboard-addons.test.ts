import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { installLonghorn, installMonitoring, offerIscsi } from '../lab/addons/addons.ts';
import { hostSnapshot, snapshotDiff } from '../support/host-snapshot.ts';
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

const volume = `
apiVersion: longhorn.io/v1beta2
kind: Volume
metadata: {name: pvc-db, namespace: longhorn-system}
spec: {numberOfReplicas: 3}
status: {state: detached}`;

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
      await edge.apply(volume);
    });
    afterAll(() => RunningCluster.remove(name, edge));

    const longhorn = (words: string) => edge.kubectl(`-n longhorn-system ${words}`);
    const longhornObjects = () => longhorn('get lhn,lhr -o jsonpath={.items[*].metadata.name}');
    const reserve = (gib: number) =>
      longhorn(
        `patch lhn agent-1 --type merge -p '{"spec":{"disks":{"default-disk":{"storageReserved":${gib * 2 ** 30}}}}}'`,
      );

    const allowScheduling = async (allow: boolean) => {
      await longhorn(`patch lhn server-1 --type merge -p '{"spec":{"allowScheduling":${allow}}}'`);
    };
    const packagesAndIscsid = (host: string) =>
      edge.lab.sh(
        host,
        'dpkg --get-selections; find /etc -name "iscsi*"; systemctl is-active iscsid || true',
      );

    test('names the prerequisites of Longhorn that the new host lacks, before it changes anything', async () => {
      await edge.lab.sh('agent-1', 'systemd-run -q --unit multipathd sleep infinity');
      const site = await edge.site(grown);
      const text = await edge.exitsWith(3, 'onboard', site);
      expect(text).toMatch(/iscsiadm is not installed[\s\S]*--fix[\s\S]*multipathd is running/);
      expect(text).not.toContain('NFS');
      expect(await edge.exitsWith(3, 'onboard', site, '--fix', '--dry-run')).toMatch(
        /cannot\s+find\s+or\s+download\s+open-iscsi[\s\S]*multipathd is running/,
      );
      await edge.expectMembers(installed);
    });

    test('shows the fixes, keeps them across a resume, and restores the host exactly', async () => {
      await offerIscsi(edge.lab, 'agent-1');
      await edge.lab.sh(
        'agent-1',
        `printf 'blacklist {\\n  devnode "^sd[a-z0-9]+"\\n}\\n' > /etc/multipath.conf`,
      );
      const member = await packagesAndIscsid('server-1');
      const before = await hostSnapshot(edge.lab, 'agent-1');
      const words = ['onboard', await edge.site(grown), '--fix'];
      expect(await edge.muster(...words, '--dry-run')).toContain(
        'install open-iscsi, load iscsi_tcp and enable iscsid',
      );
      await edge.muster(...words, '--pause-before', 'fix-storage', '--pause-before', 'join-first-agent');
      await edge.muster('resume');
      expect(await edge.lab.sh('agent-1', 'systemctl is-enabled iscsid; systemctl is-active iscsid')).toBe(
        'enabled\nactive\n',
      );
      expect(await packagesAndIscsid('server-1')).toBe(member);
      await edge.rollBack();
      const differences = snapshotDiff(before, await hostSnapshot(edge.lab, 'agent-1'));
      // The package manager keeps backups and locks of its own.
      expect.soft(differences.filter((line) => !/\/var\/lib\/(?:dpkg|apt)\//.test(line))).toEqual([]);
      expect(await packagesAndIscsid('agent-1')).not.toContain('open-iscsi');
    });

    test('waits for a full disk and for a target that is down, and says why', async () => {
      await edge.muster('onboard', await edge.site(grown), '--fix', '--pause-before', 'check-storage');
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
      expect(report).toContain('pvc-db can have 2 of 3');
      expect(report).toMatch(/Prometheus scrapes 10\.\S+:9100/);
    });

    test('refuses to roll back a node with the last replica, although a missing node has another', async () => {
      await allowScheduling(false);
      await edge.apply(`${replicaOn('agent-1')}\n---${replicaOn('gone')}`);
      expect(await edge.exitsWith(4, 'rollback', 'edge', '--yes', 'edge')).toContain(
        'Removing agent-1 would lose data: Longhorn volume pvc-db has its last healthy replica on agent-1.',
      );
      await edge.expectMembers(grown);
      await longhorn('delete lhr db-gone');
    });

    test('moves the last replica of a detached volume, and leaves no Longhorn node after a rollback', async () => {
      await allowScheduling(true);
      expect(await edge.exitsWith(0, 'rollback', 'edge', '--yes', 'edge')).toContain(
        'replica data stays in /var/lib/longhorn/ on agent-1',
      );
      await edge.expectMembers(installed);
      expect(await longhornObjects()).toBe('server-1 db-agent-1-moved');
    });

    const remove = ['remove', 'agent-1', '--yes', 'edge'];

    test('names a last replica that cannot move before a removal', async () => {
      await edge.muster('onboard', await edge.site(grown), '--fix');
      await longhorn('delete lhr --all');
      await edge.apply(replicaOn('agent-1'));
      await allowScheduling(false);
      expect(await edge.exitsWith(3, ...remove)).toContain('pvc-db has its last healthy replica on agent-1');
    });

    test('cancels the eviction if the replica does not move in time, even with force', async () => {
      await allowScheduling(true);
      await longhorn('annotate lhv pvc-db lab/rebuild=stalled');
      expect(await edge.exitsWith(4, ...remove, '--force', '--drain-timeout', '20')).toContain(
        'pvc-db is being rebuilt on server-1',
      );
      expect(
        await longhorn('get lhn agent-1 -o jsonpath={.spec.allowScheduling},{.spec.evictionRequested}'),
      ).toBe('true,false');
      await edge.expectMembers(grown);
    });

    test('deletes the Longhorn node once the replica has moved', async () => {
      await longhorn('annotate lhv pvc-db lab/rebuild-');
      await edge.muster(...remove);
      expect(await longhornObjects()).toBe('server-1 db-agent-1-moved');
    });
  },
);
