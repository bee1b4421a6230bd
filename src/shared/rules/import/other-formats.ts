import { hostImportText as text } from '../../words/host-import.ts';
import { isUnroutable, normalizeAddress, parseAddress } from '../hosts/addresses.ts';
import { parseHostLines } from '../hosts/host-lines.ts';
import {
  type AddNote,
  entriesOf,
  isRecord,
  linesOf,
  listOf,
  parseData,
  type SourceFile,
  type SourceHost,
  textOf,
} from './source.ts';

/** A host of a list that has no groups. */
export interface ListedHost extends SourceHost {
  readonly address: string;
  readonly aliases: readonly string[];
}

function listed(address: string, names: readonly string[], more: Record<string, unknown> = {}): ListedHost {
  const [name = address, ...aliases] = names;
  return {
    name,
    address,
    aliases,
    groups: [],
    variables: new Map(Object.entries({ ansible_host: address, ...more })),
  };
}

/** hosts(5). The entries for loopback and multicast, which every such file has, are dropped without a note. */
export function readHostsFile(file: SourceFile, addNote: AddNote): readonly ListedHost[] {
  return linesOf(file.text).flatMap(({ line, text: content }) => {
    const [first = '', ...names] = content.replace(/#.*/, '').trim().split(/\s+/);
    if (first === '' || /^(?:ip6-|localhost|broadcasthost)/.test(names[0] ?? '')) return [];
    const address = parseAddress(first);
    if (address !== null) return isUnroutable(address) ? [] : [listed(first, names)];
    addNote(text.unknownLine(text.at(file.name, line)));
    return [];
  });
}

/** Muster's own lines, and CSV. */
export function readPlainList(file: SourceFile, addNote: AddNote): readonly ListedHost[] {
  return parseHostLines(file.text).flatMap(({ line, host }) => {
    if (host !== null)
      return [listed(host.address, [host.hostname], { ansible_port: host.port, muster_jump: host.jump })];
    addNote(text.unknownLine(text.at(file.name, line)));
    return [];
  });
}

export const ISC_LEASE = /^[ \t]*lease[ \t]+(\S+)\s*\{([^{}]*)\}/gm;
export const KEA_HEADER = /^address,(?:hwaddr|duid),/;
/** Expiry, MAC address (or IAID for IPv6), address, name, client id. */
export const DNSMASQ_LEASE = /^\d+[ \t]+[0-9a-f:-]+[ \t]+([0-9a-f]*[.:][0-9a-f.:]+)[ \t]+(\S+)/im;

interface Lease {
  readonly address: string;
  readonly name: string;
  readonly isActive: boolean;
}

/** Reads the lease files of ISC dhcpd, Kea and dnsmasq. They are logs, so the last entry for an address counts. */
export function readLeases(file: SourceFile, addNote: AddNote): readonly ListedHost[] {
  const isc = [
    ...file.text.replace(/"(?:\\.|[^"\\\n])*"/g, (quoted) => quoted.replace(/[{}]/g, '')).matchAll(ISC_LEASE),
  ];
  const leases = isc.length === 0 ? leaseLines(file, addNote) : isc.map(iscLease);
  return [...new Map(leases.map((lease) => [lease.address, lease])).values()].flatMap(
    ({ address, name, isActive }) => {
      if (isActive) return [listed(address, name === '' || name === '*' ? [] : [name.replace(/\.$/, '')])];
      addNote(text.inactiveLease(address));
      return [];
    },
  );
}

function iscLease([, address = '', body = '']: RegExpExecArray): Lease {
  const state = /(?<!next |rewind )binding state (\w+)/.exec(body)?.[1] ?? 'active';
  return { address, name: /client-hostname "([^"]*)"/.exec(body)?.[1] ?? '', isActive: state === 'active' };
}

