import { execFile, spawn } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { ownIdentity } from '../../../src/main/platform/process-identity.ts';
import type { ClusterLock, ClusterLocks, LockRequest } from '../../../src/main/ports/cluster-lock.ts';
import type { HostTarget } from '../../../src/main/ports/host-target.ts';
import type { WriteRunner } from '../../../src/main/ports/hosts.ts';
import type { LeaseTaker } from '../../../src/main/remote/lease/cluster-lock.ts';
import { createClusterLocks } from '../../../src/main/remote/lease/cluster-locks.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { leaseSchema } from '../../../src/shared/model/lease.ts';
import { byAgent, credentialOf, errorOf, wayTo } from '../../support/remote-world.ts';

const serverCalled = (name: string) =>
  wayTo({ name, address: '192.0.2.1', port: 22 }, credentialOf({ user: 'root', auth: byAgent }));
const server = serverCalled('s1');
const request = { clusterName: 'edge', runId: 'run-1', operation: 'install' };
const timing = { renewMs: 30, validForSeconds: 90, retryMs: 50 };

let base: string;
let directory: string;
let locks: ClusterLock[];
beforeEach(async () => {
  base = await mkdtemp(join(tmpdir(), 'muster-lease-'));
  directory = join(base, 'muster');
  locks = [];
});
afterEach(async () => {
  await Promise.all(locks.map((lock) => lock.release(rootContext())));
  await rm(base, { recursive: true, force: true });
});

/** All of these are the cluster's servers. */
function on(...targets: readonly HostTarget[]): LockRequest {
  const servers = targets.map(({ name }) => name);
  return { targets, servers, members: [] };
}

/** Where a server keeps its lease: each has a directory of its own. */
const directoryOf = (name: string) => (name === 's1' ? directory : join(base, name));

/** A host that is this machine: commands run here, as whoever runs the tests. */
function local(target: HostTarget, down: (name: string) => boolean = () => false): WriteRunner {
  const exec: WriteRunner['exec'] = (ctx, { argv, allowExit = [] }) =>
    new Promise((resolve, reject) => {
      if (down(target.name)) {
        const message = `${target.name} does not answer.`;
        reject(new MusterError('host-unreachable', message, { retryable: true }));
        return;
      }
      const [program = '', ...rest] = argv.map((word) =>
        word === directory ? directoryOf(target.name) : word,
      );
      execFile(program, rest, { signal: ctx.signal }, (error, stdout, stderr) => {
        const exitCode = error === null ? 0 : Number(error.code);
        if (error === null || allowExit.includes(exitCode)) resolve({ exitCode, stdout, stderr });
        else reject(new MusterError('remote-command', stderr));
      });
    });
  // The other ways to change a host are not what a lease is made with.
  return { target, exec } as unknown as WriteRunner;
}

function laptop(
  name: string,
  options: { process?: LeaseTaker['process']; down?: (name: string) => boolean } = {},
): ClusterLocks {
  const process = options.process ?? { pid: 1, start: '1', boot: `boot of ${name}`, space: 'pid:[1]' };
  return createClusterLocks({
    hosts: { writer: async (_ctx, target) => local(target, options.down) },
    taker: { person: `anna "of" ${name}`, laptop: { name, id: `id of ${name}` }, process },
    timing,
    directory,
  });
}

function lockOf(leases: ClusterLocks): ClusterLock {
  const lock = leases.forRun(request);
  locks.push(lock);
  return lock;
}

const file = () => readFile(join(directory, 'lease.json'), 'utf8');
const left = () => readdir(base);
const ctx = rootContext();

