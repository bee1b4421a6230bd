import { createServer, type Server, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { readBanner } from '../../../src/main/remote/ssh/read-banner.ts';

const servers: Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await new Promise((resolve) => server.close(resolve));
});

/** Starts a server that calls `greet` for each connection. `received` collects what clients send. */
async function startServer(greet: (socket: Socket) => void) {
  const received: Buffer[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (chunk) => received.push(chunk));
    greet(socket);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const at = server.address();
  if (at === null || typeof at === 'string') throw new Error('no port');
  return { endpoint: { address: '127.0.0.1', port: at.port }, received };
}

/** Longer than the test timeout, so that no test passes because of a time limit. */
const timeouts = { connectMs: 600_000, bannerMs: 600_000 };

const read = (endpoint: { address: string; port: number }, signal?: AbortSignal) =>
  readBanner(rootContext(signal === undefined ? {} : { signal }), endpoint, timeouts);

describe('readBanner', () => {
  it('reads the banner without sending anything', async () => {
    const { endpoint, received } = await startServer((socket) =>
      socket.end('SSH-2.0-OpenSSH_9.2p1 Debian-2\r\n'),
    );
    expect(await read(endpoint)).toBe('SSH-2.0-OpenSSH_9.2p1 Debian-2');
    expect(received).toEqual([]);
  });

  it('reads a banner that arrives in chunks after other lines', async () => {
    const { endpoint } = await startServer((socket) => {
      socket.write('Be good.\nSSH-2.0-dr');
      setImmediate(() => socket.write('opbear\n'));
    });
    expect(await read(endpoint)).toBe('SSH-2.0-dropbear');
  });

  it.each([
    ['another protocol', (socket: Socket) => void socket.end('220 mail\r\n')],
    ['nothing', (socket: Socket) => void socket.end()],
    ['too much', (socket: Socket) => void socket.write('x'.repeat(5000))],
    ['half a line', (socket: Socket) => void socket.end('SSH-2.0-half')],
  ])('returns null if the server sends %s', async (_what, greet) => {
    const { endpoint } = await startServer(greet);
    expect(await read(endpoint)).toBeNull();
  });

  it('truncates a long banner', async () => {
    const { endpoint } = await startServer((socket) => socket.end(`SSH-2.0-${'y'.repeat(1000)}\n`));
    expect(await read(endpoint)).toHaveLength(255);
  });

  it('returns null if nothing is listening', async () => {
    const { endpoint } = await startServer(() => undefined);
    await new Promise((resolve) => servers.pop()?.close(resolve));
    expect(await read(endpoint)).toBeNull();
  });

  it('returns null after the timeout', async () => {
    const { endpoint } = await startServer(() => undefined);
    expect(await readBanner(rootContext(), endpoint, { ...timeouts, bannerMs: 1 })).toBeNull();
  });

  it('returns null when aborted', async () => {
    const stop = new AbortController();
    const { endpoint } = await startServer(() => stop.abort());
    expect(await read(endpoint, stop.signal)).toBeNull();
    expect(await read(endpoint, stop.signal)).toBeNull();
  });
});
