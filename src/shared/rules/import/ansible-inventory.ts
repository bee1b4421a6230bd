import { hostImportText as text } from '../../words/host-import.ts';
import { normalizeAddress } from '../hosts/addresses.ts';
import { MAX_LINES } from '../hosts/host-lines.ts';
import {
  type AddNote,
  entriesOf,
  isRecord,
  linesOf,
  listOf,
  parseData,
  type SourceFile,
  type SourceHost,
  splitAssignment,
  splitWords,
  textOf,
} from './source.ts';

/** Each host gets a copy of its groups' variables. This limits all copies together. */
const MAX_VALUES = 5_000_000;

type Assignments = readonly (readonly [string, unknown])[];

interface Member {
  readonly parents: Set<string>;
  readonly variables: Map<string, unknown>;
}

interface Inventory {
  readonly hosts: Map<string, Member>;
  readonly groups: Map<string, Member>;
  /** Group → its own hosts, in the order of the file. */
  readonly order: Map<string, Set<string>>;
  readonly addNote: AddNote;
}

/**
 * Reads inventories with their `group_vars` and `host_vars` (Ansible docs: how to build your inventory).
 * @param isFirstGroup the hosts of these groups come first, because the first server of a group is the initial one.
 */
export function readInventory(
  files: {
    readonly ini: readonly SourceFile[];
    readonly yaml: readonly SourceFile[];
    readonly variables: readonly SourceFile[];
  },
  isFirstGroup: (name: string) => boolean,
  addNote: AddNote,
): readonly SourceHost[] {
  const inventory: Inventory = { hosts: new Map(), groups: new Map(), order: new Map(), addNote };
  memberOf(inventory.groups, 'all');
  for (const file of files.ini) readIni(inventory, file);
  for (const file of files.yaml) readYaml(inventory, file);
  const fromFiles = readVariableFiles(inventory, files.variables);
  const depths = depthsOf(inventory.groups);
  const first = [...inventory.order].flatMap(([group, hosts]) => (isFirstGroup(group) ? [...hosts] : []));
  const members = [...inventory.groups.values()].map(({ variables }) => variables.size);
  const shared = [
    ...members,
    ...[...fromFiles].map(([name, list]) => (name.startsWith('group_vars/') ? [...list].length : 0)),
  ];
  const limit = Math.floor(MAX_VALUES / shared.reduce((sum, size) => sum + size, 1));
  const names = [...new Set([...first, ...inventory.hosts.keys()])];
  if (names.length > limit) addNote(text.tooMany(limit));
  return names.slice(0, limit).map((name) => {
    const host = memberOf(inventory.hosts, name);
    const groups = ancestorsOf(inventory, host).toSorted(
      (a, b) => (depths.get(a) ?? 0) - (depths.get(b) ?? 0) || (a < b ? -1 : 1),
    );
    // From the lowest precedence to the highest (Ansible docs: understanding variable precedence).
    const variables = new Map([
      ...groups.flatMap((group) => [...memberOf(inventory.groups, group).variables]),
      ...groups.flatMap((group) => fromFiles.get(`group_vars/${group}`) ?? []),
      ...host.variables,
      ...(fromFiles.get(`host_vars/${name}`) ?? []),
    ]);
    return { name, groups, variables };
  });
}

function memberOf(members: Map<string, Member>, name: string): Member {
  const member = members.get(name) ?? { parents: new Set<string>(), variables: new Map<string, unknown>() };
  members.set(name, member);
  return member;
}

function ancestorsOf({ groups }: Inventory, host: Member): string[] {
  const found = new Set(['all', ...host.parents]);
  // A set also iterates over the entries that are added meanwhile.
  for (const name of found) for (const parent of groups.get(name)?.parents ?? []) found.add(parent);
  return [...found];
}

/** The longest path from `all`. The number of rounds is limited, because groups can form a loop. */
function depthsOf(groups: Inventory['groups']): ReadonlyMap<string, number> {
  const depths = new Map<string, number>();
  for (let round = 0; round < 10; round += 1) {
    for (const [name, { parents }] of groups) {
      const deepest = [...parents].reduce((most, parent) => Math.max(most, depths.get(parent) ?? 0), 0);
      if (name !== 'all') depths.set(name, deepest + 1);
    }
  }
  return depths;
}

function addHosts(
  inventory: Inventory,
  entry: { group: string; pattern: string; where: string },
  variables: Assignments,
): void {
  const { hosts, order, addNote } = inventory;
  const [pattern, port] = splitPort(entry.pattern);
  const names = expandRanges(pattern);
  if (names === null) addNote(text.invalidRange(entry.where, MAX_LINES));
  const inGroup = order.get(entry.group) ?? new Set();
  order.set(entry.group, inGroup);
  for (const name of names ?? []) {
    if (hosts.size >= MAX_LINES && !hosts.has(name)) {
      addNote(text.tooMany(MAX_LINES));
      return;
    }
    const host = memberOf(hosts, name);
    host.parents.add(entry.group);
    inGroup.add(name);
    if (port !== undefined) host.variables.set('ansible_port', port);
    for (const [key, value] of variables) host.variables.set(key, value);
  }
}

function splitPort(pattern: string): readonly [string, string | undefined] {
  if (normalizeAddress(pattern) !== null) return [pattern, undefined];
  const [, host = pattern, port] = /^(.*):(\d+)$/.exec(pattern) ?? [];
  return [normalizeAddress(host.replace(/^\[(.*)\]$/, '$1')) ?? host, port];
}

