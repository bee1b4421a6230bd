import { describe, expect, it } from 'vitest';
import type { HostFacts, InstalledDistribution } from '../../../../src/shared/model/facts.ts';
import { mountOf } from '../../../../src/shared/rules/preflight/directories.ts';
import { sampleFacts } from '../../../support/site-samples.ts';
import {
  findingsOf,
  goodBundle,
  goodCluster,
  goodHost,
  goodInput,
  goodMount,
  problems,
  withFirst,
} from './samples.ts';

const gib = 1024 ** 3;

describe('host rules', () => {
  it.each<[string, Partial<HostFacts>, string[]]>([
    ['sudo refused', { sudo: 'denied' }, ['F102 block server-1']],
    ['sudo with a password', { sudo: 'with-password' }, []],
    ['root', { sudo: 'is-root' }, []],
    ['no Python', { python: null }, ['F103 block server-1']],
    ['Python 2', { python: { path: '/usr/bin/python', version: '2.7.18' } }, ['F103 block server-1']],
    ['Python 3.6', { python: { path: '/usr/bin/python3', version: '3.6.8' } }, []],
    ['Python 3.5', { python: { path: '/usr/bin/python3', version: '3.5.3' } }, ['F103 block server-1']],
    ['Python 3.14', { python: { path: '/usr/bin/python3', version: '3.14.0' } }, []],
    ['Python 3.15', { python: { path: '/usr/bin/python3', version: '3.15.1' } }, ['F103 warn server-1']],
    ['tar missing', { missingCommands: ['tar'] }, ['F104 block server-1']],
    ['curl missing', { missingCommands: ['curl'] }, ['F104 warn server-1']],
    ['no systemd', { systemd: false }, ['F110 block server-1']],
    [
      'an unknown system',
      { os: { id: 'plan9', version: '4', name: 'Plan 9', family: [] } },
      ['F111 warn server-1'],
    ],
    [
      'a relative of Red Hat',
      { os: { id: 'almalinux', version: '9', name: 'AlmaLinux', family: ['rhel', 'centos', 'fedora'] } },
      [],
    ],
    [
      'openSUSE Leap',
      { os: { id: 'opensuse-leap', version: '15', name: 'openSUSE Leap', family: ['suse'] } },
      [],
    ],
    ['riscv64', { architecture: 'riscv64' }, ['F112 block server-1']],
    ['no memory controller', { cgroupControllers: ['cpu', 'io'] }, ['F113 block server-1']],
    ['no br_netfilter', { kernelModules: { overlay: true, brNetfilter: false } }, ['F114 warn server-1']],
    ['fapolicyd', { activeServices: ['fapolicyd.service'] }, ['F115 warn server-1']],
    ['SELinux enforcing', { selinux: 'Enforcing' }, ['F116 warn server-1']],
    ['SELinux permissive', { selinux: 'Permissive' }, []],
    ['one processor', { cpus: 1 }, ['F120 warn server-1']],
    ['1 GiB of memory', { memoryBytes: gib }, ['F121 warn server-1']],
    ['3.8 GiB, a "4 GB" host', { memoryBytes: 3.8 * gib }, []],
    ['swap', { swap: { paths: ['/swapfile'], fitsInMemory: true } }, ['F163 warn server-1']],
    [
      'more swap in use than free memory',
      { swap: { paths: ['/swapfile'], fitsInMemory: false } },
      ['F163 block server-1'],
    ],
    ["the swap of a container's machine", { swapBytes: 4 * gib }, []],
    [
      'a missing package',
      { missingPackages: [{ name: 'socat', status: 'available' }] },
      ['F165 warn server-1'],
    ],
    [
      'a package that no repository has',
      { missingPackages: [{ name: 'sokat', status: 'unavailable' }] },
      ['F165 block server-1'],
    ],
    [
      'a disk of 40 GiB',
      { mounts: [{ ...goodMount, totalBytes: 40 * gib, freeBytes: 35 * gib }] },
      ['F122 warn server-1'],
    ],
    ['no known file systems', { mounts: [] }, ['F129 warn server-1']],
    [
      'a route that includes the pod network',
      { routes: [{ network: '10.0.0.0/8', interface: 'eth0' }] },
      ['F138 warn server-1'],
    ],
    ['a name server in the service network', { nameservers: ['10.43.0.53'] }, ['F138 block server-1']],
    ['the listeners of another check', { listeners: [listener(6443, 'muster-net-test')] }, []],
    ['no default route', { defaultRoute: null }, ['F131 block server-1']],
    [
      'another address',
      { addresses: [{ interface: 'eth0', address: '10.9.9.9', prefix: 24 }] },
      ['F132 block server-1'],
    ],
    ['firewalld', { activeServices: ['firewalld'] }, ['F133 warn server-1']],
    ['ufw', { activeServices: ['ufw.service'] }, ['F133 warn server-1']],
    ['nm-cloud-setup', { activeServices: ['nm-cloud-setup.timer'] }, ['F134 warn server-1']],
    ['NetworkManager and chrony', { activeServices: ['NetworkManager', 'chrony'] }, []],
    ['only a loopback name server', { nameservers: ['127.0.0.53'] }, ['F135 warn server-1']],
    ['no name server', { nameservers: [] }, ['F135 warn server-1']],
    ['another name', { hostname: 'localhost' }, ['F142 warn server-1']],
    ['its name with a domain', { hostname: 'Server-1.site.internal' }, []],
  ])('%s', (_what, facts, expected) => {
    expect(problems(withFirst({ facts }))).toEqual(expected);
  });

  it('accepts resolv-conf instead of a name server', () => {
    const cluster = goodCluster({ variables: { 'resolv-conf': '/etc/site-resolv.conf' } });
    expect(problems(withFirst({ facts: { nameservers: [] } }, { cluster }))).toEqual([]);
  });

  it('requires fewer resources for a K3s agent', () => {
    const small = { cpus: 1, memoryBytes: gib / 2 };
    const cluster = goodCluster({ distribution: 'k3s', version: 'v1.36.4+k3s1', cni: 'flannel' });
    const nodes = [goodHost(1), goodHost(4, { facts: small })];
    expect(problems(goodInput({ cluster, nodes })).filter((text) => text.startsWith('F12'))).toEqual([]);
    const server = [goodHost(1, { facts: small })];
    expect(problems(goodInput({ cluster, nodes: server })).filter((text) => text.startsWith('F12'))).toEqual([
      'F120 warn server-1',
      'F121 warn server-1',
    ]);
  });
});

