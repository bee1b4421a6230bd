import { MusterError } from '../../../shared/model/error.ts';
import { knownValue } from '../../../shared/model/live-state.ts';
import type { Node } from '../../../shared/model/node.ts';
import {
  lastReplicas,
  planMoves,
  remainingReplicas,
  type Storage,
} from '../../../shared/rules/cluster/longhorn.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { sentence } from '../../../shared/words/grammar.ts';
import { longhornText } from '../../../shared/words/storage.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import type { ClusterApi } from '../../ports/cluster-api.ts';
import { waitUntilMet } from '../engine/checks.ts';
import type { CheckResult, ReadTools } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { conditionOf } from '../waits/node-conditions.ts';
import { tryReading } from './cluster-state.ts';
import { connectApi } from './leave-cluster.ts';
import {
  type LonghornNode,
  listLonghornNodes,
  listReplicas,
  pathOf,
  readStorage,
} from './longhorn-objects.ts';

const POLL_MS = 1000;
const REMOVAL_MS = 60_000;
/** Shorter than the time for a drain's preview or an uncordon, which must outlast a Longhorn that hangs. */
const REQUEST_MS = 15_000;
/** On a Longhorn node whose scheduling Muster disabled. */
const DISABLED_ANNOTATION = 'muster/scheduling-disabled';
/** On a Longhorn node whose eviction Muster requested. */
const EVICTION_ANNOTATION = 'muster/eviction-requested';

/** The nodes that a run or its rollback is removing do not count either. */
function readStorageWithout(
  ctx: CallContext,
  api: ClusterApi,
  leaving: readonly Node[],
  tools: ReadTools,
): Promise<Storage> {
  const { nodes, removedByRollback } = tools.desired;
  const others = nodes.filter(
    ({ id }) => removedByRollback?.has(id) === true || tools.nodeById(id).status === 'draining',
  );
  return readStorage(ctx, api, new Set([...leaving, ...others].map(({ hostname }) => hostname)));
}

/** One line per volume. */
interface ReplicaPreview {
  readonly losses: readonly string[];
  readonly degraded: readonly string[];
  readonly moves: readonly { readonly volume: string; readonly line: string }[];
}

/** Like {@link previewReplicas}, but a Longhorn that fails or hangs counts as a loss, which force overrides. */
export async function tryPreviewReplicas(
  ctx: CallContext,
  leaving: readonly Node[],
  tools: ReadTools,
  evicted: readonly Node[],
): Promise<ReadonlyMap<string, ReplicaPreview>> {
  const reading = await tryRequest(ctx, (limited) => previewReplicas(limited, leaving, tools, evicted));
  if (reading.status === 'read') return reading.value;
  return new Map(
    leaving.map(({ hostname }) => [
      hostname,
      { losses: [longhornText.unknownReplicas(hostname, reading.reason)], degraded: [], moves: [] },
    ]),
  );
}

/**
 * The volumes that would be lost, lose a replica or have it moved if all these nodes left, by node name.
 * @param evicted those of the nodes whose replicas are moved first. That is impossible on a node that is down.
 */
export async function previewReplicas(
  ctx: CallContext,
  leaving: readonly Node[],
  tools: ReadTools,
  evicted: readonly Node[] = [],
): Promise<ReadonlyMap<string, ReplicaPreview>> {
  const api = await connectApi(ctx, tools);
  if ((await listReplicas(ctx, api)).length === 0) return new Map();
  const storage = await readStorageWithout(ctx, api, leaving, tools);
  const ready = (await api.nodes(ctx)).filter((node) => conditionOf(node, 'Ready')?.status === 'True');
  const running = evicted
    .filter(
      ({ id, hostname }) => !isSkipped(tools.desired, id) && ready.some(({ name }) => name === hostname),
    )
    .map(({ hostname }) => hostname);
  const { moves, replicas } = planMoves(running, storage);
  const { staying, volumes } = storage;
  const volumeOf = (volume: string) => volumes.find(({ name }) => name === volume);
  const describe = (volume: string) => describeVolume(volume, storage);
  return new Map(
    leaving.map(({ hostname }) => {
      const lost = new Set(lastReplicas(hostname, replicas, staying).map(({ volume }) => volume));
      const losses = [...lost].map((volume) => longhornText.lastReplica(describe(volume), hostname));
      const degraded = [...remainingReplicas(hostname, replicas, staying)]
        .filter(([volume, left]) => left < (volumeOf(volume)?.replicaCount ?? Infinity))
        .map(([volume, left]) => longhornText.fewerReplicas(describe(volume), left));
      const moved = moves
        .filter(({ nodeName }) => nodeName === hostname)
        .map(({ volume }) => ({ volume, line: longhornText.movesReplica(describe(volume)) }));
      return [hostname, { losses, degraded, moves: moved }];
    }),
  );
}

