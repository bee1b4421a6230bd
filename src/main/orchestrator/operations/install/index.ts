import { install as declaration } from '../../../../shared/operations/install.ts';
import type { Operation } from '../../engine/phase.ts';
import { connect, gatherFacts } from '../../phases/connect.ts';
import { fetchKubeconfig } from '../../phases/fetch-kubeconfig.ts';
import { lockCluster } from '../../phases/lock-cluster.ts';
import { preflight } from '../../phases/preflight.ts';
import { report } from '../../phases/report.ts';
import { stageBundle } from '../../phases/stage-bundle.ts';
import {
  installInitialServer,
  joinAgents,
  joinFirstAgent,
  joinServers,
  verifyCluster,
} from './install-nodes.ts';
import { prepareHosts } from './prepare-hosts.ts';

/** Turns bare hosts into a running cluster. On a complete cluster it changes nothing. */
export const install: Operation = {
  ...declaration,
  phases: [
    connect,
    gatherFacts,
    preflight,
    lockCluster,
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
