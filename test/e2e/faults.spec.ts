import { expect, test } from './served-app.ts';
import { wireOf } from './wire.ts';

test.use({ options: { script: 'good', pace: 5, empty: false, holdBefore: 'join-first-agent' } });

test('reconnects after a lost connection and misses no event', async ({ page, served }) => {
  const wire = await wireOf(page);
  served.app.start();
  await page.goto(served.server.url);
  await page.getByRole('link', { name: 'Run' }).click();
  await expect(page.locator('[data-step="join-servers/km7-s3"]')).toHaveClass(/done/);
  wire.cut();
  served.app.releasePhase();
  await expect(page.locator('[data-run-status="done"]')).toBeVisible();
  expect(wire.opened).toBe(2);
  await expect(page.locator('.legend')).toContainText('live');
});

test('detects a lost event and reloads the run', async ({ page, served }) => {
  const wire = await wireOf(page);
  served.app.start();
  await page.goto(served.server.url);
  await page.getByRole('link', { name: 'Run' }).click();
  await expect(page.locator('[data-step="join-servers/km7-s3"]')).toHaveClass(/done/);
  let swallowed = 0;
  wire.swallow = (message) => {
    // Drops only the first agent's events, so that the next ones leave a gap.
    const lost = swallowed === 0 && message.includes('"item"') && message.includes('join-first-agent');
    if (lost) swallowed += 1;
    return lost;
  };
  served.app.releasePhase();
  await expect(page.locator('[data-run-status="done"]')).toBeVisible();
  expect(swallowed).toBe(1);
  await expect(page.locator('[data-step="join-first-agent/km7-a1"]')).toHaveClass(/done/);
  expect(wire.opened).toBe(1);
});

test('shows the same run in two windows, and closing one does not affect the other', async ({
  page,
  served,
  context,
}) => {
  served.app.start();
  await page.goto(served.server.url);
  await page.getByRole('link', { name: 'Run' }).click();
  const second = await context.newPage();
  await second.goto(page.url());
  for (const window of [page, second])
    await expect(window.locator('[data-step="join-servers/km7-s3"]')).toHaveClass(/done/);
  await second.close();
  served.app.releasePhase();
  await expect(page.locator('[data-run-status="done"]')).toBeVisible();
});

test('shows that Muster has stopped, and keeps the last state', async ({ page, served }) => {
  const runId = served.app.start();
  await page.goto(served.server.url);
  await page.getByRole('link', { name: 'Run' }).click();
  await served.server.close();
  await expect(page.locator('.legend')).toContainText('no connection to Muster');
  await expect(page).toHaveURL(new RegExp(`#/run/${runId}$`));
  await expect(page.locator('.matrix')).toBeVisible();
});
