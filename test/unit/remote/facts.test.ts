import { execFileSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseArchitecture, parseDate, parseFacts } from '../../../src/main/remote/facts/parse-facts.ts';
import { PROBE_SCRIPT, PROBE_WITHOUT_DOWNLOAD, Sections } from '../../../src/main/remote/facts/probe.ts';
import { hostFactsSchema } from '../../../src/shared/model/facts.ts';
import { traitsOf } from '../../../src/shared/rules/cluster/distributions.ts';
import { thrownBy } from '../../support/thrown.ts';

const marker = '@0123456789abcdef01234567';
const begin = 1_795_176_960_437;
const info = {
  marker,
  sudo: 'passwordless',
  startedAt: begin,
  endedAt: begin + 100,
  host: 'a',
} as const;

const fixture = (name: string) => readFileSync(join(import.meta.dirname, 'fixtures', name), 'utf8');
const facts = (text: string) => parseFacts(text, info);
/** Probe output with only the given sections. */
const probe = (sections: Readonly<Record<string, string>>) =>
  Object.entries({ begin: '', ...sections, done: '' })
    .map(([name, text]) => `\n${marker} ${name}\n${text}\n`)
    .join('');

it('reads the node name that Calico has saved', () => {
  expect(facts(probe({ calico: 'agent-9' })).calicoNodeName).toBe('agent-9');
});

describe('facts of a bare Debian host', () => {
  const actual = facts(fixture('debian-bare.txt'));

  it('reports the OS, hardware and tools', () => {
    expect(actual).toMatchObject({
      hostname: 'server-1',
      os: { id: 'debian', version: '12', name: 'Debian GNU/Linux 12 (bookworm)', family: [] },
      architecture: 'amd64',
      cpus: 2,
      memoryBytes: 24_684_096 * 1024,
      swapBytes: 0,
      python: { path: '/usr/bin/python3', version: '3.11.2' },
      sudo: 'passwordless',
      systemd: true,
      selinux: null,
      kernelModules: { overlay: true, brNetfilter: true },
      missingCommands: [],
      installed: [],
    });
  });

  it('reads files from the output of one grep, and prefers /etc/os-release', () => {
    const files = '/proc/sys/kernel/hostname:a:b\n/etc/os-release:ID=rocky\n/usr/lib/os-release:ID=other';
    expect(facts(probe({ files }))).toMatchObject({ hostname: 'a:b', os: { id: 'rocky' }, machineId: '' });
  });

  it('reads cgroup v1 controllers if there is no v2', () => {
    expect(actual.cgroupControllers).toContain('memory');
  });

  it("lists each directory's mount with its free space", () => {
    expect(actual.mounts.map(({ path }) => path)).toEqual(['/', '/tmp', '/run']);
    expect(actual.mounts[0]).toMatchObject({ type: 'overlay', options: expect.arrayContaining(['rw']) });
    expect(actual.mounts.every(({ freeBytes, totalBytes }) => freeBytes > 0 && freeBytes <= totalBytes)).toBe(
      true,
    );
  });
});

