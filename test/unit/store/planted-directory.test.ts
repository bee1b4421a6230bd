import { type ChildProcess, spawn } from 'node:child_process';
import { chmod, chown, mkdir, mkdtemp, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { createApp } from '../../../src/main/app.ts';
import { rootContext } from '../../../src/main/platform/call-context.ts';
import { requireOwnDirectory } from '../../../src/main/platform/own-directory.ts';
import { writeReportFile } from '../../../src/main/use-cases/runs/reports.ts';

const isRoot = process.getuid?.() === 0;
/** The user `nobody`, which exists on every Linux system and has no privileges. */
const ATTACKER = 65534;

let directory: string;
/** A directory in which every user can create files, like /tmp. */
let shared: string;
let attackers: ChildProcess[];
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mp-'));
  await chmod(directory, 0o755);
  shared = join(directory, 'tmp');
  await mkdir(shared);
  await chmod(shared, 0o1777);
  attackers = [];
  vi.stubEnv('TMPDIR', shared);
});
afterEach(async () => {
  vi.unstubAllEnvs();
  for (const attacker of attackers) attacker.kill('SIGKILL');
  await rm(directory, { recursive: true, force: true });
});

/** Runs Python as an unprivileged user, and resolves when it prints a line. @returns everything it prints. */
async function attack(script: string, ...args: readonly string[]): Promise<() => string> {
  const words = ['--reuid', `${ATTACKER}`, '--regid', `${ATTACKER}`, '--clear-groups', '/usr/bin/python3'];
  const attacker = spawn('setpriv', [...words, '-c', script, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  attackers.push(attacker);
  let printed = '';
  attacker.stdout.on('data', (text) => {
    printed += String(text);
  });
  await expect.poll(() => printed).toContain('ready\n');
  return () => printed;
}

/** Creates a world-readable file for the backup, and a directory at the path of the report. */
const plantFiles = `
import os, sys
os.umask(0)
open(sys.argv[1], 'w')
os.mkdir(sys.argv[2])
print('ready', flush=True)
`;

function open(home: string, kind: { readonly readOnly?: boolean; readonly copy?: boolean } = {}) {
  const options = { prompt: null, decider: { confirm: async () => false }, logSink: () => undefined };
  return createApp({ home, readOnly: false, ...kind, ...options });
}

describe.skipIf(!isRoot)('another local user (skipped without root: it takes a second user)', () => {
  test('cannot read or block files that are written to a shared directory', async () => {
    const backup = join(shared, 'backup.db');
    const report = join(shared, 'report.md');
    await attack(plantFiles, `${backup}.partial`, `${report}.partial`);
    const app = await open(join(directory, 'home'));
    await app.database.backup(rootContext(), backup);
    await app.close();
    await writeReportFile(report, Buffer.from('text'));
    expect([(await stat(backup)).uid, (await stat(report)).uid]).toEqual([0, 0]);
  });

  test.each([
    ['a directory', 'import os, sys; os.makedirs(sys.argv[1], 0o777)'],
    ['a link to a directory of the operator', 'import os, sys; os.symlink(sys.argv[2], sys.argv[1])'],
  ])('cannot prepare a data directory: %s', async (_, script) => {
    const own = join(directory, 'own');
    await mkdir(own, { mode: 0o755 });
    const home = join(shared, 'home');
    await attack(`${script}; print('ready', flush=True)`, home, own);

    for (const kind of [{ readOnly: true }, { copy: true }, {}]) {
      await expect(open(home, kind)).rejects.toThrow(
        `The data directory ${home} belongs to another user (uid ${ATTACKER}).`,
      );
    }
    expect(await readdir(own)).toEqual([]);
  });
});

test('refuses a data directory that other users can write to', async () => {
  await chmod(shared, 0o777);
  await expect(open(shared)).rejects.toThrow(`Other users can write to the data directory ${shared}.`);
});

test('a dry run leaves no data directory behind', async () => {
  const home = join(directory, 'home');
  await (await open(home, { copy: true })).close();
  expect(await readdir(directory)).toEqual(['tmp']);
});

test.skipIf(!isRoot)('refuses a data directory that another user could replace', async () => {
  const data = join(shared, 'a/data');
  await mkdir(data, { recursive: true, mode: 0o700 });
  requireOwnDirectory(data);
  await chmod(shared, 0o777);
  expect(() => requireOwnDirectory(data)).toThrow(`Another user can change ${shared},`);
  await chmod(shared, 0o755);
  await chown(shared, ATTACKER, ATTACKER);
  expect(() => requireOwnDirectory(data)).toThrow(`Another user can change ${shared},`);
});
