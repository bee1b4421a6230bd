import { MusterError } from '../../../../shared/model/error.ts';
import { commandStep } from '../../../../shared/model/fix.ts';
import { isOccupied } from '../../../../shared/rules/cluster/lifecycle.ts';
import { onboardPhaseText } from '../../../../shared/words/onboard.ts';
import type { ChangingPhase, Desired, Phase, ReadOnlyPhase } from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { apiIsReady } from '../../phases/distribution-node.ts';
import { installedBefore } from '../../phases/roll-back-nodes.ts';
import { changedNodes, inOneBatch, type Named, nodeOf, nodeStepId } from '../../phases/steps.ts';
import { nodeReady } from '../../waits/node-conditions.ts';
import { joinAgents } from '../converge/join-nodes.ts';
import { checkedNodes } from './component-check.ts';

/** The Git commit may start other tooling that joins the host too. Muster must neither install over that nor count it as its own join. */
export function joinsOnce(phase: ChangingPhase): ChangingPhase {
  return {
    ...phase,
    verify: async (ctx, step, tools) => {
      const { hostname, status } = tools.nodeById(nodeOf(step).id);
      if (isOccupied(status) || (await installedBefore(ctx, step, tools)).installed !== true)
        return phase.verify(ctx, step, tools);
      throw new MusterError(
        'node-failed',
        `Other tooling has installed ${hostname} since this run started.`,
        {
          fix: [
            {
              action: 'rollback',
              target: tools.runId,
              purpose: 'To roll back this run, which keeps that install',
            },
            commandStep('To onboard a host that other tooling joins', 'onboard', 'site.yaml', '--watch-join'),
          ],
        },
      );
    },
  };
}

/** The first new agent, if other nodes join after it. */
function canaryOf(desired: Desired): Named | undefined {
  const hasOthers = changedNodes(desired, 'join-servers', 'join-agents').length > 1;
  return hasOthers ? changedNodes(desired, 'join-agents')[0] : undefined;
}

/** The pod network already runs, so the canary can be Ready before the others join. */
export const canaryIsReady: NonNullable<ChangingPhase['gate']> = async (ctx, batch, tools) => {
  const { desired } = tools;
  const canary = canaryOf(desired);
  if (canary === undefined || isSkipped(desired, canary.id)) return apiIsReady(ctx, batch, tools);
  return nodeReady(await tools.liveCluster(ctx), tools.nodeById(canary.id), desired.cluster);
};

export const joinAgentsAfterCanary: ChangingPhase = { ...joinAgents, gate: canaryIsReady };

/**
 * A check for the canary alone. A passed check is not repeated by a resume: the API may be down then, until a server that was
 * interrupted has joined.
 */
export function onCanary<P extends Phase>(phase: P): P {
  const id = phase.id.replace('check-', 'check-canary-');
  const overrides: Pick<Phase, 'id' | 'title' | 'purpose' | 'skippedWith' | 'plan' | 'verify'> = {
    id,
    ...onboardPhaseText.onCanary(phase.title),
    skippedWith: phase.id,
    plan: (desired) => {
      const canary = canaryOf(desired);
      const step = phase
        .plan(desired)
        .flat()
        .find(({ nodeId }) => nodeId === canary?.id);
      return canary === undefined || step === undefined ? [] : [[{ ...step, id: nodeStepId(id, canary) }]];
    },
    verify: async (ctx, step, tools) => {
      // A canary that was rolled back and installed again is checked again.
      const name = `${step.id}/${tools.nodeById(nodeOf(step).id).installationStartedAt}`;
      const evidence = tools.runData.read(name);
      if (evidence !== null) return { state: 'met', evidence };
      const result = await phase.verify(ctx, step, tools);
      if (result.state === 'met') tools.runData.save(name, result.evidence);
      return result;
    },
  };
  return { ...phase, ...overrides };
}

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
