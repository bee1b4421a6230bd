import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { WebSocket, WebSocketServer } from 'ws';
import { expect, test } from './served-app.ts';

/** Another user of this machine: listens on loopback, and receives what the browser and its pages send there. */
async function listenAsOtherUser(host = '127.0.0.1:0') {
  const headers: IncomingHttpHeaders[] = [];
  const messages: string[] = [];
  const server = createServer((request, response) => {
    headers.push(request.headers);
    response.writeHead(request.url === '/' ? 200 : 204, { 'Content-Type': 'text/html' }).end('hello');
  });
  const sockets = new WebSocketServer({ server });
  sockets.on('connection', (socket) => {
    socket.on('message', (data: Buffer) => {
      messages.push(data.toString());
      const value = 'x'.repeat(43);
      socket.send(JSON.stringify({ nonce: value, proof: value }));
    });
  });
  const { hostname, port: requestedPort } = new URL(`http://${host}`);
  server.listen(Number(requestedPort), hostname);
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    headers,
    messages,
    close: () => {
      for (const socket of sockets.clients) socket.terminate();
      server.close();
      server.closeAllConnections();
    },
  };
}

/** In a page: the key that opens Muster. */
const readKey = () => localStorage.getItem('muster.session');

test('a server on another port gets nothing that opens Muster', async ({ page, served }) => {
  await page.goto(served.server.url);
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  const other = await listenAsOtherUser();
  const lured = await page.context().newPage();
  await lured.goto(`http://127.0.0.1:${other.port}/`);
  expect(await lured.evaluate(readKey)).toBeNull();

  const own = served.server.host;
  const { cookie = '' } = other.headers[0] ?? {};
  const socket = new WebSocket(`ws://${own}/wire`, { headers: { Cookie: cookie, Origin: `http://${own}` } });
  const answers: string[] = [];
  socket.on('message', (data: Buffer) => answers.push(data.toString()));
  socket.on('open', () => socket.send('{"type":"call","id":1,"name":"app.about","input":{}}'));
  socket.on('error', () => undefined);
  await Promise.race([once(socket, 'close'), once(socket, 'message')]);
  expect(answers).toEqual([]);
  other.close();
  await lured.close();
});

test('a page does not speak to another server that takes the port after Muster has ended', async ({
  page,
  served,
}) => {
  await page.goto(served.server.url);
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  const sessionKey = await page.evaluate(readKey);
  expect(sessionKey).toHaveLength(43);
  await served.server.close();
  const other = await listenAsOtherUser(served.server.host);
  await expect(page.getByText('This link works only once')).toBeVisible();
  expect(other.messages.map((message) => Object.keys(JSON.parse(message)))).toEqual([['key', 'nonce']]);
  expect(other.messages.join()).not.toContain(sessionKey);
  other.close();
});

test('a reload and a second tab need no new address', async ({ page, served }) => {
  await page.goto(served.server.url);
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  await page.reload();
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  const second = await page.context().newPage();
  await second.goto(`http://${served.server.host}/`);
  await expect(second.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  await second.close();
});
