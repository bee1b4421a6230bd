import type { Migration } from '../migrate.ts';

/** Saves the sources of a cluster's secrets, its packages, whether swap stays on, and its timeouts. */
export const clusterSettings: Migration = {
  number: 12,
  name: 'cluster-settings',
  statements: ['secrets', 'packages', 'keep_swap', 'timeouts'].map(
    (column) =>
      `ALTER TABLE clusters ADD COLUMN ${column} TEXT CHECK (${column} IS NULL OR json_valid(${column}))`,
  ),
};