describe('disks', () => {
  it('finds the mount that contains a path', () => {
    const mounts = ['/', '/var', '/var/lib/rancher', '/variety'].map((path) => ({ ...goodMount, path }));
    const facts = sampleFacts({ mounts });
    expect(mountOf(facts, '/var/lib/rancher/rke2')?.path).toBe('/var/lib/rancher');
    expect(mountOf(facts, '/var/lib/rancher')?.path).toBe('/var/lib/rancher');
    expect(mountOf(facts, '/var/lib/rancher2')?.path).toBe('/var');
    expect(mountOf(facts, '/opt')?.path).toBe('/');
    expect(mountOf(sampleFacts({ mounts: [] }), '/opt')).toBeNull();
  });

  it.each<[string, Partial<typeof goodMount>, string[]]>([
    ['10 GiB free', { freeBytes: 10 * gib }, ['F122 warn server-1']],
    ['less than the bundle', { freeBytes: gib }, ['F122 warn server-1', 'F128 block server-1']],
    ['few inodes', { freeInodes: 50_000 }, ['F128 warn server-1']],
    ['exFAT', { type: 'exfat' }, ['F127 block server-1']],
    ['noexec', { options: ['rw', 'noexec'] }, ['F123 block server-1']],
    ['NFS', { type: 'nfs4', source: 'nas:/x' }, ['F124 block server-1']],
    ['an SD card', { source: '/dev/mmcblk0p2' }, ['F124 warn server-1']],
    ['an overlay', { type: 'overlay', source: 'overlay' }, []],
  ])('%s', (_what, mount, expected) => {
    expect(problems(withFirst({ facts: { mounts: [{ ...goodMount, ...mount }] } }))).toEqual(expected);
  });

  it.each([
    ['unrelated files', { otherFile: '/data/rke2/orders.db' }, ['F125 block server-1']],
    ['a link to a system directory', { path: '/etc/ssh' }, ['F125 block server-1']],
    ['files of an earlier attempt', { otherFile: '/data/rke2/agent/x', owned: true }, []],
    ['a parent that other users can change', { writablePath: '/data' }, ['F126 block server-1']],
    ['volumes of running pods', { writablePath: '/data/rke2/storage/a', owned: true }, []],
    ['a link to a dedicated directory', { path: '/mnt/ssd/rke2' }, []],
  ])('a data directory with %s', (_what, found, expected) => {
    const dataDirectory = { path: '/data/rke2', owned: false, otherFile: null, writablePath: null, ...found };
    const cluster = goodCluster({ dataDir: '/data/rke2' });
    expect(problems(withFirst({ facts: { dataDirectory } }, { cluster }))).toEqual(expected);
  });

  it('accepts a read-only /usr for RKE2, which then installs to /opt, but not for K3s', () => {
    const facts = { mounts: [goodMount, { ...goodMount, path: '/usr', options: ['ro'] }] };
    expect(findingsOf(withFirst({ facts }), 'F127')).toEqual([]);
    expect(
      findingsOf(withFirst({ facts }, { cluster: goodCluster({ distribution: 'k3s' }) }), 'F127'),
    ).toHaveLength(1);
  });

  it('skips the free space check on an installed node', () => {
    const facts = { mounts: [{ ...goodMount, freeBytes: gib }], installed: [running()] };
    expect(problems(withFirst({ facts, node: { status: 'active' } }))).toEqual([]);
  });

  it('reports the free and the required space', () => {
    const [finding] = findingsOf(
      withFirst({ facts: { mounts: [{ ...goodMount, freeBytes: 1.25 * gib }] } }),
      'F128',
    );
    expect(finding?.fact).toBe(
      '/ has 1280 MiB free, but the install needs 4126 MiB for /var/lib/rancher/rke2/agent/images and /var/lib/muster',
    );
  });
});

