import type { IncomingMessage, Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { REFUSED_CODE } from '../../shared/contract/handshake.ts';
import { MusterError } from '../../shared/model/error.ts';
import { type Handlers, serveWire } from '../api/router.ts';
import { type Logger, silentLogger } from '../platform/log.ts';
import { http } from '../platform/node-http.ts';
import { handleRequest, isOurHost, isOurOrigin, loadStaticFiles, loopbackAddress } from './http.ts';
import { isOwnUser, otherUserOf } from './peer-user.ts';
import { createSession } from './session.ts';
import { socketWire } from './socket-wire.ts';

/** The largest message is a site file, or 5,000 pasted hosts. */
const MESSAGE_LIMIT_BYTES = 4 * 1024 * 1024;
/** Concurrent connections. */
const CONNECTION_LIMIT = 32;
/** Long enough for a browser to start. */
const REDIRECT_MS = 60_000;

export interface ServeOptions {
  readonly handlers: Handlers;
  /** The built renderer. */
  readonly rendererDirectory: string;
  /** 0 lets the system choose. */
  readonly port: number;
  /** Offers `redirectUrl`, on Linux. Other systems do not tell which user made a connection. */
  readonly redirectsOnce?: boolean;
  readonly log?: Logger;
}

export interface WebServer {
  /** Its fragment contains a key that works once, within ten minutes. */
  readonly url: string;
  /** Redirects once to `url`, only for this user. It contains no key, so it can be a browser's argument. */
  readonly redirectUrl: string | null;
  /** Address and port. */
  readonly host: string;
  /** Closes all connections and stops listening. Safe to call twice. */
  close(): Promise<void>;
}

/**
 * Serves the app to a browser on this laptop.
 * @throws MusterError `bad-input` if the port is in use; `unsupported` if the renderer is not built.
 */
export async function createWebServer(options: ServeOptions): Promise<WebServer> {
  const { handlers, log = silentLogger } = options;
  const files = await loadStaticFiles(options.rendererDirectory);
  const server = http.createServer();
  const ownHost = await listen(server, options.port);
  const session = createSession(() => Date.now());
  const users = new WeakMap<Duplex, number | null>();
  const refusedUsers = new Set<number>();
  server.on('connection', (socket) => {
    const user = otherUserOf(socket);
    users.set(socket, user);
    if (user === null || refusedUsers.has(user)) return;
    refusedUsers.add(user);
    log.warn(
      `Refused a connection from another user's browser (uid ${user}). Run Muster and the browser as the same user.`,
    );
  });
  const isOtherUser = ({ socket }: IncomingMessage) => users.get(socket) !== null;
  const url = `http://${ownHost}/#token=${session.linkKey}`;
  const redirects = options.redirectsOnce === true && process.platform === 'linux';
  let redirectsUntil = redirects ? Date.now() + REDIRECT_MS : 0;
  server.on('request', (request, response) => {
    const isRedirect = request.url === '/open' && Date.now() < redirectsUntil;
    if (isRedirect && isOurHost(request, ownHost) && isOwnUser(request.socket)) {
      redirectsUntil = 0;
      response.writeHead(303, { Location: url, 'Cache-Control': 'no-store' }).end();
    } else {
      handleRequest({ ownHost, files, isOtherUser: isOtherUser(request) }, request, response);
    }
  });
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MESSAGE_LIMIT_BYTES });
  server.on('upgrade', (request, socket, head) => {
    const isOurs = request.url === '/wire' && isOurHost(request, ownHost) && isOurOrigin(request, ownHost);
    if (!isOurs || isOtherUser(request) || sockets.clients.size >= CONNECTION_LIMIT) return refuse(socket);
    sockets.handleUpgrade(request, socket, head, (client) => {
      const wire = socketWire(client, log);
      void session.admit(client).then((admitted) => {
        if (admitted) serveWire(wire, { handlers, log });
        else client.close(REFUSED_CODE, 'no valid key');
      });
    });
  });
  return {
    url,
    redirectUrl: redirects ? `http://${ownHost}/open` : null,
    host: ownHost,
    close: () => close(server, sockets),
  };
}

function refuse(socket: Duplex): void {
  socket.on('error', () => socket.destroy());
  socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
}

/** @returns address and port. */
function listen(server: Server, port: number): Promise<string> {
  const address = loopbackAddress();
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EADDRINUSE' && error.code !== 'EACCES') return reject(error);
      const message = `Cannot listen on ${address}:${port}: ${error.code === 'EACCES' ? 'permission denied' : 'the port is in use'}.`;
      reject(
        new MusterError('bad-input', message, {
          fix: 'Choose another port with `--port`, or omit the option to use a free port.',
          cause: error,
        }),
      );
    });
    server.listen({ host: address, port }, () => {
      // The address of a TCP server is an object. Only pipes have a string.
      resolve(`${address}:${(server.address() as AddressInfo).port}`);
    });
  });
}

function close(server: Server, sockets: WebSocketServer): Promise<void> {
  for (const client of sockets.clients) client.terminate();
  sockets.close();
  if (!server.listening) return Promise.resolve();
  return new Promise((resolve, reject) => {
    server.close((error) => (error === undefined ? resolve() : reject(error)));
    server.closeAllConnections();
  });
}
