import { MusterError } from '../../../../shared/model/error.ts';
import { commandStep } from '../../../../shared/model/fix.ts';
import { onboard as declaration } from '../../../../shared/operations/onboard.ts';
import { factsScopeOf } from '../../../../shared/rules/cluster/host-needs.ts';
import { asWatched, isNewJoin, selectNodes } from '../../../../shared/rules/onboard/plan-onboarding.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { Observation, Operation, ReadTools } from '../../engine/phase.ts';
import { compareWithActual, readActualState } from '../../phases/actual-state.ts';
import { connect, gatherFacts } from '../../phases/connect.ts';
import { lockCluster } from '../../phases/lock-cluster.ts';
import { report } from '../../phases/report.ts';
import { stageBundle } from '../../phases/stage-bundle.ts';
import { targetOf } from '../../phases/steps.ts';
import { beforeRollback } from '../converge/index.ts';
import { joinFirstAgent, joinServers } from '../converge/join-nodes.ts';
import { prepareHosts } from '../converge/prepare-hosts.ts';
import { saveSnapshot } from '../converge/save-snapshot.ts';
import { activateGitOps } from './activate-gitops.ts';
import { compareHealth, postValidate, saveHealth } from './health.ts';
import { canaryIsReady, joinAgentsAfterCanary, joinsOnce, nodesReady, onCanary } from './join.ts';
import { checkMonitoring, learnMonitoring } from './monitoring.ts';
import { checkNetwork, learnNetwork, recheckNetwork } from './network.ts';
import { checkRunningCluster, preValidate } from './pre-validate.ts';
import { type Learners, learnProfile } from './profile.ts';
import { learnGitOpsProfile } from './reconcile.ts';
import { checkSecurity, learnSecurity } from './security.ts';
import { postValidationScripts, preValidationScripts } from './site-scripts.ts';
import { checkStorage, learnStorage } from './storage.ts';
import { fixStorage } from './storage-prerequisites.ts';
import { takeOverWatched, watchJoin, withoutWatched } from './watch-join.ts';

const learners: Learners = {
  gitops: learnGitOpsProfile,
  storage: learnStorage,
  monitoring: learnMonitoring,
  security: learnSecurity,
  network: learnNetwork,
};

/** Joins new nodes to a running cluster, and checks that they work with its components. Members are never changed. */
export const onboard: Operation = {
  ...declaration,
  observe,
  beforeRollback,
  phases: [
    // 1. Pre-validation
    withoutWatched(connect),
    withoutWatched(gatherFacts),
    preValidate,
    lockCluster,
    preValidationScripts,
    saveHealth,
    saveSnapshot,
    // 2. GitOps activation
    activateGitOps,
    // 3. Join
    stageBundle,
    prepareHosts,
    fixStorage,
    joinsOnce(joinFirstAgent),
    onCanary({ ...checkNetwork, gate: canaryIsReady }),
    onCanary(checkStorage),
    onCanary(checkMonitoring),
    joinsOnce(joinServers),
    joinsOnce(joinAgentsAfterCanary),
    watchJoin,
    takeOverWatched,
    nodesReady,
    // 5. Network comes first: Longhorn needs it, so a network fault would look like a storage fault.
    checkNetwork,
    // 4. Storage
    checkStorage,
    // 6. Monitoring
    checkMonitoring,
    // 7. Security
    checkSecurity,
    // 8. Post-validation
    postValidate,
    postValidationScripts,
    // 9. Health
    recheckNetwork,
    compareHealth,
    report,
  ],
};

/** The run is limited to the new nodes, so the engine refuses every step that would change another host. */
async function observe(ctx: CallContext, tools: ReadTools): Promise<Observation> {
  const { desired, hosts } = tools;
  const { cluster } = desired;
  if (cluster.installStage !== 'completed')
    throw new MusterError('bad-input', `Cluster ${cluster.name} is not installed, so no node can join it.`, {
      fix: [commandStep('To install it', 'up', 'site.yaml')],
    });
  if (desired.watchJoin === true && desired.fix === true)
    throw new MusterError('bad-input', 'Muster cannot fix hosts that other tooling joins.', {
      fix: 'Turn off "Fix missing prerequisites" (`--fix`) or "Other tooling joins the nodes" (`--watch-join`).',
    });
  ctx.progress({ text: `Comparing ${cluster.name} with its hosts` });
  const actual = await readActualState(ctx, tools, (node) =>
    hosts.facts(ctx, targetOf(desired, node), factsScopeOf(cluster, node)),
  );
  if (actual.apiProblem !== null)
    throw new MusterError('cluster-api', `The API of ${cluster.name} is unreachable: ${actual.apiProblem}`, {
      fix: 'Start a majority of the servers. Nothing was changed.',
    });
  const input = { cluster, nodes: desired.nodes, actual, limit: desired.limit };
  const limit = selectNodes(input, desired.watchJoin);
  const learnedProfile = await learnProfile(ctx, tools, learners);
  const limited = { ...tools, desired: { ...desired, limit, learnedProfile } };
  const { changes, findings } = await compareWithActual(ctx, actual, limited);
  return {
    actual,
    limit,
    changes: changes
      .filter((change) => isNewJoin(change, input))
      .map((change) => (desired.watchJoin === true ? asWatched(change, input) : change)),
    findings: [...findings, ...(await checkRunningCluster(ctx, actual, limited))],
    learnedProfile,
  };
}
