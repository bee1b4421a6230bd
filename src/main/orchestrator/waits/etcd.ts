import { MusterError } from '../../../shared/model/error.ts';
import { commandStep, type Fix } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import {
  type Member,
  type QuorumRequest,
  quorumProblem,
  votersOf,
} from '../../../shared/rules/cluster/quorum.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { EtcdMember } from '../../ports/cluster-api.ts';
import type { CheckResult, Desired, LiveCluster, ReadTools } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { unitActive } from './distribution-running.ts';
import { conditionOf, findNode } from './node-conditions.ts';

/** etcd responds immediately, or never if it has no quorum. */
const TIMEOUT_MS = 10_000;

/** Queries etcd itself, through a server. @throws MusterError `cluster-api`, `deadline`. */
export async function etcdMembers(
  ctx: CallContext,
  tools: Pick<ReadTools, 'clusterAccess' | 'desired'>,
  via: Node,
): Promise<readonly EtcdMember[]> {
  const { cluster } = tools.desired;
  const target = targetFor(tools.desired, via);
  const limit = { ms: TIMEOUT_MS, what: `Listing etcd members on ${via.hostname}` };
  return withDeadline(ctx, limit, (limited) => tools.clusterAccess.etcdMembers(limited, target, cluster));
}

function targetFor({ targets }: Desired, server: Node) {
  const target = targets.get(server.id);
  if (target === undefined) throw new Error(`no SSH target for ${server.hostname}`);
  return target;
}

/** The member's name without its hex suffix. Empty for a member that never started. */
export function nodeNameOf({ name }: EtcdMember): string {
  return name.replace(/-[0-9a-f]{8}$/, '');
}

/** A member that never started is named by its address. */
export function memberNameOf(member: EtcdMember): string {
  return nodeNameOf(member) || (addressOf(member.peerUrls[0] ?? '') ?? member.id);
}

/**
 * Matches by name, which is the node's name plus eight hex digits (K3s docs: embedded etcd), or by peer address, because a member
 * that never started has no name.
 */
export function membersOf(
  members: readonly EtcdMember[],
  { hostname, internalIp }: Node,
): readonly EtcdMember[] {
  return members.filter((member) => nodeNameOf(member) === hostname || hasAddress(member, internalIp));
}

/** Parses both sides, because an IPv6 address has several spellings. */
function hasAddress({ peerUrls }: EtcdMember, address: string): boolean {
  const expected = addressOf(`https://${address.includes(':') ? `[${address}]` : address}`);
  return peerUrls.some((url) => addressOf(url) === expected);
}

function addressOf(url: string): string | null {
  return URL.parse(url)?.hostname.replace(/^\[|\]$/g, '') ?? null;
}

type EtcdTools = Pick<ReadTools, 'clusterAccess' | 'desired' | 'nodeById'>;

/** @returns the error if the server's etcd does not answer. */
async function askServer(
  ctx: CallContext,
  server: Node,
  tools: EtcdTools,
): Promise<readonly EtcdMember[] | MusterError> {
  try {
    return await etcdMembers(ctx, tools, server);
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    return error;
  }
}

/**
 * Asks etcd on every server. A member is healthy only if it answers itself: the conditions of its Node stay `True` for up to a minute
 * after it has died. A member that this laptop cannot reach counts as unhealthy.
 * @returns null if no server answers, which means that etcd has no quorum or is unreachable.
 */
export async function readMembers(ctx: CallContext, tools: EtcdTools): Promise<readonly Member[] | null> {
  const servers = tools.desired.nodes
    .map(({ id }) => tools.nodeById(id))
    .filter(({ role }) => role === 'server');
  const asked = servers.filter(
    ({ id, status }) => status !== 'pending' && status !== 'removed' && !isSkipped(tools.desired, id),
  );
  const answers = await Promise.all(
    asked.map(async (server) => {
      const members = await askServer(ctx, server, tools);
      return members instanceof MusterError ? [] : [{ server, members }];
    }),
  ).then((all) => all.flat());
  // A server that lost its data and created an empty cluster lists only itself.
  const [longest] = answers.toSorted((one, other) => other.members.length - one.members.length);
  return (
    longest?.members.map((member) => {
      const server = servers.find((each) => membersOf([member], each).length > 0);
      const own = answers.find((answer) => answer.server === server);
      const address = addressOf(member.peerUrls[0] ?? '');
      const hasMoved = server !== undefined && address !== null && !hasAddress(member, server.internalIp);
      return {
        name: server?.hostname ?? memberNameOf(member),
        ...(hasMoved && { formerAddress: address }),
        isLearner: member.isLearner,
        isHealthy: own?.members.some(({ id }) => id === member.id) === true,
      };
    }) ?? null
  );
}

