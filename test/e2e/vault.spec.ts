import { join } from 'node:path';
import { SCRIPTED_PASSPHRASE } from '../support/app/scripted-vault-key.ts';
import { testDirectory } from '../support/database.ts';
import { runCliInProcess } from '../support/in-process-cli.ts';
import { openTestVault } from '../support/vault-protection.ts';
import { test as realTest } from './empty-app.ts';
import { expect, test } from './served-app.ts';

test.describe('stored secrets locked with a passphrase', () => {
  test.use({
    options: {
      script: 'good',
      pace: 50,
      empty: false,
      vault: { state: 'locked', keyStorage: ['passphrase'], opensWithPassphrase: true, hasKeychain: false },
    },
  });

  test('are unlocked when the window opens, or later from the bar at the bottom', async ({
    page,
    served,
  }, info) => {
    await page.goto(served.server.url);
    const dialog = page.getByRole('dialog', { name: 'Stored secrets' });
    const field = dialog.getByLabel('Passphrase', { exact: true });
    await expect(field).toBeFocused();
    await field.fill('a wrong one');
    await page.keyboard.press('Enter');
    await expect(dialog.getByText('Wrong passphrase for the stored secrets.')).toBeVisible();
    await page.screenshot({ path: info.outputPath('locked.png') });
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'locked', exact: true }).click();
    await field.fill(SCRIPTED_PASSPHRASE);
    await page.keyboard.press('Enter');
    await expect(dialog).toHaveCount(0);
    await expect(page.getByRole('button', { name: 'encrypted', exact: true })).toBeVisible();
  });
});

test.describe('stored secrets that a key file protects, on a desktop with a keychain', () => {
  test.use({
    options: {
      script: 'good',
      pace: 50,
      empty: false,
      vault: { keyStorage: ['key-file'], opensWithPassphrase: false },
    },
  });

  test('are moved to the keychain by setting a passphrase, which the window offers', async ({
    page,
    served,
  }, info) => {
    await page.goto(served.server.url);
    const dialog = page.getByRole('dialog', { name: 'Stored secrets' });
    await expect(dialog.getByText('Muster also starts using the system keychain')).toBeVisible();
    await page.screenshot({ path: info.outputPath('key-file.png') });
    await dialog.getByLabel('New passphrase').fill(SCRIPTED_PASSPHRASE);
    await dialog.getByLabel('Repeat the passphrase').fill(SCRIPTED_PASSPHRASE);
    await page.keyboard.press('Enter');
    await expect(dialog.getByText('System keychain', { exact: true })).toBeVisible();
    await expect(dialog.getByText('Key file', { exact: true })).toHaveCount(0);
    await dialog.getByRole('button', { name: 'Close' }).click();
    await expect(page.getByRole('button', { name: 'encrypted', exact: true })).toBeVisible();
  });
});

realTest('a passphrase is set, changed and removed in the window', async ({ page, fresh, wire }, info) => {
  const passphrase = 'a passphrase of a test';
  await page.goto(fresh.url);
  await page.getByRole('button', { name: 'none stored', exact: true }).click();
  const dialog = page.getByRole('dialog', { name: 'Stored secrets' });
  const set = dialog.getByRole('button', { name: 'Set a passphrase' });
  await dialog.getByLabel('New passphrase').fill(passphrase);
  await dialog.getByLabel('Repeat the passphrase').fill('another');
  await expect(dialog.getByText('The two passphrases differ.')).toBeVisible();
  await expect(set).toBeDisabled();
  await dialog.getByLabel('Repeat the passphrase').fill(passphrase);
  await page.screenshot({ path: info.outputPath('set.png') });
  await set.click();
  await expect(dialog.getByRole('button', { name: 'Change the passphrase' })).toBeVisible();
  await expect(dialog.getByLabel('New passphrase')).toHaveValue('');
  await page.screenshot({ path: info.outputPath('changed.png') });
  await dialog.getByRole('button', { name: 'Remove passphrase' }).click();
  await expect(dialog.getByText('Anyone who can read this file can read the secrets:')).toBeVisible();
  await dialog.getByRole('button', { name: 'Close' }).click();
  await expect(page.getByRole('button', { name: 'key file', exact: true })).toBeVisible();
  expect(wire.join('\n')).not.toContain(passphrase);
});

test('`muster serve` asks for the passphrase once in its terminal, and the window does not ask again', async ({
  page,
}) => {
  const { path: directory, dispose } = testDirectory();
  const home = join(directory, 'home');
  const { key, vault, close } = openTestVault(home);
  vault.seal({ kind: 'credential-sudo', id: 'credential-ops' }, 'sudo password');
  key.setPassphrase({ passphrase: SCRIPTED_PASSPHRASE, keepKeyFile: false });
  close();
  const served = Promise.withResolvers<string>();
  const address = /http:\S+/;
  const ended = runCliInProcess(home, ['serve'], (out) => served.resolve(address.exec(out)?.[0] ?? ''), [
    'a wrong one',
    SCRIPTED_PASSPHRASE,
  ]);
  try {
    await page.goto(await Promise.race([served.promise, ended.then(({ err }) => err)]));
    await expect(page.getByRole('button', { name: 'encrypted', exact: true })).toBeVisible();
    await expect(page.getByRole('dialog')).toHaveCount(0);
  } finally {
    // Like Ctrl-C, for the listeners of this process only.
    process.emit('SIGINT');
    const { err } = await ended;
    expect(err.match(/Passphrase for the stored secrets|Wrong passphrase/g)).toHaveLength(2);
    dispose();
  }
});
