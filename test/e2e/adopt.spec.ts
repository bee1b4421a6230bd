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
