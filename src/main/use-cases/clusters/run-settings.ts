import { isDeepStrictEqual } from 'node:util';
import type { ProfileEdit, SavedProfile, TimeoutEdits } from '../../../shared/contract/run-settings.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { changeLines, scriptLines } from '../../../shared/rules/site/site-trust.ts';
import { phaseIds } from '../../orchestrator/operations/index.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { requireIdleCluster } from '../sites/edit-saved.ts';
import { checkedSite, descriptionOf, requireRevision } from '../sites/edit-site.ts';
import { clusterById } from '../sites/sites.ts';
import { learnedProfileOf, saveLearnedProfile } from './learned-profile.ts';

type EditDeps = Pick<AppDeps, 'stores' | 'journal' | 'siteFile' | 'clock'>;

/** @throws MusterError `bad-input` for a phase that no operation has. */
export function withTimeouts(cluster: Cluster, edits: TimeoutEdits): Cluster {
  const unknown = Object.keys(edits).find((id) => edits[id] !== null && !phaseIds.has(id));
  if (unknown !== undefined)
    throw new MusterError('bad-input', `There is no phase "${unknown}".`, {
      fix: `Use one of: ${[...phaseIds].join(', ')}.`,
    });
  const timeouts = Object.entries({ ...cluster.timeouts, ...edits }).flatMap(([id, minutes]) =>
    minutes === null ? [] : [[id, minutes] as const],
  );
  return { ...cluster, timeouts: timeouts.length === 0 ? undefined : Object.fromEntries(timeouts) };
}

/** @throws MusterError `not-found`; `run-locked` during a run; `bad-input` for an unknown phase. */
export function editTimeouts(deps: EditDeps, clusterId: ClusterId, edits: TimeoutEdits): void {
  const cluster = requireIdleCluster(deps, clusterId);
  deps.stores.clusters.setRunSettings(withTimeouts(cluster, edits));
  addAuditEntry(deps, { what: 'edit timeouts', subject: cluster.name });
}

/** @throws MusterError `not-found`. */
export function savedProfile(deps: Pick<AppDeps, 'stores'>, clusterId: ClusterId): SavedProfile {
  const { siteId, onboarding = {} } = clusterById(deps, clusterId);
  const learned = learnedProfileOf(deps, clusterId)?.profile ?? null;
  return { learned, edited: onboarding, revision: deps.stores.sites.revision(siteId) };
}

/** @throws MusterError `not-found`; `run-locked` during a run; `bad-input` for a stale revision, or if a site file could not have these values. */
export function editProfile(deps: EditDeps, { clusterId, revision, edited, relearn }: ProfileEdit): void {
  const cluster = requireIdleCluster(deps, clusterId);
  requireRevision(deps, cluster.siteId, revision);
  const onboarding = Object.keys(edited).length === 0 ? undefined : edited;
  const site = descriptionOf(deps, cluster.siteId);
  const clusters = site.clusters.map((one) => (one.id === clusterId ? { ...one, onboarding } : one));
  checkedSite(deps, { ...site, clusters });
  deps.stores.clusters.setRunSettings({ ...cluster, onboarding });
  if (relearn) saveLearnedProfile(deps, clusterId, null);
  const what = `${relearn ? 'reset' : 'edit'} onboarding profile`;
  addAuditEntry(deps, {
    what,
    subject: cluster.name,
    detail: describeScriptEdit(cluster.onboarding, onboarding),
  });
}

/** Scripts run as root, so the audit trail has their text. Empty if they are unchanged. */
function describeScriptEdit(before: Cluster['onboarding'], after: Cluster['onboarding']): string {
  const [was, now] = [scriptLines(before), scriptLines(after)];
  if (isDeepStrictEqual(was, now)) return '';
  const details = now.length === 0 ? ['no scripts'] : now;
  return changeLines({ details, was: was.length === 0 ? null : was }).join('\n');
}