describe('the networks of the hosts', () => {
  it.each([
    ['IPv6 only', 'fd42::/56'],
    ['dual-stack', '10.42.0.0/16,fd42::/56'],
  ])('block a pod network that is %s on IPv4 hosts', (_, clusterCidr) => {
    expect(findingsOf(goodInput({ cluster: goodCluster({ clusterCidr }) }), 'F139')).toHaveLength(4);
  });

  it('warn about different MTUs', () => {
    const withMtu = (position: number, mtu: number) =>
      goodHost(position, {
        facts: { addresses: [{ interface: 'eth0', address: `192.168.7.${position}`, prefix: 24, mtu }] },
      });
    expect(problems(goodInput({ nodes: [withMtu(1, 9000), withMtu(2, 9000), withMtu(3, 1500)] }))).toEqual([
      'F156 warn server-3',
    ]);
  });
});

function listener(port: number, process: string | null, protocol: 'tcp' | 'udp' = 'tcp') {
  return { protocol, address: '0.0.0.0', port, process };
}

function running(changes: Partial<InstalledDistribution> = {}): InstalledDistribution {
  return {
    distribution: 'rke2',
    version: 'v1.36.4+rke2r1',
    paths: ['/usr/local/bin/rke2', '/var/lib/rancher/rke2'],
    units: [{ name: 'rke2-server', active: 'active', enabled: 'enabled' }],
    ...changes,
  };
}

describe('ports', () => {
  it.each([
    [[listener(6443, 'haproxy')], ['F130 block server-1']],
    [[listener(9345, null)], ['F130 block server-1']],
    [[listener(10250, 'kubelet'), listener(2379, 'etcd')], ['F130 block server-1']],
    [[listener(22, 'sshd'), listener(80, 'nginx'), listener(30080, 'x')], ['F157 warn server-1']],
    [[listener(6443, 'x', 'udp')], []],
    [[listener(8472, null, 'udp')], []],
  ])('%j', (listeners, expected) => {
    expect(problems(withFirst({ facts: { listeners } }))).toEqual(expected);
  });

  it('names port and program, each once', () => {
    const listeners = [
      listener(6443, 'haproxy'),
      { ...listener(6443, 'haproxy'), address: '::' },
      listener(2380, null),
    ];
    const [finding] = findingsOf(withFirst({ facts: { listeners } }), 'F130');
    expect(finding?.fact).toBe('required ports are in use: 6443/tcp (haproxy), 2380/tcp (unknown process)');
  });

  it('checks only agent ports on an agent', () => {
    const nodes = [
      goodHost(1),
      goodHost(4, { facts: { listeners: [listener(2379, 'etcd'), listener(9345, 'x')] } }),
    ];
    expect(problems(goodInput({ nodes }))).toEqual([]);
  });

  it('ignores ports used by this cluster', () => {
    const facts = { listeners: [listener(6443, 'kube-apiserver')], installed: [running()] };
    expect(problems(withFirst({ facts, node: { status: 'active' } }))).toEqual([]);
    expect(problems(withFirst({ facts, node: { status: 'failed' } }))).toEqual([]);
    expect(problems(withFirst({ facts, node: { status: 'pending' } }))).toEqual([
      'F130 block server-1',
      'F143 block server-1',
    ]);
  });
});

