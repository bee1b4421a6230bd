import type { ChangeAction, LabelPatch, NodeChange } from '../../model/change.ts';
import type { Cluster } from '../../model/cluster.ts';
import { nodeIdSchema } from '../../model/ids.ts';
import { desiredRoleOf, type Node, type NodeRole, stayingNodes } from '../../model/node.ts';
import { traitsOf } from '../cluster/distributions.ts';
import { clusterDataOf } from '../cluster/existing-cluster.ts';
import { describeFixes, hostFixes } from '../cluster/host-fixes.ts';
import {
  customLabels,
  describePatch,
  labelPatch,
  patchedTaints,
  remainingPatch,
  taintText,
} from '../cluster/labels.ts';
import { type Member, type QuorumRequest, quorumProblem, votersOf } from '../cluster/quorum.ts';
import { hostsFileProblem } from '../hosts/hosts-file.ts';
import { describeDifference, isApplicable } from '../preflight/installed.ts';
import type { ActualState, ApiState, HostState, NodeState } from './actual-state.ts';

export interface ConvergeInput {
  readonly cluster: Cluster;
  /** The saved nodes with their installed roles: the initial server, other servers, then agents. */
  readonly nodes: readonly Node[];
  readonly actual: ActualState;
  /** Names of the only hosts to change; all hosts when absent. */
  readonly limit?: readonly string[] | undefined;
  /** Restart the nodes although no setting requires it. */
  readonly restart?: boolean | undefined;
  /** The user's reason for restarting servers although etcd loses quorum meanwhile. */
  readonly quorumOverride?: string | undefined;
  /** Names of etcd members without a node that the user wants removed. */
  readonly removeMembers?: readonly string[] | undefined;
}

/** A change that the quorum gate would refuse, unless it has an override. */
export interface UnsafeChange {
  readonly change: NodeChange;
  /** A clause with the arithmetic. */
  readonly problem: string;
}

export interface Difference {
  /** In the order they are applied. Empty only if desired and actual state agree. */
  readonly changes: readonly NodeChange[];
  readonly unsafe: readonly UnsafeChange[];
}

/** Turns the difference between desired and actual state into changes. Pure. `check-changes.ts` says what cannot be done. */
export function planChanges(input: ConvergeInput): Difference {
  const { nodes, limit } = input;
  // Stopped servers start before new ones join, which etcd would refuse. The initial server has an earlier phase of its own.
  const rank = (change: NodeChange) => {
    const isInitial = nodes.some((node) => node.id === change.nodeId && node.isInitial);
    const isLate = change.action === 'join' && change.role === 'server' && !isInitial;
    return stages.indexOf(stageOf(change)) + (isLate ? 0.5 : 0);
  };
  const changes = nodes
    .filter(({ hostname }) => limit === undefined || limit.includes(hostname))
    .flatMap((node) => changesOf(node, input))
    .toSorted((one, other) => rank(one) - rank(other));
  return withQuorum([...memberRemovals(input), ...withJoinAddressMove(changes, input)], input);
}

/** The etcd members that have no node, neither in the cluster nor in the site file. */
export function extraMembers({ nodes, actual }: ConvergeInput): readonly Member[] {
  const known = new Set([...nodes.map(({ hostname }) => hostname), ...actual.registered]);
  return (actual.members ?? []).filter(({ name }) => !known.has(name));
}

/** Without the API, it is unknown whether a member has a node. */
function memberRemovals(input: ConvergeInput): readonly NodeChange[] {
  const names = input.actual.apiProblem === null ? extraMembers(input).map(({ name }) => name) : [];
  return [...new Set(input.removeMembers)]
    .filter((name) => names.includes(name))
    .map((hostname, index) =>
      change('remove-member', { id: nodeIdSchema.parse(`etcd-member-${index}`), hostname }, 'server'),
    );
}

/**
 * Dead members leave first, because etcd accepts no new member while it lists one. Healthy nodes leave last, so that their
 * replacements are ready and no node joins through them any more.
 */