describe('a lease', () => {
  it('names its owner on the host, and leaves nothing there at the end', async () => {
    const lock = lockOf(laptop('one'));
    expect(await lock.look(ctx)).toBeNull();
    await lock.acquire(ctx, on(server));
    expect(leaseSchema.parse(JSON.parse(await file()))).toMatchObject({
      owner: { person: 'anna "of" one', laptop: { name: 'one' }, runId: 'run-1', operation: 'install' },
      validForSeconds: 90,
    });
    expect(await lock.look(ctx)).toBe('locked on s1');
    await lock.release(ctx);
    expect(await left()).toEqual([]);
    expect(await lock.look(ctx)).toBeNull();
  });

  it('is in a directory that other users cannot open, and therefore cannot lock', async () => {
    await mkdir(directory, 0o755);
    await lockOf(laptop('one')).acquire(ctx, on(server));
    expect((await stat(directory)).mode & 0o066).toBe(0);
  });

  it('leaves a directory in which there is more, and the rest of it', async () => {
    await mkdir(directory);
    await writeFile(join(directory, 'before.json'), '{}');
    const lock = lockOf(laptop('one'));
    await lock.acquire(ctx, on(server));
    await lock.release(ctx);
    expect(await readdir(directory)).toEqual(['before.json']);
  });

  it('is got by exactly one of many that race for it, time and again', async () => {
    for (let round = 0; round < 2; round += 1) {
      const racers = Array.from({ length: 6 }, (_, index) => lockOf(laptop(`laptop-${index}`)));
      const results = await Promise.allSettled(racers.map((lock) => lock.acquire(ctx, on(server))));
      const winners = racers.filter((_, index) => results[index]?.status === 'fulfilled');
      expect(winners).toHaveLength(1);
      for (const result of results) {
        if (result.status === 'rejected') expect(result.reason).toMatchObject({ code: 'cluster-locked' });
      }
      // Losers that leave do not take the winner's lease with them.
      await Promise.all(racers.filter((lock) => !winners.includes(lock)).map((lock) => lock.release(ctx)));
      expect(await winners[0]?.look(ctx)).not.toBeNull();
      await winners[0]?.release(ctx);
      expect(await left()).toEqual([]);
    }
  });

  it('is got while others give theirs back, and never by two', async () => {
    let owners = 0;
    let most = 0;
    const work = async (index: number) => {
      for (let got = 0; got < 2; ) {
        const lock = lockOf(laptop(`laptop-${index}`));
        try {
          await lock.acquire(ctx, on(server));
          got += 1;
          owners += 1;
          most = Math.max(most, owners);
          await lock.look(ctx);
          owners -= 1;
        } catch (error) {
          expect(error).toMatchObject({ code: 'cluster-locked' });
        }
        await lock.release(ctx);
      }
    };
    await Promise.all([0, 1, 2, 3].map(work));
    expect(most).toBe(1);
    expect(await left()).toEqual([]);
  });

  it("is nobody's where the host does not say that it was taken", async () => {
    const silent = { exec: async () => ({ exitCode: 0, stdout: 'none\n', stderr: '' }) };
    const leases = createClusterLocks({
      hosts: { writer: async () => silent as unknown as WriteRunner },
      taker: {
        person: 'anna',
        laptop: { name: 'one', id: 'one' },
        process: { pid: 1, start: '1', boot: 'b', space: 'pid:[1]' },
      },
      timing,
      directory,
    });
    const error = await errorOf(lockOf(leases).acquire(ctx, on(server)));
    expect(error).toMatchObject({ code: 'remote-command', retryable: true });
  });

  it('is taken although the directory goes away again and again', async () => {
    // A program in front on the path that makes a directory and at once takes it away, four times.
    const tricks = join(base, 'tricks');
    await mkdir(tricks);
    const count = join(base, 'count');
    const script = `#!/bin/sh\n/bin/mkdir "$@"\necho x >>'${count}'\n[ "$(wc -l <'${count}')" -gt 4 ] || rmdir "${'$'}{3}"\n`;
    await writeFile(join(tricks, 'mkdir'), script, { mode: 0o755 });
    vi.stubEnv('PATH', `${tricks}:${process.env.PATH}`);
    const lock = lockOf(laptop('one'));
    await lock.acquire(ctx, on(server));
    vi.unstubAllEnvs();
    expect(await lock.look(ctx)).not.toBeNull();
    expect((await readFile(count, 'utf8')).length).toBe(10);
  });

  it('is taken although others make the directory and take it away all the time', async () => {
    const others = `while :; do mkdir -p "$1"; (flock 9; [ "$1" -ef /proc/self/fd/9 ] && rmdir "$1") 9<"$1"; done 2>/dev/null`;
    const flapping = [1, 2, 3].map(() => spawn('sh', ['-c', others, 'sh', directory]));
    try {
      for (let round = 0; round < 10; round += 1) {
        const lock = lockOf(laptop('one'));
        await lock.acquire(ctx, on(server));
        await lock.release(ctx);
      }
    } finally {
      for (const child of flapping) child.kill('SIGKILL');
    }
  });

  it('names owner, laptop, run, age and the fix to who comes second', async () => {
    await lockOf(laptop('one')).acquire(ctx, on(server));
    const error = await errorOf(lockOf(laptop('two')).acquire(ctx, on(server)));
    expect(error.code).toBe('cluster-locked');
    expect(error.message).toMatch(
      /^Cluster edge is locked by anna "of" one at one \(install, run-1\), since 20\S+Z, last renewed \d s ago\.$/,
    );
    expect(error.fix?.at(-1)).toMatchObject({ command: 'unlock', args: ['edge'] });
  });

  it('is no conflict if its server cannot be asked, and looking for one leaves nothing behind', async () => {
    expect(await laptop('two').findConflict(ctx, 'edge', [server])).toBeNull();
    expect(await left()).toEqual([]);
    await lockOf(laptop('one')).acquire(ctx, on(server));
    expect(await laptop('two', { down: () => true }).findConflict(ctx, 'edge', [server])).toBeNull();
  });

  it('is renewed while it is held', async () => {
    const lock = lockOf(laptop('one'));
    await lock.acquire(ctx, on(server));
    const first = leaseSchema.parse(JSON.parse(await file()));
    await expect
      .poll(async () => leaseSchema.parse(JSON.parse(await file())).renewedAt)
      .not.toBe(first.renewedAt);
    expect(leaseSchema.parse(JSON.parse(await file()))).toMatchObject({ id: first.id, since: first.since });
  });

  it('is kept over a time in which the server does not answer', async () => {
    let down = false;
    const lock = lockOf(laptop('one', { down: () => down }));
    await lock.acquire(ctx, on(server));
    down = true;
    await new Promise((resolve) => setTimeout(resolve, 200));
    down = false;
    expect(lock.lost.aborted).toBe(false);
    expect(await lock.look(ctx)).not.toBeNull();
  });

  it('that somebody broke ends the run of who had it, saying who has it now', async () => {
    const [one, two] = [laptop('one'), laptop('two')];
    const lock = lockOf(one);
    await lock.acquire(ctx, on(server));
    const found = await two.look(ctx, server);
    if (found === null) throw new Error('nobody locks it');
    expect(await two.break(ctx, server, found)).toBe(true);
    await expect.poll(() => lock.lost.aborted).toBe(true);
    expect(lock.lost.reason).toMatchObject({ code: 'lock-lost' });
    const next = lockOf(two);
    await next.acquire(ctx, on(server));
    await lock.release(ctx);
    expect(await next.look(ctx)).not.toBeNull();
  });

  it('is broken only as the one that was shown', async () => {
    const one = laptop('one');
    const first = lockOf(one);
    await first.acquire(ctx, on(server));
    const found = await one.look(ctx, server);
    if (found === null) throw new Error('nobody locks it');
    await first.release(ctx);
    expect(await one.break(ctx, server, found)).toBe(false);
    await lockOf(one).acquire(ctx, on(server));
    expect(await one.break(ctx, server, found)).toBe(false);
    expect(await one.look(ctx, server)).not.toBeNull();
  });

  it.each([
    ['of a dead process of this laptop is taken over', 999_999_999, true],
    ['of a living process of this laptop is not', process.ppid, false],
  ])('%s', async (_, pid, taken) => {
    const own = await ownIdentity();
    const start = /^\d+ \(.*\) (?:\S+ ){19}(\d+)/.exec(
      await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => `${pid} (gone) ${'0 '.repeat(19)}1`),
    )?.[1];
    const earlier = createLockThatStays({ ...own, pid, start: start ?? '' });
    await earlier.acquire(ctx, on(server));
    const conflict = await laptop('one', { process: own }).findConflict(ctx, 'edge', [server]);
    expect(conflict?.code).toBe(taken ? undefined : 'cluster-locked');
    const lines: string[] = [];
    const log = { ...ctx.log, warn: (text: string) => void lines.push(text) };
    const taking = lockOf(laptop('one', { process: own })).acquire({ ...ctx, log }, on(server));
    if (taken) {
      await taking;
      expect(lines.join()).toContain('Taking over.');
    } else expect(await errorOf(taking)).toMatchObject({ code: 'cluster-locked' });
  });

  function createLockThatStays(process: LeaseTaker['process']): ClusterLock {
    return lockOf(laptop('one', { process }));
  }

  it.each([
    ['nothing', ''],
    ['no JSON', 'the disk was full'],
    ['a lease of another form', '{\n  "id": "lease-from-future",\n  "form": 2\n}\n'],
  ])('file with %s in it is in the way, and can be broken', async (_, text) => {
    await mkdir(directory);
    await writeFile(join(directory, 'lease.json'), text);
    const one = laptop('one');
    const error = await errorOf(lockOf(one).acquire(ctx, on(server)));
    expect(error).toMatchObject({ code: 'cluster-locked' });
    expect(error.message).toContain('cannot be read');
    const found = await one.look(ctx, server);
    expect(found?.lease).toBeNull();
    if (found !== null) expect(await one.break(ctx, server, found)).toBe(true);
    expect(await left()).toEqual([]);
  });

  it('that cannot be given back is a warning, with when it will be stale', async () => {
    let down = false;
    const lock = lockOf(laptop('one', { down: () => down }));
    await lock.acquire(ctx, on(server));
    down = true;
    const lines: string[] = [];
    const log = { ...ctx.log, warn: (text: string) => void lines.push(text) };
    await lock.release({ ...ctx, log });
    expect(lines).toEqual([
      's1 could not be unlocked: s1 does not answer. Its lock becomes stale after 90 s.',
    ]);
  });
});

