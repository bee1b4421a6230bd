import { install as declaration } from '../../../../shared/operations/install.ts';
import { factsScopeOf } from '../../../../shared/rules/cluster/host-needs.ts';
import { isBootstrapped } from '../../../../shared/rules/cluster/lifecycle.ts';
import type { Operation } from '../../engine/phase.ts';
import { compareWithActual, readActualState } from '../../phases/actual-state.ts';
import { connect, gatherFacts } from '../../phases/connect.ts';
import { fetchKubeconfig } from '../../phases/fetch-kubeconfig.ts';
import { deleteJoinTokens } from '../../phases/join-cluster.ts';
import { lockCluster } from '../../phases/lock-cluster.ts';
import { preflight } from '../../phases/preflight.ts';
import { report } from '../../phases/report.ts';
import { stageBundle } from '../../phases/stage-bundle.ts';
import { targetOf } from '../../phases/steps.ts';
import { requireNoLastReplica } from './drain.ts';
import {
  installInitialServer,
  joinAgents,
  joinFirstAgent,
  joinFormerServers,
  joinServers,
} from './join-nodes.ts';
import { prepareHosts } from './prepare-hosts.ts';
import { relabelFormerServers, relabelNodes } from './relabel-nodes.ts';
import { removeMembers } from './remove-members.ts';
import {
  removeAgents,
  removeDeadNodes,
  removeServers,
  removeToReinstall,
  uncordonInterruptedDrains,
} from './remove-nodes.ts';
import { backUpSettings, restartAgents, restartServers } from './restart-nodes.ts';
import { saveSnapshot, saveSnapshotBeforeRollback } from './save-snapshot.ts';
import { verifyCluster } from './verify-cluster.ts';

/** For every operation whose rollback removes nodes. */
export const beforeRollback: NonNullable<Operation['beforeRollback']> = async (ctx, nodes, tools) => {
  await requireNoLastReplica(ctx, tools);
  await saveSnapshotBeforeRollback(ctx, nodes, tools);
  await deleteJoinTokens(ctx, tools);
};

/** Brings a cluster to its desired state. Installing is the case where nothing exists yet. The order is that of `plan-changes.ts`. */
export const install: Operation = {
  ...declaration,
  observe: async (ctx, tools) => {
    const { desired, hosts } = tools;
    if (!isBootstrapped(desired.cluster)) return null;
    ctx.progress({ text: `Comparing ${desired.cluster.name} with its hosts` });
    const actual = await readActualState(ctx, tools, (node) =>
      hosts.facts(ctx, targetOf(desired, node), factsScopeOf(desired.cluster, node)),
    );
    return compareWithActual(ctx, actual, tools);
  },
  beforeRollback,
  afterFailure: uncordonInterruptedDrains,
  phases: [
    connect,
    gatherFacts,
    preflight,
    lockCluster,
    saveSnapshot,
    removeMembers,
    removeDeadNodes,
    removeToReinstall,
    backUpSettings,
    stageBundle,
    prepareHosts,
    installInitialServer,
    joinServers,
    joinFirstAgent,
    joinAgents,
    relabelNodes,
    restartServers,
    restartAgents,
    removeAgents,
    removeServers,
    joinFormerServers,
    relabelFormerServers,
    fetchKubeconfig,
    verifyCluster,
    report,
  ],
};
