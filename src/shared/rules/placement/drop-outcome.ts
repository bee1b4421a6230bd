import type { Severity } from '../../model/finding.ts';
import type { NodeId } from '../../model/ids.ts';
import type { NodeRole } from '../../model/node.ts';
import { gib } from '../../words/units.ts';
import { hardwareShortfalls, type Shortfall, traitsOf } from '../cluster/distributions.ts';
import { isOccupied } from '../cluster/lifecycle.ts';
import { MAX_RECOMMENDED_SERVERS, toleranceOf } from '../cluster/quorum.ts';
import {
  isMoved,
  moveHosts,
  type PlacedHost,
  type PlacementCluster,
  type PlacementNode,
  withTakeover,
} from './placement.ts';
import { moveRefusal, type Refusal } from './refusal.ts';

/** One consequence of a placement, as shown to the user. */
export interface Statement {
  readonly severity: Severity;
  readonly message: string;
  readonly detail: string | null;
}

/** A preview of dropping hosts on a role. */
export interface DropOutcome<N extends PlacementNode = PlacementNode> {
  /** Null if the drop is allowed. */
  readonly refusal: Refusal | null;
  /** The number of hosts that the drop would move. */
  readonly moving: number;
  /** The most important first. */
  readonly statements: readonly Statement[];
  /** The number of servers after the drop. */
  readonly servers: number;
  readonly hosts: readonly PlacedHost<N>[];
}

/** The user cannot read more warnings than this while dragging. */
const MAX_HARDWARE_WARNINGS = 2;

/** Previews dropping hosts on a role, or out of the cluster (`role: null`). */
export function dropOutcome<N extends PlacementNode>(
  cluster: PlacementCluster,
  before: readonly PlacedHost<N>[],
  drop: { readonly ids: ReadonlySet<NodeId>; readonly role: NodeRole | null },
): DropOutcome<N> {
  const moved = moveHosts(before, drop.ids, drop.role);
  const moving = moved.filter((host, index) => host !== before[index]);
  const servers = serversOf(moved).length;
  if (moving.length === 0) return { refusal: null, moving: 0, statements: [], servers, hosts: moved };
  const hosts = withTakeover(cluster, moved, new Set(moving.map(({ node }) => node.id)));
  const refusal = moveRefusal(cluster, { before, after: hosts });
  const statements = [
    ...installedStatements(moving, drop.role),
    ...toleranceStatements(serversOf(before).length, servers, drop.role),
    ...roleStatements(cluster, hosts, moving, drop.role),
    ...initialStatements(before, hosts),
    ...hardwareStatements(cluster, moving),
  ];
  return { refusal, moving: moving.length, statements, servers, hosts };
}

function serversOf(hosts: readonly PlacedHost[]): readonly PlacedHost[] {
  return hosts.filter(({ desired }) => desired.role === 'server');
}

/** Fault tolerance is only mentioned if the drop affects the servers. */
function toleranceStatements(before: number, after: number, role: NodeRole | null): readonly Statement[] {
  return before === after && role !== 'server' ? [] : [describeFaultTolerance(after, before)];
}

function subjectOf(hosts: readonly PlacedHost[], noun: string): string {
  return hosts.length === 1 ? (hosts[0]?.node.hostname ?? '') : `${hosts.length} ${noun}`;
}

/** Describes what a run will do to the installed nodes. A node that returns to its installed role is left alone. */
function installedStatements(moving: readonly PlacedHost[], role: NodeRole | null): readonly Statement[] {
  const installed = moving.filter(({ node }) => isOccupied(node.status));
  const staying = installed.filter(({ node }) => node.role === role);
  const drained = installed.filter(({ node }) => node.role !== role);
  const kept: readonly Statement[] =
    staying.length === 0
      ? []
      : [
          {
            severity: 'ok',
            message: `${subjectOf(staying, 'nodes')} will not be drained or removed.`,
            detail: null,
          },
        ];
  if (drained.length === 0) return kept;
  const message = `${subjectOf(drained, 'nodes')} will be drained and removed when the plan runs.`;
  const rejoin = drained.length === 1 ? 'It rejoins' : 'They rejoin';
  const detail = role === null ? null : `${rejoin} with the ${role} role.`;
  return [{ severity: 'warn', message, detail }, ...kept];
}

function roleStatements(
  cluster: PlacementCluster,
  hosts: readonly PlacedHost[],
  moving: readonly PlacedHost[],
  role: NodeRole | null,
): readonly Statement[] {
  if (role === 'server') return [];
  if (role === 'agent') {
    const agents = hosts.filter(({ desired }) => desired.role === 'agent').length;
    const message =
      agents === 1 ? `${cluster.name} will have 1 agent.` : `${cluster.name} will have ${agents} agents.`;
    return [{ severity: 'ok', message, detail: null }];
  }
  const planned = moving.filter(({ node }) => !isOccupied(node.status));
  if (planned.length === 0) return [];
  const message = `${subjectOf(planned, 'hosts')} will be removed from cluster ${cluster.name}.`;
  const detail =
    planned.length === 1 ? 'It stays in the site as a spare host.' : 'They stay in the site as spare hosts.';
  return [{ severity: 'ok', message, detail }];
}

