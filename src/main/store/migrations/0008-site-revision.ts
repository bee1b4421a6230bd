import type { Migration } from '../migrate.ts';

/** Counts the saves of each site, to detect edits that are based on stale data. */
export const siteRevision: Migration = {
  number: 8,
  name: 'site-revision',
  statements: ['ALTER TABLE sites ADD COLUMN revision INTEGER NOT NULL DEFAULT 1 CHECK (revision >= 1)'],
};
