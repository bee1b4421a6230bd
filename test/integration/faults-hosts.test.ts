import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Document } from 'yaml';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { defaultVersions, packDistribution } from '../lab/distribution/pack.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { run } from '../lab/run-command.ts';
import { cliFor, leftoversOn, processesOf, siteFor, stackOf, standInBundle } from '../support/cli-lab.ts';
import { linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-faults-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const nodes = ['server-1', 'agent-1'] as const;
const credential = ['credentials', 'engineer'] as const;

/** A fault and the message that it should produce. */
interface Fault {
  readonly title: string;
  readonly edit?: (file: Document) => void;
  readonly env?: Readonly<Record<string, string>>;
  readonly code: number;
  /** The message on standard error, without the detail and the fix. */
  readonly message: RegExp;
  readonly fix: RegExp;
}

describe.skipIf(!isRoot)('faults of hosts and artifacts (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let scratch: string;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 1, jump: true, diskMib: 400 });
    scratch = await mkdtemp(join(tmpdir(), 'muster-faults-'));
  });
  beforeEach(async () => {
    cli = await cliFor(lab);
  });
  afterEach(() => cli.dispose());
  afterAll(async () => {
    await removeLab(name);
    await rm(scratch, { recursive: true, force: true });
  });

  async function up(
    edit: ((file: Document) => void) | undefined,
    env: Readonly<Record<string, string>> = {},
  ) {
    const site = await siteFor(lab, cli, { distribution: 'k3s', ...(edit && { edit }) });
    return cli.run(['up', site], { env });
  }

  /** Expects that no host or node has changed, and that no process remains. */
  async function expectUntouched(): Promise<void> {
    const { cluster, nodes: rows, run: last } = await cli.status();
    expect(rows.map(({ status, installationError }) => [status, installationError])).toEqual(
      nodes.map(() => ['pending', null]),
    );
    expect(cluster.installStage).toBe('none');
    expect(last?.status ?? 'stopped').toBe('stopped');
    for (const host of nodes) expect(await leftoversOn(lab, host)).toBe('');
    expect(await processesOf(cli)).toEqual([]);
  }

  async function expectError(fault: Omit<Fault, 'title'>): Promise<void> {
    const result = await up(fault.edit, fault.env);
    expect(result.stderr.split('\n')[0]).toMatch(fault.message);
    expect(result.stderr).toMatch(fault.fix);
    expect(stackOf(result)).toEqual([]);
    expect(result.code).toBe(fault.code);
    await expectUntouched();
  }

  const logins: readonly Fault[] = [
    {
      title: 'a wrong password',
      edit: (file) => {
        file.setIn(['credentials', 'other'], { user: 'worded', password: { env: 'LAB_WORDED' } });
        file.setIn(['hosts', 'agent-1', 'credential'], 'other');
      },
      env: { LAB_WORDED: 'not-the-password' },
      code: 5,
      message:
        /^muster: agent-1: Cannot log in to agent-1 \(.* through jump\) as worded \(login "other"\): password rejected\.$/,
      fix: /-> Check the password for worded on agent-1/,
    },
    {
      title: 'a wrong sudo password',
      env: { LAB_ASKING: 'not-the-password' },
      code: 5,
      message:
        /^muster: server-1: The sudo password for asking on server-1 \(.*\) is wrong \(login "engineer"\)\. The host says: "Sorry, try again\." \(and 1 more in the same phase\)$/,
      fix: /-> Correct the sudo password of this login/,
    },
    {
      title: 'a login that may not use sudo',
      edit: (file) => {
        file.setIn([...credential, 'user'], 'mute');
        file.deleteIn([...credential, 'sudoPassword']);
      },
      code: 3,
      message:
        /^muster: 2 findings block the run: F102 server-1: sudo on .* The host says: "sudo: a password is required"$/,
      fix: /-> Fix the problems in the findings\. Nothing was changed on any host\./,
    },
    {
      title: 'an address where no host is',
      edit: (file) => file.setIn(['hosts', 'agent-1', 'address'], unusedAddress(file)),
      code: 5,
      message:
        /^muster: agent-1 \(.*\.99:22 through jump\) cannot be reached from its jump host jump: no route to host\.$/,
      fix: /-> Check that the host is powered on and connected, and that its address is correct\./,
    },
    {
      title: 'an unconfirmed host key in an unattended run',
      edit: (file) => file.deleteIn(['hosts', 'agent-1', 'hostKey']),
      code: 5,
      message:
        /^muster: agent-1: The host key of agent-1 \(.*\) has not been verified: SHA256:·{16,20}[^\s·]{23,27}\.$/,
      fix: /-> Verify the fingerprint at the host's console, or add it to the site file\./,
    },
  ];
  test.each(logins)('reports $title', expectError);

  test('reports a wrong key', async () => {
    const key = join(scratch, 'other-key');
    await run('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);
    await expectError({
      edit: (file) => {
        file.setIn(['credentials', 'other'], { user: 'keyed', key: { file: key } });
        file.setIn(['hosts', 'agent-1', 'credential'], 'other');
      },
      code: 5,
      message:
        /^muster: agent-1: Cannot log in to agent-1 \(.*\) as keyed \(login "other"\): key rejected\.$/,
      fix: /-> Add the public key to ~keyed\/\.ssh\/authorized_keys on agent-1/,
    });
  });

  test('sends no password to another machine that a changed site file names', async () => {
    const asSent = { distribution: 'k3s', user: 'worded' } as const;
    const withoutAsking = { accepts: false };
    const connections = () =>
      lab.sh(
        'agent-1',
        "journalctl --sync; journalctl -o cat -t sshd -t sshd-session | grep -c '^Connection from'",
      );
    const site = await siteFor(lab, cli, asSent);
    const refused = await cli.run(['check', site], withoutAsking);
    expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining('--accept host-keys=') });
    await cli.run(['check', site]);
    expect((await cli.run(['check', site], withoutAsking)).code).not.toBe(2);

    const before = await connections();
    await siteFor(lab, cli, {
      ...asSent,
      edit: (file) => {
        for (const field of ['address', 'hostKey']) {
          file.setIn(['hosts', 'server-1', field], file.getIn(['hosts', 'agent-1', field]));
        }
        file.deleteIn(['hosts', 'agent-1']);
        file.deleteIn(['clusters', 'edge', 'agents']);
      },
    });
    for (const words of [['check'], ['plan'], ['up'], ['up', '--dry-run']]) {
      const { code, stderr } = await cli.run([...words, site], withoutAsking);
      expect(stderr).toContain('site.yaml has new or changed hosts that you have not accepted.');
      expect(stderr).toContain(
        `host server-1: ${lab.host('agent-1').address}:22, server of edge, login engineer`,
      );
      expect(code).toBe(2);
    }
    expect(await connections()).toBe(before);
  });

  test('reports a changed host key and does not log in', async () => {
    const kept = '/root/keys-before';
    await lab.sh(
      'agent-1',
      `mkdir ${kept}; mv /etc/ssh/ssh_host_* ${kept}; ssh-keygen -qA; systemctl restart ssh`,
    );
    try {
      const known = lab.host('agent-1').hostKeys.map(({ fingerprint }) => fingerprint);
      await expectError({
        code: 5,
        message:
          /^muster: agent-1: The host key of agent-1 \(.*\) has changed: expected .*, got SHA256:·{16,20}[^\s·]{23,27}\.$/,
        fix: /-> The host was reinstalled, or the connection is being intercepted/,
      });
      const { stderr } = await up(undefined);
      expect(known.some((fingerprint) => stderr.includes(fingerprint))).toBe(true);
    } finally {
      await lab.sh('agent-1', `rm /etc/ssh/ssh_host_*; mv ${kept}/* /etc/ssh/; systemctl restart ssh`);
    }
  });

  test('reports a jump host that is down', async () => {
    await lab.cut('jump');
    try {
      await expectError({
        code: 5,
        message:
          /^muster: server-1 cannot be reached because its jump host jump failed: jump \(.*\) (?:cannot be reached: no host responds at that address|timed out while connecting)\. \(and 1 more in the same phase\)$/,
        fix: /-> Check that the host is powered on/,
      });
    } finally {
      await lab.heal('jump');
    }
  });

  test('reports a bundle that is damaged, incomplete or for another architecture', async () => {
    const bundle = await standInBundle('k3s');
    const copy = async (directory: string) => {
      const path = join(scratch, directory);
      await cp(bundle, path, { recursive: true });
      return path;
    };
    const damaged = await copy('damaged');
    await run('sh', ['-c', `printf x >>${damaged}/k3s`]);
    const without = await copy('without-images');
    await run('sh', ['-c', `rm ${without}/k3s-airgap-images-amd64.*`]);
    const other = await packDistribution(rootContext(), {
      distribution: 'k3s',
      version: defaultVersions.k3s,
      architecture: 'arm64',
    });
    const cases = [
      [
        damaged,
        /^muster: \d findings block .* F306 \S+\/damaged: k3s has sha256 \w+, but sha256sum-amd64\.txt lists \w+$/,
      ],
      [
        without,
        /^muster: \d findings block .* F310 \S+\/without-images: the image archive for amd64 is missing: /,
      ],
      [other, /^muster: \d findings block the run: F352 \S+: the bundle has no .+ for amd64/],
    ] as const;
    for (const [path, message] of cases) {
      const edit = (file: Document) => file.setIn(['clusters', 'edge', 'bundle'], path);
      await expectError({ edit, code: 3, message, fix: /-> Fix the problems in the findings/ });
    }
  });

  test('fails when a disk fills up during the upload, leaves no partial file, and continues when there is space', async () => {
    const site = await siteFor(lab, cli, { distribution: 'k3s' });
    await lab.slow('agent-1', 20);
    const first = cli.start(['--json', 'up', site]);
    await first.event(({ body }) => body.type === 'phase' && body.phaseId === 'stage-bundle');
    const arrived = () => lab.sh('agent-1', 'du -sm /var/lib/muster 2>/dev/null | cut -f1');
    await expect.poll(async () => Number(await arrived())).toBeGreaterThan(2);
    const free = 'df -k --output=avail /var/lib | tail -1';
    // The upload continues meanwhile, and may use the last 4 MiB before the filler has its space.
    const fill = `rm -f /var/lib/filler; fallocate -l $(( $(${free}) - 4096 ))K /var/lib/filler`;
    await lab.sh('agent-1', `(${fill}) || (${fill}) || (${fill})`);
    const stopped = await first.ended;
    expect(stopped.code).toBe(4);
    expect(linesOf(stopped.stdout).at(-1)).toMatchObject({
      type: 'error',
      error: { code: 'disk-full', message: expect.stringMatching(/agent-1 .*(?:full|free)/) },
    });
    expect(stackOf(stopped)).toEqual([]);
    expect(await lab.sh('agent-1', 'find /var/lib/muster -type f -size +1M')).toBe('');
    const { nodes: rows } = await cli.status();
    expect(rows.map(({ status }) => status)).toEqual(['pending', 'pending']);

    await lab.sh('agent-1', 'rm /var/lib/filler');
    await lab.heal('agent-1');
    const second = cli.start(['--json', 'up', site]);
    await second.event(({ body }) => body.type === 'phase' && body.phaseId === 'prepare-hosts');
    second.signal('SIGINT');
    expect((await second.ended).code).toBe(130);
    const staged = second.events.flatMap(({ body }) =>
      body.type === 'step' && body.phaseId === 'stage-bundle' ? [`${body.stepId} ${body.status}`] : [],
    );
    expect(staged).toContain('stage-bundle/server-1 unchanged');
    expect(staged).toContain('stage-bundle/agent-1 done');
  });
});

/** An unused address in the nodes' network. */
function unusedAddress(file: Document): string {
  return String(file.getIn(['hosts', 'agent-1', 'address'])).replace(/\d+$/, '99');
}
