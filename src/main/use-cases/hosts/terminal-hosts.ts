import { join } from 'node:path';
import { MusterError } from '../../../shared/model/error.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { isBusy } from '../../../shared/model/run.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import { targetSourcesOf } from '../clusters/desired.ts';
import type { AppDeps } from '../deps.ts';
import { runDirectory } from '../run-files/run-directory.ts';
import { hostTarget } from './host-targets.ts';

/**
 * The SSH target of any saved host: a node in any status, a jump host or a spare host.
 * @throws MusterError `not-found`; `bad-input` if the host has no login.
 */
export function targetOfNode(deps: Pick<AppDeps, 'stores'>, nodeId: NodeId): HostTarget {
  const node = deps.stores.nodes.byId(nodeId);
  if (node === null) {
    throw new MusterError('not-found', 'This host is no longer in the site.', {
      fix: 'Choose another host in the fleet.',
    });
  }
  return hostTarget(node, targetSourcesOf(deps, node.siteId));
}

/** Recordings go into the directory of the cluster's current run. Without a run in progress they go into `fallback`. */
export function recordingDirectoryOf(
  deps: Pick<AppDeps, 'stores' | 'journal' | 'runsDirectory'>,
  nodeId: NodeId,
  fallback: string,
): string {
  const clusterId = deps.stores.nodes.byId(nodeId)?.clusterId ?? null;
  const run = clusterId === null ? undefined : deps.journal.runsOf(clusterId).find(isBusy);
  return run === undefined ? fallback : join(runDirectory(deps, run.id), 'terminals');
}
