import { join } from 'node:path';
import type { Handlers } from '../../src/main/api/router.ts';
import { rootContext } from '../../src/main/platform/call-context.ts';
import { createWebServer } from '../../src/main/serve/web-server.ts';
import { MusterPage } from './run-page.ts';
import { expect, test } from './served-app.ts';

test.describe('an install', () => {
  // The run waits in the middle, so that it cannot finish before a slow browser has checked it.
  test.use({ options: { script: 'good', pace: 50, empty: false, holdBefore: 'install-initial-server' } });

  test('is reviewed, started and followed to its end, across a reload', async ({ page, served }) => {
    const muster = new MusterPage(page);
    await page.goto(served.server.url);
    await expect(page).toHaveURL(/\/(#\/fleet)?$/);
    await expect(muster.node('km7-s1')).toHaveAttribute('data-status', 'pending');
    await muster.startInstall();
    await muster.watchToEnd('prepare-hosts/km7-a5', 120_000, served.app.releasePhase);
    await expect(page.getByText('All phases done in')).toBeVisible();
    await page.getByRole('link', { name: 'Fleet' }).click();
    for (const host of ['km7-s1', 'km7-s2', 'km7-s3', 'km7-a1', 'km7-a5']) {
      await expect(muster.node(host)).toHaveAttribute('data-status', 'active');
    }
  });

  test('saves a report', async ({ page, served }) => {
    served.app.start();
    await page.goto(served.server.url);
    await page.getByRole('button', { name: 'Open run' }).click();
    const screen = new MusterPage(page);
    const html = await screen.saveReport('HTML');
    expect(html.name).toMatch(/^km7-run-.*\.html$/);
    expect(html.content.toString()).toMatch(/^html of run-/);
    expect((await screen.saveReport('PDF')).name).toMatch(/\.pdf$/);
  });

  test('does not start when its plan is opened', async ({ page, served }) => {
    await page.goto(served.server.url);
    await page.getByRole('button', { name: 'Install…', exact: true }).click();
    await expect(page).toHaveURL(/#\/plan\/cluster-km7$/);
    await expect(page.locator('.plan > li')).toHaveCount(13);
    await page.getByRole('button', { name: 'Cancel', exact: true }).click();
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    expect(served.app.journal.runsOf(null)).toEqual([]);
  });
});

test.describe('a run that waits', () => {
  test.use({ options: { script: 'waits', pace: 10, empty: false } });

  test.beforeEach(async ({ page, served }) => {
    served.app.start();
    await page.goto(served.server.url);
    await page.getByRole('button', { name: 'Open run' }).click();
    await expect(page.locator('.band')).toContainText(
      'km7-s2 is waiting for its etcd member to become a voter',
    );
  });

  test('shows the condition, the last reason and the elapsed time', async ({ page }) => {
    const band = page.locator('.band');
    await expect(band).toContainText(/last status: raft index .* entries behind/);
    await expect(band).toContainText(/timeout \d+ min/);
    await expect(page.locator('.band-duration')).toHaveText(/^([3-9]|\d\d) s$/);
    await expect(page.locator('.notes-panel')).toContainText('km7-s2 is waiting');
    await expect(page.getByRole('img', { name: 'km7-a1 to km7-s1: open' })).toBeAttached();
  });

  test('is cancelled only after confirmation, and can be resumed', async ({ page }) => {
    const muster = new MusterPage(page);
    await page.keyboard.press('x');
    await expect(page.getByRole('button', { name: 'Keep running' })).toBeFocused();
    await page.keyboard.press('Enter');
    await expect(muster.state('running')).toBeVisible();
    await page.getByRole('button', { name: 'Cancel…' }).click();
    await page.keyboard.press('Enter');
    await expect(page.getByRole('button', { name: 'Cancel…' })).toBeFocused();
    await page.getByRole('button', { name: 'Cancel…' }).click();
    await page.getByRole('button', { name: 'Cancel now' }).click();
    await expect(muster.state('cancelled')).toHaveText(/cancelled \d\d:\d\d$/);
    await expect(page.getByRole('button', { name: 'Resume…' })).toBeVisible();
  });

  test('closes the cancel dialog when it ends, and does not reopen it on resume', async ({
    page,
    served,
  }) => {
    const muster = new MusterPage(page);
    const runId = served.app.journal.runsOf(null)[0]?.id;
    if (runId === undefined) throw new Error('no run');
    const emitStatus = (status: 'cancelled' | 'running') =>
      served.app.journal.append(runId, [{ type: 'run', status, error: null }]);
    const dialog = page.getByRole('dialog');
    for (const key of ['x', 'p']) {
      await page.keyboard.press(key);
      await expect(dialog).toBeVisible();
      emitStatus('cancelled');
      await expect(dialog).toHaveCount(0);
      emitStatus('running');
      await expect(muster.state('running')).toBeVisible();
      await expect(dialog).toHaveCount(0);
    }
  });

  test('can be operated with the keyboard', async ({ page }) => {
    const cell = page.locator('[data-step="join-servers/km7-s2"] button');
    await cell.focus();
    await page.keyboard.press('Enter');
    await expect(page.locator('.log-head')).toContainText('km7-s2 · Join servers');
    await page.keyboard.press('ArrowDown');
    await expect(page.locator('[data-step="join-servers/km7-s3"] button')).toBeFocused();
    await page.keyboard.press('ArrowLeft');
    const last = page.locator('[data-step="prepare-hosts/km7-s3"] button');
    await expect(last).toBeFocused();
    await page.keyboard.press('Tab');
    await expect(page.locator('.log :focus')).toHaveCount(1);
    await page.keyboard.press('Shift+Tab');
    await expect(last).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(page.locator('.log-head')).toContainText('whole run');
    await page.keyboard.press('F6');
    await expect(page.locator('.log button, .log [tabindex="0"]').first()).toBeFocused();
    // A waiting cell does not need attention.
    await page.keyboard.press('n');
    await expect(page.locator('.log-head')).toContainText('whole run');
    await page.keyboard.press('t');
    await expect(page.locator('html')).toHaveAttribute('data-theme', 'slate');
    await page.reload();
    await expect(page.locator('html')).toHaveAttribute('data-theme', 'slate');
  });

  test('can be filtered by status', async ({ page }) => {
    const waiting = page.locator('.legend').getByRole('button', { name: /^waiting/ });
    await waiting.click();
    await expect(page.locator('.matrix tbody tr:not(.group)')).toHaveCount(1);
    await expect(page.locator('.matrix .cell')).toHaveCount(1);
    await expect(waiting).toHaveText(/1/);
    await waiting.click();
    await expect(page.locator('.matrix tbody tr:not(.group)')).toHaveCount(9);
  });

  test('stays on screen when Muster stops, and shows since when', async ({ page, served }) => {
    await served.server.close();
    await expect(page.locator('.legend')).toContainText(
      /as of \d\d:\d\d · no connection to Muster for \d+ s/,
    );
    await expect(page.locator('.matrix .cell')).not.toHaveCount(0);
  });
});

test.describe('a run that failed', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test('shows where and why it failed, and can be resumed', async ({ page, served }) => {
    served.app.start();
    await page.goto(served.server.url);
    await expect(page.locator('.problems')).toContainText('The run on km7 failed');
    await expect(page.locator('.problems')).toContainText('To fix this');
    await page.locator('.problems').getByRole('button', { name: 'Open run' }).click();
    await expect(page.locator('[data-run-status]')).toHaveText(/failed \d\d:\d\d$/);
    const note = page.locator('.notes-panel .note', { hasText: 'km7-a3 failed in "Join other agents"' });
    await expect(note).toContainText('token CA hash does not match');
    await page.keyboard.press('n');
    await expect(page.locator('[data-step="join-agents/km7-a3"] button')).toBeFocused();
    await expect(page.locator('.log-head')).toContainText('km7-a3');
    await page.getByRole('button', { name: 'Resume…' }).click();
    const dialog = page.getByRole('dialog');
    await expect(dialog).toContainText('Resumes at phase 9 of 13: Join first agent.');
    await dialog.getByRole('button', { name: 'Resume' }).click();
    await expect(dialog).toContainText('it cannot be resumed');
  });
});

test.describe('an uninstall that stopped', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test('is resumed only after the name of the cluster was typed again', async ({ page, served }) => {
    served.app.start();
    const { handlers } = served.app;
    const names: string[] = [];
    const planResume = handlers['runs.resumePlan'];
    Object.assign(handlers, {
      'runs.resumePlan': async (request) => ({
        ...(await planResume(request)),
        uninstalls: ['km7-a1', 'km7-s1'],
      }),
      'runs.resume': ({ input: { runId, typedName } }) => {
        names.push(typedName);
        return { runId };
      },
    } satisfies Partial<Handlers>);
    await page.goto(served.server.url);
    await page.locator('.problems').getByRole('button', { name: 'Open run' }).click();
    await page.getByRole('button', { name: 'Resume…' }).click();
    const dialog = page.getByRole('dialog');
    await expect(dialog).toContainText('This uninstalls cluster km7 and deletes its data');
    await expect(dialog).toContainText('km7-a1, km7-s1');
    const uninstall = dialog.getByRole('button', { name: 'Uninstall' });
    await expect(uninstall).toBeDisabled();
    await dialog.getByRole('textbox').fill('km');
    await expect(uninstall).toBeDisabled();
    await dialog.getByRole('textbox').fill('km7');
    await uninstall.click();
    await expect(dialog).toBeHidden();
    expect(names).toEqual(['km7']);
  });
});

test.describe('a run whose site file was edited since', () => {
  test.use({ options: { script: 'pauses', pace: 5, empty: false } });

  test('resumes only after the change is accepted', async ({ page, served }) => {
    const runId = served.app.start();
    await page.goto(served.server.url);
    await page.locator('.problems').getByRole('button', { name: 'Open run' }).click();
    await page.getByRole('button', { name: 'Resume…' }).click();
    const dialog = page.getByRole('dialog');
    await expect(dialog).toContainText('cluster.cni: canal -> cilium');
    const resumeButton = dialog.getByRole('button', { name: 'Resume' });
    await expect(resumeButton).toBeDisabled();
    await dialog.getByRole('checkbox').focus();
    await page.keyboard.press('Space');
    await expect(resumeButton).toBeEnabled();
    await page.keyboard.press('Space');
    await expect(resumeButton).toBeDisabled();
    await page.keyboard.press('Space');
    const { handlers } = served.app;
    const shown = await handlers['runs.resumePlan']({ ctx: rootContext(), input: { runId } });
    const other = shown.changes.map((change) => ({ ...change, details: ['cluster.cni: canal -> calico'] }));
    Object.assign(handlers, { 'runs.resumePlan': () => ({ ...shown, changes: other }) });
    await resumeButton.click();
    // The checkbox accepted the change that was shown. The new change must be accepted separately.
    await expect(dialog).toContainText('cluster.cni: canal -> calico');
    await expect(dialog).toContainText('it cannot be resumed');
    await expect(dialog.getByRole('checkbox')).not.toBeChecked();
    await expect(resumeButton).toBeDisabled();
  });
});

test.describe('a run that is rolled back', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test.beforeEach(async ({ page, served }) => {
    served.app.start();
    await page.goto(served.server.url);
    await page.locator('.problems').getByRole('button', { name: 'Open run' }).click();
    await expect(page.locator('[data-run-status]')).toHaveText(/failed \d/);
  });

  test('lists its steps, needs the name typed, and is followed to its end, all by keyboard', async ({
    page,
  }) => {
    const muster = new MusterPage(page);
    await page.keyboard.press('b');
    const dialog = page.getByRole('dialog');
    await expect(dialog.getByRole('radio', { name: /Only failed hosts: km7-a3/ })).toBeChecked();
    await expect(dialog.locator('.rollback-list li')).not.toHaveCount(0);
    const name = dialog.getByRole('textbox');
    await expect(name).toBeFocused();
    const start = dialog.getByRole('button', { name: /^Roll back \d+ steps?$/ });
    await expect(start).toBeDisabled();
    await page.keyboard.type('km7');
    await expect(start).toBeEnabled();
    await dialog.getByRole('radio', { name: /The whole run/ }).focus();
    await page.keyboard.press('Space');
    await expect(dialog.locator('.rollback-list')).toContainText('Install initial server');
    // A name that was typed for one host's steps does not confirm another list.
    await expect(name).toHaveValue('');
    await expect(start).toBeDisabled();
    await expect(dialog.locator('.rollback-list')).toContainText('km7-s3, then km7-s2');
    await name.focus();
    await page.keyboard.type('km8');
    await page.keyboard.press('Enter');
    await expect(start).toBeDisabled();
    await page.keyboard.press('Backspace');
    await page.keyboard.type('7');
    await expect(start).toBeEnabled();
    await page.keyboard.press('Enter');
    await expect(dialog).toHaveCount(0);
    await expect(muster.state('rolled-back')).toBeVisible();
    await expect(page.getByText('This run was rolled back')).toBeVisible();
    await expect(page.getByRole('button', { name: /Roll back/ })).toHaveCount(0);
  });

  test('changes nothing if the dialog is closed', async ({ page, served }) => {
    const button = page.getByRole('button', { name: 'Roll back…' });
    await button.click();
    await expect(page.getByRole('dialog').getByRole('textbox')).toBeFocused();
    await page.keyboard.press('Escape');
    await expect(page.getByRole('dialog')).toHaveCount(0);
    await expect(button).toBeFocused();
    expect(served.app.journal.runsOf(null)[0]?.status).toBe('stopped');
  });
});

