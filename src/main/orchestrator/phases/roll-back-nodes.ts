import type { StepId } from '../../../shared/model/ids.ts';
import type { StepBefore } from '../../../shared/model/run.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import type { Member } from '../../../shared/rules/cluster/quorum.ts';
import { longhornText } from '../../../shared/words/storage.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { existsCommand, unitsCommand } from '../../ports/commands.ts';
import type {
  ApplyResult,
  CheckResult,
  Desired,
  LiveCluster,
  PhaseRollback,
  ReadTools,
  Step,
  UndoPlan,
  UndoStep,
  WriteTools,
} from '../engine/phase.ts';
import { distributionAbsent, distributionStopped } from '../waits/distribution-absent.ts';
import { checkQuorum, isLastNode, readMembers } from '../waits/etcd.ts';
import { firstUnmet } from '../waits/first-unmet.ts';
import { conditionOf, isServer } from '../waits/node-conditions.ts';
import { playbookFinished } from '../waits/playbook-finished.ts';
import { runPlaybook } from './distribution-node.ts';
import { leaveAndStop, removedFromCluster, removeNode, removeUnreachableNode } from './leave-cluster.ts';
import { disableScheduling, isInLonghorn, removeFromLonghorn, warnStillInLonghorn } from './longhorn.ts';
import { applyEach, nodeOf, serversOf, targetOf } from './steps.ts';

const PARALLEL_AGENTS = 10;

const nodeStatus = { during: 'draining', after: 'removed' } as const;

const leaveCluster: NonNullable<PhaseRollback['removeFromCluster']> = (ctx, step, tools) =>
  removeObjects(ctx, step, tools, removeUnreachableNode);

/** Whether the run added the node to Longhorn. A rebuilt host, or one that changes its role, was there before. */
export function addedToLonghorn({ before }: UndoStep): boolean {
  return before.inLonghorn === false;
}

export async function removeObjects(
  ctx: CallContext,
  step: UndoStep,
  tools: WriteTools,
  remove = removeNode,
): Promise<void> {
  const node = nodeOf(step);
  // A node that was not Ready was not drained.
  if (addedToLonghorn(step)) await disableScheduling(ctx, node, tools);
  await remove(ctx, node, tools);
  if (addedToLonghorn(step)) await removeFromLonghorn(ctx, node, tools);
  // Without changes, the run created the cluster, and Longhorn ends with it.
  else if (tools.desired.changes !== undefined) await warnStillInLonghorn(ctx, node, tools);
}

/** A Longhorn node that is left after an interruption is deleted again. After a refusal, it is reported, but does not stop the rollback. */
export async function objectsAreRemoved(
  ctx: CallContext,
  step: UndoStep,
  tools: ReadTools,
  live: LiveCluster,
): Promise<CheckResult> {
  const result = await removedFromCluster(ctx, nodeOf(step), tools, live);
  if (result.state !== 'met' || !addedToLonghorn(step)) return result;
  if ((await isInLonghorn(ctx, nodeOf(step), tools)) !== true) return result;
  if (step.appliedAt === null) {
    const waitingFor = `${nodeOf(step).hostname} to be removed from Longhorn`;
    return { state: 'pending', waitingFor, reason: 'its Longhorn node still exists' };
  }
  return { state: 'met', evidence: `${result.evidence}; ${longhornText.stillListed}` };
}

/** Uninstalls agents, then removes them from the cluster if it still exists. */
export const agentsRollback: PhaseRollback = {
  nodeStatus,
  planUndo: planNodeUndo,
  singleBatch: true,
  removeFromCluster: leaveCluster,
  isUndone: (ctx, step, tools) =>
    firstUnmet([() => hostIsClean(ctx, step, tools), () => agentIsRemoved(ctx, step, tools)]),
  undo: async (ctx, batch, tools) => {
    const results = await uninstall(ctx, batch, tools);
    return applyToSucceeded(batch, results, PARALLEL_AGENTS, (step) => removeObjects(ctx, step, tools));
  },
};

/**
 * Servers leave etcd one at a time, each while its service is running and only if quorum is kept. Then all are uninstalled
 * together. A member whose data is deleted before it leaves would remain as a dead voter (RKE2 docs: removing servers).
 */
