import type { Finding } from '../../model/finding.ts';
import { traitsOf } from '../cluster/distributions.ts';
import { clusterDataOf } from '../cluster/existing-cluster.ts';
import { contains, normalizeAddress, parseAddress, parseNetwork } from '../hosts/addresses.ts';
import { namesOf } from '../hosts/hosts-file.ts';
import {
  block,
  findingOf,
  inspectedNodes,
  nodeSubject,
  type PreflightInput,
  type PreflightNode,
  type Violation,
  warn,
} from '../preflight/rule.ts';
import type { HostResult } from './plan-probes.ts';

const rule = {
  number: 'F153',
  why: 'All nodes except the initial server join through this address.',
} as const;

/** Services that may claim a virtual IP once the API is up. */
const claimingServices = ['keepalived', 'pacemaker'];

/** Checks what each joining node finds at the cluster's API address. Pure. */
export function checkApiAddress(input: PreflightInput, tested: readonly HostResult[]): readonly Finding[] {
  return tested.flatMap((result) => {
    const { host, api } = result;
    const violation = api === null ? null : (misdirected(result, input) ?? problemOf(api, input));
    if (violation === null) return [];
    // The initial server does not need the address, and a cluster of one node never does.
    const isHarmless = host.node.isInitial && api?.outcome !== 'in-use';
    const isReportedByOthers =
      isHarmless && tested.some((other) => other.host !== host && other.api !== null);
    if (isReportedByOthers) return [];
    // A node that has joined before knows the servers, and repairing it may be what brings the address back.
    const severity = isHarmless || host.facts.clusterData.length > 0 ? 'warn' : violation.severity;
    return [findingOf(rule, { ...violation, severity, subject: nodeSubject(host.node) })];
  });
}

function nodeNamed({ cluster, nodes }: PreflightInput) {
  const hostnames = nodes.map(({ node }) => node.hostname);
  return nodes.find(({ node }) =>
    namesOf(node.hostname, hostnames).some((name) => name === cluster.apiAddress),
  );
}

/** `apiAddress` is the name of a node, but the host finds another machine under it. */
function misdirected({ host, names }: HostResult, input: PreflightInput): Violation | null {
  const { apiAddress } = input.cluster;
  const named = nodeNamed(input);
  if (named === undefined || named.node.id === host.node.id) return null;
  const other = names.get(apiAddress ?? '')?.find((address) => !hasAddress(named, address));
  if (other === undefined) return null;
  return block(
    `it resolves apiAddress ${apiAddress} to ${other} instead of ${named.node.internalIp}`,
    'Correct or delete the entry in /etc/hosts on the host, or in DNS.',
  );
}

function hasAddress({ node, facts }: PreflightNode, address: string): boolean {
  const own = [
    node.internalIp,
    node.externalIp ?? '',
    ...(facts?.addresses ?? []).map((each) => each.address),
  ];
  return own.some((each) => normalizeAddress(each) === address);
}

function problemOf(
  { outcome, addresses }: NonNullable<HostResult['api']>,
  input: PreflightInput,
): Violation | null {
  const { apiAddress, distribution, name } = input.cluster;
  const endpoint = `apiAddress ${apiAddress}, port ${traitsOf(distribution).supervisorPort}`;
  const owner = ownerOf(addresses, input)?.node;
  const { role, hostname, internalIp } = owner ?? {};
  // The test of the ports covers a server's own address, but not its other ones.
  const isCovered = nodeNamed(input) !== undefined || addresses.some((address) => address === internalIp);
  // A host that could not be inspected may be running the cluster.
  const mayExist = input.nodes.some(
    ({ facts }) => facts === null || clusterDataOf(distribution, facts) !== null,
  );
  // The first row that applies wins.
  const rows: readonly (readonly [applies: boolean, Violation | null])[] = [
    [
      role === 'server' && ['timeout', 'unreachable'].includes(outcome) && !isCovered,
      block(
        `it cannot reach apiAddress ${apiAddress}, which is on ${hostname}`,
        'Check the routes and firewalls between the hosts, or choose an address that all nodes reach.',
      ),
    ],
    [role === 'server', null],
    [
      outcome === 'in-use' && !mayExist,
      block(
        `another cluster or service answers at ${endpoint}`,
        `Choose an address that only ${name} uses, or point the load balancer to its servers.`,
      ),
    ],
    [['in-use', 'open'].includes(outcome), null],
    [
      owner !== undefined,
      block(
        `apiAddress ${apiAddress} belongs to the agent ${hostname}`,
        'Set apiAddress to a server, a virtual IP or a load balancer.',
      ),
    ],
    [
      outcome === 'unresolved',
      block(
        `it cannot resolve apiAddress ${apiAddress}`,
        'Add the name to DNS or to /etc/hosts on the host, or set apiAddress to an IP address.',
      ),
    ],
    [
      outcome === 'refused',
      warn(
        `connections to ${endpoint} are rejected`,
        'If it is a load balancer, make it forward this port to the servers. Otherwise, choose another address.',
      ),
    ],
  ];
  const row = rows.find(([applies]) => applies);
  return row === undefined ? unclaimed(endpoint, addresses, input) : row[1];
}

/** Muster adds the names of all nodes to /etc/hosts, so they need not resolve yet. */
function ownerOf(addresses: readonly string[], input: PreflightInput) {
  return (
    nodeNamed(input) ?? input.nodes.find((each) => addresses.some((address) => hasAddress(each, address)))
  );
}

function unclaimed(endpoint: string, addresses: readonly string[], input: PreflightInput): Violation {
  const servers = inspectedNodes(input).filter(({ node }) => node.role === 'server');
  // kube-vip, for example.
  const manifest = Object.entries(input.cluster.files ?? {}).find(([, content]) =>
    addresses.some((address) => content.includes(address)),
  );
  const fact = `nothing answers at ${endpoint}`;
  const claimer =
    servers.flatMap(({ facts }) => facts.activeServices).find((name) => claimingServices.includes(name)) ??
    manifest?.[0];
  if (claimer !== undefined)
    return warn(fact, `Check that ${claimer} claims the address once the initial server is running.`);
  const subnets = servers.flatMap(({ facts }) =>
    facts.addresses.flatMap(({ address, prefix }) => parseNetwork(`${address}/${prefix}`) ?? []),
  );
  const isLocal = addresses
    .flatMap((text) => parseAddress(text) ?? [])
    .some((address) => subnets.some((subnet) => contains(subnet, address)));
  // Some load balancers drop connections until they have a healthy backend.
  return isLocal
    ? block(
        `${fact}, and neither keepalived, pacemaker nor a manifest in the site file will claim it`,
        'Set up the load balancer or the virtual IP first.',
        'Or install without apiAddress, and add it once the address answers.',
      )
    : warn(
        `${fact}, which is outside the subnets of the servers`,
        'Check the address. It works only if a load balancer has it and answers once the initial server is running.',
      );
}
