import { expect, test } from './served-app.ts';

test.use({
  options: { script: 'good', pace: 5, empty: false, isRunning: true },
  viewport: { width: 1024, height: 768 },
});

test('keeps the actions of a running cluster inside a narrow window', async ({ page, served }, info) => {
  await page.goto(served.server.url);
  await expect(page.getByText('2 of 3 nodes Ready')).toBeVisible();
  await page.screenshot({ path: info.outputPath('fleet.png') });
  const overflow = await page.locator('.fleet-list').evaluate((list) => list.scrollWidth - list.clientWidth);
  expect(overflow).toBe(0);
  expect((await page.locator('.fleet-summary').boundingBox())?.height).toBeLessThan(30);
});
