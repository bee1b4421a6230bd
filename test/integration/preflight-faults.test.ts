import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Document } from 'yaml';
import { HOSTS_BEGIN, HOSTS_END } from '../../src/shared/rules/hosts/hosts-file.ts';
import { LISTENER_NAME } from '../../src/shared/rules/network/plan-probes.ts';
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
      [
        'no-ingress',
        'agent-1',
        /^F158 warn agent-1: it cannot be reached on 443\/tcp from server-1, server-2 /,
      ],
      [
        'no-node-ports',
        'server-1',
        /^F158 warn server-1: it cannot be reached on 30080\/tcp, 30443\/tcp from /,
      ],
      ['web-server', 'agent-1', /^F157 warn agent-1: 80\/tcp \(nc\) is also used by the ingress$/],
      ['program-on-node-port', 'agent-1', /^F157 warn agent-1: 30443\/tcp \(nc\) is also used by NodePort/],
      ['program-on-vxlan', 'agent-1', /^F154 warn agent-1: .* the test cannot listen on 8472\/udp$/],
      ['stale-name', 'server-1', /^F152 warn server-1: it resolves server-1 to 192\.0\.2\.9 instead of /],
      ['stale-address', 'agent-1', /^F152 warn agent-1: it resolves [\d.]+ to retired instead of agent-1$/],
      [
        'dns-only',
        'agent-1',
        /^F152 warn agent-1: its resolver does not read \/etc\/hosts, and cannot resolve /,
      ],
      ['fapolicyd', 'agent-1', /^F115 \w+ agent-1: /],
      ['tcsh', 'server-2', /^F101 block server-2: .* The host says: "0: Event not found\."/],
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

    test('does not report free ports if ss fails', async () => {
      expect(await problemsWith('agent-1', 'broken-ss')).toEqual(
        ['F130', 'F157'].map((rule) =>
          expect.stringMatching(`^${rule} warn agent-1: .* was not checked, because ss failed`),
        ),
      );
    });

    test('tells the user of tcsh to change the shell', async () => {
      await lab.sh('server-2', faults.tcsh.apply);
      onTestFinished(async () => void (await lab.sh('server-2', faults.tcsh.repair)));
      const { stdout } = await cli.run([
        'check',
        await siteFor(lab, cli, { distribution: 'rke2', user: 'keyed' }),
      ]);
      expect(stdout.replace(/\s+/g, ' ')).toContain('not csh or tcsh. Run `usermod -s /bin/sh keyed`');
    });

    test('needs no attention if Muster can choose the interface, and warns if the site has its own chart values', async () => {
      const own = setting('files', {
        'manifests/cni.yaml': 'kind: HelmChartConfig\nmetadata: {name: rke2-canal}',
      });
      expect(await problemsWith('agent-1', 'other-default-route')).toEqual([]);
      expect(await problemsWith('agent-1', 'other-default-route', own)).toEqual([
        expect.stringMatching(/^F155 warn agent-1: its address is on eth0/),
      ]);
    });

    test("ignores old addresses in Muster's own section of /etc/hosts, which the run rewrites", async () => {
      const section = `${HOSTS_BEGIN}\n192.0.2.9 server-1\n${lab.host('server-2').address} retired\n${HOSTS_END}`;
      await lab.sh('agent-1', `cp /etc/hosts /tmp/hosts; echo "${section}" >> /etc/hosts`);
      onTestFinished(async () => void (await lab.sh('agent-1', 'cat /tmp/hosts > /etc/hosts')));
      expect(await problems()).toEqual([]);
    });

    test('tests the ports and the MTU over IPv6', async () => {
      const addressOf = (index: number) => `fd00:77::${index + 1}`;
      for (const [index, { name: host }] of lab.hosts.entries()) {
        await lab.sh(host, `ip addr add ${addressOf(index)}/64 dev eth0 nodad`);
        onTestFinished(async () => void (await lab.sh(host, `ip addr del ${addressOf(index)}/64 dev eth0`)));
      }
      const ipv6: Edit = (file) => {
        for (const [index, { name: host, address }] of lab.hosts.entries()) {
          const settings = { address: addressOf(index), externalAddress: address, useExternalAddress: true };
          for (const [key, value] of Object.entries(settings)) file.setIn(['hosts', host, key], value);
        }
        const networks = {
          clusterCidr: 'fd00:42::/56',
          serviceCidr: 'fd00:43::/112',
          clusterDns: 'fd00:43::a',
        };
        for (const [key, value] of Object.entries(networks)) setting(key, value)(file);
      };
      expect(await problemsWith('agent-1', 'no-ipv6-kubelet', ipv6)).toEqual([
        'F150 warn agent-1: it cannot be reached on 10250/tcp from server-1, server-2 (rejected)',
      ]);
      expect(await problems(ipv6)).toEqual([]);
      expect(await readFile(`${report()}.md`, 'utf8')).toMatch(
        /\| server-1 +\| – +\|[^|]*open[^|]*\|[^|]*open/,
      );
    });

    describe('when the network test is interrupted', () => {
      const isListening = async (host: string) => (await lab.sh(host, 'ss -Hlntup')).includes(LISTENER_NAME);

      /** The lost VXLAN packets keep the test running for five seconds. */
      async function startSlowCheck() {
        await lab.sh('server-2', faults['no-vxlan'].apply);
        onTestFinished(async () => void (await lab.sh('server-2', faults['no-vxlan'].repair)));
        const command = cli.start(['--json', 'check', await siteFor(lab, cli, { distribution: 'rke2' })]);
        await expect.poll(() => isListening('agent-1'), { timeout: 20_000, interval: 20 }).toBe(true);
        return command;
      }

      async function expectCleanHosts(timeout: number) {
        for (const { name: host } of lab.hosts) {
          await expect.poll(() => lab.sh(host, `pgrep -x ${LISTENER_NAME} || true`), { timeout }).toBe('');
          expect(await lab.sh(host, 'find /tmp /var/tmp /run /root /home -iname "*muster*"')).toBe('');
        }
      }

      test('by kill -9, the hosts close their ports at once', async () => {
        (await startSlowCheck()).signal('SIGKILL');
        await expectCleanHosts(3000);
      });

      test('by a cut cable, the host is reported as not checked, and is not blamed for a firewall', async () => {
        const command = await startSlowCheck();
        await lab.cut('agent-1');
        const { stdout } = await command.ended.finally(() => lab.heal('agent-1'));
        const findings = linesOf(stdout).flatMap((line) =>
          line.type === 'finding' && /^F15[0-4]/.test(line.finding.rule) ? [line.finding] : [],
        );
        expect(findings.map(({ rule, severity, subject }) => `${rule} ${severity} ${subject.name}`)).toEqual([
          'F150 block server-2',
          'F154 warn agent-1',
        ]);
        // A listener whose connection stays dead ends after a minute.
        await expectCleanHosts(60_000);
      });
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

    test.each<[FaultName, string]>([
      ['no-etcd-user', 'F161 block server-1: the user or the group etcd does not exist'],
      ['no-overcommit', 'F162 warn server-1: vm.overcommit_memory is 0 (required: 1)'],
      ['no-audit-policy', 'F160 block server-1: files are missing: /etc/audit.yaml (audit-policy-file)'],
    ])(
      'reports only the fault %s of a CIS server, and nothing once it is repaired',
      async (fault, expected) => {
        const cis: Edit = (file) =>
          file.setIn(['hosts', 'server-1', 'variables'], {
            profile: 'cis',
            'audit-policy-file': '/etc/audit.yaml',
          });
        for (const each of ['no-etcd-user', 'no-overcommit', 'no-audit-policy'] as const)
          await lab.sh('server-1', faults[each].repair);
        expect(await problemsWith('server-1', fault, cis)).toEqual([expected]);
        expect(await problems(cis)).toEqual([]);
      },
    );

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
