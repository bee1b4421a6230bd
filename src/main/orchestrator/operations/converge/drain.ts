import { defaultDrain } from '../../../../shared/model/change.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import { type Fix, withCliHint } from '../../../../shared/model/fix.ts';
import { knownValue } from '../../../../shared/model/live-state.ts';
import type { Node } from '../../../../shared/model/node.ts';
import {
  blockingBudgets,
  nameOf,
  nextEvictions,
  type Pod,
  podsToEvict,
  workloadOf,
  workloadsDown,
} from '../../../../shared/rules/cluster/drain.ts';
import { count, sentence } from '../../../../shared/words/grammar.ts';
import { longhornText } from '../../../../shared/words/storage.ts';
import { type CallContext, withDeadline } from '../../../platform/call-context.ts';
import type { ClusterApi } from '../../../ports/cluster-api.ts';
import { waitUntilMet } from '../../engine/checks.ts';
import type { CheckResult, Desired, Step, WriteTools } from '../../engine/phase.ts';
import { previewDrains } from '../../phases/actual-state.ts';
import { tryReading } from '../../phases/cluster-state.ts';
import { connectApi, readNode } from '../../phases/leave-cluster.ts';
import {
  disableScheduling,
  findUnmoved,
  moveReplicas,
  previewReplicas,
  restoreScheduling,
} from '../../phases/longhorn.ts';
import { nodeOf } from '../../phases/steps.ts';
import { CORDON_ANNOTATION, conditionOf, isCordonedByMuster } from '../../waits/node-conditions.ts';

const POLL_MS = 1000;
/** How long pods that were deleted by force get to stop. Uninstalling ends the rest. */
const FORCE_GRACE_MS = 60_000;

/** Moving the Longhorn replicas and evicting the pods each get the timeout. */
export function longestDrainMs({ drain: options = defaultDrain }: Desired): number {
  return 2 * options.timeoutSeconds * 1000 + FORCE_GRACE_MS;
}

const forceInRun = withCliHint(
  'To remove the node anyway, start a new run and force the drain',
  '`muster remove NODE --force`',
);
export const forceInRollback = withCliHint(
  'To remove the node anyway, roll back again and force the drain',
  'add `--force`',
);
type ForceFix = typeof forceInRun;

/**
 * Cordons a node, moves its Longhorn replicas, evicts its pods, and waits until each of their workloads has a ready pod elsewhere.
 * The caller uncordons the node if this or a later step fails.
 * @throws MusterError `node-failed` if data would be lost; `deadline`, naming what blocks the drain. Force overrides both,
 * except for a last Longhorn replica that was planned to move.
 */
export async function drain(
  ctx: CallContext,
  step: Step,
  tools: WriteTools,
  { forceFix = forceInRun, leavesLonghorn = false } = {},
): Promise<void> {
  const node = nodeOf(step);
  const { timeoutSeconds, force } = tools.desired.drain ?? defaultDrain;
  const found = await readNode(ctx, node, tools);
  if (found === undefined) return;
  const api = await connectApi(ctx, tools);
  if (!found.unschedulable || isCordonedByMuster(found))
    await api.patchNode(ctx, node.hostname, {
      unschedulable: true,
      annotations: { [CORDON_ANNOTATION]: tools.runId },
    });
  await vacateStorage(ctx, step, tools, { forceFix, leavesLonghorn });
  const evicted = podsToEvict(
    node.hostname,
    await (await connectApi(ctx, tools)).pods(ctx, { nodeName: node.hostname }),
  );
  // Only a running kubelet confirms that a pod has stopped, and it may go silent during the drain.
  const waitsForExit = async (checking: CallContext) => {
    const current = await readNode(checking, node, tools);
    return current !== undefined && conditionOf(current, 'Ready')?.status === 'True';
  };
  const progress = { node, evicted, waitsForExit, waitsForWorkloads: !force, forceFix };
  const wait = waiterOf(ctx, step, tools);
  const timeout = await wait(timeoutSeconds * 1000, (checking, current) =>
    evictPods(checking, current, progress),
  );
  if (timeout === null) return;
  if (!force) throw timeout;
  await wait(FORCE_GRACE_MS, (checking, current) => deletePods(checking, current, progress));
}

