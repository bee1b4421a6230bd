import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { DATABASE_FILE } from '../../../src/main/store/open-database.ts';
import { type TestDatabase, testDatabase } from '../../support/database.ts';
import { siteWith } from '../../support/descriptions.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';
import { markInstalled } from '../../support/sample-cluster.ts';

let database: TestDatabase;
beforeEach(() => {
  database = testDatabase();
  database.stores.descriptions.apply(siteWith({ servers: 1, agents: 1 }));
});
afterEach(() => database.dispose());

async function expectRefusal(command: string, message: string): Promise<void> {
  // The command needs the database for itself.
  database.db.close();
  const { code, err } = await runCliInProcess(database.directory, command.split(' '));
  expect(err).toContain(message);
  expect(code).not.toBe(0);
  const sqlite = new Database(join(database.directory, DATABASE_FILE));
  const column = (sql: string) => sqlite.prepare(sql).pluck().all();
  const saved = {
    runs: column('SELECT id FROM runs'),
    reassignments: column('SELECT reassignment FROM nodes'),
  };
  sqlite.close();
  expect(saved).toEqual({ runs: [], reassignments: [null, null] });
}

it.each([
  ['remove', "missing required argument 'nodes'"],
  ['remove a1 --drain-timeout 0', 'Expected a number of seconds from 1 to 86400.'],
  ['remove a1 --drain-timeout 5m', 'Expected a number of seconds from 1 to 86400.'],
  ['remove a1 --limit a1', "unknown option '--limit'"],
  ['remove a1 --cluster other', 'other'],
  ['remove a1 a9', 'Cluster edge has no node "a9".'],
  ['remove s1', 'The last server of edge cannot be removed.'],
  ['replace', "missing required argument 'node'"],
  ['replace a1 s1', 'too many arguments'],
  ['replace a1 --with', 'argument missing'],
  ['replace a1 --with s1', 'The site has no spare host "s1".'],
  ['restart --force', "unknown option '--force'"],
])('refuses `muster %s`, and changes nothing', async (command, message) => {
  markInstalled(database.stores);
  await expectRefusal(command, message);
});

it.each(['remove a1', 'replace a1', 'restart'])('refuses `muster %s` before the install', async (command) => {
  await expectRefusal(command, 'Cluster edge is not installed.');
});
