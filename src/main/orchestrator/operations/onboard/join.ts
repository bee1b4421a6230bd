import { onboardPhaseText } from '../../../../shared/words/onboard.ts';
import type { ChangingPhase, ReadOnlyPhase } from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { apiIsReady } from '../../phases/distribution-node.ts';
import { changedNodes, inOneBatch, nodeOf } from '../../phases/steps.ts';
import { nodeReady } from '../../waits/node-conditions.ts';
import { joinAgents } from '../converge/join-nodes.ts';
import { checkedNodes } from './component-check.ts';

/** The pod network already runs, so the canary can be Ready before the others join. */
export const joinAgentsAfterCanary: ChangingPhase = {
  ...joinAgents,
  gate: async (ctx, batch, tools) => {
    const { desired } = tools;
    const [canary] = changedNodes(desired, 'join-agents');
    if (canary === undefined || isSkipped(desired, canary.id)) return apiIsReady(ctx, batch, tools);
    return nodeReady(await tools.liveCluster(ctx), tools.nodeById(canary.id), desired.cluster);
  },
};

export const nodesReady: ReadOnlyPhase = {
  kind: 'observe',
  ...onboardPhaseText.nodesReady,
  id: 'wait-for-ready',
  timeout: { seconds: 600 },
  plan: (desired) =>
    inOneBatch('wait-for-ready', checkedNodes(desired), (node) => `Wait for ${node.hostname}`),
  verify: async (ctx, step, tools) =>
    nodeReady(await tools.liveCluster(ctx), nodeOf(step), tools.desired.cluster),
};
