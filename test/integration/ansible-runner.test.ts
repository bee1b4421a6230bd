import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { playbookFinished } from '../../src/main/orchestrator/waits/playbook-finished.ts';
import { type CallContext, cancelledError, rootContext } from '../../src/main/platform/call-context.ts';
import type {
  PlaybookHost,
  PlaybookName,
  PlaybookRequest,
  TaskEvent,
} from '../../src/main/ports/playbook-runner.ts';
import { MusterError } from '../../src/shared/model/error.ts';
import { acquireLab, type Lab, type ReservedLab } from '../lab/lab.ts';
import { aCluster, aCredential } from '../support/ansible-fixtures.ts';
import { bundleDirectory, imageArchive, stageFakeBundle, stageWaitingBundle } from './ansible-bundle.ts';
import { type AnsibleHarness, openAnsibleHarness } from './ansible-lab.ts';
import { watchHostForSecrets } from './ansible-leaks.ts';

const labName = `test-runner-${process.pid}`;
const name = 'server-1';
const cluster = aCluster();
const token = 'a-token-to-look-for';
const ok = { ok: true, error: null };
let reservation: ReservedLab;
let lab: Lab;
let ansible: AnsibleHarness;
let host: PlaybookHost;
let events: TaskEvent[];

const sh = (line: string) => lab.sh(name, line);
const traces = () => sh('ls -d /run/muster /var/lib/muster /root/.ansible /tmp/ansible* 2>/dev/null || true');
const processes = () => sh('pgrep -af "[/]run/muster|[i]nstall.sh" || true');
const playbookState = async () =>
  (await playbookFinished(rootContext(), await ansible.hosts.reader(rootContext(), host.target))).state;

async function play(
  playbook: PlaybookName,
  changes: Partial<PlaybookRequest> = {},
  ctx: CallContext = rootContext(),
) {
  const request = {
    playbook,
    cluster,
    token,
    hosts: [host],
    allNodes: [host.node],
    bundleDirectory,
    imageArchives: [imageArchive],
  };
  const { hosts } = await ansible.runner.run(ctx, { ...request, ...changes }, (event) => events.push(event));
  return hosts.get(host.node.id);
}

/** Returns while the install script waits for /srv/continue. */
async function startInstall() {
  await stageWaitingBundle(lab, name, cluster.version);
  const stop = new AbortController();
  const progress: string[] = [];
  const result = play(
    'install_initial_server',
    {},
    rootContext({ signal: stop.signal, progress: ({ text }) => progress.push(text) }),
  );
  await expect.poll(() => sh('cat /srv/started 2>/dev/null || true')).toBe('started\n');
  return { result, stop, progress };
}

