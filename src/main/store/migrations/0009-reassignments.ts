import type { Migration } from '../migrate.ts';

/** Saves what an installed node should become, and makes room for the key of a cluster's snapshots. */
export const reassignments: Migration = {
  number: 9,
  name: 'reassignments',
  statements: [
    `ALTER TABLE nodes ADD COLUMN reassignment TEXT CHECK (reassignment IN ('server', 'agent', 'spare', 'absent'))`,
    // SQLite cannot change a CHECK. The kinds are no longer listed, so that adding one needs no migration.
    `CREATE TABLE new_sealed_secrets (
  kind TEXT NOT NULL,
  id TEXT NOT NULL,
  sealed BLOB NOT NULL,
  sealed_at TEXT NOT NULL DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now')),
  PRIMARY KEY (kind, id)
) STRICT, WITHOUT ROWID`,
    'INSERT INTO new_sealed_secrets SELECT * FROM sealed_secrets',
    'DROP TABLE sealed_secrets',
    'ALTER TABLE new_sealed_secrets RENAME TO sealed_secrets',
  ],
};