describe('a lock on several servers', () => {
  const servers = ['s1', 's2', 's3'].map(serverCalled);
  const leaseOn = async (name: string) =>
    leaseSchema.parse(JSON.parse(await readFile(join(directoryOf(name), 'lease.json'), 'utf8')));

  it('is acquired by exactly one of many laptops that start together', async () => {
    for (const count of [2, 3]) {
      const some = servers.slice(0, count);
      const racers = Array.from({ length: 5 }, (_, index) => lockOf(laptop(`laptop-${index}`)));
      const results = await Promise.allSettled(racers.map((lock) => lock.acquire(ctx, on(...some))));
      const winners = racers.filter((_, index) => results[index]?.status === 'fulfilled');
      expect(winners).toHaveLength(1);
      expect(await winners[0]?.look(ctx)).toBe(`locked on ${some.map(({ name }) => name).join(', ')}`);
      await winners[0]?.release(ctx);
      expect(await left()).toEqual([]);
    }
  });

  it.each([
    [['s1'], ['s3']],
    [['s1'], ['s2']],
    [[], ['s1']],
    [['s2', 's3'], []],
    [['s2', 's3'], ['s1']],
  ])(
    'never belongs to two laptops, where one cannot reach %j and the other cannot reach %j',
    async (...down) => {
      const locks = down.map((names, index) =>
        lockOf(laptop(`laptop-${index}`, { down: (name) => names.some((one) => one === name) })),
      );
      const results = await Promise.allSettled(locks.map((lock) => lock.acquire(ctx, on(...servers))));
      expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    },
  );

  it('needs a majority, and leaves nothing where it does not get one', async () => {
    const lock = lockOf(laptop('one', { down: (name) => name !== 's1' }));
    const error = await errorOf(lock.acquire(ctx, on(...servers)));
    expect(error).toMatchObject({ code: 'host-unreachable' });
    expect(error.message).toBe(
      'Cluster edge cannot be locked, because that takes a majority of its servers. s2 does not answer.',
    );
    expect(await left()).toEqual([]);
  });

  it('survives the loss of one server during the run, and not of two', async () => {
    const lock = lockOf(laptop('one'));
    await lock.acquire(ctx, on(...servers));
    await rm(directoryOf('s1'), { recursive: true });
    const { renewedAt } = await leaseOn('s2');
    await expect.poll(async () => (await leaseOn('s2')).renewedAt, { timeout: 5000 }).not.toBe(renewedAt);
    expect(lock.lost.aborted).toBe(false);
    await rm(directoryOf('s3'), { recursive: true });
    await expect.poll(() => lock.lost.aborted).toBe(true);
    expect(lock.lost.reason).toMatchObject({
      code: 'lock-lost',
      message: 'This run lost its lock on cluster edge. It is not locked now.',
    });
  });

  it('is lost once a majority could not be renewed in time, and not while one server is silent', async () => {
    const down = new Set<string>();
    let lateMs = 0;
    const clock = { ...ctx.clock, now: () => ctx.clock.now() + lateMs };
    const lines: string[] = [];
    const log = { ...ctx.log, warn: (text: string) => void lines.push(text) };
    const lock = lockOf(laptop('one', { down: (name) => down.has(name) }));
    await lock.acquire({ ...ctx, clock, log }, on(...servers));
    down.add('s1');
    lateMs = 80_000;
    const { renewedAt } = await leaseOn('s2');
    await expect.poll(async () => (await leaseOn('s2')).renewedAt, { timeout: 5000 }).not.toBe(renewedAt);
    expect(lock.lost.aborted).toBe(false);
    down.add('s3');
    await expect.poll(() => lines.join()).toContain('The lock on s3 could not be renewed');
    lateMs = 165_000;
    await expect.poll(() => lock.lost.aborted).toBe(true);
    expect(lock.lost.reason).toMatchObject({
      code: 'lock-lost',
      message: 'This run cannot renew its lock on cluster edge: s1, s3 did not answer in time.',
    });
  });

  it('counts servers that only the cluster itself knows', async () => {
    const request = { ...on(...servers), members: ['s1', 's2', 's3', 's4', 's5'] };
    const down = (name: string) => name === 's3';
    const error = await errorOf(lockOf(laptop('one', { down })).acquire(ctx, request));
    expect(error.message).toBe(
      'Cluster edge cannot be locked, because that takes a majority of its servers. The site file does not name s4, s5.',
    );
    expect(await left()).toEqual([]);
    await lockOf(laptop('two')).acquire(ctx, request);
  });

  it('replaces a stale lease on one server, and is refused by stale leases on two', async () => {
    const leaveStale = async (name: string) => {
      const path = join(directoryOf(name), 'lease.json');
      const before = lockOf(laptop('two'));
      await before.acquire(ctx, on(serverCalled(name)));
      const text = await readFile(path, 'utf8');
      await before.release(ctx);
      await mkdir(directoryOf(name));
      await writeFile(path, text.replace(/"uptimeSeconds": \d+/, '"uptimeSeconds": -9999'));
    };
    await leaveStale('s2');
    const lock = lockOf(laptop('one'));
    await lock.acquire(ctx, on(...servers));
    expect(await lock.look(ctx)).toBe('locked on s1, s2, s3');
    await lock.release(ctx);

    await leaveStale('s2');
    await leaveStale('s3');
    const error = await errorOf(lockOf(laptop('one')).acquire(ctx, on(...servers)));
    expect(error).toMatchObject({ code: 'cluster-locked', retryable: false });
    expect(error.fix?.at(-1)).toMatchObject({ command: 'unlock', args: ['edge'] });
    expect((await readdir(base)).toSorted()).toEqual(['s2', 's3']);
  });
});
