import type { Path, SiteProblem } from '../site-problem.ts';
import { quoted } from '../site-problem.ts';

/* Rules for every key and value of a site, wherever it is. The YAML reader applies them too, to report exact positions. */

/** In UTF-16 code units. The largest site needs far less. */
export const MAX_FILE_LENGTH = 512 * 1024;

/** Deeper nesting could overflow the stack of the YAML parser. */
export const MAX_OPEN_BRACKETS = 200;

/** Levels of maps and lists, including variables. */
export const MAX_DEPTH = 24;

export const tooDeep: ProblemText = {
  message: 'This value is nested too deeply.',
  fix: `Use at most ${MAX_DEPTH} levels.`,
};

/** Control characters except tabs and line endings, and bidirectional text controls. */
const hidden = /(?![\t\n\r])[\p{Cc}\p{Cs}\p{Bidi_Control}\ufeff]/u;
const privateKey = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----|PuTTY-User-Key-File/;

export type ProblemText = { readonly message: string; readonly fix: string };

function textProblem(text: string): ProblemText | null {
  if (privateKey.test(text)) {
    const fix = 'Keep the key in its own file and refer to it: "key: { file: /path/to/key }".';
    return { message: 'The site file contains a private key.', fix };
  }
  if (text.includes('\ufffd')) {
    return {
      message: 'A character could not be decoded.',
      fix: 'Save the file as UTF-8.',
    };
  }
  const odd = hidden.exec(text)?.[0];
  if (odd === undefined) return null;
  const code = (odd.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
  return {
    message: `There is an invisible character (U+${code}) in ${quoted(text)}.`,
    fix: 'Retype the text. Pasted text sometimes contains such characters.',
  };
}

function numberProblem(value: unknown): ProblemText | null {
  if (typeof value !== 'number') return null;
  if (!Number.isFinite(value))
    return { message: `${value} is not a supported number.`, fix: 'Put it in quotes.' };
  return Number.isInteger(value) && !Number.isSafeInteger(value)
    ? { message: 'This integer is too large to store exactly.', fix: 'Put it in quotes.' }
    : null;
}

export function valueProblem(value: unknown): ProblemText | null {
  return typeof value === 'string' ? textProblem(value) : numberProblem(value);
}

/** @param key null for a YAML key that is not a scalar. */
export function keyProblem(key: unknown): ProblemText | null {
  if (key === null || key === '') {
    return {
      message: 'A key is empty or is not a plain name.',
      fix: 'Use a name followed by a colon and a space.',
    };
  }
  return key === '__proto__' || key === '<<'
    ? { message: `${quoted(key)} is not allowed as a key.`, fix: 'Remove it.' }
    : null;
}

/** Returns the highest number of brackets that are open at once. Brackets in quotes count too, which only makes the check stricter. */
export function maxOpenBrackets(text: string): number {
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
  /** Null for a list item. */
  readonly key: string | null;
  readonly value: unknown;
}

/** Yields all entries of nested maps and lists in file order, and stops descending at the depth limit. */
function* entriesOf(data: unknown, above: Path = []): Generator<Entry> {
  if (data === null || typeof data !== 'object' || above.length >= MAX_DEPTH) return;
  for (const [name, value] of Object.entries(data)) {
    if (value === undefined) continue;
    const key = Array.isArray(data) ? null : name;
    const path = [...above, key ?? Number(name)];
    yield { path, key, value };
    yield* entriesOf(value, path);
  }
}

/** Finds private keys, invisible characters, unsafe numbers, reserved keys and excessive nesting. */
export function checkPlainValues(data: unknown): readonly SiteProblem[] {
  return [...entriesOf(data)].flatMap(({ path, key, value }): SiteProblem[] => {
    const inKey = key === null ? null : (keyProblem(key) ?? textProblem(key));
    if (inKey !== null) return [{ path, atKey: true, ...inKey }];
    const inValue = path.length >= MAX_DEPTH ? tooDeep : valueProblem(value);
    return inValue === null ? [] : [{ path, ...inValue }];
  });
}

/**
 * Checks that the YAML reader would accept this site once it is exported. The length is an estimate: one indented line per entry
 * and per line of a text, plus quotes.
 */
export function exportProblem(data: unknown): ProblemText | null {
  const lines = [...entriesOf(data)].map(({ path, key, value }) => {
    const indent = '  '.repeat(path.length - 1);
    const text = typeof value === 'string' ? `"${value.replaceAll('\n', `\n${indent}    `)}"` : String(value);
    const scalar = value !== null && typeof value === 'object' ? '' : ` ${text}`;
    return `${indent}${key === null ? '-' : `${key}:`}${scalar}`;
  });
  const outline = lines.join('\n');
  if (outline.length > MAX_FILE_LENGTH) {
    return {
      message: `The site is too large: its site file would exceed ${MAX_FILE_LENGTH / 1024} thousand characters.`,
      fix: 'Remove large values, or split the site.',
    };
  }
  return maxOpenBrackets(outline) > MAX_OPEN_BRACKETS
    ? {
        message: `The site has more than ${MAX_OPEN_BRACKETS} unclosed brackets.`,
        fix: 'Close or remove them.',
      }
    : null;
}
