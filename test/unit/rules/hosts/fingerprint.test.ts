import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import {
  comparedLength,
  compareFingerprint,
  fingerprintCommand,
  keyType,
  maskedLength,
  maskFingerprint,
} from '../../../../src/shared/rules/hosts/fingerprint.ts';

const printOf = (key: string) =>
  `SHA256:${createHash('sha256').update(key).digest('base64').replace('=', '')}`;
const samples = Array.from({ length: 2000 }, (_, index) => printOf(`key ${index}`));

/** The bits of evidence in a match, given that each character also matches its look-alikes. */
function provenBits(fingerprint: string): number {
  const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/'.split('');
  const read = fingerprint.slice(7, 7 + comparedLength(fingerprint));
  return read.split('').reduce((bits, _character, at) => {
    const others = alphabet.filter((other) => {
      const changed = `${fingerprint.slice(0, 7 + at)}${other}${fingerprint.slice(8 + at)}`;
      return comparedLength(changed) === read.length && compareFingerprint(changed, read) === 'same';
    });
    return bits + 6 - Math.log2(others.length);
  }, 0);
}

describe('comparing a fingerprint with the host', () => {
  it('compares at least 80 bits', () => {
    expect(Math.min(...samples.slice(0, 200).map(provenBits))).toBeGreaterThanOrEqual(80);
    const lengths = samples.map(comparedLength);
    expect(Math.min(...lengths)).toBeGreaterThanOrEqual(14);
    expect(Math.max(...lengths)).toBeLessThanOrEqual(20);
    expect(lengths.filter((length) => length <= 17).length).toBeGreaterThan(1900);
  });

  const print = 'SHA256:O0lI1abcdefghkmnpqrstuvwxyzABCDEFGH+/2345678';

  it.each([
    ['in groups', 'O0lI 1abc defg hkmn pqrs'],
    ['with look-alikes and different case', '0oiL lABC DEFG HKMN PQRS'],
    ['as the whole line of ssh-keygen', `256 ${print} root@s1 (ED25519)`],
  ])('accepts a fingerprint typed %s', (_how, typed) =>
    expect(compareFingerprint(print, typed)).toBe('same'),
  );

  it.each([
    ['one character differs', 'O0lI 1abc defg hkmn pqrt', 'different'],
    ['only the end was read', print.slice(-20), 'different'],
    ['the last six characters were read', print.slice(-6), 'too-short'],
    ['nothing was typed', '', 'too-short'],
    ['a short fingerprint was pasted', 'SHA256:O0lI', 'too-short'],
    ['the input is longer than the fingerprint', `${print}abc`, 'different'],
  ])('does not accept the input if %s', (_why, typed, expected) =>
    expect(compareFingerprint(print, typed)).toBe(expected),
  );

  it('masks exactly the characters that must be compared', () => {
    for (const sample of samples.slice(0, 50)) {
      const covered = maskFingerprint(sample);
      expect(covered).toHaveLength(sample.length);
      expect(maskedLength(covered)).toBe(comparedLength(sample));
    }
  });

  it.each([
    ['ssh-ed25519', 'ED25519', 'ed25519'],
    ['ecdsa-sha2-nistp256', 'ECDSA', 'ecdsa'],
    ['ssh-rsa', 'RSA', 'rsa'],
    ['$(reboot)', '?', 'ed25519'],
  ])('names the command for %s without text from the host', (algorithm, kind, file) => {
    expect(keyType(algorithm)).toBe(kind);
    expect(fingerprintCommand(algorithm)).toBe(`ssh-keygen -lf /etc/ssh/ssh_host_${file}_key.pub`);
  });
});
