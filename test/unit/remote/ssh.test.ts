import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { withDeadline } from '../../../src/main/platform/call-context.ts';
import { parsePrivateKey } from '../../../src/main/remote/ssh/auth.ts';
import { compareKey, offeredAlgorithms, readOfferedKey } from '../../../src/main/remote/ssh/host-keys.ts';
import { Semaphore } from '../../../src/main/remote/ssh/semaphore.ts';
import { endpointOf } from '../../../src/shared/model/host-key.ts';
import {
  byAgent,
  byKey,
  byPassword,
  credentialOf,
  errorOf,
  hostTarget,
  remoteHarness,
} from '../../support/remote-harness.ts';
import { thrownBy } from '../../support/thrown.ts';

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'muster-keys-'));
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

let keys = 0;
/** Generates a key file with ssh-keygen. */
function keyFile(type: readonly string[], passphrase = ''): string {
  keys += 1;
  const path = join(dir, `key-${keys}`);
  execFileSync('ssh-keygen', ['-q', ...type, '-N', passphrase, '-C', 'test', '-f', path]);
  return path;
}

const target = hostTarget(
  { name: 'server-1', address: '10.0.0.5', port: 22 },
  credentialOf({ user: 'eng', auth: byKey }),
);

describe('private keys', () => {
  it.each([
    ['OpenSSH ed25519', ['-t', 'ed25519'], 'ssh-ed25519'],
    ['OpenSSH ecdsa', ['-t', 'ecdsa'], 'ecdsa-sha2-nistp256'],
    ['OpenSSH rsa', ['-t', 'rsa', '-b', '2048'], 'ssh-rsa'],
    ['PEM rsa', ['-t', 'rsa', '-b', '2048', '-m', 'PEM'], 'ssh-rsa'],
    ['PEM ecdsa', ['-t', 'ecdsa', '-m', 'PEM'], 'ecdsa-sha2-nistp256'],
    ['PKCS#8 rsa', ['-t', 'rsa', '-b', '2048', '-m', 'PKCS8'], 'ssh-rsa'],
    ['PKCS#8 ecdsa', ['-t', 'ecdsa', '-m', 'PKCS8'], 'ecdsa-sha2-nistp256'],
  ])('parses %s, plain and encrypted', (_name, type, algorithm) => {
    expect(parsePrivateKey(target, readFileSync(keyFile(type), 'utf8'), undefined).type).toBe(algorithm);
    const encrypted = readFileSync(keyFile(type, 'open sesame'), 'utf8');
    expect(parsePrivateKey(target, encrypted, 'open sesame').type).toBe(algorithm);
    expect(thrownBy(() => parsePrivateKey(target, encrypted, undefined))).toMatchObject({
      code: 'host-login',
      message: expect.stringContaining('is encrypted and no passphrase was provided'),
    });
    expect(thrownBy(() => parsePrivateKey(target, encrypted, 'wrong'))).toMatchObject({
      code: 'host-login',
      message: expect.stringContaining('wrong passphrase for the private key'),
    });
  });

  it('reports a wrong passphrase for any error in an encrypted PKCS#8 file', () => {
    const garbled = '-----BEGIN ENCRYPTED PRIVATE KEY-----\nMAAwAA==\n-----END ENCRYPTED PRIVATE KEY-----\n';
    expect(thrownBy(() => parsePrivateKey(target, garbled, 'wrong'))).toMatchObject({
      message: expect.stringContaining('wrong passphrase for the private key'),
    });
  });

  it('rejects public keys and other text', () => {
    const publicKey = readFileSync(`${keyFile(['-t', 'ed25519'])}.pub`, 'utf8');
    for (const text of [
      '',
      'hello',
      publicKey,
      '-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n',
    ]) {
      expect(thrownBy(() => parsePrivateKey(target, text, undefined))).toMatchObject({ code: 'host-login' });
    }
  });
});