/** Met when the server's own etcd answers as a voter. A learner does not count towards quorum, so it is not enough. */
export async function serverVotes(ctx: CallContext, server: Node, tools: EtcdTools): Promise<CheckResult> {
  const waitingFor = `${server.hostname} to become an etcd voter`;
  const members = await askServer(ctx, server, tools);
  if (members instanceof MusterError) return { state: 'pending', waitingFor, reason: members.message };
  const [member] = membersOf(members, server);
  if (member?.isLearner === false) return { state: 'met', evidence: 'etcd voter' };
  return {
    state: 'pending',
    waitingFor,
    reason: member === undefined ? 'it is not a member' : 'it is a learner',
  };
}

const verbs = { add: 'join etcd', remove: 'leave etcd', restart: 'restart' } as const;

/** The quorum gate as a check. It fails at once if waiting cannot help: for the last server, and if a skipped host is in the way. */
export function checkQuorum(
  members: readonly Member[] | null,
  request: QuorumRequest,
  desired: Desired,
): CheckResult {
  const { action, name } = request;
  const waitingFor = `a safe time for ${name} to ${verbs[action]}`;
  const down = commandStep('To remove the whole cluster instead', 'down', desired.cluster.name);
  if (members === null) {
    const fix = ['Start a majority of the servers.', down];
    return { state: 'pending', waitingFor, reason: 'etcd does not respond on any server', fix };
  }
  const problem = quorumProblem(members, request);
  const { voters, healthy } = votersOf(members);
  if (problem === null) return { state: 'met', evidence: `${healthy} of ${voters} voters are healthy` };
  const others = members.filter((member) => member.name !== name);
  const unhealthy = others
    .filter(({ isHealthy, isLearner }) => !isHealthy && !isLearner)
    .map((member) => member.name);
  const fix: Fix =
    unhealthy[0] === undefined
      ? [
          others.length === 0
            ? down
            : 'Wait until the learner is a voter. The cluster removes a learner that makes no progress for five minutes.',
        ]
      : [
          `Start ${unhealthy.join(' and ')} again.`,
          commandStep('If a server is permanently lost', 'remove', unhealthy[0]),
        ];
  const isSkippedHost = (host: string) =>
    desired.nodes.some(({ id, hostname }) => hostname === host && isSkipped(desired, id));
  const isHopeless = others.length === 0 || (unhealthy.length > 0 && unhealthy.every(isSkippedHost));
  if (!isHopeless) return { state: 'pending', waitingFor, reason: problem, fix };
  const message = `${name} cannot safely ${verbs[action]}: ${problem}.`;
  return { state: 'failed', error: new MusterError('cluster-api', message, { fix }) };
}

export async function serverMayLeave(ctx: CallContext, server: Node, tools: EtcdTools): Promise<CheckResult> {
  return checkQuorum(
    await readMembers(ctx, tools),
    { action: 'remove', name: server.hostname },
    tools.desired,
  );
}

/** If etcd does not answer, only a server whose service is down may be restarted: the cause could be this laptop's connection. */
export async function serverMayRestart(
  ctx: CallContext,
  server: Node,
  tools: EtcdTools & { readonly hosts: Pick<ReadTools['hosts'], 'reader'> },
): Promise<CheckResult> {
  const { desired } = tools;
  const members = await readMembers(ctx, tools);
  if (members === null) {
    const runner = await tools.hosts.reader(ctx, targetFor(desired, server));
    const unit = traitsOf(desired.cluster.distribution).units.server;
    const state = await unitActive(ctx, { runner, node: server, unit, since: null });
    if (state.state !== 'met') return { state: 'met', evidence: 'etcd has no quorum to lose' };
  }
  return checkQuorum(members, { action: 'restart', name: server.hostname }, desired);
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
