import { expectAccessible } from './accessible.ts';
import { expect, test } from './served-app.ts';

test.use({ options: { script: 'good', pace: 5, empty: false, isRunning: true } });

test('shows the live state of a cluster with its age, and refreshes it', async ({ page, served }, info) => {
  await page.goto(served.server.url);
  const open = page.getByRole('button', { name: 'Show live state…' });
  await open.click();
  const dialog = page.getByRole('dialog', { name: /^Live state of / });
  await expect(dialog).toContainText('km7-s3 is not Ready');
  await expect(dialog.getByRole('table', { name: 'etcd' })).toContainText('voter, leader');
  await expectAccessible(page, 'the live state');
  await page.screenshot({ path: info.outputPath('live-state.png') });
  await expect(dialog).toContainText(/, ([2-9]|\d\d) s ago/);
  await dialog.getByRole('button', { name: 'Refresh' }).click();
  await expect(dialog).toContainText(/, [01] s ago/);
  await page.keyboard.press('Escape');
  await page.screenshot({ path: info.outputPath('fleet.png') });

  await page.getByRole('link', { name: 'Topology' }).click();
  await expect(page.getByRole('main', { name: 'Topology' })).toBeVisible();
  await page.screenshot({ path: info.outputPath('topology.png') });
  await open.click();
  await expect(dialog).toContainText('km7-s3 is not Ready');
});
