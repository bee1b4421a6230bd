import type { Migration } from '../migrate.ts';

/** Saves the result of the network test with its finding, for the report. */
export const networkMatrix: Migration = {
  number: 10,
  name: 'network-matrix',
  statements: ['ALTER TABLE findings ADD COLUMN matrix TEXT CHECK (matrix IS NULL OR json_valid(matrix))'],
};