/**
 * Requests the eviction of a node, and is met when none of its replicas can move any more. That does not prove that they have moved: a
 * target may have failed. Longhorn attaches a detached volume for the rebuild (Longhorn docs: evicting replicas).
 */
export async function moveReplicas(
  ctx: CallContext,
  api: ClusterApi,
  node: Node,
  tools: ReadTools,
): Promise<CheckResult> {
  const storage = await readStorageWithout(ctx, api, [node], tools);
  const { moves } = planMoves([node.hostname], storage);
  const found = await findLonghornNode(ctx, api, node);
  const [first] = moves;
  if (first === undefined || found === undefined)
    return { state: 'met', evidence: 'no replica is left to move' };
  const refusal = found.spec.evictionRequested
    ? undefined
    : await tryChange(ctx, () => requestEviction(ctx, api, found));
  const rebuild = storage.replicas.find(
    ({ volume, nodeName, isRebuilding }) =>
      isRebuilding && nodeName !== '' && moves.some((move) => move.volume === volume),
  );
  return {
    state: 'pending',
    waitingFor: longhornText.moving(moves.length, node.hostname),
    reason: refusal ?? longhornText.rebuilding((rebuild ?? first).volume, rebuild?.nodeName),
  };
}

/** Those of the volumes that would be lost with the node, one line each. A Longhorn that fails or hangs counts as a loss. */
export async function findUnmoved(
  ctx: CallContext,
  node: Node,
  volumes: ReadonlySet<string>,
  tools: ReadTools,
): Promise<readonly string[]> {
  if (volumes.size === 0) return [];
  const { hostname } = node;
  const reading = await tryRequest(ctx, async (limited) =>
    readStorageWithout(limited, await connectApi(limited, tools), [node], tools),
  );
  if (reading.status !== 'read') return [longhornText.unknownReplicas(hostname, reading.reason)];
  const storage = reading.value;
  const last = new Set(lastReplicas(hostname, storage.replicas, storage.staying).map(({ volume }) => volume));
  return [...last]
    .filter((volume) => volumes.has(volume))
    .map((volume) => longhornText.lastReplica(describeVolume(volume, storage), hostname));
}

function describeVolume(volume: string, { volumes }: Storage): string {
  return longhornText.volume(volume, volumes.find(({ name }) => name === volume)?.claim ?? null);
}

/** Longhorn refuses to evict a node that allows scheduling. */
async function requestEviction(ctx: CallContext, api: ClusterApi, node: LonghornNode): Promise<void> {
  if (node.spec.allowScheduling) await patchScheduling(ctx, api, node, false);
  await patchEviction(ctx, api, node, true);
}

async function patchEviction(ctx: CallContext, api: ClusterApi, node: LonghornNode, evict: boolean) {
  await api.send(ctx, 'PATCH', pathOf('nodes', node.metadata), {
    metadata: { annotations: { [EVICTION_ANNOTATION]: evict ? 'true' : null } },
    spec: { evictionRequested: evict },
  });
}

function tryRequest<T>(ctx: CallContext, work: (ctx: CallContext) => Promise<T>) {
  return tryReading(ctx, { ms: REQUEST_MS, what: 'The request to Longhorn' }, work);
}

async function findLonghornNode(ctx: CallContext, api: ClusterApi, { hostname }: Node) {
  return (await listLonghornNodes(ctx, api)).find((one) => one.metadata.name === hostname);
}

/** Null if it is unknown. */
export async function isInLonghorn(ctx: CallContext, node: Node, tools: ReadTools): Promise<boolean | null> {
  const read = async (limited: CallContext) =>
    (await findLonghornNode(limited, await connectApi(limited, tools), node)) !== undefined;
  return knownValue(await tryRequest(ctx, read));
}

async function patchScheduling(ctx: CallContext, api: ClusterApi, node: LonghornNode, allow: boolean) {
  await api.send(ctx, 'PATCH', pathOf('nodes', node.metadata), {
    metadata: { annotations: { [DISABLED_ANNOTATION]: allow ? null : 'true' } },
    spec: { allowScheduling: allow },
  });
}

/** Call this while the Node object exists, because Longhorn may refuse the change afterwards. A failure is only logged. */
export async function disableScheduling(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  if (!(await tools.liveCluster(ctx)).isReachable) return;
  const result = await tryRequest(ctx, async (limited) => {
    const api = await connectApi(limited, tools);
    const found = await findLonghornNode(limited, api, node);
    if (found?.spec.allowScheduling) await patchScheduling(limited, api, found, false);
  });
  if (result.status === 'unknown') ctx.log.warn(longhornText.notDisabled(node.hostname, result.reason));
}

