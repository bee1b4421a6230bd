import { isAbsolute } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type {
  ConfirmedImport,
  SiteChange,
  SiteFileText,
  SitePreview,
} from '../../../shared/contract/sites.ts';
import type { AuthMethod, SecretSource } from '../../../shared/model/credential.ts';
import { MusterError, toWireError, type WireError } from '../../../shared/model/error.ts';
import type { SiteId } from '../../../shared/model/ids.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { siteChanges } from '../../../shared/rules/site/site-changes.ts';
import { changeLines, type TrustChange } from '../../../shared/rules/site/site-trust.ts';
import { isHomePath } from '../../../shared/rules/text/laptop-paths.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import type { AppDeps } from '../deps.ts';
import { siteDirectory } from './site-paths.ts';
import { trustRequest } from './site-trust.ts';
import { importSite, trustInFile } from './sites.ts';

type ImportDeps = Pick<AppDeps, 'siteFile' | 'stores' | 'journal' | 'clock'>;

/** Reports what importing a site file would change. Changes nothing. An invalid file is a result, not an error. */
export function previewSite(deps: ImportDeps, file: SiteFileText): SitePreview {
  const reading = deps.siteFile.parse(file);
  if (!reading.ok) return { read: false, problems: [...reading.problems] };
  const { description } = reading;
  const known = deps.stores.sites.byName(description.site.name);
  const { changes, refused } = changesOf(deps, description, known?.id ?? null);
  const trust = trustRequest(deps, description, file.directory).changes;
  return {
    read: true,
    siteName: description.site.name,
    isNew: known === null,
    hosts: description.nodes.length,
    clusters: description.clusters.map(({ name }) => name),
    changes: [...changes, ...trust.map(trustChange)],
    notes: [...reading.notes],
    relativePaths: [...relativePathsIn(description)],
    directory: known === null ? null : siteDirectory(deps, known.id),
    refused,
    revision: known === null ? 0 : deps.stores.sites.revision(known.id),
  };
}

/**
 * Imports a site file as its preview showed it.
 * @throws MusterError `site-file` for an invalid file; `run-locked` during a run; `bad-input` for a stale preview, or for relative
 * paths when the file's directory is unknown.
 */
export function importPreviewedSite(deps: ImportDeps, file: ConfirmedImport): SiteId {
  const preview = previewSite(deps, file);
  if (preview.read) {
    if (preview.refused !== null)
      throw new MusterError(preview.refused.code, preview.refused.message, preview.refused);
    requireShown(preview, file);
    requireDirectory(preview.relativePaths, file);
  }
  // The preview listed everything that is newly trusted.
  const shown = preview.read ? [...trustInFile(deps, file).accept.values()] : [];
  return importSite(deps, file, shown).description.site.id;
}

type Shown = Pick<ConfirmedImport, 'revision' | 'changes'>;

/**
 * Compares the changes too, because they depend on node statuses and pinned host keys, which the revision does not cover. Trusted logins
 * and clusters are not compared: they depend only on the saved site, and their paths change when the user enters the file's directory.
 */
function requireShown(current: Shown, shown: Shown): void {
  const comparable = ({ changes }: Shown) =>
    changes.filter(({ kind, what }) => kind !== 'trusts' || (what !== 'credential' && what !== 'cluster'));
  if (current.revision === shown.revision && isDeepStrictEqual(comparable(current), comparable(shown)))
    return;
  throw new MusterError('bad-input', 'The saved site has changed since this preview was shown.', {
    fix: 'Review the changes, then import the file again.',
  });
}

function requireDirectory([first]: readonly string[], { fileName, directory }: SiteFileText): void {
  if (first === undefined || (directory !== null && isAbsolute(directory))) return;
  throw new MusterError(
    'bad-input',
    `${fileName} contains the relative path ${first}, but the file's directory is unknown.`,
    {
      fix: 'Enter the absolute path of the directory that contains the file.',
    },
  );
}

function changesOf(
  deps: ImportDeps,
  description: SiteDescription,
  known: SiteId | null,
): { readonly changes: readonly SiteChange[]; readonly refused: WireError | null } {
  const before = known === null ? null : deps.stores.descriptions.load(known);
  const busy = deps.stores.clusters
    .list()
    .filter(({ siteId }) => siteId === known)
    .find(({ id }) => deps.journal.runsOf(id).some(isBusy));
  if (busy !== undefined) {
    const message = `A run is in progress on ${busy.name}.`;
    return {
      changes: [],
      refused: toWireError(
        new MusterError('run-locked', message, { fix: 'Wait for it to finish, or cancel it.' }),
      ),
    };
  }
  try {
    const after = deps.stores.descriptions.preview(description);
    const nothing = { credentials: [], clusters: [], nodes: [] };
    return {
      changes: [
        ...siteChange(before, description),
        ...siteChanges(before ?? nothing, after, description).map(({ details, ...change }) => ({
          ...change,
          details: [...details],
        })),
      ],
      refused: null,
    };
  } catch (error) {
    if (error instanceof MusterError) return { changes: [], refused: toWireError(error) };
    throw error;
  }
}

function siteChange(before: SiteDescription | null, { site }: SiteDescription): SiteChange[] {
  if (before === null) return [{ kind: 'adds', what: 'site', name: site.name, details: [] }];
  const details = [
    ...(before.site.notes === site.notes ? [] : ['notes changed']),
    ...(before.site.loginKey === site.loginKey
      ? []
      : [`login key ${site.loginKey === false ? 'turned off' : 'allowed'}`]),
  ];
  return details.length === 0 ? [] : [{ kind: 'changes', what: 'site', name: site.name, details }];
}

const trusted = {
  hosts: 'host',
  'host-keys': 'host-key',
  logins: 'credential',
  clusters: 'cluster',
} as const;

function trustChange(change: TrustChange): SiteChange {
  return { kind: 'trusts', what: trusted[change.kind], name: change.name, details: [...changeLines(change)] };
}

function relativePathsIn({ credentials, clusters }: SiteDescription): readonly string[] {
  const paths = [
    ...credentials
      .flatMap(({ auth, sudoPassword }) => [...sourcesOf(auth), ...(sudoPassword ? [sudoPassword] : [])])
      .flatMap((source) => (source.from === 'file' ? [source.path] : [])),
    ...clusters.flatMap(({ bundlePath }) => bundlePath ?? []),
  ];
  return [...new Set(paths)].filter((path) => !isAbsolute(path) && !isHomePath(path));
}

function sourcesOf(auth: AuthMethod): readonly SecretSource[] {
  switch (auth.method) {
    case 'agent':
      return [];
    case 'key':
      return auth.passphrase === undefined ? [auth.key] : [auth.key, auth.passphrase];
    case 'password':
    case 'keyboard-interactive':
      return [auth.password];
  }
}
