import type { Page } from '@playwright/test';
import { frozenTerminals } from '../support/app/frozen-terminals.ts';
import { expectAccessible } from './accessible.ts';
import { expect, test } from './served-app.ts';

/** Runs the palette's first result. */
function actOn(page: Page): (query: string) => Promise<void> {
  return async (query) => {
    await page.keyboard.press('Control+k');
    await page.keyboard.type(query);
    await page.keyboard.press('Enter');
  };
}

test.describe('the command palette', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test('reaches screens, hosts and actions by keyboard', async ({ page, served }, info) => {
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    const palette = page.getByRole('dialog', { name: 'Search or run a command' });
    const field = palette.getByRole('combobox');
    const selectedOption = palette.getByRole('option', { selected: true });

    await page.keyboard.press('Control+k');
    await expect(field).toBeFocused();
    await expectAccessible(page, 'the palette');
    await page.keyboard.type('a2');
    await expect(selectedOption).toContainText('km7-a2 show in topology');
    for (const theme of ['Paper', 'Slate', 'Sun']) {
      await page.evaluate((name) => {
        document.documentElement.dataset.theme = name.toLowerCase();
      }, theme);
      await page.screenshot({ path: info.outputPath(`palette-${theme.toLowerCase()}.png`) });
    }
    await page.keyboard.press('Enter');
    await expect(page.getByRole('heading', { name: 'Topology of km7' })).toBeVisible();
    await expect(page.locator('[data-hostname="km7-a2"] [data-card]')).toBeFocused();

    await page.keyboard.press('Control+k');
    await page.keyboard.type('> undo');
    await expect(selectedOption).toHaveAttribute('aria-disabled', 'true');
    await expect(selectedOption).toContainText('nothing to undo');
    await page.keyboard.press('Enter');
    await expect(palette).toBeVisible();
    await page.keyboard.press('Escape');
    await expect(palette).toHaveCount(0);
    await expect(page.locator('[data-hostname="km7-a2"] [data-card]')).toBeFocused();

    await page.keyboard.press('Control+k');
    await page.keyboard.type('#');
    await expect(selectedOption).toContainText(/#[A-F][1-4] .*km7-/);
    await page.keyboard.press('Enter');
    await expect(page.locator('[data-canvas] [data-card]:focus')).toHaveCount(1);

    await page.keyboard.press('Control+k');
    await page.keyboard.type('theme');
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await expect(page.locator('html')).toHaveAttribute('data-theme', 'slate');

    served.app.start();
    await expect(page.getByRole('link', { name: 'Run' })).toBeVisible();
    await page.keyboard.press('Alt+4');
    await expect(page.locator('[data-run-status]')).toHaveText(/failed \d/);
    await page.keyboard.press('Control+k');
    await page.keyboard.type('@a3 step');
    await page.keyboard.press('Enter');
    await expect(page.locator('.log-head')).toContainText('km7-a3');
    await page.keyboard.press('Control+k');
    await page.keyboard.type('roll back');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('dialog').getByRole('textbox')).toBeFocused();
    // The palette does not open over a dialog.
    await page.keyboard.press('Control+k');
    await expect(palette).toHaveCount(0);
    await page.keyboard.press('Escape');
    await page.keyboard.press('Alt+1');
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  });

  test('opens with its button and runs the clicked command', async ({ page, served }) => {
    await page.goto(served.server.url);
    await page.getByRole('button', { name: 'Search or run a command' }).click();
    await page.getByRole('option', { name: /Review plan: Apply km7/ }).click();
    await expect(page.getByRole('heading', { name: 'Apply: cluster km7' })).toBeVisible();
  });

  test('the legend opens with one key', async ({ page, served }, info) => {
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    await page.keyboard.press('?');
    const legend = page.getByRole('dialog', { name: 'Legend' });
    await expect(legend.getByRole('listitem').filter({ hasText: 'no change' })).toBeVisible();
    await expect(legend.getByRole('button', { name: /Close/ })).toBeFocused();
    await expectAccessible(page, 'the legend');
    await page.screenshot({ path: info.outputPath('legend.png') });
    await page.keyboard.press('Escape');
    await expect(legend).toHaveCount(0);
  });
});

