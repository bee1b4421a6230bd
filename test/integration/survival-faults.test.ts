import { copyFile, mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { run } from '../lab/run-command.ts';
import { cliFor, processesOf, siteFor, stackOf } from '../support/cli-lab.ts';
import { isTaskIn, journalOf } from '../support/install-state.ts';
import { type CliResult, linesOf, type MusterCli, type RunningCli } from '../support/muster-cli.ts';

const name = `test-survival-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const hosts = ['server-1', 'agent-1'] as const;
const lease = '/var/lib/muster/lease.json';

// Phases have their own deadlines. This timeout only allows for a busy machine.
vi.setConfig({ testTimeout: 900_000 });

const endOf = ({ stdout }: CliResult) => linesOf(stdout).find((line) => line.type === 'end');
const errorOf = ({ stdout }: CliResult) =>
  linesOf(stdout).flatMap((line) => (line.type === 'error' ? [line.error] : []))[0];
const resumeLineOf = ({ stdout }: CliResult) => linesOf(stdout).find((line) => line.type === 'resume');

/** Two installs on two hosts. The tests build on each other: a fault, then the recovery. */
describe.skipIf(!isRoot)('a run with faults (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 1 });
  });
  afterAll(() => removeLab(name), 60_000);

  const readLease = () => lab.sh('server-1', `cat ${lease} 2>/dev/null || true`);
  const all = (work: (host: string) => Promise<void>) => Promise.all(hosts.map(work));

  async function startUntilPhase(words: readonly string[], phaseId: string): Promise<RunningCli> {
    const running = cli.start(['--json', ...words]);
    await running.event(isTaskIn(phaseId));
    return running;
  }

  /** Expects a failed run with one message and a fix, which can be resumed. */
  async function expectStopped(result: CliResult, message: RegExp): Promise<void> {
    expect(result.code, result.stdout.slice(-1500)).toBeGreaterThan(3);
    const error = errorOf(result);
    expect(error?.message).toMatch(message);
    expect(error?.fix).toBeDefined();
    expect(error?.code).not.toBe('internal');
    expect(stackOf(result)).toEqual([]);
    expect(await processesOf(cli)).toEqual([]);
  }

  async function expectConsistent(): Promise<void> {
    expect((await cli.run(['db', 'verify'])).stdout).toBe('No problems found in the database.\n');
  }

  async function expectUp(): Promise<void> {
    const { nodes, run: last } = await cli.status();
    expect(nodes.map(({ status }) => status)).toEqual(['active', 'active']);
    expect(last?.status).toBe('done');
    const listed = await lab.sh('server-1', 'k3s kubectl get nodes --no-headers');
    expect(listed.trim().split('\n')).toHaveLength(2);
    expect(listed.match(/ Ready /g)).toHaveLength(2);
    expect(await readLease()).toBe('');
    expect(await processesOf(cli)).toEqual([]);
    await expectConsistent();
  }

  describe('in networks, disk and time', () => {
    const filler = () => join(cli.home, 'filler');

    beforeAll(async () => {
      cli = await cliFor(lab);
      await mkdir(cli.home);
      await run('mount', ['-t', 'tmpfs', '-o', 'size=16m,mode=700', 'tmpfs', cli.home]);
      site = await siteFor(lab, cli, { distribution: 'k3s' });
    });
    afterAll(async () => {
      await run('umount', ['--lazy', cli.home]);
      await cli.dispose();
    });

    test('fails and names the hosts if the network goes down during the upload', async () => {
      await all((host) => lab.slow(host, 60));
      const running = cli.start(['--json', 'up', site, '--pause-before', 'join-first-agent']);
      await running.event(({ body }) => body.type === 'phase' && body.phaseId === 'stage-bundle');
      const arrived = () => lab.sh('agent-1', 'du -sm /var/lib/muster 2>/dev/null | cut -f1');
      await expect.poll(async () => Number(await arrived()), { timeout: 60_000 }).toBeGreaterThan(2);
      await all((host) => lab.cut(host));
      const stopped = await running.ended;
      await expectStopped(stopped, /(?:server|agent)-1.*\(and 1 more in the same phase\)$/);
      expect(errorOf(stopped)?.code).toBe('host-unreachable');
      expect((await cli.status()).run?.status).toBe('stopped');
      await all((host) => lab.heal(host));
    });

    test("stops when the database's disk is full, and loses nothing", async () => {
      const running = await startUntilPhase(['resume'], 'prepare-hosts');
      await run('sh', ['-c', `dd if=/dev/zero of=${filler()} bs=4k 2>/dev/null || true`]);
      const stopped = await running.ended;
      const full = /^Cannot write to \S+muster\.db: the disk is full\.$/;
      await expectStopped(stopped, full);
      expect(errorOf(stopped)?.code).toBe('disk-full');
      expect(stopped.code).toBe(4);
      expect(stopped.stderr).toBe('');
      expect(await readLease()).toBe('');
      const refused = await cli.run(['resume']);
      expect(refused.code).toBe(4);
      expect(refused.stderr).toMatch(
        /^muster: Cannot write to .*: the disk is full\.\n.*\n {2}-> Free some space/,
      );
      expect(stackOf(refused)).toEqual([]);
      // Everything up to the moment the disk was full is saved.
      expect(journalOf(cli).get('stage-bundle/server-1')).toMatch(/^done /);
      await run('rm', [filler()]);
      await expectConsistent();
    });

    test('continues after its process was suspended for a minute', async () => {
      const running = await startUntilPhase(['resume'], 'install-initial-server');
      const staged = journalOf(cli).get('stage-bundle/server-1');
      running.signal('SIGSTOP');
      const lease = await readLease();
      await sleep(60_000);
      expect(await readLease()).toBe(lease);
      running.signal('SIGCONT');
      const result = await running.ended;
      expect(result.code, result.stdout.slice(-1500)).toBe(0);
      expect(endOf(result)).toMatchObject({ status: 'paused' });
      expect(journalOf(cli).get('stage-bundle/server-1')).toBe(staged);
      expect(journalOf(cli).get('install-initial-server/server-1')).toMatch(/^done /);
      expect(await readLease()).toBe('');
    });

    test('fails and names the host if its network goes down while it joins', async () => {
      const running = await startUntilPhase(['resume'], 'join-first-agent');
      await lab.cut('agent-1');
      const stopped = await running.ended;
      await expectStopped(stopped, /agent-1/);
      expect((await cli.status()).run?.status).toBe('stopped');
      await lab.heal('agent-1');
    });

    test("finishes that join later, without repeating the other host's steps", async () => {
      const before = journalOf(cli);
      const result = await cli.run(['--json', 'resume']);
      expect(result.code, result.stdout.slice(-1500)).toBe(0);
      expect(resumeLineOf(result)).toMatchObject({ resumesAt: { stepId: 'join-first-agent/agent-1' } });
      for (const phase of ['stage-bundle', 'prepare-hosts', 'install-initial-server']) {
        const id = `${phase}/server-1`;
        expect(before.get(id)).toMatch(/^done /);
        expect(journalOf(cli).get(id)).toBe(before.get(id));
      }
      await expectUp();
    });

    test('can be uninstalled afterwards', async () => {
      const down = await cli.run(['down', '--yes', 'edge']);
      expect(down.code, down.stderr).toBe(0);
    });
  });

  describe('in hosts and laptops', () => {
    let first: MusterCli;
    /** The same machine with another name, as far as the command can tell. */
    const through = ['unshare', '--uts', 'sh', '-c', 'hostname laptop-2; exec "$@"', 'sh'];

    beforeAll(async () => {
      first = await cliFor(lab);
      cli = first;
      site = await siteFor(lab, cli, { distribution: 'k3s' });
    });
    afterAll(async () => {
      await first.dispose();
      await cli.dispose();
    });

    test('survives the reboot of a host during its install', async () => {
      const running = await startUntilPhase(
        ['up', site, '--pause-before', 'join-first-agent'],
        'install-initial-server',
      );
      await lab.reboot('server-1');
      let result = await running.ended;
      if (endOf(result)?.status !== 'paused') {
        await expectStopped(result, /server-1/);
        result = await cli.run(['--json', 'resume']);
      }
      expect(result.code, result.stdout.slice(-1500)).toBe(0);
      expect(endOf(result)).toMatchObject({ status: 'paused' });
      expect(journalOf(cli).get('stage-bundle/agent-1')).toMatch(/^(?:done 1|unchanged 0)$/);
      expect(journalOf(cli).get('prepare-hosts/server-1')).toMatch(/^(?:done 1|unchanged 0)$/);
    });

    test('resumes on another laptop with a copy of the database and the key file', async () => {
      cli = await cliFor(lab);
      await mkdir(cli.home, { mode: 0o700 });
      const backup = await first.run(['db', 'backup', join(cli.home, 'muster.db')]);
      expect(backup.stdout).toContain(join(first.home, 'vault.key'));
      await rename(site, `${site}.elsewhere`);

      const asked = await cli.run(['resume'], { through });
      expect(asked.code).not.toBe(0);
      expect(asked.stderr).toMatch(
        /The run was last active on \S+, but this laptop is laptop-2\. Make sure that it is not also/,
      );
      expect(asked.stderr).toContain('--accept laptop');
      expect((await cli.run(['db', 'verify'])).code).toBe(0);

      const sealed = await cli.run(['resume', '--accept', 'laptop'], { through });
      expect(sealed.code).toBe(2);
      expect(sealed.stderr).toMatch(/vault\.key is missing\.\n.*-> Copy it from the computer/);
      expect(stackOf(sealed)).toEqual([]);

      await copyFile(join(first.home, 'vault.key'), join(cli.home, 'vault.key'));
      const result = await cli.run(['--json', 'resume', '--accept', 'laptop'], { through });
      expect(result.code, result.stdout.slice(-1500)).toBe(0);
      expect(resumeLineOf(result)).toMatchObject({ accepted: ['laptop'] });
      expect(journalOf(cli).get('install-initial-server/server-1')).toBe(
        journalOf(first).get('install-initial-server/server-1'),
      );
      await expectUp();
      const down = await cli.run(['down', '--yes', 'edge']);
      expect(down.code, down.stderr).toBe(0);
    });
  });
});
