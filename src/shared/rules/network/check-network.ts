import type { Finding, NetworkMatrix } from '../../model/finding.ts';
import { count } from '../../words/grammar.ts';
import type { PortNeed } from '../cluster/ports.ts';
import { isLoopback } from '../hosts/addresses.ts';
import {
  block,
  clusterSubject,
  findingOf,
  type InspectedNode,
  isJoining,
  isResidue,
  nodeSubject,
  type PreflightInput,
  warn,
} from '../preflight/rule.ts';
import { serviceName } from '../preflight/system.ts';
import { checkApiAddress } from './check-api-address.ts';
import { checkNames } from './check-names.ts';
import {
  FULL_MATRIX_HOSTS,
  type HostResult,
  type NetworkResult,
  type ProbeOutcome,
  portName,
} from './plan-probes.ts';

const rules = {
  ports: {
    number: 'F150',
    why: 'A node that cannot reach these ports hangs while it joins, or its pods cannot reach other nodes.',
  },
  mtu: {
    number: 'F151',
    why: 'The pod network uses the full MTU. Small requests would work, and large ones would hang.',
  },
  clientPorts: {
    number: 'F158',
    why: 'The install does not need these ports, but clients of the ingress and of NodePort services do.',
  },
  untested: { number: 'F154', why: 'A firewall on this host would be noticed only during the install.' },
} as const;

type Result = HostResult['probes'][number];

/** Turns the results of the network test into findings. The first one carries the matrix. Pure. */
export function checkNetwork(input: PreflightInput, { tested, untested }: NetworkResult): readonly Finding[] {
  // A host that dropped out has closed its ports.
  const results = tested
    .flatMap(({ probes }) => probes)
    .filter(({ to }) => !untested.some(({ host }) => host === to))
    .filter((result) => !mayHaveRestarted(result));
  const byTarget = [...Map.groupBy(results, ({ to }) => to)];
  const closed = byTarget.flatMap(([host, probes]) => checkPorts(host, probes));
  const silent = tested.flatMap((result) => {
    const reason = tested.length > 1 ? whyUnchecked(result, results) : null;
    return reason === null ? [] : [{ host: result.host, reason }];
  });
  const notChecked = [...untested, ...silent].map(({ host, reason }) =>
    findingOf(rules.untested, {
      ...warn(`its network was not checked, because ${reason}`, 'Check the host, then run the check again.'),
      subject: nodeSubject(host.node),
    }),
  );
  const isOpen = closed.length + notChecked.length === 0 && results.length > 0;
  const [first, ...others] = [
    ...closed,
    ...(isOpen ? [passed(input, results.length)] : []),
    ...notChecked,
    ...byTarget.flatMap(([host, probes]) => checkMtu(host, probes)),
    ...tested.flatMap((result) => checkNames(result, input)),
    ...checkApiAddress(input, tested),
  ];
  const hosts = [...tested, ...untested].map(({ host }) => host.node.hostname);
  if (first === undefined) return [];
  const isDrawn = results.length > 0 && hosts.length <= FULL_MATRIX_HOSTS;
  return [isDrawn ? { ...first, matrix: matrixOf(hosts, results) } : first, ...others];
}

/** Why ports of a host were not probed, or null. */
function whyUnchecked({ host, unbound }: HostResult, results: readonly Result[]): string | null {
  // F130 and F157 name the program that listens on a TCP port.
  const isReported = ({ protocol, first, from }: PortNeed) =>
    protocol === 'tcp' &&
    host.facts.listeners.some(
      (each) =>
        each.protocol === 'tcp' && each.port === first && !(from === 'clients' && isLoopback(each.address)),
    );
  const ports = unbound.filter((port) => !isReported(port));
  if (ports.length > 0) return `the test cannot listen on ${ports.map(portName).join(', ')}`;
  const isSilent = !results.some(({ to, port }) => to === host && port.from !== 'clients');
  return isJoining(host) && isSilent && !host.facts.installed.every(isResidue)
    ? 'its ports are reserved for the installed service, which is not listening'
    : null;
}

