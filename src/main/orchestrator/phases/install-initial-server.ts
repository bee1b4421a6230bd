import type { ChangingPhase, Desired } from '../engine/phase.ts';
import { clusterToken, nodeIsIn, runPlaybook, serversAreVoting } from './distribution-node.ts';
import { installedBefore } from './installed-before.ts';
import { initialServerUse, removeReplacedNodes } from './join-cluster.ts';
import { previewPlaybook, TOKEN_TO_COME } from './preview-playbook.ts';
import { stageBundle } from './stage-bundle.ts';
import { initialServerOf, oneByOne } from './steps.ts';
import { initialServerTakeBack } from './take-back-nodes.ts';

/**
 * Creates the cluster on the chosen server. Where the cluster exists already, as after this server got a new disk, the server joins it through
 * another one: a second cluster is never created.
 */
export const installInitialServer: ChangingPhase = {
  kind: 'change',
  touches: 'hosts',
  id: 'install-initial-server',
  title: 'Initial server',
  purpose:
    'Create the cluster on the initial server, or let the server join the cluster if it exists already.',
  undo: 'Uninstalls the distribution from the initial server. If no other server has joined, the cluster is gone.',
  nodeStatus: { during: 'installing', after: 'active' },
  reaches: 'joining-servers',
  plan: (desired) =>
    oneByOne(
      'install-initial-server',
      [initialServerOf(desired)],
      (node) => `Install initial server ${node.hostname}`,
    ),
  gate: async (ctx, batch, tools) =>
    (await tools.liveCluster(ctx)).answers
      ? serversAreVoting(ctx, batch, tools)
      : { state: 'holds', evidence: 'no cluster answers yet' },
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
    clusterExisted: (await tools.liveCluster(ctx)).answers || wasInstalled(tools.desired),
  }),
  rollback: { ...initialServerTakeBack, returnsTo: 'none' },
};

/** With its name typed, the user has declared the earlier cluster gone. */
function wasInstalled({ cluster, mayCreateCluster }: Desired): boolean {
  return cluster.installStage !== 'none' && mayCreateCluster !== true;
}
