import type { Migration } from '../migrate.ts';

/** The state before each step, so that a rollback can restore it. */
export const stepBefore: Migration = {
  number: 4,
  name: 'step before',
  statements: ['ALTER TABLE run_steps ADD COLUMN state_before TEXT CHECK (json_valid(state_before))'],
};
