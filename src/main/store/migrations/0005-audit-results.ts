import type { Migration } from '../migrate.ts';

/** Adds the result and the affected clusters and hosts. Older entries were only written after success. */
export const auditResults: Migration = {
  number: 5,
  name: 'audit results',
  statements: [
    `ALTER TABLE audit ADD COLUMN names TEXT NOT NULL DEFAULT '[]' CHECK (json_valid(names))`,
    `ALTER TABLE audit ADD COLUMN result TEXT NOT NULL DEFAULT 'done'
      CHECK (result IN ('started', 'done', 'paused', 'failed', 'cancelled'))`,
    `ALTER TABLE audit ADD COLUMN detail TEXT NOT NULL DEFAULT ''`,
  ],
};
