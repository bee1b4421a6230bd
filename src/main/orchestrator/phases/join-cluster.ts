import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import {
  clusterDataOf,
  existingClusters,
  type InspectedHost,
} from '../../../shared/rules/cluster/existing-cluster.ts';
import { hasApiAddress } from '../../../shared/rules/converge/check-address-owner.ts';
import { mayExist } from '../../../shared/rules/preflight/membership.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { catCommand, catEachCommand } from '../../ports/commands.ts';
import type { HostWriter } from '../../ports/hosts.ts';
import { waitUntilMet } from '../engine/checks.ts';
import type { CheckResult, LiveCluster, ReadTools, Step, WriteTools } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { serverMayLeave } from '../waits/etcd.ts';
import { conditionOf, findNode } from '../waits/node-conditions.ts';
import { otherEmptyServers, type PlaybookOptions } from './distribution-node.ts';
import { connectApi, removedFromCluster, removeNode } from './leave-cluster.ts';
import { TOKEN_PLACEHOLDER } from './preview-playbook.ts';
import { resolveApiAddress } from './resolve-api-address.ts';
import { binaryOf, initialServerOf, nodeOf, targetOf } from './steps.ts';

const PARALLEL_HOSTS = 20;

/** How long a Node may stay Ready after its host was replaced. Kubernetes notices after 40 s. */
const NOT_READY_MS = 120_000;

export type JoinAccess = Required<Pick<PlaybookOptions, 'token' | 'joinAddress'>> &
  Pick<PlaybookOptions, 'agentToken'>;

/**
 * What a server needs to join: the token in its secure form, which contains the hash of the cluster's CA, so a node cannot be misled
 * into joining another cluster (RKE2 docs, token); and the agent token, which must be the same on all servers.
 * @throws MusterError `not-found` if no reachable server has a token yet.
 */
export async function serverAccess(
  ctx: CallContext,
  joining: readonly Step[],
  tools: ReadTools,
): Promise<JoinAccess> {
  const { server, agent } = await readTokens(ctx, tools);
  const joinAddress = await serverJoinAddress(ctx, joining, tools);
  return { token: server, joinAddress, ...(agent !== null && { agentToken: passwordOf(agent) }) };
}

/** Long enough for a slow install. A node that has joined identifies itself with its certificate (k3s-io/k3s#6663). */
const JOIN_TOKEN_TTL = '1h';

/**
 * What an agent needs to join. It never gets the server token, which also decrypts the cluster's certificate authorities. A cluster
 * without an agent token issues a short-lived one, because adding an agent token can break a later restart (rancher/rke2#5785).
 * @param hosts null for a dry run, which must not create a token.
 * @throws the errors of {@link serverAccess}.
 */
export async function agentAccess(
  ctx: CallContext,
  joining: readonly Step[],
  tools: ReadTools,
  hosts: HostWriter | null,
): Promise<JoinAccess> {
  const { via, agent } = await readTokens(ctx, tools);
  const joinAddress = await joinAddressFor(ctx, joining, tools);
  if (agent !== null || hosts === null) return { token: agent ?? TOKEN_PLACEHOLDER, joinAddress };
  const writer = await hosts.writer(ctx, targetOf(tools.desired, via));
  const argv = [binaryOf(tools.nodeById(via.id), tools.desired), 'token', 'create', '--ttl', JOIN_TOKEN_TTL];
  const token = /^K10\S+$/m.exec((await writer.exec(ctx, { argv, sudo: true })).stdout)?.[0];
  if (token === undefined) {
    throw new MusterError('node-failed', `${via.hostname} did not issue a join token.`, {
      fix: `To see why, run \`sudo ${argv.join(' ')}\` on ${via.hostname}.`,
    });
  }
  tools.vault.protect(passwordOf(token));
  // The part before the dot is public (Kubernetes docs: bootstrap tokens).
  const id = /^(\w+)\./.exec(passwordOf(token))?.[1];
  if (id !== undefined) tools.runData.save(JOIN_TOKENS, [...issuedTokens(tools), id].join(' '));
  return { token, joinAddress };
}

const JOIN_TOKENS = 'join-tokens';

function issuedTokens({ runData }: ReadTools): readonly string[] {
  return runData.read(JOIN_TOKENS)?.split(' ') ?? [];
}

const DELETE_TOKENS_MS = 20_000;

/** Deletes the short-lived tokens that this run was issued. A failure is only a warning, because they expire anyway. */
export async function deleteJoinTokens(ctx: CallContext, tools: WriteTools): Promise<void> {
  const limit = { ms: DELETE_TOKENS_MS, what: 'Deleting the join tokens' };
  try {
    await withDeadline(ctx, limit, async (limited) => {
      for (const id of issuedTokens(tools)) {
        const secret = { namespace: 'kube-system', name: `bootstrap-token-${id}` };
        await (await connectApi(limited, tools)).deleteSecret(limited, secret);
      }
    });
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError)) throw error;
    ctx.log.warn(`The join tokens of this run stay valid for up to an hour. ${error.message}`);
  }
}

async function joinAddressFor(ctx: CallContext, joining: readonly Step[], tools: ReadTools): Promise<string> {
  return (
    tools.desired.cluster.apiAddress ?? joinServer(await tools.liveCluster(ctx), joining, tools).internalIp
  );
}

