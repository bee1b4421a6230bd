import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { RunEvent } from '../../src/shared/model/event.ts';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, siteFor } from '../support/cli-lab.ts';
import type { MusterCli } from '../support/muster-cli.ts';

const name = `test-majority-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const servers = ['server-1', 'server-2', 'server-3'] as const;

vi.setConfig({ testTimeout: 900_000 });

/** Three servers and two laptops, which are two data directories. */
describe.skipIf(!isRoot)('a lock on three servers (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let one: MusterCli;
  let two: MusterCli;

  beforeAll(async () => {
    lab = await createLab({ name, servers: servers.length, agents: 0 });
  });
  beforeEach(async () => {
    one = await cliFor(lab);
    two = await cliFor(lab);
  });
  afterEach(async () => {
    await one.dispose();
    await two.dispose();
    await Promise.all(servers.map((host) => lab.sh(host, 'rm -rf /var/lib/muster')));
  });
  afterAll(() => removeLab(name));

  const site = (cli: MusterCli) => siteFor(lab, cli, { distribution: 'k3s' });
  const owners = () =>
    Promise.all(
      servers.map(async (host) => {
        const lease = await lab.sh(host, 'cat /var/lib/muster/lease.json 2>/dev/null || true');
        return /"runId":"([^"]+)"/.exec(lease)?.[1] ?? null;
      }),
    );
  const isCopying = ({ body }: RunEvent) => body.type === 'phase' && body.phaseId === 'stage-bundle';

  test('belongs to one of two laptops that start at the same time', async () => {
    // A run that has locked the cluster is then still copying when the other one gives up.
    await Promise.all(servers.map((host) => lab.slow(host, 5)));
    const sites = [await site(one), await site(two)] as const;
    const first = one.start(['--json', 'up', sites[0]]);
    const second = two.start(['--json', 'up', sites[1]]);
    const { refused, winner } = await Promise.race([
      first.ended.then((result) => ({ refused: result, winner: second })),
      second.ended.then((result) => ({ refused: result, winner: first })),
    ]);
    expect(refused.stdout).toMatch(/"code":"cluster-locked".*is locked by \S+ at /);
    expect(refused.code).toBe(4);
    const { runId } = await winner.event(isCopying);
    expect(await owners()).toEqual([runId, runId, runId]);

    winner.signal('SIGTERM');
    await winner.ended;
    expect(await owners()).toEqual([null, null, null]);
    await Promise.all(servers.map((host) => lab.heal(host)));
  });

  test('survives the loss of one server, keeps the other laptop out, and is removed from all by unlock', async () => {
    await Promise.all(servers.map((host) => lab.slow(host, 5)));
    const running = one.start(['--json', 'up', await site(one)]);
    await running.event(isCopying);
    const [run, ...others] = await owners();
    expect(run).not.toBeNull();
    expect(others).toEqual([run, run]);

    // The initial server no longer has the lock, but the other two do.
    await lab.sh('server-1', 'rm -rf /var/lib/muster/lease.json');
    const refused = await two.run(['up', await site(two)]);
    expect(refused.code).toBe(4);
    expect(refused.stderr).toContain(`Cluster edge is locked by `);
    expect(refused.stderr).toContain(run);
    expect(await owners()).toEqual([null, run, run]);

    const unlocked = await two.run(['unlock', 'edge', '--yes', 'edge']);
    expect(unlocked.stdout).toContain('Locked servers: server-2, server-3.');
    expect(unlocked.code).toBe(0);
    const ended = await running.ended;
    expect(ended.stdout).toContain('"code":"lock-lost"');
    expect(ended.code).toBe(4);
    expect(await owners()).toEqual([null, null, null]);
    await Promise.all(servers.map((host) => lab.heal(host)));
  });
});
