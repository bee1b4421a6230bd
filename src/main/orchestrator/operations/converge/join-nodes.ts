import { MusterError } from '../../../../shared/model/error.ts';
import type { StepId } from '../../../../shared/model/ids.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { clusterDataOf } from '../../../../shared/rules/cluster/existing-cluster.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { waitUntilMet } from '../../engine/checks.ts';
import type {
  ApplyResult,
  ChangingPhase,
  Desired,
  LiveCluster,
  PhaseRollback,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import {
  agentTokenOf,
  apiIsReady,
  clusterToken,
  nodeJoined,
  runPlaybook,
  serverMayJoin,
} from '../../phases/distribution-node.ts';
import {
  agentAccess,
  initialServerPlaybook,
  removeReplacedNodes,
  serverAccess,
} from '../../phases/join-cluster.ts';
import { previewPlaybook, TOKEN_PLACEHOLDER } from '../../phases/preview-playbook.ts';
import {
  addedToLonghorn,
  agentsRollback,
  initialServerRollback,
  installedBefore,
  joiningServersRollback,
} from '../../phases/roll-back-nodes.ts';
import { stageBundle, uploadBundle } from '../../phases/stage-bundle.ts';
import {
  applyEach,
  changedNodes,
  inBatches,
  initialServerOf,
  type Named,
  nodeOf,
  oneByOne,
  selectedAgentsOf,
  serversOf,
  targetOf,
} from '../../phases/steps.ts';
import { readMembers } from '../../waits/etcd.ts';
import { conditionOf, findNode } from '../../waits/node-conditions.ts';
import { drain, forceInRollback, longestDrainMs, requireNoLoss, uncordonAfterFailure } from './drain.ts';

const joining = {
  kind: 'change',
  changes: 'hosts',
  nodeStatus: { during: 'installing', after: 'active' },
  verify: nodeJoined,
  before: installedBefore,
} as const satisfies Partial<ChangingPhase>;

function serversToJoin(desired: Desired, { isInitial }: Pick<Node, 'isInitial'>): readonly Named[] {
  const servers = desired.changes === undefined ? serversOf(desired) : changedNodes(desired, 'join-servers');
  const initial = initialServerOf(desired);
  return servers.filter(({ id }) => (id === initial.id) === isInitial);
}

/** The first one is the canary. */
function agentsToJoin(desired: Desired): readonly Named[] {
  return desired.changes === undefined ? selectedAgentsOf(desired) : changedNodes(desired, 'join-agents');
}

/**
 * Creates the cluster. If the cluster already exists, for example after this server got a new disk, the server joins it instead. A
 * second cluster is never created.
 */
export const installInitialServer: ChangingPhase = {
  ...joining,
  ...phaseText.installInitialServer,
  id: 'install-initial-server',
  // RKE2 itself waits 15 minutes for its API server at the first start.
  timeout: { seconds: 1200 },
  installStage: 'joining-servers',
  plan: (desired) =>
    oneByOne(
      'install-initial-server',
      serversToJoin(desired, { isInitial: true }),
      (node) => `Install initial server ${node.hostname}`,
    ),
  gate: async (ctx, batch, tools) =>
    (await tools.liveCluster(ctx)).isReachable
      ? serverMayJoin(ctx, batch, tools)
      : { state: 'met', evidence: 'no cluster is reachable yet' },
  preview: async (ctx, batch, tools) => {
    const options = await initialServerPlaybook(ctx, batch, tools);
    const token =
      tools.vault.open({ kind: 'cluster-token', id: tools.desired.cluster.id }) ?? TOKEN_PLACEHOLDER;
    const tokens = options.token === undefined && { token, agentToken: agentTokenOf(token) };
    return previewPlaybook(ctx, batch, tools, { ...options, ...tokens, needs: stageBundle.title });
  },
  run: async (ctx, batch, tools) => {
    await startStoppedServers(ctx, batch, tools);
    const options = await initialServerPlaybook(ctx, batch, tools);
    if (options.playbook === 'install_joining_servers') await removeReplacedNodes(ctx, batch, tools);
    if (options.token !== undefined) return runPlaybook(ctx, batch, tools, options);
    const token = clusterToken(tools);
    const agentToken = agentTokenOf(token);
    tools.vault.protect(agentToken);
    return runPlaybook(ctx, batch, tools, { ...options, token, agentToken });
  },
  before: async (ctx, step, tools) => ({
    ...(await installedBefore(ctx, step, tools)),
    clusterExisted: (await tools.liveCluster(ctx)).isReachable || wasInstalled(tools.desired),
  }),
  rollback: { ...withDrain(initialServerRollback), installStage: 'none' },
};

/** By typing its name, the user has confirmed that the earlier cluster no longer exists. */
function wasInstalled({ cluster, mayCreateCluster }: Desired): boolean {
  return cluster.installStage !== 'none' && mayCreateCluster !== true;
}

/** Without quorum, a server that is started alone waits for the others forever (k3s-io/k3s#4746), so they are started with it. */
async function startStoppedServers(
  ctx: CallContext,
  batch: readonly Step[],
  tools: WriteTools,
): Promise<void> {
  const { desired } = tools;
  const stopped = (desired.changes ?? [])
    .filter(
      ({ action, role, nodeId }) => action === 'repair' && role === 'server' && !isSkipped(desired, nodeId),
    )
    .filter(({ nodeId }) => !batch.some((step) => step.nodeId === nodeId))
    .map(({ nodeId }) => tools.nodeById(nodeId))
    .filter(
      ({ facts }) => facts !== null && clusterDataOf(desired.cluster.distribution, facts)?.hasDatastore,
    );
  if (stopped.length === 0 || (await readMembers(ctx, tools)) !== null) return;
  const argv = [
    'systemctl',
    'start',
    '--no-block',
    '--',
    `${traitsOf(desired.cluster.distribution).units.server}.service`,
  ];
  for (const server of stopped) {
    ctx.log.info(`Starting ${server.hostname} too, because etcd has no quorum without it`);
    await (await tools.hosts.writer(ctx, targetOf(desired, server))).exec(ctx, { argv, sudo: true });
  }
}

/** A node that joined a running cluster may have workloads by now, so its rollback starts with a drain. */
export function withDrain(rollback: PhaseRollback): PhaseRollback {
  return {
    ...rollback,
    removesNode: true,
    extraMsPerStep: (desired) => (desired.changes === undefined ? 0 : longestDrainMs(desired)),
    undo: async (ctx, batch, tools) => {
      if (tools.desired.changes === undefined) return rollback.undo(ctx, batch, tools);
      const live = await tools.liveCluster(ctx);
      const ready = batch.filter((step) => isReady(live, nodeOf(step)));
      const vacate = (step: UndoStep) =>
        ready.includes(step)
          ? drain(ctx, step, tools, { forceFix: forceInRollback, leavesLonghorn: addedToLonghorn(step) })
          : requireNoData(ctx, nodeOf(step), tools, live);
      const results = new Map<StepId, ApplyResult>();
      try {
        for (const [id, result] of await applyEach(batch, 1, vacate)) if (!result.ok) results.set(id, result);
        const drained = batch.filter(({ id }) => !results.has(id));
        for (const [id, result] of drained.length === 0 ? [] : await rollback.undo(ctx, drained, tools))
          results.set(id, result);
        return results;
      } finally {
        for (const step of ready)
          if (results.get(step.id)?.ok !== true) await uncordonAfterFailure(ctx, nodeOf(step), tools);
      }
    },
  };
}

/** Unlike `nodeReady`, this ignores the version: a node with another one runs workloads too. */
function isReady(live: LiveCluster, node: Node): boolean {
  const found = live.isReachable ? findNode(live.nodes, node) : undefined;
  return found !== undefined && conditionOf(found, 'Ready')?.status === 'True';
}

/** A node that is not Ready is not drained, but uninstalling deletes its volumes too, even if its Node object is gone. */
async function requireNoData(
  ctx: CallContext,
  node: Node,
  tools: WriteTools,
  live: LiveCluster,
): Promise<void> {
  // A server needs the API to leave anyway, and the API returns a few seconds after etcd.
  if (node.role === 'server')
    await waitUntilMet(ctx, {
      check: (checking) => apiIsReady(checking, [], tools),
      pollMs: 1000,
      isCancellable: true,
    });
  if (live.isReachable || node.role === 'server') return requireNoLoss(ctx, node, tools, forceInRollback);
  if (tools.desired.drain?.force !== true) {
    const message = `${node.hostname} was not uninstalled, because its volumes are unknown while the API is unreachable: ${live.reason}`;
    throw new MusterError('cluster-api', message, {
      fix: ['Start a majority of the servers.', forceInRollback],
    });
  }
}

export async function installServers(ctx: CallContext, batch: readonly Step[], tools: WriteTools) {
  await startStoppedServers(ctx, batch, tools);
  await removeReplacedNodes(ctx, batch, tools);
  const access = await serverAccess(ctx, batch, tools);
  return runPlaybook(ctx, batch, tools, { playbook: 'install_joining_servers', ...access });
}

export async function installAgents(ctx: CallContext, batch: readonly Step[], tools: WriteTools) {
  await removeReplacedNodes(ctx, batch, tools);
  const access = await agentAccess(ctx, batch, tools, tools.hosts);
  return runPlaybook(ctx, batch, tools, { playbook: 'install_agents', ...access });
}

export const joinServers: ChangingPhase = {
  ...joining,
  ...phaseText.joinServers,
  id: 'join-servers',
  timeout: { seconds: 60, secondsPerStep: 1200 },
  installStage: 'agents',
  plan: (desired) =>
    oneByOne(
      'join-servers',
      serversToJoin(desired, { isInitial: false }),
      (node) => `Join server ${node.hostname}`,
    ),
  gate: serverMayJoin,
  preview: async (ctx, batch, tools) =>
    previewPlaybook(ctx, batch, tools, {
      playbook: 'install_joining_servers',
      ...(await serverAccess(ctx, batch, tools)),
      needs: stageBundle.title,
    }),
  run: installServers,
  rollback: { ...withDrain(joiningServersRollback), installStage: 'joining-servers' },
};

const joiningAgents = {
  ...joining,
  gate: apiIsReady,
  preview: async (ctx, batch, tools) =>
    previewPlaybook(ctx, batch, tools, {
      playbook: 'install_agents',
      ...(await agentAccess(ctx, batch, tools, null)),
      needs: stageBundle.title,
    }),
  run: installAgents,
  rollback: { ...withDrain(agentsRollback), installStage: 'agents' },
} as const satisfies Partial<ChangingPhase>;

const agentTitle = (node: Named) => `Join agent ${node.hostname}`;

export const joinFirstAgent: ChangingPhase = {
  ...joiningAgents,
  ...phaseText.joinFirstAgent,
  id: 'join-first-agent',
  timeout: { seconds: 900 },
  plan: (desired) => oneByOne('join-first-agent', agentsToJoin(desired).slice(0, 1), agentTitle),
};

/** Agents join in batches, because the supervisor handles ten joins at a time and makes the rest retry. */
export const joinAgents: ChangingPhase = {
  ...joiningAgents,
  ...phaseText.joinAgents,
  id: 'join-agents',
  timeout: { seconds: 600, secondsPerStep: 120 },
  plan: (desired) =>
    inBatches('join-agents', agentsToJoin(desired).slice(1), {
      size: desired.cluster.agentBatchSize,
      title: agentTitle,
    }),
};

/** Their hosts are still prepared. */
export const joinFormerServers: ChangingPhase = {
  ...joiningAgents,
  ...phaseText.joinFormerServers,
  id: 'join-former-servers',
  timeout: { seconds: 600, secondsPerStep: 420 },
  plan: (desired) =>
    oneByOne('join-former-servers', changedNodes(desired, 'join-former-servers'), agentTitle),
  preview: async (_ctx, batch) =>
    batch.map(({ nodeId }) => ({ nodeId, would: 'change', text: 'join as an agent', diff: null })),
  run: async (ctx, batch, tools) => {
    for (const step of batch) await uploadBundle(ctx, step, tools);
    return installAgents(ctx, batch, tools);
  },
};