describe('facts of a Rocky host with RKE2', () => {
  const actual = facts(fixture('rocky-rke2.txt'));

  it('ignores output from a login profile', () => {
    expect(actual.hostname).toBe('node-a.example.net');
  });

  it('reads quoted os-release values and the architecture', () => {
    expect(actual.os).toEqual({
      id: 'rocky',
      version: '9.4',
      name: 'Rocky Linux 9.4 ("Blue" Onyx)',
      family: ['rhel', 'centos', 'fedora'],
    });
    expect(actual.architecture).toBe('arm64');
  });

  it.each([
    ['x86_64', 'amd64'],
    ['aarch64', 'arm64'],
    ['armv7l', 'armhf'],
    ['armv8l', 'armhf'],
  ])('maps the machine name %s to the architecture %s', (machine, name) => {
    expect(parseArchitecture(new Sections(`\n@m machine\n${machine}\n`, '@m'))).toBe(name);
    expect(traitsOf('k3s').architectures).toContain(name);
  });

  it('keeps a machine name that has no bundle architecture', () => {
    expect(parseArchitecture(new Sections('\n@m machine\narmv6l\n', '@m'))).toBe('armv6l');
  });

  it('lists addresses without loopback and link-local ones', () => {
    expect(actual.addresses).toEqual([
      { interface: 'ens18', address: '192.168.10.21', prefix: 24, mtu: 1500 },
      { interface: 'ens18', address: 'fd00:10::21', prefix: 64, mtu: 1500 },
      { interface: 'flannel.1', address: '10.42.0.0', prefix: 32, mtu: 1450 },
      { interface: 'tun0', address: '10.8.0.2', prefix: 32 },
    ]);
    expect(actual.macAddresses).toEqual(['bc:24:11:5a:00:01']);
    expect(actual.defaultRoute).toBe('default via 192.168.10.1 dev ens18 proto static metric 100');
  });

  it('reports the upstream servers of the stub resolver', () => {
    expect(actual.nameservers).toEqual(['192.168.10.2', 'fd00:10::53']);
  });

  it('uses the last of two mounts on a path, and handles spaces in paths', () => {
    expect(actual.mounts.find(({ path }) => path === '/tmp')).toMatchObject({
      source: '/dev/sdd1',
      type: 'ext4',
    });
    expect(actual.mounts.find(({ path }) => path === '/var/lib/rancher')?.options).toContain('noexec');
  });

  it('lists each listener once, with its process if known', () => {
    expect(actual.listeners).toEqual([
      { protocol: 'udp', address: '127.0.0.1', port: 323, process: 'chronyd' },
      { protocol: 'udp', address: '127.0.0.53', port: 53, process: 'systemd-resolve' },
      { protocol: 'tcp', address: '127.0.0.1', port: 2382, process: 'etcd' },
      { protocol: 'tcp', address: '*', port: 9345, process: 'rke2 server' },
      { protocol: 'tcp', address: '::', port: 6443, process: 'kube-apiserver' },
      { protocol: 'tcp', address: 'fe80::1', port: 22, process: null },
      { protocol: 'tcp', address: '0.0.0.0', port: 22, process: null },
    ]);
  });

  it('reports the installation with shared paths and without inactive units', () => {
    expect(actual.installed).toEqual([
      {
        distribution: 'rke2',
        version: 'v1.36.4+rke2r1',
        paths: [
          '/usr/local/bin/rke2',
          '/etc/rancher/rke2/config.yaml',
          '/var/lib/rancher/rke2/data',
          '/etc/rancher/node/password',
        ],
        units: [{ name: 'rke2-server', active: 'active', enabled: 'enabled' }],
      },
    ]);
  });

  it('matches service states to units by their order', () => {
    expect(actual.activeServices).toEqual([
      'firewalld',
      'fapolicyd',
      'NetworkManager',
      'nm-cloud-setup.service',
      'chronyd',
    ]);
    expect(actual).toMatchObject({
      selinux: 'enforcing',
      kernelModules: { overlay: true, brNetfilter: false },
    });
    expect(actual.cgroupControllers).toContain('memory');
    expect(actual.missingCommands).toEqual(['iptables-save']);
  });
});

describe('unusual probe output', () => {
  it('returns empty values for missing programs', () => {
    const actual = facts(probe({}));
    expect(hostFactsSchema.parse(actual)).toEqual(actual);
    expect(actual).toMatchObject({
      hostname: '',
      architecture: 'unknown',
      cpus: 0,
      python: null,
      installed: [],
    });
  });

  it('reads which cluster a host belongs to', () => {
    const id = 'ab'.repeat(32);
    const lines = [
      `rke2\t${id}\tyes\t/data/rke2`,
      'k3s\t\tyes\t/var/lib/rancher/k3s',
      'other\t\t\t/x',
      'rke2',
    ].join('\n');
    expect(facts(probe({ 'cluster-data': lines })).clusterData).toEqual([
      { distribution: 'rke2', directory: '/data/rke2', clusterId: id, hasDatastore: true },
      { distribution: 'k3s', directory: '/var/lib/rancher/k3s', clusterId: null, hasDatastore: true },
    ]);
  });

  it('reports shared paths as "other" if no distribution is installed', () => {
    expect(facts(probe({ paths: '/etc/rancher/node/password' })).installed).toEqual([
      { distribution: 'other', version: null, paths: ['/etc/rancher/node/password'], units: [] },
    ]);
  });

  it('finds a running unit whose files are gone', () => {
    const units = 'Id=k3s-agent.service\nLoadState=loaded\nActiveState=activating\nUnitFileState=enabled';
    expect(facts(probe({ units })).installed).toMatchObject([
      { distribution: 'k3s', version: null, units: [{ name: 'k3s-agent', active: 'activating' }] },
    ]);
  });

  it('keeps an unknown machine name, and ignores Python 2', () => {
    expect(facts(probe({ machine: 'riscv64', python: '/usr/bin/python Python 2.7.18' }))).toMatchObject({
      architecture: 'riscv64',
      python: null,
    });
  });

  it('ignores a Python path that Ansible would evaluate as a template', () => {
    expect(
      facts(probe({ python: "/usr/bin/python3{{lookup('pipe','id')}} Python 3.11.2" })).python,
    ).toBeNull();
  });

  it('does not mistake content for a section marker', () => {
    const actual = facts(probe({ os: `NAME="x"\n@other hostname\nevil\nID=debian`, hostname: 'good' }));
    expect(actual).toMatchObject({ hostname: 'good', os: { id: 'debian' } });
  });

  it('rejects truncated output', () => {
    const whole = fixture('debian-bare.txt');
    const cut = whole.slice(0, whole.length / 2);
    expect(thrownBy(() => facts(cut))).toMatchObject({ code: 'remote-command', retryable: true });
  });

  it('never throws on arbitrary section content', () => {
    const names = [
      'os',
      'memory',
      'addresses',
      'mounts',
      'space',
      'listeners',
      'units',
      'versions',
      'cluster-data',
      'services',
      'end',
    ];
    fc.assert(
      fc.property(fc.dictionary(fc.constantFrom(...names), fc.string({ maxLength: 200 })), (sections) => {
        expect(hostFactsSchema.safeParse(facts(probe(sections))).success).toBe(true);
      }),
    );
  });
});

