import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, leftoversOn, siteFor } from '../support/cli-lab.ts';
import type { MusterCli } from '../support/muster-cli.ts';

const name = `test-without-${process.pid}`;
const isRoot = process.getuid?.() === 0;

/** Runs a command in a terminal and types the cluster's name where it is asked for. */
const typesName = `
import os, pty, sys
seen = b''
def read(terminal):
    global seen
    data = os.read(terminal, 4096)
    seen += data
    if b'press Enter: ' in seen:
        seen = b''
        os.write(terminal, b'edge\\r')
    return data
sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:], read)))
`;

/** The tests build on one another: a cluster loses its hosts one by one. */
describe.skipIf(!isRoot)('a cluster with dead hosts (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let cli: MusterCli;
  let site: string;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 3, agents: 1 });
    cli = await cliFor(lab);
    site = await siteFor(lab, cli, { distribution: 'k3s' });
  });
  afterAll(async () => {
    await cli.dispose();
    await removeLab(name);
  });

  const nodesOn = async (server: string) => {
    const lines = await lab.sh(server, 'k3s kubectl get nodes --no-headers');
    return lines
      .trim()
      .split('\n')
      .map((line) => line.split(/\s+/).slice(0, 2).join(' '));
  };

  test('is installed without an agent that is switched off, after saying so', async () => {
    await lab.kill('agent-1');
    const stopped = await cli.run(['up', site]);
    expect(stopped.code).not.toBe(0);
    expect(stopped.stdout).toContain(
      'To continue without agent-1, run `muster resume edge --without agent-1`.',
    );

    const refused = await cli.run(['resume', 'edge', '--without', 'server-2']);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toContain('server-2 is reachable, so it cannot be skipped.');

    const unconfirmed = await cli.run(['resume', 'edge', '--without', 'agent-1']);
    expect(unconfirmed.code).not.toBe(0);
    expect(unconfirmed.stdout).toContain('Continuing without agent-1: all steps on this host are skipped.');
    expect(unconfirmed.stdout).toContain(
      'edge would be created, but agent-1 cannot be checked and may already run it',
    );
    expect((await cli.run(['resume', 'edge', '--new-cluster', 'Edge'])).code).toBe(2);
    // On a terminal the name is asked for.
    const resumed = await cli.run(['resume', 'edge'], { through: ['python3', '-c', typesName] });
    expect(resumed.code, resumed.stdout + resumed.stderr).toBe(0);
    expect(resumed.stdout).toContain('Skipped unreachable hosts: agent-1.');
    expect(await nodesOn('server-1')).toEqual(['server-1 Ready', 'server-2 Ready', 'server-3 Ready']);
  });

  test('gets the agent with the next run once it is back', async () => {
    await lab.boot('agent-1');
    const up = await cli.run(['up', site]);
    expect(up.code, up.stderr).toBe(0);
    expect(await nodesOn('server-1')).toContain('agent-1 Ready');
  });

  test('is rolled back without an agent that died, and cleans the agent when it is back', async () => {
    await lab.kill('agent-1');
    await expect.poll(() => nodesOn('server-1')).toContain('agent-1 NotReady');
    const partial = await cli.run(['rollback', 'edge', '--yes', 'edge', '--to', 'prepare-hosts']);
    expect(partial.stdout).toMatch(/run `muster rollback \S+ --to prepare-hosts --without agent-1/);
    const back = await cli.run(['rollback', 'edge', '--yes', 'edge', '--without', 'agent-1']);
    expect(back.code, back.stdout + back.stderr).toBe(0);
    const left = /agent-1 still has the changes of run \S+ of cluster edge\./;
    expect(back.stdout).toMatch(left);
    expect(await nodesOn('server-1')).toEqual(['server-1 Ready', 'server-2 Ready', 'server-3 Ready']);

    await lab.boot('agent-1');
    // An agent that is stopped while it registers leaves a node password, which the cluster deletes only after ten minutes.
    await expect.poll(() => nodesOn('server-1')).toContain('agent-1 Ready');
    expect((await cli.run(['status'])).stdout).toMatch(left);
    const again = await cli.run(['rollback', 'edge', '--yes', 'edge']);
    expect(again.code, again.stdout + again.stderr).toBe(0);
    expect(await leftoversOn(lab, 'agent-1')).toBe('');
    expect(await nodesOn('server-1')).toEqual(['server-1 Ready', 'server-2 Ready', 'server-3 Ready']);
    expect((await cli.run(['status'])).stdout).not.toContain('still has');
  });

  test('can be managed with a dead initial server, but never without a majority', async () => {
    await lab.kill('server-1');
    await expect.poll(() => nodesOn('server-2')).toContain('server-1 NotReady');
    const up = await cli.run(['up', site, '--without', 'server-1']);
    expect(up.code, up.stdout + up.stderr).toBe(0);

    await lab.kill('server-2');
    const refused = await cli.run(['up', site, '--without', 'server-1', '--without', 'server-2']);
    expect(refused.code).toBe(2);
    expect(refused.stderr).toContain('needs 2 of its 3 servers for any change.');
    await lab.boot('server-2');
  });

  test('is uninstalled without it, and remembers the cleanup until it is done', async () => {
    const down = await cli.run(['down', 'edge', '--yes', 'edge', '--without', 'server-1']);
    expect(down.code, down.stdout + down.stderr).toBe(0);
    const left =
      /server-1 still has K3s \(server\) with its data in \/var\/lib\/rancher\/k3s of cluster edge\./;
    expect(down.stdout).toMatch(left);
    expect(await leftoversOn(lab, 'server-2')).toBe('');
    expect((await cli.run(['status'])).stdout).toMatch(left);

    await lab.boot('server-1');
    expect(await leftoversOn(lab, 'server-1')).toContain('/var/lib/rancher');
    const unclean = await cli.run(['up', site]);
    expect(unclean.code).not.toBe(0);
    expect(unclean.stdout).toMatch(/BLOCKER F143 server-1: an earlier installation exists: K3s/);
    expect(unclean.stdout).toMatch(left);
    const again = await cli.run(['down', 'edge', '--yes', 'edge']);
    expect(again.code, again.stdout + again.stderr).toBe(0);
    expect(await leftoversOn(lab, 'server-1')).toBe('');
    expect((await cli.run(['status'])).stdout).not.toContain('still has');
  });
});
