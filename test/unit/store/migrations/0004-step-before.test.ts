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

test('keeps the steps of earlier runs, which have no saved state', () => {
  upTo(migrations.slice(0, 3));
  sqlite.exec(`
    INSERT INTO sites (id, name) VALUES ('s', 'north');
    INSERT INTO clusters (id, site_id, position, name, distribution, version, origin, cni, data_dir, cluster_cidr,
      service_cidr, cluster_dns, cluster_domain, tls_sans, registry, image_overrides, variables, agent_batch_size)
    VALUES ('c', 's', 0, 'lab', 'rke2', 'v1', 'created', 'canal', '/d', 'a', 'b', 'd', 'e', '[]', '{}', '{}', '{}', 5);
    INSERT INTO runs VALUES ('r', 'c', 'install', 'stopped', '{}', '{}', 't0', 't1', NULL);
    INSERT INTO run_phases (run_id, phase_id, position, status) VALUES ('r', 'connect', 0, 'done');
    INSERT INTO run_steps (run_id, step_id, phase_id, position, title, status, attempt)
    VALUES ('r', 'connect/a', 'connect', 0, 'Log in', 'done', 1)`);
  upTo(migrations.slice(0, 4));
  expect(sqlite.prepare('SELECT status, state_before FROM run_steps').all()).toEqual([
    { status: 'done', state_before: null },
  ]);
  expect(() => sqlite.exec(`UPDATE run_steps SET state_before = 'no JSON'`)).toThrow(/CHECK/);
});
