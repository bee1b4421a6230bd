import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor } from '../support/cli-lab.ts';
import { hostState, serviceHistory } from '../support/install-state.ts';
import type { MusterCli } from '../support/muster-cli.ts';

const name = `test-limit-${process.pid}`;

/** Each test continues where the previous one ended. */
describe.skipIf(process.getuid?.() !== 0)('muster up --limit (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let firstRun: string;
  let site: string;
  let untouched: string[];
  const others = () => Promise.all(['server-2', 'agent-1'].map((host) => hostState(lab, host)));
  const nodes = () => lab.sh('server-1', 'k3s kubectl get nodes -o name');
  const muster = async (...args: string[]) => {
    const { code, stdout, stderr } = await cli.run(args);
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  };

  beforeAll(async () => {
    lab = await createLab({ name, servers: 2, agents: 2 });
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'k3s' });
    untouched = await others();
  });
  afterAll(async () => {
    await cli?.dispose();
    await removeLab(name);
  });

  test.each([
    ['', 'No host is selected'],
    ['server-1,agent-3', '"agent-3" matches no host'],
    ['agents', 'The initial server server-1 is not installed'],
  ])('refuses the limit "%s"', async (limit, message) => {
    expect(await cli.run(['up', site, '--limit', limit])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(message),
    });
  });

  test('creates the cluster on the selected host and does not change the others', async () => {
    const output = await muster('--json', 'up', site, '--limit', 'server-1');
    firstRun = /"runId":"([^"]+)/.exec(output)?.[1] ?? '';
    expect(await nodes()).toBe('node/server-1\n');
    expect(await others()).toEqual(untouched);
  });

  test('does not claim that the cluster matches the site file', async () => {
    const output = await muster('up', site, '--limit', 'server-1');
    expect(output).toContain('No changes on the selected hosts.');
    expect(await readFile(/^Report: (.*)/m.exec(output)?.[1] ?? '', 'utf8')).toContain(
      'Limited to server-1.',
    );
  });

  test('keeps the limit when the run is resumed and rolled back', async () => {
    const server = await serviceHistory(lab, 'server-1', 'k3s');
    await muster('up', site, '--limit', 'agent-2', '--pause-before', 'join-first-agent');
    expect(await muster('resume')).toContain('Limited to agent-2.');
    expect(await nodes()).toBe('node/agent-2\nnode/server-1\n');
    await muster('rollback', '--yes', 'edge');
    expect(await nodes()).toBe('node/server-1\n');
    expect(await serviceHistory(lab, 'server-1', 'k3s')).toBe(server);
    expect(await others()).toEqual(untouched);
  });

  test('installs the other hosts in a run without a limit', async () => {
    await muster('up', site);
    expect(await nodes()).toBe('node/agent-1\nnode/agent-2\nnode/server-1\nnode/server-2\n');
    await muster('rollback', '--yes', 'edge');
    expect(await nodes()).toBe('node/server-1\n');
    untouched = await others();
  });

  test('rolls back the run that created the cluster', async () => {
    await muster('rollback', firstRun, '--yes', 'edge');
    expect(await lab.sh('server-1', 'ls /usr/local/bin')).not.toContain('k3s');
    expect(await others()).toEqual(untouched);
  });
});
