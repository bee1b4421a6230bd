import { expectAccessible } from './accessible.ts';
import { expect, test } from './empty-app.ts';

test('the audit trail lists what was done and finds it by any of its words', async ({
  page,
  fresh,
}, info) => {
  await page.goto(fresh.url);
  await page.getByRole('button', { name: 'Add hosts…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Add hosts' });
  await dialog.getByRole('textbox', { name: /One host per line/ }).fill('10.0.0.11 node1\n10.0.0.12 node2\n');
  await dialog.getByLabel('Site name').fill('Mill');
  await dialog.getByLabel('SSH user').fill('muster');
  await dialog.getByRole('button', { name: /^Add 2 hosts/ }).click();
  await expect(dialog).toHaveCount(0);

  await page.keyboard.press('Control+k');
  await page.keyboard.type('audit');
  await page.keyboard.press('Enter');
  const trail = page.getByRole('region', { name: 'Audit trail, newest first' });
  await expect(trail.getByRole('row', { name: /add 2 hosts Mill done/ })).toBeVisible();
  await expectAccessible(page, 'audit trail');
  await page.screenshot({ path: info.outputPath('audit.png') });
  await page.getByRole('searchbox').fill('nothing like this');
  await expect(trail).toContainText('No results.');
  await page.getByRole('searchbox').fill('MILL');
  await expect(trail.getByRole('row', { name: /add 2 hosts/ })).toBeVisible();
});
