import { z } from 'zod';
import {
  formatPath,
  formatValue,
  MAX_PROBLEMS,
  mayBeSecret,
  nearest,
  type Path,
  quoted,
  type SiteProblem,
} from '../site-problem.ts';
import { siteFileSchema } from './site-file-schema.ts';

type Issue = z.core.$ZodIssue;

function textPath(path: readonly PropertyKey[]): Path {
  return path.map((part) => (typeof part === 'number' ? part : String(part)));
}

function valueAt(data: unknown, path: Path): unknown {
  let here: unknown = data;
  for (const part of path) {
    if (here === null || typeof here !== 'object' || !Object.hasOwn(here, part)) return undefined;
    // The compiler does not know the keys, but the property exists.
    here = (here as Record<string | number, unknown>)[part];
  }
  return here;
}

function unknownKey(path: Path, key: string): SiteProblem {
  const known = knownKeys(siteFileSchema, path).filter((other) => other !== key);
  const near = nearest(key, known);
  const fix = near === null ? `Remove it. Valid keys: ${known.join(', ')}.` : `Use ${near} instead.`;
  const location = path.length === 0 ? 'at the top level' : `in ${formatPath(path)}`;
  return { path: [...path, key], atKey: true, message: `${quoted(key)} is an unknown key ${location}.`, fix };
}

const mapsOfNames = new Set(['hosts', 'servers', 'clusters', 'credentials']);

/** YAML reads names without colons under `hosts:` as one string. */
function namesWithoutColons(path: Path, value: unknown): SiteProblem | null {
  const last = path.at(-1);
  if (typeof last !== 'string' || !mapsOfNames.has(last)) return null;
  const words = Array.isArray(value)
    ? value.map(String)
    : typeof value === 'string'
      ? value.split(/\s+/)
      : [];
  const [first] = words;
  if (first === undefined || first === '') return null;
  const parsedAs = Array.isArray(value) ? 'a list' : `one string, ${quoted(words.join(' '))}`;
  return {
    path,
    message: `${formatPath(path)} has names without a colon, which YAML reads as ${parsedAs}.`,
    fix: `Write each name as a key on its own line with its settings below it, as in "${first.slice(0, 63)}:".`,
  };
}

function missing(path: Path, expected: string): SiteProblem {
  const name = path.at(-1);
  const above = path.slice(0, -1);
  return {
    path: above,
    atKey: true,
    message: `${typeof name === 'string' ? name : 'an entry'} is missing in ${formatPath(above)}.`,
    fix: `Add ${formatPath(path)}: ${expected}.`,
  };
}

function suggestValue(issue: Issue, value: unknown, expected: string): string {
  const options = issue.code === 'invalid_value' ? issue.values.map(String) : [];
  const near = typeof value === 'string' ? nearest(value, options) : null;
  return near === null ? `Use ${expected}.` : `Use ${near} (${expected}).`;
}

/** An invalid source of a secret, or reference to one, is probably the secret itself, so the message does not quote it. */
function inlineSecret(path: Path, expected: string): SiteProblem {
  return {
    path,
    message: `${formatPath(path)} is not valid. It may contain a secret.`,
    fix: `Use ${expected}. If this is a real secret, change it, because the file may have been copied.`,
  };
}

function hasAccount(path: Path, value: unknown): boolean {
  return typeof value === 'string' && (path[2] === 'proxy' || value.includes('://')) && value.includes('@');
}

function wrongValue(issue: Issue, path: Path, value: unknown): SiteProblem {
  const expected = issue.code === 'custom' ? String(issue.params?.expected ?? '') : issue.message;
  if (value === undefined) return missing(path, expected);
  if (mayBeSecret(path) || hasAccount(path, value)) return inlineSecret(path, expected);
  const bare = namesWithoutColons(path, value);
  if (bare !== null) return bare;
  const why = issue.code === 'custom' ? `: ${issue.message}` : '';
  // The content of a file is refused because it has a secret.
  const shown = path[2] === 'files' && why !== '' ? 'not valid' : formatValue(value);
  const message = `${formatPath(path)} is ${shown}${why === '' ? ', which is not valid' : why}.`;
  return { path, message, fix: suggestValue(issue, value, expected) };
}

/** One zod issue can become several problems: one per unknown key. */
function explainIssue(issue: Issue, data: unknown): readonly SiteProblem[] {
  const path = textPath(issue.path);
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.slice(0, MAX_PROBLEMS).map((key) => unknownKey(path, key));
  }
  return [wrongValue(issue, path, valueAt(data, path))];
}

/** Returns the keys that were probably misspelled, so that they are not also reported as missing. */
function intendedKeys(issues: readonly Issue[]): ReadonlySet<string> {
  const intended = issues.flatMap((issue) => {
    if (issue.code !== 'unrecognized_keys') return [];
    const path = textPath(issue.path);
    return issue.keys
      .slice(0, MAX_PROBLEMS)
      .map((key) => JSON.stringify([...path, nearest(key, knownKeys(siteFileSchema, path))]));
  });
  return new Set(intended);
}

/** Converts zod issues to messages for the user. */
export function explainIssues(issues: readonly Issue[], data: unknown): readonly SiteProblem[] {
  const intended = intendedKeys(issues);
  const relevant = issues.filter(({ path }) => {
    const missing = valueAt(data, textPath(path)) === undefined;
    return !missing || !intended.has(JSON.stringify(path));
  });
  return relevant.flatMap((issue) => explainIssue(issue, data));
}

function unwrap(schema: z.core.$ZodType): z.core.$ZodType {
  return schema instanceof z.ZodOptional || schema instanceof z.ZodNullable
    ? unwrap(schema.unwrap())
    : schema;
}

function childSchema(schema: z.core.$ZodType, part: string | number): z.core.$ZodType | null {
  const here = unwrap(schema);
  if (here instanceof z.ZodObject) return here.shape[part] ?? null;
  if (here instanceof z.ZodRecord) return here.valueType;
  return here instanceof z.ZodArray ? here.element : null;
}

/** Returns the keys allowed in the map at `path`. The list is empty if any key is allowed, or if the value is not a map. */
export function knownKeys(root: z.core.$ZodType, path: Path): readonly string[] {
  let schema: z.core.$ZodType | null = root;
  for (const part of path) {
    schema = childSchema(schema, part);
    if (schema === null) return [];
  }
  const here = unwrap(schema);
  if (here instanceof z.ZodDiscriminatedUnion)
    return [...new Set(here.options.flatMap((option) => knownKeys(option, [])))];
  return here instanceof z.ZodObject ? Object.keys(here.shape) : [];
}
