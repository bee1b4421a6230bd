import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { once } from 'node:events';
import type { WebSocket } from 'ws';
import { helloSchema, type KeyKind, proofSchema, proofText } from '../../shared/contract/handshake.ts';
import { parseJson } from './socket-wire.ts';

/** Only an unused link expires, so expiry never affects an open page. */
const LINK_LIFE_MS = 10 * 60_000;
/** For each message of the handshake. */
const MESSAGE_TIMEOUT_MS = 10_000;

/** Admits only pages that know a key. There is no cookie, because browsers send cookies to every port of an address. */
export interface Session {
  /** For the URL's fragment, which a browser never sends. Works once, within ten minutes. */
  readonly linkKey: string;
  /** Runs the handshake. @returns whether the page has a valid key. */
  admit(socket: WebSocket): Promise<boolean>;
}

/** Both keys are valid only for this process. */
export function createSession(nowMs: () => number): Session {
  const linkKey = randomValue();
  const sessionKey = randomValue();
  const expiresAtMs = nowMs() + LINK_LIFE_MS;
  let linkUsed = false;
  const keyOf = (kind: KeyKind) => {
    if (kind === 'session') return sessionKey;
    return linkUsed || nowMs() > expiresAtMs ? null : linkKey;
  };
  return {
    linkKey,
    admit: async (socket) => {
      const send = (message: unknown) => socket.send(JSON.stringify(message));
      const hello = helloSchema.safeParse(await nextMessage(socket));
      const key = hello.success ? keyOf(hello.data.key) : null;
      if (!hello.success || key === null) return false;
      const nonces = { page: hello.data.nonce, muster: randomValue() };
      send({ nonce: nonces.muster, proof: proofOf(key, proofText('muster', nonces)) });
      const answer = proofSchema.safeParse(await nextMessage(socket));
      if (!answer.success || !isEqual(answer.data.proof, proofOf(key, proofText('page', nonces))))
        return false;
      if (hello.data.key === 'session') {
        send({});
        return true;
      }
      // Another page may have used the link during the handshake.
      if (keyOf('link') === null) return false;
      linkUsed = true;
      send({ session: sessionKey });
      return true;
    },
  };
}

/** Null on timeout or invalid JSON. */
async function nextMessage(socket: WebSocket): Promise<unknown> {
  try {
    const [data] = await once(socket, 'message', { signal: AbortSignal.timeout(MESSAGE_TIMEOUT_MS) });
    return parseJson(String(data));
  } catch {
    return null;
  }
}

function randomValue(): string {
  return randomBytes(32).toString('base64url');
}

function proofOf(key: string, text: string): string {
  return createHmac('sha256', key).update(text).digest('base64url');
}

function isEqual(left: string, right: string): boolean {
  const a = Buffer.from(left);
  const b = Buffer.from(right);
  return a.length === b.length && timingSafeEqual(a, b);
}
