import type { Path, Trouble } from '../problems/problem.ts';
import { quoted } from '../problems/shown-value.ts';

/* Rules for every key and value of a site, wherever it is. The YAML reader applies them too, to report exact positions. */

/** Far more than the largest site needs; a larger file is something else. In UTF-16 units. */
export const longestText = 512 * 1024;

/** More open brackets than this at once is no site file, and deep nesting costs the reader its stack. */
export const mostBrackets = 200;

/** Levels of maps and lists, free variables included. */
export const deepest = 24;

export const tooDeep: Words = { message: 'This is nested too deeply.', fix: `Keep it to ${deepest} levels.` };

/** Control characters but tab and line ends, and marks that turn the direction in which text is shown. */
const hidden = /(?![\t\n\r])[\p{Cc}\p{Cs}\p{Bidi_Control}\ufeff]/u;
const privateKey = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----|PuTTY-User-Key-File/;

export type Words = { readonly message: string; readonly fix: string };

function textProblem(text: string): Words | null {
  if (privateKey.test(text)) {
    const fix = 'Leave the key in its file and write its path: "key: { file: /path/to/key }".';
    return { message: 'There is a private key in the site file.', fix };
  }
  if (text.includes('\ufffd')) {
    return {
      message: 'There is a character that could not be decoded.',
      fix: 'Save the file as UTF-8.',
    };
  }
  const odd = hidden.exec(text)?.[0];
  if (odd === undefined) return null;
  const code = (odd.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  return {
    message: `There is an invisible character (U+${code}) in ${quoted(text)}.`,
    fix: 'Type the text anew; copied text sometimes carries such characters.',
  };
}

function numberProblem(value: unknown): Words | null {
  if (typeof value !== 'number') return null;
  if (!Number.isFinite(value))
    return { message: `${value} is no number a site file can hold.`, fix: 'Put it in quotes.' };
  return Number.isInteger(value) && !Number.isSafeInteger(value)
    ? { message: 'This whole number is too large to be kept exactly.', fix: 'Put it in quotes.' }
    : null;
}

export function valueProblem(value: unknown): Words | null {
  return typeof value === 'string' ? textProblem(value) : numberProblem(value);
}

/** @param key null for a YAML key that is not a scalar. */
export function keyProblem(key: unknown): Words | null {
  if (key === null || key === '') {
    return {
      message: 'There is a key that is no plain word.',
      fix: 'Write a name, a colon and a blank.',
    };
  }
  return key === '__proto__' || key === '<<'
    ? { message: `${quoted(key)} is no key of a site file.`, fix: 'Remove it.' }
    : null;
}

/** Opening brackets beyond closing ones, at the worst place. Those in quotes count too, which only makes it stricter. */
export function bracketsIn(text: string): number {
  let open = 0;
  let worst = 0;
  for (const character of text) {
    if (character === '[' || character === '{') open += 1;
    else if (character === ']' || character === '}') open = Math.max(0, open - 1);
    worst = Math.max(worst, open);
  }
  return worst;
}

interface Entry {
  readonly path: Path;
  /** Null for an item of a list. */
  readonly key: string | null;
  readonly value: unknown;
}

/** Yields all entries of nested maps and lists in file order, and stops descending at the depth limit. */
function* entriesOf(data: unknown, above: Path = []): Generator<Entry> {
  if (data === null || typeof data !== 'object' || above.length >= deepest) return;
  for (const [name, value] of Object.entries(data)) {
    if (value === undefined) continue;
    const key = Array.isArray(data) ? null : name;
    const path = [...above, key ?? Number(name)];
    yield { path, key, value };
    yield* entriesOf(value, path);
  }
}

/** Finds private keys, invisible characters, unsafe numbers, reserved keys and excessive nesting. */
export function checkPlainValues(data: unknown): readonly Trouble[] {
  return [...entriesOf(data)].flatMap(({ path, key, value }): Trouble[] => {
    const inKey = key === null ? null : (keyProblem(key) ?? textProblem(key));
    if (inKey !== null) return [{ path, atKey: true, ...inKey }];
    const inValue = path.length >= deepest ? tooDeep : valueProblem(value);
    return inValue === null ? [] : [{ path, ...inValue }];
  });
}

/**
 * Checks that the YAML reader would accept this site once it is exported. The length is an estimate: one indented line per entry,
 * without quotes.
 */
export function exportProblem(data: unknown): Words | null {
  const lines = [...entriesOf(data)].map(({ path, key, value }) => {
    const scalar = value !== null && typeof value === 'object' ? '' : ` ${String(value)}`;
    return `${'  '.repeat(path.length - 1)}${key === null ? '-' : `${key}:`}${scalar}`;
  });
  const outline = lines.join('\n');
  if (outline.length > longestText) {
    return {
      message: `The site is too large: its site file would exceed ${longestText / 1024} thousand characters.`,
      fix: 'Remove large values, or split the site.',
    };
  }
  return bracketsIn(outline) > mostBrackets
    ? { message: `The site has more than ${mostBrackets} unclosed brackets.`, fix: 'Close or remove them.' }
    : null;
}
