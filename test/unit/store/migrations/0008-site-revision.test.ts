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

test('gives existing sites revision 1, because 0 means that a site is not saved', () => {
  const position = migrations.findIndex(({ name }) => name === 'site-revision');
  upTo(migrations.slice(0, position));
  sqlite.exec(`INSERT INTO sites (id, name) VALUES ('s', 'north')`);
  upTo(migrations.slice(0, position + 1));
  expect(sqlite.prepare('SELECT name, revision FROM sites').all()).toEqual([{ name: 'north', revision: 1 }]);
  expect(() => sqlite.exec('UPDATE sites SET revision = 0')).toThrow(/CHECK/);
});
