import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { MusterDatabase } from '../../../src/main/store/database.ts';
import { migrations } from '../../../src/main/store/migrations/index.ts';
import { openDatabase } from '../../../src/main/store/open-database.ts';
import { MusterError } from '../../../src/shared/model/error.ts';
import { testDirectory } from '../../support/database.ts';
import { thrownBy } from '../../support/thrown.ts';

let directory: ReturnType<typeof testDirectory>;
const open: MusterDatabase[] = [];
const children: ChildProcess[] = [];

beforeEach(() => {
  directory = testDirectory();
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  for (const db of open.splice(0)) db.close();
  directory.dispose();
});

function opened(options: { readonly readOnly?: boolean } = {}): MusterDatabase {
  const db = openDatabase({ directory: directory.path, ...options });
  open.push(db);
  return db;
}

const file = () => join(directory.path, 'muster.db');
const mode = (path: string) => (statSync(path).mode & 0o777).toString(8);

test('leaves a complete database file on close, even while another connection reads', () => {
  const db = opened();
  db.sqlite.exec(`INSERT INTO sites (id, name, notes) VALUES ('s', 's', '')`);
  const reader = opened({ readOnly: true });
  expect(reader.sqlite.prepare('SELECT count(*) FROM sites').pluck().get()).toBe(1);
  db.close();
  const elsewhere = join(directory.path, 'elsewhere');
  mkdirSync(elsewhere);
  copyFileSync(file(), join(elsewhere, 'muster.db'));
  const copy = openDatabase({ directory: elsewhere });
  open.push(copy);
  expect(copy.sqlite.prepare('SELECT name FROM sites').pluck().all()).toEqual(['s']);
});

describe('a new database', () => {
  test('is private, including its WAL and lock files', () => {
    const db = opened();
    db.sqlite.exec(`INSERT INTO sites (id, name, notes) VALUES ('s', 's', '')`);
    expect(mode(directory.path)).toBe('700');
    for (const name of [
      'muster.db',
      'muster.db-wal',
      'muster.db-shm',
      'muster.db.lock',
      'muster.db.holder',
    ]) {
      expect([name, mode(join(directory.path, name))]).toEqual([name, '600']);
    }
  });

  test('restricts a directory and a file that other users could read', () => {
    opened().close();
    chmodSync(directory.path, 0o755);
    chmodSync(file(), 0o644);
    opened();
    expect(mode(directory.path)).toBe('700');
    expect(mode(file())).toBe('600');
  });

  test('has the pragmas for durability and integrity', () => {
    const { sqlite } = opened();
    const pragma = (name: string) => sqlite.pragma(name, { simple: true });
    expect(pragma('journal_mode')).toBe('wal');
    expect(pragma('foreign_keys')).toBe(1);
    expect(pragma('synchronous')).toBe(2);
    expect(pragma('user_version')).toBe(migrations.length);
  });

  test('can be closed twice, and opened again', () => {
    const db = opened();
    db.close();
    db.close();
    expect(existsSync(join(directory.path, 'muster.db.holder'))).toBe(false);
    expect(() => opened()).not.toThrow();
  });
});

describe('a file that is not a Muster database', () => {
  test('is refused and left unchanged when it is not a database', () => {
    writeFileSync(file(), 'this is a letter, not a database. '.repeat(100));
    expect(thrownBy(() => opened())).toMatchObject({ code: 'database-corrupt' });
    expect(readFileSync(file(), 'utf8')).toContain('this is a letter');
  });

  test('is refused and left unchanged when it belongs to another program', () => {
    const other = new Database(file());
    other.exec('CREATE TABLE recipes (name TEXT)');
    other.close();
    expect(thrownBy(() => opened())).toMatchObject({
      code: 'database-corrupt',
      message: expect.stringContaining('not a Muster database'),
    });
    const again = new Database(file());
    expect(again.prepare('SELECT name FROM sqlite_schema').pluck().all()).toEqual(['recipes']);
    again.close();
  });

  test('is not left locked', () => {
    writeFileSync(file(), 'x'.repeat(4096));
    thrownBy(() => opened());
    expect(thrownBy(() => opened())).toMatchObject({ code: 'database-corrupt' });
  });
});

