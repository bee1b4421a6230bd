import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { createWebServer, type WebServer } from '../../../src/main/serve/web-server.ts';
import { REFUSED_CODE } from '../../../src/shared/contract/handshake.ts';
import { MISUNDERSTOOD_CODE } from '../../../src/shared/contract/wire.ts';
import { authenticate, linkKeyOf, openPage } from '../../support/app/authenticate.ts';
import { scriptedApp } from '../../support/app/scripted-app.ts';

let directory: string;
let server: WebServer;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'muster-serve-'));
  await mkdir(join(directory, 'renderer/assets'), { recursive: true });
  await writeFile(join(directory, 'renderer/index.html'), '<!doctype html><title>Muster</title>');
  await writeFile(join(directory, 'renderer/assets/index-1.js'), 'export {};');
  await writeFile(join(directory, 'secret.html'), 'not for you');
  server = await createWebServer({
    handlers: scriptedApp({ pace: 1 }).handlers,
    rendererDirectory: join(directory, 'renderer'),
    port: 0,
  });
});

afterEach(async () => {
  await server.close();
  await rm(directory, { recursive: true });
});

const origin = () => `http://${server.host}`;
const port = () => new URL(server.url).port;
const linkKey = () => linkKeyOf(server.url);

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: string;
}

/** Sends the path and the Host header unchanged, which fetch does not allow. */
function ask(
  path: string,
  options: { method?: string; headers?: Record<string, string> } = {},
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const call = request({
      host: new URL(server.url).hostname,
      port: port(),
      path,
      method: options.method ?? 'GET',
      headers: options.headers ?? {},
    });
    call.on('error', reject);
    call.on('response', (response) => {
      let body = '';
      response.on('data', (chunk) => {
        body += String(chunk);
      });
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body }),
      );
    });
    call.end();
  });
}

/** The result of an attempt to open the wire. */
function connect(headers: Record<string, string>): Promise<'open' | number> {
  return new Promise((resolve) => {
    const socket = new WebSocket(`ws://${server.host}/wire`, { headers });
    socket.on('open', () => {
      socket.close();
      resolve('open');
    });
    socket.on('unexpected-response', (call, response) => {
      call.destroy();
      resolve(response.statusCode ?? 0);
    });
    socket.on('error', () => undefined);
  });
}