function leaseLines(file: SourceFile, addNote: AddNote): readonly Lease[] {
  const lines = linesOf(file.text).filter(({ text: content }) => !/^(?:#|duid |$)/.test(content));
  const columns = KEA_HEADER.test(file.text) ? (lines.shift()?.text.split(',') ?? []) : null;
  return lines.flatMap(({ line, text: content }) => {
    const lease = columns === null ? dnsmasqLease(content) : keaLease(columns, content.split(','));
    if (normalizeAddress(lease.address) !== null) return [lease];
    addNote(text.unknownLine(text.at(file.name, line)));
    return [];
  });
}

function dnsmasqLease(line: string): Lease {
  const [, address = '', name = ''] = DNSMASQ_LEASE.exec(line) ?? [];
  return { address, name, isActive: true };
}

function keaLease(columns: readonly string[], fields: readonly string[]): Lease {
  const field = (name: string) => fields[columns.indexOf(name)] ?? '';
  return {
    address: field('address'),
    name: field('hostname'),
    isActive: Number(field('state')) === 0 && field('valid_lifetime') !== '0',
  };
}

const recordOf = (value: unknown) => (isRecord(value) ? value : {});

/** The defaults are those of k0sctl (its README: host fields). Other keys are kept under their path, so that they are reported. */
export function readK0sctl(file: SourceFile, addNote: AddNote): readonly SourceHost[] {
  const { metadata, spec } = recordOf(parseData(file, addNote));
  const { hosts, ...cluster } = recordOf(spec);
  return listOf(hosts).map((host) => {
    const { role, hostname, privateAddress, ssh, openSSH, ...rest } = recordOf(host);
    const { address, user = 'root', port, keyPath, bastion, ...connection } = recordOf(ssh ?? openSSH);
    const known = {
      cluster_name: recordOf(metadata).name,
      ansible_connection: (ssh ?? openSSH) ? 'ssh' : 'other',
      ansible_host: address,
      ansible_user: user,
      ansible_port: port,
      ansible_private_key_file: keyPath,
      ansible_ssh_common_args: bastion === undefined ? undefined : bastionArguments(recordOf(bastion)),
      ip: privateAddress,
    };
    const under = (prefix: string, values: unknown) =>
      entriesOf(values).map(([key, value]) => [`${prefix}.${key}`, value] as const);
    return {
      name: textOf(hostname ?? address ?? ''),
      groups: [/^(?:controller|single)/.test(textOf(role)) ? 'servers' : textOf(role)],
      variables: new Map([
        ...Object.entries(known),
        ...under('spec', cluster),
        ...under('hosts', rest),
        ...under('ssh', connection),
      ]),
    };
  });
}

function bastionArguments({ address, user = 'root', port = 22, keyPath }: Record<string, unknown>): string {
  const key = keyPath === undefined ? '' : ` -i '${textOf(keyPath)}'`;
  return `-o ProxyCommand="ssh -W %h:%p -p ${textOf(port)}${key} ${textOf(user)}@${textOf(address)}"`;
}

/**
 * A JSON list of nodes, each with a name, an address and a role. It may be the `nodes` of a cluster, or of a list of clusters, as
 * a database exports them. `nodes` may itself be JSON text. Only the first cluster with nodes is read.
 */
export function readNodeList(file: SourceFile, addNote: AddNote): readonly SourceHost[] {
  const items = listOf(parseData(file, addNote)).map(recordOf);
  const clusters = items.some((item) => 'nodes' in item) ? items : [{ nodes: items }];
  const lists = clusters.map(({ name, nodes }: Record<string, unknown>) => ({
    name,
    nodes: listOf(typeof nodes === 'string' ? parseData({ ...file, text: nodes }, addNote) : nodes),
  }));
  const first = lists.find(({ nodes }) => nodes.length > 0);
  if (lists.some((list) => list !== first)) addNote(text.otherClusters(file.name));
  const hosts = (first?.nodes ?? []).map((node) => {
    const { hostname, name, internal_ip, ip, address, role, ...rest } = recordOf(node);
    const known = { ansible_host: internal_ip ?? ip ?? address, cluster_name: first?.name };
    return {
      name: textOf(hostname ?? name ?? known.ansible_host),
      groups: [/server|master|control/i.test(textOf(role)) ? 'servers' : 'agents'],
      variables: new Map(Object.entries({ ...rest, ...known })),
      isInitial: /^initial/i.test(textOf(role)),
    };
  });
  return hosts.toSorted((one, other) => Number(other.isInitial) - Number(one.isInitial));
}
