import { defaultDrain, labelPatchSchema, type NodeChange } from '../../../../shared/model/change.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import { commandStep } from '../../../../shared/model/fix.ts';
import type { StepId } from '../../../../shared/model/ids.ts';
import { desiredRoleOf, type Node } from '../../../../shared/model/node.ts';
import { factsScopeOf } from '../../../../shared/rules/cluster/host-needs.ts';
import { customLabels } from '../../../../shared/rules/cluster/labels.ts';
import { isOccupied } from '../../../../shared/rules/cluster/lifecycle.ts';
import { type Stage, stageOf } from '../../../../shared/rules/converge/plan-changes.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import { type CallContext, withFields } from '../../../platform/call-context.ts';
import { type Check, waitUntilMet } from '../../engine/checks.ts';
import type {
  ApplyResult,
  ChangingPhase,
  CheckResult,
  ReadTools,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { apiIsReady, nodeJoined, runPlaybook, serverMayJoin } from '../../phases/distribution-node.ts';
import {
  leaveAndStop,
  readNode,
  removedFromCluster,
  removeNode,
  removeUnreachableNode,
} from '../../phases/leave-cluster.ts';
import { disableScheduling, removeFromLonghorn, restoreScheduling } from '../../phases/longhorn.ts';
import { hostIsClean } from '../../phases/roll-back-nodes.ts';
import { uploadBundle } from '../../phases/stage-bundle.ts';
import {
  applyEach,
  changedNodes,
  changeOf,
  nodeOf,
  oneByOne,
  previewChanges,
  targetOf,
} from '../../phases/steps.ts';
import { serverMayLeave } from '../../waits/etcd.ts';
import { firstUnmet } from '../../waits/first-unmet.ts';
import { conditionOf, isCordonedByMuster, nodeReady } from '../../waits/node-conditions.ts';
import {
  drain,
  forceInRollback,
  requireNoLoss,
  uncordon,
  uncordonAfterFailure,
  warnStillCordoned,
} from './drain.ts';
import { installAgents, installServers } from './join-nodes.ts';
import { applyPatch } from './relabel-nodes.ts';

const POLL_MS = 1000;

/** Nodes leave one at a time: two drains can each wait for room on the other node. */
function removalPhase(stage: Stage, text: typeof phaseText.removeAgents): ChangingPhase {
  return {
    ...text,
    kind: 'change',
    changes: 'hosts',
    id: stage,
    // A host that dies in the middle of its removal is then removed like a dead one.
    worksWithoutHost: true,
    // A rollback installs the node again within the same time.
    timeout: ({ drain: options = defaultDrain }) => ({
      seconds: 60,
      secondsPerStep: 1200 + 2 * options.timeoutSeconds,
    }),
    plan: (desired) => oneByOne(stage, changedNodes(desired, stage), (node) => `Remove ${node.hostname}`),
    gate: (ctx, batch, tools) => firstUnmet(batch.map((step) => () => mayLeave(ctx, step, tools))),
    verify: async (_ctx, step, tools) => isRemoved(step, tools),
    preview: async (_ctx, batch, { desired }) => previewChanges(desired, batch, 'remove', 'remove-dead'),
    before: async (ctx, step, tools) => {
      const node = nodeOf(step);
      const found = await readNode(ctx, node, tools);
      // A host that was removed as dead may have registered itself again.
      const wasRemovedAsDead =
        node.status === 'failed' && tools.desired.unwiped?.includes(node.hostname) === true;
      const wasMember = !wasRemovedAsDead && (found !== undefined || node.status === 'active');
      return { patch: customLabels(found ?? { labels: {}, taints: [] }), uid: found?.uid ?? null, wasMember };
    },
    run: (ctx, batch, tools) =>
      applyEach(batch, 1, (step) => remove(withFields(ctx, { node: nodeOf(step).hostname }), step, tools)),
  };
}

const rollback: NonNullable<ChangingPhase['rollback']> = {
  planUndo: ({ wasMember }) =>
    wasMember === false
      ? { action: 'keep', description: 'It was not a member of the cluster before this run.' }
      : { action: 'restore' },
  isUndone: isMemberAgain,
  undo: (ctx, batch, tools) =>
    applyEach(batch, 1, (step) => bringBack(withFields(ctx, { node: nodeOf(step).hostname }), step, tools)),
};

export const removeDeadNodes = removalPhase('remove-dead', phaseText.removeDeadNodes);
export const removeToReinstall = {
  ...removalPhase('remove-to-reinstall', phaseText.removeToReinstall),
  rollback,
};
export const removeAgents = { ...removalPhase('remove-agents', phaseText.removeAgents), rollback };
export const removeServers = { ...removalPhase('remove-servers', phaseText.removeServers), rollback };

function removalOf(step: Step, { desired }: ReadTools): NodeChange {
  return changeOf(desired, step, 'remove', 'remove-dead');
}

/** The saved node changes last, after the cluster and the host were checked. */
function isRemoved(step: Step, tools: ReadTools): CheckResult {
  const { hostname, status } = tools.nodeById(nodeOf(step).id);
  if (isOccupied(status))
    return {
      state: 'pending',
      waitingFor: `${hostname} to be removed`,
      reason: 'it is still a node of the cluster',
    };
  const host = isSkipped(tools.desired, step.nodeId) ? 'its host was not touched' : 'its host is clean';
  return { state: 'met', evidence: `removed from the cluster; ${host}` };
}

async function mayLeave(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const { desired } = tools;
  const node = tools.nodeById(nodeOf(step).id);
  const removal = removalOf(step, tools);
  if (node.reassignment === null || desiredRoleOf(node) !== (removal.nextRole ?? null)) {
    const message = `${node.hostname} was not removed, because its desired role has changed since the plan was made.`;
    const fix = [commandStep('To make a new plan', 'up', 'site.yaml')];
    return { state: 'failed', error: new MusterError('run-mismatch', message, { fix }) };
  }
  // Healthy nodes leave after the new ones have joined, and their pods need somewhere to go.
  const replacements = ['remove-agents', 'remove-servers'].includes(stageOf(removal))
    ? changedNodes(desired, 'join-servers', 'join-agents').filter(({ id }) => !isSkipped(desired, id))
    : [];
  const live = await tools.liveCluster(ctx);
  return firstUnmet([
    () => apiIsReady(ctx, [], tools),
    ...replacements.map(
      ({ id }) =>
        () =>
          nodeReady(live, tools.nodeById(id), desired.cluster),
    ),
    ...(removal.role === 'server' ? [() => serverMayLeave(ctx, node, tools)] : []),
  ]);
}

async function remove(ctx: CallContext, step: Step, tools: WriteTools): Promise<void> {
  const { role, nextRole } = removalOf(step, tools);
  const node = { ...nodeOf(step), role };
  const { nodeStatuses, desired } = tools;
  if (isSkipped(desired, node.id)) {
    await requireDown(ctx, node, tools);
    await disableScheduling(ctx, node, tools);
    await removeUnreachableNode(ctx, node, tools);
    await removeFromLonghorn(ctx, node, tools);
    return nodeStatuses.abandon(node.id);
  }
  nodeStatuses.start(node.id, 'draining');
  try {
    await drain(ctx, step, tools, { leavesLonghorn: nextRole === undefined });
    // A drain can take minutes, and another server may have failed since the gate.
    if (role === 'server')
      await waitFor(ctx, step, tools, (checking) => serverMayLeave(checking, node, tools));
    await leaveAndStop(ctx, node, tools);
  } catch (error) {
    await uncordonAfterFailure(ctx, node, tools);
    // The removal has failed, not the node.
    if (tools.nodeById(node.id).status === 'draining')
      tools.stores.nodes.setStatus(node.id, { status: 'active' });
    throw error;
  }
  await uninstall(
    ctx,
    { ...step, node },
    nextRole === undefined ? 'uninstall' : 'uninstall_distribution',
    tools,
  );
  // A node that only changes its role keeps its disks and replicas.
  if (nextRole === undefined) await removeFromLonghorn(ctx, node, tools);
  if (nextRole === undefined) nodeStatuses.finish(node.id, 'removed');
  else nodeStatuses.place(node.id, { clusterId: desired.cluster.id, role: nextRole, status: 'pending' });
}

/** A resume can fail before it is back at the drain that was killed, for example in preflight. */
export async function uncordonInterruptedDrains(
  ctx: CallContext,
  tools: WriteTools,
  { code }: MusterError,
): Promise<void> {
  const removals = changedNodes(tools.desired, 'remove-to-reinstall', 'remove-agents', 'remove-servers');
  for (const node of removals.map(({ id }) => tools.nodeById(id))) {
    if (node.status === 'active' || !isOccupied(node.status)) continue;
    // Repeating a rejected password could lock the account.
    if (code === 'host-login' || code === 'sudo') warnStillCordoned(ctx, node, 'the login failed.');
    else await uncordonAfterFailure(ctx, node, tools);
  }
}

/** A dead host may have started again since the plan was made. Its pods would not be drained. */
async function requireDown(ctx: CallContext, node: Node, tools: ReadTools): Promise<void> {
  const found = await readNode(ctx, node, tools);
  if (found === undefined || (conditionOf(found, 'Ready')?.status ?? 'Unknown') === 'Unknown') return;
  throw new MusterError('run-mismatch', `${node.hostname} was not removed, because it is running again.`, {
    fix: [commandStep('To drain and remove it', 'remove', node.hostname)],
  });
}

async function uninstall(
  ctx: CallContext,
  step: Step,
  playbook: 'uninstall' | 'uninstall_distribution',
  tools: WriteTools,
): Promise<void> {
  const node = nodeOf(step);
  requireApplied(await runPlaybook(ctx, [step], tools, { playbook }));
  // Its service may have registered the node again before it stopped, and the API may have been unreachable until now.
  await waitFor(ctx, step, tools, async (checking) => {
    await removeNode(checking, node, tools);
    return removedFromCluster(checking, node, tools, await tools.liveCluster(checking));
  });
  await waitFor(ctx, step, tools, (checking) => hostIsClean(checking, step, tools));
  // Later phases decide from the facts whether the host has the cluster's data.
  tools.saveFacts(
    node.id,
    await tools.hosts.facts(ctx, targetOf(tools.desired, node), factsScopeOf(tools.desired.cluster, node)),
  );
}

function requireApplied(results: ReadonlyMap<StepId, ApplyResult>): void {
  for (const result of results.values()) if (!result.ok) throw result.error;
}

async function waitFor(ctx: CallContext, step: Step, tools: WriteTools, check: Check): Promise<void> {
  await waitUntilMet(ctx, {
    check,
    pollMs: POLL_MS,
    isCancellable: true,
    onWait: (wait) => tools.reportWait(step.id, wait),
  });
}

async function isMemberAgain(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<CheckResult> {
  const node = tools.nodeById(nodeOf(step).id);
  const isSaved =
    node.status === 'active' && node.reassignment === null && node.role === removalOf(step, tools).role;
  const found = await readNode(ctx, node, tools);
  if (isSaved && found !== undefined && !isCordonedByMuster(found))
    return { state: 'met', evidence: `a member of ${tools.desired.cluster.name} again` };
  const reason = found === undefined ? 'it is not in the cluster' : 'its removal was started';
  return { state: 'pending', waitingFor: `${node.hostname} to rejoin`, reason };
}

/** Uncordons a node that never left. One that did is installed again, with the labels and taints it had. */
async function bringBack(ctx: CallContext, step: UndoStep, tools: WriteTools): Promise<void> {
  const { desired, nodeStatuses } = tools;
  const { role } = removalOf(step, tools);
  const saved = tools.nodeById(nodeOf(step).id);
  if (saved.clusterId !== null && saved.clusterId !== desired.cluster.id) {
    throw new MusterError(
      'bad-input',
      `${saved.hostname} cannot rejoin, because it is now in another cluster.`,
      {
        fix: 'Remove it from that cluster first.',
      },
    );
  }
  const placement = { clusterId: desired.cluster.id, role };
  const node = { ...saved, role };
  const found = await readNode(ctx, node, tools);
  // Whatever state its service is in: the host still has the data that the drain protected.
  if (found !== undefined && found.uid === step.before.uid && !found.deleting) {
    await uncordon(ctx, node, tools);
    return nodeStatuses.place(node.id, { ...placement, status: 'active' });
  }
  if (saved.reassignment !== null || !isOccupied(saved.status)) {
    if (isOccupied(saved.status)) {
      // Its service has joined again since the removal was interrupted, so it may have new volumes.
      if (found !== undefined && !found.deleting) await requireNoLoss(ctx, node, tools, forceInRollback);
      await leaveAndStop(ctx, node, tools);
      await uninstall(ctx, { ...step, node }, 'uninstall_distribution', tools);
    }
    nodeStatuses.place(node.id, { ...placement, status: 'pending' });
  }
  await reinstall(ctx, { ...step, node: tools.nodeById(node.id) }, tools);
  await applyPatch(ctx, step, labelPatchSchema.parse(step.before.patch), tools);
  await restoreScheduling(ctx, node, tools);
  nodeStatuses.finish(node.id, 'active');
}

async function reinstall(ctx: CallContext, step: Step, tools: WriteTools): Promise<void> {
  const node = nodeOf(step);
  tools.saveFacts(
    node.id,
    await tools.hosts.facts(ctx, targetOf(tools.desired, node), factsScopeOf(tools.desired.cluster, node)),
  );
  await uploadBundle(ctx, step, tools);
  requireApplied(await runPlaybook(ctx, [step], tools, { playbook: 'prepare_hosts' }));
  const isServer = node.role === 'server';
  await waitFor(ctx, step, tools, (checking) =>
    (isServer ? serverMayJoin : apiIsReady)(checking, [step], tools),
  );
  tools.nodeStatuses.start(node.id, 'installing');
  requireApplied(await (isServer ? installServers : installAgents)(ctx, [step], tools));
  await waitFor(ctx, step, tools, (checking) =>
    firstUnmet([
      () => nodeJoined(checking, step, tools),
      async () => nodeReady(await tools.liveCluster(checking), node, tools.desired.cluster),
    ]),
  );
}
