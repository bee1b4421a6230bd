import { join } from 'node:path';
import type { SiteFileText } from '../../../shared/contract/sites.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import type { ClusterId, SiteId } from '../../../shared/model/ids.ts';
import type { Site } from '../../../shared/model/site.ts';
import { isBootstrapped, isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import type { SiteFileProblem } from '../../ports/site-file.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { markSiteSaved, rememberSiteFile } from './site-file-state.ts';
import { rememberSiteDirectory } from './site-paths.ts';
import { auditAccepted, requireAccepted, type TrustRequest, trustRequest } from './site-trust.ts';

export interface ImportedSite {
  readonly description: SiteDescription;
  /** Warnings about valid entries that should be written differently. */
  readonly notes: readonly SiteFileProblem[];
}

/**
 * The parts of a site file that must be accepted. Saves nothing.
 * @throws MusterError `site-file`, like {@link importSite}.
 */
export function trustInFile(deps: Pick<AppDeps, 'siteFile' | 'stores'>, file: SiteFileText): TrustRequest {
  return trustRequest(deps, descriptionIn(deps, file).description, file.directory);
}

/**
 * Saves a site file in the database. Nothing is saved unless the whole file is valid and all its trusted entries are accepted.
 * @param accepted values from {@link TrustRequest.accept}.
 * @throws MusterError `site-file` with the position and fix of every problem; `bad-input` for entries that are not accepted.
 */
export function importSite(
  deps: Pick<AppDeps, 'siteFile' | 'stores' | 'clock'>,
  file: SiteFileText,
  accepted: readonly string[],
): ImportedSite {
  const reading = descriptionIn(deps, file);
  const trust = trustRequest(deps, reading.description, file.directory);
  requireAccepted(file.fileName, trust, accepted);
  const description = deps.stores.descriptions.apply(reading.description);
  rememberFile(deps, description.site.id, file);
  auditAccepted(deps, trust);
  addAuditEntry(deps, { what: 'import site file', subject: description.site.name });
  return { description, notes: reading.notes };
}

/**
 * Names the installed nodes that would lose or change their role if the file were imported. Saves nothing.
 * @param clusterName null for all clusters of the file.
 * @throws MusterError `site-file`; `bad-input` for nodes of a cluster whose install has not created it yet.
 */
export function nodesLeavingFile(
  deps: Pick<AppDeps, 'siteFile' | 'stores'>,
  file: SiteFileText,
  clusterName: string | null,
): readonly string[] {
  const { stores } = deps;
  const { site, clusters, nodes } = descriptionIn(deps, file).description;
  const savedSite = stores.sites.byName(site.name);
  const roles = new Map(nodes.map(({ hostname, role }) => [hostname, role]));
  return stores.clusters
    .list()
    .filter(
      ({ siteId, name }) => siteId === savedSite?.id && clusters.some((cluster) => cluster.name === name),
    )
    .flatMap((cluster) => {
      const leaving = stores.nodes
        .ofCluster(cluster.id)
        .flatMap(({ hostname, role, status }) =>
          isOccupied(status) && roles.get(hostname) !== role ? [hostname] : [],
        );
      if (leaving.length === 0 || isBootstrapped(cluster))
        return (clusterName ?? cluster.name) === cluster.name ? leaving : [];
      throw new MusterError(
        'bad-input',
        `${file.fileName} changes the role of ${leaving.join(', ')}, but the install of ${cluster.name} has not finished. Nothing was changed.`,
        { fix: ['Restore the roles in the file.', { action: 'rollback', purpose: 'To start over' }] },
      );
    });
}

function descriptionIn({ siteFile }: Pick<AppDeps, 'siteFile'>, file: SiteFileText) {
  const reading = siteFile.parse(file);
  if (reading.ok) return reading;
  throw siteFileError(file.fileName, reading.problems);
}

/** A file without a known directory cannot be checked for edits later. */
function rememberFile(
  deps: Pick<AppDeps, 'stores' | 'clock'>,
  siteId: SiteId,
  { text, fileName, directory }: SiteFileText,
): void {
  if (directory === null) {
    markSiteSaved(deps, siteId);
    return;
  }
  rememberSiteDirectory(deps, siteId, directory);
  rememberSiteFile(deps, siteId, { path: join(directory, fileName), text });
}

/**
 * Renders the site as a file that `importSite` can read.
 * @throws MusterError `not-found`.
 */
export function exportSite(deps: Pick<AppDeps, 'siteFile' | 'stores'>, siteId: SiteId): string {
  return deps.siteFile.render(loadDescription(deps, siteId));
}

/**
 * Like {@link exportSite}, with only one cluster, its nodes, their jump hosts and their logins.
 * @throws MusterError `not-found`.
 */
export function exportCluster(deps: Pick<AppDeps, 'siteFile' | 'stores'>, { id, siteId }: Cluster): string {
  const description = loadDescription(deps, siteId);
  const kept = new Set(description.nodes.filter(({ clusterId }) => clusterId === id));
  // A set also visits the entries that are added meanwhile, which covers chains of jump hosts.
  for (const { jumpHostId } of kept)
    for (const jump of description.nodes.filter((node) => node.id === jumpHostId)) kept.add(jump);
  const nodes = [...kept];
  const clusters = description.clusters.filter((cluster) => cluster.id === id);
  const logins = new Set([...clusters, ...nodes].map(({ credentialId }) => credentialId));
  const credentials = description.credentials.filter((credential) => logins.has(credential.id));
  return deps.siteFile.render({ ...description, clusters, nodes, credentials });
}

function loadDescription({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId) {
  const description = stores.descriptions.load(siteId);
  if (description === null) throw new MusterError('not-found', `There is no site ${siteId} in the database.`);
  return description;
}

/** Formats a problem as `file:line:column: message fix`. */
export function problemLine(problem: SiteFileProblem): string {
  return `${problem.file}:${problem.line}:${problem.column}: ${problem.message} ${problem.fix}`;
}

function siteFileError(fileName: string, problems: readonly SiteFileProblem[]): MusterError {
  const [first] = problems;
  const count = problems.length === 1 ? '1 problem' : `${problems.length} problems`;
  const message = first === undefined ? `${fileName} cannot be read.` : `${fileName} has ${count}.`;
  return new MusterError('site-file', message, {
    detail: problems.map(problemLine).join('\n'),
    fix: 'Fix the lines above. Nothing was changed.',
  });
}

/**
 * Finds a cluster by `NAME` or `SITE/NAME`. A null name means the only cluster.
 * @throws MusterError `not-found` with the available names.
 */
export function clusterNamed(deps: Pick<AppDeps, 'stores'>, name: string | null): Cluster {
  const clusters = deps.stores.clusters.list();
  if (clusters.length > 0) return findNamed(deps, clusters, { kind: 'cluster', name });
  throw new MusterError('not-found', 'There is no cluster in the database yet.', {
    fix: [commandStep('To install a cluster from a site file', 'up', 'site.yaml')],
  });
}

/**
 * A null name means the only site.
 * @throws MusterError `not-found` with the available names.
 */
export function siteNamed(deps: Pick<AppDeps, 'stores'>, name: string | null): Site {
  const sites = deps.stores.sites.list().map((site) => ({ site, siteId: site.id, name: site.name }));
  if (sites.length > 0) return findNamed(deps, sites, { kind: 'site', name }).site;
  throw new MusterError('not-found', 'There is no site in the database yet.', {
    fix: [commandStep('To import a site file', 'plan', 'site.yaml')],
  });
}

/**
 * Finds an item by `NAME` or `SITE/NAME`. Names are unique only within a site. A null name matches every item.
 * @throws MusterError `not-found` unless exactly one matches.
 */
export function findNamed<T extends { readonly siteId: SiteId; readonly name: string }>(
  { stores }: Pick<AppDeps, 'stores'>,
  items: readonly T[],
  { kind, name }: { readonly kind: string; readonly name: string | null },
): T {
  const sites = new Map(stores.sites.list().map((site) => [site.id, site.name]));
  const fullName = (item: T) => `${sites.get(item.siteId)}/${item.name}`;
  const matching = items.filter((item) => name === null || name === item.name || name === fullName(item));
  const [only, second] = matching;
  if (only !== undefined && second === undefined) return only;
  const choices = (only === undefined ? items : matching).map((item) =>
    items.some((other) => other !== item && other.name === item.name) ? `"${fullName(item)}"` : item.name,
  );
  const ambiguous =
    name === null ? `There is more than one ${kind}.` : `More than one site has a ${kind} "${name}".`;
  throw new MusterError('not-found', only === undefined ? `There is no ${kind} "${name}".` : ambiguous, {
    fix: `Use one of: ${choices.join(', ')}.`,
  });
}

/** @throws MusterError `not-found`. */
export function clusterById(deps: Pick<AppDeps, 'stores'>, id: ClusterId): Cluster {
  const cluster = deps.stores.clusters.byId(id);
  if (cluster === null) throw new MusterError('not-found', `There is no cluster ${id} in the database.`);
  return cluster;
}
