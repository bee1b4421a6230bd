import type { Stores } from '../../src/main/ports/stores.ts';
import type { Cluster } from '../../src/shared/model/cluster.ts';

/** Saves the only cluster and all its nodes as installed. */
export function markInstalled(stores: Stores): Cluster {
  const [cluster] = stores.clusters.list();
  if (cluster === undefined) throw new Error('no cluster is saved');
  for (const { id } of stores.nodes.ofCluster(cluster.id)) {
    stores.nodes.setStatus(id, { status: 'installing', startedAt: '2026-03-01T09:00:00.000Z' });
    stores.nodes.setStatus(id, { status: 'active' });
  }
  stores.clusters.setInstallStage(cluster.id, 'completed');
  return { ...cluster, installStage: 'completed' };
}
