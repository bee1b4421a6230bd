import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import { createLab, type Lab, removeLab } from '../lab/lab.ts';
import { cliFor, processesOf, siteFor } from '../support/cli-lab.ts';
import { linesOf, type MusterCli } from '../support/muster-cli.ts';

const name = `test-lease-${process.pid}`;
const isRoot = process.getuid?.() === 0;
const file = '/var/lib/muster/lease.json';

vi.setConfig({ testTimeout: 900_000 });

/** The lock file of another laptop, renewed this long ago. */
const noteOf = (secondsAgo: number) => `
  read -r up rest </proc/uptime
  mkdir -p /var/lib/muster
  printf '{\\n  "id": "lease-of-another",\\n  "owner": {"person":"anna","laptop":{"name":"laptop-7","id":"a1"},"process":{"pid":1,"start":"1","boot":"other","space":"pid:[1]"},"runId":"run-7","operation":"install"},\\n  "since": "2026-03-01T08:00:00Z",\\n  "renewedAt": "2026-03-01T08:05:00Z",\\n  "renewed": {"boot": "%s", "uptimeSeconds": %s, "epochSeconds": 0},\\n  "validForSeconds": 90\\n}\\n' \\
    "$(cat /proc/sys/kernel/random/boot_id)" "$((\${up%%.*} - ${secondsAgo}))" >${file}`;

