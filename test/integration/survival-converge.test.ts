import { cp } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Document } from 'yaml';
import type { RunEvent } from '../../src/shared/model/event.ts';
import { cliFor, leftoversOn } from '../support/cli-lab.ts';
import type { CrashLocation } from '../support/crash-trigger.ts';
import { RunningCluster, type Topology } from '../support/running-cluster.ts';

const isRoot = process.getuid?.() === 0;
const servers = ['server-1', 'server-2', 'server-3'];
const base = { servers, agents: ['agent-1'] };
const hosts = { servers: 3, agents: 2 };
const tlsName = (file: Document) => file.setIn(['clusters', 'edge', 'tlsSans'], ['api.site']);

function waitsFor(text: string) {
  return ({ body }: RunEvent) =>
    body.type === 'step' && `${body.waitingFor} ${body.lastReason}`.includes(text);
}

/** Each test starts and ends with the same cluster, unless it says otherwise. */
describe.skipIf(!isRoot)(
  'changes that are killed, resumed and rolled back (skipped without root: hosts need it)',
  () => {
    const name = `test-killed-${process.pid}`;
    let edge: RunningCluster;

    /** Kills the command at the first place and each resume at the next, then resumes to the end. */
    async function killAndResume(
      words: readonly string[],
      [first, ...others]: readonly CrashLocation[],
    ): Promise<void> {
      if (first !== undefined) await edge.killAt(first, ...words);
      for (const place of others) await edge.killAt(place, 'resume', 'edge');
      await edge.muster('resume', 'edge');
    }

    async function rollBackTo(topology: Topology, ...places: readonly CrashLocation[]): Promise<void> {
      for (const place of places) await edge.killAt(place, 'rollback', 'edge', '--yes', 'edge');
      await edge.rollBack();
      await edge.expectMembers(topology);
    }

    beforeAll(async () => {
      edge = await RunningCluster.install({ name, distribution: 'k3s', hosts, anchor: 'server-2' }, base);
      await edge.runWorkloadOn('agent-1');
    });
    afterAll(() => RunningCluster.remove(name, edge));

    test('replacing an agent, at every crash point', () =>
      edge.whileServing(async () => {
        await killAndResume(
          ['replace', 'agent-1', '--with', 'agent-2'],
          [
            'run-started',
            'step-applied@join-first-agent',
            'phase-started@remove-agents',
            'step-started@remove-agents',
            'step-applied@remove-agents',
            'step-verified@remove-agents',
            'phase-finished@remove-agents',
          ],
        );
        await edge.expectMembers({ servers, agents: ['agent-2'] });
        await rollBackTo(
          base,
          'rollback-started',
          'undo-started@remove-agents',
          'undo-applied@remove-agents',
          'undo-verified@remove-agents',
        );
        expect(await leftoversOn(edge.lab, 'agent-2')).toBe('');
      }));

    test('labels, TLS names and drift', async () => {
      await edge.lab.sh('agent-1', 'echo "debug: true" >> /etc/rancher/k3s/config.yaml');
      const configs = () => Promise.all([...servers, 'agent-1'].map((host) => edge.configOf(host)));
      const before = await configs();
      const edit = (file: Document) => {
        tlsName(file);
        file.setIn(['hosts', 'server-3', 'labels'], { zone: 'c' });
      };
      const site = await edge.site({ ...base, edit });
      await edge.whileServing(async () => {
        await killAndResume(
          ['up', site],
          [
            'step-applied@save-snapshot',
            'step-applied@label-nodes',
            'step-applied@restart-servers/server-1',
            'step-finished@restart-servers/server-2',
            'step-started@restart-agents',
          ],
        );
        expect(await edge.muster('up', site, '--dry-run')).toContain('Nothing to do');
        await rollBackTo(
          base,
          'undo-applied@restart-servers/server-3',
          'undo-finished@restart-servers/server-2',
          'undo-applied@label-nodes',
        );
      });
      expect(await configs()).toEqual(before);
      expect(await edge.kubectl('get nodes -l zone -o name')).toBe('');
      await edge.muster('up', await edge.site(base));
    });

    test('removing the initial server', () =>
      edge.whileServing(async () => {
        await killAndResume(
          ['remove', 'server-1'],
          ['step-applied@restart-servers/server-3', 'step-applied@remove-servers'],
        );
        await edge.expectMembers({ ...base, servers: ['server-2', 'server-3'] });
        await rollBackTo(base, 'undo-applied@remove-servers');
        expect(await edge.muster('up', await edge.site(base))).toContain('No changes');
      }));

    test('swapping the roles of a server and an agent', async () => {
      await edge.kubectl('label node server-3 disk=fast');
      const swapped = { servers: ['server-1', 'server-2', 'agent-1'], agents: ['server-3'] };
      await edge.whileServing(async () => {
        await killAndResume(
          ['up', await edge.site(swapped), '--remove', 'server-3,agent-1'],
          [
            'step-applied@remove-to-reinstall',
            'step-applied@remove-servers',
            'step-applied@join-former-servers',
          ],
        );
        await edge.expectMembers(swapped);
        expect(await edge.kubectl('get nodes -l disk=fast -o name')).toBe('node/server-3');
      });
      await rollBackTo(base, 'undo-applied@join-former-servers');
      expect(await edge.muster('up', await edge.site(base))).toContain('No changes');
    });

    test('a rebuilt host rejoins with the labels that were set by hand, and a rollback leaves no trace of it', async () => {
      await edge.runWorkloadOn('server-2');
      await edge.kubectl('label node agent-1 gpu=yes');
      await edge.lab.reset('agent-1');
      await edge.whileServing(async () => {
        await killAndResume(['up', await edge.site(base)], ['step-applied@join-first-agent']);
        expect(await edge.kubectl('get nodes -l gpu=yes -o name')).toBe('node/agent-1');
        await rollBackTo({ servers, agents: [] });
      });
      expect(await leftoversOn(edge.lab, 'agent-1')).toBe('');
    });
  },
);

