import type { NodeRole } from '../../model/node.ts';
import { hostImportText as text } from '../../words/host-import.ts';
import { formatAddress, isUnroutable, normalizeAddress, parseAddress } from '../hosts/addresses.ts';
import { type ExistingHost, nameFor } from '../hosts/host-lines.ts';
import { hostnameProblem } from '../hosts/names.ts';
import { type Hop, type ImportedLogin, isPort, readHops, readLogin } from './connection.ts';
import { type HostSettings, type NodeSettings, readSettings } from './settings.ts';
import { type AddNote, type SourceHost, textOf } from './source.ts';
import { type VariableReader, variableReader } from './variables.ts';

export interface ImportedHost extends NodeSettings {
  readonly hostname: string;
  readonly address: string;
  readonly externalAddress: string | null;
  /** Whether SSH uses the external address. */
  readonly useExternalAddress: boolean;
  readonly port: number | null;
  readonly jump: string | null;
  readonly role: NodeRole | null;
  readonly login: ImportedLogin;
  readonly cluster: HostSettings['cluster'];
}

const groupName = (words: string) =>
  new RegExp(`^(?:(?:k3s|rke2|k8s|kube|kubernetes|k0s|cluster)[-_]?)?(?:${words})(?:[-_]?nodes?)?s?$`, 'i');
const serverGroup = groupName(
  'server|master|control[-_]?plane|controller|control|cp|initial_server|joining_server',
);
const agentGroup = groupName('agent|worker|node');

export const isServerGroup = (name: string) => serverGroup.test(name);

/** A host in both kinds of group is a server, because servers run workloads too. */
function roleOf({ groups }: SourceHost): NodeRole | null {
  if (groups.some(isServerGroup)) return 'server';
  return groups.some((name) => agentGroup.test(name)) ? 'agent' : null;
}

export interface Surroundings {
  /** Lowercase name → address, from a hosts file or leases. */
  readonly addresses: ReadonlyMap<string, string>;
  readonly existing: readonly ExistingHost[];
  readonly addNote: AddNote;
}

interface Candidate {
  readonly host: ImportedHost;
  readonly source: SourceHost;
  readonly hops: readonly Hop[];
}

/** Turns hosts with Ansible variables into Muster's. Every host is imported or named in a note. */
export function readHosts(
  sources: readonly SourceHost[],
  surroundings: Surroundings,
): readonly ImportedHost[] {
  const { addNote } = surroundings;
  const rejected = new Set<string>();
  const overridden = new Set<string>();
  const passwordSets = new Map<string, number>();
  const readers = sources.map((source) => ({
    source,
    reader: variableReader(source, {
      reject: (name) => rejected.add(name),
      override: (key) => overridden.add(key),
    }),
  }));
  const skip = ({ name }: SourceHost, reason: string) =>
    addNote(text.skipped(/^[\w.:-]{1,80}$/.test(name) ? name : text.unnamed, reason));
  const candidates = readers.flatMap(({ source, reader }) => {
    const read = readHost(source, reader, { ...surroundings, passwordSets });
    if (typeof read !== 'string') return [read];
    skip(source, read);
    return [];
  });
  const hosts = withJumps(withoutDuplicates(candidates, surroundings.existing, skip), surroundings, skip);
  const unread = new Set(readers.flatMap(({ reader }) => reader.unread()));
  // A variable of group `all` may be meant for only one role.
  for (const { source, reader } of readers) {
    const own = new Set(reader.unread());
    for (const name of source.variables.keys()) if (!own.has(name)) unread.delete(name);
  }
  if (rejected.size > 0) addNote(text.unusable(nameList(rejected)));
  if (overridden.size > 0) addNote(text.overridden(nameList(overridden)));
  if (unread.size > 0) addNote(text.unknownVariables(nameList(unread)));
  if (hosts.some(({ login }) => login.hasPassword || login.hasSudoPassword)) addNote(text.passwords);
  return hosts;
}

/** Anything that does not look like a name could be part of a secret. */
function nameList(names: ReadonlySet<string>): string {
  return [...new Set([...names].map((name) => (/^[\w.+-]{1,80}$/.test(name) ? name : '…')))].join(', ');
}

function remoteAddress(name: string, { addresses }: Surroundings): string | null {
  const address = parseAddress(addresses.get(name.toLowerCase()) ?? name);
  return address === null || isUnroutable(address) ? null : formatAddress(address);
}

