import type { Page } from '@playwright/test';
import { expectAccessible } from './accessible.ts';
import { expect, test } from './served-app.ts';

test.describe('appearance', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test('the About page lists the licences and stays open after a reload', async ({ page, served }, info) => {
    await page.goto(served.server.url);
    await page.keyboard.press('Control+k');
    await page.keyboard.type('about');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('heading', { name: 'About Muster' })).toBeVisible();
    await expect(page.locator('pre')).toContainText('react 19 (MIT)');
    await expectAccessible(page, 'about');
    await page.screenshot({ path: info.outputPath('about.png') });
    await page.reload();
    await expect(page.getByRole('heading', { name: 'About Muster' })).toBeVisible();
  });

  test('touch mode enlarges controls, keeps their labels, and needs a long press for dangerous ones', async ({
    page,
    served,
  }, info) => {
    await page.clock.install();
    served.app.start();
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Run' }).click();
    await expect(page.locator('[data-run-status]')).toHaveText(/failed \d/);
    await expect(page.locator('.log-line').last()).toContainText('run failed');
    const button = page.getByRole('button', { name: /^Roll back/ });
    const words = await wordsOf(page);
    await page.keyboard.press('Control+Alt+t');
    await expect(page.getByRole('button', { name: 'Exit touch mode' })).toBeVisible();
    expect((await button.boundingBox())?.height).toBeGreaterThanOrEqual(60);
    expect(
      (await page.locator('.matrix tbody tr:not(.group)').first().boundingBox())?.height,
    ).toBeGreaterThanOrEqual(64);
    expect(await wordsOf(page)).toBe(words);
    await page.screenshot({ path: info.outputPath('touch.png') });
    await expectAccessible(page, 'touch mode');
    await button.click();
    await expect(page.getByRole('dialog')).toHaveCount(0);
    await button.hover();
    // The clock is stopped, so the one-second press cannot complete.
    await page.clock.pauseAt(await page.evaluate(() => Date.now() + 10_000));
    await page.mouse.down();
    await expect(button).toHaveAttribute('data-pressing', 'yes');
    await page.mouse.move(10, 400);
    await expect(button).not.toHaveAttribute('data-pressing');
    await page.clock.runFor(2000);
    await page.mouse.up();
    await page.clock.resume();
    await expect(page.getByRole('dialog')).toHaveCount(0);
    await button.hover();
    await page.mouse.down();
    await expect(page.getByRole('dialog', { name: /Roll back/ })).toBeVisible();
    await page.mouse.up();
    await page.keyboard.press('Escape');
    await page.reload();
    await expect(page.getByRole('button', { name: 'Exit touch mode' })).toBeVisible();
    await page.getByRole('button', { name: 'Exit touch mode' }).click();
    await button.click();
    await expect(page.getByRole('dialog')).toBeVisible();
  });

  test('the status bar highlights only problems', async ({ page, served }) => {
    await page.goto(served.server.url);
    const cell = (name: string) => page.locator('.status-bar dl > div').filter({ hasText: name });
    await expect(cell('Hosts checked')).toContainText(/\d+ of \d+/);
    await expect(cell('Failed')).toHaveClass('ok');
    served.app.start();
    await expect(cell('Failed')).toContainText('1');
    await expect(cell('Failed')).not.toHaveClass('ok');
  });
});

/** All words of a screen in order, without the keyboard shortcuts that touch mode hides. */
function wordsOf(page: Page): Promise<string> {
  return page.evaluate(() => {
    const copy = document.querySelector('main')?.cloneNode(true);
    if (!(copy instanceof HTMLElement)) return '';
    for (const key of copy.querySelectorAll('kbd')) key.remove();
    return (copy.textContent ?? '').replace(/\s+/g, ' ');
  });
}
