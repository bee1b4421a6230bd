import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { rootContext } from '../../src/main/platform/call-context.ts';
import type { PlaybookName, TaskEvent } from '../../src/main/ports/playbook-runner.ts';
import { acquireLab, type Lab, type ReservedLab } from '../lab/lab.ts';
import { aCluster } from '../support/ansible-fixtures.ts';
import { bundleDirectory, imageArchive, stageFakeBundle } from './ansible-bundle.ts';
import { type AnsibleHarness, openAnsibleHarness } from './ansible-lab.ts';

const isRoot = process.getuid?.() === 0;
const version = 'v1.30.4+rke2r1';
const host = 'agent-1';
let reservation: ReservedLab;
let lab: Lab;
let ansible: AnsibleHarness;

async function play(
  playbook: PlaybookName,
  dataDir: string,
  check = false,
  { name = 'edge', siteName = 'Mill' } = {},
) {
  const events: TaskEvent[] = [];
  const { hosts } = await ansible.runner.run(
    rootContext(),
    {
      playbook,
      cluster: aCluster({ version, dataDir, name }),
      siteName,
      hosts: [ansible.host(host)],
      allNodes: lab.hosts.map(({ name }) => ansible.host(name).node),
      bundleDirectory,
      imageArchives: [imageArchive],
      token: 'secret-token',
      check,
    },
    (event) => events.push(event),
  );
  const [result] = hosts.values();
  return {
    error: result?.error?.message ?? null,
    changed: result?.changed,
    diffs: events.map(({ diff }) => diff ?? '').join(''),
  };
}

const onHost = (...lines: readonly string[]) => lab.sh(host, `set -e\n${lines.join('\n')}`);

/** Every foreign file with its content, and every mount. */
const others = () =>
  onHost(
    'find /srv /etc/cni /opt/cni /var/lib/cni -type f 2>/dev/null | sort | xargs -r grep -H "" || true',
    'grep -E " /srv" /proc/mounts | sort',
  );