test.describe('palette commands', () => {
  test.use({ options: { script: 'waits', pace: 5, empty: false } });

  test('add hosts from any screen, focus Start, and pause a run', async ({ page, served }) => {
    const act = actOn(page);
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Topology' }).click();
    await act('add hosts');
    await expect(page.getByRole('dialog', { name: 'Add hosts' })).toBeVisible();
    await page.keyboard.press('Escape');
    await act('edit cluster');
    await expect(page.getByRole('dialog', { name: 'Settings for km7' })).toBeVisible();
    await page.keyboard.press('Escape');
    await act('@km7-h4 show');
    await act('remove km7-h4');
    const removal = page.getByRole('dialog', { name: 'Remove km7-h4?' });
    await expect(removal).toBeVisible();
    await page.keyboard.press('Escape');
    await act('move agents');
    await expect(page.locator('[data-zone="agent"] [data-hostname="km7-h4"]')).toBeVisible();
    // A host that already has a role is no longer offered.
    await act('undo');
    await expect(page.locator('[data-zone="unassigned"] [data-hostname="km7-h4"]')).toBeVisible();
    await expect(removal).toHaveCount(0);
    await act('apply km7');
    await expect(page.locator('.plan > li')).toHaveCount(13);
    await act('switch plan uninstall');
    await expect(page.locator('.first-irreversible')).toBeVisible();
    await act('start button');
    await expect(page.getByRole('textbox')).toBeFocused();
    await act('switch plan apply');
    await expect(page.locator('.first-irreversible')).toHaveCount(0);
    await act('start button');
    await expect(page.getByRole('button', { name: 'Start', exact: true })).toBeFocused();
    await page.keyboard.press('Enter');
    await expect(page.locator('.band-ochre')).toBeVisible();
    await act('@km7-s2 step');
    await expect(page.locator('.matrix td.selected')).toHaveAttribute('data-step', 'join-servers/km7-s2');
    await act('pause');
    await expect(page.getByRole('dialog', { name: 'Pause the run on km7?' })).toBeVisible();
  });
});

test.describe('palette commands for terminals', () => {
  const terminals = frozenTerminals('2026-11-20T12:00:00Z');
  test.use({ options: { script: 'waits', pace: 5, empty: false, terminals } });

  test('open, broadcast, search and record', async ({ page, served }) => {
    const act = actOn(page);
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    await act('@km7-s1 open a terminal');
    await expect(page.locator('[data-terminal="km7-s1"]')).toBeVisible();
    await act('@km7-s2 open a terminal');
    const second = page.locator('[data-terminal="km7-s2"]');
    await expect(second).toBeVisible();
    await act('> broadcast');
    const bar = page.getByRole('region', { name: 'Broadcast' });
    await expect(bar).toContainText('typing on 2 hosts');
    await act('> exclude km7-s1');
    await expect(bar).toContainText('typing on 1 host');
    await act('> include km7-s1');
    await expect(bar).toContainText('typing on 2 hosts');
    await act('> stop broadcast');
    await expect(bar).toHaveCount(0);
    await act('> find');
    await expect(second.getByRole('textbox', { name: 'Find in km7-s2' })).toBeFocused();
    await page.keyboard.press('Escape');
    await act('> record');
    await expect(page.getByRole('dialog', { name: 'Record this terminal?' })).toBeVisible();
    await page.keyboard.press('Escape');
    const letters = () => second.locator('.xterm-rows').evaluate((rows) => getComputedStyle(rows).fontSize);
    const before = await letters();
    await act('> increase font size');
    await expect.poll(letters).not.toBe(before);
  });
});