/** The function polls until a round is met, and then returns null. If it runs out of time, it returns the error. */
function waiterOf(ctx: CallContext, step: Step, tools: WriteTools) {
  return async (ms: number, round: (ctx: CallContext, api: ClusterApi) => Promise<CheckResult>) => {
    try {
      await withDeadline(ctx, { ms, what: `Draining ${nodeOf(step).hostname}` }, (limited) =>
        waitUntilMet(limited, {
          check: async (checking) => round(checking, await connectApi(checking, tools)),
          pollMs: POLL_MS,
          isCancellable: true,
          onWait: (state) => tools.reportWait(step.id, state),
        }),
      );
      return null;
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof MusterError) || error.code !== 'deadline') throw error;
      return error;
    }
  };
}

/** Replicas move before the pods, because the drain stops the instance manager that serves them. */
async function vacateStorage(
  ctx: CallContext,
  step: Step,
  tools: WriteTools,
  { forceFix, leavesLonghorn }: { readonly forceFix: ForceFix; readonly leavesLonghorn: boolean },
): Promise<void> {
  const node = nodeOf(step);
  if (!leavesLonghorn) return requireNoLoss(ctx, node, tools, forceFix);
  const { timeoutSeconds, force } = tools.desired.drain ?? defaultDrain;
  const { losses = [], moves = [] } =
    (await previewDrains(ctx, [node], tools, [node])).get(node.hostname) ?? {};
  if (losses.length > 0 && !force) throw lossError(node, losses, forceFix);
  await disableScheduling(ctx, node, tools);
  const wait = waiterOf(ctx, step, tools);
  const timeout =
    moves.length === 0
      ? null
      : await wait(timeoutSeconds * 1000, (checking, api) => moveReplicas(checking, api, node, tools));
  await requireMoved(ctx, node, tools, { volumes: moves.map(({ volume }) => volume), timeout });
  await requireNoLoss(ctx, node, tools, forceFix);
}

/**
 * The moves were a prediction, so only replicas that are healthy elsewhere count now. Force does not apply, because the user was told
 * that these volumes move. That includes all moves of the plan: an earlier node may have left this one with the last replica.
 */
async function requireMoved(
  ctx: CallContext,
  node: Node,
  tools: WriteTools,
  { volumes, timeout }: { readonly volumes: readonly string[]; readonly timeout: MusterError | null },
): Promise<void> {
  const { changes = [], removedByRollback } = tools.desired;
  // A rollback has its own force, and does not follow the plan.
  const planned =
    removedByRollback === undefined ? changes.flatMap(({ movedVolumes = [] }) => movedVolumes) : [];
  const unmoved = await findUnmoved(ctx, node, new Set([...planned, ...volumes]), tools);
  const late = timeout === null ? [] : [sentence(timeout.message)];
  if (unmoved.length > 0) {
    const message = [`${node.hostname} cannot be drained: ${unmoved.join('; ')}.`, ...late].join(' ');
    throw new MusterError(timeout?.code ?? 'node-failed', message, { fix: longhornText.notMoved });
  }
  for (const line of late) ctx.log.warn(`${line} ${longhornText.leavesUnmoved(node.hostname)}`);
}

/** Checked after the cordon, because pods may have arrived since the plan was made. With force, each loss is only logged. */
export async function requireNoLoss(
  ctx: CallContext,
  node: Node,
  tools: WriteTools,
  forceFix: ForceFix,
): Promise<void> {
  const { losses = [], degraded = [] } = (await previewDrains(ctx, [node], tools)).get(node.hostname) ?? {};
  for (const line of degraded) ctx.log.warn(`Without ${node.hostname}, ${line}.`);
  if (losses.length > 0 && tools.desired.drain?.force !== true) throw lossError(node, losses, forceFix);
  for (const loss of losses) ctx.log.warn(`Forced on ${node.hostname}: ${loss}.`);
}