const stages = [
  'remove-member',
  'remove-dead',
  'remove-to-reinstall',
  'prepare',
  'join-servers',
  'join-agents',
  'watch-join',
  'relabel',
  'restart-servers',
  'restart-agents',
  'remove-agents',
  'remove-servers',
  'join-former-servers',
  'relabel-former-servers',
] as const;
export type Stage = (typeof stages)[number];

export function stageOf({ action, role, nextRole, wasServer, watch }: NodeChange): Stage {
  if (watch !== undefined) return 'watch-join';
  switch (action) {
    case 'remove-member':
    case 'remove-dead':
    case 'prepare':
      return action;
    case 'relabel':
      return wasServer ? 'relabel-former-servers' : action;
    case 'join':
    case 'repair':
      return wasServer ? 'join-former-servers' : `join-${role}s`;
    case 'restart':
      return `restart-${role}s`;
    case 'remove':
      return removalStage(role, nextRole);
  }
}

/** A server that becomes an agent stays until the new servers have joined: it may be the only one. */
function removalStage(role: NodeRole, nextRole: NodeRole | undefined): Stage {
  return nextRole === 'server' || nextRole === role ? 'remove-to-reinstall' : `remove-${role}s`;
}

function change(
  action: ChangeAction,
  { id, hostname }: Pick<Node, 'id' | 'hostname'>,
  role: NodeRole,
  details: readonly string[] = [],
): NodeChange {
  return { action, nodeId: id, hostname, role, details: [...details], etcd: null };
}

function changesOf(node: Node, input: ConvergeInput): readonly NodeChange[] {
  const role = node.role ?? 'agent';
  const state = input.actual.nodes.get(node.id);
  if (state === undefined) return [change('join', node, role)];
  if (node.reassignment !== null) return reassign(node, state, input.cluster);
  const { host, api } = state;
  if (host.status !== 'read') return [change('repair', node, role, [`cannot be checked: ${host.reason}`])];
  if (clusterDataOf(input.cluster.distribution, host.facts) === null) {
    const details = api === null ? [] : ['the host was rebuilt, so its old node is removed first'];
    return [change('join', node, role, details), ...keepLabels(node, role, state)];
  }
  const problem = healthProblem(node, { host, api }, input.actual);
  return [
    ...(problem === null ? prepare(node, host, input) : [change('repair', node, role, [problem])]),
    ...(api === null ? [] : relabel(node, host, api)),
    ...restart(node, { ...state, host, isHealthy: problem === null }, input),
  ];
}

function reassign(node: Node, state: NodeState, cluster: Cluster): readonly NodeChange[] {
  const { host, api, drain } = state;
  // A server that was removed as dead has lost its saved role, and rejoins etcd before it registers.
  const isServer = api?.isServer === true || (host.status === 'read' && runsServer(host, cluster));
  const role = isServer ? 'server' : (node.role ?? 'agent');
  const nextRole = desiredRoleOf(node);
  // A host that must join again cannot be given up. The run reports that it is unreachable.
  if (nextRole === null && host.status === 'down') return [removeDead(node, role, drain?.losses)];
  const evictions = drain?.workloads.map((workload) => `evict ${workload}`);
  const removal = change('remove', node, role, evictions);
  if (nextRole === null) return [withMoves(removal, state)];
  const rejoin = [change('join', node, nextRole), ...keepLabels(node, nextRole, state)];
  const wasServer = role === 'server' && nextRole === 'agent';
  return [{ ...removal, nextRole }, ...rejoin.map((each) => (wasServer ? { ...each, wasServer } : each))];
}

function withMoves(removal: NodeChange, { drain }: NodeState): NodeChange {
  const movedVolumes = (drain?.moves ?? []).map(({ volume }) => volume);
  return movedVolumes.length === 0 ? removal : { ...removal, movedVolumes };
}

function removeDead(node: Node, role: NodeRole, losses: readonly string[] = []): NodeChange {
  return change('remove-dead', node, role, [
    'the host is down, and must be wiped before it can rejoin',
    ...losses,
  ]);
}