/** Expands `node[01:10]`, `db-[a:c]` and `n[1:9:2]`. @returns null for an invalid or huge range. */
function expandRanges(pattern: string): readonly string[] | null {
  if (pattern.length > 255) return null;
  let names = [''];
  for (const [index, part] of pattern.split(/\[([^\]]*)\]/).entries()) {
    const values = index % 2 === 0 ? [part] : rangeValues(part);
    if (values.length === 0 || names.length * values.length > MAX_LINES) return null;
    names = names.flatMap((name) => values.map((value) => name + value));
  }
  return names;
}

function rangeValues(range: string): readonly string[] {
  const [, from = '', to = '', step = '1'] = /^(\d*|[a-z]):(\d+|[a-z])(?::([1-9]\d*))?$/i.exec(range) ?? [];
  const isLetters = /^[a-z]{2}$/i.test(from + to);
  const [first, last] = isLetters
    ? [from.charCodeAt(0), to.charCodeAt(0)]
    : [Number(from), Number.parseInt(to, 10)];
  const length = Math.floor((last - first) / Number(step)) + 1;
  if (!(length <= MAX_LINES)) return [];
  return Array.from({ length }, (_, index) => {
    const value = first + index * Number(step);
    return isLetters ? String.fromCharCode(value) : String(value).padStart(from.length, '0');
  });
}

export const INI_SECTION = /^\[([^\s:\]]+)(?::(vars|children|hosts))?\]\s*(?:[#;].*)?$/;

function readIni(inventory: Inventory, file: SourceFile): void {
  let section = { group: 'ungrouped', kind: 'hosts' };
  for (const { line, text: content } of linesOf(file.text)) {
    if (/^(?:[#;]|$)/.test(content)) continue;
    const where = text.at(file.name, line);
    const [, group, kind = 'hosts'] = INI_SECTION.exec(content) ?? [];
    if (group !== undefined) {
      section = { group, kind };
      memberOf(inventory.groups, group);
      continue;
    }
    // The hosts below a broken header must not get the role of the group above it.
    if (/^\[[^\]]*$|^\[[^\]]*\]$/.test(content)) section = { group: 'ungrouped', kind: 'invalid' };
    if (!readIniLine(inventory, { ...section, where }, content)) inventory.addNote(text.unknownLine(where));
  }
}

/** @returns whether the line was understood. */
function readIniLine(
  inventory: Inventory,
  { group, kind, where }: { group: string; kind: string; where: string },
  content: string,
): boolean {
  if (kind === 'vars') {
    const [key, value] = splitAssignment(content);
    if (value === undefined) return false;
    const quoted = /^(["'])(.*)\1(?:\s*#.*)?$/.exec(value)?.[2];
    memberOf(inventory.groups, group).variables.set(key, quoted ?? value.replace(/\s#.*/, '').trim());
    return true;
  }
  const [pattern, ...words] = splitWords(content) ?? [];
  const variables = words.map(splitAssignment);
  if (kind === 'invalid' || pattern === undefined || pattern.includes('=')) return false;
  if (variables.some(([, value]) => value === undefined)) return false;
  if (kind === 'children') memberOf(inventory.groups, pattern).parents.add(group);
  else addHosts(inventory, { group, pattern, where }, variables);
  return true;
}

/** Also reads the JSON of `ansible-inventory --list`, which has lists of names instead of maps. */
function readYaml(inventory: Inventory, file: SourceFile): void {
  const data = parseData(file, inventory.addNote);
  for (const [name, body] of entriesOf(data))
    if (name !== '_meta') readGroup(inventory, file.name, name, body);
  if (!isRecord(data) || !isRecord(data._meta)) return;
  for (const [pattern, variables] of entriesOf(data._meta.hostvars))
    addHosts(inventory, { group: 'all', pattern, where: file.name }, entriesOf(variables));
}

function readGroup(inventory: Inventory, where: string, group: string, body: unknown): void {
  const { variables } = memberOf(inventory.groups, group);
  const { hosts, children, vars, ...rest } = isRecord(body)
    ? body
    : { hosts: body, children: null, vars: null };
  if (Object.keys(rest).length > 0) inventory.addNote(text.invalidGroup(where, group));
  for (const [key, value] of entriesOf(vars)) variables.set(key, value);
  const names = typeof hosts === 'string' ? hosts.trim().split(/\s+/) : null;
  if (names !== null && names.length > 1) inventory.addNote(text.missingColons(where, group));
  for (const [pattern, own] of namedEntries(names ?? hosts))
    addHosts(inventory, { group, pattern, where }, entriesOf(own));
  for (const [child, childBody] of namedEntries(children)) {
    memberOf(inventory.groups, child).parents.add(group);
    readGroup(inventory, where, child, childBody);
  }
}

function namedEntries(value: unknown): Assignments {
  return listOf(value).flatMap((item) =>
    isRecord(item) ? entriesOf(item) : [[textOf(item), null] as const],
  );
}

/** @returns the variables by owner, such as `group_vars/all`. */
function readVariableFiles(
  inventory: Inventory,
  files: readonly SourceFile[],
): ReadonlyMap<string, Assignments> {
  const found = new Map<string, Assignments>();
  for (const file of files.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const owner = ownerOf(inventory, file.name);
    if (owner === null) inventory.addNote(text.unknownFile(file.name));
    else found.set(owner, [...(found.get(owner) ?? []), ...entriesOf(parseData(file, inventory.addNote))]);
  }
  return found;
}

/** A file that was dropped without its directory belongs to the group or host that it is named after. */
function ownerOf({ groups, hosts }: Inventory, path: string): string | null {
  const [, kind, entry = path] = /(?:^|\/)(group_vars|host_vars)\/([^/]+)/.exec(path) ?? [];
  const name = entry.replace(/\.(?:ya?ml|json)$/, '');
  if (kind !== 'host_vars' && groups.has(name)) return `group_vars/${name}`;
  return kind !== 'group_vars' && hosts.has(name) ? `host_vars/${name}` : null;
}