function lossError({ hostname }: Node, losses: readonly string[], forceFix: ForceFix): MusterError {
  return new MusterError('node-failed', `${hostname} cannot be drained: ${losses.join('; ')}.`, {
    fix: ['Move or delete them first.', forceFix],
  });
}

const LONGHORN_MS = 30_000;

/**
 * A rollback removes its nodes phase by phase, so it would otherwise find a last replica only after the volume's other nodes are gone.
 * If the API does not answer, the check before each drain decides.
 * @throws MusterError `node-failed`, unless the drain is forced.
 */
export async function requireNoLastReplica(ctx: CallContext, tools: WriteTools): Promise<void> {
  const { changes = [], drain: options, removedByRollback } = tools.desired;
  const leaving = changes
    .filter(({ action, nodeId }) => action === 'join' && removedByRollback?.has(nodeId) === true)
    .map(({ nodeId }) => tools.nodeById(nodeId));
  if (leaving.length === 0 || options?.force === true) return;
  const limit = { ms: LONGHORN_MS, what: 'Listing the Longhorn replicas' };
  const reading = await tryReading(ctx, limit, (limited) =>
    previewReplicas(limited, leaving, tools, leaving),
  );
  const losing = [...(knownValue(reading) ?? [])].filter(([, { losses }]) => losses.length > 0);
  if (losing.length === 0) return;
  const names = losing.map(([name]) => name).join(', ');
  const volumes = losing.flatMap(([, { losses }]) => losses).join('; ');
  throw new MusterError(
    'node-failed',
    `Removing ${names} would lose data: ${volumes}. Nothing was rolled back.`,
    {
      fix: [longhornText.moveReplicas, forceInRollback],
    },
  );
}

interface Drain {
  readonly node: Node;
  /** The node's pods when the drain started. */
  readonly evicted: readonly Pod[];
  readonly waitsForExit: (ctx: CallContext) => Promise<boolean>;
  readonly waitsForWorkloads: boolean;
  readonly forceFix: ForceFix;
}

/** The pods in the namespaces that the drain touches, and those of them that are still on the node. */
async function readPods(ctx: CallContext, api: ClusterApi, { node, evicted, waitsForExit }: Drain) {
  const namespaces = [...new Set(evicted.map(({ namespace }) => namespace))];
  const listed = (await Promise.all(namespaces.map((namespace) => api.pods(ctx, { namespace })))).flat();
  const isRunning = await waitsForExit(ctx);
  const pods = listed.filter(
    ({ nodeName, isTerminating }) => isRunning || nodeName !== node.hostname || !isTerminating,
  );
  // A pod that tolerates the cordon may be recreated here. Evicting it again would never end.
  const uids = new Set(evicted.map(({ uid }) => uid));
  return { pods, left: podsToEvict(node.hostname, pods).filter(({ uid }) => uids.has(uid)) };
}