describe('clock', () => {
  const clock = (hostBegin: string, hostEnd: string) =>
    facts(probe({ begin: hostBegin, end: hostEnd })).clockSkewMs;

  it('cancels out the network delay', () => {
    expect(clock('1795176960447000000', '1795176960527000000')).toBe(0);
    expect(clock('1795176965447000000', '1795176965527000000')).toBe(5_000);
  });

  it('handles dates without nanoseconds, and missing dates', () => {
    expect(parseDate('1795176960')).toBe(1_795_176_960_500);
    expect(parseDate('1795176960%N')).toBe(1_795_176_960_500);
    expect(parseDate('1795176960N')).toBe(1_795_176_960_500);
    expect(clock('', '')).toBe(0);
  });
});

describe('the probe', () => {
  it('runs in a POSIX shell without root or Kubernetes, and its output parses', () => {
    const stdout = execFileSync('sh', ['-s', '--', marker], { input: PROBE_SCRIPT, encoding: 'utf8' });
    const actual = parseFacts(stdout, { ...info, startedAt: Date.now(), endedAt: Date.now() });
    expect(actual.hostname).not.toBe('');
    expect(actual.cpus).toBeGreaterThan(0);
    expect(actual.memoryBytes).toBeGreaterThan(0);
    expect(Math.abs(actual.clockSkewMs)).toBeLessThan(10_000);
    expect(actual.mounts.map(({ path }) => path)).toContain('/');
  });

  it('inspects the data directory through symlinks, and ignores staged images and lost+found', () => {
    const root = realpathSync(mkdtempSync(join(tmpdir(), 'muster-data-')));
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(join(root, 'data/agent/images'), { recursive: true });
    mkdirSync(join(root, 'data/lost+found'));
    writeFileSync(join(root, 'data/agent/images/staged.tar'), '');
    writeFileSync(join(root, 'data/lost+found/1'), '');
    symlinkSync('data', join(root, 'link'));
    const inspect = () => {
      const argv = ['-s', '--', marker, `${root}/./link/`];
      return facts(execFileSync('sh', argv, { input: PROBE_SCRIPT, encoding: 'utf8' })).dataDirectory;
    };
    expect(inspect()).toMatchObject({ path: join(root, 'data'), owned: false, otherFile: null });
    writeFileSync(join(root, 'data/agent/orders.db'), '');
    expect(inspect()?.otherFile).toBe(join(root, 'data/agent/orders.db'));
  });

  it('reports the file system of a data directory that does not exist yet', () => {
    const argv = ['-s', '--', marker, '/dev/shm/not/there'];
    const { mounts } = facts(execFileSync('sh', argv, { input: PROBE_SCRIPT, encoding: 'utf8' }));
    expect(mounts.map(({ path }) => path)).toContain('/dev/shm');
  });

  it.runIf(existsSync('/var/lib/dpkg/status'))('downloads no package in read-only mode', () => {
    const bin = mkdtempSync(join(tmpdir(), 'muster-apt-'));
    onTestFinished(() => rmSync(bin, { recursive: true }));
    writeFileSync(join(bin, 'apt-get'), `#!/bin/sh\necho $1 >>${bin}/calls; echo 'Conf absent (1)'`, {
      mode: 0o755,
    });
    const probe = (input: string) => {
      const env = { PATH: `${bin}:${process.env.PATH}` };
      const stdout = execFileSync('sh', ['-s', '--', marker, '', '', '', 'absent'], {
        input,
        env,
        encoding: 'utf8',
      });
      return [new Sections(stdout, marker).text('packages'), readFileSync(join(bin, 'calls'), 'utf8')];
    };
    expect(probe(PROBE_WITHOUT_DOWNLOAD)).toEqual(['absent unknown', 'install\n']);
    expect(probe(PROBE_SCRIPT)).toEqual(['absent available', 'install\ninstall\ndownload\n']);
  });

  it('completes if every program is missing', () => {
    const stdout = execFileSync('/bin/sh', ['-s', '--', marker], {
      input: PROBE_SCRIPT,
      encoding: 'utf8',
      env: { PATH: '/nonexistent' },
    });
    const actual = facts(stdout);
    expect(actual).toMatchObject({ hostname: '', python: null });
    expect(actual.missingCommands).toContain('curl');
  });
});
