import type { Handlers } from '../../src/main/api/router.ts';
import { MusterError } from '../../src/shared/model/error.ts';
import { expectAccessible } from './accessible.ts';
import { expect, test } from './served-app.ts';

test.use({ options: { script: 'good', pace: 5, empty: false } });

test('offers management of an adopted cluster only if nothing blocks it', async ({ page, served }, info) => {
  await page.goto(served.server.url);
  const dialog = page.getByRole('dialog');
  const adopt = async (name: string) => {
    await page.getByRole('button', { name: 'Adopt cluster…' }).click();
    await dialog.getByLabel('Name', { exact: true }).fill(name);
    await expect(dialog.getByRole('button', { name: 'Adopt' })).toBeDisabled();
    await dialog.getByLabel('Kubeconfig file').fill('/media/usb/config');
    await expectAccessible(page, 'the form');
    await page.screenshot({ path: info.outputPath('form.png') });
    await dialog.getByRole('button', { name: 'Adopt' }).click();
    await expect(dialog).toContainText('is adopted read-only');
  };
  await adopt('blocked');
  await expect(dialog.getByRole('button', { name: 'Manage…' })).toBeDisabled();
  await expectAccessible(page, 'the findings');
  await page.screenshot({ path: info.outputPath('findings.png') });
  await page.keyboard.press('Escape');

  await adopt('edge');
  await dialog.getByRole('button', { name: 'Manage…' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Manage');
});

test('says that an adopted cluster is read-only, and offers only to manage it', async ({ page, served }) => {
  await page.goto(served.server.url);
  await page.locator('[data-cluster="km7-cam"]').getByRole('button').click();
  await expect(page.locator('.cluster-panel')).toContainText('read-only');
  await page.getByRole('button', { name: 'Manage…' }).click();
  await expect(page.getByRole('group', { name: 'Operation' })).toHaveText('Manage');
});

test('forces forgetting only after the warning about files on the hosts', async ({ page, served }) => {
  const refusals = [
    new MusterError('run-locked', 'A run is in progress.'),
    new MusterError('run-mismatch', 'Files are left on cam-1.'),
  ];
  const forced: unknown[] = [];
  Object.assign(served.app.handlers, {
    'clusters.forget': ({ input }) => {
      forced.push(input.force);
      const refusal = refusals.shift();
      if (refusal !== undefined) throw refusal;
      return {};
    },
  } satisfies Partial<Handlers>);
  await page.goto(served.server.url);
  await page.locator('[data-cluster="km7-cam"]').getByRole('button').click();
  await page.getByRole('button', { name: 'Read again…' }).click();
  const dialog = page.getByRole('dialog');
  for (const message of ['A run is in progress.', 'Files are left on cam-1.']) {
    await dialog.getByRole('button', { name: 'Forget cluster' }).click();
    await expect(dialog).toContainText(message);
  }
  await dialog.getByRole('button', { name: 'Forget anyway' }).click();
  await expect(dialog).toBeHidden();
  expect(forced).toEqual([false, false, true]);
});
