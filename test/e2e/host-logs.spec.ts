import { expectAccessible } from './accessible.ts';
import { expect, test } from './served-app.ts';

test.use({ options: { script: 'fails', pace: 5, empty: false } });

test('follows, filters and stops the logs of a host', async ({ page, served }, info) => {
  const search = async (query: string) => {
    await page.keyboard.press('Control+k');
    await page.keyboard.type(query);
    await page.keyboard.press('Enter');
  };
  await page.goto(served.server.url);
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  await search('logs km7-a2');
  const dialog = page.getByRole('dialog', { name: 'Logs of km7-a2' });
  const log = dialog.getByRole('region');
  await expect(log).toContainText('system: <b>line 3</b>');
  await dialog.getByRole('combobox').first().selectOption('Pod kube-system/coredns-1');
  await expect(log).toContainText('kube-system/coredns-1: <b>line 3</b>');
  await expect(log).not.toContainText('system: ');
  await dialog.getByRole('button', { name: 'Stop following' }).click();
  await expect(dialog.getByRole('status')).toHaveText('Not following.');
  await expectAccessible(page, 'the logs of a host');
  await page.screenshot({ path: info.outputPath('host-logs.png') });
  await dialog.getByLabel('Filter').fill('LINE 2<');
  await expect(log).toHaveText('kube-system/coredns-1: <b>line 2</b>');
  await page.keyboard.press('Escape');
  await expect(dialog).toBeHidden();

  await page.getByRole('link', { name: 'Topology' }).click();
  await page.locator('[data-hostname="km7-a2"]').click();
  await page.getByRole('button', { name: 'Show logs…' }).click();
  await expect(log).toContainText('system: <b>line 1</b>');
});