export const joiningServersRollback = {
  nodeStatus,
  planUndo: planNodeUndo,
  singleBatch: true,
  removeFromCluster: leaveCluster,
  gate: async (ctx, batch, tools) => {
    const members = await readMembers(ctx, tools);
    const [first] = inLeavingOrder(members, batch);
    if (first === undefined) return { state: 'met', evidence: 'no server to remove' };
    return checkQuorum(members, { action: 'remove', name: nodeOf(first).hostname }, tools.desired);
  },
  isUndone: (ctx, step, tools) =>
    firstUnmet([
      () => hostIsClean(ctx, step, tools),
      async () => objectsAreRemoved(ctx, step, tools, await tools.liveCluster(ctx)),
    ]),
  undo: async (ctx, batch, tools) => {
    const order = inLeavingOrder(await readMembers(ctx, tools), batch);
    const left = await applyEach(order, 1, (step) => leaveAndStop(ctx, nodeOf(step), tools));
    const removed = batch.filter(({ id }) => left.get(id)?.ok === true);
    if (removed.length === 0) return left;
    const results = new Map([...left, ...(await uninstall(ctx, removed, tools))]);
    // Its service may have registered the node again before it stopped.
    return applyToSucceeded(removed, results, 1, (step) => removeObjects(ctx, step, tools));
  },
} satisfies PhaseRollback;

/**
 * Rollback of the initial server. If the run created the cluster and no other server is left, the cluster ends with it, and its token is of
 * no use. Otherwise it leaves like any other server, which is refused for the last one.
 */
export const initialServerRollback: PhaseRollback = {
  nodeStatus,
  planUndo: planNodeUndo,
  removeFromCluster: leaveCluster,
  gate: async (ctx, batch, tools) => {
    const live = await tools.liveCluster(ctx);
    if (clusterStays(live, batch, tools)) return joiningServersRollback.gate(ctx, batch, tools);
    return firstUnmet(batch.map((step) => () => isLastNode(live, nodeOf(step))));
  },
  isUndone: async (ctx, step, tools) =>
    clusterStays(await tools.liveCluster(ctx), [step], tools)
      ? joiningServersRollback.isUndone(ctx, step, tools)
      : firstUnmet([() => hostIsClean(ctx, step, tools), () => tokenIsDeleted(tools)]),
  undo: async (ctx, batch, tools) => {
    if (clusterStays(await tools.liveCluster(ctx), batch, tools))
      return joiningServersRollback.undo(ctx, batch, tools);
    const results = await uninstall(ctx, batch, tools);
    return applyToSucceeded(batch, results, 1, async () => tools.vault.forget(tokenOf(tools)));
  },
};

/**
 * Whether the cluster existed before the run, or runs on other servers. If the API is unreachable, the saved statuses decide: the
 * outage may be brief, and no node could join again without the token.
 */
function clusterStays(live: LiveCluster, leaving: readonly UndoStep[], tools: ReadTools): boolean {
  if (leaving.some(({ before }) => before.clusterExisted === true)) return true;
  const names = new Set(leaving.map((step) => nodeOf(step).hostname));
  if (live.isReachable)
    return live.nodes.some(
      (node) => !names.has(node.name) && (isServer(node) || conditionOf(node, 'EtcdIsVoter') !== undefined),
    );
  return serversOf(tools.desired).some(
    ({ id, hostname }) => !names.has(hostname) && tools.nodeById(id).status === 'active',
  );
}

/**
 * Unhealthy servers leave first, because no other server can leave while they count as voters. The rest keep their order: last
 * joined first.
 */
function inLeavingOrder(members: readonly Member[] | null, batch: readonly Step[]): readonly Step[] {
  const isHealthy = (step: Step) =>
    members?.find(({ name }) => name === nodeOf(step).hostname)?.isHealthy === true;
  return batch.toSorted((one, other) => Number(isHealthy(one)) - Number(isHealthy(other)));
}

function uninstall(ctx: CallContext, batch: readonly Step[], tools: WriteTools) {
  return runPlaybook(ctx, batch, tools, { playbook: 'uninstall_distribution' });
}

/** Met when RKE2 or K3s is uninstalled and none of its processes is running. */
export async function hostIsClean(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const { desired } = tools;
  const node = tools.nodeById(nodeOf(step).id);
  const runner = await tools.hosts.reader(ctx, targetOf(desired, node));
  const request = { runner, node, cluster: desired.cluster };
  return firstUnmet([
    () => playbookFinished(ctx, runner),
    () => distributionAbsent(ctx, request),
    () => distributionStopped(ctx, request),
  ]);
}