/** @returns the host, or why it is skipped. */
function readHost(
  source: SourceHost,
  reader: VariableReader,
  context: Surroundings & { readonly passwordSets: Map<string, number> },
): Candidate | string {
  const role = roleOf(source);
  const { node, nodeIp, externalIp, cluster } = readSettings(reader, role);
  const login = readLogin(source, reader, context.passwordSets);
  const hops = readHops(reader);
  const target = readTarget(source, reader, nodeIp, context);
  if (typeof target === 'string') return target;
  if (hops === null) return text.reasons.jump;
  const isNamed = normalizeAddress(source.name) === null;
  const hostname = isNamed
    ? source.name.toLowerCase().replaceAll('_', '-')
    : nameFor(normalizeAddress(source.name) ?? '');
  const problem = hostnameProblem(hostname);
  if (problem !== null) return text.reasons.name(problem);
  if (isNamed && hostname !== source.name) context.addNote(text.renamed(source.name, hostname));
  const address = normalizeAddress(nodeIp ?? '') ?? target.address;
  const useExternalAddress = address !== target.address;
  const externalAddress = useExternalAddress ? target.address : externalIp;
  const { port } = target;
  return {
    source,
    hops,
    host: {
      ...node,
      hostname,
      address,
      externalAddress,
      useExternalAddress,
      port,
      jump: null,
      role,
      login,
      cluster,
    },
  };
}

function readTarget(
  source: SourceHost,
  reader: VariableReader,
  nodeIp: string | null,
  context: Surroundings,
) {
  const name = textOf(reader.value('ansible_host', 'ansible_ssh_host') ?? source.name);
  const port = reader.value('ansible_port', 'ansible_ssh_port');
  const connection = reader.text(['ansible_connection']) ?? 'ssh';
  if (!/ssh|smart|paramiko/.test(connection)) return text.reasons.notSsh;
  if (port !== undefined && !isPort(textOf(port))) return text.reasons.port;
  const address = remoteAddress(name, context);
  if (address === null && normalizeAddress(name) !== null) return text.reasons.local;
  const usable = address ?? normalizeAddress(nodeIp ?? '');
  return usable === null
    ? text.reasons.noAddress
    : { address: usable, port: port === undefined ? null : Number(port) };
}

type Skip = (source: SourceHost, reason: string) => void;

const sshAddress = ({ address, externalAddress, useExternalAddress }: ImportedHost) =>
  useExternalAddress ? externalAddress : address;

function withoutDuplicates(
  candidates: readonly Candidate[],
  existing: readonly ExistingHost[],
  skip: Skip,
): readonly Candidate[] {
  const names = new Set(existing.map(({ hostname }) => hostname));
  const owners = new Map(existing.map(({ hostname, address }) => [`${address} 22`, hostname]));
  return candidates.filter(({ host, source }) => {
    const at = `${sshAddress(host)} ${host.port ?? 22}`;
    const other = owners.get(at);
    if (names.has(host.hostname) || other !== undefined) {
      skip(
        source,
        other === undefined || other === host.hostname
          ? text.reasons.nameTaken
          : text.reasons.addressTaken(other),
      );
      return false;
    }
    names.add(host.hostname);
    owners.set(at, host.hostname);
    return true;
  });
}

/** Sets the jump hosts, and adds those that only SSH options name. kubespray reaches all hosts through the one named `bastion`. */
function withJumps(
  candidates: readonly Candidate[],
  surroundings: Surroundings,
  skip: Skip,
): readonly ImportedHost[] {
  const known = new Map<string, string>();
  for (const { hostname, address } of surroundings.existing)
    known.set(hostname, hostname).set(`${address} 22`, hostname);
  for (const { host, source } of candidates)
    known.set(source.name, host.hostname).set(`${sshAddress(host)} ${host.port ?? 22}`, host.hostname);
  const isKubespray = candidates.some(({ source }) => source.groups.some((name) => /^kube[-_]/.test(name)));
  const bastion =
    (isKubespray && candidates.find(({ source }) => source.name === 'bastion')?.host.hostname) || null;
  const added: ImportedHost[] = [];
  const resolve = (hop: Hop, jump: string | null, behind: ImportedHost): string | null => {
    const address = remoteAddress(hop.host, surroundings);
    const at = `${address} ${hop.port ?? 22}`;
    const name = known.get(at) ?? (hop.port === null || address === null ? known.get(hop.host) : undefined);
    if (name !== undefined || address === null) return name ?? null;
    const host = jumpHost({ ...hop, host: address }, jump, behind);
    added.push(host);
    known.set(at, host.hostname);
    return host.hostname;
  };
  const hosts = candidates.flatMap(({ host, source, hops }) => {
    let jump = hops.length === 0 && host.hostname !== bastion ? bastion : null;
    for (const hop of hops) {
      const next = resolve(hop, jump, host);
      // The options of group `all` also apply to the jump host itself.
      if (next === host.hostname) break;
      if (next === null) {
        skip(source, text.reasons.jump);
        return [];
      }
      jump = next;
    }
    return [{ ...host, jump }];
  });
  return [...hosts, ...added];
}

function jumpHost(
  { host, port, user, keyPath }: Hop,
  jump: string | null,
  { login }: ImportedHost,
): ImportedHost {
  return {
    hostname: nameFor(host).replace('host', 'jump') + (port === null || port === 22 ? '' : `-${port}`),
    address: host,
    externalAddress: null,
    useExternalAddress: false,
    port,
    jump,
    role: null,
    login: { user: user ?? login.user, keyPath, passwordSet: 0, hasPassword: false, hasSudoPassword: false },
    labels: {},
    taints: [],
    variables: {},
    cluster: {},
  };
}
