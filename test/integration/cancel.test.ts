import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { RunEvent } from '../../src/shared/model/event.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, leftoversOn, processesOf, siteFor, stackOf } from '../support/cli-lab.ts';
import { programsOn } from '../support/host-programs.ts';
import { journalOf } from '../support/install-state.ts';
import { linesOf, type MusterCli, type RunningCli } from '../support/muster-cli.ts';

const name = `test-cancel-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const hosts = ['server-1', 'agent-1'] as const;

vi.setConfig({ testTimeout: 900_000 });

const python = '$(readlink -f /usr/lib/python3.*/sitecustomize.py)';
/** Makes every Python process on a host, and so every Ansible task, start with a long sleep. */
const bindPython = `cp ${python} /root/python.before; echo "import os; os.system('sleep 7766')" >>${python}`;
const freePython = `[ -e /root/python.before ] && mv /root/python.before ${python}; true`;

/** Checks which processes remain on the laptop and the hosts after a run is cancelled or killed. */
describe.skipIf(!isRoot)('a run that is stopped (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;
  let before: readonly string[];

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 1 });
  });
  beforeEach(async () => {
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'k3s' });
    before = await Promise.all(hosts.map((host) => programsOn(lab, host)));
  });
  afterEach(async () => {
    await cli.dispose();
    for (const host of hosts) {
      await lab.heal(host);
      await lab.sh(host, `${freePython}; rm -rf /var/lib/muster /run/muster`);
    }
  });
  afterAll(() => removeLab(name));

  const inPhase =
    (phaseId: string) =>
    ({ body }: RunEvent) =>
      body.type === 'phase' && body.phaseId === phaseId;
  const sleepers = () => lab.sh('agent-1', 'pgrep -fc "[s]leep 7766" || true');

  /** Waits until the run is uploading the bundle, or is in a task that would never end. */
  async function startedUntil(where: string, options: readonly string[] = []): Promise<RunningCli> {
    // The upload takes half a minute, so the test acts in the middle of it.
    await lab.slow('agent-1', 20);
    const running = cli.start(['--json', 'up', site, ...options]);
    await running.event(inPhase('stage-bundle'));
    if (where === 'sending artifacts') {
      const arrived = () => lab.sh('agent-1', 'du -sm /var/lib/muster 2>/dev/null | cut -f1');
      await expect.poll(async () => Number(await arrived())).toBeGreaterThan(2);
    } else {
      await lab.sh('agent-1', bindPython);
      await lab.heal('agent-1');
      await running.event(inPhase('prepare-hosts'));
      await expect.poll(async () => Number(await sleepers())).toBeGreaterThan(0);
    }
    return running;
  }

  async function expectNothingRuns(): Promise<void> {
    expect(await processesOf(cli)).toEqual([]);
    const now = () => Promise.all(hosts.map((host) => programsOn(lab, host)));
    await expect.poll(now, { interval: 1000 }).toEqual(before);
    expect(await lab.sh('server-1', 'ls /var/lib/muster/lease.json 2>/dev/null || true')).toBe('');
  }

  async function expectCompletes(words: readonly string[]): Promise<void> {
    await lab.heal('agent-1');
    await lab.sh('agent-1', freePython);
    const again = await cli.run(['--json', ...words]);
    expect(again.code, again.stdout.slice(-800)).toBe(0);
    expect((await cli.status()).nodes.map(({ status }) => status)).toEqual(['active', 'active']);
    expect((await cli.run(['down', '--yes', 'edge'])).code).toBe(0);
    await expectNothingRuns();
  }

  /** For a run with {@link pauseEarly}. The rest of an install does not depend on how the first phases were stopped. */
  async function expectPrepares(words: readonly string[]): Promise<void> {
    await lab.heal('agent-1');
    await lab.sh('agent-1', freePython);
    const again = await cli.run(['--json', ...words]);
    expect(again.code, again.stdout.slice(-800)).toBe(0);
    for (const host of hosts) expect(journalOf(cli).get(`prepare-hosts/${host}`)).toMatch(/^done/);
    expect((await cli.run(['down', '--yes', 'edge'])).code).toBe(0);
    await expectNothingRuns();
  }

  const pauseEarly = ['--pause-before', 'install-initial-server'];
  const places = ['sending artifacts', 'a task of a playbook'] as const;
  /** Expects a cancelled run with no remaining processes. */
  async function expectCancelled(running: RunningCli): Promise<void> {
    const ended = await running.ended;
    expect(stackOf(ended)).toEqual([]);
    expect(ended.code).toBe(130);
    const end = linesOf(ended.stdout).find((line) => line.type === 'end');
    expect(end).toMatchObject({ status: 'cancelled', resumeCommand: 'muster resume edge' });
    expect((await cli.status()).run?.status).toBe('cancelled');
    expect(Number(await sleepers())).toBe(0);
    await expectNothingRuns();
  }

  test('by one Ctrl-C finishes the current steps, starts no others, and can be resumed', async () => {
    const running = await startedUntil('sending artifacts');
    const stopping = running.waitForStderr('Cancelling after the current steps');
    running.signal('SIGINT');
    await stopping;
    // Speeds up the current steps.
    await lab.heal('agent-1');
    await expectCancelled(running);
    for (const host of hosts) {
      expect(journalOf(cli).get(`stage-bundle/${host}`)).toBe('done 1');
      expect(journalOf(cli).get(`prepare-hosts/${host}`)).toBe('pending 0');
    }
    await expectCompletes(['resume']);
  });

  test.each(places)('by two Ctrl-Cs during %s leaves nothing running, and can be resumed', async (where) => {
    const running = await startedUntil(where, pauseEarly);
    const stopping = running.waitForStderr('Cancelling after the current steps');
    running.signal('SIGINT');
    await stopping;
    expect(await processesOf(cli)).not.toEqual([]);
    running.signal('SIGINT');
    await expectCancelled(running);
    await expectPrepares(['resume']);
  });

  test('by SIGKILL during the upload is continued by the next run', async () => {
    const running = await startedUntil('sending artifacts');
    running.signal('SIGKILL');
    expect((await running.ended).code).toBe(137);
    expect((await cli.status()).run?.status).toBe('interrupted');
    await expectPrepares(['up', site, ...pauseEarly]);
  });

  test.each([
    ['SIGKILL', 'resume', []],
    ['SIGHUP', 'rollback', ['--yes', 'edge']],
  ] as const)(
    'by %s in a playbook leaves it running, and %s waits for it',
    async (signal, command, options) => {
      const killed = await startedUntil('a task of a playbook', pauseEarly);
      killed.signal(signal);
      expect((await killed.ended).code).toBe(signal === 'SIGKILL' ? 137 : 130);
      expect(await processesOf(cli)).toEqual([]);

      const next = cli.start([command, ...options, '--json']);
      await next.event((event) => JSON.stringify(event).includes('a playbook on agent-1 to finish'));
      expect(Number(await sleepers())).toBeGreaterThan(0);
      await lab.sh('agent-1', `${freePython}; pkill -f "[s]leep 7766"`);
      const { code, stdout } = await next.ended;
      expect(code, stdout.slice(-800)).toBe(0);
      if (command === 'resume') {
        // One attempt: the playbook finished without Muster.
        expect(journalOf(cli).get('prepare-hosts/agent-1')).toBe('done 1');
        // A host that another site has prepared for a cluster of the same name is left alone.
        await lab.sh('agent-1', "sed -i 's/^/other-/' /var/lib/muster/ansible/cluster");
        const dryRunLines = linesOf((await cli.run(['--json', 'down', '--dry-run'])).stdout).flatMap(
          (line) => (line.type === 'dry-run-line' ? [JSON.stringify(line.line)] : []),
        );
        expect(
          dryRunLines.filter((inspectCommand) => inspectCommand.includes('Restore the hosts file')),
        ).toEqual([expect.stringContaining('uninstall-servers')]);
        await lab.sh('agent-1', "sed -i 's/^other-//' /var/lib/muster/ansible/cluster");
        expect((await cli.run(['down', '--yes', 'edge'])).code).toBe(0);
      }
      for (const host of hosts) expect(await leftoversOn(lab, host)).toBe('');
      await expectNothingRuns();
    },
  );
});