/** The tests build on each other. */
describe.skipIf(!isRoot)('faults during a change (skipped without root: hosts need it)', () => {
  const name = `test-mishaps-${process.pid}`;
  let edge: RunningCluster;
  const blockDrain = () =>
    edge.apply(`
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: strict}
spec: {maxUnavailable: 0, selector: {matchLabels: {app: web}}}`);

  /** @returns the command, once its drain is blocked. */
  async function startBlockedRemoval(node: string, ...options: readonly string[]) {
    await edge.runWorkloadOn(node);
    await blockDrain();
    const run = edge.cli.start(['--json', 'remove', node, '--yes', 'edge', ...options]);
    await run.event(waitsFor('PodDisruptionBudget'));
    return run;
  }

  beforeAll(async () => {
    edge = await RunningCluster.install({ name, distribution: 'k3s', hosts, anchor: 'server-2' }, base);
  });
  afterAll(() => RunningCluster.remove(name, edge));

  test('starts all servers together after they were all stopped', async () => {
    await Promise.all(servers.map((server) => edge.lab.sh(server, 'systemctl stop k3s')));
    await edge.muster('up', await edge.site(base));
    await edge.expectMembers(base);
  });

  test('a rollback does not wipe a node whose drain failed, even if its service is stopped', async () => {
    await edge.runWorkloadOn('agent-1');
    await blockDrain();
    await edge.exitsWith(4, 'remove', 'agent-1', '--yes', 'edge', '--drain-timeout', '2');
    await edge.lab.sh('agent-1', 'touch /var/lib/rancher/k3s/agent/proof; systemctl stop k3s-agent');
    await edge.rollBack();
    await edge.lab.sh('agent-1', 'test -e /var/lib/rancher/k3s/agent/proof; systemctl start k3s-agent');
    await edge.kubectl('delete pdb strict');
  });

  test('a second laptop cannot change the cluster meanwhile, and a drain that was killed is uncordoned by the next run', async () => {
    const other = await cliFor(edge.lab);
    onTestFinished(() => other.dispose());
    await cp(edge.cli.home, other.home, { recursive: true });
    const run = await startBlockedRemoval('agent-1');
    const refused = await other.run(['remove', 'server-3']);
    expect(refused.stderr).toContain('Cluster edge is locked by');
    run.signal('SIGKILL');
    await run.ended;
    expect(await edge.state()).toContain('agent-1 Ready,SchedulingDisabled');
    expect(await edge.muster('up', await edge.site(base))).toContain('uncordon after an interrupted drain');
    await edge.expectMembers(base);
  });

  test('a drain that was killed is uncordoned when its resume may not continue', async () => {
    const run = await startBlockedRemoval('server-3');
    run.signal('SIGKILL');
    await run.ended;
    await edge.lab.sh('server-1', 'systemctl stop k3s');
    const resumed = edge.cli.start(['--json', 'resume', 'edge']);
    await Promise.race([resumed.ended, resumed.event(waitsFor('unhealthy: server-1'))]);
    resumed.signal('SIGINT');
    await resumed.ended;
    expect(await edge.state()).toContain('server-3 Ready server');
    await edge.muster('up', await edge.site(base));
    await edge.expectMembers(base);
  });

  test('a drain continues through another server when a cable is cut, and force ends it at the deadline', async () => {
    const run = await startBlockedRemoval('agent-1', '--force', '--drain-timeout', '20');
    await edge.lab.cut('server-1');
    await run.event(({ body }) => body.type === 'phase' && body.phaseId === 'verify-cluster');
    await edge.lab.heal('server-1');
    const { code, stdout } = await run.ended;
    expect(code).toBe(0);
    expect(stdout).toContain('because the forced drain ran out of time');
    await edge.kubectl('delete pdb strict');
    await edge.expectMembers({ servers, agents: [] });
  });

  test('no server restarts while another is lost in the middle of a restart', async () => {
    await edge.muster('restart', '--pause-between');
    const starts = await edge.startOf('server-2');
    await edge.lab.sh('server-3', 'systemctl stop k3s');
    const run = edge.cli.start(['--json', 'resume', 'edge']);
    const { code, stdout } = await Promise.race([
      run.ended,
      run.event(waitsFor('unhealthy: server-3')).then(() => {
        run.signal('SIGINT');
        return run.ended;
      }),
    ]);
    expect(code).not.toBe(0);
    expect(stdout).toContain('unhealthy: server-3');
    expect(await edge.startOf('server-2')).toBe(starts);
    await edge.muster('up', await edge.site({ servers, agents: [] }));
    await edge.expectMembers({ servers, agents: [] });
  });

  test('a server stays when another is lost during its drain, and the lost one is replaced and rolled back', async () => {
    const run = await startBlockedRemoval('server-3');
    await edge.lab.kill('server-1');
    await edge.kubectl('delete pdb strict');
    await run.event(waitsFor('unhealthy: server-1'));
    run.signal('SIGINT');
    await run.ended;
    await expect.poll(() => edge.state(), { timeout: 120_000 }).toContain('server-1 NotReady server');
    expect(await edge.state()).toEqual(expect.arrayContaining(['server-3 Ready server', 'voter server-3']));

    const replaced = { servers: ['server-2', 'server-3', 'agent-2'], agents: [] };
    await edge.whileServing(async () => {
      await edge.killAt('step-applied@remove-dead', 'up', await edge.site(replaced), '--remove', 'server-1');
      await edge.muster('resume', 'edge');
    });
    await edge.expectMembers(replaced);
    expect(await edge.rollBack()).toContain('must be wiped before it can rejoin');
    await edge.expectMembers({ servers: ['server-2', 'server-3'], agents: [] });
  });
});

