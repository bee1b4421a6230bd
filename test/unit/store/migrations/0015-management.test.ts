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

test('leaves adopted clusters read-only', () => {
  upTo(migrations.slice(0, migrations.findIndex(({ name }) => name === 'management') + 1));
  const column = `SELECT "notnull", dflt_value FROM pragma_table_info('clusters') WHERE name = 'is_managed'`;
  expect(sqlite.prepare(column).raw().all()).toEqual([[0, null]]);
});
