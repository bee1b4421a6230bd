import { type Cluster, isReadOnly } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep, withCliHint } from '../../../shared/model/fix.ts';
import type { ClusterId, NodeId } from '../../../shared/model/ids.ts';
import { needsAttention } from '../../../shared/model/run.ts';
import { adoptText } from '../../../shared/words/adopt.ts';
import { takenOverAfter } from '../../orchestrator/operations/manage/index.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { requireIdleCluster } from '../sites/edit-saved.ts';
import { checkedSite, descriptionOf } from '../sites/edit-site.ts';
import { markSiteSaved } from '../sites/site-file-state.ts';
import { asSpareHosts } from './adopt.ts';

type ForgetDeps = Pick<AppDeps, 'stores' | 'journal' | 'siteFile' | 'clock' | 'vault'>;

/**
 * Removes a read-only cluster from the database, with its secrets. Its hosts become spare hosts, and are not contacted. If it has
 * runs, it stays without nodes, because they are saved with it.
 * @returns the names of the hosts that may still have Muster's files.
 * @throws MusterError `not-found`; `run-locked`; `bad-input` for a cluster that Muster manages; `run-mismatch` if there are such
 * hosts and `force` is not set, because the run that cleans them cannot continue afterwards.
 */
export function forgetCluster(deps: ForgetDeps, id: ClusterId, { force = false } = {}): readonly string[] {
  const cluster = requireIdleCluster(deps, id);
  const { name } = cluster;
  if (!isReadOnly(cluster)) {
    throw new MusterError(
      'bad-input',
      `Only a read-only cluster can be forgotten, and Muster manages ${name}.`,
      {
        fix: cluster.isManaged ? [commandStep('To make it read-only', 'unmanage', name)] : undefined,
      },
    );
  }
  const left = hostsWithFiles(deps, id);
  if (left.length > 0 && !force) throw leftoversError(deps, cluster, left);
  const site = descriptionOf(deps, cluster.siteId);
  const clusters = site.clusters.filter((each) => each.id !== id);
  deps.stores.descriptions.applyAdoption(
    checkedSite(deps, { ...site, clusters, nodes: asSpareHosts(site.nodes, cluster) }),
    name,
  );
  markSiteSaved(deps, cluster.siteId);
  deps.vault.forget({ kind: 'cluster-kubeconfig', id });
  for (const registry of Object.keys(cluster.registry.configs))
    deps.vault.forget({ kind: 'registry-password', id: `${id}/${registry}` });
  const detail = left.length === 0 ? '' : adoptText.leftovers(left);
  addAuditEntry(deps, { what: 'forget cluster', subject: name, detail });
  return left;
}

function hostsWithFiles({ journal, stores }: ForgetDeps, clusterId: ClusterId): readonly string[] {
  const ids = journal
    .headers({ clusterId })
    .reduceRight<ReadonlySet<NodeId | null>>(
      (found, { id }) => takenOverAfter(found, journal.steps(id)),
      new Set(),
    );
  return stores.nodes.ofCluster(clusterId).flatMap(({ id, hostname }) => (ids.has(id) ? [hostname] : []));
}

function leftoversError(
  { journal }: ForgetDeps,
  { id, name }: Cluster,
  hosts: readonly string[],
): MusterError {
  const run = journal.currentRun(id);
  const isOpen = run !== null && (needsAttention(run.status) || run.status === 'cancelled');
  const canRollBack = run?.plan.phases.some(({ reversal }) => reversal === 'reversible') === true;
  const purpose = 'To restore the hosts first';
  return new MusterError('run-mismatch', `${adoptText.leftovers(hosts)} Cluster ${name} was not forgotten.`, {
    fix: [
      ...(isOpen
        ? [{ action: canRollBack ? 'rollback' : 'resume', target: name, purpose } as const]
        : [commandStep(purpose, 'manage', name), commandStep('After that', 'unmanage', name)]),
      withCliHint('To leave the files there, forget the cluster anyway', '`--force`'),
    ],
  });
}
