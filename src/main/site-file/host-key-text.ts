import { createHash } from 'node:crypto';

/** If the file has only a fingerprint, `key` is empty and `algorithm` holds the fingerprint. */
export interface HostKeyText {
  readonly algorithm: string;
  readonly key: string;
  readonly fingerprint: string;
}

const algorithms = /^(?:ssh-(?:ed25519|rsa|dss)|ecdsa-sha2-nistp(?:256|384|521)|sk-[a-z0-9@.-]+)$/;

/** Returns the algorithm name at the start of a public key blob (RFC 4253, 6.6), or null if the blob is invalid. */
function algorithmIn(blob: Buffer): string | null {
  if (blob.length < 8) return null;
  const length = blob.readUInt32BE(0);
  return length > 0 && length < 64 && blob.length > 4 + length
    ? blob.subarray(4, 4 + length).toString('latin1')
    : null;
}

/**
 * Parses a fingerprint (`SHA256:…`, or a whole line from `ssh-keygen -lf`), a public key line (`ssh-ed25519 AAAA… comment`) or a
 * known_hosts line.
 * @returns the key, or a clause that describes the problem.
 */
export function parseHostKey(text: string): HostKeyText | string {
  const trimmed = text.trim();
  const fingerprint = /^(?:\d+ )?(SHA256:[A-Za-z0-9+/]{43})=?(?: .*)?$/.exec(trimmed)?.[1];
  if (fingerprint !== undefined) return { algorithm: fingerprint, key: '', fingerprint };
  if (trimmed.startsWith('MD5:'))
    return 'MD5 fingerprints are not secure; use the one that starts with SHA256:';
  const words = trimmed.split(/[ \t]+/);
  const at = words.findIndex((word) => algorithms.test(word));
  const algorithm = words[at];
  const key = words[at + 1];
  if (algorithm === undefined || key === undefined || at > 2)
    return 'it is not a public key or a SHA256 fingerprint';
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(key)) return 'the key is not valid base64';
  const blob = Buffer.from(key, 'base64');
  if (algorithmIn(blob) !== algorithm) return `the key is truncated, or its type is not ${algorithm}`;
  const sum = createHash('sha256').update(blob).digest('base64').replace(/=+$/, '');
  return { algorithm, key: blob.toString('base64'), fingerprint: `SHA256:${sum}` };
}

/** The inverse of {@link parseHostKey}. */
export function formatHostKey({ algorithm, key, fingerprint }: HostKeyText): string {
  return key === '' ? fingerprint : `${algorithm} ${key}`;
}
