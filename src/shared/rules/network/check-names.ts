import type { Finding } from '../../model/finding.ts';
import { registryHosts } from '../cluster/registry-hosts.ts';
import { isLoopback, normalizeAddress } from '../hosts/addresses.ts';
import { namesOf } from '../hosts/hosts-file.ts';
import { findingOf, nodeSubject, type PreflightInput, type Violation, warn } from '../preflight/rule.ts';
import type { HostResult } from './plan-probes.ts';

const rule = {
  number: 'F152',
  why: 'Programs that look up a node by name or address would find another machine, or none.',
} as const;

const MAX_EXAMPLES = 5;

/** Checks what one host's resolver says about the nodes. A missing answer is no problem if the resolver will find Muster's lines in /etc/hosts. */
export function checkNames(result: HostResult, input: PreflightInput): readonly Finding[] {
  const violations = [wrongAnswers(result, input), missingAnswers(result)];
  return violations
    .filter((violation) => violation !== null)
    .map((violation) => findingOf(rule, { ...violation, subject: nodeSubject(result.host.node) }));
}

/** An earlier line in /etc/hosts wins over Muster's. */
function wrongAnswers(
  { host, names, reverseNames }: HostResult,
  { cluster, nodes }: PreflightInput,
): Violation | null {
  // A node may also serve under these names.
  const services = [
    cluster.apiAddress ?? [],
    cluster.tlsSans,
    registryHosts(cluster.registry).map((host) => host.replace(/:\d+$/, '')),
  ].flat();
  const hostnames = nodes.map(({ node }) => node.hostname);
  const wrong = nodes.flatMap(({ node, facts }) => {
    const { hostname, internalIp, externalIp } = node;
    const own = [internalIp, externalIp ?? '', ...(facts?.addresses ?? []).map(({ address }) => address)];
    // Debian gives a host's own name the address 127.0.1.1, and nss-myhostname adds link-local addresses.
    const isOwn = (address: string) =>
      own.some((each) => normalizeAddress(each) === address) ||
      (node.id === host.node.id && (isLoopback(address) || address.startsWith('fe80:')));
    const forward = namesOf(hostname, hostnames).flatMap((name) => {
      const other = names.get(name)?.find((address) => !isOwn(address));
      return other === undefined ? [] : [`${name} to ${other} instead of ${internalIp}`];
    });
    const found = reverseNames.get(internalIp) ?? [];
    const known = [hostname, facts?.hostname ?? hostname, ...services].map(firstLabel);
    const isWrong = found.length > 0 && !found.some((name) => known.includes(firstLabel(name)));
    return [...forward, ...(isWrong ? [`${internalIp} to ${found[0]} instead of ${hostname}`] : [])];
  });
  if (wrong.length === 0) return null;
  return warn(
    `it resolves ${wrong.slice(0, MAX_EXAMPLES).join(', and ')}`,
    'Correct or delete the entry in /etc/hosts on the host, or in DNS.',
  );
}

function firstLabel(name: string): string {
  return name.toLowerCase().replace(/\..*/, '');
}

function missingAnswers({ names, reverseNames, readsHostsFile }: HostResult): Violation | null {
  const missing = [...names, ...reverseNames].flatMap(([word, found]) => (found.length === 0 ? [word] : []));
  if (readsHostsFile || missing.length === 0) return null;
  return warn(
    `its resolver does not read /etc/hosts, and cannot resolve ${missing.slice(0, MAX_EXAMPLES).join(', ')}`,
    'Add "files" to the "hosts" line of /etc/nsswitch.conf, or add the nodes to DNS.',
  );
}
