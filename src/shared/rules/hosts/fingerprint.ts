/**
 * To impersonate a host, an attacker must find a key whose fingerprint matches the compared characters. That is infeasible for 80
 * bits, but takes less than an hour for the 34 bits of six characters.
 */
const COMPARED_BITS = 80;

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Replaces a character that the user must read on the host. */
export const MASK_CHARACTER = '·';

/** Ignores case and merges characters that look alike on a console: 0 and O; 1, l and I. */
function fold(text: string): string {
  return text.toLowerCase().replaceAll('0', 'o').replace(/[1i]/g, 'l');
}

/** The bits of evidence that a match of each folded character gives: between 3.7 and 6. */
const bitsOf: ReadonlyMap<string, number> = new Map(
  [...Map.groupBy(alphabet, fold)].map(([character, alike]) => [
    character,
    Math.log2(alphabet.length / alike.length),
  ]),
);

export function charactersOf(fingerprint: string): string {
  return fingerprint.replace(/^SHA256:/, '');
}

/** How many leading characters must be compared: 16 or 17, rarely more. */
export function comparedLength(fingerprint: string): number {
  const characters = charactersOf(fingerprint);
  let bits = 0;
  for (const [index, character] of fold(characters).split('').entries()) {
    bits += bitsOf.get(character) ?? 0;
    if (bits >= COMPARED_BITS) return index + 1;
  }
  return characters.length;
}

/** Hides the characters that must be read on the host, so that the user cannot copy them from the screen. */
export function maskFingerprint(fingerprint: string): string {
  const length = comparedLength(fingerprint);
  return `SHA256:${MASK_CHARACTER.repeat(length)}${charactersOf(fingerprint).slice(length)}`;
}

export function maskedLength(masked: string): number {
  return masked.split(MASK_CHARACTER).length - 1;
}

/** Extracts the fingerprint characters from input that was typed in groups or pasted from `ssh-keygen -lf`. */
export function extractCharacters(typed: string): string {
  return /SHA256:(\S+)/.exec(typed)?.[1] ?? typed.replace(/\s/g, '');
}

/** Compares an offered fingerprint with what the user read on the host, starting after `SHA256:`. */
export function compareFingerprint(fingerprint: string, typed: string): 'same' | 'different' | 'too-short' {
  const read = extractCharacters(typed);
  if (read.length < comparedLength(fingerprint)) return 'too-short';
  return fold(charactersOf(fingerprint)).startsWith(fold(read)) ? 'same' : 'different';
}

/** The key type as it appears in file names. Falls back to ed25519 if the host sends an invalid algorithm name. */
function fileKind(algorithm: string): string {
  return /^[a-z0-9-]+$/.test(algorithm) ? algorithm.replace(/^ssh-|-sha2.*$/g, '') : 'ed25519';
}

/** The command that prints the fingerprint on the host. The host cannot inject text into it. */
export function fingerprintCommand(algorithm: string): string {
  return `ssh-keygen -lf /etc/ssh/ssh_host_${fileKind(algorithm)}_key.pub`;
}

/** ED25519, ECDSA or RSA. */
export function keyType(algorithm: string): string {
  return /^[a-z0-9-]+$/.test(algorithm) ? fileKind(algorithm).toUpperCase() : '?';
}