function initialStatements(
  before: readonly PlacedHost[],
  after: readonly PlacedHost[],
): readonly Statement[] {
  const lost = before.find(({ desired }) => desired.isInitial);
  const next = after.find(({ desired }) => desired.isInitial);
  if (serversOf(after).length === 0 || (next !== undefined && next.node.id === lost?.node.id)) return [];
  if (next !== undefined)
    return [
      { severity: 'ok', message: `${next.node.hostname} takes over as the initial server.`, detail: null },
    ];
  const message =
    lost === undefined
      ? 'No initial server is selected yet.'
      : `${lost.node.hostname} is the initial server. You will need to select another.`;
  return [{ severity: 'warn', message, detail: 'Make one server the initial server.' }];
}

/** Lists hosts that do not meet the requirements of their role, and counts those that were not inspected. */
function hardwareStatements(cluster: PlacementCluster, moving: readonly PlacedHost[]): readonly Statement[] {
  const members = moving.filter((host) => host.desired.role !== null && isMoved(host));
  const short = members.flatMap((host) => {
    const [first] = hostStatements(cluster, host);
    return first === undefined ? [] : [first];
  });
  const more = short.length - MAX_HARDWARE_WARNINGS;
  const unchecked = members.filter(({ node }) => node.facts === null);
  return [
    ...short.slice(0, MAX_HARDWARE_WARNINGS),
    ...(more > 0
      ? [warning(`${more} more ${more === 1 ? 'host does' : 'hosts do'} not meet the requirements.`)]
      : []),
    ...(unchecked.length > 0 ? [uncheckedStatement(unchecked)] : []),
  ];
}

function warning(message: string): Statement {
  return { severity: 'warn', message, detail: null };
}

function uncheckedStatement(unchecked: readonly PlacedHost[]): Statement {
  const [only] = unchecked;
  const message =
    unchecked.length === 1
      ? `${only?.node.hostname ?? ''} has not been checked yet.`
      : `${unchecked.length} hosts have not been checked yet.`;
  const detail = unchecked.length === 1 ? 'Preflight will check it.' : 'Preflight will check them.';
  return { severity: 'ok', message, detail };
}

/** Checks one host's hardware against its desired role. */
export function hostStatements(
  cluster: PlacementCluster,
  { node, desired }: PlacedHost,
): readonly Statement[] {
  const { role } = desired;
  if (role === null || node.facts === null) return [];
  const { architectures, title } = traitsOf(cluster.distribution);
  const { architecture } = node.facts;
  const unsupported: readonly Statement[] = architectures.includes(architecture)
    ? []
    : [
        {
          severity: 'block',
          message: `${node.hostname} is ${architecture}, which ${title} does not support.`,
          detail: 'Preflight will block the run.',
        },
      ];
  const short = hardwareShortfalls(cluster.distribution, role, node.facts);
  return [
    ...unsupported,
    ...short.map((one) => warning(describeShortfall(node.hostname, one, { title, role }))),
  ];
}

function describeShortfall(
  hostname: string,
  { resource, actual, required }: Shortfall,
  { title, role }: { readonly title: string; readonly role: NodeRole },
): string {
  const amounts =
    resource === 'memory'
      ? [`${gib(actual)} of memory`, gib(required)]
      : [actual === 1 ? '1 CPU' : `${actual} CPUs`, String(required)];
  return `${hostname} has ${amounts[0]}, but ${title} requires ${amounts[1]} per ${role}.`;
}

/** Describes how many failures a number of servers tolerates, compared with the previous or a better number. */
export function describeFaultTolerance(servers: number, before: number): Statement {
  if (servers === 0)
    return {
      severity: 'warn',
      message: 'The cluster will have no servers.',
      detail: 'A cluster needs at least one server.',
    };
  if (servers > MAX_RECOMMENDED_SERVERS) {
    const useful = `${MAX_RECOMMENDED_SERVERS} servers tolerate ${failures(toleranceOf(MAX_RECOMMENDED_SERVERS))}.`;
    return { severity: 'warn', message: `${servers} servers slow etcd down unnecessarily.`, detail: useful };
  }
  const tolerates = `${serversText(servers)} ${servers === 1 ? 'tolerates' : 'tolerate'} ${failures(toleranceOf(servers))}`;
  if (servers % 2 === 0) {
    const less = servers - 1;
    const detail = `${servers + 1} servers tolerate ${failures(toleranceOf(servers + 1))}.`;
    return { severity: 'warn', message: `${tolerates}, the same as ${serversText(less)}.`, detail };
  }
  return { severity: 'ok', message: `${tolerates}.`, detail: comparison(servers, before) };
}

/** Mentions the previous number if it tolerated more failures, and suggests 3 servers instead of 1. */
function comparison(servers: number, before: number): string | null {
  if (toleranceOf(before) > toleranceOf(servers))
    return `${before} servers tolerate ${failures(toleranceOf(before))}.`;
  return servers === 1 ? `3 servers tolerate ${failures(1)}.` : null;
}

function serversText(servers: number): string {
  return servers === 1 ? '1 server' : `${servers} servers`;
}

/** `no failures`, `1 failure`, `2 failures`. */
function failures(count: number): string {
  if (count === 0) return 'no failures';
  return count === 1 ? '1 failure' : `${count} failures`;
}

/** `1st`, `2nd`, `3rd`, `4th`. */
export function ordinal(number: number): string {
  const teen = number % 100 >= 11 && number % 100 <= 13;
  const endings: Readonly<Record<number, string>> = { 1: 'st', 2: 'nd', 3: 'rd' };
  return `${number}${teen ? 'th' : (endings[number % 10] ?? 'th')}`;
}
