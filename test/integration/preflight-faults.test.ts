import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Document } from 'yaml';
import { type FaultName, faults } from '../lab/faults.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, leftoversOn, siteFor } from '../support/cli-lab.ts';
import { linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-preflight-${process.pid}`;
type Edit = (file: Document) => void;
const setting =
  (key: string, value: unknown): Edit =>
  (file) =>
    file.setIn(['clusters', 'edge', key], value);

describe.skipIf(process.getuid?.() !== 0)(
  'preflight on faulty hosts (skipped without root: hosts need it)',
  () => {
    let lab: Lab;
    let cli: MusterCli;
    /** The warnings that every lab gets. */
    let usual: readonly string[] = [];
    const report = () => join(cli.home, 'preflight');
    const subnet = () => lab.host('server-1').address.replace(/\d+$/, '');

    /** Such as `F150 block server-1: …`. Servers use the login `keyed`, and the agent `asking`. */
    async function problems(edit?: Edit): Promise<readonly string[]> {
      const site = await siteFor(lab, cli, {
        distribution: 'rke2',
        edit: (file) => {
          file.setIn(['credentials', 'plain'], { user: 'keyed', key: { file: lab.keyPath } });
          for (const host of ['server-1', 'server-2']) file.setIn(['hosts', host, 'credential'], 'plain');
          edit?.(file);
        },
      });
      const result = await cli.run(['--json', 'check', site, '--report', report()]);
      expect([0, 3], result.stdout + result.stderr).toContain(result.code);
      return linesOf(result.stdout)
        .flatMap((line) => (line.type === 'finding' && line.finding.severity !== 'ok' ? [line.finding] : []))
        .map(({ rule, severity, subject, fact }) => `${rule} ${severity} ${subject.name}: ${fact}`)
        .filter((problem) => !usual.includes(problem));
    }

    async function problemsWith(host: string, fault: FaultName, edit?: Edit): Promise<readonly string[]> {
      await lab.sh(host, faults[fault].apply);
      return problems(edit).finally(() => lab.sh(host, faults[fault].repair));
    }

    beforeAll(async () => {
      lab = await createLab({ name, servers: 2, agents: 1 });
      cli = await cliFor(lab);
      usual = await problems();
    });
    afterAll(async () => {
      await cli?.dispose();
      await removeLab(name);
    });

    test('finds an open network, draws it in the report, and leaves nothing on the hosts', async () => {
      expect(usual.filter((problem) => / block |^F15/.test(problem))).toEqual([]);
      expect(await readFile(`${report()}.md`, 'utf8')).toMatch(
        /\| server-1 +\| – +\|[^|]*open[^|]*\|[^|]*open/,
      );
      for (const { name: host } of lab.hosts) {
        expect(await leftoversOn(lab, host)).toBe('');
        expect(await lab.sh(host, 'ss -Hlntu | grep -v :22 || true')).toBe('');
      }
    });

    test.each<[FaultName, string, RegExp]>([
      ['noexec-data', 'agent-1', /^F123 block agent-1: \/var\/lib\/rancher is mounted noexec/],
      [
        'linked-noexec',
        'agent-1',
        /^F123 block agent-1: \/mnt is mounted noexec, but \/usr\/local\/bin is needed/,
      ],
      ['small-kubelet', 'agent-1', /^F128 block agent-1: \/var\/lib\/kubelet has 20 MiB free/],
      ['few-inodes', 'server-1', /^F128 block server-1: \/var\/lib\/rancher has 99 free inodes/],
      ['read-only-etc', 'server-1', /^F127 block server-1: \/etc\/rancher is read-only/],
      [
        'ssh-only',
        'server-1',
        /^F150 block server-1: it cannot be reached on 9345\/tcp, 6443\/tcp, .* from server-2, agent-1 \(no response\), and on 2379\/tcp, 2380\/tcp from server-2 /,
      ],
      [
        'no-vxlan',
        'agent-1',
        /^F150 block agent-1: it cannot be reached on 8472\/udp from server-1, server-2 \(no response\)$/,
      ],
      [
        'no-outbound-etcd',
        'server-2',
        /^F150 block server-1: it cannot be reached on 2380\/tcp from server-2 \(rejected\)$/,
      ],
      [
        'small-mtu',
        'agent-1',
        /^F151 block agent-1: packets of 1500 bytes from server-1, server-2 do not arrive/,
      ],
      [
        'nic-in-pod-network',
        'agent-1',
        /^F138 block agent-1: the network of eth9 \(10\.42\.7\.5\/24\) overlaps with clusterCidr/,
      ],
      [
        'route-to-services',
        'agent-1',
        /^F138 block agent-1: the route through eth0 \(10\.43\.128\.0\/20\) overlaps with serviceCidr/,
      ],
      ['other-default-route', 'agent-1', /^F155 warn agent-1: its address is on eth0/],
      ['stale-name', 'agent-1', /^F152 warn agent-1: it resolves server-1 to 192\.0\.2\.9 instead of /],
      ['expired-password', 'server-2', /^F101 block server-2: .* The host says: ".*Password change required/],
      ['forced-command', 'server-2', /^F101 block server-2: .* The host says: "Backups only\."/],
      [
        'nologin',
        'server-2',
        /^F101 block server-2: .*does not accept this account now\. The host says: "System is going down/,
      ],
      [
        'root-password',
        'agent-1',
        /^F101 block agent-1: sudo on .* asks for the password of root, not that of asking/,
      ],
      [
        'garbled-python',
        'agent-1',
        /^F154 warn agent-1: its network was not checked, because the test printed unexpected output$/,
      ],
      [
        'endless-python',
        'agent-1',
        /^F154 warn agent-1: its network was not checked, because the test printed unexpected output$/,
      ],
    ])('reports only the fault %s on %s, and nothing once it is repaired', async (fault, host, expected) => {
      expect(await problemsWith(host, fault)).toEqual([expect.stringMatching(expected)]);
      expect(await problems()).toEqual([]);
    });

    test('checks the data directory that the site file names now', async () => {
      await lab.sh('agent-1', 'mount -t tmpfs -o noexec,mode=755,size=70g none /srv');
      onTestFinished(async () => void (await lab.sh('agent-1', 'umount /srv')));
      expect(await problems(setting('dataDir', '/srv/rke2'))).toEqual([
        expect.stringMatching(/^F123 block agent-1: \/srv is mounted noexec/),
      ]);
      expect(await problems()).toEqual([]);
    });

    test('blocks an API address that nothing claims, or that does not resolve', async () => {
      const onJoiningNodes = (text: string) =>
        ['server-2', 'agent-1'].map((host) => expect.stringContaining(`F153 block ${host}: ${text}`));
      expect(await problems(setting('apiAddress', `${subnet()}99`))).toEqual(
        onJoiningNodes('nothing answers at'),
      );
      expect(await problems(setting('apiAddress', 'api.invalid'))).toEqual(
        onJoiningNodes('it cannot resolve'),
      );
    });

    test("accepts a server's virtual IP as the API address", async () => {
      await lab.sh('server-2', `ip addr add ${subnet()}98/32 dev eth0`);
      onTestFinished(async () => void (await lab.sh('server-2', `ip addr del ${subnet()}98/32 dev eth0`)));
      expect(await problems(setting('apiAddress', `${subnet()}98`))).toEqual([]);
    });

    test('blocks the CIS profile without its user and kernel parameters', async () => {
      const cis: Edit = (file) => file.setIn(['hosts', 'server-1', 'variables'], { profile: 'cis' });
      await lab.sh('server-1', 'sysctl -q vm.overcommit_memory=0 kernel.panic=10 kernel.panic_on_oops=1');
      expect(await problems(cis)).toEqual([
        'F161 block server-1: the user or the group etcd does not exist',
        'F162 warn server-1: vm.overcommit_memory is 0 (required: 1)',
      ]);
      await lab.sh('server-1', 'useradd --system --user-group etcd; sysctl -q vm.overcommit_memory=1');
      expect(await problems(cis)).toEqual([]);
    });

    test('requires a file that the settings name, and does not take it for a leftover', async () => {
      const audited: Edit = (file) =>
        file.setIn(['hosts', 'server-1', 'variables'], {
          'audit-policy-file': '/etc/rancher/rke2/audit.yaml',
        });
      expect(await problems(audited)).toEqual([
        'F160 block server-1: files are missing: /etc/rancher/rke2/audit.yaml (audit-policy-file)',
      ]);
      expect(await problemsWith('server-1', 'audit-policy', audited)).toEqual([]);
    });
  },
);