test.describe('a refused rollback', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false, holdBefore: 'rollback' } });

  for (const leaves of [false, true]) {
    test(`shows the reason ${leaves ? 'on the run screen after the dialog is closed' : 'in the dialog'}`, async ({
      page,
      served,
    }) => {
      served.app.start();
      await page.goto(served.server.url);
      await page.locator('.problems').getByRole('button', { name: 'Open run' }).click();
      await page.getByRole('button', { name: 'Roll back…' }).click();
      const dialog = page.getByRole('dialog');
      await dialog.getByRole('textbox').fill('km7');
      await page.keyboard.press('Enter');
      await expect(dialog).toContainText('Locking the cluster');
      if (leaves) {
        await dialog.getByRole('button', { name: 'Cancel', exact: true }).click();
        await expect(dialog).toHaveCount(0);
      }
      served.app.releasePhase();
      const errorArea = leaves ? page.locator('.notes-panel') : dialog;
      await expect(errorArea).toContainText('Cluster km7 is locked by mika@other.');
    });
  }
});

test.describe('the address', () => {
  test('works once, and tells a second browser how to get a new one', async ({ page, served, browser }) => {
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    expect(page.url()).not.toContain('token');
    const otherPage = await browser.newPage();
    await otherPage.goto(served.server.url);
    await expect(otherPage.getByText('This link works only once')).toBeVisible();
    await otherPage.close();
    await page.reload();
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  });
});

test.describe('another address', () => {
  test('opens in a tab whose first address was already used', async ({ page, served, browser }) => {
    await page.goto(served.server.url);
    const otherPage = await browser.newPage();
    await otherPage.goto(served.server.url);
    await expect(otherPage.getByText('This link works only once')).toBeVisible();
    await served.server.close();
    const rendererDirectory = join(import.meta.dirname, '../../out/renderer');
    const again = await createWebServer({ handlers: served.app.handlers, rendererDirectory, port: 0 });
    await otherPage.goto(again.url);
    await expect(otherPage.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    expect(otherPage.url()).not.toContain('token');
    await otherPage.close();
    await again.close();
  });
});

test.describe('an empty app', () => {
  test.use({ options: { script: 'good', pace: 5, empty: true } });

  test('explains how to get started', async ({ page, served }) => {
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'No hosts yet' })).toBeVisible();
    await expect(page.getByRole('button', { name: 'Choose a file…' })).toBeVisible();
  });
});
