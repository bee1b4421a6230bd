import { commandStep, type Fix } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { quorumOf, removalProblem, type Voters } from '../../../shared/rules/cluster/quorum.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { ClusterNode, EtcdMember } from '../../ports/cluster-api.ts';
import type { CheckResult, LiveCluster, ReadTools } from '../engine/phase.ts';
import { conditionOf, findNode } from './node-conditions.ts';

/** etcd responds immediately, or never if it has no quorum. */
const TIMEOUT_MS = 15_000;

/** Queries etcd itself, through a server. @throws MusterError `cluster-api`, `deadline`. */
export async function etcdMembers(
  ctx: CallContext,
  tools: Pick<ReadTools, 'clusterAccess' | 'desired'>,
  via: Node,
): Promise<readonly EtcdMember[]> {
  const { cluster, targets } = tools.desired;
  const target = targets.get(via.id);
  if (target === undefined) throw new Error(`no SSH target for ${via.hostname}`);
  const limit = { ms: TIMEOUT_MS, what: `Listing etcd members on ${via.hostname}` };
  return withDeadline(ctx, limit, (limited) => tools.clusterAccess.etcdMembers(limited, target, cluster));
}

/** The member's name without its hex suffix. Empty for a member that never started. */
export function nodeNameOf({ name }: EtcdMember): string {
  return name.replace(/-[0-9a-f]{8}$/, '');
}

/**
 * Matches by name, which is the node's name plus eight hex digits (K3s docs: embedded etcd), or by peer address, because a member
 * that never started has no name.
 */
export function membersOf(
  members: readonly EtcdMember[],
  { hostname, internalIp }: Node,
): readonly EtcdMember[] {
  return members.filter(
    (member) =>
      nodeNameOf(member) === hostname || member.peerUrls.some((url) => addressOf(url) === internalIp),
  );
}

function addressOf(url: string): string | null {
  return URL.parse(url)?.hostname.replace(/^\[|\]$/g, '') ?? null;
}

/** An unhealthy member is still a voter (K3s: condition EtcdIsVoter, reason Unhealthy). */
export function isVoter(node: ClusterNode): boolean {
  const voter = conditionOf(node, 'EtcdIsVoter');
  return voter?.status === 'True' || voter?.reason === 'Unhealthy';
}

/** Also requires Ready, because EtcdIsVoter stays `True` when nothing updates it. */
function isHealthy(node: ClusterNode): boolean {
  return conditionOf(node, 'EtcdIsVoter')?.status === 'True' && conditionOf(node, 'Ready')?.status === 'True';
}

/** Voters without a Node have no conditions, so they count as unhealthy. */
function votersWithoutNode(
  nodes: readonly ClusterNode[],
  members: readonly EtcdMember[],
): readonly EtcdMember[] {
  return members.filter(
    (member) => !member.isLearner && !nodes.some(({ name }) => name === nodeNameOf(member)),
  );
}

export function votersOf(nodes: readonly ClusterNode[], members: readonly EtcdMember[]): Voters {
  const voting = nodes.filter(isVoter);
  return {
    voting: voting.length + votersWithoutNode(nodes, members).length,
    healthy: voting.filter(isHealthy).length,
  };
}

export function isHealthyVoter(
  { nodes }: Extract<LiveCluster, { isReachable: true }>,
  server: Node,
): boolean {
  const found = findNode(nodes, server);
  return found !== undefined && isHealthy(found);
}

/**
 * Whether a server can be removed without etcd losing quorum. Removing a non-voter only requires that etcd has quorum now.
 * @param members etcd's own list, which may include voters without a Node.
 */
export function checkQuorumWithout(
  live: LiveCluster,
  server: Node,
  members: readonly EtcdMember[],
): CheckResult {
  const waitingFor = `${server.hostname} to be safe to remove from etcd`;
  if (!live.isReachable)
    return { state: 'pending', waitingFor, reason: `cannot list the etcd voters: ${live.reason}` };
  const voters = votersOf(live.nodes, members);
  const leaving = findNode(live.nodes, server);
  const own = membersOf(votersWithoutNode(live.nodes, members), server);
  const hasVote = (leaving !== undefined && isVoter(leaving)) || own.length > 0;
  const problem = hasVote
    ? removalProblem(voters, { healthy: leaving !== undefined && isHealthy(leaving) })
    : quorumProblem(voters);
  if (problem === null)
    return { state: 'met', evidence: `${voters.healthy} of ${voters.voting} voters are healthy` };
  const unhealthy = unhealthyVoters(live.nodes, members, server);
  const who = unhealthy.length === 0 ? '' : ` (unhealthy: ${unhealthy.join(', ')})`;
  return { state: 'pending', waitingFor, reason: `${problem}${who}`, fix: fixFor(unhealthy) };
}

/** The names of unhealthy voters other than the given server. */
function unhealthyVoters(
  nodes: readonly ClusterNode[],
  members: readonly EtcdMember[],
  { hostname }: Node,
): readonly string[] {
  const known = nodes.filter((node) => isVoter(node) && !isHealthy(node)).map(({ name }) => name);
  const unknown = votersWithoutNode(nodes, members).map(nodeNameOf);
  return [...known, ...unknown].filter((name) => name !== hostname);
}

function fixFor(unhealthy: readonly string[]): Fix | string {
  const [first] = unhealthy;
  if (first === undefined) return [commandStep('To remove the whole cluster', 'down')];
  return `Start ${unhealthy.join(' and ')} again. If a server is permanently lost, remove it first: run \`kubectl delete node ${first}\` on a healthy server.`;
}

function quorumProblem({ voting, healthy }: Voters): string | null {
  const needed = quorumOf(voting);
  return healthy >= needed
    ? null
    : `only ${healthy} of ${voting} voters are healthy, and quorum needs ${needed}`;
}

/** Met when the Node object is gone. Kubernetes removes its etcd member before that. */
export function nodeDeleted(live: LiveCluster, node: Node): CheckResult {
  const waitingFor = `${node.hostname} to be removed from the cluster`;
  if (!live.isReachable) return { state: 'pending', waitingFor, reason: live.reason };
  const found = findNode(live.nodes, node);
  if (found === undefined) return { state: 'met', evidence: `${node.hostname} is not in the cluster` };
  const reason = found.deleting ? 'it is being removed' : 'its Node object still exists';
  return { state: 'pending', waitingFor, reason };
}

/** Met when no other node is Ready, so none would be left without a cluster. */
export function isLastNode(live: LiveCluster, server: Node): CheckResult {
  if (!live.isReachable) return { state: 'met', evidence: `the cluster is unreachable: ${live.reason}` };
  const others = live.nodes.filter(
    (node) => node.name !== server.hostname && conditionOf(node, 'Ready')?.status === 'True',
  );
  const [other] = others;
  if (other === undefined) return { state: 'met', evidence: 'no other node is Ready' };
  const more = others.length > 1 ? ` and ${others.length - 1} more` : '';
  return {
    state: 'pending',
    waitingFor: `${server.hostname} to be the last node`,
    reason: `${other.name}${more} would be left without a cluster`,
    fix: ['Remove the other nodes first.', commandStep('To remove the whole cluster instead', 'down')],
  };
}
