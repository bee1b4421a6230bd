// ssh2 is CommonJS, so Node exposes its values only on the default export.
import ssh2, { type AcceptConnection, type RejectConnection, type Session } from 'ssh2';
import { describe, expect, it, onTestFinished } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { createKillers } from '../../../src/main/remote/exec/group-killer.ts';
import { runJob } from '../../../src/main/remote/exec/run-job.ts';
import { dial } from '../../../src/main/remote/ssh/connect.ts';
import { SshConnection } from '../../../src/main/remote/ssh/connection.ts';
import { byPassword, credentialOf, errorOf, hostTarget } from '../../support/remote-harness.ts';
import { generateEd25519 } from '../../support/ssh-keys.ts';

type OnSession = (accept: AcceptConnection<Session>, refuse: RejectConnection) => void;

/** Accepts or refuses each session according to `gives`, and accepts all later ones. */
const granting =
  (grants: boolean[]): OnSession =>
  (accept, refuse) => {
    if (grants.shift() === false) return refuse();
    accept().on('exec', (take) => {
      const channel = take();
      channel.exit(0);
      channel.end();
    });
  };

/** Connects to a server that handles session requests with `onSession`. */
async function connectionTo(onSession: OnSession) {
  const server = new ssh2.Server({ hostKeys: [generateEd25519().private] }, (client) => {
    client.on('error', () => undefined);
    client.on('authentication', (attempt) => attempt.accept());
    client.on('session', onSession);
  });
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  const at = server.address();
  const port = typeof at === 'object' && at !== null ? at.port : 0;
  const target = hostTarget(
    { name: 'server-1', address: '127.0.0.1', port },
    credentialOf({ user: 'eng', auth: byPassword }),
  );
  const socket = await dial(rootContext(), target);
  const client = new ssh2.Client();
  await new Promise<void>((resolve, reject) => {
    client.once('ready', resolve).once('error', reject);
    client.connect({ sock: socket, username: 'eng', password: 'x' });
  });
  const connection = new SshConnection(target, client, socket);
  onTestFinished(async () => {
    await connection.close();
    server.close();
  });
  return connection;
}

/** Opens a session and waits until it closes. */
async function use(connection: SshConnection): Promise<void> {
  const { channel } = await connection.session(rootContext(), 'true');
  channel.resume();
  await new Promise<void>((resolve) => void channel.once('close', resolve));
}

describe('sessions of a connection', () => {
  it('are retried if sshd still counts a session that has ended', async () => {
    const connection = await connectionTo(granting([true, false, false, true]));
    await use(connection);
    await use(connection);
  });

  it('are not retried if sshd has never granted one', async () => {
    const grants = [false, true];
    const connection = await connectionTo(granting(grants));
    expect(await errorOf(use(connection))).toMatchObject({
      code: 'host-unreachable',
      message: expect.stringContaining('refuses to open a session'),
      fix: [expect.stringContaining('MaxSessions')],
    });
    expect(grants).toEqual([true]);
  });
});

describe('a cancelled command', () => {
  it('is abandoned if the kill times out, and does not block the next kill', async () => {
    const started: string[] = [];
    // Simulates a frozen host: every command reports that it started, then never responds.
    const connection = await connectionTo((accept) => {
      accept().on('exec', (take, _refuse, { command }) => {
        const channel = take();
        const marker = /muster-[0-9a-f]+/.exec(command)?.[0] ?? '';
        channel.write(`${marker}!\n`);
        channel.stderr.write(`${marker}!4242\n`);
        started.push(command);
      });
    });
    const killer = createKillers(200)(connection);
    for (const name of ['first', 'second']) {
      const stop = new AbortController();
      const ctx = rootContext({ signal: stop.signal });
      const work = runJob(ctx, { connection, sudoPassword: null, killer }, { argv: [name], root: false });
      await expect.poll(() => started.filter((command) => command.includes(name))).toHaveLength(1);
      stop.abort(new Error('enough'));
      await expect(work).rejects.toThrow('enough');
    }
    expect(started.filter((command) => command.includes('kill -s TERM'))).toHaveLength(2);
  });
});
