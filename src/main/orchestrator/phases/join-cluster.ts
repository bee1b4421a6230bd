import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import {
  clusterDataOf,
  existingClusters,
  type InspectedHost,
} from '../../../shared/rules/cluster/existing-cluster.ts';
import { mayExist } from '../../../shared/rules/preflight/membership.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { catCommand } from '../../ports/commands.ts';
import { waitUntilMet } from '../engine/checks.ts';
import type { CheckResult, LiveCluster, ReadTools, Step, WriteTools } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { conditionOf, findNode } from '../waits/node-conditions.ts';
import { otherEmptyServers, type PlaybookOptions } from './distribution-node.ts';
import { canLeaveEtcd, removeNode } from './leave-cluster.ts';
import { initialServerOf, nodeOf, serversOf, targetOf } from './steps.ts';

const PARALLEL_HOSTS = 20;

/** How long a Node may stay Ready after its host was replaced. Kubernetes notices after 40 s. */
const NOT_READY_MS = 120_000;

export type JoinAccess = Required<Pick<PlaybookOptions, 'token' | 'joinAddress'>>;

/**
 * Reads the join token in its secure form, which contains the hash of the cluster's CA, so a node cannot be misled into joining
 * another cluster (RKE2 docs, token). Any reachable server will do; the initial one is tried first.
 * @throws MusterError `not-found` if the server has no token yet.
 */
export async function joinAccess(
  ctx: CallContext,
  joining: readonly Step[],
  tools: ReadTools,
): Promise<JoinAccess> {
  const { desired } = tools;
  const live = await tools.liveCluster(ctx);
  const server = live.isReachable ? live.via : initialServerOf(desired);
  const token = await readToken(ctx, server, tools);
  return { token, joinAddress: desired.cluster.apiAddress ?? joinServer(live, joining, tools).internalIp };
}

/** A server to join through that is not itself joining. */
function joinServer(live: LiveCluster, joining: readonly Step[], { desired }: ReadTools): Node {
  const initial = initialServerOf(desired);
  if (!live.isReachable) return initial;
  const isJoining = ({ id }: Node) => joining.some(({ nodeId }) => nodeId === id);
  const isReady = (node: Node) => {
    const found = findNode(live.nodes, node);
    return found !== undefined && conditionOf(found, 'Ready')?.status === 'True';
  };
  const servers = [live.via, ...serversOf(desired)].filter((server) => !isJoining(server));
  return servers.find(isReady) ?? initial;
}

async function readToken(ctx: CallContext, server: Node, { desired, hosts }: ReadTools): Promise<string> {
  const { distribution, dataDir } = desired.cluster;
  const path = dataPathsOf(distribution, dataDir).serverToken;
  const runner = await hosts.reader(ctx, targetOf(desired, server));
  const { stdout } = await runner.read(ctx, catCommand(path));
  const token = stdout.trim();
  if (token.startsWith('K10')) return token;
  throw new MusterError('not-found', `${server.hostname} has no join token in ${path}.`, {
    fix: `Check that ${traitsOf(distribution).units.server} is running on ${server.hostname}, then try again.`,
  });
}

/**
 * Whether the initial server must join an existing cluster instead of creating one. All other hosts are checked now, because a
 * second cluster at the join address would take over the nodes of the first.
 * @throws MusterError `preflight-blocked` if the cluster exists but is unreachable; the error of any host that cannot be checked,
 * because it may have the cluster's data.
 */
async function mustJoin(ctx: CallContext, tools: ReadTools): Promise<boolean> {
  const { desired } = tools;
  const { distribution, name } = desired.cluster;
  const initial = initialServerOf(desired);
  ctx.progress({ text: `Checking whether ${name} already exists on the other hosts` });
  const { clusters, unknown } = existingClusters(distribution, await gatherOtherFacts(ctx, initial, tools));
  const [found] = clusters;
  if (found === undefined) {
    if (unknown.length > 0 && desired.mayCreateCluster !== true) throw mayExistError(name, unknown);
    return false;
  }
  const live = await tools.liveCluster(ctx, ctx.clock.now());
  if (live.isReachable) return true;
  const hosts = [...found.servers, ...found.agents].join(', ');
  const unit = traitsOf(distribution).units.server;
  throw new MusterError(
    'preflight-blocked',
    `Cluster ${name} exists on ${hosts} but is unreachable, so ${initial.hostname} cannot join it: ${live.reason}`,
    {
      fix: [
        `Start ${unit} on ${found.servers.join(', ') || 'its servers'}.`,
        { action: 'resume', target: name },
        commandStep('To remove the old cluster instead', 'down', name),
      ],
    },
  );
}

function mayExistError(name: string, hosts: readonly string[]): MusterError {
  const { fact, fix } = mayExist(name, hosts);
  return new MusterError('preflight-blocked', `${fact}.`, { fix });
}