describe('leftovers', () => {
  it.each<[string, InstalledDistribution[], string[]]>([
    ['RKE2', [running()], ['F143 block server-1']],
    ['K3s', [running({ distribution: 'k3s' })], ['F143 block server-1']],
    ['kubeadm', [running({ distribution: 'kubeadm', version: null })], ['F143 block server-1']],
    [
      'data only',
      [running({ version: null, units: [], paths: ['/var/lib/rancher/rke2'] })],
      ['F143 block server-1'],
    ],
    [
      'a node password',
      [running({ distribution: 'k3s', version: null, units: [], paths: ['/etc/rancher/node/password'] })],
      ['F143 warn server-1'],
    ],
    [
      'leftover files of unknown origin',
      [
        running({
          distribution: 'other',
          version: null,
          units: [],
          paths: ['/run/k3s', '/var/lib/kubelet/pods'],
        }),
      ],
      ['F143 warn server-1'],
    ],
    ['nothing', [], []],
  ])('%s on a new host', (_what, installed, expected) => {
    expect(problems(withFirst({ facts: { installed } }))).toEqual(expected);
  });

  it.each(['installing', 'active', 'failed', 'draining'] as const)(
    'ignores the installation of this cluster on a node that is %s',
    (status) => {
      expect(problems(withFirst({ facts: { installed: [running()] }, node: { status } }))).toEqual([]);
    },
  );

  it('ignores harmless files next to the installation of this cluster', () => {
    const rest = running({ distribution: 'other', version: null, units: [], paths: ['/run/k3s'] });
    expect(
      problems(withFirst({ facts: { installed: [running(), rest] }, node: { status: 'failed' } })),
    ).toEqual([]);
  });

  it('blocks another distribution on a node of this cluster', () => {
    const facts = { installed: [running({ distribution: 'k3s' })] };
    expect(problems(withFirst({ facts, node: { status: 'failed' } }))).toEqual(['F143 block server-1']);
  });

  it.each([
    ['agent-9', ['F143 block server-1']],
    ['server-1', []],
  ])('compares the node name of Calico, %s, with that of a new host', (calicoNodeName, expected) => {
    expect(problems(withFirst({ facts: { calicoNodeName } }))).toEqual(expected);
  });

  it('shows evidence and names the script', () => {
    const [finding] = findingsOf(
      withFirst({ facts: { installed: [running({ distribution: 'k3s', version: 'v1.30.0+k3s1' })] } }),
      'F143',
    );
    expect(finding?.fact).toBe(
      'an earlier installation exists: K3s v1.30.0+k3s1 (/usr/local/bin/rke2; /var/lib/rancher/rke2; rke2-server active)',
    );
    expect(finding?.fix[0]).toContain('k3s-uninstall.sh or k3s-agent-uninstall.sh');
  });
});

describe('identity', () => {
  it('finds clones', () => {
    const nodes = [
      goodHost(1),
      goodHost(2, { facts: { machineId: goodHost(1).facts?.machineId ?? '' } }),
      goodHost(3),
    ];
    expect(problems(goodInput({ nodes }))).toEqual(['F140 block lab']);
    expect(findingsOf(goodInput({ nodes }), 'F140')[0]?.fact).toContain('server-1 and server-2');
  });

  it('does not treat missing machine IDs as duplicates', () => {
    const nodes = [1, 2, 3].map((position) => goodHost(position, { facts: { machineId: '' } }));
    expect(problems(goodInput({ nodes }))).toEqual([]);
  });

  it('finds a MAC address on two hosts regardless of case, but not twice on one host', () => {
    const nodes = [
      goodHost(1, { facts: { macAddresses: ['02:AA:00:00:00:01', '02:aa:00:00:00:01'] } }),
      goodHost(2, { facts: { macAddresses: ['02:aa:00:00:00:01'] } }),
      goodHost(3),
    ];
    expect(problems(goodInput({ nodes }))).toEqual(['F141 warn lab']);
    expect(problems(goodInput({ nodes: [nodes[0] ?? goodHost(1)] }))).toEqual([]);
  });
});

