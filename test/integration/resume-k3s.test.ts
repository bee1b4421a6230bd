import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, processesOf, siteFor, stackOf } from '../support/cli-lab.ts';
import { isTaskIn, journalOf, outcomesOf } from '../support/install-state.ts';
import { type CliResult, eventsOf, linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-resume-${process.pid}`;
const isRoot = process.getuid?.() === 0;

// Phases have their own deadlines. This timeout only allows for a busy machine.
vi.setConfig({ testTimeout: 900_000 });

/** One cluster of two hosts. The tests build on each other. */
describe.skipIf(!isRoot)('resuming a run (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 1 });
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'k3s' });
  });
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  });

  const journal = () => journalOf(cli);
  const endOf = ({ stdout }: CliResult) => linesOf(stdout).find((line) => line.type === 'end');
  const resumeLineOf = ({ stdout }: CliResult) => linesOf(stdout).find((line) => line.type === 'resume');

  test('shows the run as interrupted after its process is killed', async () => {
    const command = cli.start(['--json', 'up', site, '--pause-before', 'join-first-agent']);
    await command.event(isTaskIn('install-initial-server'));
    command.signal('SIGKILL');
    await command.ended;
    // The first command that owns the database notices.
    expect((await cli.run(['resume', 'elsewhere'])).code).toBe(2);
    expect((await cli.status()).run?.status).toBe('interrupted');
    expect(journal().get('install-initial-server/server-1')).toBe('interrupted 1');
  });

  test('says where and why it stopped, resumes there, and pauses as planned', async () => {
    const result = await cli.run(['--json', 'resume', 'edge']);
    expect(result.code, result.stdout.slice(-800)).toBe(0);
    expect(resumeLineOf(result)).toMatchObject({
      was: 'interrupted',
      why: expect.stringMatching(/^Process \d+ on \S+ exited before the run finished\.$/),
      resumesAt: { stepId: 'install-initial-server/server-1' },
      accepted: [],
    });
    expect(endOf(result)).toMatchObject({
      status: 'paused',
      pause: 'before "Join first agent"',
      resumeCommand: 'muster resume edge',
    });
    expect((await cli.status()).run?.status).toBe('paused');
    const outcomes = outcomesOf(eventsOf(result.stdout));
    expect(Object.keys(outcomes)).toEqual(
      expect.arrayContaining(['connect/server-1', 'install-initial-server/server-1']),
    );
    expect(Object.keys(outcomes)).not.toEqual(expect.arrayContaining(['stage-bundle/server-1']));
    expect(Object.keys(outcomes)).not.toEqual(expect.arrayContaining(['prepare-hosts/agent-1']));
    expect(journal().get('join-first-agent/agent-1')).toBe('pending 0');
  });

  test('finishes without repeating completed steps', async () => {
    const result = await cli.run(['resume', 'edge']);
    expect(result.code, result.stdout.slice(-800)).toBe(0);
    expect(result.stdout).toContain('Status: paused. The pause was requested.');
    expect(result.stdout).toMatch(/Resuming at \[\d+\/\d+\] Join first agent: Join agent agent-1\./);
    expect(result.stdout).toContain('Cluster edge is up.');
    expect(stackOf(result)).toEqual([]);
    const steps = journal();
    for (const phase of ['stage-bundle', 'prepare-hosts']) {
      for (const host of ['server-1', 'agent-1']) expect(steps.get(`${phase}/${host}`)).toBe('done 1');
    }
    expect(steps.get('install-initial-server/server-1')).toMatch(/^done [12]$/);
    expect(steps.get('join-first-agent/agent-1')).toBe('done 1');
    expect(steps.get('connect/server-1')).toBe('done 3');
    const nodes = await lab.sh('server-1', 'k3s kubectl get nodes --no-headers');
    expect(nodes.trim().split('\n')).toHaveLength(2);
    expect(nodes.match(/ Ready /g)).toHaveLength(2);
    const again = await cli.run(['resume', 'edge']);
    expect(again.code).toBe(4);
    expect(again.stderr).toContain('cannot be resumed: its status is "done".');
  });

  test('stops an uninstall after the current steps at Ctrl-C, and resumes the rest', async () => {
    const command = cli.start(['--json', 'down', 'edge', '--yes', 'edge']);
    await command.event(isTaskIn('uninstall-agents'));
    command.signal('SIGINT');
    const stopped = await command.ended;
    expect(stopped.code, stopped.stdout.slice(-800)).toBe(130);
    expect(stopped.stderr).toContain(
      'Cancelling after the current steps. Press Ctrl-C again to cancel them now.',
    );
    expect(endOf(stopped)).toMatchObject({ status: 'cancelled', resumeCommand: 'muster resume edge' });
    expect(journal().get('uninstall-agents/agent-1')).toBe('done 1');
    expect(journal().get('uninstall-servers/server-1')).toBe('pending 0');
    expect(await processesOf(cli)).toEqual([]);
    const unconfirmed = await cli.run(['resume']);
    expect(unconfirmed.code).toBe(2);
    expect(unconfirmed.stdout).toContain('Resuming UNINSTALLS cluster edge');
    expect(unconfirmed.stderr).toContain('--yes edge');
    expect((await cli.run(['resume', '--yes', 'egde'])).code).toBe(130);
    expect(journal().get('uninstall-servers/server-1')).toBe('pending 0');
    const result = await cli.run(['--json', 'resume', '--yes', 'edge']);
    expect(result.code, result.stdout.slice(-800)).toBe(0);
    expect(resumeLineOf(result)).toMatchObject({
      was: 'cancelled',
      resumesAt: { stepId: 'uninstall-servers/server-1' },
    });
    expect(endOf(result)).toMatchObject({ status: 'done' });
    // The removed agent is not checked again.
    expect(journal().get('connect/agent-1')).toBe('done 1');
    expect(journal().get('connect/server-1')).toBe('done 2');
    expect((await cli.status()).nodes).toEqual([]);
  });
});
