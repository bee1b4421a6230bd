import { uninstall as declaration } from '../../../../shared/operations/uninstall.ts';
import type { Operation } from '../../engine/phase.ts';
import { connect } from '../../phases/connect.ts';
import { gatherFacts } from '../../phases/gather-facts.ts';
import { lockRemainingCluster } from '../../phases/lock-cluster.ts';
import { report } from '../../phases/report.ts';
import { forgetCluster, uninstallAgents, uninstallServers } from './phases.ts';

/** Removes a cluster from its hosts: agents first, the initial server last. */
export const uninstall: Operation = {
  ...declaration,
  phases: [
    connect,
    gatherFacts,
    lockRemainingCluster,
    uninstallAgents,
    uninstallServers,
    forgetCluster,
    report,
  ],
};
