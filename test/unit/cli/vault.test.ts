import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { createApp } from '../../../src/main/app.ts';
import { testDirectory } from '../../support/database.ts';
import { runCliInProcess } from '../../support/in-process-cli.ts';
import { sampleDescription } from '../../support/site-samples.ts';

const PASSPHRASE = 'four random words here';
const stored = ['secret', 'set', 'sudo', 'ops'];

let home: string;
let dispose: () => void;
beforeEach(async () => {
  const made = testDirectory();
  home = join(made.path, 'home');
  dispose = made.dispose;
  const app = await openApp();
  app.deps.stores.descriptions.apply(sampleDescription());
  await app.close();
});
afterEach(() => dispose());

const openApp = () =>
  createApp({
    home,
    readOnly: false,
    prompt: null,
    decider: { confirm: () => Promise.resolve(false) },
    logSink: () => undefined,
  });
const muster = (words: readonly string[], answers: string[] | null = null) =>
  runCliInProcess(home, words, () => undefined, answers);

it('offers a passphrase with the first secret, and asks for it only when a secret is needed', async () => {
  const first = await muster(stored, ['sudo password']);
  expect(first.out).toContain('Anyone who can read this file can read the secrets.');
  expect(first.out).toContain('muster vault passphrase set');

  const set = await muster(['vault', 'passphrase', 'set'], [PASSPHRASE, PASSPHRASE]);
  expect(set).toMatchObject({ code: 0 });
  expect(`${set.out}${set.err}`).not.toContain(PASSPHRASE);
  expect(existsSync(join(home, 'vault.key'))).toBe(false);

  expect(await muster(['status'], [])).toMatchObject({ code: 0, err: '' });
  const second = await muster(stored, [PASSPHRASE, 'another password']);
  expect(second).toMatchObject({
    code: 0,
    err: expect.stringContaining('Passphrase for the stored secrets'),
  });
  expect(second.out).not.toContain('muster vault');

  const unattended = await muster(stored);
  expect(unattended.code).not.toBe(0);
  expect(unattended.err).toContain('locked with a passphrase');

  expect(await muster(['vault', 'passphrase', 'remove'], [PASSPHRASE])).toMatchObject({
    code: 0,
    out: expect.stringContaining(`Key file ${join(home, 'vault.key')}: anyone who can read this file`),
  });
});

it('keeps the key file with --keep-key-file', async () => {
  await muster(stored, ['sudo password']);
  await muster(['vault', 'passphrase', 'set', '--keep-key-file'], [PASSPHRASE, PASSPHRASE]);
  expect(existsSync(join(home, 'vault.key'))).toBe(true);
  expect((await muster(['vault', 'status'])).out).toMatch(/Key file .*\n.*Passphrase: /);
});

it('changes nothing when the passphrases do not match', async () => {
  await muster(stored, ['sudo password']);
  const set = await muster(['vault', 'passphrase', 'set'], [PASSPHRASE, 'four random words her']);
  expect(set).toMatchObject({ code: 2, err: expect.stringContaining('Nothing was changed') });
  expect((await muster(['vault', 'status'])).out).not.toContain('Passphrase:');
});

it('shows the status while Muster is running, but refuses changes and names the process', async () => {
  await muster(stored, ['sudo password']);
  const app = await openApp();
  try {
    expect(await muster(['vault', 'status'])).toMatchObject({ code: 0 });
    const set = await muster(['vault', 'passphrase', 'set'], [PASSPHRASE, PASSPHRASE]);
    expect(set).toMatchObject({ code: 6, err: expect.stringContaining(`in use by process ${process.pid}`) });
  } finally {
    await app.close();
  }
});

it('opens a backup on another laptop with the passphrase alone', async () => {
  await muster(stored, ['sudo password']);
  await muster(['vault', 'passphrase', 'set'], [PASSPHRASE, PASSPHRASE]);
  const backup = join(home, '..', 'backup.db');
  const made = await muster(['db', 'backup', backup]);
  expect(made.out).toContain('Your passphrase decrypts its stored secrets.');
  rmSync(home, { recursive: true });
  mkdirSync(home, { mode: 0o700 });
  renameSync(backup, join(home, 'muster.db'));
  const app = await openApp();
  try {
    app.vaultKey.unlock(PASSPHRASE);
    expect(app.deps.vault.open({ kind: 'credential-sudo', id: 'credential-ops' })).toBe('sudo password');
  } finally {
    await app.close();
  }
});
