import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';

/** Authenticated encryption: a box cannot be read or changed without the key. */
const CIPHER = 'aes-256-gcm';
export const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
/** The first byte of a box, so that the format can change later. */
const FORMAT_VERSION = 1;

/**
 * Encrypts `content`. Layout: 1 byte format, 12 bytes nonce, 16 bytes tag, ciphertext.
 * @param label is authenticated too, so a box cannot be decrypted under another label.
 */
export function sealBox(key: Uint8Array, label: string, content: Uint8Array): Buffer {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  cipher.setAAD(Buffer.from(label, 'utf8'));
  const sealed = Buffer.concat([cipher.update(content), cipher.final()]);
  return Buffer.concat([Buffer.of(FORMAT_VERSION), nonce, cipher.getAuthTag(), sealed]);
}

/** Decrypts the result of {@link sealBox}. Returns null if the key or the label is wrong, or the box was changed. */
export function openBox(key: Uint8Array, label: string, box: Uint8Array): Buffer | null {
  if (box[0] !== FORMAT_VERSION || box.length < 1 + NONCE_BYTES + TAG_BYTES) return null;
  const nonceEnd = 1 + NONCE_BYTES;
  const tagEnd = nonceEnd + TAG_BYTES;
  try {
    const decipher = createDecipheriv(CIPHER, key, box.subarray(1, nonceEnd), { authTagLength: TAG_BYTES });
    decipher.setAAD(Buffer.from(label, 'utf8'));
    decipher.setAuthTag(box.subarray(nonceEnd, tagEnd));
    return Buffer.concat([decipher.update(box.subarray(tagEnd)), decipher.final()]);
  } catch {
    // Only the tag check can fail here, and that is an expected result.
    return null;
  }
}
