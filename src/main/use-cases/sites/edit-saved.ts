import type { ClusterEdit } from '../../../shared/contract/hosts.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { ClusterId, NodeId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { isOccupied, isSpare } from '../../../shared/rules/cluster/lifecycle.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { descriptionOf, requireRevision, saveSite } from './edit-site.ts';
import { absolutePath } from './site-paths.ts';
import { clusterById } from './sites.ts';

type EditDeps = Pick<AppDeps, 'stores' | 'journal' | 'siteFile' | 'clock'>;

/**
 * Saves a new version or bundle for a cluster. No host is contacted.
 * @throws MusterError `not-found`; `run-locked` during a run; `bad-input` for a stale revision, a new version of an installed
 * cluster, or an invalid site.
 */
export function editCluster(deps: EditDeps, { clusterId, revision, version, bundle }: ClusterEdit): void {
  const cluster = requireIdleCluster(deps, clusterId);
  requireRevision(deps, cluster.siteId, revision);
  if (version !== cluster.version && cluster.installStage !== 'none') {
    throw new MusterError(
      'bad-input',
      `${cluster.name} is installed with version ${cluster.version}. Changing the version would be an upgrade.`,
      {
        fix: 'Keep the version, or uninstall the cluster first.',
      },
    );
  }
  const bundlePath =
    bundle === null || bundle === cluster.bundlePath ? bundle : absolutePath(bundle, 'the bundle');
  const before = descriptionOf(deps, cluster.siteId);
  saveSite(deps, {
    ...before,
    clusters: before.clusters.map((one) => (one.id === clusterId ? { ...one, version, bundlePath } : one)),
  });
  addAuditEntry(deps, { what: 'edit cluster', subject: cluster.name });
}

/**
 * Deletes a cluster that was never installed. Its hosts become spare hosts.
 * @throws MusterError `not-found`; `run-locked` during a run; `bad-input` if it has installed nodes or runs.
 */
export function removeCluster(deps: EditDeps, clusterId: ClusterId): void {
  const cluster = requireIdleCluster(deps, clusterId);
  const members = deps.stores.nodes.ofCluster(clusterId);
  const occupied = members.find(({ status }) => isOccupied(status));
  if (occupied !== undefined) {
    throw new MusterError(
      'bad-input',
      `${cluster.name} is installed or partly installed on ${occupied.hostname}.`,
      {
        fix: 'Uninstall the cluster first.',
      },
    );
  }
  if (deps.journal.headers({ clusterId, limit: 1 }).length > 0) {
    throw new MusterError(
      'bad-input',
      `${cluster.name} cannot be removed, because its run history is saved with it.`,
      {
        fix: 'Keep the cluster. A cluster without hosts does no harm.',
      },
    );
  }
  const before = descriptionOf(deps, cluster.siteId);
  saveSite(deps, {
    ...before,
    clusters: before.clusters.filter(({ id }) => id !== clusterId),
    nodes: before.nodes.map((node) =>
      node.clusterId === clusterId
        ? {
            ...node,
            clusterId: null,
            role: null,
            isInitial: false,
            // A host without its own login keeps the cluster's login.
            credentialId: node.credentialId ?? cluster.credentialId,
          }
        : node,
    ),
  });
  addAuditEntry(deps, { what: 'remove cluster', subject: cluster.name });
}

/**
 * Deletes spare hosts: all of them or none. No host is contacted.
 * @throws MusterError `not-found`; `bad-input` for hosts of several sites, a host with a role, or a jump host that a remaining host
 * or a removed node uses.
 */
export function removeHosts(deps: EditDeps, nodeIds: readonly NodeId[]): void {
  const removedIds = new Set(nodeIds);
  const hosts = [...removedIds].map((id) => {
    const node = deps.stores.nodes.byId(id);
    if (node !== null) return node;
    throw new MusterError('not-found', 'One of these hosts is no longer in the site.', {
      fix: 'Select the hosts again.',
    });
  });
  const [first] = hosts;
  if (first === undefined) return;
  if (hosts.some(({ siteId }) => siteId !== first.siteId)) {
    throw new MusterError('bad-input', 'These hosts belong to different sites.', {
      fix: 'Remove the hosts of one site at a time.',
    });
  }
  const busy = hosts.find((host) => !isSpare(host) || isOccupied(host.status));
  if (busy !== undefined) {
    throw new MusterError('bad-input', `${busy.hostname} has a role in a cluster.`, {
      fix: isOccupied(busy.status)
        ? 'Move it to the spare hosts, and run the plan to uninstall it first.'
        : 'Remove it from the cluster and save the topology first.',
    });
  }
  // Removed nodes are not in the description, but their rows still refer to their jump hosts.
  const behind = deps.stores.nodes
    .ofSite(first.siteId)
    .find(({ id, jumpHostId }) => !removedIds.has(id) && jumpHostId !== null && removedIds.has(jumpHostId));
  if (behind !== undefined) {
    const jump = hosts.find(({ id }) => id === behind.jumpHostId);
    throw new MusterError(
      'bad-input',
      `${jump?.hostname ?? 'One of these hosts'} is the jump host of ${behind.hostname}.`,
      {
        fix:
          behind.status === 'removed'
            ? `Keep the jump host. ${behind.hostname} was removed from its cluster, but its saved route still uses it.`
            : 'First remove the hosts that use this jump host.',
      },
    );
  }
  const before = descriptionOf(deps, first.siteId);
  saveSite(deps, { ...before, nodes: before.nodes.filter(({ id }) => !removedIds.has(id)) });
  addAuditEntry(deps, {
    what: hosts.length === 1 ? 'remove host' : `remove ${hosts.length} hosts`,
    subject: namesOf(hosts),
    names: hosts.map(({ hostname }) => hostname),
  });
}

/** An audit entry lists this many names and counts the rest. */
const MAX_NAMES = 20;

function namesOf(hosts: readonly Node[]): string {
  const names = hosts.slice(0, MAX_NAMES).map(({ hostname }) => hostname);
  const left = hosts.length - names.length;
  return `${names.join(', ')}${left === 0 ? '' : ` and ${left} more`}`;
}

/** @throws MusterError `run-locked` during a run. */
export function requireIdleCluster(deps: EditDeps, clusterId: ClusterId): Cluster {
  const cluster = clusterById(deps, clusterId);
  if (!deps.journal.headers({ clusterId }).some(isBusy)) return cluster;
  throw new MusterError('run-locked', `A run is in progress on ${cluster.name}.`, {
    fix: 'Wait for it to finish.',
  });
}
