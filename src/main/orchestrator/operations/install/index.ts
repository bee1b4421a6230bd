import { install as declaration } from '../../../../shared/operations/install.ts';
import type { Operation } from '../../engine/phase.ts';
import { connect } from '../../phases/connect.ts';
import { fetchKubeconfig } from '../../phases/fetch-kubeconfig.ts';
import { gatherFacts } from '../../phases/gather-facts.ts';
import { holdCluster } from '../../phases/lock-cluster.ts';
import { preflight } from '../../phases/preflight.ts';
import { report } from '../../phases/report.ts';
import { stageBundle } from '../../phases/stage-bundle.ts';
import { installInitialServer, joinAgents, joinFirstAgent, joinServers } from './install-nodes.ts';
import { prepareHosts } from './prepare-hosts.ts';
import { verifyCluster } from './verify-cluster.ts';

/** Turns bare hosts into a running cluster. On a complete cluster it changes nothing. */
export const install: Operation = {
  ...declaration,
  phases: [
    connect,
    gatherFacts,
    preflight,
    holdCluster,
    stageBundle,
    prepareHosts,
    installInitialServer,
    joinServers,
    joinFirstAgent,
    joinAgents,
    fetchKubeconfig,
    verifyCluster,
    report,
  ],
};
