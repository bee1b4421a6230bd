import type { Migration } from '../migrate.ts';

/** Saves the files that Muster delivers to the nodes, and the site's web proxy. */
export const clusterFiles: Migration = {
  number: 11,
  name: 'cluster-files',
  statements: [
    'ALTER TABLE clusters ADD COLUMN files TEXT CHECK (files IS NULL OR json_valid(files))',
    'ALTER TABLE clusters ADD COLUMN proxy TEXT CHECK (proxy IS NULL OR json_valid(proxy))',
  ],
};