/** An unreachable cluster counts as having no agents. */
async function agentIsRemoved(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<CheckResult> {
  const live = await tools.liveCluster(ctx);
  if (live.isReachable) return objectsAreRemoved(ctx, step, tools, live);
  return { state: 'met', evidence: `uninstalled; the cluster is unreachable: ${live.reason}` };
}

function tokenOf(tools: ReadTools) {
  return { kind: 'cluster-token', id: tools.desired.cluster.id } as const;
}

function tokenIsDeleted(tools: ReadTools): CheckResult {
  return tools.vault.has(tokenOf(tools))
    ? { state: 'pending', waitingFor: 'the join token to be deleted', reason: 'it is still saved' }
    : { state: 'met', evidence: 'uninstalled, and the join token is deleted' };
}

/** Runs `work` for the steps that have succeeded so far. A failure affects only its own step. */
async function applyToSucceeded(
  batch: readonly UndoStep[],
  results: ReadonlyMap<StepId, ApplyResult>,
  parallel: number,
  work: (step: UndoStep) => Promise<void>,
): Promise<ReadonlyMap<StepId, ApplyResult>> {
  const succeeded = batch.filter(({ id }) => results.get(id)?.ok === true);
  return new Map([...results, ...(await applyEach(succeeded, parallel, work))]);
}

/**
 * Whether a host was a node before this run. A run that adds a node also reinstalls members that are briefly NotReady, and its
 * rollback must never uninstall those.
 */
export async function installedBefore(ctx: CallContext, step: Step, tools: ReadTools): Promise<StepBefore> {
  const { cluster } = tools.desired;
  if (await hasService(ctx, step, tools)) return { installed: true };
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, nodeOf(step)));
  const { etcd } = dataPathsOf(cluster.distribution, cluster.dataDir);
  const installed = (await runner.read(ctx, existsCommand(etcd))).exitCode === 0;
  if (installed || tools.desired.changes === undefined) return { installed };
  return { installed, inLonghorn: await isInLonghorn(ctx, nodeOf(step), tools) };
}

/** Only a node that this run installed is uninstalled. */
function planNodeUndo({ installed }: StepBefore): UndoPlan {
  if (installed === false) return { action: 'restore' };
  return { action: 'keep', description: 'Installed before this run.' };
}

async function hasService(ctx: CallContext, step: Step, { desired, hosts }: ReadTools): Promise<boolean> {
  const runner = await hosts.reader(ctx, targetOf(desired, nodeOf(step)));
  const units = Object.values(traitsOf(desired.cluster.distribution).units).map((unit) => `${unit}.service`);
  return /^LoadState=loaded$/m.test((await runner.read(ctx, unitsCommand(units))).stdout);
}

/** Whether the run planned to add the node, and this rollback does not remove it. A node that changes its role was a member before. */
function isNewAndStays({ nodeId }: Step, { changes = [], removedByRollback }: Desired): boolean {
  const actions = changes.filter((change) => change.nodeId === nodeId).map(({ action }) => action);
  return (
    actions.includes('join') &&
    !actions.includes('remove') &&
    nodeId !== null &&
    removedByRollback?.has(nodeId) !== true
  );
}

/**
 * For a phase that prepares a host for its join. If other tooling has joined the host instead, the node stays and needs the changes.
 * @param isExempt steps that are rolled back in any case.
 */
export function keptWhileInstalled(
  rollback: PhaseRollback,
  isExempt: (step: UndoStep, tools: ReadTools) => boolean = () => false,
): PhaseRollback {
  const isKept = async (ctx: CallContext, step: UndoStep, tools: ReadTools) =>
    isNewAndStays(step, tools.desired) && !isExempt(step, tools) && (await hasService(ctx, step, tools));
  return {
    ...rollback,
    isUndone: async (ctx, step, tools) => {
      if (!(await isKept(ctx, step, tools))) return rollback.isUndone(ctx, step, tools);
      const { title } = traitsOf(tools.desired.cluster.distribution);
      return {
        state: 'met',
        evidence: `changes kept, because ${title} is installed on ${nodeOf(step).hostname} and needs them`,
      };
    },
    // The engine also calls this for a step whose check has failed.
    undo: async (ctx, batch, tools) => {
      const restorable = new Set<UndoStep>();
      const checked = await applyEach(batch, PARALLEL_AGENTS, async (step) => {
        if (!(await isKept(ctx, step, tools))) restorable.add(step);
      });
      if (restorable.size === 0) return checked;
      const steps = batch.filter((step) => restorable.has(step));
      const results = new Map(checked);
      for (const { id } of steps) results.delete(id);
      return new Map([...results, ...(await rollback.undo(ctx, steps, tools))]);
    },
  };
}
