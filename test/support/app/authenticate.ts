import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { WebSocket } from 'ws';
import { type KeyKind, proofText } from '../../../src/shared/contract/handshake.ts';

/** An authenticated connection, and the key for the next one. */
export interface Connection {
  readonly socket: WebSocket;
  readonly sessionKey: string;
}

/** The key that a link carries. */
export function linkKeyOf(url: string): string {
  return new URL(url).hash.replace('#token=', '');
}

/** Connects as the page does. @param host address and port. @returns the close code where the key is refused. */
export async function authenticate(host: string, kind: KeyKind, key: string): Promise<Connection | number> {
  const origin = `http://${host}`;
  const socket = new WebSocket(`ws://${host}/wire`, { headers: { Origin: origin } });
  await once(socket, 'open');
  const refused = new Promise<number>((resolve) => socket.once('close', resolve));
  const ask = async (message: unknown) => {
    socket.send(JSON.stringify(message));
    return Promise.race([once(socket, 'message').then(([data]) => JSON.parse(String(data))), refused]);
  };
  const page = randomBytes(32).toString('base64url');
  const challenge = await ask({ key: kind, nonce: page });
  if (typeof challenge === 'number') return challenge;
  const text = proofText('page', { page, muster: challenge.nonce });
  const welcome = await ask({ proof: createHmac('sha256', key).update(text).digest('base64url') });
  return typeof welcome === 'number' ? welcome : { socket, sessionKey: welcome.session ?? key };
}

/** As {@link authenticate}, for a key that must be accepted. */
export async function openPage(host: string, kind: KeyKind, key: string): Promise<Connection> {
  const page = await authenticate(host, kind, key);
  if (typeof page === 'number') throw new Error(`refused with ${page}`);
  return page;
}
