import type { ClusterId, NodeId, RunId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Cleanup, Run } from '../../../shared/model/run.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { hasChangedKey, isUnreachable } from '../../../shared/rules/hosts/unreachable.ts';
import { withCommand } from '../../../shared/rules/runs/cleanup.ts';
import type { Cleanups } from '../../orchestrator/engine/node-statuses.ts';
import type { Desired } from '../../orchestrator/engine/phase.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { targetsOf } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { clusterById } from '../sites/sites.ts';

type StoreDeps = Pick<AppDeps, 'stores' | 'journal'>;

/** Leftovers on the hosts of a cluster that runs skipped as unreachable. */
export function cleanupsOfCluster({ stores, journal }: StoreDeps, clusterId: ClusterId): readonly Cleanup[] {
  const cluster = stores.clusters.byId(clusterId);
  return stores.cleanups.list().flatMap((saved) => {
    const node = stores.nodes.byId(saved.nodeId);
    if (node === null) return [];
    // The host may have become a spare host since.
    const isOwn =
      node.clusterId === null
        ? node.siteId === cluster?.siteId && saved.clusterName === cluster.name
        : node.clusterId === clusterId;
    if (!isOwn || isAddressReused(stores.nodes.ofSite(node.siteId), node, { clusterId, since: saved.since }))
      return [];
    return [withCommand(saved, { cluster, run: journal.run(saved.runId) })];
  });
}

/** Cleaning up at an address that another node has taken over would wipe that node. */
function isAddressReused(
  nodes: readonly Node[],
  node: Node,
  { clusterId, since }: { readonly clusterId: ClusterId; readonly since: string },
): boolean {
  return nodes
    .filter(({ id, internalIp }) => id !== node.id && internalIp === node.internalIp)
    .some(
      (other) =>
        (other.clusterId === clusterId && other.status !== 'removed') ||
        (other.jumpHostId === node.jumpHostId && (other.installationStartedAt ?? '') > since),
    );
}

/** Leftovers on the hosts that a rollback skipped as unreachable. */
export function cleanupsOfRollback(deps: StoreDeps, { id, clusterId }: Run): readonly Cleanup[] {
  return cleanupsOfCluster(deps, clusterId).filter(
    ({ runId, operation }) => runId === id && operation === 'rollback',
  );
}

/** Hosts that were unreachable when their nodes were removed. The next uninstall cleans them too. */
export function abandonedHosts(deps: StoreDeps, clusterId: ClusterId): readonly Cleanup[] {
  return cleanupsOfCluster(deps, clusterId).filter(({ nodeId, operation }) => {
    const status = deps.stores.nodes.byId(nodeId)?.status;
    return status === 'removed' || (status === 'pending' && operation !== 'rollback');
  });
}

/** The abandoned hosts that are reachable again. */
export async function nodesToClean(
  ctx: CallContext,
  deps: Pick<AppDeps, 'stores' | 'journal' | 'hosts'>,
  clusterId: ClusterId,
): Promise<readonly NodeId[]> {
  const ids = abandonedHosts(deps, clusterId)
    .map(({ nodeId }) => nodeId)
    .filter((id) => deps.stores.nodes.byId(id)?.status === 'removed');
  if (ids.length === 0) return [];
  const targets = targetsOf(deps, clusterById(deps, clusterId), ids);
  const reachable = await Promise.all(
    ids.map(async (id) => {
      const target = targets.get(id);
      if (target === undefined) return [];
      try {
        await deps.hosts.reader(ctx, target);
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (isUnreachable(error) || hasChangedKey(error, target.name)) return [];
        throw error;
      }
      return [id];
    }),
  );
  return reachable.flat();
}

/** Saves what a run leaves behind on the hosts that it skips. */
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

/** Deletes a rollback's cleanups for the hosts that it has now reached. */
export function removeDoneCleanups(
  { stores, journal }: Pick<AppDeps, 'journal' | 'stores'>,
  id: RunId,
): void {
  const steps = journal.steps(id);
  for (const { nodeId, runId, operation } of stores.cleanups.list()) {
    const isLeft = steps.some((step) => step.nodeId === nodeId && step.status === 'rollback-failed');
    if (runId === id && operation === 'rollback' && !isLeft) stores.cleanups.remove(nodeId);
  }
}