describe('the web server', () => {
  it('listens on loopback only', () => {
    expect(server.url).toMatch(/^http:\/\/127\.\d+\.\d+\.\d+:\d+\/#token=[\w-]{43}$/);
  });

  it('serves the page with a strict content security policy and without CORS', async () => {
    const { status, headers, body } = await ask('/');
    expect(status).toBe(200);
    expect(body).toContain('Muster');
    const policy = String(headers['content-security-policy']);
    expect(policy).toContain("default-src 'none'");
    expect(policy).not.toMatch(/unsafe|\*|https?:/);
    expect(headers['access-control-allow-origin']).toBeUndefined();
    expect(headers['x-frame-options']).toBe('DENY');
    expect(headers['cache-control']).toBe('no-store');
    expect((await ask('/assets/index-1.js')).headers['cache-control']).toContain('immutable');
  });

  it.each([
    '/../secret.html',
    '/assets/../../secret.html',
    '/%2e%2e/secret.html',
    '/nothing',
    '//secret.html',
  ])('serves no file for %s', async (path) => {
    expect((await ask(path)).status).toBe(404);
  });

  it.each([
    'evil.example',
    'evil.example:80',
    '10.0.0.5',
    'localhost',
    'localhost:80',
    '127.0.0.1.evil.example',
  ])('refuses Host %s, to prevent DNS rebinding', async (host) => {
    expect((await ask('/', { headers: { Host: host } })).status).toBe(403);
  });

  it('opens the WebSocket only for its own page', async () => {
    expect(await connect({ Origin: origin() })).toBe('open');
    expect(await connect({})).toBe(403);
    for (const Origin of ['http://evil.example', 'http://127.0.0.1:1', `http://localhost:${port()}`, 'null'])
      expect(await connect({ Origin }), Origin).toBe(403);
    expect(await connect({ Origin: origin(), Host: `evil.example:${port()}` })).toBe(403);
    expect(await connect({ Origin: origin(), Host: `localhost:${port()}` })).toBe(403);
  });

  it('accepts the link key once, and the session key after that', async () => {
    const { socket, sessionKey } = await openPage(server.host, 'link', linkKey());
    expect(await authenticate(server.host, 'link', linkKey())).toBe(REFUSED_CODE);
    expect(await authenticate(server.host, 'session', linkKey())).toBe(REFUSED_CODE);
    expect(await authenticate(server.host, 'session', sessionKey)).toMatchObject({ sessionKey });
    socket.terminate();
  });

  it('admits only one of two pages that open the link at the same time', async () => {
    const both = await Promise.all([1, 2].map(() => authenticate(server.host, 'link', linkKey())));
    expect(both.filter((page) => page === REFUSED_CODE)).toHaveLength(1);
  });

  it('redirects /open to the link only within a minute', async () => {
    await server.close();
    const { handlers } = scriptedApp({ pace: 1 });
    server = await createWebServer({
      handlers,
      rendererDirectory: join(directory, 'renderer'),
      port: 0,
      redirectsOnce: true,
    });
    vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 61_000);
    expect((await ask('/open')).status).toBe(404);
    vi.restoreAllMocks();
    expect((await ask('/open')).headers.location).toBe(server.url);
  });

  it('refuses a link that was not opened within ten minutes', async () => {
    vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 10 * 60_000 + 1000);
    expect(await authenticate(server.host, 'link', linkKey())).toBe(REFUSED_CODE);
    vi.restoreAllMocks();
  });

  it.each([
    ['no JSON', '{'],
    ['a call', '{"type":"call","id":1,"name":"app.about","input":{}}'],
    ['a short nonce', '{"key":"link","nonce":"x"}'],
    ['another key', `{"key":"cookie","nonce":"${'x'.repeat(43)}"}`],
  ])('refuses %s instead of a handshake', async (_what, message) => {
    const socket = new WebSocket(`ws://${server.host}/wire`, { headers: { Origin: origin() } });
    const answers: unknown[] = [];
    socket.on('message', (data) => answers.push(data));
    socket.once('open', () => socket.send(message));
    const [code] = await once(socket, 'close');
    expect(code).toBe(REFUSED_CODE);
    expect(answers).toEqual([]);
  });

  // Another user can read the link in the arguments of a browser that is starting, and open it first.
  it.skipIf(process.getuid?.() !== 0)('refuses another user of this machine', async () => {
    const nobodyUid = 65_534;
    const status = (uid: number) => {
      const script = `require('node:http').get(${JSON.stringify(origin())}, { family: 4 }, (r) => console.log(r.statusCode)).on('error', (e) => console.log(e.code));`;
      return promisify(execFile)(process.execPath, ['-e', script], { uid, cwd: '/' });
    };
    expect((await status(nobodyUid)).stdout).toBe('403\n');
    expect((await status(0)).stdout).toBe('200\n');
  });

  it('answers a call, and closes the connection on invalid JSON', async () => {
    const { socket } = await openPage(server.host, 'link', linkKey());
    const answered = new Promise<string>((resolve) =>
      socket.once('message', (data: Buffer) => resolve(data.toString('utf8'))),
    );
    socket.send(JSON.stringify({ type: 'call', id: 1, name: 'app.about', input: {} }));
    expect(JSON.parse(await answered)).toMatchObject({ type: 'result', id: 1, output: { user: 'mika' } });
    const closed = new Promise<number>((resolve) => socket.once('close', resolve));
    socket.send('{');
    expect(await closed).toBe(MISUNDERSTOOD_CODE);
  });

  it('uses a new address at each start, so that no other user can have cached a script there', async () => {
    const handlers = scriptedApp({ pace: 1 }).handlers;
    const again = await createWebServer({
      handlers,
      rendererDirectory: join(directory, 'renderer'),
      port: Number(port()),
    });
    expect(new URL(again.url).hostname).not.toBe(new URL(server.url).hostname);
    await again.close();
  });

  it('reports a port that is in use, and an app that is not built', async () => {
    const handlers = scriptedApp({ pace: 1 }).handlers;
    const rendererDirectory = join(directory, 'renderer');
    const other = createServer().listen(0, '0.0.0.0');
    await once(other, 'listening');
    const taken = (other.address() as AddressInfo).port;
    await expect(createWebServer({ handlers, rendererDirectory, port: taken })).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining(`:${taken}: the port is in use`),
    });
    other.close();
    await expect(
      createWebServer({ handlers, rendererDirectory: join(directory, 'none'), port: 0 }),
    ).rejects.toMatchObject({
      code: 'unsupported',
      fix: [expect.stringContaining('npm run build')],
    });
  });
});
