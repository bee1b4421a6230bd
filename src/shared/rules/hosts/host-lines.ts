import { oneLine } from '../text/plain-text.ts';
import { type Address, formatAddress, isUnroutable, normalizeAddress, parseAddress } from './addresses.ts';
import { describeCharacter, hostnameProblem } from './names.ts';

/** A host as entered by the user. */
export interface ParsedHost {
  readonly hostname: string;
  /** False if no name was entered and the hostname was derived from the address. */
  readonly isNamed: boolean;
  /** In canonical form. */
  readonly address: string;
  readonly port: number | null;
  /** Name of the jump host. */
  readonly jump: string | null;
}

/** A non-empty line: either a host, or a sentence that explains the problem. */
export type HostLine =
  | { readonly line: number; readonly typed: string; readonly host: ParsedHost; readonly problem: null }
  | { readonly line: number; readonly typed: string; readonly host: null; readonly problem: string };

/** A host that is already saved in the site. */
export interface ExistingHost {
  readonly hostname: string;
  readonly address: string;
}

/** More than any site needs. Further lines are reported as one problem and not parsed. */
export const MAX_LINES = 5000;

/** The fields of a line, before validation. */
interface LineFields {
  address?: string;
  name?: string;
  port?: string;
  jump?: string;
}

type Column = keyof LineFields;

/**
 * Parses one host per line: an address and a name in either order, then optional `port=…` and `jump=…`, separated by spaces, commas
 * or semicolons. CSV with a header row works too. `#` starts a comment.
 * Every non-empty line is returned, as a host or as a problem, so no input is dropped silently.
 */
export function parseHostLines(text: string, existing: readonly ExistingHost[] = []): readonly HostLine[] {
  const lines = text
    .replace(/^\ufeff/, '')
    .split(/\r\n|\r|\n/)
    .map((typed, index) => ({ line: index + 1, typed, words: wordsIn(typed) }))
    .filter(({ words }) => words.length > 0);
  const [first] = lines;
  if (first === undefined) return [];
  const columns = headerOf(first.words);
  const body = columns === null ? lines : lines.slice(1);
  const read = body.slice(0, MAX_LINES).map(({ line, typed, words }): HostLine => {
    const parsed = columns === null ? parseWords(words) : parseRow(columns, fieldsOf(typed));
    return validateLine({ line, typed: typed.trim() }, parsed);
  });
  const firstExcess = body[MAX_LINES];
  const [header] = columns === null ? [] : unknownColumns(first, columns);
  return [
    ...(header === undefined ? [] : [header]),
    ...rejectDuplicates(read, existing),
    ...(firstExcess === undefined ? [] : [tooMany(firstExcess, body.length)]),
  ];
}

interface SourceLine {
  readonly line: number;
  readonly typed: string;
}

function invalidLine({ line, typed }: SourceLine, problem: string): HostLine {
  return { line, typed: typed.trim(), host: null, problem };
}

function tooMany(at: SourceLine, lines: number): HostLine {
  return invalidLine(
    at,
    `You can add at most ${MAX_LINES} hosts at once, but there are ${lines} lines. Add the rest afterwards.`,
  );
}

