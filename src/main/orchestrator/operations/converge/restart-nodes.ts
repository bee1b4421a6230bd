import { MusterError } from '../../../../shared/model/error.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { restartReasons } from '../../../../shared/rules/converge/plan-changes.ts';
import { isApplicable } from '../../../../shared/rules/preflight/installed.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ChangingPhase, CheckResult, ReadTools, Step, UndoStep } from '../../engine/phase.ts';
import { missingTlsNames, readService, readSettings } from '../../phases/actual-state.ts';
import { nodeJoined, withJournal } from '../../phases/distribution-node.ts';
import { readNode } from '../../phases/leave-cluster.ts';
import {
  applyEach,
  changedNodes,
  changeOf,
  inBatches,
  nodeOf,
  oneByOne,
  previewChanges,
} from '../../phases/steps.ts';
import { serverMayRestart } from '../../waits/etcd.ts';
import { firstUnmet } from '../../waits/first-unmet.ts';
import { conditionOf, nodeReady } from '../../waits/node-conditions.ts';
import { backUpFiles, hasBackup, reconfigure, restore, restoreFiles } from './node-files.ts';

/** The batch size limits the agents. */
const PARALLEL_NODES = 50;

const restarting = {
  kind: 'change',
  changes: 'hosts',
  gate: mayRestart,
  verify: isReconfigured,
  preview: async (_ctx, batch, { desired }) => previewChanges(desired, batch, 'restart'),
  before: async (ctx, step, tools) => ({
    rewritesFiles: (await readSettings(ctx, nodeOf(step), tools)).differences.some(isApplicable),
  }),
  run: (ctx, batch, tools) =>
    applyEach(batch, PARALLEL_NODES, (step) => reconfigure(ctx, nodeOf(step), tools)),
  rollback: {
    planUndo: ({ rewritesFiles }) =>
      rewritesFiles === true
        ? { action: 'restore' }
        : { action: 'keep', description: 'Only restarted. No setting was changed.' },
    gate: mayRestart,
    isUndone: (ctx, step, tools) =>
      firstUnmet([() => hasPreviousSettings(ctx, step, tools), () => isBack(ctx, step, tools)]),
    undo: (ctx, batch, tools) =>
      applyEach(batch, PARALLEL_NODES, (step) => restore(ctx, nodeOf(step), tools)),
  },
} as const satisfies Partial<ChangingPhase>;

export const restartServers: ChangingPhase = {
  ...restarting,
  ...phaseText.restartServers,
  id: 'restart-servers',
  timeout: { seconds: 60, secondsPerStep: 900 },
  plan: (desired) =>
    oneByOne(
      'restart-servers',
      changedNodes(desired, 'restart-servers'),
      (node) => `Restart server ${node.hostname}`,
    ),
};

/** The first agent is a canary, so a setting that breaks the service costs one node. */
export const restartAgents: ChangingPhase = {
  ...restarting,
  ...phaseText.restartAgents,
  id: 'restart-agents',
  timeout: { seconds: 600, secondsPerStep: 60 },
  plan: (desired) => {
    const agents = changedNodes(desired, 'restart-agents');
    const title = ({ hostname }: Pick<Node, 'hostname'>) => `Restart agent ${hostname}`;
    return [
      ...oneByOne('restart-agents', agents.slice(0, 1), title),
      ...inBatches('restart-agents', agents.slice(1), { size: desired.cluster.agentBatchSize, title }),
    ];
  },
};

/** A repair writes the desired settings too, and comes before the restart that would back up the old ones. */
export const backUpSettings: ChangingPhase = {
  ...phaseText.backUpSettings,
  kind: 'change',
  changes: 'hosts',
  id: 'back-up-settings',
  timeout: { seconds: 60, secondsPerStep: 900 },
  plan: (desired) => {
    const nodes = changedNodes(desired, 'restart-servers', 'restart-agents').filter(({ id }) =>
      desired.changes?.some(({ action, nodeId }) => action === 'repair' && nodeId === id),
    );
    return oneByOne('back-up-settings', nodes, ({ hostname }) => `Back up the settings of ${hostname}`);
  },
  verify: async (ctx, step, tools) => {
    const node = nodeOf(step);
    if (await hasBackup(ctx, node, tools)) return { state: 'met', evidence: 'backed up on the host' };
    if (!(await readSettings(ctx, node, tools)).differences.some(isApplicable))
      return { state: 'met', evidence: 'no setting changes' };
    return { state: 'pending', waitingFor: `the backup on ${node.hostname}`, reason: 'it does not exist' };
  },
  preview: async (_ctx, batch) =>
    batch.map(({ nodeId }) => ({ nodeId, would: 'change', text: 'back up the settings', diff: null })),
  run: (ctx, batch, tools) => applyEach(batch, 1, (step) => backUpFiles(ctx, nodeOf(step), tools)),
  before: async (ctx, step, tools) => ({
    invocationId: (await readService(ctx, nodeOf(step), tools)).invocationId,
  }),
  rollback: {
    gate: mayRestart,
    isUndone: isRepairUndone,
    undo: (ctx, batch, tools) =>
      applyEach(batch, 1, async (step) => {
        const node = nodeOf(step);
        if (await hasRestarted(ctx, step, tools)) return restore(ctx, node, tools);
        await restoreFiles(ctx, node, tools);
      }),
  },
};

