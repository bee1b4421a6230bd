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

test('allows a login key at existing sites', () => {
  const index = migrations.findIndex(({ name }) => name === 'login-key');
  upTo(migrations.slice(0, index));
  sqlite.exec(`INSERT INTO sites (id, name) VALUES ('site-1', 'Harbour')`);
  upTo(migrations.slice(0, index + 1));
  expect(sqlite.prepare('SELECT login_key FROM sites').pluck().all()).toEqual([null]);
});
