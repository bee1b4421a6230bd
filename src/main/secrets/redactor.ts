import type { StreamRedactor } from '../ports/secrets.ts';

export interface Redactor {
  /** A `document` is a long text, such as a kubeconfig. Only the parts that look like secrets are redacted. */
  register(value: string, as?: 'secret' | 'document'): void;
  redact(text: string): string;
  /** Redacts a stream, where a secret can span two chunks. */
  pieces(): StreamRedactor;
}

/** Has no quotes or backslashes, so that redacted JSON and shell commands stay valid. */
export const REDACTED = '[redacted]';

/** Replaces every form of every secret in one pass, longest first. The regular expression is rebuilt only after a secret is added. */
export function createRedactor(): Redactor {
  const forms = new Set<string>();
  let matcher: Matcher | null = null;
  const redact = (text: string) => {
    if (forms.size === 0) return text;
    matcher ??= buildMatcher(forms);
    return text.replace(matcher.expression, REDACTED);
  };
  const safeEnd = (text: string) => {
    if (forms.size === 0) return text.length;
    matcher ??= buildMatcher(forms);
    return safeEndOf(text, matcher);
  };
  return {
    register: (value, as = 'secret') => {
      const before = forms.size;
      for (const form of secretForms(value, as)) forms.add(form);
      if (forms.size !== before) matcher = null;
    },
    redact,
    pieces: () => {
      let pending = '';
      return {
        push: (piece) => {
          const text = pending + piece;
          const end = safeEnd(text);
          pending = text.slice(end);
          return redact(text.slice(0, end));
        },
        flush: () => {
          const rest = redact(pending);
          pending = '';
          return rest;
        },
        get isBuffering() {
          return pending !== '';
        },
      };
    },
  };
}

interface Matcher {
  readonly expression: RegExp;
  /** Indexed by first character, because there can be thousands of forms and a stream has many small chunks. */
  readonly byFirst: ReadonlyMap<string, readonly string[]>;
  readonly longest: number;
}

function buildMatcher(forms: ReadonlySet<string>): Matcher {
  const longestFirst = [...forms].sort((one, other) => other.length - one.length);
  return {
    expression: new RegExp(longestFirst.map(escapeRegExp).join('|'), 'g'),
    byFirst: Map.groupBy(longestFirst, (form) => form.charAt(0)),
    longest: longestFirst[0]?.length ?? 0,
  };
}

/** Returns the offset up to which the text can be emitted: more input cannot complete a secret before it, and no secret spans it. */
function safeEndOf(text: string, matcher: Matcher): number {
  let end = findPartialSecret(text, matcher, 0);
  for (const match of text.matchAll(matcher.expression)) {
    const after = match.index + match[0].length;
    if (match.index < end && end < after) end = findPartialSecret(text, matcher, after);
  }
  return end;
}

/** Returns the first offset, starting at `from`, where the rest of the text is a prefix of a secret. Otherwise returns the length. */
function findPartialSecret(text: string, { byFirst, longest }: Matcher, from: number): number {
  for (let at = Math.max(from, text.length - longest + 1); at < text.length; at += 1) {
    const left = text.length - at;
    for (const form of byFirst.get(text.charAt(at)) ?? [])
      if (form.length > left && text.endsWith(form.slice(0, left))) return at;
  }
  return text.length;
}

function escapeRegExp(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/-]/g, '\\$&');
}

/** Shorter values would match everywhere and make the text unreadable. */
const MIN_SECRET_LENGTH = 4;
/** Shorter base64 fragments encode less than six bytes and match by chance. */
const MIN_BASE64_LENGTH = 8;
/** In a document, words up to this length are treated as names, not secrets. */
const MAX_NAME_LENGTH = 31;

/** Returns every form in which a secret can appear: as it is, line by line, and encoded for JSON, URLs, shells and base64. */
function secretForms(value: string, as: 'secret' | 'document'): ReadonlySet<string> {
  const forms = new Set<string>();
  for (const plain of plainForms(value, as)) {
    if (plain.trim().length < MIN_SECRET_LENGTH) continue;
    for (const form of encodedForms(plain)) forms.add(form);
  }
  return forms;
}

