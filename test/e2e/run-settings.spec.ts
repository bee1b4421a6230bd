import type { Handlers } from '../../src/main/api/router.ts';
import { saveLearnedProfile } from '../../src/main/use-cases/clusters/learned-profile.ts';
import { clusterNamed } from '../../src/main/use-cases/sites/sites.ts';
import { importAccepted } from '../support/accepted-site.ts';
import { siteText } from '../support/site-text.ts';
import { expectAccessible } from './accessible.ts';
import { type EmptyApp, test as real } from './empty-app.ts';
import { expect, test } from './served-app.ts';

function importCluster({ app }: EmptyApp, settings: readonly string[] = []) {
  const text = siteText({ hosts: { s1: ['address: 192.0.2.1'] }, servers: ['s1'], settings });
  importAccepted(app.deps, { text, fileName: 'site.yaml', directory: null });
  return clusterNamed(app.deps, null).id;
}

real('saves the timeout of a phase from the plan, and restores its default', async ({ page, fresh }) => {
  importCluster(fresh);
  await page.goto(fresh.url);
  await page.getByRole('link', { name: 'Plan', exact: true }).click();
  await page.getByRole('button', { name: 'Uninstall', exact: true }).click();
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Uninstall');
  await page.locator('[data-phase="connect"] .plan-row').click();
  const timeout = page.getByLabel(/^Timeout of /);
  await timeout.selectOption('45');
  await expect(timeout).toHaveValue('45');
  expect(fresh.siteFile()).toContain('connect: 45');
  await timeout.selectOption('');
  await expect(timeout).toContainText('Default (');
  expect(fresh.siteFile()).not.toContain('timeouts');
});

real('edits and resets the onboarding profile', async ({ page, fresh }, info) => {
  const clusterId = importCluster(fresh, ['onboarding: { gitops: { author: Ada <ada@example.com> } }']);
  const reconciler = { tool: 'flux', namespace: 'flux-system', name: 'apps' } as const;
  saveLearnedProfile(fresh.app.deps, clusterId, {
    clusterUid: 'u',
    profile: { gitops: { required: true, reconciler } },
  });
  await page.goto(fresh.url);
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  await page.evaluate((id) => location.assign(`#/plan/${id}/onboard`), clusterId);
  const open = page.getByRole('button', { name: 'Edit profile…' });
  const dialog = page.getByRole('dialog');
  const save = dialog.getByRole('button', { name: 'Save' });
  await open.click();
  await expect(dialog.getByRole('row', { name: 'gitops.reconciler' })).toContainText('flux-system');
  await dialog.getByLabel('gitops.required').selectOption('false');
  await expectAccessible(page, 'the profile');
  await page.screenshot({ path: info.outputPath('profile.png') });
  await dialog.getByLabel('monitoring.nodeExporter').fill('exporter');
  await expect(save).toBeDisabled();
  await dialog.getByLabel('monitoring.nodeExporter').fill('');
  await save.click();
  await expect(dialog).toBeHidden();
  expect(clusterNamed(fresh.app.deps, null).onboarding).toEqual({
    gitops: { author: 'Ada <ada@example.com>', required: false },
  });

  await open.click();
  await dialog.getByLabel(/^Delete the learned values/).check();
  await dialog.getByRole('button', { name: 'Clear edits' }).click();
  await save.click();
  await expect(dialog).toBeHidden();
  await open.click();
  await expect(dialog).toContainText('has not learned this profile yet');
  expect(fresh.siteFile()).not.toContain('onboarding');
});

test.describe('a failed run', () => {
  test.use({ options: { script: 'fails', pace: 5, empty: false } });

  test('resumes with a longer timeout, and skips a phase only with a reason', async ({
    page,
    served,
  }, info) => {
    served.app.start();
    const sent: unknown[] = [];
    const readSnapshot = served.app.handlers['runs.snapshot'];
    Object.assign(served.app.handlers, {
      'runs.snapshot': (request) => {
        if (sent.length > 0) sent.push('the changed plan is loaded');
        return readSnapshot(request);
      },
      'runs.resume': ({ input: { runId, skip, timeouts } }) => {
        sent.push({ skip, timeouts });
        served.app.journal.append(runId, [{ type: 'run', status: 'running', error: null }]);
        return { runId };
      },
    } satisfies Partial<Handlers>);
    await page.goto(served.server.url);
    await page.locator('.problems').getByRole('button', { name: 'Open run' }).click();
    await page.getByRole('button', { name: 'Resume…' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('Skip a phase or edit a timeout').click();
    await expect(dialog.getByLabel('Skip Join other agents')).toHaveCount(0);
    await dialog.getByLabel('Timeout of Join other agents').selectOption('30');
    await dialog.getByLabel('Skip Verify').check();
    await expect(dialog.getByRole('button', { name: 'Resume' })).toBeDisabled();
    await dialog.getByLabel(/^Reason/).fill('checked by hand');
    await expectAccessible(page, 'the remaining phases');
    await page.screenshot({ path: info.outputPath('resume.png') });
    await dialog.getByRole('button', { name: 'Resume' }).click();
    await expect(dialog).toBeHidden();
    await expect
      .poll(() => sent)
      .toEqual([
        { skip: [{ phaseId: 'verify', reason: 'checked by hand' }], timeouts: { 'join-agents': 30 } },
        'the changed plan is loaded',
      ]);
  });
});