/** A service in a crash loop closes its ports between the facts and the test. That must not block the run that repairs it. */
function mayHaveRestarted({ to, outcome }: Result): boolean {
  return outcome === 'refused' && to.node.status !== 'active' && !to.facts.installed.every(isResidue);
}

function passed(input: PreflightInput, probes: number): Finding {
  const fact = `The nodes reach each other: ${count(probes, 'connection', 'connections')} tested`;
  return {
    rule: rules.ports.number,
    why: rules.ports.why,
    severity: 'ok',
    subject: clusterSubject(input),
    fact,
    fix: [],
  };
}

const reasons: Readonly<Partial<Record<ProbeOutcome, string>>> = {
  timeout: 'no response',
  refused: 'rejected',
  unreachable: 'rejected, or no route',
};

/** Without these, nodes do not join or pods do not communicate. The others serve clients, metrics and health checks. */
function isEssential({ port }: Result): boolean {
  return (
    port.from !== 'clients' &&
    (port.protocol === 'udp' || [2379, 2380, 5473, 6443, 9345].includes(port.first))
  );
}

function checkPorts(host: InspectedNode, results: readonly Result[]): readonly Finding[] {
  const failed = results.filter(({ outcome }) => outcome in reasons);
  if (failed.length === 0) return [];
  const perPort = [...Map.groupBy(failed, ({ port }) => portName(port))].map(([port, probes]) => ({
    port,
    cause: `from ${sourcesOf(probes)} (${[...new Set(probes.map(({ outcome }) => reasons[outcome]))].join('; ')})`,
  }));
  const clauses = [...Map.groupBy(perPort, ({ cause }) => cause)].map(
    ([cause, ports]) => `on ${ports.map(({ port }) => port).join(', ')} ${cause}`,
  );
  const { hostname } = host.node;
  const firewalls = host.facts.activeServices
    .map(serviceName)
    .filter((name) => ['firewalld', 'ufw', 'nftables'].includes(name));
  const violation = (failed.some(isEssential) ? block : warn)(
    `it cannot be reached ${clauses.join(', and ')}`,
    `Open these ports in the firewall of ${hostname} (${firewalls.join(', ') || 'see `iptables -S` and `nft list ruleset`'}).`,
    'If they are open there, check the firewalls of the other hosts and the network between them.',
  );
  const rule = failed.every(({ port }) => port.from === 'clients') ? rules.clientPorts : rules.ports;
  return [findingOf(rule, { ...violation, subject: nodeSubject(host.node) })];
}

const NAMED_SOURCES = 5;

function sourcesOf(results: readonly Result[]): string {
  const names = [...new Set(results.map(({ from }) => from.node.hostname))];
  const more = names.length > NAMED_SOURCES ? ` and ${names.length - NAMED_SOURCES} more` : '';
  return `${names.slice(0, NAMED_SOURCES).join(', ')}${more}`;
}

function checkMtu({ node }: InspectedNode, results: readonly Result[]): readonly Finding[] {
  const lost = results.filter(({ outcome }) => outcome === 'too-large');
  if (lost[0] === undefined) return [];
  const violation = block(
    `packets of ${lost[0].mtu} bytes from ${sourcesOf(lost)} do not arrive, but small ones do`,
    'Lower the MTU of the interfaces to what the network between the hosts can carry, or raise it on the switches.',
  );
  return [findingOf(rules.mtu, { ...violation, subject: nodeSubject(node) })];
}

function matrixOf(hosts: readonly string[], results: readonly Result[]): NetworkMatrix {
  const links = Map.groupBy(results, ({ from, to }) => `${from.node.hostname} ${to.node.hostname}`);
  const problemOf = ({ outcome, port }: Result) =>
    outcome === 'open' ? [] : [outcome === 'too-large' ? 'MTU' : portName(port)];
  return {
    hosts: [...hosts],
    problems: hosts.map((from) => hosts.map((to) => links.get(`${from} ${to}`)?.flatMap(problemOf) ?? null)),
  };
}
