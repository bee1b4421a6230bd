import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import { commandStep } from '../../shared/model/fix.ts';
import type { NodeId, RunId } from '../../shared/model/ids.ts';
import type { Node } from '../../shared/model/node.ts';
import { quorumOf } from '../../shared/rules/quorum.ts';
import { hasOtherKey, isUnreachable, unreachableHosts } from '../../shared/rules/unreachable.ts';
import type { Desired, LiveCluster } from '../orchestrator/engine/phase.ts';
import { hostsSkippedBefore } from '../orchestrator/engine/run-state.ts';
import { countsForMajority } from '../orchestrator/phases/lock-cluster.ts';
import { serversOf } from '../orchestrator/phases/steps.ts';
import { createLiveCluster } from '../orchestrator/waits/live-cluster.ts';
import { conditionOf, findNode } from '../orchestrator/waits/node-conditions.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { AppDeps } from './deps.ts';

/** Hosts that a run is to continue without. */
export interface SkipRequest {
  /** Named by the user for this run. */
  readonly names: readonly string[];
  /** Skipped before by the same run. They stay skipped, whether they answer by now or not. */
  readonly before: ReadonlySet<NodeId>;
  /** Whether the cluster is removed, so that it need not keep a majority of its servers. */
  readonly removesCluster: boolean;
}

/**
 * What is wanted, without the hosts that the user named. Each of them is asked first: a host that is alive must not be treated as dead.
 * @throws MusterError `bad-input` for a host that is not in the cluster, that answers, or that the cluster cannot do without.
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
  const doubts = await Promise.all(named.map((node) => requireSilent(ctx, deps, desired, node)));
  const nodeById = (id: NodeId) => deps.stores.nodes.byId(id) ?? nodeWith(desired, id);
  const live = await createLiveCluster({ desired: reduced, clusterAccess: deps.clusterAccess, nodeById })(
    ctx,
  );
  // Only the cluster can tell that a host with another key is gone.
  const doubt = doubts.find((error) => error !== null);
  if (doubt !== undefined && !live.isReachable && !removesCluster) throw doubt;
  if (!removesCluster) requireMajority(reduced, live);
  if (live.isReachable) requireNotReady(live, cluster, named);
  else if (!removesCluster) requireInitialServer(reduced, live.reason);
  return reduced;
}

function nodeNamed({ cluster, nodes }: Desired, name: string): Node {
  const node = nodes.find(({ hostname }) => hostname === name);
  if (node !== undefined) return node;
  throw new MusterError('bad-input', `Cluster ${cluster.name} has no host "${name}".`, {
    fix: `Name one of: ${nodes.map(({ hostname }) => hostname).join(', ')}.`,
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
    `Cluster ${cluster.name} cannot do without ${names}: ${needed} of its ${servers.length} servers are needed to change anything.`,
    {
      fix: [
        `Start ${missing.length === 1 ? 'this server' : 'one of these servers'} again.`,
        commandStep('To remove the cluster if it is lost', 'down', cluster.name, ...without),
      ],
    },
  );
}

/**
 * @returns null if nothing answers; the refusal if another key answers, which the cluster may overrule.
 * @throws MusterError `bad-input` where the host answers, also where it answers with a refusal.
 */
async function requireSilent(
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
      `${hostname} answers, so it cannot be skipped. ${error.message}`,
      {
        fix: `Fix this first, then start again without "--without ${hostname}".`,
      },
    );
    if (hasOtherKey(error, hostname)) return refusal;
    throw refusal;
  }
  throw new MusterError('bad-input', `${hostname} answers, so it cannot be skipped.`, {
    fix: `Start again without "--without ${hostname}".`,
  });
}

/** A host behind a broken cable runs on: the cluster still hears from it. */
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
    `${hostname} does not answer this laptop, but cluster ${name} reports it as Ready, so it cannot be skipped.`,
    {
      fix: `Check the network between this laptop and ${hostname}. If the host was switched off a moment ago, start again in a minute.`,
    },
  );
}

/** Only the initial server creates the cluster: without it, another server must be running already. */
function requireInitialServer({ cluster, nodes, skippedHosts }: Desired, reason: string): void {
  const initial = nodes.find(({ id, isInitial }) => isInitial && skippedHosts?.has(id) === true);
  if (initial === undefined) return;
  throw new MusterError(
    'bad-input',
    `Cluster ${cluster.name} cannot do without its initial server ${initial.hostname}, because no other server answers for it: ${reason}`,
    {
      fix: `Start ${initial.hostname} again. If it was never installed, you can choose another initial server in the site file.`,
    },
  );
}

function nodeWith({ nodes }: Desired, id: NodeId): Node {
  const node = nodes.find((one) => one.id === id);
  if (node === undefined) throw new Error(`node ${id} is not in the cluster`);
  return node;
}

type JournalDeps = Pick<AppDeps, 'journal' | 'stores'>;

/** Names of the hosts that a run continued without. */
export function skippedHostNames(deps: JournalDeps, runId: RunId): readonly string[] {
  const plan = deps.journal.run(runId)?.plan;
  if (plan === undefined) return [];
  return [...hostsSkippedBefore(plan, deps.journal.steps(runId))].flatMap(
    (id) => deps.stores.nodes.byId(id)?.hostname ?? [],
  );
}

/** Names of the hosts that a run stopped at because they do not answer. */
export function silentHosts(deps: JournalDeps, runId: RunId): readonly string[] {
  return unreachableHosts(deps.journal.steps(runId), (id) => deps.stores.nodes.byId(id)?.hostname);
}
