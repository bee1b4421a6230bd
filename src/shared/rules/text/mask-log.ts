import { HIDDEN } from './mask-settings.ts';

/** The name must end with the keyword: `token-file` and `secretName` only refer to secrets. */
const secretName =
  '(?:token|passw(?:or)?d|passphrase|[_-]pass|[_-]pwd|psk|secret|(?<![\\w-])auth|(?:access|secret|private|api)[-_]?key|key-data)';
const quotedValue = `\\\\?"[^"]*"?|'[^']*'?`;

/** Each pattern keeps its first group and hides the rest of the match. */
const patterns: readonly RegExp[] = [
  /(:\/\/)[^\s/@:]*:\S*(?=@(?!sha256:))/g,
  /(\b(?:Bearer|Basic) )(?=[\w.~+/=-]{8})(?![A-Za-z][a-z]+\b)[\w.~+/=-]+/g,
  new RegExp(`(${secretName}(?:\\\\?["'])?(?:=| = |: ?(?=\\\\?["'])))(?:${quotedValue}|\\S+)`, 'gi'),
  new RegExp(`(${secretName}(?<=(?:^|\\s)--[\\w-]{1,40}) +)(?:${quotedValue}|[^\\s-]\\S*)`, 'gi'),
  // Errors are chained with colons ("invalid token: connection refused"), so a plain word is hidden only at the end of the line.
  new RegExp(`(${secretName}: ?)(?:\\S+$|(?![a-z]+[:,.]?\\s)\\S+)`, 'gi'),
  // Join tokens, JSON web tokens and bootstrap tokens.
  /()\bK10[0-9a-f]{20,}::\S+/g,
  /()(?<![\w-])eyJ[\w-]{8,}\.[\w-]+\.[\w-]*/g,
  /()(?<![\w.-])(?=[a-z0-9.]{0,22}\d)[a-z0-9]{6}\.[a-z0-9]{16}(?![\w.-])/g,
];

/** Lines of private keys are long base64 words. Digests and ids are lowercase, and stay readable. */
const base64Word = /[A-Za-z0-9+/]{60,}={0,2}/g;

/**
 * Hides what looks like a secret in one line of a log. Unlike `maskText`, it keeps the rest of the line, which often has the cause
 * of a failure.
 */
export function maskLogLine(line: string): string {
  return patterns
    .reduce((text, pattern) => text.replace(pattern, `$1${HIDDEN}`), line)
    .replace(base64Word, (word) => (/[A-Z]/.test(word) && !word.startsWith('/var/') ? HIDDEN : word));
}