/** One cluster and two laptops, which are two data directories. */
describe.skipIf(!isRoot)('a cluster for one laptop at a time (skipped without root: hosts need it)', () => {
  let lab: Lab;
  let one: MusterCli;
  let two: MusterCli;

  beforeAll(async () => {
    lab = await createLab({ name, servers: 1, agents: 0 });
  });
  beforeEach(async () => {
    one = await cliFor(lab);
    two = await cliFor(lab);
  });
  afterEach(async () => {
    await one.dispose();
    await two.dispose();
    await lab.reset('server-1');
  });
  afterAll(() => removeLab(name));

  const site = (cli: MusterCli) => siteFor(lab, cli, { distribution: 'k3s' });
  const ours = () => lab.sh('server-1', 'ls -d /var/lib/muster 2>/dev/null || true');
  const readLease = () => lab.sh('server-1', `cat ${file} 2>/dev/null || true`);

  test('is locked during a run, refuses other laptops, and leaves no lock file afterwards', async () => {
    const running = one.start(['--json', 'up', await site(one)]);
    await running.event(({ body }) => body.type === 'phase' && body.phaseId === 'stage-bundle');
    // Suspended, so that it cannot finish first. Its lock stays valid for two minutes.
    running.signal('SIGSTOP');
    const lease = await readLease();
    expect(lease).toContain('"operation":"install"');

    const refused = await two.run(['up', await site(two)]);
    expect(refused.code, refused.stdout + refused.stderr).toBe(4);
    expect(refused.stderr).toMatch(
      /^muster: Cluster edge is locked by \S+ at \S+ \(Apply, run-\S+\), since \S+, last renewed \d+ s ago\.$/m,
    );
    expect(refused.stderr).toMatch(/-> Wait for that run to finish\.\n.*muster unlock edge/);
    expect(await readLease()).toContain(/"id": "(.*)"/.exec(lease)?.[1] ?? 'no id');
    expect((await two.status()).run?.status).toBe('stopped');
    running.signal('SIGCONT');

    // The host is half installed now. The other laptop must not be told to uninstall it.
    await running.event(({ body }) => body.type === 'phase' && body.phaseId === 'fetch-kubeconfig');
    running.signal('SIGSTOP');
    for (const [command = '', ...options] of [['up'], ['up', '--dry-run'], ['check']]) {
      const { code, stdout, stderr } = await two.run([command, await site(two), ...options]);
      expect(stdout + stderr).not.toContain('k3s-uninstall.sh');
      expect(stderr).toContain('Cluster edge is locked by');
      expect(code).toBe(4);
    }
    running.signal('SIGCONT');

    expect((await running.ended).code).toBe(0);
    expect(await readLease()).toBe('');
    const again = await one.run(['--json', 'up', await site(one)]);
    expect(linesOf(again.stdout).at(-1)).toMatchObject({ type: 'end', status: 'unchanged' });
    expect(await readLease()).toBe('');

    const down = await one.run(['down', '--yes', 'edge']);
    expect(down.code, down.stderr).toBe(0);
    expect(await ours()).toBe('');
  });

  test.each([
    [10, /Wait for that run to finish/, /is being renewed/],
    [7500, /has not been renewed for 2 h\. Make sure/, /lock is stale/],
  ])('that another laptop renewed %d seconds ago is only unlocked on request', async (age, fix, shown) => {
    await lab.sh('server-1', noteOf(age));
    const file = await site(one);
    const refused = await one.run(['up', file]);
    expect(refused.code, refused.stdout + refused.stderr).toBe(4);
    expect(refused.stderr).toContain('Cluster edge is locked by anna at laptop-7 (Apply, run-7)');
    expect(refused.stderr).toMatch(fix);

    const unconfirmed = await one.run(['unlock', 'edge']);
    expect(unconfirmed.code).toBe(2);
    expect(unconfirmed.stdout).toMatch(shown);
    expect((await one.run(['unlock', 'edge', '--yes', 'egde'])).code).toBe(130);
    expect(await readLease()).toContain('laptop-7');
    const freed = await one.run(['unlock', 'edge', '--yes', 'edge']);
    expect([freed.code, freed.stdout.trim().split('\n').at(-1)]).toEqual([0, 'Cluster edge is unlocked.']);
    expect(await ours()).toBe('');
    expect((await one.run(['unlock', 'edge'])).stdout).toBe('Cluster edge is not locked.\n');
  });

  test('takes over the lock of a killed process on this laptop, and reports it', async () => {
    const file = await site(one);
    const first = one.start(['--json', 'up', file]);
    await first.event(({ body }) => body.type === 'phase' && body.phaseId === 'stage-bundle');
    first.signal('SIGKILL');
    await first.ended;
    const left = await readLease();
    expect(left).not.toBe('');

    // The other data directory knows only the lock file on the host.
    const second = two.start(['--json', 'up', await site(two)]);
    const warning = await second.event(
      ({ body }) => body.type === 'log' && body.text.includes('Taking over the lock.'),
    );
    expect(warning.body).toMatchObject({ level: 'warn' });
    await second.event(({ body }) => body.type === 'phase' && body.phaseId === 'stage-bundle');
    expect(await readLease()).not.toContain(/"id": "(.*)"/.exec(left)?.[1] ?? 'no id');
    second.signal('SIGINT');
    expect((await second.ended).code).toBe(130);
    expect(await readLease()).toBe('');
    expect(await processesOf(two)).toEqual([]);
  });

  test("stops a run that loses its lock, and does not touch the next owner's lock", async () => {
    // The upload takes half a minute at this speed, and a lost lock is detected within 20 s.
    await lab.slow('server-1', 20);
    const running = one.start(['--json', 'up', await site(one)]);
    await running.event(({ body }) => body.type === 'phase' && body.phaseId === 'stage-bundle');
    await two.run(['plan', await site(two)]);
    // Suspended, so that it cannot check between the two owners.
    running.signal('SIGSTOP');
    expect((await two.run(['unlock', 'edge', '--yes', 'edge'])).code).toBe(0);
    await lab.sh('server-1', noteOf(0));
    running.signal('SIGCONT');
    const ended = await running.ended;
    expect(ended.code).toBe(4);
    expect(ended.stdout).toContain('"code":"lock-lost"');
    expect(ended.stdout).toContain('It is now locked by anna at laptop-7');
    expect((await one.status()).run?.status).toBe('stopped');
    expect(await readLease()).toContain('laptop-7');
    expect(await processesOf(one)).toEqual([]);
  });
});