function wordsIn(typed: string): readonly string[] {
  const parsed = typed.replace(/(^|[\s,;])#.*$/, '$1');
  return parsed.split(/[\s,;]+/).flatMap((word) => {
    const bare = word.replace(/^"(.*)"$/, '$1');
    return bare === '' ? [] : [bare];
  });
}

const columnNames: ReadonlyMap<string, Column> = new Map([
  ['name', 'name'],
  ['hostname', 'name'],
  ['host', 'name'],
  ['address', 'address'],
  ['ip', 'address'],
  ['ipaddress', 'address'],
  ['port', 'port'],
  ['sshport', 'port'],
  ['jump', 'jump'],
  ['jumphost', 'jump'],
]);

/** Returns null if the line is not a header row. Unknown columns are null. */
function headerOf(words: readonly string[]): readonly (Column | null)[] | null {
  const columns = words.map((word) => columnNames.get(word.toLowerCase().replace(/[\s_-]/g, '')) ?? null);
  return columns.includes('address') && words.every((word) => normalizeAddress(word) === null)
    ? columns
    : null;
}

function unknownColumns(
  headerLine: SourceLine & { readonly words: readonly string[] },
  columns: readonly (Column | null)[],
): HostLine[] {
  const unknown = headerLine.words.filter((_word, index) => columns[index] === null).map(quote);
  if (unknown.length === 0) return [];
  const which =
    unknown.length === 1 ? `Unknown column ${unknown.join()}` : `Unknown columns ${unknown.join(', ')}`;
  return [
    invalidLine(
      headerLine,
      `${which}. Only name, address, port and jump are supported. Remove ${unknown.length === 1 ? 'it' : 'them'}.`,
    ),
  ];
}

/** Splits one CSV row. Quoted fields can contain the separator. */
function fieldsOf(typed: string): readonly string[] {
  const separator = typed.includes(',') ? ',' : typed.includes(';') ? ';' : '\t';
  const fields: string[] = [];
  let field = '';
  let quoted = false;
  for (const character of typed) {
    if (character === '"') quoted = !quoted;
    else if (character === separator && !quoted) {
      fields.push(field.trim());
      field = '';
    } else field += character;
  }
  return [...fields, field.trim()];
}

function parseRow(columns: readonly (Column | null)[], fields: readonly string[]): LineFields | string {
  if (fields.length > columns.length)
    return `This line has ${fields.length} fields, but the header has ${columns.length}.`;
  const parsed: LineFields = {};
  for (const [index, column] of columns.entries()) {
    const field = fields[index] ?? '';
    if (column !== null && field !== '') parsed[column] = field;
  }
  return parsed;
}

/** Assigns the words of a line to fields. @returns the fields, or a sentence that explains the problem. */
function parseWords(words: readonly string[]): LineFields | string {
  const parsed: LineFields = {};
  for (const word of words) {
    const [column, value] = classifyWord(word);
    if (parsed[column] !== undefined) {
      return column === 'name'
        ? `This line has two names, ${quote(parsed[column])} and ${quote(value)}. Keep one.`
        : `This line has more than one ${column}. Keep one.`;
    }
    parsed[column] = value;
  }
  return parsed;
}

function classifyWord(word: string): readonly [Column, string] {
  const named = /^(name|address|port|jump)=(.*)$/i.exec(word);
  if (named !== null) return [columnNames.get((named[1] ?? '').toLowerCase()) ?? 'name', named[2] ?? ''];
  return [looksLikeAddress(word) ? 'address' : 'name', word];
}

/** Also matches malformed addresses, so that they are reported instead of being used as names. */
function looksLikeAddress(word: string): boolean {
  return /^\d+(\.\d*)+(:.*)?$/.test(word) || /^\[?[0-9a-f]*:[0-9a-f:.]+/i.test(word);
}

function validateLine(source: SourceLine, parsed: LineFields | string): HostLine {
  if (typeof parsed === 'string') return invalidLine(source, parsed);
  if (parsed.address === undefined) return invalidLine(source, addressMissing(parsed));
  const split = addressAndPort(parsed.address);
  const address = parseHostAddress(split.address);
  if (typeof address === 'string') return invalidLine(source, address);
  const typedPort = parsed.port ?? split.port;
  const port = portOf(typedPort);
  if (port === 'invalid')
    return invalidLine(source, `${quote(typedPort ?? '')} is not a port from 1 to 65535.`);
  const canonical = formatAddress(address);
  const host = {
    hostname: parsed.name?.toLowerCase() ?? nameFor(canonical),
    isNamed: parsed.name !== undefined,
    address: canonical,
    port,
    jump: parsed.jump ?? null,
  };
  const problem = namesProblem(host, parsed.name ?? host.hostname);
  return problem === null ? { ...source, host, problem: null } : invalidLine(source, problem);
}

function addressMissing({ name, jump, port }: LineFields): string {
  const typed = name ?? jump ?? port ?? '';
  return typed.includes('@')
    ? `${quote(typed)} includes a user name. Enter only the address here, and the login below.`
    : `${quote(typed)} has no address.`;
}

/** @returns the address, or a sentence that explains the problem. */
function parseHostAddress(typed: string): Address | string {
  const address = parseAddress(typed);
  if (address === null) return `${quote(typed)} is not an IP address.`;
  return isUnroutable(address) ? `${quote(typed)} is not the address of a remote host.` : address;
}

function namesProblem({ hostname, jump }: ParsedHost, typed: string): string | null {
  const own = hostnameProblem(hostname);
  if (own !== null) return `${quote(typed)} is not a valid host name: ${own}.`;
  const other = jump === null ? null : hostnameProblem(jump);
  return other === null ? null : `${quote(jump ?? '')} is not a valid jump host name: ${other}.`;
}

function addressAndPort(word: string): { readonly address: string; readonly port: string | undefined } {
  const bracketed = /^\[([^\]]*)\](?::(.*))?$/.exec(word);
  if (bracketed !== null) return { address: bracketed[1] ?? '', port: bracketed[2] };
  const dotted = /^([^:]*):([^:]*)$/.exec(word);
  return dotted === null ? { address: word, port: undefined } : { address: dotted[1] ?? '', port: dotted[2] };
}

function portOf(text: string | undefined): number | null | 'invalid' {
  if (text === undefined) return null;
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return port >= 1 && port <= 65535 ? port : 'invalid';
}

/** Derives a hostname from the address. */
export function nameFor(address: string): string {
  return `host-${address.replace(/::/g, '-x-').replace(/[.:]+/g, '-').replace(/-+/g, '-').replace(/-$/, '')}`;
}

/** Quotes a word for a message. Truncates long words and points out non-ASCII characters. */
function quote(word: string): string {
  const plain = oneLine(word);
  const [nonAscii] = /[^\x20-\x7e]/.exec(plain) ?? [];
  const cut = plain.length > 60 ? `${plain.slice(0, 57)}…` : plain;
  return nonAscii === undefined ? `"${cut}"` : `"${cut}" (with ${describeCharacter(nonAscii)})`;
}

/** Turns lines that reuse a name or an address into problems that point to the first use. */
function rejectDuplicates(
  lines: readonly HostLine[],
  existing: readonly ExistingHost[],
): readonly HostLine[] {
  const names = new Map(existing.map(({ hostname }) => [hostname, 'already used in this site']));
  const addresses = new Map(
    existing.map(({ hostname, address }) => [address, `already used by ${hostname}`]),
  );
  return lines.map((line) => {
    const { host } = line;
    if (host === null) return line;
    const name = names.get(host.hostname);
    if (name !== undefined) return invalidLine(line, `The name ${quote(host.hostname)} is ${name}.`);
    const at = host.port === null ? host.address : `${host.address} port ${host.port}`;
    const address = addresses.get(at);
    if (address !== undefined) return invalidLine(line, `The address ${quote(at)} is ${address}.`);
    names.set(host.hostname, `already used on line ${line.line}`);
    addresses.set(at, `already used on line ${line.line}`);
    return line;
  });
}