describe('clocks', () => {
  it.each([
    [0, 999, []],
    [0, 1000, ['F136 warn agent-4']],
    [0, -1500, ['F136 warn agent-4']],
    [0, 3000, ['F136 block agent-4']],
    [0, -3000, ['F136 block agent-4']],
    [50_000, 50_500, []],
    [60_000, 60_500, ['F137 warn lab']],
    [-90_000, -90_000, ['F137 warn lab']],
  ])('initial server %i ms, agent %i ms from the laptop', (server, agent, expected) => {
    const nodes = [
      goodHost(1, { facts: { clockSkewMs: server } }),
      goodHost(4, { facts: { clockSkewMs: agent } }),
    ];
    expect(problems(goodInput({ nodes }))).toEqual(expected);
  });

  it('reports the direction of the skew', () => {
    const nodes = [goodHost(1), goodHost(4, { facts: { clockSkewMs: -4200 + 3 } })];
    expect(findingsOf(goodInput({ nodes }), 'F136')[0]?.fact).toBe('the clock is 4.2 s behind server-1');
    const far = [goodHost(1, { facts: { clockSkewMs: 200_000 } })];
    expect(findingsOf(goodInput({ nodes: far }), 'F137')[0]?.fact).toBe(
      "the laptop's clock is 3 min 20 s behind server-1",
    );
  });

  it('compares with another host if the initial server is unreachable', () => {
    const unreachable = { ...goodHost(1), facts: null };
    const nodes = [unreachable, goodHost(2), goodHost(3, { facts: { clockSkewMs: 5000 } })];
    expect(findingsOf(goodInput({ nodes }), 'F136')[0]?.fact).toBe('the clock is 5 s ahead of server-2');
  });
});

describe('the bundle', () => {
  it.each([
    ['none', goodInput({ bundle: null }), ['F350 block lab']],
    [
      'another version',
      goodInput({ bundle: goodBundle({ version: 'v1.35.0+rke2r1' }) }),
      ['F351 block /srv/bundle'],
    ],
    [
      'another distribution',
      goodInput({ bundle: goodBundle({ distribution: 'k3s', version: 'v1.36.4+k3s1' }) }),
      ['F351 block /srv/bundle'],
    ],
    ['no pod network', goodInput({ cluster: goodCluster({ cni: 'cilium' }) }), ['F352 block /srv/bundle']],
  ])('%s', (_what, input, expected) => {
    expect(problems(input)).toEqual(expected);
  });

  it('is checked once for each architecture of the hosts', () => {
    const arm = { facts: { architecture: 'arm64' } };
    const nodes = [goodHost(1), goodHost(2, arm), goodHost(4, arm)];
    const seen = findingsOf(goodInput({ nodes }), 'F352').map((finding) => finding.fact);
    expect(seen).toHaveLength(4);
    expect(seen.every((text) => /^the bundle has no .+ for arm64$/.test(text))).toBe(true);
  });
});

describe('a node that is installed again', () => {
  const mounts = [{ ...goodMount, options: ['noexec'] }];

  it.each<[string, Parameters<typeof withFirst>[0]]>([
    ['after a failure', { node: { status: 'failed' }, facts: { mounts, installed: [running()] } }],
    ['on a rebuilt host', { node: { status: 'active' }, facts: { mounts } }],
    [
      'with another role',
      { node: { status: 'active', reassignment: 'agent' }, facts: { mounts, installed: [running()] } },
    ],
  ])('has its directories checked %s', (_, changes) => {
    expect(findingsOf(withFirst(changes), 'F123')).toHaveLength(1);
  });
});

describe('the prerequisites of the settings', () => {
  it('block a running server too, because the run would restart it', () => {
    const facts = { installed: [running()], missingAccounts: ['etcd'] };
    expect(problems(withFirst({ node: { status: 'active' }, facts }))).toEqual(['F161 block server-1']);
  });

  it('block an install that would overwrite a file', () => {
    const path = '/etc/rancher/rke2/audit.yaml';
    const input = withFirst(
      { facts: { paths: [{ path, realPath: path, exists: true }] } },
      { cluster: goodCluster({ files: { 'audit.yaml': '' } }) },
    );
    expect(findingsOf(input, 'F164')).toHaveLength(1);
  });

  it.each([
    [[], 1],
    [['.site'], 0],
  ])('warn about a registry behind the proxy with the exceptions %j: %i', (noProxy, warnings) => {
    const registry = { systemDefault: 'registry.site:5000', mirrors: {}, configs: {} };
    const cluster = goodCluster({ registry, proxy: { url: 'http://proxy:3128', noProxy } });
    expect(findingsOf(goodInput({ cluster }), 'F212')).toHaveLength(warnings);
  });
});
