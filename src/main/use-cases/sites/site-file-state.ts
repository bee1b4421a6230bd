import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import type { SiteId } from '../../../shared/model/ids.ts';
import { decodeText } from '../../../shared/rules/text/decode.ts';
import { isoNow } from '../../platform/clock.ts';
import type { AppDeps } from '../deps.ts';

/** Settings keys. The path and checksum detect a site file that was edited but not imported. */
const keys = (siteId: SiteId) => ({
  path: `site-file/${siteId}/path`,
  sum: `site-file/${siteId}/sha256`,
  readAt: `site-file/${siteId}/read-at`,
  dropped: `site-file/${siteId}/dropped-nodes`,
});

const checksumOf = (text: string) => createHash('sha256').update(text).digest('hex');

export function rememberSiteFile(
  { stores, clock }: Pick<AppDeps, 'stores' | 'clock'>,
  siteId: SiteId,
  file: { readonly path: string; readonly text: string },
): void {
  const { path, sum } = keys(siteId);
  stores.settings.setText(path, file.path);
  stores.settings.setText(sum, checksumOf(file.text));
  markSiteSaved({ stores, clock }, siteId);
}

/** Saves when the site was last saved, so that a resume does not reinstall nodes that were rolled back before then. */
export function markSiteSaved({ stores, clock }: Pick<AppDeps, 'stores' | 'clock'>, siteId: SiteId): void {
  const { readAt, dropped } = keys(siteId);
  stores.settings.setText(readAt, isoNow(clock));
  // Saving a site makes every removed node that it still lists pending again.
  const unlisted = stores.nodes.ofSite(siteId).filter(({ status }) => status === 'removed');
  stores.settings.setText(dropped, unlisted.map(({ id }) => id).join(' '));
}

/** Ids of the removed nodes that the site did not list when it was last saved. */
export function droppedNodes({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId): ReadonlySet<string> {
  return new Set(stores.settings.text(keys(siteId).dropped)?.split(' '));
}

/** The name of the site's file, or `site.yaml` if it has none. */
export function siteFileName({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId): string {
  return basename(stores.settings.text(keys(siteId).path) ?? 'site.yaml');
}

/** When the site was last imported or edited (ISO 8601); null if unknown. */
export function siteSavedAt({ stores }: Pick<AppDeps, 'stores'>, siteId: SiteId): string | null {
  return stores.settings.text(keys(siteId).readAt);
}

/** The path of the site's file if it was edited after the import; null if it is unchanged or missing. */
export async function editedSiteFile(
  { stores }: Pick<AppDeps, 'stores'>,
  siteId: SiteId,
): Promise<string | null> {
  const { path, sum } = keys(siteId);
  const file = stores.settings.text(path);
  if (file === null) return null;
  // The file is missing on another laptop, or when the USB drive is unplugged.
  const text = await readFile(file)
    .then(decodeText)
    .catch(() => null);
  return text === null || checksumOf(text) === stores.settings.text(sum) ? null : file;
}