/** Cancels the eviction and enables scheduling, each only if Muster changed it. A failure is only logged. */
export async function restoreScheduling(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  const result = await tryRequest(ctx, async (limited) => {
    const api = await connectApi(limited, tools);
    const found = await findLonghornNode(limited, api, node);
    if (found?.metadata.annotations?.[EVICTION_ANNOTATION]) await patchEviction(limited, api, found, false);
    if (found?.metadata.annotations?.[DISABLED_ANNOTATION]) await patchScheduling(limited, api, found, true);
  });
  if (result.status === 'unknown') ctx.log.warn(longhornText.notRestored(node.hostname, result.reason));
}

/** For a node that a rollback uninstalls but did not add to Longhorn. */
export async function warnStillInLonghorn(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  const reading = await tryRequest(ctx, async (limited) =>
    findLonghornNode(limited, await connectApi(limited, tools), node),
  );
  const found = knownValue(reading);
  if (!found) return;
  ctx.log.warn(longhornText.notAdded(node.hostname));
  warnDataStays(ctx, found);
}

function warnDataStays(ctx: CallContext, node: LonghornNode): void {
  const paths = Object.values(node.spec.disks ?? {}).map(({ path }) => path);
  if (paths.length > 0) ctx.log.warn(longhornText.dataStays(node.metadata.name, paths));
}

/** What Longhorn still has of a node that has left. Null if there is no Longhorn node. */
async function readLeftovers(ctx: CallContext, api: ClusterApi, node: Node, tools: ReadTools) {
  const found = await findLonghornNode(ctx, api, node);
  if (found === undefined) return null;
  const { replicas, staying } = await readStorageWithout(ctx, api, [node], tools);
  const kept = lastReplicas(node.hostname, replicas, staying);
  const spare = replicas.filter((replica) => replica.nodeName === node.hostname && !kept.includes(replica));
  return { found, kept, spare };
}

function judgeLeftovers(
  left: Awaited<ReturnType<typeof readLeftovers>>,
  node: Node,
  refusal?: string,
): CheckResult {
  if (left === null || (left.kept.length > 0 && left.spare.length === 0))
    return { state: 'met', evidence: `${node.hostname} is not in the cluster` };
  return {
    state: 'pending',
    waitingFor: `${node.hostname} to be removed from Longhorn`,
    reason: refusal ?? 'its Longhorn node still exists',
  };
}

/**
 * Deletes the replicas and the Longhorn node of a node that has left the cluster. They would block later drains
 * (longhorn/longhorn#10833). A last replica is kept with its node, because its data may still be on the host's disk.
 * If Longhorn refuses for a minute, this only warns: the host is already gone, and the rest of the run must follow.
 */
export async function removeFromLonghorn(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  if (!(await tools.liveCluster(ctx)).isReachable) return;
  let isFirst = true;
  const check = async (checking: CallContext): Promise<CheckResult> => {
    const api = await connectApi(checking, tools);
    const left = await readLeftovers(checking, api, node, tools);
    if (left === null) return judgeLeftovers(left, node);
    if (isFirst) warnDataStays(ctx, left.found);
    isFirst = false;
    const refusal = await deleteLeftovers(checking, api, left);
    const result = judgeLeftovers(left, node, refusal);
    if (result.state === 'met')
      for (const { volume } of left.kept) ctx.log.warn(longhornText.kept(node.hostname, volume));
    return result;
  };
  try {
    await withDeadline(ctx, { ms: REMOVAL_MS, what: `Removing ${node.hostname} from Longhorn` }, (limited) =>
      waitUntilMet(limited, { check, pollMs: POLL_MS, isCancellable: true }),
    );
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code === 'cancelled') throw error;
    ctx.log.warn(`${sentence(error.message)} ${longhornText.removeByHand(node.hostname)}`);
  }
}

/** Longhorn accepts the deletion of a node only when it is down, unschedulable and empty. @returns why it refused. */
function deleteLeftovers(
  ctx: CallContext,
  api: ClusterApi,
  { found, kept, spare }: NonNullable<Awaited<ReturnType<typeof readLeftovers>>>,
): Promise<string | undefined> {
  return tryChange(ctx, async () => {
    if (found.spec.allowScheduling) await patchScheduling(ctx, api, found, false);
    for (const replica of spare) {
      ctx.log.info(longhornText.deletingReplica(replica.volume, replica.nodeName));
      await api.send(ctx, 'DELETE', pathOf('replicas', replica));
    }
    if (kept.length + spare.length === 0) await api.send(ctx, 'DELETE', pathOf('nodes', found.metadata));
  });
}

/** @returns why Longhorn refused the change, if it did. */
async function tryChange(ctx: CallContext, change: () => Promise<void>): Promise<string | undefined> {
  try {
    await change();
    return undefined;
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof MusterError) || error.code !== 'cluster-api') throw error;
    return oneLine(error.detail ?? error.message);
  }
}