describe('host keys', () => {
  it('reads algorithm and fingerprint as ssh-keygen does', () => {
    const path = `${keyFile(['-t', 'ed25519'])}.pub`;
    const [algorithm, key = ''] = readFileSync(path, 'utf8').split(' ');
    const [, fingerprint] = execFileSync('ssh-keygen', ['-lf', path], { encoding: 'utf8' }).split(' ');
    expect(readOfferedKey(Buffer.from(key, 'base64'))).toEqual({ algorithm, key, fingerprint });
  });

  it('treats any key except the pinned ones as changed', () => {
    const offered = { algorithm: 'ssh-ed25519', key: 'k', fingerprint: 'SHA256:a' };
    const pin = { endpoint: 'e', ...offered, firstSeenAt: '', confirmedAt: '' };
    expect(compareKey([], offered)).toBe('unknown');
    expect(compareKey([{ ...pin, key: '' }], offered)).toBe('known');
    expect(compareKey([{ ...pin, fingerprint: 'SHA256:b' }], offered)).toBe('changed');
    expect(compareKey([{ ...pin, fingerprint: 'SHA256:b' }, pin], offered)).toBe('known');
  });

  it('requests the pinned key type first, and never SHA-1', () => {
    const { serverHostKey } = offeredAlgorithms(['ssh-rsa']);
    expect(serverHostKey).toEqual(expect.arrayContaining(['ssh-ed25519']));
    expect(Array.isArray(serverHostKey) && serverHostKey.slice(0, 2)).toEqual([
      'rsa-sha2-512',
      'rsa-sha2-256',
    ]);
    expect(serverHostKey).not.toContain('ssh-rsa');
  });

  it('includes jump hosts in the pinned endpoint', () => {
    const jump = { address: '10.0.0.5', port: 22, jump: null };
    expect(endpointOf({ address: 'fd00::5', port: 2222, jump })).toBe('[fd00::5]:2222 via 10.0.0.5:22');
  });
});

describe('Semaphore', () => {
  const { signal } = new AbortController();

  it('admits waiters in order, up to its size', async () => {
    const semaphore = new Semaphore(1);
    const order: number[] = [];
    const release = await semaphore.acquire(signal);
    const waiting = [1, 2].map(async (number) => {
      const go = await semaphore.acquire(signal);
      order.push(number);
      go();
    });
    expect(order).toEqual([]);
    release();
    release();
    await Promise.all(waiting);
    expect(order).toEqual([1, 2]);
    expect(semaphore.inUse).toBe(0);
  });

  it('drops aborted waiters, and can shrink', async () => {
    const semaphore = new Semaphore(2);
    const stop = new AbortController();
    const [first, second] = [await semaphore.acquire(signal), await semaphore.acquire(signal)];
    const given = semaphore.acquire(stop.signal);
    stop.abort(new Error('enough'));
    await expect(given).rejects.toThrow('enough');
    semaphore.shrink(1);
    const late = semaphore.acquire(signal);
    first();
    expect(semaphore.inUse).toBe(1);
    second();
    await late;
    expect(semaphore.inUse).toBe(1);
  });
});