/** The API address does not answer while the server that has it is being installed. */
async function serverJoinAddress(
  ctx: CallContext,
  joining: readonly Step[],
  tools: ReadTools,
): Promise<string> {
  const { cluster, changes = [] } = tools.desired;
  const { apiAddress } = cluster;
  const other = joinServer(await tools.liveCluster(ctx), joining, tools);
  if (apiAddress === null) return other.internalIp;
  const resolved = await resolveApiAddress(ctx, other, tools);
  const installing = [
    ...joining.map((step) => nodeOf(step).id),
    ...changes.flatMap(({ action, role, nodeId }) =>
      action === 'join' && role === 'server' ? [nodeId] : [],
    ),
  ];
  const isDown = installing.some((id) => hasApiAddress(tools.nodeById(id), apiAddress, resolved));
  return isDown ? other.internalIp : apiAddress;
}

/** A server to join through that is not itself joining. One that is about to leave is the last choice. */
function joinServer(live: LiveCluster, joining: readonly Step[], tools: ReadTools): Node {
  if (!live.isReachable) return initialServerOf(tools.desired);
  const servers = [live.via, ...tools.desired.nodes]
    .map(({ id }) => tools.nodeById(id))
    .filter(({ id, role, status }) => role === 'server' && (id === live.via.id || status === 'active'))
    .filter(({ id }) => !isSkipped(tools.desired, id) && !joining.some(({ nodeId }) => nodeId === id));
  return (
    servers.find(({ reassignment }) => reassignment === null) ?? servers[0] ?? initialServerOf(tools.desired)
  );
}

/** Reads the tokens from any reachable server. `agent` is null if the cluster has no agent token. */
export async function readTokens(
  ctx: CallContext,
  tools: ReadTools,
): Promise<{ readonly via: Node; readonly server: string; readonly agent: string | null }> {
  const { desired, hosts, vault } = tools;
  const live = await tools.liveCluster(ctx);
  const via = live.isReachable ? live.via : initialServerOf(desired);
  const { distribution, dataDir } = desired.cluster;
  const { serverToken, agentToken } = dataPathsOf(distribution, dataDir);
  const runner = await hosts.reader(ctx, targetOf(desired, via));
  const { stdout } = await runner.read(ctx, catEachCommand([serverToken, agentToken]));
  const [server = '', agent = ''] = stdout.split('\0').map((text) => text.trim());
  if (!server.startsWith('K10')) {
    throw new MusterError('not-found', `${via.hostname} has no join token in ${serverToken}.`, {
      fix: `Check that ${traitsOf(distribution).units.server} is running on ${via.hostname}, then try again.`,
    });
  }
  vault.protect(passwordOf(server));
  // Without an agent token, the file is a link to the server token.
  if (!agent.startsWith('K10') || passwordOf(agent) === passwordOf(server))
    return { via, server, agent: null };
  vault.protect(passwordOf(agent));
  return { via, server, agent };
}

/** A secure token is `K10<hash>::<user>:<password>`. A short-lived one has no user. */
function passwordOf(token: string): string {
  return token.replace(/^K10\w*::(?:(?:server|node):)?/, '');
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
  const hasData = facts !== null && clusterDataOf(cluster.distribution, facts)?.hasDatastore === true;
  const configured = hasData ? await playbookFromConfig(ctx, tools) : null;
  if (configured !== null) return configured;
  if (!(await mustJoin(ctx, tools))) return { playbook: 'install_initial_server' };
  const access = await serverAccess(ctx, batch, tools);
  // Never use the cluster's API address: a load balancer could route the server to itself.
  const joinAddress = joinServer(await tools.liveCluster(ctx), batch, tools).internalIp;
  return { playbook: 'install_joining_servers', ...access, joinAddress };
}

type InitialServerPlaybook = PlaybookOptions & {
  readonly playbook: 'install_initial_server' | 'install_joining_servers';
};

/**
 * An initial server that has data keeps the tokens and the join address of its configuration. Its data opens only with that token, and without the
 * address it would start a second cluster if it lost the data again.
 * @returns null if it has no configuration.
 */
async function playbookFromConfig(
  ctx: CallContext,
  { desired, hosts, vault }: ReadTools,
): Promise<InitialServerPlaybook | null> {
  const runner = await hosts.reader(ctx, targetOf(desired, initialServerOf(desired)));
  const { stdout } = await runner.read(ctx, catCommand(traitsOf(desired.cluster.distribution).configFile));
  const token = /^token: *["']?([^\s"']+)/m.exec(stdout)?.[1];
  const joinAddress = /^server: *["']?https:\/\/\[?([\w.:-]+?)\]?:\d+["']?$/m.exec(stdout)?.[1];
  const agentToken = /^agent-token: *["']?([^\s"']+)/m.exec(stdout)?.[1];
  if (token === undefined) return null;
  if (agentToken !== undefined) vault.protect(agentToken);
  const tokens = { token, ...(agentToken !== undefined && { agentToken }) };
  if (joinAddress === undefined) return { playbook: 'install_initial_server', ...tokens };
  return { playbook: 'install_joining_servers', ...tokens, joinAddress };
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
    if (!live.isReachable || (await removedFromCluster(ctx, node, tools, live)).state === 'met') continue;
    // The saved facts are from the start of the run. A node that was starting then has joined since.
    const facts = await tools.hosts.facts(ctx, targetOf(tools.desired, node));
    if (clusterDataOf(cluster.distribution, facts) !== null) continue;
    ctx.log.info(`${node.hostname} was rebuilt: removing its old node from the cluster`);
    const what = `Removing the old node of ${node.hostname}`;
    await withDeadline(ctx, { ms: NOT_READY_MS, what }, (limited) =>
      waitUntilMet(limited, {
        check: async (pollCtx) => replaceable(pollCtx, node, tools),
        pollMs: 1000,
        isCancellable: true,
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
    ? serverMayLeave(ctx, node, tools)
    : { state: 'met', evidence: 'the old node is down' };
}
