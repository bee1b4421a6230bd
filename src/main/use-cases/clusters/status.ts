import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Cleanup } from '../../../shared/model/run.ts';
import type { AppDeps } from '../deps.ts';
import { cleanupsOfCluster } from '../runs/cleanups.ts';
import { type RunSummary, runHistory } from '../runs/run-history.ts';

/** The saved state of one cluster. Registry settings and variables are omitted because they can contain secrets. */
export interface ClusterStatus {
  readonly cluster: Pick<Cluster, 'id' | 'name' | 'distribution' | 'version' | 'installStage'>;
  readonly nodes: readonly Pick<
    Node,
    'hostname' | 'role' | 'reassignment' | 'isInitial' | 'internalIp' | 'status' | 'installationError'
  >[];
  /** The newest run, even if its row is partly unreadable. */
  readonly run: RunSummary | null;
  /** Leftovers on hosts that were unreachable when their nodes were removed. */
  readonly cleanups: readonly Cleanup[];
}

/** Reads only the database; no host is contacted. */
export function fleetStatus({
  stores,
  journal,
  ownerState,
}: Pick<AppDeps, 'stores' | 'journal' | 'ownerState'>): readonly ClusterStatus[] {
  return stores.clusters.list().map(({ id, name, distribution, version, installStage }) => ({
    cluster: { id, name, distribution, version, installStage },
    nodes: stores.nodes
      .ofCluster(id)
      .map(({ hostname, role, reassignment, isInitial, internalIp, status, installationError }) => ({
        hostname,
        role,
        reassignment,
        isInitial,
        internalIp,
        status,
        installationError,
      })),
    run: runHistory({ stores, journal, ownerState }, id, 1)[0] ?? null,
    cleanups: cleanupsOfCluster({ stores, journal }, id),
  }));
}
