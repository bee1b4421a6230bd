import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { stackOf } from '../support/cli-lab.ts';
import { type CliResult, linesOf, MusterCli } from '../support/muster-cli.ts';

/** Documentation addresses (RFC 5737). These tests never reach a host. */
const site = `muster: 1
site:
  name: nowhere
credentials:
  engineer:
    user: field
    password:
      env: NEVER_ASKED_FOR
hosts:
  s1:
    address: 192.0.2.11
clusters:
  edge:
    distribution: k3s
    version: v1.30.4+k3s1
    credential: engineer
    servers:
      s1:
        initial: true
`;

/** Expects exactly this message for a fault. */
function expectError(result: CliResult, expected: { code: number; message: RegExp; fix: RegExp }): void {
  expect(result.stderr.split('\n')[0]).toMatch(expected.message);
  expect(result.stderr).toMatch(expected.fix);
  expect(stackOf(result)).toEqual([]);
  expect(result.code).toBe(expected.code);
}

describe('faults on the laptop', () => {
  let cli: MusterCli;

  beforeEach(async () => {
    cli = await MusterCli.create();
  });
  afterEach(() => cli.dispose());

  /** The data directory with a database in it, which the first command makes. */
  async function database(): Promise<string> {
    await cli.run(['up', join(cli.directory, 'no-such-file')]);
    return join(cli.home, 'muster.db');
  }

  test('names the other Muster process that has the database open', async () => {
    await database();
    const file = await cli.file('site.yaml', site);
    const serving = cli.start(['--json', 'serve']);
    const holder = join(cli.home, 'muster.db.holder');
    await expect.poll(() => readFile(holder, 'utf8').catch(() => '')).toContain('pid');
    const result = await cli.run(['up', file]);
    expectError(result, {
      code: 6,
      message: /^muster: The database \S+\/muster\.db is in use by process \d+ on \S+, since \S+\.$/,
      fix: /-> Wait for that process to finish, or stop it/,
    });
    expect(result.stderr).toContain(`process ${serving.pid} `);
    expect((await cli.run(['--json', 'status'])).code).toBe(0);
    serving.signal('SIGTERM');
    await serving.ended;
    expect((await cli.run(['plan', file])).stderr).not.toContain('in use');
  });

  test('reports a database that another program has locked', async () => {
    const path = await database();
    const file = await cli.file('site.yaml', site);
    const other = new Database(path);
    try {
      other.pragma('locking_mode = EXCLUSIVE');
      other.exec('BEGIN EXCLUSIVE');
      const message = /^muster: \S+\/muster\.db is locked by another program\.$/;
      expectError(await cli.run(['up', file]), { code: 6, message, fix: /-> Close the other program/ });
    } finally {
      other.close();
    }
  });

  test('does not touch a database that a newer version wrote', async () => {
    const path = await database();
    const newer = new Database(path);
    newer.pragma('user_version = 999');
    newer.pragma('journal_mode = DELETE');
    newer.close();
    const before = await readFile(path);
    const file = await cli.file('site.yaml', site);
    for (const words of [['up', file], ['status']]) {
      expectError(await cli.run(words), {
        code: 6,
        message:
          /^muster: The database \S+ has schema version 999, but this version of Muster supports only up to \d+\.$/,
        fix: /-> Use a newer version of Muster/,
      });
    }
    expect((await readFile(path)).equals(before)).toBe(true);
  });

  test('reports a file that is not a database', async () => {
    await mkdir(cli.home);
    await writeFile(join(cli.home, 'muster.db'), 'this was overwritten by something else\n'.repeat(400));
    const file = await cli.file('site.yaml', site);
    const message = /^muster: \S+\/muster\.db is damaged or is not a database\.$/;
    expectError(await cli.run(['up', file]), { code: 6, message, fix: /-> Restore the newest backup/ });
  });

  const malformed = [
    ['an unknown key', site.replace('address:', 'adress:'), /site\.yaml:11:5: .*adress.*address/],
    [
      'a reference into nothing',
      site.replace('credential: engineer', 'credential: boss'),
      /site\.yaml:16:17: .*boss.*engineer/,
    ],
    ['no initial server', site.replace('initial: true', 'initial: false'), /site\.yaml:\d+:\d+: .*initial/],
    ['a tab', site.replace('    user: field', '\tuser: field'), /site\.yaml:6:\d+: .*[Tt]ab/],
    [
      'a password in clear',
      site.replace('env: NEVER_ASKED_FOR', 'hunter2'),
      /site\.yaml:\d+:\d+: .*never the secret itself/,
    ],
    ['nothing in it', '', /site\.yaml:1:1: /],
    ['bytes that are no text', '\u0000\u0001\ufffd\u0000', /site\.yaml:1:\d+: /],
  ] as const;
  test.each(malformed)('names line, column and fix of a site file with %s', async (_, text, where) => {
    const file = await cli.file('site.yaml', text);
    const message = /^muster: site\.yaml has \d+ problems?\.$/;
    const result = await cli.run(['up', file]);
    expectError(result, { code: 2, message, fix: /-> Fix the lines above\. Nothing was changed\./ });
    expect(result.stderr).toMatch(where);
    expect(result.stderr).not.toContain('hunter2');
    const status = await cli.run(['--json', 'status']);
    expect(linesOf(status.stdout)).toEqual([{ type: 'status', clusters: [] }]);
  });
});
