import { hostImportText as text } from '../../words/host-import.ts';
import { type ExistingHost, MAX_LINES, parseHostLines } from '../hosts/host-lines.ts';
import { oneLine } from '../text/plain-text.ts';
import { INI_SECTION, readInventory } from './ansible-inventory.ts';
import {
  DNSMASQ_LEASE,
  KEA_HEADER,
  type ListedHost,
  readHostsFile,
  readK0sctl,
  readLeases,
  readNodeList,
  readPlainList,
} from './other-formats.ts';
import { type ImportedHost, isServerGroup, readHosts } from './read-hosts.ts';
import { type AddNote, linesOf, type SourceFile } from './source.ts';

export type HostFormat = keyof typeof text.formats;

export interface HostImport {
  /** The names of the formats, for the user. */
  readonly formats: readonly string[];
  /** The first server is the initial one. */
  readonly hosts: readonly ImportedHost[];
  /** Null if no host has a role. */
  readonly cluster: ImportedHost['cluster'] | null;
  /** Everything that was not imported, or was changed. */
  readonly notes: readonly string[];
}

const VARIABLE_FILE = /(?:^|\/)(?:group|host)_vars\//;

/** Whether a path below an inventory's directory is read. Like Ansible, this skips hidden files, backups and documentation. */
export function isInventoryPath(path: string): boolean {
  const isIgnored = /(?:^|\/)\.|(?:~|\.(?:cfg|md|rst|retry|orig|bak|swp|pyc))$/.test(path);
  return !isIgnored && (!path.includes('/') || /^(?:group|host)_vars\/(?:[^/]+\/){0,2}[^/]*$/.test(path));
}

