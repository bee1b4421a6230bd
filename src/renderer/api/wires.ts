import {
  challengeSchema,
  type KeyKind,
  proofText,
  REFUSED_CODE,
  welcomeSchema,
} from '../../shared/contract/handshake.ts';
import { MISUNDERSTOOD_CODE, type Wire, type WireEnd } from '../../shared/contract/wire.ts';
import { MusterError } from '../../shared/model/error.ts';
import { shellText } from '../../shared/words/shell.ts';
import { toBase64 } from './base64.ts';

/** Provided by the desktop app's preload script. It does not exist in a browser. */
interface MusterBridge {
  send(message: unknown): void;
  onMessage(listener: (message: unknown) => void): void;
  /** Called when the main process closes the wire because this page sent an invalid message. */
  onClose(listener: () => void): void;
}

declare global {
  interface Window {
    readonly musterBridge?: MusterBridge;
  }
}

/**
 * Uses the desktop bridge if there is one, otherwise a WebSocket.
 * @throws MusterError `unauthorized` in a browser that has no valid key.
 */
export async function openWire(): Promise<Wire> {
  const bridge = window.musterBridge;
  return bridge === undefined ? openSocketWire() : bridgeWire(bridge);
}

/** This wire lasts as long as the page. After an invalid message it closes, and only a reload creates a new one. */
function bridgeWire(bridge: MusterBridge): Wire {
  let open = true;
  let closed: (reason: WireEnd) => void = () => undefined;
  const close = (reason: WireEnd = 'gone') => {
    if (!open) return;
    open = false;
    closed(reason);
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

/** The localStorage entry through which tabs share the session key. The key is useless once Muster exits. */
const SESSION_KEY = 'muster.session';

/** Connects with the one-time key from the link, or with the session key received in exchange for it. */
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

/** @returns null if the server rejects the key, or cannot prove that it knows the key. */
async function connect(kind: KeyKind, key: string): Promise<Wire | null> {
  const socket = new WebSocket(`ws://${location.host}/wire`);
  await new Promise<void>((resolve, reject) => {
    socket.onopen = () => resolve();
    // A socket can close before it opens.
    socket.onerror = socket.onclose = () => reject(noAnswer());
  });
  const welcome = await handshake(socket, kind, key);
  if (welcome === null) {
    socket.close();
    return null;
  }
  if (welcome.session !== undefined) localStorage.setItem(SESSION_KEY, welcome.session);
  return socketWire(socket);
}

/** Mutual authentication: the server proves first that it knows the key, then the page does. The key itself is never sent. */
async function handshake(socket: WebSocket, kind: KeyKind, key: string) {
  const bytes = (text: string) => new TextEncoder().encode(text);
  const algorithm = { name: 'HMAC', hash: 'SHA-256' };
  const hmac = await crypto.subtle.importKey('raw', bytes(key), algorithm, false, ['sign']);
  const proofOf = async (text: string) => toBase64Url(await crypto.subtle.sign('HMAC', hmac, bytes(text)));
  const page = toBase64Url(crypto.getRandomValues(new Uint8Array(32)).buffer);

  const challenge = challengeSchema.safeParse(await exchange(socket, { key: kind, nonce: page }));
  if (!challenge.success) return null;
  const nonces = { page, muster: challenge.data.nonce };
  if (challenge.data.proof !== (await proofOf(proofText('muster', nonces)))) return null;
  const welcome = await exchange(socket, { proof: await proofOf(proofText('page', nonces)) });
  return welcomeSchema.safeParse(welcome).data ?? null;
}

/**
 * Sends one handshake message.
 * @returns the response, or null if the server refused the connection.
 * @throws if the connection is lost.
 */
function exchange(socket: WebSocket, message: unknown): Promise<unknown> {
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
  let closed: (reason: WireEnd) => void = () => undefined;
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
    close: (reason = 'gone') => socket.close(reason === 'misunderstood' ? MISUNDERSTOOD_CODE : 1000),
  };
}
