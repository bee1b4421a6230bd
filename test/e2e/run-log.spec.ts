import { readFile } from 'node:fs/promises';
import type { Page } from '@playwright/test';
import type { RunEventBody } from '../../src/shared/model/event.ts';
import { nodeIdSchema } from '../../src/shared/model/ids.ts';
import { expect, type ServedApp, test } from './served-app.ts';

test.use({ options: { script: 'waits', pace: 10, empty: false } });

const LINES = 30_000;
const nodeId = nodeIdSchema.parse('node-km7-a1');

/** A waiting run with a long log. One line is an error, and one contains control characters. */
async function longRun(page: Page, { app, server }: ServedApp) {
  const runId = app.start();
  await page.goto(server.url);
  await page.getByRole('button', { name: 'Open run' }).click();
  await expect(page.locator('.band')).toContainText('km7-s2 is waiting for');
  const bodies = Array.from({ length: LINES }, (_, index): RunEventBody => {
    const text = index === 12_345 ? 'needle <img src=x onerror=alert(1)>\u001b[2J' : `line ${index} of many`;
    const level = index === 20_000 ? 'error' : 'info';
    return { type: 'log', level, phaseId: null, nodeId, text };
  });
  app.journal.append(runId, bodies);
  return runId;
}

test('a log of any length is followed, read from its beginning and searched', async ({ page, served }) => {
  await longRun(page, served);
  const lines = page.locator('.log-line');
  await expect(lines.last()).toContainText(`line ${LINES - 1} of many`);
  expect(await lines.count()).toBeLessThan(200);
  const box = page.locator('.log-lines');
  await box.evaluate((element) => element.scrollTo({ top: 0 }));
  await expect(page.getByRole('button', { name: /^Follow\b/ })).toBeVisible();
  await expect(lines.first()).toContainText('run running');
  await page.keyboard.press('/');
  await expect(page.getByRole('searchbox')).toBeFocused();
  await page.keyboard.type('NEEDLE');
  await expect(page.getByText('0 of 1')).toBeVisible();
  await page.keyboard.press('Enter');
  await expect(page.locator('.log-current')).toContainText('needle <img src=x onerror=alert(1)>[U+001B][2J');
  await expect(page.locator('.log-current mark')).toHaveText('needle');
  await expect(page.locator('.log-current')).toBeInViewport();
  // Enter during the debounce goes to a match of the new search, not the previous one.
  await page.getByRole('searchbox').fill('nowhere');
  await expect(page.getByText('no results')).toBeVisible();
  await page.getByRole('searchbox').fill('line 29000 of');
  await page.keyboard.press('Enter');
  await expect(page.locator('.log-current')).toContainText('line 29000 of many');
  await box.focus();
  await page.keyboard.press('/');
  await expect(page.getByRole('searchbox')).toBeFocused();
  await page.getByRole('button', { name: /^Follow\b/ }).click();
  await expect(lines.last()).toContainText(`line ${LINES - 1} of many`);
});

test('a log in touch mode, where lines are higher, is followed to its newest line', async ({
  page,
  served,
}) => {
  await longRun(page, served);
  await page.keyboard.press('Control+Alt+t');
  const newest = page.locator('.log-line').last();
  await expect(newest).toContainText(`line ${LINES - 1} of many`);
  await expect(newest).toBeInViewport({ ratio: 0.9 });
});

test('a log is copied and saved with its filter applied', async ({ page, served, context }) => {
  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await longRun(page, served);
  await page.getByRole('button', { name: 'Search and filter' }).click();
  await page.getByLabel('Log level').selectOption('errors only');
  await expect(page.locator('.log-line')).toHaveCount(1);
  await page.getByRole('button', { name: 'Copy' }).click();
  await expect(page.getByText('1 line copied')).toBeVisible();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toMatch(
    /^\d{4}-.*error .*km7-a1 {2}line 20000 of many\n$/,
  );
  await page.getByLabel('Node', { exact: true }).selectOption('km7-s1');
  await expect(page.locator('.log-lines')).toHaveText('No results.');
  await page.getByLabel('Log level').selectOption('main events');
  await page.getByLabel('Node', { exact: true }).selectOption('km7-a1');
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('button', { name: 'Save', exact: true }).click(),
  ]);
  expect(download.suggestedFilename()).toMatch(/^km7-install-\d{8}-\d{6}\.log$/);
  const saved = (await readFile(await download.path(), 'utf8')).split('\n');
  expect(saved.filter((line) => line.endsWith('of many'))).toHaveLength(LINES - 1);
  expect(saved.every((line) => line === '' || line.includes('km7-a1'))).toBe(true);
});

test("a cell shows its step and its host's journal", async ({ page, served }) => {
  await longRun(page, served);
  await page.locator('[data-step="join-servers/km7-s2"] button').click();
  await expect(page.locator('.log-line').first()).toContainText('Join servers');
  await expect(page.locator('.log-line', { hasText: 'waiting for its etcd member' })).toHaveCount(1);
  await page.getByRole('button', { name: 'Details', exact: true }).click();
  const panel = page.locator('.log-panel');
  await expect(panel).toContainText('Can be rolled back.');
  await expect(panel).toContainText('Waiting for its etcd member to become a voter.');
  await page.getByRole('button', { name: 'Node journal' }).click();
  await expect(panel).toContainText('rke2[4127]: line 59');
  await page.keyboard.press('Escape');
  await expect(page.locator('.log-title')).toHaveText('Log of the whole run');
});
