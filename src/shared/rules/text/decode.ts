/**
 * Decodes a file and drops the byte order mark. Supports UTF-8, and the UTF-16 that `>` writes in Windows PowerShell.
 * @throws TypeError for other encodings.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
  return new TextDecoder(encoding, { fatal: true }).decode(bytes);
}

// Browsers and Node.js have it, but the types of plain ECMAScript do not.
declare const TextDecoder: new (
  encoding: string,
  options: { fatal: boolean },
) => { decode(bytes: Uint8Array): string };

/** Decodes percent-encoding. Returns null for malformed or truncated input. */
export function decodePercent(text: string): string | null {
  try {
    return decodeURIComponent(text);
  } catch (error) {
    if (error instanceof URIError) return null;
    throw error;
  }
}
