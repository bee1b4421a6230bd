/** The contract transfers bytes as base64. */
export function toBase64(bytes: Uint8Array): string {
  let text = '';
  for (let at = 0; at < bytes.length; at += 8192)
    text += String.fromCharCode(...bytes.subarray(at, at + 8192));
  return btoa(text);
}

/** Uses the browser's own decoder if available, which is ten times faster. */
export function fromBase64(text: string): Uint8Array<ArrayBuffer> {
  const native: unknown = Reflect.get(Uint8Array, 'fromBase64');
  // `Uint8Array.fromBase64` (ES2026) is not in the TypeScript library yet.
  if (typeof native === 'function') return native.call(Uint8Array, text) as Uint8Array<ArrayBuffer>;
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
}
