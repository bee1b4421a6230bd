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
import { createClusterLocks } from '../../../src/main/remote/lock/cluster-locks.ts';
import type { LeaseIdentity } from '../../../src/main/remote/lock/majority-lock.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { leaseSchema } from '../../../src/shared/model/lease.ts';
import { byAgent, credentialOf, errorOf, hostTarget } from '../../support/remote-harness.ts';

const serverCalled = (name: string) =>
  hostTarget({ name, address: '192.0.2.1', port: 22 }, credentialOf({ user: 'root', auth: byAgent }));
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

/** A request to lock a cluster with exactly these servers. */
function on(...targets: readonly HostTarget[]): LockRequest {
  const servers = targets.map(({ name }) => name);
  return { targets, servers, members: [] };
}

/** Each fake server keeps its lease in a separate directory. */
const directoryOf = (name: string) => (name === 's1' ? directory : join(base, name));

/** A host that runs its commands on this machine, as the current user. */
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
  // Locking uses only `exec`.
  return { target, exec } as unknown as WriteRunner;
}

function laptop(
  name: string,
  options: { process?: LeaseIdentity['process']; down?: (name: string) => boolean } = {},
): ClusterLocks {
  const process = options.process ?? { pid: 1, start: '1', boot: `boot of ${name}`, space: 'pid:[1]' };
  return createClusterLocks({
    hosts: { writer: async (_ctx, target) => local(target, options.down) },
    identity: { person: `anna "of" ${name}`, laptop: { name, id: `id of ${name}` }, process },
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

describe('a lock on one server', () => {
  it('names its owner on the host, and leaves nothing behind when released', async () => {
    const lock = lockOf(laptop('one'));
    expect(await lock.verify(ctx)).toBeNull();
    await lock.acquire(ctx, on(server));
    expect(leaseSchema.parse(JSON.parse(await file()))).toMatchObject({
      owner: { person: 'anna "of" one', laptop: { name: 'one' }, runId: 'run-1', operation: 'install' },
      validForSeconds: 90,
    });
    expect(await lock.verify(ctx)).toBe('locked on s1');
    await lock.release(ctx);
    expect(await left()).toEqual([]);
    expect(await lock.verify(ctx)).toBeNull();
  });

  it('is in a directory that other users cannot open, and therefore cannot lock', async () => {
    await mkdir(directory, 0o755);
    await lockOf(laptop('one')).acquire(ctx, on(server));
    expect((await stat(directory)).mode & 0o066).toBe(0);
  });

  it('keeps the directory and its other files when released', async () => {
    await mkdir(directory);
    await writeFile(join(directory, 'before.json'), '{}');
    const lock = lockOf(laptop('one'));
    await lock.acquire(ctx, on(server));
    await lock.release(ctx);
    expect(await readdir(directory)).toEqual(['before.json']);
  });

  it('is acquired by exactly one of several racing laptops', async () => {
    for (let round = 0; round < 2; round += 1) {
      const racers = Array.from({ length: 6 }, (_, index) => lockOf(laptop(`laptop-${index}`)));
      const results = await Promise.allSettled(racers.map((lock) => lock.acquire(ctx, on(server))));
      const winners = racers.filter((_, index) => results[index]?.status === 'fulfilled');
      expect(winners).toHaveLength(1);
      for (const result of results) {
        if (result.status === 'rejected') expect(result.reason).toMatchObject({ code: 'cluster-locked' });
      }
      // Releasing a failed attempt must not remove the winner's lease.
      await Promise.all(racers.filter((lock) => !winners.includes(lock)).map((lock) => lock.release(ctx)));
      expect(await winners[0]?.verify(ctx)).not.toBeNull();
      await winners[0]?.release(ctx);
      expect(await left()).toEqual([]);
    }
  });

  it('never has two owners while laptops keep acquiring and releasing it', async () => {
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
          await lock.verify(ctx);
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

  it('is not acquired unless the host confirms it', async () => {
    const silent = { exec: async () => ({ exitCode: 0, stdout: 'none\n', stderr: '' }) };
    const leases = createClusterLocks({
      hosts: { writer: async () => silent as unknown as WriteRunner },
      identity: {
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

  it('is acquired although the directory keeps disappearing', async () => {
    // A fake mkdir on PATH removes the directory again the first four times.
    const tricks = join(base, 'tricks');
    await mkdir(tricks);
    const count = join(base, 'count');
    const script = `#!/bin/sh\n/bin/mkdir "$@"\necho x >>'${count}'\n[ "$(wc -l <'${count}')" -gt 4 ] || rmdir "${'$'}{3}"\n`;
    await writeFile(join(tricks, 'mkdir'), script, { mode: 0o755 });
    vi.stubEnv('PATH', `${tricks}:${process.env.PATH}`);
    const lock = lockOf(laptop('one'));
    await lock.acquire(ctx, on(server));
    vi.unstubAllEnvs();
    expect(await lock.verify(ctx)).not.toBeNull();
    expect((await readFile(count, 'utf8')).length).toBe(10);
  });

  it('is acquired while other processes keep creating and removing the directory', async () => {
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

  it('tells a second laptop the owner, laptop, run, age and fix', async () => {
    await lockOf(laptop('one')).acquire(ctx, on(server));
    const error = await errorOf(lockOf(laptop('two')).acquire(ctx, on(server)));
    expect(error.code).toBe('cluster-locked');
    expect(error.message).toMatch(
      /^Cluster edge is locked by anna "of" one at one \(Apply, run-1\), since 20\S+Z, last renewed \d s ago\.$/,
    );
    expect(error.fix?.at(-1)).toMatchObject({ command: 'unlock', args: ['edge'] });
  });

  it('is not a conflict if its server is unreachable, and checking leaves nothing behind', async () => {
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

  it('survives a short outage of the server', async () => {
    let down = false;
    const lock = lockOf(laptop('one', { down: () => down }));
    await lock.acquire(ctx, on(server));
    down = true;
    await new Promise((resolve) => setTimeout(resolve, 200));
    down = false;
    expect(lock.lost.aborted).toBe(false);
    expect(await lock.verify(ctx)).not.toBeNull();
  });

  it('stops the run when another laptop releases it', async () => {
    const [one, two] = [laptop('one'), laptop('two')];
    const lock = lockOf(one);
    await lock.acquire(ctx, on(server));
    const found = await two.read(ctx, server);
    if (found === null) throw new Error('the server is not locked');
    expect(await two.break(ctx, server, found)).toBe(true);
    await expect.poll(() => lock.lost.aborted).toBe(true);
    expect(lock.lost.reason).toMatchObject({ code: 'lock-lost' });
    const next = lockOf(two);
    await next.acquire(ctx, on(server));
    await lock.release(ctx);
    expect(await next.verify(ctx)).not.toBeNull();
  });

  it('is released by force only if it is still the lease that was read', async () => {
    const one = laptop('one');
    const first = lockOf(one);
    await first.acquire(ctx, on(server));
    const found = await one.read(ctx, server);
    if (found === null) throw new Error('the server is not locked');
    await first.release(ctx);
    expect(await one.break(ctx, server, found)).toBe(false);
    await lockOf(one).acquire(ctx, on(server));
    expect(await one.break(ctx, server, found)).toBe(false);
    expect(await one.read(ctx, server)).not.toBeNull();
  });

  it.each([
    ['is taken over from a dead process on this laptop', 999_999_999, true],
    ['is not taken over from a running process on this laptop', process.ppid, false],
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
      expect(lines.join()).toContain('Taking over the lock.');
    } else expect(await errorOf(taking)).toMatchObject({ code: 'cluster-locked' });
  });

  function createLockThatStays(process: LeaseIdentity['process']): ClusterLock {
    return lockOf(laptop('one', { process }));
  }

  it.each([
    ['nothing', ''],
    ['invalid JSON', 'the disk was full'],
    ['an unknown format', '{\n  "id": "lease-from-future",\n  "form": 2\n}\n'],
  ])('blocks other runs if its file contains %s, and can be released by force', async (_, text) => {
    await mkdir(directory);
    await writeFile(join(directory, 'lease.json'), text);
    const one = laptop('one');
    const error = await errorOf(lockOf(one).acquire(ctx, on(server)));
    expect(error).toMatchObject({ code: 'cluster-locked' });
    expect(error.message).toContain('cannot be read');
    const found = await one.read(ctx, server);
    expect(found?.lease).toBeNull();
    if (found !== null) expect(await one.break(ctx, server, found)).toBe(true);
    expect(await left()).toEqual([]);
  });

  it('warns when it will become stale if it cannot be released', async () => {
    let down = false;
    const lock = lockOf(laptop('one', { down: () => down }));
    await lock.acquire(ctx, on(server));
    down = true;
    const lines: string[] = [];
    const log = { ...ctx.log, warn: (text: string) => void lines.push(text) };
    await lock.release({ ...ctx, log });
    expect(lines).toEqual(['Cannot unlock s1: s1 does not answer. Its lock becomes stale after 90 s.']);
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
      expect(await winners[0]?.verify(ctx)).toBe(`locked on ${some.map(({ name }) => name).join(', ')}`);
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
  ])('never has two owners if one laptop cannot reach %j and the other cannot reach %j', async (...down) => {
    const locks = down.map((names, index) =>
      lockOf(laptop(`laptop-${index}`, { down: (name) => names.some((one) => one === name) })),
    );
    const results = await Promise.allSettled(locks.map((lock) => lock.acquire(ctx, on(...servers))));
    expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
  });

  it('fails without a majority, and leaves nothing behind', async () => {
    const lock = lockOf(laptop('one', { down: (name) => name !== 's1' }));
    const error = await errorOf(lock.acquire(ctx, on(...servers)));
    expect(error).toMatchObject({ code: 'host-unreachable' });
    expect(error.message).toBe(
      'Cannot lock cluster edge: a majority of its servers is required. s2 does not answer.',
    );
    expect(await left()).toEqual([]);
  });

  it('survives the loss of one of three servers, but not two', async () => {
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

  it('is lost when a majority cannot be renewed in time, but not while only one server is unreachable', async () => {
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
    await expect.poll(() => lines.join()).toContain('Cannot renew the lock on s3');
    lateMs = 165_000;
    await expect.poll(() => lock.lost.aborted).toBe(true);
    expect(lock.lost.reason).toMatchObject({
      code: 'lock-lost',
      message: 'This run cannot renew its lock on cluster edge: s1, s3 did not respond in time.',
    });
  });

  it('counts servers that are in the cluster but not in the site file', async () => {
    const request = { ...on(...servers), members: ['s1', 's2', 's3', 's4', 's5'] };
    const down = (name: string) => name === 's3';
    const error = await errorOf(lockOf(laptop('one', { down })).acquire(ctx, request));
    expect(error.message).toBe(
      'Cannot lock cluster edge: a majority of its servers is required. The site file does not list s4, s5.',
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
    expect(await lock.verify(ctx)).toBe('locked on s1, s2, s3');
    await lock.release(ctx);

    await leaveStale('s2');
    await leaveStale('s3');
    const error = await errorOf(lockOf(laptop('one')).acquire(ctx, on(...servers)));
    expect(error).toMatchObject({ code: 'cluster-locked', retryable: false });
    expect(error.fix?.at(-1)).toMatchObject({ command: 'unlock', args: ['edge'] });
    expect((await readdir(base)).toSorted()).toEqual(['s2', 's3']);
  });
});
