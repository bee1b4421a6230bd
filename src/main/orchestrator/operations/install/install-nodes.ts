import type { Node } from '../../../../shared/model/node.ts';
import { isSelected } from '../../engine/limit.ts';
import type { ChangingPhase, Desired, LiveCluster, ReadOnlyPhase } from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { clusterToken, nodeJoined, runPlaybook, serversAreVoting } from '../../phases/distribution-node.ts';
import { initialServerPlaybook, joinAccess, removeReplacedNodes } from '../../phases/join-cluster.ts';
import { previewPlaybook, TOKEN_PLACEHOLDER } from '../../phases/preview-playbook.ts';
import {
  agentsRollback,
  initialServerRollback,
  installedBefore,
  joiningServersRollback,
} from '../../phases/roll-back-nodes.ts';
import { stageBundle } from '../../phases/stage-bundle.ts';
import {
  clusterStep,
  inBatches,
  initialServerOf,
  joiningServersOf,
  oneByOne,
  selectedAgentsOf,
} from '../../phases/steps.ts';
import { firstUnmet } from '../../waits/first-unmet.ts';
import { etcdVoter, findNode, nodeReady } from '../../waits/node-conditions.ts';

/**
 * Creates the cluster. If the cluster already exists, for example after this server got a new disk, the server joins it instead. A
 * second cluster is never created.
 */
export const installInitialServer: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'install-initial-server',
  // RKE2 itself waits 15 minutes for its API server at the first start.
  timeout: { seconds: 1200 },
  title: 'Install initial server',
  purpose:
    'Create the cluster on the initial server, or join that server to the cluster if the cluster already exists.',
  undo: 'Uninstalls the initial server. If no other server has joined, this deletes the cluster.',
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
      : { state: 'met', evidence: 'no cluster is reachable yet' },
  verify: nodeJoined,
  preview: async (ctx, batch, tools) =>
    previewPlaybook(ctx, batch, tools, {
      token: tools.vault.open({ kind: 'cluster-token', id: tools.desired.cluster.id }) ?? TOKEN_PLACEHOLDER,
      ...(await initialServerPlaybook(ctx, batch, tools)),
      needs: stageBundle.title,
    }),
  run: async (ctx, batch, tools) => {
    const options = await initialServerPlaybook(ctx, batch, tools);
    if (options.playbook === 'install_initial_server')
      return runPlaybook(ctx, batch, tools, { ...options, token: options.token ?? clusterToken(tools) });
    await removeReplacedNodes(ctx, batch, tools);
    return runPlaybook(ctx, batch, tools, options);
  },
  before: async (ctx, step, tools) => ({
    ...(await installedBefore(ctx, step, tools)),
    clusterExisted: (await tools.liveCluster(ctx)).isReachable || wasInstalled(tools.desired),
  }),
  rollback: { ...initialServerRollback, installStage: 'none' },
};

/** By typing its name, the user has confirmed that the earlier cluster no longer exists. */
function wasInstalled({ cluster, mayCreateCluster }: Desired): boolean {
  return cluster.installStage !== 'none' && mayCreateCluster !== true;
}

export const joinServers: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'join-servers',
  timeout: { seconds: 60, secondsPerStep: 1200 },
  title: 'Join servers',
  purpose:
    'Join the other servers one at a time. Each must be Ready and an etcd voter before the next starts.',
  undo: 'Removes the servers in reverse order. Each leaves etcd before its data is deleted.',
  nodeStatus: { during: 'installing', after: 'active' },
  installStage: 'agents',
  plan: (desired) =>
    oneByOne('join-servers', joiningServersOf(desired), (node) => `Join server ${node.hostname}`),
  gate: serversAreVoting,
  verify: nodeJoined,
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
  rollback: { ...joiningServersRollback, installStage: 'joining-servers' },
};

export const joinFirstAgent: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'join-first-agent',
  timeout: { seconds: 900 },
  title: 'Join first agent',
  purpose: 'Join one agent as a canary before the others.',
  undo: 'Removes the agent from the cluster and uninstalls it.',
  nodeStatus: { during: 'installing', after: 'active' },
  plan: (desired) =>
    oneByOne(
      'join-first-agent',
      selectedAgentsOf(desired).slice(0, 1),
      (node) => `Join agent ${node.hostname}`,
    ),
  gate: serversAreVoting,
  verify: nodeJoined,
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
  rollback: { ...agentsRollback, installStage: 'agents' },
};

/** Agents join in batches, because the supervisor handles ten joins at a time and makes the rest retry. */
export const joinAgents: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  id: 'join-agents',
  timeout: { seconds: 600, secondsPerStep: 120 },
  title: 'Join other agents',
  purpose: 'Join the remaining agents in batches.',
  undo: 'Removes the agents from the cluster and uninstalls them.',
  nodeStatus: { during: 'installing', after: 'active' },
  plan: (desired) =>
    inBatches('join-agents', selectedAgentsOf(desired).slice(1), {
      size: desired.cluster.agentBatchSize,
      title: (node) => `Join agent ${node.hostname}`,
    }),
  gate: serversAreVoting,
  verify: nodeJoined,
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
  rollback: { ...agentsRollback, installStage: 'agents' },
};

/** Nodes that are not in the site file are reported, but do not fail the check. */
export const verifyCluster: ReadOnlyPhase = {
  kind: 'observe',
  id: 'verify-cluster',
  timeout: { seconds: 300, secondsPerStep: 2 },
  title: 'Verify cluster',
  purpose: 'Check that every node is Ready and every server is an etcd voter.',
  undo: 'Nothing was changed.',
  skipWarning:
    'If you skip this phase, the nodes are only checked one by one, and the install is not marked as complete.',
  installStage: 'completed',
  plan: (desired) => clusterStep('verify-cluster', `Verify ${desired.cluster.name}`),
  verify: async (ctx, _step, tools) => {
    const { nodes, cluster } = tools.desired;
    const live = await tools.liveCluster(ctx);
    // An agent outside the limit may be down, but the cluster needs every server that has joined.
    const hasJoined = (node: Node) =>
      node.status === 'active' || (live.isReachable && findNode(live.nodes, node) !== undefined);
    const reached = nodes
      .filter(({ id }) => !isSkipped(tools.desired, id))
      .filter((node) => isSelected(tools.desired, node) || (node.role === 'server' && hasJoined(node)));
    const servers = reached.filter(({ role }) => role === 'server');
    const result = await firstUnmet([
      ...reached.map((node) => () => nodeReady(live, node, cluster)),
      ...servers.map((server) => () => etcdVoter(live, server)),
    ]);
    if (result.state !== 'met') return result;
    const voters = servers.length === 1 ? '1 voter' : `${servers.length} voters`;
    const evidence = `${reached.length} nodes Ready, ${voters}, ${cluster.version}${describeExtraNodes(live, nodes)}`;
    return { state: 'met', evidence };
  },
};

function describeExtraNodes(live: LiveCluster, nodes: readonly Node[]): string {
  if (!live.isReachable) return '';
  const own = new Set(nodes.map(({ hostname }) => hostname));
  const others = live.nodes.map(({ name }) => name).filter((name) => !own.has(name));
  return others.length === 0 ? '' : `; nodes that are not in the site file: ${others.join(', ')}`;
}
