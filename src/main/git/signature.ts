import { createHash, sign } from 'node:crypto';
import ssh2, { type ParsedKey } from 'ssh2';
import { gitError } from '../../shared/model/gitops.ts';
import type { SigningKey } from '../ports/git.ts';
import { gitProblems } from './git-problems.ts';

// The format is in PROTOCOL.sshsig of OpenSSH.

const MAGIC = Buffer.from('SSHSIG');
/** The namespace, a reserved field, and the hash of the message. */
const PARAMETERS = ['git', '', 'sha512'];

/** By type of key: the name of the signature algorithm, and its hash. */
const algorithms = new Map<string, readonly [name: string, hash: string | null]>([
  ['ssh-ed25519', ['ssh-ed25519', null]],
  ['ssh-rsa', ['rsa-sha2-512', 'sha512']],
  ['ecdsa-sha2-nistp256', ['ecdsa-sha2-nistp256', 'sha256']],
  ['ecdsa-sha2-nistp384', ['ecdsa-sha2-nistp384', 'sha384']],
  ['ecdsa-sha2-nistp521', ['ecdsa-sha2-nistp521', 'sha512']],
]);

/**
 * Signs a text like `ssh-keygen -Y sign -n git`.
 * @throws MusterError `git` if the key cannot be used.
 */
export function signatureOf(text: string, signingKey: SigningKey): string {
  const key = parseKey(signingKey);
  const [name, hash] = algorithms.get(key.type) ?? [];
  if (name === undefined) throw gitError(gitProblems.unusableKey());
  const digest = createHash('sha512').update(text).digest();
  const signed = Buffer.concat([MAGIC, strings(...PARAMETERS, digest)]);
  const raw = sign(hash, signed, { key: key.getPrivatePEM(), dsaEncoding: 'ieee-p1363' });
  const half = raw.length / 2;
  const signature = name.startsWith('ecdsa')
    ? strings(integer(raw.subarray(0, half)), integer(raw.subarray(half)))
    : raw;
  const fields = strings(key.getPublicSSH(), ...PARAMETERS, strings(name, signature));
  const base64 = Buffer.concat([MAGIC, uint32(1), fields]).toString('base64');
  return `-----BEGIN SSH SIGNATURE-----\n${base64.replace(/.{1,70}/g, '$&\n')}-----END SSH SIGNATURE-----`;
}

function parseKey({ privateKey, passphrase }: SigningKey): ParsedKey {
  // A file can contain several keys, although the types of ssh2 do not say so.
  const [key] = [ssh2.utils.parseKey(privateKey, passphrase)].flat();
  if (key instanceof Error && /passphrase/i.test(key.message)) throw gitError(gitProblems.encryptedKey());
  if (key === undefined || key instanceof Error || !key.isPrivateKey())
    throw gitError(gitProblems.unusableKey());
  return key;
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Each value after its length (RFC 4251). */
function strings(...values: readonly (string | Buffer)[]): Buffer {
  return Buffer.concat(values.flatMap((value) => [uint32(Buffer.byteLength(value)), Buffer.from(value)]));
}

/** An unsigned number as an mpint: it has a leading zero only if it would otherwise be negative. */
function integer(bytes: Buffer): Buffer {
  const digits = bytes.subarray(bytes.findIndex((byte) => byte !== 0));
  return digits.readUInt8() < 0x80 ? digits : Buffer.concat([Buffer.alloc(1), digits]);
}
