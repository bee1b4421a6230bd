import type { ChangingPhase, Desired } from '../../engine/phase.ts';
import { clusterToken, nodeIsIn, runPlaybook, serversAreVoting } from '../../phases/distribution-node.ts';
import { installedBefore } from '../../phases/installed-before.ts';
import { initialServerUse, joinAccess, removeReplacedNodes } from '../../phases/join-cluster.ts';
import { previewPlaybook, TOKEN_TO_COME } from '../../phases/preview-playbook.ts';
import { stageBundle } from '../../phases/stage-bundle.ts';
import {
  inBatches,
  initialServerOf,
  joiningServersOf,
  oneByOne,
  selectedAgentsOf,
} from '../../phases/steps.ts';
import {
  agentsTakeBack,
  initialServerTakeBack,
  joiningServersTakeBack,
} from '../../phases/take-back-nodes.ts';

/**
 * Creates the cluster on the chosen server. Where the cluster exists already, as after this server got a new disk, the server joins it through
 * another one: a second cluster is never created.
 */
export const installInitialServer: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'install-initial-server',
  // RKE2 itself waits 15 minutes for its API server at the first start.
  timeout: { seconds: 1200 },
  title: 'Initial server',
  purpose:
    'Create the cluster on the initial server, or let the server join the cluster if it exists already.',
  undo: 'Uninstalls the distribution from the initial server. If no other server has joined, the cluster is gone.',
  nodeStatus: { during: 'installing', after: 'active' },
  installStage: 'joining-servers',
  plan: (desired) =>
    oneByOne(
      'install-initial-server',
      [initialServerOf(desired)],
      (node) => `Install initial server ${node.hostname}`,
    ),
  gate: async (ctx, batch, tools) =>
    (await tools.liveCluster(ctx)).isReachable
      ? serversAreVoting(ctx, batch, tools)
      : { state: 'met', evidence: 'no cluster answers yet' },
  verify: nodeIsIn,
  preview: async (ctx, batch, tools) =>
    previewPlaybook(ctx, batch, tools, {
      token: tools.vault.open({ kind: 'cluster-token', id: tools.desired.cluster.id }) ?? TOKEN_TO_COME,
      ...(await initialServerUse(ctx, batch, tools)),
      needs: stageBundle.title,
    }),
  run: async (ctx, batch, tools) => {
    const use = await initialServerUse(ctx, batch, tools);
    if (use.playbook === 'install_initial_server')
      return runPlaybook(ctx, batch, tools, { ...use, token: use.token ?? clusterToken(tools) });
    await removeReplacedNodes(ctx, batch, tools);
    return runPlaybook(ctx, batch, tools, use);
  },
  before: async (ctx, step, tools) => ({
    ...(await installedBefore(ctx, step, tools)),
    clusterExisted: (await tools.liveCluster(ctx)).isReachable || wasInstalled(tools.desired),
  }),
  rollback: { ...initialServerTakeBack, installStage: 'none' },
};

/** With its name typed, the user has declared the earlier cluster gone. */
function wasInstalled({ cluster, mayCreateCluster }: Desired): boolean {
  return cluster.installStage !== 'none' && mayCreateCluster !== true;
}

/** Joins servers strictly one at a time; the next starts when the last is Ready and a voter. */
export const joinServers: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'join-servers',
  timeout: { seconds: 60, secondsPerStep: 1200 },
  title: 'Joining servers',
  purpose: 'Add the other servers, one at a time, each Ready and voting before the next.',
  undo: 'Removes the servers again, last first, their etcd members before their data.',
  nodeStatus: { during: 'installing', after: 'active' },
  installStage: 'agents',
  plan: (desired) =>
    oneByOne('join-servers', joiningServersOf(desired), (node) => `Join server ${node.hostname}`),
  gate: serversAreVoting,
  verify: nodeIsIn,
  preview: async (ctx, batch, tools) =>
    previewPlaybook(ctx, batch, tools, {
      playbook: 'install_joining_servers',
      ...(await joinAccess(ctx, batch, tools)),
      needs: stageBundle.title,
    }),
  run: async (ctx, batch, tools) => {
    await removeReplacedNodes(ctx, batch, tools);
    return runPlaybook(ctx, batch, tools, {
      playbook: 'install_joining_servers',
      ...(await joinAccess(ctx, batch, tools)),
    });
  },
  before: installedBefore,
  rollback: { ...joiningServersTakeBack, installStage: 'joining-servers' },
};

/** One agent goes first and proves the path for the others. */
export const joinFirstAgent: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'join-first-agent',
  timeout: { seconds: 900 },
  title: 'First agent',
  purpose: 'Let one agent prove the path before the others follow.',
  undo: 'Takes the agent out of the cluster and uninstalls it.',
  nodeStatus: { during: 'installing', after: 'active' },
  plan: (desired) =>
    oneByOne(
      'join-first-agent',
      selectedAgentsOf(desired).slice(0, 1),
      (node) => `Join agent ${node.hostname}`,
    ),
  gate: serversAreVoting,
  verify: nodeIsIn,
  preview: async (ctx, batch, tools) =>
    previewPlaybook(ctx, batch, tools, {
      playbook: 'install_agents',
      ...(await joinAccess(ctx, batch, tools)),
      needs: stageBundle.title,
    }),
  run: async (ctx, batch, tools) => {
    await removeReplacedNodes(ctx, batch, tools);
    return runPlaybook(ctx, batch, tools, {
      playbook: 'install_agents',
      ...(await joinAccess(ctx, batch, tools)),
    });
  },
  before: installedBefore,
  rollback: { ...agentsTakeBack, installStage: 'agents' },
};

/** The other agents, in batches: the supervisor serves ten joins at a time and lets the rest try again. */
export const joinAgents: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'join-agents',
  timeout: { seconds: 600, secondsPerStep: 120 },
  title: 'Other agents',
  purpose: 'Add the remaining agents in batches.',
  undo: 'Takes the agents out of the cluster and uninstalls them.',
  nodeStatus: { during: 'installing', after: 'active' },
  plan: (desired) =>
    inBatches('join-agents', selectedAgentsOf(desired).slice(1), {
      size: desired.cluster.agentBatchSize,
      title: (node) => `Join agent ${node.hostname}`,
    }),
  gate: serversAreVoting,
  verify: nodeIsIn,
  preview: async (ctx, batch, tools) =>
    previewPlaybook(ctx, batch, tools, {
      playbook: 'install_agents',
      ...(await joinAccess(ctx, batch, tools)),
      needs: stageBundle.title,
    }),
  run: async (ctx, batch, tools) => {
    await removeReplacedNodes(ctx, batch, tools);
    return runPlaybook(ctx, batch, tools, {
      playbook: 'install_agents',
      ...(await joinAccess(ctx, batch, tools)),
    });
  },
  before: installedBefore,
  rollback: { ...agentsTakeBack, installStage: 'agents' },
};
