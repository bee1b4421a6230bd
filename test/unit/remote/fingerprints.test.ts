import { generateKeyPairSync } from 'node:crypto';
// ssh2 is CommonJS, so Node exposes its values only on the default export.
import ssh2, { type Server } from 'ssh2';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { readOfferedKey } from '../../../src/main/remote/ssh/host-keys.ts';
import { endpointOf } from '../../../src/shared/model/host-key.ts';
import { maskFingerprint } from '../../../src/shared/rules/hosts/fingerprint.ts';
import {
  byPassword,
  credentialOf,
  errorOf,
  hostTarget,
  type RemoteHarness,
  remoteHarness,
} from '../../support/remote-harness.ts';

/** A private host key with its public key and fingerprint. */
function hostKey(exported: string | Buffer) {
  const pem = exported.toString();
  const parsed = ssh2.utils.parseKey(pem);
  if (parsed instanceof Error) throw parsed;
  return { pem, ...readOfferedKey(parsed.getPublicSSH()) };
}

const rsa = hostKey(
  generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' }),
);
const ecdsa = hostKey(
  generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'sec1', format: 'pem' }),
);
const unrelated = `SHA256:${'A'.repeat(43)}`;

let server: Server;
let logins = 0;
beforeAll(async () => {
  // The server presents its ECDSA key first, because the client prefers it.
  server = new ssh2.Server({ hostKeys: [ecdsa.pem, rsa.pem] }, (client) => {
    client.on('error', () => client.end());
    client.on('authentication', (attempt) => {
      if (attempt.method !== 'password') return attempt.reject(['password']);
      logins += 1;
      return attempt.accept();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => server.close());

describe('a host with several keys and only a pinned fingerprint', () => {
  let harness: RemoteHarness;
  beforeEach(() => {
    logins = 0;
    harness = remoteHarness({ secrets: { 'credential-password/cred': 'secret' } });
    return () => harness.hosts.close();
  });
  const login = (...pins: readonly { readonly fingerprint: string; readonly key?: string }[]) => {
    const { port } = server.address() as { port: number }; // It listens on TCP.
    const target = hostTarget(
      { name: 'server-1', address: '127.0.0.1', port },
      credentialOf({ user: 'eng', auth: byPassword }),
    );
    for (const { fingerprint, key = '' } of pins) {
      harness.hostKeys.pin({
        endpoint: endpointOf(target),
        algorithm: '',
        key,
        fingerprint,
        firstSeenAt: '',
        confirmedAt: '',
      });
    }
    return harness.hosts.reader(harness.ctx, target);
  };

  it.each([
    ['presented first', ecdsa],
    ['presented second', rsa],
  ])('logs in if the fingerprint matches the key %s', async (_which, { fingerprint, key, algorithm }) => {
    await login({ fingerprint });
    expect(harness.hostKeys.keys).toMatchObject([{ fingerprint, key, algorithm }]);
    expect(harness.asked).toEqual([]);
    expect(logins).toBe(1);
  });

  it('reports a changed key and sends no credentials if no key matches', async () => {
    const error = await errorOf(login({ fingerprint: unrelated }));
    expect(error).toMatchObject({
      code: 'host-key-changed',
      message: expect.stringContaining(`expected ${unrelated}, got ${maskFingerprint(ecdsa.fingerprint)}.`),
      retryable: false,
    });
    expect(logins).toBe(0);
    expect(harness.hostKeys.keys).toMatchObject([{ fingerprint: unrelated, key: '' }]);
  });

  it('never reveals the full offered fingerprint in the error', async () => {
    const { message, fix, detail } = await errorOf(login({ fingerprint: unrelated, key: 'AAAA' }));
    const text = JSON.stringify([message, fix, detail]);
    expect(text).toContain('The host key of server-1');
    for (const { fingerprint } of [ecdsa, rsa]) expect(text).not.toContain(fingerprint);
  });

  it('does not try other key types if the full key is pinned', async () => {
    const error = await errorOf(login({ fingerprint: unrelated, key: 'AAAA' }));
    expect(error).toMatchObject({ code: 'host-key-changed' });
    expect(logins).toBe(0);
  });
});