function plainForms(value: string, as: 'secret' | 'document'): readonly string[] {
  const trimmed = value.trim();
  if (as === 'document') return [trimmed, ...documentParts(trimmed)];
  if (!/[\r\n]/.test(trimmed)) return [value, trimmed, ...tokenPassword(trimmed)];
  return [trimmed, ...secretLines(trimmed)];
}

/** Omits the PEM header and footer, which are the same in every key. */
function secretLines(text: string): readonly string[] {
  return text
    .split(/\r?\n/)
    .map((line) => line.trim())
    .filter((line) => !line.startsWith('-----'));
}

/** `K10<hash>::<user>:<password>`. Logs may show only the last part (K3s and RKE2 docs: token). */
function tokenPassword(text: string): readonly string[] {
  const password = /^K10[0-9a-f]+::(?:[^:]+:)?(.+)$/.exec(text)?.[1];
  return password === undefined ? [] : [password];
}

/** Keys and tokens are long words that contain a digit. If such a word is a base64-encoded private key, its lines are secrets too. */
function documentParts(text: string): readonly string[] {
  const words = text.split(/[\s"',]+/).filter((word) => word.length > MAX_NAME_LENGTH);
  const secrets = words.filter(
    (word) => /^[\w+/=.:-]+$/.test(word) && /\d/.test(word) && !word.includes('://'),
  );
  return secrets.flatMap((word) => [word, ...keyInside(word)]);
}

function keyInside(word: string): readonly string[] {
  const decoded = Buffer.from(word, 'base64').toString('utf8');
  return decoded.startsWith('-----BEGIN ') && decoded.includes('PRIVATE KEY') ? secretLines(decoded) : [];
}

function encodedForms(plain: string): readonly string[] {
  return [
    plain,
    ...jsonForms(plain),
    ...urlForms(plain),
    // The two common ways to escape a single quote in a shell word.
    plain.replaceAll("'", `'\\''`),
    plain.replaceAll("'", `'"'"'`),
    ...base64Forms(plain),
  ];
}

/** Browsers, HTML forms (space is `+`) and Python (keeps `/`) escape different characters. */
function urlForms(plain: string): readonly string[] {
  const browser = encodeURIComponent(plain);
  const strict = browser.replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
  const form = new URLSearchParams({ p: plain }).toString().slice('p='.length);
  return [browser, strict, strict.replaceAll('%2F', '/'), strict.replaceAll('%20', '+'), form];
}

/** Python escapes all non-ASCII characters, and JavaScript does not. */
function jsonForms(plain: string): readonly string[] {
  const json = JSON.stringify(plain).slice(1, -1);
  const ascii = json.replace(
    /[\u0080-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  return [json, ascii];
}

/** Covers the value alone and inside a longer encoded text (`user:password`), in both base64 alphabets. */
function base64Forms(plain: string): readonly string[] {
  const whole = Buffer.from(plain, 'utf8').toString('base64');
  const inner = [0, 1, 2]
    .map((before) => innerBase64(plain, before))
    .filter(({ length }) => length >= MIN_BASE64_LENGTH);
  return [whole, ...inner].flatMap((form) => [
    form,
    form.replaceAll('+', '-').replaceAll('/', '_'),
    form.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', ''),
  ]);
}

/** Returns the base64 characters that depend only on the value, when it starts at byte offset `before` (modulo three). */
function innerBase64(plain: string, before: number): string {
  const bytes = Buffer.concat([Buffer.alloc(before), Buffer.from(plain, 'utf8')]);
  const encoded = bytes.toString('base64').replaceAll('=', '');
  const first = Math.ceil((before * 8) / 6);
  const last = Math.floor((bytes.length * 8) / 6);
  return encoded.slice(first, last);
}