function runsServer({ facts }: HostState, { distribution }: Cluster): boolean {
  const { server } = traitsOf(distribution).units;
  return facts.installed.some(({ units }) =>
    units.some(({ name, enabled }) => name === server && enabled === 'enabled'),
  );
}

/** Labels and taints that were set by hand are deleted with the old Node object, so they are set again. */
function keepLabels(node: Node, role: NodeRole, { host, api }: NodeState): readonly NodeChange[] {
  if (api === null) return [];
  const edits = labelPatch(node, host.status === 'read' ? host.managed : node, api);
  const labels = Object.entries(api.labels).filter(([key]) => !Object.hasOwn(edits.labels, key));
  const kept = customLabels({ labels: Object.fromEntries(labels), taints: patchedTaints(api.taints, edits) });
  return withPatch(change('relabel', node, role), remainingPatch(kept, node));
}

function withPatch(relabelling: NodeChange, patch: LabelPatch): readonly NodeChange[] {
  const details = [...describePatch(patch), ...relabelling.details];
  return details.length === 0 ? [] : [{ ...relabelling, details, patch }];
}

function healthProblem(
  node: Node,
  { host, api }: { host: HostState; api: ApiState | null },
  { apiProblem, members }: ActualState,
): string | null {
  if (!host.isUnitActive) return 'its service is not running';
  if (apiProblem !== null) return `cannot be checked: ${apiProblem}`;
  const member = members?.find(({ name }) => name === node.hostname);
  if (node.role === 'server' && member?.isLearner !== false) return 'it is not an etcd voter';
  if (member?.isHealthy === false) return 'its etcd member does not respond';
  if (isNotReady(node, api)) return 'it is NotReady';
  return node.status === 'active' ? null : 'its last run did not finish';
}

/** An agent that is silent is restarted instead. */
function isNotReady({ role }: Node, api: ApiState | null): boolean {
  return api?.ready === 'False' || (api?.ready === 'Unknown' && role === 'server');
}

function prepare(node: Node, host: HostState, { cluster, nodes }: ConvergeInput): readonly NodeChange[] {
  // Other tools have prepared the hosts of an adopted cluster.
  if (cluster.origin === 'registered' && !host.isPrepared && !lacksPackages(host, cluster)) return [];
  const problem = host.isPrepared
    ? hostsFileProblem(host.hostsFile, stayingNodes(nodes), leavingNames(nodes))
    : 'its kernel settings are missing';
  const details = [problem ?? [], describeFixes(hostFixes(cluster, node, host.facts))].flat();
  return details.length === 0 ? [] : [change('prepare', node, node.role ?? 'agent', details)];
}

function lacksPackages({ facts }: HostState, { packages = [] }: Cluster): boolean {
  return facts.missingPackages?.some(({ name }) => packages.includes(name)) === true;
}

/** Names of the nodes that leave the cluster for good. */
export function leavingNames(nodes: readonly Node[]): readonly string[] {
  return nodes.filter((node) => desiredRoleOf(node) === null).map(({ hostname }) => hostname);
}

function relabel(node: Node, { managed }: HostState, api: ApiState): readonly NodeChange[] {
  const patch = labelPatch(node, managed, api);
  const isFileStale = describePatch(patch).length === 0 && !hasLabelsOf(node, managed);
  const details = [
    ...(isFileStale ? ['update the labels and taints in the configuration file'] : []),
    ...(api.isCordonedByMuster ? ['uncordon after an interrupted drain'] : []),
  ];
  return withPatch(change('relabel', node, node.role ?? 'agent', details), patch);
}

/** Whether the configuration file has exactly the node's labels and taints. The service sets those labels again at each start. */
export function hasLabelsOf(node: HostState['managed'], managed: HostState['managed']): boolean {
  const textOf = ({ labels, taints }: HostState['managed']) =>
    JSON.stringify([Object.entries(labels).map(String).toSorted(), taints.map(taintText).toSorted()]);
  return textOf(node) === textOf(managed);
}

/** What a restart would apply, one line each. */
export function restartReasons({
  differences,
  changedFiles,
}: Pick<HostState, 'differences' | 'changedFiles'>): string[] {
  const settings = differences.filter(isApplicable).map(describeDifference);
  return settings.length > 0
    ? settings
    : changedFiles.map((path) => `${path} changed after the service started`);
}

