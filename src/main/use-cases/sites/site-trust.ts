import { createHash } from 'node:crypto';
import { MusterError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import {
  changeLines,
  entryText,
  hasContent,
  type TrustChange,
  type TrustedParts,
  type TrustKind,
  trustChanges,
  trustEntries,
  trustKinds,
} from '../../../shared/rules/site/site-trust.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { droppedNodes } from './site-file-state.ts';
import { pathsOfSite, pathsRelativeTo } from './site-paths.ts';

/** The parts of a site file that the user has not accepted yet. */
export interface TrustRequest {
  /** `the new site Mill` or `the existing site Mill`. */
  readonly siteText: string;
  readonly changes: readonly TrustChange[];
  /** The `--accept` value for each kind, such as `hosts=3f9a…`. */
  readonly accept: ReadonlyMap<TrustKind, string>;
}

/**
 * Compares a site file with the saved site, because nothing is saved before it is accepted. Removed hosts count as known until they
 * are deleted from the site, so that a cluster can be uninstalled and installed again without a question.
 * @param directory the file's directory; null if unknown.
 */
export function trustRequest(
  { stores }: Pick<AppDeps, 'stores'>,
  description: SiteDescription,
  directory: string | null,
): TrustRequest {
  const site = stores.sites.byName(description.site.name);
  const savedPath = site === null ? asWritten : pathsOfSite({ stores }, site.id);
  const changes = trustChanges(
    trustEntries(savedParts(stores, site?.id ?? null), savedPath),
    trustEntries(description, directory === null ? savedPath : pathsRelativeTo(directory)),
  );
  const isChanged = (kind: TrustKind) => changes.some((change) => change.kind === kind);
  return {
    siteText: `the ${site === null ? 'new' : 'existing'} site ${description.site.name}`,
    changes,
    accept: new Map([...acceptNames(description)].filter(([kind]) => isChanged(kind))),
  };
}

function savedParts(stores: AppDeps['stores'], site: SiteId | null): TrustedParts {
  // One address has one key, whichever site it belongs to.
  const hostKeys = stores.hostKeys.all();
  if (site === null) return { nodes: [], credentials: [], clusters: [], hostKeys };
  const dropped = droppedNodes({ stores }, site);
  return {
    nodes: stores.nodes.ofSite(site).filter(({ id }) => !dropped.has(id)),
    credentials: stores.credentials.ofSite(site),
    clusters: stores.clusters.list().filter(({ siteId }) => siteId === site),
    hostKeys,
  };
}

/**
 * One digest for each kind of entry in a file. `--accept` in a script then accepts what was checked when the script was written,
 * and not later edits. It has 80 bits, because the sender of a file could search for another file with the same digest. It includes
 * the site's name, which decides whose stored secrets are used.
 */
export function acceptNames(description: SiteDescription): ReadonlyMap<TrustKind, string> {
  const entries = trustEntries(description, asWritten);
  const kinds = trustKinds.filter((kind) => entries.some((entry) => entry.kind === kind));
  return new Map(
    kinds.map((kind) => {
      const texts = entries.filter((entry) => entry.kind === kind).map(entryText);
      const digest = createHash('sha256')
        .update(JSON.stringify([description.site.name, ...texts.toSorted()]))
        .digest('hex');
      return [kind, `${kind}=${digest.slice(0, 20)}`];
    }),
  );
}

const asWritten = (path: string) => path;

/** `host s1: 10.0.0.11:22, login field (before: 10.0.0.12:22, login field)`. A change with scripts or files takes several lines. */
export function trustLines(change: TrustChange): readonly [string, ...string[]] {
  const title = `${nouns[change.kind]} ${change.name}:`;
  const lines = changeLines(change);
  if (hasContent(change)) return [title, ...lines.map((line) => `  ${line}`)];
  const [now, before] = lines;
  return [`${title} ${now}${before === undefined ? '' : ` (${before})`}`];
}

const nouns: Readonly<Record<TrustKind, string>> = {
  hosts: 'host',
  'host-keys': 'host key of',
  logins: 'login',
  clusters: 'cluster',
};

/** @throws MusterError `bad-input` that lists what was not accepted and names the options that accept it. */
export function requireAccepted(
  fileName: string,
  { siteText, changes, accept }: TrustRequest,
  accepted: readonly string[],
): void {
  const missing = [...accept].filter(([, name]) => !accepted.includes(name));
  if (missing.length === 0) return;
  const open = changes.filter(({ kind }) => missing.some(([other]) => kind === other));
  const kinds = missing.map(([kind]) => kind.replace('-', ' '));
  const listed = new Intl.ListFormat('en', { type: 'conjunction' }).format(kinds);
  throw new MusterError('bad-input', `${fileName} has new or changed ${listed} that you have not accepted.`, {
    detail: open.flatMap(trustLines).join('\n'),
    fix: `Check the lines above: they apply to ${siteText}. To accept them, add: ${missing.map(([, name]) => `--accept ${name}`).join(' ')}`,
  });
}

export function auditAccepted(deps: Pick<AppDeps, 'stores' | 'clock'>, { changes }: TrustRequest): void {
  for (const change of changes) {
    const [summary] = trustLines(change);
    const detail = hasContent(change) ? changeLines(change).join('\n') : '';
    addAuditEntry(deps, { what: `accept from site file: ${summary}`, subject: change.name, detail });
  }
}
