export type Path = readonly (string | number)[];

/** A problem that is located by path. The YAML reader adds line and column. */
export interface SiteProblem {
  readonly path: Path;
  /** Whether the problem is in the key, not in its value. */
  readonly atKey?: boolean;
  /** A full sentence that includes the invalid value. */
  readonly message: string;
  /** A full sentence. */
  readonly fix: string;
}

/** The remaining problems appear after these are fixed. */
export const MAX_PROBLEMS = 20;

const MAX_QUOTED_LENGTH = 60;

/** Characters that are invisible or change how the surrounding text is displayed. */
const invisible = /[\p{Cc}\p{Cf}\p{Cs}\u2028\u2029\ufffd]/gu;

const secretKeys = new Set(['password', 'passphrase', 'sudoPassword', 'key', 'token', 'keyboardInteractive']);

/** Whether the value at this path could be a secret that was pasted into the file by mistake. */
export function mayBeSecret(path: Path): boolean {
  return path[2] === 'secrets' || path.some((part) => typeof part === 'string' && secretKeys.has(part));
}

/** Formats a value for a message: quoted, on one line, and truncated. */
export function formatValue(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (Array.isArray(value)) return value.length === 0 ? 'an empty list' : `a list of length ${value.length}`;
  if (typeof value === 'string') return quoted(value);
  return typeof value === 'number' || typeof value === 'boolean' ? String(value) : 'a map';
}

/** Quotes and truncates a string, and escapes invisible characters. */
export function quoted(text: string): string {
  const cut = text.length > MAX_QUOTED_LENGTH ? `${text.slice(0, MAX_QUOTED_LENGTH)}…` : text;
  const visible = cut.replace(invisible, (character) => {
    if (character === '\n') return '\\n';
    const code = character.codePointAt(0) ?? 0;
    return `\\u${code.toString(16).padStart(4, '0')}`;
  });
  return `"${visible.replaceAll('"', "'")}"`;
}

/** Examples: `clusters.harbour.servers`, `taints[0]`. The root is "the file". */
export function formatPath(path: Path): string {
  if (path.length === 0) return 'the file';
  return path
    .map((part, index) => {
      if (typeof part === 'number') return `[${part}]`;
      const word = /^[\w/.*:-]{1,80}$/.test(part) ? part : quoted(part);
      return index === 0 ? word : `.${word}`;
    })
    .join('');
}

/** The Levenshtein distance. */
export function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let row = 0; row < a.length; row += 1) {
    const current = [row + 1];
    for (let column = 1; column <= b.length; column += 1) {
      const replaced = (previous[column - 1] ?? 0) + (b[column - 1] === a[row] ? 0 : 1);
      const inserted = (current[column - 1] ?? 0) + 1;
      current.push(Math.min(replaced, inserted, (previous[column] ?? 0) + 1));
    }
    previous = current;
  }
  return previous.at(-1) ?? a.length;
}

function normalize(word: string): string {
  return word.toLowerCase().replace(/[-_ ]/g, '');
}

/** Returns the closest known word, or null if none is close. Ignores case, hyphens, underscores and spaces. */
export function nearest(word: string, known: readonly string[]): string | null {
  const short = normalize(word.slice(0, 64));
  const limit = Math.max(1, Math.floor(short.length / 3));
  const ranked = known
    .map((candidate) => ({ candidate, steps: editDistance(short, normalize(candidate)) }))
    .toSorted((a, b) => a.steps - b.steps);
  const [best] = ranked;
  return best !== undefined && best.steps <= limit ? best.candidate : null;
}
