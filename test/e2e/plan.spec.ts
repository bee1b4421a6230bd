import { MusterError } from '../../src/shared/model/error.ts';
import { MusterPage } from './run-page.ts';
import { expect, test } from './served-app.ts';

test.describe('a plan', () => {
  test.use({ options: { script: 'good', pace: 5, empty: false, holdBefore: 'start' } });

  test('does not start when Enter is pressed on a checkbox', async ({ page, served }) => {
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Plan', exact: true }).click();
    await page.getByLabel('Change only selected hosts').check();
    const start = page.getByRole('button', { name: 'Start', exact: true });
    await expect(start).toBeEnabled();
    await page.getByRole('checkbox', { name: 'km7-s2' }).press('Enter');
    expect(await start.isEnabled()).toBe(true);
  });

  test('shows its dry run, and reports a refused start even after the user has left', async ({
    page,
    served,
  }) => {
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Plan', exact: true }).click();
    await expect(page.getByRole('row', { name: /km7-s2 joins 2 2/ })).toBeVisible();
    await expect(page.getByText('18 min to 26 min, based on 3 earlier runs.')).toBeVisible();
    await page.getByRole('button', { name: 'Start dry run' }).click();
    await expect(page.getByText('1 would change · 1 no change · 1 unknown')).toBeVisible();
    await expect(page.locator('.diff .added').last()).toHaveText('+cni: <b>cilium</b>\n');
    await page.getByRole('button', { name: /Verify cluster/ }).click();
    await page.getByLabel('Skip this phase').check();
    const start = page.getByRole('button', { name: 'Start', exact: true });
    await expect(start).toBeDisabled();
    await page.getByRole('textbox').fill('proved by hand');
    await expect(page.locator('[data-phase="verify-cluster"]')).toContainText('skipped');
    await start.click();
    await expect(page.getByText('Checking the plan again')).toBeVisible();
    await page.getByRole('button', { name: 'Close' }).click();
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    served.app.releasePhase();
    const dialog = page.getByRole('dialog', { name: 'The run on km7 did not start' });
    await expect(dialog).toContainText('Wait until it has ended.');
    await dialog.getByRole('button', { name: 'Back to the plan' }).click();
    await expect(page).toHaveURL(/#\/plan\/cluster-km7$/);

    // A refusal belongs to its request, and does not hide the result of the next one.
    await page.getByRole('button', { name: 'Start', exact: true }).click();
    await expect(page.locator('.plan-notes')).toContainText('Cluster km7 has a run in progress.');
    Object.assign(served.app.handlers, {
      'runs.plan': () =>
        Promise.reject(new MusterError('bundle-unreadable', 'There is no bundle in /media.')),
    });
    await page.getByLabel('Pause after each batch').check();
    await expect(page.locator('.plan-notes')).toContainText('There is no bundle in /media.');
    await expect(page.locator('.plan-notes')).not.toContainText('has a run in progress');

    await page.goto(`${served.server.url.replace(/#.*/, '')}#/plan/cluster-gone`);
    await expect(page.getByText('This cluster was not found on this laptop.')).toBeVisible();
    await page.getByRole('button', { name: 'Back to the fleet' }).click();
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  });
});

test.describe('an uninstall', () => {
  test.use({ options: { script: 'good', pace: 5, empty: false } });

  test('is started only when the name was typed', async ({ page, served }) => {
    await page.goto(served.server.url);
    await page.getByRole('button', { name: 'Install…', exact: true }).click();
    await page.getByRole('button', { name: 'Uninstall' }).click();
    await expect(page.locator('.first-irreversible')).toContainText('No rollback from here on');
    const start = page.getByRole('button', { name: 'Start', exact: true });
    await page.getByRole('textbox').fill('km');
    await expect(start).toBeDisabled();
    // Spaces around the name are ignored.
    await page.getByRole('textbox').fill(' km7 ');
    await start.click();
    await expect(new MusterPage(page).state('done')).toBeVisible();
    expect(served.app.journal.runsOf(null)).toHaveLength(1);
  });
});

test.describe('a finding of a dry run', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test('has one button if Muster can fix it', async ({ page, served }, info) => {
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Plan', exact: true }).click();
    await page.getByRole('button', { name: 'Start dry run' }).click();
    const note = (host: string) => page.locator('.plan-notes .note').filter({ hasText: host });
    await expect(note('km7-a2')).toContainText('F143');
    await expect(note('km7-a2').getByRole('button')).toHaveCount(0);
    for (const theme of ['Paper', 'Slate', 'Sun']) {
      await page.getByRole('button', { name: theme, exact: true }).click();
      await page.screenshot({ path: info.outputPath(`fix-${theme}.png`) });
    }
    await note('km7-a3').getByRole('button', { name: 'Verify host keys…' }).click();
    const keysDialog = page.getByRole('dialog', { name: 'Verify host keys' });
    await expect(keysDialog.locator('[data-key-host]')).toHaveCount(1);
    await expect(keysDialog.locator('[data-key-host="km7-a3"]')).toBeVisible();
    await page.keyboard.press('Escape');
    await note('km7-a1').getByRole('button', { name: 'Edit host settings' }).click();
    await expect(page.locator('[data-hostname="km7-a1"] [data-card]')).toBeFocused();
    await expect(page.getByRole('complementary', { name: 'Properties' })).toContainText('km7-a1');
  });
});

test.describe('a plan for selected hosts', () => {
  test.use({ options: { script: 'good', pace: 5, empty: false, holdBefore: 'preflight' } });

  test('keeps its selection after a run was started', async ({ page, served }) => {
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Plan', exact: true }).click();
    await page.getByLabel('Change only selected hosts').check();
    await page.getByRole('checkbox', { name: 'km7-s1' }).check();
    await page.getByRole('button', { name: 'Start', exact: true }).click();
    await expect(page).toHaveURL(/run/);
    await page.getByRole('link', { name: 'Plan', exact: true }).click();
    await expect(page.getByLabel('Change only selected hosts')).toBeChecked();
  });
});