describe.skipIf(process.getuid?.() !== 0)(
  'Ansible on a host, through a jump host and sudo with a password (skipped without root)',
  () => {
    beforeAll(async () => {
      reservation = await acquireLab({ name: labName, servers: 1, agents: 0, jump: true });
      lab = reservation.lab;
    });
    beforeEach(async () => {
      await lab.reset(name);
      ansible = await openAnsibleHarness(lab);
      ansible.secrets.set('credential-sudo/cred-1', lab.passwords.asking);
      host = ansible.host(name, { ...aCredential(), user: 'asking', sudoPassword: { from: 'stored' } });
      events = [];
    });
    afterEach(() => ansible.dispose());
    afterAll(() => reservation.release());

    test('is sent once, survives a reboot, and is replaced if it is damaged', async () => {
      expect(await play('prepare_hosts')).toMatchObject(ok);
      expect(await sh('stat -c %a%U /run/muster /var/lib/muster/ansible')).toBe('700root\n700root\n');
      await ansible.runner.cleanUp(rootContext(), [host.target], { fromDisk: true });
      await lab.reboot(name);
      expect(await play('restore_names')).toMatchObject(ok);
      expect(ansible.uploads).toHaveLength(1);
      expect(ansible.uploads[0]).toBeLessThan(3e6);

      // Still a valid archive, so only the checksum can tell.
      await sh('rm -r /run/muster; truncate -s +512 /var/lib/muster/ansible/*.gz');
      expect(await play('restore_hosts')).toMatchObject(ok);
      expect(ansible.uploads).toHaveLength(2);
      // As if /var/lib/muster were a disk of its own.
      await sh('mkdir /var/lib/muster/lost+found');
      await ansible.runner.cleanUp(rootContext(), [host.target], { fromDisk: true });
      await sh('rmdir /var/lib/muster/lost+found /var/lib/muster');
      expect(await traces()).toBe('');
    });

    test('writes nothing to the disk in check mode, and ignores noexec and the Ansible setup of the host', async () => {
      await sh('mount -o remount,noexec /run; mount -t tmpfs -o noexec none /tmp');
      for (const directory of ['/usr/lib/python3/dist-packages/ansible', '/usr/share/ansible/plugins/action'])
        await sh(
          `mkdir -p ${directory}; echo 'raise SystemExit(9)' | tee ${directory}/__init__.py ${directory}/normal.py`,
        );
      await sh('mkdir /etc/ansible; echo broken >/etc/ansible/ansible.cfg');
      expect(await play('prepare_hosts', { check: true })).toMatchObject(ok);
      expect(await traces()).toBe('/run/muster\n');
      await ansible.runner.cleanUp(rootContext(), [host.target], { fromDisk: false });
      expect(await traces()).toBe('');
    });

    test('keeps secrets out of files, arguments, environments, the journal and events', async () => {
      await stageFakeBundle(lab, name, cluster.version);
      const registry = { systemDefault: null, mirrors: {}, configs: { 'registry.site': { username: 'u' } } };
      const secrets = [token, 'a-registry-password', lab.passwords.asking];
      const stopWatching = await watchHostForSecrets(lab, name, secrets);
      await sh('cp /srv/secrets /tmp/planted');
      const changes = {
        cluster: { ...cluster, registry },
        registryPasswords: { 'registry.site': 'a-registry-password' },
      };
      expect(await play('install_initial_server', changes)).toMatchObject(ok);
      expect(new Set(await stopWatching())).toEqual(new Set(['/tmp/planted\n']));
      expect(secrets.filter((secret) => JSON.stringify(events).includes(secret))).toEqual([]);
      expect(await sh('cat /etc/rancher/rke2/*.yaml')).toContain('a-registry-password');
    });

    test('finishes a playbook without the connection, and reports each task once after reconnecting', async () => {
      const { result, progress } = await startInstall();
      await lab.cut(name);
      // As logind does with KillUserProcesses=yes.
      await sh('systemctl kill --signal KILL ssh; touch /srv/continue');
      await expect.poll(() => sh('systemctl is-active rke2-server || true')).toBe('active\n');
      await expect.poll(() => progress).toContain(`Reconnecting to ${name}`);
      await lab.heal(name);
      expect(await result).toMatchObject(ok);
      expect(await sh('cat /srv/started')).toBe('started\n');
      const changed = events.filter(({ outcome }) => outcome === 'changed').map(({ task }) => task);
      expect(changed).toEqual([...new Set(changed)]);
      expect(changed.at(-1)).toContain('Enable and start the service');
    });

    test('lets a playbook finish after a deadline, and starts no second one meanwhile', async () => {
      const { result, stop } = await startInstall();
      stop.abort(new MusterError('deadline', 'Too late.'));
      await expect(result).rejects.toMatchObject({ code: 'deadline' });
      expect(await playbookState()).toBe('pending');
      // Without D-Bus, only root can ask systemd.
      await sh('rm /run/dbus/system_bus_socket');
      expect(await playbookState()).toBe('pending');
      expect(await play('uninstall')).toMatchObject({ changed: 0, error: { code: 'run-locked' } });
      await sh('touch /srv/continue');
      await expect.poll(playbookState).toBe('met');
      await expect.poll(() => sh('systemctl is-active rke2-server || true')).toBe('active\n');
    });

    test('stops a playbook with all its processes when the user cancels', async () => {
      const { result, stop } = await startInstall();
      expect(await processes()).toContain('install.sh');
      stop.abort(cancelledError());
      await expect(result).rejects.toMatchObject({ code: 'cancelled' });
      expect(await processes()).toBe('');
      expect(await play('uninstall')).toMatchObject(ok);
      expect(await traces()).toBe('');
    });

    test.each([
      ['the host loses power', () => lab.kill(name).then(() => lab.boot(name))],
      ['it is stopped on the host', () => sh('systemctl stop muster-playbook.scope')],
    ])('reports a playbook as failed and does not restart it when %s', async (_, fault) => {
      const { result } = await startInstall();
      await fault();
      expect((await result)?.error?.message).toContain('it was killed, or the host rebooted');
      expect(await sh('cat /srv/started; touch /srv/continue')).toBe('started\n');
      expect(await play('install_initial_server')).toMatchObject(ok);
    });

    test.each([
      ['has no Python', 'rm /usr/bin/python3', 'Python 3.6 or newer is not installed on server-1.'],
      [
        'has a full /run',
        'mkdir /run/muster; mount -t tmpfs -o size=3m none /run/muster',
        '/run on server-1 is full.',
      ],
      ['has an incomplete Python', 'rm -r /usr/lib/python3.*/json', 'Cannot start Ansible on server-1.'],
    ])('names the problem of a host that %s', async (_, fault, message) => {
      await sh(fault);
      expect((await play('prepare_hosts'))?.error).toMatchObject({ message, fix: [expect.any(String)] });
    });
  },
);
