import type { ChangingPhase } from '../engine/phase.ts';
import { nodeIsIn, runPlaybook, serversAreVoting } from './distribution-node.ts';
import { installedBefore } from './installed-before.ts';
import { joinAccess, removeReplacedNodes } from './join-cluster.ts';
import { previewPlaybook } from './preview-playbook.ts';
import { stageBundle } from './stage-bundle.ts';
import { joiningServersOf, oneByOne } from './steps.ts';
import { joiningServersTakeBack } from './take-back-nodes.ts';

/** Joins servers strictly one at a time; the next starts when the last is Ready and a voter. */
export const joinServers: ChangingPhase = {
  kind: 'change',
  touches: 'hosts',
  id: 'join-servers',
  title: 'Joining servers',
  purpose: 'Add the other servers, one at a time, each Ready and voting before the next.',
  undo: 'Removes the servers again, last first, their etcd members before their data.',
  nodeStatus: { during: 'installing', after: 'active' },
  reaches: 'agents',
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
  rollback: { ...joiningServersTakeBack, returnsTo: 'joining-servers' },
};
