import type { Cleanup } from '../../shared/model/cleanup.ts';
import type { ClusterId, NodeId, RunId } from '../../shared/model/ids.ts';
import type { Run } from '../../shared/model/run.ts';
import { withCommand } from '../../shared/rules/cleanup-text.ts';
import { traitsOf } from '../../shared/rules/distributions.ts';
import { hasOtherKey, isUnreachable } from '../../shared/rules/unreachable.ts';
import type { Cleanups } from '../orchestrator/engine/node-statuses.ts';
import type { Desired } from '../orchestrator/engine/phase.ts';
import type { CallContext } from '../platform/call-context.ts';
import { isoNow } from '../platform/clock.ts';
import type { AppDeps } from './deps.ts';
import { targetsOf } from './desired.ts';
import { clusterById } from './sites.ts';

type StoreDeps = Pick<AppDeps, 'stores' | 'journal'>;

/** What runs have left on hosts of a cluster that did not answer. */
export function cleanupsOfCluster({ stores, journal }: StoreDeps, clusterId: ClusterId): readonly Cleanup[] {
  const cluster = stores.clusters.byId(clusterId);
  return stores.cleanups.list().flatMap((saved) => {
    const node = stores.nodes.byId(saved.nodeId);
    return node?.clusterId === clusterId
      ? [withCommand(saved, { node, cluster, run: journal.run(saved.runId) })]
      : [];
  });
}

/** What a rollback has left on hosts that did not answer. */
export function cleanupsOfRollback(deps: StoreDeps, { id, clusterId }: Run): readonly Cleanup[] {
  return cleanupsOfCluster(deps, clusterId).filter(({ runId }) => runId === id);
}

/** Hosts whose nodes an earlier run removed without them: the next `muster down` cleans them as well. */
export function abandonedHosts(deps: StoreDeps, clusterId: ClusterId): readonly Cleanup[] {
  return cleanupsOfCluster(deps, clusterId).filter(
    ({ nodeId }) => deps.stores.nodes.byId(nodeId)?.status === 'removed',
  );
}

/** Those of them that answer again. */
export async function nodesToClean(
  ctx: CallContext,
  deps: Pick<AppDeps, 'stores' | 'journal' | 'hosts'>,
  clusterId: ClusterId,
): Promise<readonly NodeId[]> {
  const ids = abandonedHosts(deps, clusterId).map(({ nodeId }) => nodeId);
  if (ids.length === 0) return [];
  const targets = targetsOf(deps, clusterById(deps, clusterId), ids);
  const answering = await Promise.all(
    ids.map(async (id) => {
      const target = targets.get(id);
      if (target === undefined) return [];
      try {
        await deps.hosts.reader(ctx, target);
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (isUnreachable(error) || hasOtherKey(error, target.name)) return [];
        throw error;
      }
      return [id];
    }),
  );
  return answering.flat();
}

/** Saves what a run leaves on hosts that it continues without. */
export function cleanupsOf(
  { stores, clock }: Pick<AppDeps, 'stores' | 'clock'>,
  { run, rollsBack }: { readonly run: Pick<Run, 'id' | 'operation'>; readonly rollsBack: boolean },
  { cluster }: Desired,
): Cleanups {
  return {
    save: (nodeId) => {
      const node = stores.nodes.byId(nodeId);
      if (node === null) return;
      const { title } = traitsOf(cluster.distribution);
      stores.cleanups.save({
        nodeId,
        hostname: node.hostname,
        clusterName: cluster.name,
        runId: run.id,
        operation: rollsBack ? 'rollback' : run.operation,
        remains: rollsBack
          ? `the changes of run ${run.id}`
          : `${title} (${node.role ?? 'node'}) with its data in ${cluster.dataDir}`,
        since: isoNow(clock),
      });
    },
    remove: (nodeId) => stores.cleanups.remove(nodeId),
  };
}

/** Removes the cleanups of a rollback that has reached their hosts. */
export function removeDoneCleanups(
  { stores, journal }: Pick<AppDeps, 'journal' | 'stores'>,
  id: RunId,
): void {
  const steps = journal.steps(id);
  for (const { nodeId, runId } of stores.cleanups.list()) {
    const isLeft = steps.some((step) => step.nodeId === nodeId && step.status === 'rollback-failed');
    if (runId === id && !isLeft) stores.cleanups.remove(nodeId);
  }
}