describe.skipIf(!isRoot)('hosts that get a new address or key (skipped without root: hosts need it)', () => {
  const name = `test-moved-${process.pid}`;
  const addresses = new Map<string, string>();
  let edge: RunningCluster;

  /** @returns the site file with all new addresses so far. */
  async function move(host: string, lastPart: number): Promise<string> {
    const old = edge.lab.host(host).address;
    const address = old.replace(/\d+$/, String(lastPart));
    addresses.set(host, address);
    await edge.lab.sh(
      host,
      `set -- $(ip -o -4 address show to ${old})
      sysctl -qw net.ipv4.conf.$2.promote_secondaries=1; ip address add ${address}/\${4#*/} dev $2
      systemd-run -q --on-active=1 --timer-property=AccuracySec=1ms ip address del $4 dev $2`,
    );
    await expect
      .poll(() => edge.lab.sh('server-2', `curl -sm 1 telnet://${old}:22 </dev/null || true`))
      .toBe('');
    return siteWith();
  }

  function siteWith(edit?: (file: Document) => void): Promise<string> {
    return edge.site({
      ...base,
      edit: (file) => {
        for (const [each, value] of addresses) file.setIn(['hosts', each, 'address'], value);
        edit?.(file);
      },
    });
  }

  const addressOf = (host: string) =>
    edge.kubectl(`get node ${host} -o jsonpath={.status.addresses[0].address}`);

  beforeAll(async () => {
    const options = {
      name,
      distribution: 'k3s',
      hosts: { servers: 3, agents: 1 },
      anchor: 'server-2',
    } as const;
    edge = await RunningCluster.install(options, base);
  });
  afterAll(() => RunningCluster.remove(name, edge));

  test('an agent is restarted with its new address', async () => {
    await edge.muster('up', await move('agent-1', 201));
    await edge.expectMembers(base);
    await expect.poll(() => addressOf('agent-1')).toBe(addresses.get('agent-1'));
  });

  test('a server is not restarted, but leaves etcd and joins again', async () => {
    const start = await edge.startOf('server-2');
    const site = await move('server-1', 202);
    expect(await edge.exitsWith(3, 'up', site)).toContain('run `muster replace server-1`');
    expect(await edge.startOf('server-2')).toBe(start);
    await edge.muster('replace', 'server-1');
    await edge.expectMembers(base);
    expect(await addressOf('server-1')).toBe(addresses.get('server-1'));
    for (const host of ['server-2', 'server-3'])
      expect(await edge.configOf(host)).not.toContain(`${edge.lab.host('server-1').address}:`);
    expect(await edge.muster('kubeconfig')).not.toContain(`${edge.lab.host('server-1').address}:`);
    expect(await edge.muster('up', site)).toContain('No changes');
  });

  test('a host that was rebuilt with a new SSH key rejoins only after the site file has that key', async () => {
    await edge.lab.reset('agent-1');
    addresses.delete('agent-1');
    const listed = await edge.lab.sh(
      'agent-1',
      'cd /etc/ssh; rm ssh_host_*; ssh-keygen -A >/dev/null; systemctl restart ssh; ssh-keygen -lf ssh_host_ed25519_key.pub',
    );
    expect((await edge.cli.run(['up', await siteWith()])).stderr).toContain('The host key of agent-1');
    expect(await leftoversOn(edge.lab, 'agent-1')).toBe('');
    await edge.muster(
      'up',
      await siteWith((file) => file.setIn(['hosts', 'agent-1', 'hostKey'], listed.split(' ')[1])),
    );
    await edge.expectMembers(base);
  });
});
