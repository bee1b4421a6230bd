import type { Handlers } from '../../src/main/api/router.ts';
import { sampleLiveState } from '../support/app/sample-live-state.ts';
import { expectAccessible } from './accessible.ts';
import { expect, test } from './served-app.ts';

test.use({ options: { script: 'good', pace: 5, empty: false, isRunning: true } });

test('shows the live state of a cluster with its age, and refreshes it', async ({ page, served }, info) => {
  await page.goto(served.server.url);
  const open = page.getByRole('region', { name: 'Live state', exact: true }).getByRole('button');
  await open.click();
  const dialog = page.getByRole('dialog', { name: /^Live state of / });
  await expect(dialog).toContainText('km7-s3 is not Ready');
  await expect(dialog.getByRole('table', { name: 'etcd' })).toContainText('voter, leader');
  await expectAccessible(page, 'the live state');
  await page.screenshot({ path: info.outputPath('live-state.png') });
  await expect(dialog).toContainText(/, ([2-9]|\d\d) s ago/);
  await dialog.getByRole('button', { name: 'Refresh' }).click();
  await expect(dialog).toContainText(/, [01] s ago/);
  await page.keyboard.press('Escape');
  await page.screenshot({ path: info.outputPath('fleet.png') });

  await page.getByRole('link', { name: 'Topology' }).click();
  await expect(page.getByRole('main', { name: 'Topology' })).toBeVisible();
  await page.screenshot({ path: info.outputPath('topology.png') });
  await open.click();
  await expect(dialog).toContainText('km7-s3 is not Ready');
});

test('refreshes the summary on the fleet and topology screens until that is turned off', async ({
  page,
  served,
}) => {
  const reads: boolean[] = [];
  const { handlers } = served.app;
  const read = handlers['clusters.live'];
  Object.assign(handlers, {
    'clusters.live': (request) => {
      if (request.input.clusterId !== 'cluster-km7') return read(request);
      reads.push(request.input.isBackground);
      return { ...sampleLiveState(), missingNodes: reads.length > 1 ? ['km7-a1'] : [] };
    },
  } satisfies Partial<Handlers>);
  await page.clock.install();
  await page.goto(served.server.url);
  const summary = page.getByRole('region', { name: 'Live state', exact: true });
  await expect(summary).toContainText('2 of 3 nodes Ready');
  await expect(summary).toContainText('Requested: 4.4 / 12 CPUs');
  await expect(page.locator('[data-cluster="km7"]')).toContainText('degraded');
  await page.clock.fastForward(61_000);
  await expect(page.locator('[data-node="km7-a1"]')).toContainText('missing from the cluster');
  await expectAccessible(page, 'the summary');

  await page.getByRole('link', { name: 'Topology' }).click();
  await expect(page.getByRole('main', { name: 'Topology' })).toContainText('2 of 4 nodes Ready');
  await expect(page.locator('[data-hostname="km7-a1"]')).toContainText('missing');
  await summary.getByLabel('Refresh automatically').uncheck();
  await page.clock.fastForward(180_000);
  await expect(summary).toContainText('read 3 min ago');
  await page.reload();
  await expect(summary).toContainText('not read yet');
  expect(reads).toEqual([true, true]);
});