describe.skipIf(!isRoot)('the data directory (skipped without root: lab hosts need it)', () => {
  beforeAll(async () => {
    reservation = await acquireLab({ name: 'test-datadir', servers: 1, agents: 1 });
    lab = reservation.lab;
    ansible = await openAnsibleHarness(lab);
  });
  beforeEach(async () => {
    await lab.reset(host);
    await stageFakeBundle(lab, host, version);
  });
  afterAll(async () => {
    await ansible.dispose();
    await reservation.release();
  });

  test.each([
    ['holds files of others', '/srv/customers', 'such as /srv/customers/2019/orders.db'],
    ['is a link to settings of the system', '/srv/link', 'a link to /etc/ssh'],
    ['is a file', '/srv/customers/2019/orders.db', 'it is a file'],
  ])('is refused before any write if it %s', async (_what, dataDir, reason) => {
    await onHost(
      'mkdir -p /srv/customers/2019',
      'echo paid > /srv/customers/2019/orders.db',
      'ln -s /etc/ssh /srv/link',
    );
    const inspectCommand = 'ls -A /etc/ssh /etc/rancher /usr/local/bin /srv /srv/customers 2>&1 || true';
    const before = await onHost(inspectCommand);
    for (const check of [true, false])
      expect((await play('install_agents', dataDir, check)).error).toContain(reason);
    expect((await play('uninstall', dataDir)).error).toBeNull();
    expect(await onHost(inspectCommand)).toBe(before);
  });

  test('is refused if another user can change it, or a directory above or below it', async () => {
    await onHost(
      'mkdir -p /srv/app /srv/open /srv/good/new /srv/planted/server/manifests',
      'chown mute /srv/app /srv/planted/server/manifests; chmod 1777 /srv/open; ln -s /srv/good /srv/app/link',
    );
    const writable = async (dataDir: string) =>
      (
        await ansible.hosts.facts(rootContext(), ansible.host(host).target, {
          dataDirectory: dataDir,
          paths: [],
          accounts: [],
          kernelParameters: [],
          packages: [],
        })
      ).dataDirectory?.writablePath;
    for (const [dataDir, path] of [
      ['/srv/app/link/new', '/srv/app'],
      ['/srv/open/rke2', '/srv/open'],
      ['/srv/planted', '/srv/planted/server/manifests'],
    ] as const) {
      expect(await writable(dataDir)).toBe(path);
      expect((await play('install_agents', dataDir)).error).toContain(`other users can change ${path}.`);
    }
    expect(await writable('/srv/good/new')).toBeNull();
  });

  test('removes only what the install created', async () => {
    await onHost(
      'mkdir -p /srv/site/rke2/agent/images /srv/site/rke2/lost+found /etc/cni/net.d /opt/cni/bin',
      'echo own > /srv/site/rke2/agent/images/rke2-images-site.tar; echo saved > /srv/site/rke2/lost+found/1',
      'echo podman > /etc/cni/net.d/87-podman.conflist; echo bridge > /opt/cni/bin/bridge',
      'echo parent > /srv/site/notes.txt; mkdir -p /var/lib/cni/networks; echo lease > /var/lib/cni/networks/podman',
    );
    const before = await others();
    expect((await play('install_agents', '/srv/site/rke2')).error).toBeNull();
    expect((await play('install_agents', '/srv/site/rke2')).changed).toBe(0);
    // Files of a running cluster, and files that users add beside them.
    await onHost(
      'mkdir -p /srv/site/rke2/server/db /srv/site/rke2/data/v1/bin /srv/site/rke2/backup /var/lib/kubelet/pods/1/volumes/nfs',
      'echo x > /srv/site/rke2/server/db/member; echo y > /etc/cni/net.d/10-canal.conflist; echo z > /opt/cni/bin/calico',
      'echo later > /srv/site/later.txt; echo copy > /srv/site/rke2/backup/etcd.db',
      // As K3s's script does.
      'printf "#!/bin/sh\\nrm -rf /var/lib/cni/\\n" > /usr/local/bin/rke2-killall.sh; chmod 755 /usr/local/bin/rke2-killall.sh',
      // Two mounts on top of each other, as a retried volume leaves them.
      'mkdir -p /srv/volume; echo customer > /srv/volume/data.db',
      'mount --bind /srv/volume /var/lib/kubelet/pods/1/volumes/nfs; mount --bind /srv/volume /var/lib/kubelet/pods/1/volumes/nfs',
      'mkdir -p /srv/site/rke2/agent/containerd/tmp; mount --bind /srv/volume /srv/site/rke2/agent/containerd/tmp',
    );
    const planned = await play('uninstall', '/srv/site/rke2', true);
    const removed = await play('uninstall', '/srv/site/rke2');
    expect(removed.error).toBeNull();
    for (const { diffs } of [planned, removed]) {
      expect(diffs).toContain('-/srv/site/rke2/server\n');
      expect(diffs).toContain('-/etc/cni/net.d/10-canal.conflist\n');
      expect(diffs).not.toMatch(/^-\/srv\/(?:site|site\/rke2|volume.*|site\/rke2\/backup)$/m);
    }
    const added = [
      '/srv/site/later.txt:later',
      '/srv/site/rke2/backup/etcd.db:copy',
      '/srv/volume/data.db:customer',
    ];
    expect((await others()).split('\n').toSorted()).toEqual([...before.split('\n'), ...added].toSorted());
    const left =
      'ls -d /etc/rancher /var/lib/kubelet /var/lib/muster /usr/local/bin/rke2* 2>/dev/null || true';
    expect(await onHost(left)).toBe('');
    expect((await play('uninstall', '/srv/site/rke2')).changed).toBe(0);
  });

  test('stays mounted if it is a separate disk', async () => {
    await onHost(
      'mkdir -p /srv/disk; mount -t tmpfs -o mode=755 data /srv/disk; mkdir -p /srv/disk/lost+found /srv/disk/server/db',
      'mount -t tmpfs -o mode=755 etcd /srv/disk/server/db; mkdir /srv/disk/server/db/lost+found',
    );
    const mounts = await onHost('grep /srv /proc/mounts');
    expect((await play('install_agents', '/srv/disk')).error).toBeNull();
    await onHost(
      'mkdir /srv/disk/server/db/etcd; echo x > /srv/disk/server/db/etcd/member; echo y > /srv/disk/server/token',
    );
    const removed = await play('uninstall_distribution', '/srv/disk');
    expect(removed.error).toBeNull();
    expect(await onHost('grep /srv /proc/mounts')).toBe(mounts);
    const kept = ['', '/lost+found', '/server', '/server/db', '/server/db/lost+found'];
    expect(await onHost('find /srv/disk | sort')).toBe(kept.map((path) => `/srv/disk${path}\n`).join(''));
  });

  test('is the one that the install used, not the one that the site file names now', async () => {
    expect((await play('install_agents', '/srv/cluster')).error).toBeNull();
    await onHost(
      'mkdir -p /srv/customers/server /srv/customers/data; echo paid > /srv/customers/data/orders.db',
    );
    expect((await play('uninstall', '/srv/customers')).error).toBeNull();
    expect(await onHost('find /srv -type f; ls -d /srv/cluster 2>/dev/null || true')).toBe(
      '/srv/customers/data/orders.db\n',
    );
  });

  test('is not touched if the host belongs to another cluster', async () => {
    expect((await play('install_agents', '/srv/cluster')).error).toBeNull();
    const before = await onHost('find /srv /usr/local/bin /var/lib/muster | sort');
    for (const playbook of ['install_agents', 'uninstall_distribution', 'uninstall'] as const) {
      const { error } = await play(playbook, '/srv/cluster', false, { name: 'copy' });
      expect(error).toContain(
        'This host belongs to cluster edge (rke2), not to copy (rke2). Nothing was changed.',
      );
    }
    const sameName = await play('uninstall', '/srv/cluster', false, {
      siteName: 'Dock',
    });
    expect(sameName.error).toContain('This host belongs to site Mill, not to Dock.');
    expect(await onHost('find /srv /usr/local/bin /var/lib/muster | sort')).toBe(before);
  });

  test('can be reused after the node was uninstalled by hand', async () => {
    expect((await play('install_agents', '/srv/cluster')).error).toBeNull();
    await onHost(
      'systemctl disable --now rke2-agent 2>/dev/null; cp /var/lib/muster/install.json /root',
      'rm -r /srv/cluster /etc/rancher /usr/local/bin/rke2* /usr/local/lib/systemd/system/rke2*; systemctl daemon-reload',
      'mkdir -p /srv/cluster/data; echo paid > /srv/cluster/data/orders.db',
    );
    expect((await play('install_agents', '/srv/cluster')).error).toContain('it contains other files');
    expect((await play('uninstall_distribution', '/srv/cluster')).error).toBeNull();
    expect(await onHost('cat /srv/cluster/data/orders.db')).toBe('paid\n');
    await onHost('cp /root/install.json /var/lib/muster');
    expect((await play('install_agents', '/srv/new', false, { name: 'other' })).error).toBeNull();
  });

  test('keeps files of other software if an older install left no record', async () => {
    expect((await play('install_agents', '/srv/cluster')).error).toBeNull();
    await onHost(
      'rm /var/lib/muster/install.json; mkdir -p /srv/cluster/data /opt/cni/bin',
      'echo paid > /srv/cluster/data/orders.db; echo bridge > /opt/cni/bin/bridge',
    );
    expect((await play('uninstall', '/srv/cluster')).error).toContain(
      '/srv/cluster/data/orders.db may belong',
    );
    await onHost('mv /srv/cluster/data/orders.db /srv');
    expect((await play('uninstall', '/srv/cluster')).error).toBeNull();
    expect(await others()).toBe('/opt/cni/bin/bridge:bridge\n/srv/orders.db:paid\n');
  });

  test('refuses to remove a distribution that Muster did not install', async () => {
    await onHost(
      'mkdir -p /var/lib/rancher/rke2/server /etc/rancher/rke2; echo theirs > /var/lib/rancher/rke2/server/token',
      'echo "token: theirs" > /etc/rancher/rke2/config.yaml',
      `sh -c 'cd ${bundleDirectory} && INSTALL_RKE2_METHOD=tar INSTALL_RKE2_ARTIFACT_PATH=${bundleDirectory} sh install.sh' >/dev/null`,
      'systemctl enable --now rke2-server 2>/dev/null',
    );
    const inspectCommand =
      'systemctl is-active rke2-server; cat /var/lib/rancher/rke2/server/token; ls /usr/local/bin';
    const before = await onHost(inspectCommand);
    for (const playbook of ['uninstall_distribution', 'uninstall'] as const)
      expect((await play(playbook, '/var/lib/rancher/rke2')).error).toContain('Muster did not install');
    expect(await onHost(inspectCommand)).toBe(before);
  });
});