describe('a full disk', () => {
  test('is reported, and the database is not left locked', () => {
    opened().close();
    // Every write to /dev/full fails with ENOSPC.
    symlinkSync('/dev/full', join(directory.path, 'muster.db.holder.new'));
    expect(thrownBy(() => opened())).toMatchObject({
      code: 'disk-full',
      message: `Cannot write to ${file()}: the disk is full.`,
      fix: [expect.stringContaining('Free some space'), { action: 'resume' }],
    });
    rmSync(join(directory.path, 'muster.db.holder.new'));
    expect(() => opened()).not.toThrow();
  });
});

describe('read-only mode', () => {
  test('fails when there is no database', () => {
    expect(thrownBy(() => opened({ readOnly: true }))).toMatchObject({ code: 'not-found' });
  });

  test('sees what the owner has committed, while it is open', () => {
    const owner = opened();
    const reader = opened({ readOnly: true });
    owner.sqlite.exec(`INSERT INTO sites (id, name, notes) VALUES ('s', 'north', '')`);
    expect(reader.sqlite.prepare('SELECT name FROM sites').pluck().all()).toEqual(['north']);
  });

  test('works after the owner is gone, and cannot write', () => {
    opened().close();
    const reader = opened({ readOnly: true });
    expect(() => reader.sqlite.exec(`INSERT INTO sites (id, name, notes) VALUES ('s', 's', '')`)).toThrow(
      /readonly/,
    );
  });
});

describe('two processes', () => {
  /** Opens the same directory in a separate process and returns the result. */
  const child = (script: string) => {
    const store = new URL('../../../src/main/store/open-database.ts', import.meta.url).href;
    const code = `import { openDatabase } from ${JSON.stringify(store)};
      const directory = ${JSON.stringify(directory.path)};
      ${script}`;
    const started = spawn(process.execPath, ['--input-type=module', '-e', code], {
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    children.push(started);
    return started;
  };
  const firstLine = async (process: ReturnType<typeof child>) =>
    String((await once(process.stdout, 'data'))[0]).trim();

  test('tells the second process who owns the database and since when', async () => {
    opened();
    const second = child(`
      try { openDatabase({ directory }); console.log('opened'); }
      catch (error) { console.log(JSON.stringify({ code: error.code, message: error.message, retryable: error.retryable })); }`);
    const answer = JSON.parse(await firstLine(second));
    expect(answer).toMatchObject({ code: 'database-busy', retryable: true });
    expect(answer.message).toContain(`process ${process.pid}`);
    expect(answer.message).toMatch(/since \d{4}-\d\d-\d\dT/);
  });

  test('keeps the lock when the owner tries to open the database twice', async () => {
    opened();
    expect(thrownBy(() => opened())).toMatchObject({ code: 'database-busy' });
    const second = child(`
      try { openDatabase({ directory }); console.log('opened'); } catch (error) { console.log(error.code); }`);
    expect(await firstLine(second)).toBe('database-busy');
  });

  test('lets the second process read', async () => {
    opened().sqlite.exec(`INSERT INTO sites (id, name, notes) VALUES ('s', 'north', '')`);
    const second = child(`
      const db = openDatabase({ directory, readOnly: true });
      console.log(db.sqlite.prepare('SELECT name FROM sites').pluck().get());`);
    expect(await firstLine(second)).toBe('north');
  });

  test('releases the lock and keeps committed data when the owner is killed', async () => {
    const owner = child(`
      const db = openDatabase({ directory });
      db.sqlite.exec("INSERT INTO sites (id, name, notes) VALUES ('s', 'kept', '')");
      console.log('ready');
      setInterval(() => {}, 1000);`);
    expect(await firstLine(owner)).toBe('ready');
    const refused = thrownBy(() => opened());
    expect(refused).toBeInstanceOf(MusterError);
    expect(refused).toMatchObject({ message: expect.stringContaining(`process ${owner.pid}`) });
    owner.kill('SIGKILL');
    await once(owner, 'exit');
    expect(existsSync(join(directory.path, 'muster.db.holder'))).toBe(true);
    const db = opened();
    expect(db.sqlite.prepare('SELECT name FROM sites').pluck().all()).toEqual(['kept']);
    expect(readFileSync(join(directory.path, 'muster.db.holder'), 'utf8')).toContain(`"pid":${process.pid}`);
  });
});
