import type { Migration } from '../migrate.ts';

/** Saves whether the user has allowed Muster to change an adopted cluster. */
export const management: Migration = {
  number: 15,
  name: 'management',
  statements: [
    'ALTER TABLE clusters ADD COLUMN is_managed TEXT CHECK (is_managed IS NULL OR json_valid(is_managed))',
  ],
};
