import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterEach, expect, test } from 'vitest';
import { type Migration, migrate } from '../../../../src/main/store/migrate.ts';
import { migrations } from '../../../../src/main/store/migrations/index.ts';
import { testDirectory } from '../../../support/database.ts';

const directory = testDirectory();
const path = join(directory.path, 'muster.db');
const sqlite = new Database(path);
afterEach(() => {
  sqlite.close();
  directory.dispose();
});

const upTo = (list: readonly Migration[]) =>
  migrate(sqlite, { path, migrations: list, now: new Date(0), onBackup: () => undefined });

test('keeps every secret, reassigns no node, and accepts the key of snapshots', () => {
  const position = migrations.findIndex(({ name }) => name === 'reassignments');
  upTo(migrations.slice(0, position));
  sqlite.exec(`INSERT INTO sites (id, name) VALUES ('s', 'north');
    INSERT INTO nodes (id, site_id, hostname, internal_ip, position) VALUES ('n', 's', 'a1', '10.0.0.1', 0);
    INSERT INTO sealed_secrets (kind, id, sealed, sealed_at) VALUES ('cluster-token', 'c', x'0102', '2026-01-01T00:00:00.000Z')`);
  const secrets = () => sqlite.prepare('SELECT * FROM sealed_secrets').all();
  const before = secrets();
  upTo(migrations.slice(0, position + 1));
  expect(secrets()).toEqual(before);
  expect(sqlite.prepare('SELECT reassignment FROM nodes').pluck().all()).toEqual([null]);
  expect(() => sqlite.exec(`UPDATE nodes SET reassignment = 'gone'`)).toThrow(/CHECK/);
  const addKey = () =>
    sqlite.exec(`INSERT INTO sealed_secrets (kind, id, sealed) VALUES ('cluster-snapshot-key', 'c', x'03')`);
  addKey();
  expect(addKey).toThrow(/UNIQUE/);
});
