import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import ssh2 from 'ssh2';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { catCommand } from '../../../src/main/ports/commands.ts';
import {
  byPassword,
  credentialOf,
  errorOf,
  hostTarget,
  type RemoteHarness,
  remoteHarness,
} from '../../support/remote-harness.ts';

let server: ssh2.Server;
let harness: RemoteHarness;
let isAccepted: boolean;
let attempts: { logins: number; sudo: number };

beforeEach(async () => {
  isAccepted = false;
  attempts = { logins: 0, sudo: 0 };
  harness = remoteHarness({ secrets: { 'credential-password/cred': 'one', 'credential-sudo/cred': 'two' } });
  server = new ssh2.Server(
    { hostKeys: [ssh2.utils.generateKeyPairSync('ecdsa', { bits: 256 }).private] },
    (client) => {
      client.on('error', () => undefined);
      client.on('authentication', (auth) => {
        if (auth.method === 'password') attempts.logins += 1;
        if (auth.method === 'password' && isAccepted) auth.accept();
        else auth.reject(['password']);
      });
      client.on('session', (open) =>
        open().on('exec', (accept) => {
          attempts.sudo += 1;
          const channel = accept();
          channel.stderr.write('sudo: 1 incorrect password attempt\n');
          channel.exit(1);
          channel.end();
        }),
      );
    },
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
});
afterEach(async () => {
  await harness.hosts.close();
  server.close();
});

const credential = credentialOf({ user: 'eng', auth: byPassword, sudo: true });
const target = (address = '127.0.0.1') =>
  hostTarget({ name: 's1', address, port: (server.address() as AddressInfo).port }, credential);
const background = () => ({ ...harness.ctx, isBackground: true });

it('does not repeat a rejected password in the background, on any host, until the user has logged in', async () => {
  const { hosts, ctx } = harness;
  await errorOf(hosts.reader(ctx, target()));
  for (const address of ['127.0.0.1', 'localhost'])
    expect((await errorOf(hosts.reader(background(), target(address)))).message).toContain(
      'does not try this login again',
    );
  expect(attempts.logins).toBe(1);
  isAccepted = true;
  await hosts.reader(ctx, target());
  await hosts.reader(background(), target('localhost'));
  expect(attempts.logins).toBe(3);
});

it('does not repeat a rejected sudo password in the background', async () => {
  isAccepted = true;
  const runner = await harness.hosts.reader(background(), target());
  for (let round = 0; round < 3; round += 1)
    expect((await errorOf(runner.read(background(), catCommand('/dev/null')))).code).toBe('sudo');
  expect(attempts.sudo).toBe(1);
});
