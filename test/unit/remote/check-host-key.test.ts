import { createServer, type Socket } from 'node:net';
// ssh2 is CommonJS, so Node exposes its values only on the default export.
import ssh2 from 'ssh2';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { withDeadline } from '../../../src/main/platform/call-context.ts';
import { type OfferedKey, readOfferedKey } from '../../../src/main/remote/ssh/host-keys.ts';
import { endpointOf } from '../../../src/shared/model/host-key.ts';
import {
  byPassword,
  credentialOf,
  errorOf,
  hostTarget,
  remoteHarness,
} from '../../support/remote-harness.ts';
import { generateEd25519 } from '../../support/ssh-keys.ts';

const pairs = [generateEd25519(), ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 })];
const [ed25519, ecdsa] = pairs.map(({ public: text }) => keyOf(text));
const other = keyOf(generateEd25519().public);
let logins = 0;
const server = new ssh2.Server({ hostKeys: pairs.map(({ private: text }) => text) }, (client) => {
  client.on('error', () => undefined);
  client.on('authentication', (attempt) => {
    logins += 1;
    attempt.reject();
  });
});

beforeAll(() => new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve)));
afterAll(() => new Promise<void>((resolve) => void server.close(() => resolve())));

function keyOf(publicKey: string): OfferedKey {
  return readOfferedKey(Buffer.from(publicKey.split(' ')[1] ?? '', 'base64'));
}

/** Checks the server's key with these keys pinned. */
async function check(...pinned: readonly (OfferedKey | undefined)[]) {
  const at = server.address();
  const port = typeof at === 'object' && at !== null ? at.port : 0;
  const target = hostTarget(
    { name: 'server-1', address: '127.0.0.1', port },
    credentialOf({ user: 'eng', auth: byPassword }),
  );
  const harness = remoteHarness();
  for (const key of pinned)
    if (key !== undefined)
      harness.hostKeys.pin({ endpoint: endpointOf(target), ...key, firstSeenAt: '', confirmedAt: '' });
  const { verdict, offered } = await harness.hosts.checkKey(harness.ctx, target);
  expect(harness.asked).toEqual([]);
  expect(harness.hostKeys.keys).toHaveLength(pinned.length);
  return { verdict, offered };
}

/**
 * Starts a server that is not sshd, on all addresses.
 * @returns its port.
 */
async function listen(onSocket: (socket: Socket) => void): Promise<number> {
  const listening = createServer(onSocket);
  await new Promise<void>((resolve) => void listening.listen(0, '0.0.0.0', resolve));
  onTestFinished(() => void listening.close());
  const at = listening.address();
  return typeof at === 'object' && at !== null ? at.port : 0;
}

/** @param timeoutMs pass a short one for a server that will not respond. */
function failing(
  { hosts, ctx }: ReturnType<typeof remoteHarness>,
  port: number,
  { address = '127.0.0.1', timeoutMs = 60_000 } = {},
) {
  const target = hostTarget(
    { name: 'server-1', address, port },
    credentialOf({ user: 'eng', auth: byPassword }),
  );
  return errorOf(
    withDeadline(ctx, { ms: timeoutMs, what: 'The key check' }, (limited) => hosts.checkKey(limited, target)),
  );
}

/** A site file can pin only a fingerprint. */
const fingerprintOnly = (key: OfferedKey | undefined): OfferedKey => ({
  algorithm: '',
  key: '',
  fingerprint: key?.fingerprint ?? '',
});

describe('checking a host key', () => {
  it('fails while Muster is shutting down', async () => {
    const target = hostTarget(
      { name: 'server-1', address: '127.0.0.1', port: 1 },
      credentialOf({ user: 'eng', auth: byPassword }),
    );
    const harness = remoteHarness();
    await harness.hosts.close();
    await expect(harness.hosts.checkKey(harness.ctx, target)).rejects.toThrow('after the pool was closed');
  });

  it('returns an unknown key without trying to log in', async () => {
    expect(await check()).toEqual({ verdict: 'unknown', offered: ed25519 });
    expect(logins).toBe(0);
  });

  it('recognizes a pinned key of any type', async () => {
    expect(await check(ed25519)).toEqual({ verdict: 'known', offered: ed25519 });
    expect(await check(ecdsa)).toEqual({ verdict: 'known', offered: ecdsa });
  });

  it('reports a changed key', async () => {
    expect(await check(other)).toEqual({ verdict: 'changed', offered: ed25519 });
  });

  it('tries the next key type if only a fingerprint is pinned', async () => {
    expect(await check(fingerprintOnly(ecdsa))).toEqual({ verdict: 'known', offered: ecdsa });
    expect(await check(fingerprintOnly(other))).toEqual({ verdict: 'changed', offered: ed25519 });
  });

  it('fails if the service on the port is not sshd', async () => {
    const port = await listen((socket) => void socket.resume().end('220 mail\r\n'));
    expect(await failing(remoteHarness(), port)).toMatchObject({ code: 'host-unreachable' });
  });

  it('handles a host that disconnects while all slots are in use', async () => {
    const silent = await listen((socket) => socket.on('error', () => socket.destroy()));
    const resetting = await listen((socket) => setTimeout(() => socket.resetAndDestroy(), 50));
    const harness = remoteHarness();
    // One host per slot: every address in 127.0.0.0/8 counts as a separate host.
    const blockers = Array.from({ length: 8 }, (_, index) =>
      failing(harness, silent, { address: `127.0.0.${index + 1}`, timeoutMs: 500 }),
    );
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(await failing(harness, resetting)).toMatchObject({
      code: 'host-unreachable',
      message: `server-1 (127.0.0.1:${resetting}) closed the connection before the SSH handshake.`,
    });
    for (const error of await Promise.all(blockers)) expect(error.message).toContain('timed out');
  });
});