describe('a connection that fails before the login', () => {
  const harness = remoteHarness({ secrets: { 'credential-password/cred': 'secret' } });
  const servers: Server[] = [];
  afterAll(async () => {
    await harness.hosts.close();
    for (const server of servers) server.close();
  });
  const listen = async (onSocket: (socket: import('node:net').Socket) => void) => {
    const server = createServer(onSocket);
    servers.push(server);
    await new Promise<void>((resolve) => server.listen(0, '0.0.0.0', resolve));
    const address = server.address();
    if (address === null || typeof address === 'string') throw new Error('no port');
    return address.port;
  };
  /** @param timeoutMs pass a short one for a server that will not respond. */
  const login = (port: number, { address = '127.0.0.1', timeoutMs = 60_000 } = {}) =>
    errorOf(
      withDeadline(harness.ctx, { ms: timeoutMs, what: 'Connect' }, (ctx) =>
        harness.hosts.reader(
          ctx,
          hostTarget({ name: 'server-1', address, port }, credentialOf({ user: 'eng', auth: byPassword })),
        ),
      ),
    );

  it('is refused if nothing is listening', async () => {
    const port = await listen(() => undefined);
    servers.at(-1)?.close();
    expect(await login(port)).toMatchObject({
      code: 'host-unreachable',
      message: `server-1 (127.0.0.1:${port}) refused the connection: nothing is listening on that port.`,
      retryable: true,
    });
  });

  it('names the host when the deadline expires', async () => {
    const port = await listen((socket) => socket.on('error', () => socket.destroy()));
    expect(await login(port, { timeoutMs: 500 })).toMatchObject({
      code: 'host-unreachable',
      message: `server-1 (127.0.0.1:${port}) timed out while starting the SSH handshake.`,
      retryable: true,
    });
  });

  it('is reported as unreachable if the service is not sshd', async () => {
    const hangUp = await listen((socket) => socket.end());
    expect(await login(hangUp)).toMatchObject({
      code: 'host-unreachable',
      message: expect.stringContaining('closed the connection before the SSH handshake'),
    });
    const web = await listen((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
    expect(await login(web)).toMatchObject({ code: 'host-unreachable' });
  });

  it('handles a host that disconnects while all handshake slots are in use', async () => {
    const silent = await listen((socket) => socket.on('error', () => socket.destroy()));
    const resetting = await listen((socket) => setTimeout(() => socket.resetAndDestroy(), 50));
    // One host per slot: every address in 127.0.0.0/8 counts as a separate host.
    const blockers = Array.from({ length: 8 }, (_, index) =>
      login(silent, { address: `127.0.0.${index + 1}`, timeoutMs: 500 }),
    );
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(await login(resetting)).toMatchObject({
      code: 'host-unreachable',
      message: `server-1 (127.0.0.1:${resetting}) closed the connection before the SSH handshake.`,
    });
    for (const error of await Promise.all(blockers)) expect(error.message).toContain('timed out');
  });

  it("does not make a terminal wait behind a run's handshakes", async () => {
    const started = new Set<string>();
    const port = await listen((socket) => {
      socket.on('error', () => socket.destroy());
      // A client sends its version as soon as it has a slot.
      socket.once('data', () => started.add(socket.localAddress ?? ''));
    });
    const stop = new AbortController();
    const ctx = { ...harness.ctx, signal: stop.signal };
    const targetAt = (last: number) =>
      hostTarget(
        { name: `host-${last}`, address: `127.0.1.${last}`, port },
        credentialOf({ user: 'eng', auth: byPassword }),
      );
    const runs = Array.from({ length: 20 }, (_, index) => harness.hosts.reader(ctx, targetAt(index + 1)));
    const ended = Promise.allSettled(runs);
    const until = async (condition: () => boolean) => {
      while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5));
    };
    await until(() => started.size === 8);
    const shell = harness.hosts.shell(ctx, targetAt(100), { columns: 80, rows: 24 });
    await until(() => started.has('127.0.1.100'));
    expect(started.size).toBe(9);
    stop.abort(new Error('seen enough'));
    await expect(shell).rejects.toThrow('seen enough');
    await ended;
  });

  it('passes on a cancellation unchanged', async () => {
    const port = await listen((socket) => socket.on('error', () => socket.destroy()));
    const stop = new AbortController();
    const why = new Error('no more');
    setTimeout(() => stop.abort(why), 50);
    const host = hostTarget(
      { name: 'server-1', address: '127.0.0.1', port },
      credentialOf({ user: 'eng', auth: byPassword }),
    );
    await expect(harness.hosts.reader({ ...harness.ctx, signal: stop.signal }, host)).rejects.toBe(why);
  });

  it('reports a missing ssh-agent', async () => {
    const host = hostTarget(
      { name: 'server-1', address: '127.0.0.1', port: 1 },
      credentialOf({ user: 'eng', auth: byAgent }),
    );
    expect(await errorOf(harness.hosts.reader(harness.ctx, host))).toMatchObject({
      code: 'host-login',
      message: expect.stringContaining('SSH_AUTH_SOCK is not set'),
    });
  });
});
