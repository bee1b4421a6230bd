import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { leftoversOn } from '../support/cli-lab.ts';
import { IMAGE, RunningCluster } from '../support/running-cluster.ts';

const name = `test-nodes-${process.pid}`;
const installed = { servers: ['server-1', 'server-2', 'server-3'], agents: ['agent-1', 'agent-2'] };

const strictBudget = `
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: strict}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}`;

/** The tests build on each other. Crashes and the other rollbacks are in survival-converge.test.ts. */
describe.skipIf(process.getuid?.() !== 0)(
  'removing and replacing nodes (skipped without root: hosts need it)',
  () => {
    let edge: RunningCluster;

    beforeAll(async () => {
      edge = await RunningCluster.install(
        { name, distribution: 'k3s', hosts: { servers: 3, agents: 2 }, anchor: 'server-2' },
        installed,
      );
      await edge.runWorkloadOn('agent-1');
    });
    afterAll(() => RunningCluster.remove(name, edge));

    test('never gives an agent the server token', async () => {
      const token = await edge.lab.sh('server-1', "sed 's/.*://' /var/lib/rancher/k3s/server/token");
      expect(await edge.configOf('agent-1')).toMatch(/^token: "K10\w+::node:/m);
      expect(
        await edge.lab.sh('agent-1', `grep -rlF ${token.trim()} /etc /var/lib/muster /run/muster || true`),
      ).toBe('');
    });

    test('removes nothing when half of the hosts are missing from the site file', async () => {
      const lost = {
        servers: ['server-1', 'server-2'],
        agents: [],
        omit: ['server-3', 'agent-1', 'agent-2'],
      };
      const site = await edge.site(lost);
      expect(await edge.exitsWith(2, 'up', site, '--remove', 'agent-2')).toContain(
        'nodes that you did not name: server-3, agent-1.',
      );
      const preview = await edge.muster('up', site, '--dry-run');
      expect(preview).toMatch(/- agent-1: drain and remove agent\n\s+evict Deployment default\/web: 2 pods/);
      expect(preview).toContain('etcd afterwards: 2 of 2 voters healthy, quorum needs 2');
      await edge.muster('plan', site);
      expect(await edge.muster('up', await edge.site(installed))).toContain('No changes');
      await edge.expectMembers(installed);
    });

    test('refuses to remove every server, and the last agent without confirmation', async () => {
      expect(await edge.exitsWith(2, 'remove', ...installed.servers)).toContain(
        'The last server of edge cannot be removed.',
      );
      expect(await edge.exitsWith(2, 'remove', ...installed.agents)).toContain('agent-2 is the last agent');
      expect(await edge.muster('export')).toMatch(/agents:\s+- agent-1\s+- agent-2/);
    });

    test('names a pod that would be lost, and does not drain its node', async () => {
      await edge.kubectl(`run lonely --image ${IMAGE} --overrides '{"spec": {"nodeName": "agent-1"}}'`);
      expect(await edge.exitsWith(3, 'remove', 'agent-1')).toContain('pod default/lonely has no controller');
      await edge.kubectl('delete pod lonely --now');
      await edge.expectMembers(installed);
    });

    test('names the budget that blocks a drain, and uncordons the node at the deadline', async () => {
      await edge.apply(strictBudget);
      const output = await edge.exitsWith(4, 'remove', 'agent-1', '--drain-timeout', '4');
      expect(output).toContain('PodDisruptionBudget default/strict does not allow evicting pod default/web-');
      expect(await edge.state()).toContain('agent-1 Ready');
      expect(await edge.workloadNodes()).toEqual(['agent-1', 'agent-1']);
      expect((await edge.cli.status()).nodes.map(({ status }) => status)).not.toContain('failed');
    });

    test('ends a drain at Ctrl-C, and uncordons the node', async () => {
      const run = edge.cli.start(['--json', 'remove', 'agent-1']);
      await run.event(
        ({ body }) => body.type === 'step' && body.lastReason?.includes('PodDisruptionBudget') === true,
      );
      expect(await edge.state()).toContain('agent-1 Ready,SchedulingDisabled');
      run.signal('SIGINT');
      expect((await run.ended).code).toBe(130);
      expect(await edge.state()).toContain('agent-1 Ready');
      await edge.kubectl('delete pdb strict');
    });

    test('removes an agent while its workload keeps answering, and a rollback brings it back with its labels', async () => {
      await edge.kubectl('label node agent-1 gpu=yes');
      await edge.whileServing(() => edge.muster('remove', 'agent-1'));
      await edge.expectMembers({ ...installed, agents: ['agent-2'] });
      expect(await leftoversOn(edge.lab, 'agent-1')).toBe('');
      expect(await edge.kubectl('get secrets -n kube-system -o name')).not.toContain('agent-1');
      expect(await edge.lab.sh('agent-2', "sed '1,/BEGIN Muster/d' /etc/hosts")).not.toContain('agent-1');
      await edge.rollBack();
      await edge.expectMembers(installed);
      expect(await edge.kubectl('get node agent-1 -o jsonpath={.metadata.labels.gpu}')).toBe('yes');
    });

    const withoutInitial = { ...installed, servers: ['server-2', 'server-3'], omit: ['server-1'] };

    test('removes the initial server after a snapshot, and leaves no node that depends on it', async () => {
      const token = (await edge.lab.sh('server-1', "sed 's/.*://' /var/lib/rancher/k3s/server/token")).trim();
      const address = edge.lab.host('server-1').address;
      const site = await edge.site(withoutInitial);
      await edge.whileServing(() => edge.muster('up', site, '--remove', 'server-1'));
      await edge.expectMembers(withoutInitial);
      for (const host of [...withoutInitial.servers, ...withoutInitial.agents])
        expect(await edge.configOf(host), host).not.toContain(`${address}:`);
      expect(await leftoversOn(edge.lab, 'server-1')).toBe('');
      expect(await edge.muster('kubeconfig')).toContain(edge.lab.host('server-2').address);
      expect(await edge.lab.sh('server-2', 'ls /var/lib/rancher/k3s/server/db/snapshots')).toContain(
        'before-muster-run',
      );
      const files = await readdir(edge.cli.home, { recursive: true, withFileTypes: true });
      expect(files.map((file) => file.name)).toContain('etcd-snapshot.sealed');
      for (const file of files.filter((each) => each.isFile()))
        expect((await readFile(join(file.parentPath, file.name))).includes(token), file.name).toBe(false);
      expect(await edge.muster('up', site)).toContain('No changes');
    });

    const regrown = { ...installed, servers: ['server-2', 'server-1', 'server-3'] };

    test('refuses to remove or restart a healthy server while another has just died', async () => {
      await edge.muster('up', await edge.site(regrown));
      await edge.lab.kill('server-3');
      expect(await edge.exitsWith(3, 'remove', 'server-1')).toContain(
        'only 1 of the remaining 2 voters would be healthy, and quorum needs 2 (unhealthy: server-3)',
      );
      expect(await edge.exitsWith(3, 'restart', 'server-1')).toContain('would be healthy during the restart');
    });

    test('restarts it if the quorum check is overridden with a reason and confirmed', async () => {
      await expect.poll(() => edge.state()).toContain('server-3 NotReady server');
      const start = await edge.startOf('server-1');
      const words = [
        'restart',
        'server-1',
        '--without',
        'server-3',
        '--override-quorum',
        'certificate expires',
      ];
      expect(await edge.exitsWith(2, ...words)).toContain('API will be down while server-1 restarts');
      await edge.muster(...words, '--yes', 'edge');
      expect(await edge.startOf('server-1')).not.toBe(start);
      const reports = (await readdir(edge.cli.home, { recursive: true })).filter((path) =>
        path.endsWith('report.md'),
      );
      const newest = await readFile(join(edge.cli.home, reports.toSorted().at(-1) ?? ''), 'utf8');
      expect(newest).toContain('quorum check overridden: certificate expires');
    });

    const replaced = { servers: ['server-2', 'server-1', 'agent-2'], agents: ['agent-1'] };

    test('replaces a dead server with a former agent, removing the dead member first', async () => {
      const output = await edge.muster('up', await edge.site(replaced), '--remove', 'server-3,agent-2');
      expect(output).toMatch(
        /- server-3: remove dead server.*- agent-2: drain and remove agent.*\+ agent-2: join as server/s,
      );
      expect(output).toContain('run `muster remove server-3`');
      await edge.expectMembers(replaced);
    });

    test('does not let the dead host return before it is wiped', async () => {
      await edge.lab.boot('server-3');
      const returned = await edge.site({ ...replaced, agents: ['agent-1', 'server-3'] });
      expect(await edge.exitsWith(3, 'up', returned)).toContain(
        'wipe it first, run `muster remove server-3`',
      );
      await edge.muster('plan', await edge.site(replaced));
      await edge.muster('remove', 'server-3');
      expect(await leftoversOn(edge.lab, 'server-3')).toBe('');
      await edge.expectMembers(replaced);
      expect(await edge.muster('status')).not.toContain('To clean up');
    });

    test('does not join the wiped host when that run is rolled back', async () => {
      expect(await edge.rollBack()).toContain('not a member of the cluster before this run');
      await edge.expectMembers(replaced);
    });
  },
);
