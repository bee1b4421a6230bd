import { removedNames } from '../../../shared/model/change.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep, withCliHint } from '../../../shared/model/fix.ts';
import type { NodeId, RunId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { quorumOf } from '../../../shared/rules/cluster/quorum.ts';
import { hasChangedKey, isUnreachable, unreachableHosts } from '../../../shared/rules/hosts/unreachable.ts';
import type { Desired, LiveCluster } from '../../orchestrator/engine/phase.ts';
import { hostsSkippedBefore } from '../../orchestrator/engine/run-state.ts';
import { countsForMajority } from '../../orchestrator/phases/lock-cluster.ts';
import { serversOf } from '../../orchestrator/phases/steps.ts';
import { createLiveCluster } from '../../orchestrator/waits/live-cluster.ts';
import { conditionOf, findNode } from '../../orchestrator/waits/node-conditions.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { AppDeps } from '../deps.ts';

export interface SkipRequest {
  /** Named by the user for this run. */
  readonly names: readonly string[];
  /** Hosts that the same run skipped earlier. They stay skipped even if they are reachable again. */
  readonly before: ReadonlySet<NodeId>;
  /** Whether the cluster is removed, so that it need not keep a majority of its servers. */
  readonly removesCluster: boolean;
}

/**
 * Marks the named hosts as skipped in the desired state. Each is checked first, because a live host must not be treated as dead.
 * @throws MusterError `bad-input` for a host that is not in the cluster, is reachable, or is required by the cluster.
 */
export async function withoutHosts(
  ctx: CallContext,
  deps: Pick<AppDeps, 'hosts' | 'clusterAccess' | 'stores'>,
  desired: Desired,
  { names, before, removesCluster }: SkipRequest,
): Promise<Desired> {
  const { cluster } = desired;
  const named = names.map((name) => nodeNamed(desired, name));
  const skippedHosts = new Set([...before, ...named.map(({ id }) => id)]);
  if (skippedHosts.size === 0) return desired;
  const reduced: Desired = { ...desired, skippedHosts };
  if (named.length === 0) return reduced;
  ctx.progress({ text: `Checking that ${names.join(', ')} cannot be reached` });
  const keyErrors = await Promise.all(named.map((node) => requireUnreachable(ctx, deps, desired, node)));
  const nodeById = (id: NodeId) => deps.stores.nodes.byId(id) ?? nodeWithId(desired, id);
  const live = await createLiveCluster({ desired: reduced, clusterAccess: deps.clusterAccess, nodeById })(
    ctx,
  );
  // If a different host key answers, only the cluster can confirm that the original host is gone.
  const keyError = keyErrors.find((error) => error !== null);
  if (keyError !== undefined && !live.isReachable && !removesCluster) throw keyError;
  if (!removesCluster) requireMajority(reduced, live);
  if (live.isReachable) requireNotReady(live, cluster, named);
  else if (!removesCluster) requireInitialServer(reduced, live.reason);
  return reduced;
}

function nodeNamed({ cluster, nodes }: Desired, name: string): Node {
  const node = nodes.find(({ hostname }) => hostname === name);
  if (node !== undefined) return node;
  throw new MusterError('bad-input', `Cluster ${cluster.name} has no host "${name}".`, {
    fix: `Use one of: ${nodes.map(({ hostname }) => hostname).join(', ')}.`,
  });
}

/** Without a majority of its servers a cluster cannot be changed, and another laptop could change the other part of it. */
function requireMajority(desired: Desired, live: LiveCluster): void {
  const { cluster, skippedHosts } = desired;
  const servers = serversOf(desired).filter((server) => countsForMajority(server, desired, live));
  const missing = servers.filter(({ id }) => skippedHosts?.has(id) === true);
  const needed = quorumOf(servers.length);
  if (missing.length === 0 || servers.length - missing.length >= needed) return;
  const names = missing.map(({ hostname }) => hostname).join(', ');
  const without = missing.flatMap(({ hostname }) => ['--without', hostname]);
  throw new MusterError(
    'bad-input',
    `Cannot skip ${names}: cluster ${cluster.name} needs ${needed} of its ${servers.length} servers for any change.`,
    {
      fix: [
        `Start ${missing.length === 1 ? 'this server' : 'one of these servers'} again.`,
        commandStep('To remove the cluster if it is lost', 'down', cluster.name, ...without),
      ],
    },
  );
}

/**
 * @returns null if the host is unreachable. If a different host key answers, returns the error, which the cluster may overrule.
 * @throws MusterError `bad-input` if the host answers, even if it rejects the login.
 */
async function requireUnreachable(
  ctx: CallContext,
  { hosts }: Pick<AppDeps, 'hosts'>,
  { targets }: Desired,
  { id, hostname }: Node,
): Promise<MusterError | null> {
  const target = targets.get(id);
  if (target === undefined) throw new Error(`no route to ${hostname} is known`);
  try {
    await hosts.reader(ctx, target);
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (isUnreachable(error)) return null;
    if (!(error instanceof MusterError)) throw error;
    const refusal = new MusterError(
      'bad-input',
      `${hostname} cannot be skipped, because it may still be running. ${error.message}`,
      {
        fix: ['Fix this problem first.', doNotSkip(hostname)],
      },
    );
    if (hasChangedKey(error, hostname)) return refusal;
    throw refusal;
  }
  throw new MusterError('bad-input', `${hostname} is reachable, so it cannot be skipped.`, {
    fix: [doNotSkip(hostname)],
  });
}

function doNotSkip(hostname: string) {
  return withCliHint(`Try again, and do not skip ${hostname}`, `remove \`--without ${hostname}\``);
}

/** A host that only this laptop cannot reach is still running, and the cluster still reports it as Ready. */
function requireNotReady(
  live: Extract<LiveCluster, { isReachable: true }>,
  { name }: Cluster,
  named: readonly Node[],
): void {
  const running = named.find((node) => {
    const found = findNode(live.nodes, node);
    return found !== undefined && conditionOf(found, 'Ready')?.status === 'True';
  });
  if (running === undefined) return;
  const { hostname } = running;
  throw new MusterError(
    'bad-input',
    `${hostname} is unreachable from this laptop, but cluster ${name} reports it as Ready, so it cannot be skipped.`,
    {
      fix: `Check the network between this laptop and ${hostname}. If the host was switched off a moment ago, try again in a minute.`,
    },
  );
}

/** Only the initial server creates the cluster: without it, another server must be running already. */
function requireInitialServer({ cluster, nodes, skippedHosts }: Desired, reason: string): void {
  const initial = nodes.find(({ id, isInitial }) => isInitial && skippedHosts?.has(id) === true);
  if (initial === undefined) return;
  throw new MusterError(
    'bad-input',
    `Cannot skip the initial server ${initial.hostname}, because no other server of cluster ${cluster.name} answers: ${reason}`,
    {
      fix: `Start ${initial.hostname} again. If it was never installed, you can make another server the initial server.`,
    },
  );
}

function nodeWithId({ nodes }: Desired, id: NodeId): Node {
  const node = nodes.find((one) => one.id === id);
  if (node === undefined) throw new Error(`node ${id} is not in the cluster`);
  return node;
}

type JournalDeps = Pick<AppDeps, 'journal' | 'stores'>;

export function skippedHostNames(deps: JournalDeps, runId: RunId): readonly string[] {
  const plan = deps.journal.run(runId)?.plan;
  if (plan === undefined) return [];
  const removed = removedNames(plan.changes);
  return [...hostsSkippedBefore(plan, deps.journal.steps(runId))]
    .flatMap((id) => deps.stores.nodes.byId(id)?.hostname ?? [])
    .filter((name) => !removed.includes(name));
}

/** Names of the unreachable hosts that stopped a run. */
export function unreachableHostNames(deps: JournalDeps, runId: RunId): readonly string[] {
  return unreachableHosts(deps.journal.steps(runId), (id) => deps.stores.nodes.byId(id)?.hostname);
}
