import type { Page } from '@playwright/test';
import type { Handlers } from '../../src/main/api/router.ts';
import type { PlanRequest } from '../../src/shared/contract/runs.ts';
import { MusterError } from '../../src/shared/model/error.ts';
import { stepIdSchema } from '../../src/shared/model/ids.ts';
import { changeOf } from '../support/node-change.ts';
import { expect, test } from './served-app.ts';

test.use({ options: { script: 'good', pace: 5, empty: false, isRunning: true } });

const selectOperation = (page: Page, name: string) =>
  page.getByRole('group', { name: 'Operation' }).getByRole('button', { name, exact: true }).click();

for (const [label, option] of [
  ['Fix missing prerequisites', 'fix'],
  ['Other tooling joins the nodes', 'watchJoin'],
] as const) {
  test(`offers "${label}" when planning fails, and sends it only for Onboard`, async ({ page, served }) => {
    const requests: PlanRequest[] = [];
    const plan = served.app.handlers['runs.plan'];
    Object.assign(served.app.handlers, {
      'runs.plan': (request) => {
        const { operation, options } = request.input;
        requests.push(request.input);
        if (operation === 'onboard' && options[option] !== true)
          throw new MusterError('bad-input', 'No plan is possible.');
        return plan(request);
      },
    } satisfies Partial<Handlers>);
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Plan', exact: true }).click();
    await selectOperation(page, 'Onboard');
    await expect(page.getByText('No plan is possible.')).toBeVisible();
    await page.getByLabel(label).check();
    await expect(page.locator('[data-phase="check-security"] .plan-group')).toHaveText('Security');

    await selectOperation(page, 'Apply');
    await expect.poll(() => requests.at(-1)?.operation).toBe('install');
    await expect(page.getByLabel(label)).toHaveCount(0);
    expect(
      requests.filter(({ options }) => options[option] === true).map(({ operation }) => operation),
    ).toEqual(['onboard']);
  });
}

test('leads from a plan that only adds nodes to Onboard, and shows the Git diff', async ({
  page,
  served,
}, info) => {
  const plan = served.app.handlers['runs.plan'];
  Object.assign(served.app.handlers, {
    'runs.plan': async (request) => {
      const made = await plan({ ...request, input: { ...request.input, operation: 'install' } });
      const diff =
        '--- a/clusters/km7/nodes/kustomization.yaml\n+++ b/clusters/km7/nodes/kustomization.yaml\n@@ -3,3 +3,3 @@\n resources:\n-  # - km7-a3\n+  - km7-a3\n';
      return {
        ...made,
        stageBefore: 'completed',
        operation: request.input.operation,
        changes: [changeOf('join', 'km7-a3')],
        diffs: [
          {
            stepId: stepIdSchema.parse('activate-gitops/km7-a3'),
            title: 'Enable km7-a3: commit to branch main of git@git.km7.site:platform/fleet.git',
            diff,
          },
        ],
      };
    },
  } satisfies Partial<Handlers>);
  await page.goto(served.server.url);
  await page.getByRole('link', { name: 'Plan', exact: true }).click();
  await page.getByRole('button', { name: 'Plan onboarding' }).click();
  await expect(page.getByRole('heading', { level: 1 })).toContainText('Onboard');
  await expect(page.locator('.plan-diff .added').last()).toContainText('- km7-a3');
  await page.setViewportSize({ width: 1024, height: 768 });
  await page.screenshot({ path: info.outputPath('diff.png') });
});