async function evictPods(ctx: CallContext, api: ClusterApi, state: Drain): Promise<CheckResult> {
  const { node, evicted, forceFix } = state;
  const { pods, left } = await readPods(ctx, api, state);
  const next = nextEvictions(node.hostname, pods).filter((pod) => left.includes(pod));
  const refused: Pod[] = [];
  for (const pod of next) {
    if ((await api.evict(ctx, pod)) === 'refused') refused.push(pod);
    else ctx.log.info(`Evicting pod ${nameOf(pod)}`);
  }
  const [first] = left;
  if (first === undefined) {
    const [down] = state.waitsForWorkloads ? workloadsDown(evicted, pods) : [];
    if (down === undefined)
      return { state: 'met', evidence: `${count(evicted.length, 'pod', 'pods')} evicted` };
    return {
      state: 'pending',
      waitingFor: `the pods of ${node.hostname} to move`,
      ...noReplacement(down, forceFix),
    };
  }
  const waitingFor = `${left.length} of ${count(Math.max(evicted.length, left.length), 'pod', 'pods')} to leave ${node.hostname}`;
  const [blocked] = refused;
  if (blocked !== undefined) {
    const budgets = blockingBudgets(blocked, await api.budgets(ctx)).join(', ');
    const reason = `${budgets === '' ? 'the API' : `PodDisruptionBudget ${budgets}`} does not allow evicting pod ${nameOf(blocked)}`;
    return {
      state: 'pending',
      waitingFor,
      reason,
      fix: ['Add replicas to the workload, or relax the budget.', forceFix],
    };
  }
  const unreplaced = left.find((pod) => !pod.isTerminating && !next.includes(pod));
  if (unreplaced !== undefined)
    return { state: 'pending', waitingFor, ...noReplacement(workloadOf(unreplaced), forceFix) };
  const fix = ['Find out why the pod does not stop, or allow the drain more time.', forceFix];
  return { state: 'pending', waitingFor, reason: `pod ${nameOf(first)} is stopping`, fix };
}

function noReplacement(workload: string, forceFix: ForceFix): { readonly reason: string; readonly fix: Fix } {
  return {
    reason: `${workload} has no ready pod on another node`,
    fix: [
      'Check that the other nodes have room for its pods, and that no selector or taint keeps them off.',
      forceFix,
    ],
  };
}

async function deletePods(ctx: CallContext, api: ClusterApi, state: Drain): Promise<CheckResult> {
  const { left } = await readPods(ctx, api, state);
  for (const pod of left.filter(({ isTerminating }) => !isTerminating)) {
    ctx.log.warn(`Deleting pod ${nameOf(pod)}, because the forced drain ran out of time.`);
    await api.deletePod(ctx, pod);
  }
  const [first] = left;
  if (first === undefined) return { state: 'met', evidence: 'drained by force' };
  const waitingFor = `${count(left.length, 'pod', 'pods')} to stop on ${state.node.hostname}`;
  return { state: 'pending', waitingFor, reason: `pod ${nameOf(first)} is stopping` };
}

/** Reverts only what a drain changed: its cordon, and scheduling and eviction in Longhorn. */
export async function uncordon(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const found = await readNode(ctx, node, tools);
  if (found?.unschedulable) await restoreScheduling(ctx, node, tools);
  if (found === undefined || !isCordonedByMuster(found)) return;
  const patch = { unschedulable: false, annotations: { [CORDON_ANNOTATION]: null } };
  await (await connectApi(ctx, tools)).patchNode(ctx, node.hostname, patch);
  ctx.log.info(`Uncordoned ${node.hostname}`);
}

const UNCORDON_MS = 30_000;

/** Also works after the run was cancelled. Never throws: the failure that led here is the one to report. */
export async function uncordonAfterFailure(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const limit = { ms: UNCORDON_MS, what: `Uncordoning ${node.hostname}` };
  const check = async (checking: CallContext): Promise<CheckResult> => {
    const owner = (await readNode(checking, node, tools))?.annotations[CORDON_ANNOTATION];
    // Another run may be draining the node by now. A node that the user cordoned has no owner.
    if (owner === undefined || owner === tools.runId) await uncordon(checking, node, tools);
    return { state: 'met', evidence: 'uncordoned' };
  };
  try {
    await withDeadline({ ...ctx, signal: new AbortController().signal }, limit, (limited) =>
      waitUntilMet(limited, { check, pollMs: POLL_MS }),
    );
  } catch (error) {
    warnStillCordoned(ctx, node, error instanceof Error ? error.message : String(error));
  }
}

export function warnStillCordoned(ctx: CallContext, { hostname }: Node, reason: string): void {
  ctx.log.warn(
    `${hostname} may still be cordoned: ${reason} A rollback, or the next run that keeps the node, uncordons it.`,
  );
}
