import type { Page } from '@playwright/test';
import { MusterPage } from './run-page.ts';
import { expect, test } from './served-app.ts';
import { test as realTest, TopologyPage } from './topology-app.ts';

const running = { script: 'good', pace: 5, empty: false, isRunning: true } as const;
const changesOn = (page: Page) => page.getByRole('region', { name: 'Changes' });
const startOn = (page: Page) => page.getByRole('button', { name: 'Start', exact: true });

test.describe('a running cluster', () => {
  test.use({ options: running });

  test('removes the nodes that were dragged out, after its name is typed', async ({ page, served }) => {
    const topology = new TopologyPage(page);
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Topology' }).click();
    await topology.startDrag('km7-s1', 'Spare hosts');
    await expect(topology.rule('Spare hosts')).toContainText(
      'km7-s1 will be drained and removed when the plan runs.',
    );
    await expect(topology.rule('Spare hosts')).toContainText('km7-s2 takes over as the initial server.');
    await topology.drop();
    await topology.drag('km7-a2', 'Spare hosts');
    await page.getByRole('button', { name: /^Save Ctrl S/ }).click();
    await expect(topology.card('km7-a2')).toHaveAttribute('data-kind', 'saved');
    await expect(topology.in('Spare hosts', 'km7-a2')).toContainText('will be removed');

    await page.getByRole('button', { name: /^Review plan/ }).click();
    const removals = changesOn(page).locator('[data-change="remove"]');
    await expect(removals).toHaveText([
      /km7-a2.*evict Deployment shop\/web/,
      /km7-s1.*2 of 2 voters healthy/,
    ]);
    await expect(page.getByRole('row', { name: /km7-s1 leaves 2 2/ })).toBeVisible();
    await expect(page.getByText('Hosts have not been checked yet')).toHaveCount(0);
    await page.getByLabel('Force the drain').check();
    await page.getByLabel('Drain timeout per node').selectOption('300');
    await expect(page.getByText('Updating the plan…')).toHaveCount(0);
    const name = page.getByLabel('This removes km7-a2, km7-s1 from km7.');
    await name.fill('km');
    await expect(startOn(page)).toBeDisabled();
    await name.fill('km7');
    await startOn(page).click();

    await expect(new MusterPage(page).state('done')).toBeVisible();
    expect(served.app.journal.runsOf(null)[0]?.plan.drain).toEqual({ force: true, timeoutSeconds: 300 });
    await expect(page.getByRole('rowheader', { name: /km7-a2/ })).toBeVisible();
    await page.getByRole('link', { name: 'Fleet' }).click();
    await expect(page.getByRole('region', { name: 'Spare hosts' })).toContainText('km7-a2');
  });

  test('removes a node without a mouse', async ({ page, served }) => {
    const { keyboard } = page;
    await page.goto(served.server.url);
    await page.getByRole('link', { name: 'Topology' }).press('Enter');
    await page.locator('[data-hostname="km7-a1"] [data-card]').focus();
    for (const key of ['Space', 'ArrowRight', 'Enter']) await keyboard.press(key);
    await expect(new TopologyPage(page).in('Spare hosts', 'km7-a1')).toContainText('will be removed');
    await keyboard.press('Control+Enter');
    await changesOn(page).getByRole('button', { name: 'and 2 more' }).press('Enter');
    await expect(changesOn(page)).toContainText('shop/logs');
    await page.getByLabel('Force the drain').focus();
    for (const key of ['Tab', 'Tab']) await keyboard.press(key);
    await keyboard.type('km7');
    await keyboard.press('Enter');
    await expect(new MusterPage(page).state('done')).toBeVisible();
  });
});

test.describe('a running cluster of 2 000', () => {
  test.use({ options: { ...running, moreAgents: 2000 } });

  test('has no changes until a restart is requested, and then lists the agents in one row', async ({
    page,
    served,
  }) => {
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    await page.keyboard.press('Control+k');
    await page.keyboard.type('apply km7');
    await page.getByRole('option', { name: /Review plan: Apply km7/ }).click();
    await expect(changesOn(page).getByRole('heading')).toHaveText('No changes');
    await expect(page.getByLabel('Force the drain')).toHaveCount(0);
    await page.getByLabel('Restart the services').check();
    await expect(changesOn(page).getByRole('listitem')).toHaveCount(2);
    await changesOn(page).getByRole('button', { name: 'and 1999 more' }).click();
    await expect(changesOn(page)).toContainText('r24-n68');
    await expect(startOn(page)).toBeEnabled();
  });
});

realTest('saves a reassignment, and cancels it when the node is dragged back', async ({ page, mill }) => {
  const { stores } = mill.app.deps;
  const [cluster] = stores.clusters.list();
  if (cluster === undefined) throw new Error('the site has no cluster');
  for (const { hostname } of stores.nodes.ofCluster(cluster.id)) mill.install(hostname);
  stores.clusters.setInstallStage(cluster.id, 'completed');
  const saved = () =>
    stores.nodes
      .ofCluster(cluster.id)
      .map(({ hostname, reassignment, isInitial }) => `${hostname} ${isInitial ? 'initial' : reassignment}`)
      .toSorted();
  const topology = new TopologyPage(page);
  const save = async () => {
    await page.getByRole('button', { name: /^Save Ctrl S/ }).click();
    await expect(page.getByText('No unsaved changes.')).toBeVisible();
  };
  await topology.open(mill.server.url);
  await topology.drag('m-s1', 'Spare hosts');
  await topology.drag('m-a1', 'Servers');
  await save();
  expect(saved()).toEqual(['m-a1 server', 'm-a2 null', 'm-s1 spare', 'm-s2 initial', 'm-s3 null']);
  await expect(topology.in('Servers', 'm-a1')).toContainText('becomes a server');
  await topology.card('m-s1').click();
  await expect(page.getByRole('button', { name: 'Remove from site…' })).toHaveCount(0);

  await topology.drag('m-s1', 'Servers');
  await topology.drag('m-a1', 'Agents');
  await save();
  expect(saved()).toEqual(['m-a1 null', 'm-a2 null', 'm-s1 null', 'm-s2 initial', 'm-s3 null']);
});
