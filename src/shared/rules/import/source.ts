import { parseDocument } from 'yaml';
import { hostImportText } from '../../words/host-import.ts';

export interface SourceFile {
  /** The path below the inventory's directory, with "/" as the separator. */
  readonly name: string;
  readonly text: string;
}

/** Every format is first read into this form, with the variable names of Ansible. */
export interface SourceHost {
  readonly name: string;
  /** Includes the parent groups. */
  readonly groups: readonly string[];
  readonly variables: ReadonlyMap<string, unknown>;
}

/** Reports something that was not imported, as a full sentence. */
export type AddNote = (note: string) => void;

/** Replaces an encrypted value. Like any template that cannot be resolved, it is never imported. */
const ENCRYPTED = '{{ (encrypted) }}';

/** Replaces a template that needs Ansible, and a value of the wrong type. */
export const UNRESOLVED = '{{}}';

export function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean'
    ? String(value)
    : UNRESOLVED;
}

export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

export function entriesOf(value: unknown): readonly (readonly [string, unknown])[] {
  return isRecord(value) ? Object.entries(value) : [];
}

/** A single value counts as a list of one. */
export function listOf(value: unknown): readonly unknown[] {
  return value === undefined || value === null ? [] : [value].flat();
}

export function linesOf(text: string): readonly { readonly line: number; readonly text: string }[] {
  return text.split(/\r\n|\r|\n/).map((line, index) => ({ line: index + 1, text: line.trim() }));
}

/** Parses YAML 1.1, as Ansible does, or JSON. @returns undefined if the file cannot be read. */
export function parseData({ name, text }: SourceFile, addNote: AddNote): unknown {
  if (text.startsWith('$ANSIBLE_VAULT')) {
    addNote(hostImportText.encrypted(name));
    return undefined;
  }
  const customTags = [
    { tag: '!unsafe', resolve: (value: string) => value },
    { tag: '!vault', resolve: () => ENCRYPTED },
  ];
  let line = 1;
  try {
    const document = parseDocument(text, {
      version: '1.1',
      uniqueKeys: false,
      logLevel: 'error',
      customTags,
    });
    const [error] = document.errors.filter(({ code }) => code !== 'MULTIPLE_DOCS');
    if (error === undefined) {
      if (document.errors.length > 0) addNote(hostImportText.moreDocuments(name));
      // The detour through JSON refuses circular aliases.
      return JSON.parse(JSON.stringify(document.toJS({ maxAliasCount: 10_000 })), unwrap);
    }
    line = error.linePos?.[0].line ?? 1;
  } catch {
    // Too many aliases, or nested too deeply. This is reported like a syntax error.
  }
  addNote(hostImportText.invalidYaml(hostImportText.at(name, line)));
  return undefined;
}

/** `ansible-inventory --list` wraps tagged values in an object. */
function unwrap(_key: string, value: unknown): unknown {
  if (!isRecord(value)) return value;
  return '__ansible_vault' in value ? ENCRYPTED : (value.__ansible_unsafe ?? value);
}

/** Splits a line as a shell does, up to a comment. @returns null if a quote is not closed. */
export function splitWords(line: string): readonly string[] | null {
  const words: string[] = [];
  for (const [word] of line.matchAll(/(?:"[^"]*"|'[^']*'|[^\s"'])+|["']/g)) {
    if (word.startsWith('#')) break;
    if (word === '"' || word === "'") return null;
    words.push(word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'));
  }
  return words;
}

/** Splits at the first "=". The value is undefined if there is none. */
export function splitAssignment(word: string): readonly [string, string | undefined] {
  const at = word.indexOf('=');
  return at === -1 ? [word, undefined] : [word.slice(0, at).trim(), word.slice(at + 1).trim()];
}
