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

test('keeps existing findings, without a matrix', () => {
  const position = migrations.findIndex(({ name }) => name === 'network-matrix');
  upTo(migrations.slice(0, position));
  sqlite.pragma('foreign_keys = OFF');
  sqlite.exec(`INSERT INTO findings VALUES ('r', 0, 'F101', 'ok', '{}', 'fact', 'why', '[]')`);
  sqlite.exec(migrations[position]?.statements.join(';') ?? '');
  expect(sqlite.prepare('SELECT rule, matrix FROM findings').all()).toEqual([{ rule: 'F101', matrix: null }]);
  expect(() => sqlite.exec(`UPDATE findings SET matrix = '{'`)).toThrow(/CHECK/);
});
