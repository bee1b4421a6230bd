import { healthNames } from '../../../../shared/model/cluster-health.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import type { Finding } from '../../../../shared/model/finding.ts';
import type { Node } from '../../../../shared/model/node.ts';
import type { ActualState } from '../../../../shared/rules/converge/actual-state.ts';
import { checkCluster } from '../../../../shared/rules/onboard/check-cluster.ts';
import { checkOtherChanges } from '../../../../shared/rules/onboard/plan-onboarding.ts';
import { onboardPhaseText } from '../../../../shared/words/onboard.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ReadOnlyPhase, ReadTools } from '../../engine/phase.ts';
import { HOST_UNREACHABLE, isSkipped } from '../../engine/run-state.ts';
import { readActualState } from '../../phases/actual-state.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { preflight, runPreflight } from '../../phases/preflight.ts';
import { readHealth } from './health.ts';
import { checkStoragePrerequisites } from './storage-prerequisites.ts';
import { isWatched } from './watch-join.ts';

/** The findings about the running cluster, for the plan and again for the run. */
export async function checkRunningCluster(
  ctx: CallContext,
  actual: ActualState,
  tools: ReadTools,
): Promise<readonly Finding[]> {
  const { desired } = tools;
  const input = { cluster: desired.cluster, nodes: desired.nodes, actual, limit: desired.limit };
  const skipped = desired.nodes.filter(({ id }) => isSkipped(desired, id)).map(({ hostname }) => hostname);
  const health = await readHealth(ctx, await connectApi(ctx, tools));
  const storage = await checkStoragePrerequisites(ctx, tools);
  return [...checkCluster(input, health, skipped), ...storage, ...checkOtherChanges(input)];
}

/** Preflight, and the health of the cluster. It keeps preflight's id, so one timeout applies to both. */
export const preValidate: ReadOnlyPhase = {
  ...preflight,
  ...onboardPhaseText.preValidate,
  verify: async (ctx, _step, allTools) => {
    // A watched host may not exist yet, or be half installed.
    const nodes = allTools.desired.nodes.filter((node) => !isWatched(allTools.desired, node));
    const tools = { ...allTools, desired: { ...allTools.desired, nodes } };
    const { desired } = tools;
    const factsOf = async ({ id }: Node) => {
      const { facts } = tools.nodeById(id);
      if (facts === null || isSkipped(desired, id))
        throw new MusterError('host-unreachable', HOST_UNREACHABLE);
      return facts;
    };
    const actual = desired.actual ?? (await readActualState(ctx, tools, factsOf));
    // A server that stopped while it joined may have cost the quorum, and resuming its join is what restores it.
    const isResumedWithoutApi = actual.apiProblem !== null && tools.runData.read(healthNames.before) !== null;
    const findings = isResumedWithoutApi ? [] : await checkRunningCluster(ctx, actual, tools);
    return runPreflight(ctx, { ...tools, desired: { ...desired, actual } }, findings);
  },
};
