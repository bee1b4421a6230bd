import type { Page } from '@playwright/test';
import { expectAccessible } from './accessible.ts';
import { expect, test } from './served-app.ts';

test.describe('every screen passes axe in three themes', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test('fleet, topology, a run that failed, and their dialogs', async ({ page, served }) => {
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    await expectAccessible(page, 'the fleet');
    await page.getByRole('button', { name: 'Install…', exact: true }).click();
    await page.getByRole('button', { name: 'Start dry run' }).click();
    await expect(page.getByText('1 would change · 1 no change · 1 unknown')).toBeVisible();
    await page.getByRole('button', { name: /Verify cluster/ }).click();
    await expectAccessible(page, 'the plan of an install');
    await page.getByRole('button', { name: 'Uninstall' }).click();
    await expect(page.locator('.first-irreversible')).toBeVisible();
    await expectAccessible(page, 'the plan of an uninstall');
    await page.getByRole('link', { name: 'Topology' }).click();
    await page.locator('[data-hostname="km7-s2"]').click();
    await expectAccessible(page, 'the topology');
    served.app.start();
    await page.getByRole('link', { name: 'Run' }).click();
    await expect(page.locator('[data-run-status]')).toHaveText(/failed \d/);
    await page.locator('.matrix .cell').first().click();
    await page.keyboard.press('/');
    await expectAccessible(page, 'the run and its log');
    await page.getByRole('button', { name: 'Details', exact: true }).click();
    await expectAccessible(page, 'what a step does');
    await page.keyboard.press('b');
    await expect(page.getByRole('dialog').getByRole('textbox')).toBeFocused();
    await expectAccessible(page, 'the rollback dialog');
  });
});

test.describe('an empty app', () => {
  test.use({ options: { script: 'good', pace: 5, empty: true } });

  test('passes axe, as does the page without a session', async ({ page, served, browser }) => {
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'No hosts yet' })).toBeVisible();
    await expectAccessible(page, 'an empty canvas');
    const otherPage = await browser.newPage();
    await otherPage.goto(served.server.url);
    await expect(otherPage.getByText('This link works only once')).toBeVisible();
    await expectAccessible(otherPage, 'a refusal');
    await otherPage.close();
  });
});

test.describe('keys', () => {
  test.use({ options: { script: 'waits', pace: 10, empty: false } });

  test('F6 cycles through the regions of every screen', async ({ page, served }) => {
    await page.goto(served.server.url);
    for (const screen of ['Fleet', 'Topology', 'Run']) {
      // A cluster cannot be edited during a run.
      if (screen === 'Run') served.app.start();
      await page.getByRole('link', { name: screen }).click();
      await expect(page.locator('main')).toBeVisible();
      if (screen === 'Topology') await draftSomething(page);
      if (screen === 'Run') await expect(page.locator('.band-ochre')).toBeVisible();
      const regions = await regionsOf(page);
      expect(regions.length, screen).toBeGreaterThanOrEqual(3);
      await page.locator('.title-bar a').first().focus();
      const visited: string[] = [];
      for (let step = 0; step < regions.length; step += 1) {
        await page.keyboard.press('F6');
        visited.push(await regionNow(page));
      }
      expect(visited, screen).toEqual([...regions.slice(1), 'bar']);
      await page.keyboard.press('Shift+F6');
      expect(await regionNow(page), screen).toBe('legend');
    }
  });
});

/** A draft has buttons of its own, in a region within a region. */
async function draftSomething(page: Page): Promise<void> {
  await page.locator('[data-hostname="km7-h4"]').getByRole('button').first().focus();
  await page.keyboard.press('Space');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('button', { name: 'Discard' })).toBeVisible();
}

/** The regions with a focusable element, in order. */
function regionsOf(page: Page): Promise<string[]> {
  return page.evaluate(() =>
    [...document.querySelectorAll<HTMLElement>('[data-region]')]
      .filter((region) => region.querySelector('a[href], button:not(:disabled), [tabindex="0"]') !== null)
      .map((region) => region.dataset.region ?? ''),
  );
}

function regionNow(page: Page): Promise<string> {
  return page.evaluate(
    () => document.activeElement?.closest<HTMLElement>('[data-region]')?.dataset.region ?? '',
  );
}