function restart(
  node: Node,
  { host, api, missingTlsNames, isHealthy }: NodeState & { host: HostState; isHealthy: boolean },
  input: ConvergeInput,
): readonly NodeChange[] {
  const role = node.role ?? 'agent';
  const reasons = restartReasons(host);
  if (reasons.length === 0 && missingTlsNames.length > 0)
    reasons.push(`its API certificate is not valid for ${missingTlsNames.join(', ')}`);
  // A node registers, and an agent looks for current servers, only when it starts (rancher/rke2#6208).
  // A server is restarted only if its Node is gone: it may be silent because it has just started.
  const isLost = isHealthy && (api === null || (role === 'agent' && api.ready === 'Unknown'));
  if (isLost) reasons.push('it does not report to the cluster');
  const restarting = change('restart', node, role, reasons);
  if (isLost || (input.restart === true && host.isUnitActive))
    return [{ ...restarting, invocationId: host.invocationId }];
  return reasons.length === 0 ? [] : [restarting];
}

/** If all running servers leave, the first new one joins through one of them. Its join address must change before they do. */
function withJoinAddressMove(changes: readonly NodeChange[], input: ConvergeInput): readonly NodeChange[] {
  const first = changes.find(({ action, role }) => action === 'join' && role === 'server');
  const hasStayingServer = input.nodes.some(
    (node) =>
      node.role === 'server' &&
      desiredRoleOf(node) === 'server' &&
      !changes.some(({ nodeId, action }) => nodeId === node.id && action === 'join'),
  );
  const serversLeave = changes.some((each) => stageOf(each) === 'remove-servers');
  if (first === undefined || hasStayingServer || !serversLeave || input.cluster.apiAddress !== null)
    return changes;
  const details = ['it needs a new join address before the old servers are removed'];
  const at = changes.findIndex((each) => stages.indexOf(stageOf(each)) >= stages.indexOf('restart-servers'));
  return changes.toSpliced(at, 0, { ...first, action: 'restart', details });
}

const requests: Partial<Record<ChangeAction, QuorumRequest['action']>> = {
  join: 'add',
  restart: 'restart',
  remove: 'remove',
  'remove-dead': 'remove',
  'remove-member': 'remove',
};

function affectsEtcd({ action, role, nodeId }: NodeChange, actual: ActualState): boolean {
  // A host that cannot be read cannot be started either, so later changes must not count on its vote.
  const isStarted = action === 'repair' && actual.nodes.get(nodeId)?.host.status === 'read';
  return role === 'server' && (isStarted || action in requests);
}

/** Plays the changes through, and notes etcd's voters after each one. */
function withQuorum(changes: readonly NodeChange[], { actual, quorumOverride }: ConvergeInput): Difference {
  if (actual.members === null) return { changes, unsafe: [] };
  let members: readonly Member[] = actual.members;
  const unsafe: UnsafeChange[] = [];
  const isRebuilt = ({ name, isHealthy }: Member) =>
    !isHealthy && changes.some(({ action, hostname }) => action === 'join' && hostname === name);
  const annotated = changes.map((each): NodeChange => {
    const { action, hostname: name } = each;
    if (!affectsEtcd(each, actual)) return each;
    const request = requests[action];
    // The old members of all rebuilt servers are removed before the first server joins.
    if (request === 'add') members = members.filter((member) => !isRebuilt(member));
    const problem = request === undefined ? null : quorumProblem(members, { action: request, name });
    const others = members.filter((member) => member.name !== name);
    members = request === 'remove' ? others : [...others, { name, isLearner: false, isHealthy: true }];
    // Quorum returns after a restart. After a removal it would not, so that has no override.
    const isOverridden = problem !== null && action === 'restart' && quorumOverride !== undefined;
    const planned = { ...each, etcd: votersOf(members), ...(isOverridden && { quorumOverride }) };
    if (problem !== null) unsafe.push({ change: planned, problem });
    return planned;
  });
  return { changes: annotated, unsafe };
}