/** The facts are null for skipped hosts. */
function gatherOtherFacts(
  ctx: CallContext,
  initial: Node,
  { desired, hosts }: ReadTools,
): Promise<readonly InspectedHost[]> {
  const others = desired.nodes.filter(({ id }) => id !== initial.id);
  return mapLimited(others, PARALLEL_HOSTS, async (node) => ({
    hostname: node.hostname,
    facts: isSkipped(desired, node.id) ? null : await hosts.facts(ctx, targetOf(desired, node)),
  }));
}

/** Decides whether the initial server creates the cluster or joins it. @throws the errors of {@link mustJoin}. */
export async function initialServerPlaybook(
  ctx: CallContext,
  batch: readonly Step[],
  tools: ReadTools,
): Promise<InitialServerPlaybook> {
  const { cluster } = tools.desired;
  const { facts } = tools.nodeById(initialServerOf(tools.desired).id);
  if (facts !== null && clusterDataOf(cluster.distribution, facts)?.hasDatastore === true)
    return playbookFromConfig(ctx, tools);
  if (!(await mustJoin(ctx, tools))) return { playbook: 'install_initial_server' };
  const { token } = await joinAccess(ctx, batch, tools);
  // Never use the cluster's API address: a load balancer could route the server to itself.
  const joinAddress = joinServer(await tools.liveCluster(ctx), batch, tools).internalIp;
  return { playbook: 'install_joining_servers', token, joinAddress };
}

type InitialServerPlaybook = PlaybookOptions & {
  readonly playbook: 'install_initial_server' | 'install_joining_servers';
};

/**
 * An initial server that has data keeps the token and the join address of its configuration. Its data opens only with that token, and without the
 * address it would start a second cluster if it lost the data again.
 */
async function playbookFromConfig(
  ctx: CallContext,
  { desired, hosts }: ReadTools,
): Promise<InitialServerPlaybook> {
  const runner = await hosts.reader(ctx, targetOf(desired, initialServerOf(desired)));
  const { stdout } = await runner.read(ctx, catCommand(traitsOf(desired.cluster.distribution).configFile));
  const token = /^token: *["']?([^\s"']+)/m.exec(stdout)?.[1];
  const joinAddress = /^server: *["']?https:\/\/\[?([\w.:-]+?)\]?:\d+["']?$/m.exec(stdout)?.[1];
  if (token === undefined) return { playbook: 'install_initial_server' };
  if (joinAddress === undefined) return { playbook: 'install_initial_server', token };
  return { playbook: 'install_joining_servers', token, joinAddress };
}

/**
 * Removes the old Node, node password and etcd member of rebuilt hosts. They would keep a host with the same name from joining
 * (field reports: "Node password rejected", "duplicate node name found").
 * @throws MusterError `deadline` if the old Node stays Ready, which means that another machine uses its name.
 */
export async function removeReplacedNodes(
  ctx: CallContext,
  batch: readonly Step[],
  tools: WriteTools,
): Promise<void> {
  for (const { id } of [...batch.map(nodeOf), ...(await otherEmptyServers(ctx, batch, tools))]) {
    const node = tools.nodeById(id);
    const { cluster } = tools.desired;
    if (node.facts === null || clusterDataOf(cluster.distribution, node.facts) !== null) continue;
    const live = await tools.liveCluster(ctx);
    if (!live.isReachable || findNode(live.nodes, node) === undefined) continue;
    // The saved facts are from the start of the run. A node that was starting then has joined since.
    const facts = await tools.hosts.facts(ctx, targetOf(tools.desired, node));
    if (clusterDataOf(cluster.distribution, facts) !== null) continue;
    ctx.log.info(`${node.hostname} was rebuilt: removing its old node from the cluster`);
    const what = `Removing the old node of ${node.hostname}`;
    await withDeadline(ctx, { ms: NOT_READY_MS, what }, (limited) =>
      waitUntilMet(limited, {
        check: async (pollCtx) => replaceable(pollCtx, node, tools),
        pollMs: 1000,
        onWait: ({ waitingFor, lastReason }) =>
          ctx.progress({ text: `Waiting for ${waitingFor}: ${lastReason}` }),
      }),
    );
    await removeNode(ctx, node, tools);
  }
}

/** Whether the old Node of a host is down, and etcd keeps its quorum without it. */
async function replaceable(ctx: CallContext, node: Node, tools: ReadTools): Promise<CheckResult> {
  const live = await tools.liveCluster(ctx);
  const old = live.isReachable ? findNode(live.nodes, node) : undefined;
  if (old !== undefined && conditionOf(old, 'Ready')?.status === 'True') {
    return {
      state: 'pending',
      waitingFor: `the old node ${node.hostname} to become NotReady`,
      reason: 'Kubernetes still reports it as Ready',
      fix: `Another machine uses the name ${node.hostname} in this cluster. Switch that machine off, or correct the address in the site file.`,
    };
  }
  return node.role === 'server'
    ? canLeaveEtcd(ctx, node, tools, live)
    : { state: 'met', evidence: 'the old node is down' };
}
