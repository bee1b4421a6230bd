import { z } from 'zod';

/**
 * The handshake on a WebSocket, before the messages of `wire.ts`. Each side proves that it knows the key without sending it. A
 * program that takes over the port after Muster exits learns nothing and is not trusted.
 */

/** The close code for a page that may not connect (RFC 6455, 7.4.2: 4000 to 4999 are for private use). */
export const REFUSED_CODE = 4401;

/** 256 bits in base64url. */
const valueSchema = z.string().length(43);

/** The page's first message. `link` is the single-use key from the URL, and `session` is the key received in exchange for it. */
export const helloSchema = z.object({ key: z.enum(['link', 'session']), nonce: valueSchema });
export type KeyKind = z.infer<typeof helloSchema>['key'];

/** Muster proves that it knows the key, and asks the page to do the same. */
export const challengeSchema = z.object({ nonce: valueSchema, proof: valueSchema });

export const proofSchema = z.object({ proof: valueSchema });

/** Accepts the page. After `link`, it includes the `session` key for reloads, other tabs and reconnects. */
export const welcomeSchema = z.object({ session: valueSchema.optional() });

/**
 * A proof is the HMAC-SHA256 of this text with the key. The text includes the side, so that a proof cannot be reflected to its
 * sender.
 */
export function proofText(side: 'muster' | 'page', nonces: { page: string; muster: string }): string {
  return `${side} ${nonces.page} ${nonces.muster}`;
}
