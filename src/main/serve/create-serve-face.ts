import { createServer, type IncomingMessage, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { REFUSED_CODE } from '../../shared/contract/greeting.ts';
import { MusterError } from '../../shared/model/error.ts';
import { type Handlers, serveWire } from '../api/router.ts';
import { type Logger, silentLogger } from '../platform/log.ts';
import { answer } from './http.ts';
import { isOurHost, isOurOrigin, loopbackAddress } from './origin.ts';
import { otherUserOf } from './peer-user.ts';
import { createSession } from './session.ts';
import { socketWire } from './socket-wire.ts';
import { loadStaticFiles } from './static-files.ts';

/** One message of a face; the largest is a site file, or 5,000 hosts that were pasted. */
const MESSAGE_LIMIT_BYTES = 4 * 1024 * 1024;
/** Windows at once. */
const WINDOW_LIMIT = 32;

export interface ServeOptions {
  readonly handlers: Handlers;
  /** The built renderer. */
  readonly rendererDirectory: string;
  /** 0 lets the system choose. */
  readonly port: number;
  readonly log?: Logger;
}

export interface ServeFace {
  /** To be opened in a browser of this laptop. Its fragment holds a key, which works once, within ten minutes. */
  readonly url: string;
  /** Address and port. */
  readonly host: string;
  /** Closes all windows' connections and stops listening; a second time does nothing. */
  close(): Promise<void>;
}

/**
 * Serves the same screens and the same contract to a browser on this laptop.
 * @throws MusterError `bad-input` when the port is taken, `unsupported` when the renderer is not built.
 */
export async function createServeFace(options: ServeOptions): Promise<ServeFace> {
  const { handlers, log = silentLogger } = options;
  const files = await loadStaticFiles(options.rendererDirectory);
  const server = createServer();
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
      `Refused a browser of another user (uid ${user}). Run muster as the user whose browser opens it.`,
    );
  });
  const isOtherUser = ({ socket }: IncomingMessage) => users.get(socket) !== null;
  server.on('request', (request, response) =>
    answer({ ownHost, files, isOtherUser: isOtherUser(request) }, request, response),
  );
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MESSAGE_LIMIT_BYTES });
  server.on('upgrade', (request, socket, head) => {
    const isOurs = request.url === '/wire' && isOurHost(request, ownHost) && isOurOrigin(request, ownHost);
    if (!isOurs || isOtherUser(request) || sockets.clients.size >= WINDOW_LIMIT) return refuse(socket);
    sockets.handleUpgrade(request, socket, head, (client) => {
      const wire = socketWire(client, log);
      void session.admit(client).then((admitted) => {
        if (admitted) serveWire(wire, { handlers, log });
        else client.close(REFUSED_CODE, 'no valid key');
      });
    });
  });
  return {
    url: `http://${ownHost}/#token=${session.linkKey}`,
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
      const message = `Port ${port} on ${address} cannot be used: ${error.code === 'EACCES' ? 'not allowed' : 'something else listens there'}.`;
      reject(
        new MusterError('bad-input', message, { fix: 'Name another with --port, or none.', cause: error }),
      );
    });
    server.listen({ host: address, port }, () => {
      // A TCP server's address is an object; only pipes have text.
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