/** Looks only at the content, so that a file with a syntax error is still recognized. Null for a site file and anything else. */
export function detectFormat(content: string): HostFormat | null {
  if (/^["']?muster["']?[ \t]*:|^\s{0,8}\{\s{0,8}"muster"/m.test(content)) return null;
  if (/^apiVersion:[ \t]*["']?k0sctl\./m.test(content)) return 'k0sctl';
  if (
    /^[ \t]+(?:hosts|children)[ \t]*:|"(?:hosts|children|hostvars)"[ \t]*:|^[\w-]+:[ \t]*\{[ \t]*(?:hosts|children):/m.test(
      content,
    )
  )
    return 'yaml';
  if (/^\s{0,8}[[{]\s{0,8}[{"]/.test(content) && /"role\\?"/.test(content)) return 'nodes';
  if (
    /^[ \t]*lease[ \t]+[\d.]+\s*\{/m.test(content) ||
    KEA_HEADER.test(content) ||
    DNSMASQ_LEASE.test(content)
  )
    return 'leases';
  return detectLineFormat(content);
}

/** A host, then only assignments up to an Ansible variable. One regular expression for this would backtrack exponentially. */
function hasAnsibleVariable([host = '', ...words]: readonly string[]): boolean {
  const at = words.findIndex((word) => /^ansible_\w+=/.test(word));
  return !host.endsWith(':') && at >= 0 && words.slice(0, at).every((word) => word.includes('='));
}

function detectLineFormat(content: string): HostFormat | null {
  const lines = linesOf(content)
    .map((line) => line.text)
    .filter((line) => !/^(?:[#;]|$)/.test(line));
  const isIni = (line: string) =>
    INI_SECTION.test(line) || /^[\w.-]+\[\w+:[\w:]+\]/.test(line) || hasAnsibleVariable(line.split(/\s+/));
  if (lines.some(isIni)) return 'ini';
  // A hosts file differs from Muster's own lines only by its loopback entries and its aliases.
  const isHostsEntry = (line: string) =>
    /^(?:127\.[\d.]+|::1)\s+[a-z]|^[\da-f]*[.:][\da-f.:]+(?:\s+[a-z][\w.-]*){2,}\s*(?:#|$)/i.test(line);
  const hasOwnSyntax = lines.some((line) => /^[^#]*[=,]/.test(line));
  if (lines.some(isHostsEntry) && !hasOwnSyntax) return 'hosts';
  const parsed = parseHostLines(content);
  const valid = parsed.filter(({ host }) => host !== null).length;
  return valid > 0 && valid * 2 >= parsed.length ? 'list' : null;
}

const listReaders = { hosts: readHostsFile, leases: readLeases, list: readPlainList } as const;

/**
 * Reads hosts, roles, logins and settings from the files of other tools. Never throws: what cannot be read becomes a note.
 * Next to an inventory, a hosts file or a lease file only provides the addresses of its names.
 */
export function importHosts(
  files: readonly SourceFile[],
  existing: readonly ExistingHost[] = [],
): HostImport {
  const notes = new Set<string>();
  const addNote = (note: string) => void notes.add(oneLine(note));
  const detected = files.map(({ name, text: content }) => {
    const file = { name, text: content.replace(/^\ufeff/, '') };
    return { ...file, format: VARIABLE_FILE.test(name) ? null : detectFormat(file.text) };
  });
  const of = (wanted: HostFormat | null) => detected.filter(({ format }) => format === wanted);
  const inventory = [
    ...readInventory({ ini: of('ini'), yaml: of('yaml'), variables: of(null) }, isServerGroup, addNote),
    ...of('k0sctl').flatMap((file) => readK0sctl(file, addNote)),
    ...of('nodes').flatMap((file) => readNodeList(file, addNote)),
  ];
  const listed = (['hosts', 'leases', 'list'] as const).flatMap((format) =>
    of(format).flatMap((file) => {
      if (inventory.length > 0) addNote(text.lookupOnly(file.name));
      return listReaders[format](file, addNote);
    }),
  );
  const sources = inventory.length > 0 ? inventory : withAliasNotes(listed, addNote);
  if (sources.length > MAX_LINES) addNote(text.tooMany(MAX_LINES));
  const names = inventory.length > 0 ? listed.toReversed() : [];
  const addresses = new Map(
    names.flatMap(({ name, aliases, address }) =>
      [name, ...aliases].map((one) => [one.toLowerCase(), address] as const),
    ),
  );
  const hosts = readHosts(sources.slice(0, MAX_LINES), { addresses, existing, addNote });
  const formats = [
    ...new Set(detected.flatMap(({ format }) => (format === null ? [] : [text.formats[format]]))),
  ];
  return { formats, ...withCluster(hosts, inventory.length > 0, addNote), notes: [...notes] };
}

function withAliasNotes(listed: readonly ListedHost[], addNote: AddNote): readonly ListedHost[] {
  for (const { name, aliases } of listed) if (aliases.length > 0) addNote(text.aliases(name));
  return listed;
}

function withCluster(
  hosts: readonly ImportedHost[],
  hasGroups: boolean,
  addNote: AddNote,
): Pick<HostImport, 'hosts' | 'cluster'> {
  const jumps = new Set(hosts.map(({ jump }) => jump));
  const spares = hosts.filter(({ role, hostname }) => role === null && !jumps.has(hostname));
  if (hasGroups && spares.length > 0) addNote(text.noRole(spares.map(({ hostname }) => hostname).join(', ')));
  const servers = hosts.filter(({ role }) => role === 'server');
  const [first] = servers;
  if (first === undefined) {
    if (hosts.some(({ role }) => role !== null)) addNote(text.noServer);
    return { hosts: hosts.map((host) => ({ ...host, role: null })), cluster: null };
  }
  const { tlsSans: _own, ...settings } = first.cluster;
  for (const [key, value] of Object.entries(settings)) {
    const differs = servers.some(({ cluster }) => new Map(Object.entries(cluster)).get(key) !== value);
    if (differs) addNote(text.differs(key));
  }
  const tlsSans = [...new Set(servers.flatMap(({ cluster }) => cluster.tlsSans ?? []))];
  return { hosts, cluster: { ...settings, ...(tlsSans.length > 0 && { tlsSans }) } };
}
