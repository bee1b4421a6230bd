import {
  challengeSchema,
  type KeyKind,
  proofText,
  REFUSED_CODE,
  welcomeSchema,
} from '../../shared/contract/greeting.ts';
import { MISUNDERSTOOD_CODE, type Wire, type WireEnd } from '../../shared/contract/wire.ts';
import { MusterError } from '../../shared/model/error.ts';
import { shellText } from '../../shared/words/shell.ts';
import { toBase64 } from './base64.ts';

/** What the desktop face's preload gives; the browser face has none. */
interface MusterBridge {
  send(message: unknown): void;
  onMessage(listener: (message: unknown) => void): void;
  /** Called when the app closed the wire because of what this page had said. */
  onClose(listener: () => void): void;
}

declare global {
  interface Window {
    readonly musterBridge?: MusterBridge;
  }
}

/** Opens the wire of whichever face this page runs in. @throws MusterError `unauthorized` in a browser without a right to connect. */
export async function openWire(): Promise<Wire> {
  const bridge = window.musterBridge;
  return bridge === undefined ? openSocketWire() : bridgeWire(bridge);
}

/** The desktop's wire lives as long as the page does, unless one end does not understand the other: then a reload makes a new one. */
function bridgeWire(bridge: MusterBridge): Wire {
  let open = true;
  let closed: (why: WireEnd) => void = () => undefined;
  const close = (why: WireEnd = 'gone') => {
    if (!open) return;
    open = false;
    closed(why);
  };
  bridge.onClose(() => close('misunderstood'));
  return {
    send: (message) => open && bridge.send(message),
    onMessage: (listener) => bridge.onMessage((message) => open && listener(message)),
    onClose: (listener) => {
      closed = listener;
    },
    close,
  };
}

/** Where all tabs of this address find the session's key. It is worthless once Muster has ended. */
const SESSION_KEY = 'muster.session';

/** Connects with the key of the address, which works once, or with the one that was received for it. */
async function openSocketWire(): Promise<Wire> {
  const linkKey = /^#token=(.+)$/.exec(location.hash)?.[1];
  const byLink = linkKey === undefined ? null : await connect('link', linkKey);
  if (linkKey !== undefined) history.replaceState(null, '', location.pathname);
  if (byLink !== null) return byLink;
  const sessionKey = localStorage.getItem(SESSION_KEY);
  const bySession = sessionKey === null ? null : await connect('session', sessionKey);
  if (bySession !== null) return bySession;
  throw new MusterError('unauthorized', shellText.connection.linkUsed);
}

/** @returns null where the other end does not accept the key, or does not know it itself. */
async function connect(kind: KeyKind, key: string): Promise<Wire | null> {
  const socket = new WebSocket(`ws://${location.host}/wire`);
  await new Promise<void>((resolve, reject) => {
    socket.onopen = () => resolve();
    // A socket may also close before it opens.
    socket.onerror = socket.onclose = () => reject(noAnswer());
  });
  const welcome = await greet(socket, kind, key);
  if (welcome === null) {
    socket.close();
    return null;
  }
  if (welcome.session !== undefined) localStorage.setItem(SESSION_KEY, welcome.session);
  return socketWire(socket);
}

/** Proves the key, once the other end has proved that it is Muster. The key itself is never sent. */
async function greet(socket: WebSocket, kind: KeyKind, key: string) {
  const bytes = (text: string) => new TextEncoder().encode(text);
  const algorithm = { name: 'HMAC', hash: 'SHA-256' };
  const hmac = await crypto.subtle.importKey('raw', bytes(key), algorithm, false, ['sign']);
  const proofOf = async (text: string) => toBase64Url(await crypto.subtle.sign('HMAC', hmac, bytes(text)));
  const page = toBase64Url(crypto.getRandomValues(new Uint8Array(32)).buffer);

  const challenge = challengeSchema.safeParse(await ask(socket, { key: kind, nonce: page }));
  if (!challenge.success) return null;
  const nonces = { page, muster: challenge.data.nonce };
  if (challenge.data.proof !== (await proofOf(proofText('muster', nonces)))) return null;
  const welcome = await ask(socket, { proof: await proofOf(proofText('page', nonces)) });
  return welcomeSchema.safeParse(welcome).data ?? null;
}

/** Sends one message of the greeting. @returns the answer; null when the connection was refused. @throws when it was lost. */
function ask(socket: WebSocket, message: unknown): Promise<unknown> {
  return new Promise((resolve, reject) => {
    socket.onmessage = ({ data }) => resolve(JSON.parse(String(data)));
    socket.onclose = ({ code }) => (code === REFUSED_CODE ? resolve(null) : reject(noAnswer()));
    socket.send(JSON.stringify(message));
  });
}

function toBase64Url(buffer: ArrayBuffer): string {
  return toBase64(new Uint8Array(buffer)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

function noAnswer(): MusterError {
  return new MusterError('internal', shellText.connection.noAnswer, { retryable: true });
}

function socketWire(socket: WebSocket): Wire {
  let closed: (why: WireEnd) => void = () => undefined;
  socket.onclose = ({ code }) => closed(code === MISUNDERSTOOD_CODE ? 'misunderstood' : 'gone');
  return {
    send: (message) => {
      if (socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
    },
    onMessage: (listener) => {
      socket.onmessage = (event) => listener(JSON.parse(String(event.data)));
    },
    onClose: (listener) => {
      closed = listener;
    },
    close: (why = 'gone') => socket.close(why === 'misunderstood' ? MISUNDERSTOOD_CODE : 1000),
  };
}
