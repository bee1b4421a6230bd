import type { Distribution } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Node } from '../../../shared/model/node.ts';
import { clusterDataOf } from '../../../shared/rules/cluster/existing-cluster.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { ClusterAccess } from '../../ports/cluster-api.ts';
import type { Desired, LiveCluster, LiveClusterReader } from '../engine/phase.ts';

/** With this cache, fifty waiting agents make about one API request per second together. */
const CACHE_MS = 700;

/** A frozen API server, or one without quorum, accepts a request and never responds. After this time the next server is tried. */
const READINESS_MS = 10_000;

/** A server that did not answer is tried last for this long. Each attempt on a dead host takes seconds. */
const AVOID_MS = 30_000;

export interface LiveClusterOptions {
  readonly desired: Desired;
  readonly clusterAccess: ClusterAccess;
  /** Returns the saved node. Its status and facts show whether it can serve the API. */
  readonly nodeById: (id: Node['id']) => Node;
}

/** Creates the reader for one run. It tries the initial server first, then the other joined servers, and last those that are leaving or have failed. */
export function createLiveCluster(options: LiveClusterOptions): LiveClusterReader {
  let cached: { readonly at: number; readonly answer: Promise<LiveCluster> } | undefined;
  const unreachableAt = new Map<Node['id'], number>();
  return (ctx, notBefore = 0) => {
    const now = ctx.clock.now();
    if (cached === undefined || now - cached.at > CACHE_MS || cached.at < notBefore) {
      const answer = queryServers(ctx, options, unreachableAt);
      cached = { at: now, answer };
      // Errors are not cached.
      answer.catch(() => {
        cached = undefined;
      });
    }
    return cached.answer;
  };
}

/** Whether the server was installed from this laptop or has cluster data, for example from another laptop's install. */
function mayServeApi({ status, facts }: Node, distribution: Distribution): boolean {
  return status === 'active' || (facts !== null && clusterDataOf(distribution, facts)?.hasDatastore === true);
}

function serversToAsk(
  { desired, nodeById }: LiveClusterOptions,
  unreachableAt: ReadonlyMap<Node['id'], number>,
  now: number,
): readonly Node[] {
  const isAvoided = ({ id }: Node) => Number(now - (unreachableAt.get(id) ?? -AVOID_MS) < AVOID_MS);
  const isLeaving = ({ id }: Node) => {
    const { reassignment, status } = nodeById(id);
    return Number(reassignment !== null || ['draining', 'failed', 'removed'].includes(status));
  };
  return desired.nodes
    .filter(({ id }) => nodeById(id).role === 'server' && desired.skippedHosts?.has(id) !== true)
    .filter(({ id, isInitial }) => isInitial || mayServeApi(nodeById(id), desired.cluster.distribution))
    .toSorted((one, other) => isLeaving(one) - isLeaving(other) || isAvoided(one) - isAvoided(other));
}

async function queryServers(
  ctx: CallContext,
  options: LiveClusterOptions,
  unreachableAt: Map<Node['id'], number>,
): Promise<LiveCluster> {
  const { desired, clusterAccess } = options;
  let reason = 'no server has been installed yet';
  for (const server of serversToAsk(options, unreachableAt, ctx.clock.now())) {
    const target = desired.targets.get(server.id);
    if (target === undefined) continue;
    try {
      const api = await clusterAccess.connect(ctx, target, desired.cluster);
      const limit = { ms: READINESS_MS, what: `Querying the API on ${server.hostname}` };
      const readiness = await withDeadline(ctx, limit, (limited) => api.readiness(limited));
      if (readiness.ready) return { isReachable: true, via: server, nodes: await api.nodes(ctx) };
      reason = `the API on ${server.hostname} is not ready: ${readiness.reason}`;
    } catch (error) {
      ctx.signal.throwIfAborted();
      // An unreachable server is skipped, but a changed host key stops the run.
      if (!(error instanceof MusterError) || error.code === 'host-key-changed') throw error;
      if (error.code === 'deadline' || error.code === 'host-unreachable')
        unreachableAt.set(server.id, ctx.clock.now());
      reason = error.message;
    }
  }
  return { isReachable: false, reason };
}