/** If not, the run ended before the repair, and the service has never seen the desired settings. */
async function hasRestarted(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<boolean> {
  return (await readService(ctx, nodeOf(step), tools)).invocationId !== step.before.invocationId;
}

/** The node was unhealthy with these settings, and may be again. A server is awaited anyway, because the next one must not restart yet. */
async function isRepairUndone(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  if (!(await hasBackup(ctx, node, tools)) && !(await hasRestarted(ctx, step, tools)))
    return { state: 'met', evidence: 'it has its previous settings, and was not restarted' };
  const restored = await hasPreviousSettings(ctx, step, tools);
  if (restored.state !== 'met' || node.role !== 'server') return restored;
  const joined = await nodeJoined(ctx, step, tools);
  if (joined.state !== 'failed') return joined;
  const failure = `${node.hostname} has its previous settings, but does not run with them. ${joined.error.message}`;
  ctx.log.warn(failure);
  return { state: 'met', evidence: failure };
}

function mayRestart(ctx: CallContext, batch: readonly Step[], tools: ReadTools): Promise<CheckResult> {
  const servers = batch
    .filter((step) => changeOf(tools.desired, step, 'restart').quorumOverride === undefined)
    .map(nodeOf)
    .filter(({ role }) => role === 'server');
  return firstUnmet(servers.map((server) => () => serverMayRestart(ctx, server, tools)));
}

async function isReconfigured(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const settings = await readSettings(ctx, node, tools);
  const isOldStart = settings.invocationId === changeOf(tools.desired, step, 'restart').invocationId;
  const [reason = isOldStart ? 'it has not restarted yet' : undefined] = restartReasons(settings);
  if (reason !== undefined) return { state: 'pending', waitingFor: `${node.hostname} to restart`, reason };
  return firstUnmet([() => isBack(ctx, step, tools), () => hasTlsNames(ctx, step, tools)]);
}

async function isBack(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const joined = await nodeJoined(ctx, step, tools);
  if (joined.state !== 'met') return joined;
  return withJournal(
    ctx,
    step,
    tools,
    await firstUnmet([
      async () => nodeReady(await tools.liveCluster(ctx), nodeOf(step), tools.desired.cluster),
      () => kubeletHasReported(ctx, nodeOf(step), tools),
    ]),
  );
}

/** A node stays Ready for most of a minute after its kubelet has died, and the unit of RKE2 is active without one. */
async function kubeletHasReported(ctx: CallContext, node: Node, tools: ReadTools): Promise<CheckResult> {
  const { startedAt } = await readService(ctx, node, tools);
  const found = await readNode(ctx, node, tools);
  const heartbeat = found === undefined ? null : (conditionOf(found, 'Ready')?.lastHeartbeatTime ?? null);
  if (heartbeat !== null && Date.parse(heartbeat) >= startedAt)
    return { state: 'met', evidence: 'restarted, Ready' };
  return {
    state: 'pending',
    waitingFor: `the kubelet on ${node.hostname}`,
    reason: 'it has not reported since the restart',
    fix: `Check the kubelet's arguments, and its log on ${node.hostname}.`,
  };
}

/** A running API server looks for a new certificate once a minute. */
const CERTIFICATE_MS = 120_000;

/** A server may keep its stored certificate although `tls-san` has changed (k3s-io/k3s#4149). */
async function hasTlsNames(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const missing = await missingTlsNames(ctx, node, tools);
  if (missing.length === 0) return { state: 'met', evidence: 'restarted with the desired settings, Ready' };
  const problem = `is not valid for ${missing.join(', ')}`;
  const fix = `Stop the service on ${node.hostname}, run \`sudo ${tools.desired.cluster.distribution} certificate rotate\` there, and start it again.`;
  const message = `${node.hostname} has restarted, but its API certificate ${problem}.`;
  return {
    state: 'pending',
    waitingFor: `the API certificate of ${node.hostname}`,
    reason: `it ${problem}`,
    fix,
    timeout: { ms: CERTIFICATE_MS, error: new MusterError('node-failed', message, { fix }) },
  };
}

async function hasPreviousSettings(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const waitingFor = `the previous settings on ${node.hostname}`;
  if (await hasBackup(ctx, node, tools))
    return { state: 'pending', waitingFor, reason: 'it has the settings from this run' };
  if ((await readService(ctx, node, tools)).changedFiles.length > 0)
    return { state: 'pending', waitingFor, reason: 'it has not restarted yet' };
  return { state: 'met', evidence: 'restarted with the previous settings' };
}
