import { expect } from '@playwright/test';
import { expectAccessible } from './accessible.ts';
import { siteText, TopologyPage, test } from './topology-app.ts';
import { wireOf } from './wire.ts';

test.describe('the settings of a host', () => {
  test('are edited for several hosts at once, and keep mixed values', async ({ page, mill }) => {
    const topology = new TopologyPage(page);
    await topology.open(mill.server.url);
    const card = (name: string) => topology.card(name).getByRole('button').first();
    const labels = page.getByLabel('Labels, one per line');
    await card('m-a1').click();
    await page.getByRole('button', { name: 'Edit settings…' }).click();
    await labels.fill('rack=1');
    await page.getByRole('button', { name: 'Apply to draft', exact: true }).click();
    await card('m-a2').click({ modifiers: ['Shift'] });
    await page.getByRole('button', { name: 'Edit 2 hosts…' }).click();
    const form = page.getByRole('form', { name: 'Settings for 2 hosts' });
    await expect(form).toContainText(
      'These differ between the hosts and stay unchanged: rack (1, not set on 1)',
    );
    await expectAccessible(page, 'the settings of several hosts');
    await labels.fill('zone=b');
    await page.getByLabel('Variables (config.yaml options), one per line').fill('debug: true');
    await page.getByRole('button', { name: 'Apply to 2 hosts' }).click();
    for (const name of ['m-a1', 'm-a2'])
      await expect(topology.card(name)).toHaveAttribute('data-kind', 'draft');
    await page.keyboard.press('Control+z');
    await expect(topology.card('m-a2')).toHaveAttribute('data-kind', 'saved');
    await page.keyboard.press('Control+Shift+z');
    await page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(topology.card('m-a2')).toHaveAttribute('data-kind', 'saved');
    await expect
      .poll(() => mill.siteFile())
      .toMatch(/m-a1:[^-]*rack: "?1"?\s+zone: b[\s\S]*m-a2:\s+address: 10.0.0.22\s+labels:\s+zone: b/);
    expect(mill.siteFile().match(/debug: true/g)).toHaveLength(2);
    await card('m-a2').press('j');
    await expect(topology.rule('Agents')).toContainText(
      'm-a2 joins through m-s1:9345, like all other nodes.',
    );
    await page.getByRole('button', { name: 'Dismiss' }).click();
    await expect(topology.rule('Agents')).not.toContainText('9345');
  });

  test('are edited, saved and exported to the site file', async ({ page, mill }) => {
    const topology = new TopologyPage(page);
    await topology.open(mill.server.url);
    await topology.card('m-a1').getByRole('button').first().click();
    await page.getByRole('button', { name: 'Edit settings…' }).click();
    const form = page.getByRole('form', { name: 'Settings for m-a1' });
    await expect(form.locator('input').first()).toBeFocused();
    await form.getByLabel('Labels, one per line').fill('rack 2');
    await form.getByRole('button', { name: 'Apply to draft' }).click();
    await expect(form.getByRole('alert')).toContainText('"rack 2": it has no "=".');
    await form.getByLabel('Labels, one per line').fill('rack=2');
    await form.getByLabel('Taints, one per line').fill('dedicated=db:NoSchedule');
    await form.getByLabel('Variables (config.yaml options), one per line').fill('debug: true');
    await form.getByLabel('External address').fill('192.0.2.21');
    await form.getByLabel('external', { exact: true }).check();
    await form.getByRole('button', { name: 'Apply to draft' }).click();
    await expect(page.locator('.properties')).toContainText('192.0.2.21');
    await expect(page.getByRole('button', { name: 'Edit settings…' })).toBeFocused();
    await expect(topology.card('m-a1')).toHaveAttribute('data-kind', 'draft');
    await page.getByRole('button', { name: /^Save Ctrl/ }).click();
    await expect(topology.card('m-a1')).toHaveAttribute('data-kind', 'saved');
    const set = `  m-a1:
    address: 10.0.0.21
    externalAddress: 192.0.2.21
    useExternalAddress: true
    labels:
      rack: "2"
    taints:
      - dedicated=db:NoSchedule
    variables:
      debug: true
`;
    expect(mill.siteFile()).toBe(siteText.replace('  m-a1:\n    address: 10.0.0.21\n', set));
  });
});

test('an open settings form does not overwrite what another window saves', async ({
  page,
  context,
  mill,
}) => {
  const topology = new TopologyPage(page);
  await topology.open(mill.server.url);
  const second = new TopologyPage(await context.newPage());
  await second.page.goto(page.url());
  const open = async (at: TopologyPage) => {
    await at.card('m-a1').getByRole('button').first().click();
    await at.page.getByRole('button', { name: 'Edit settings…' }).click();
    return at.page.getByRole('form', { name: 'Settings for m-a1' });
  };
  const form = await open(topology);
  await form.getByLabel('Taints, one per line').fill('dedicated=db:NoSchedule');
  const other = await open(second);
  await other.getByLabel('Labels, one per line').fill('rack=2');
  await other.getByRole('button', { name: 'Apply to draft' }).click();
  await second.page.getByRole('button', { name: /^Save Ctrl/ }).click();
  await expect.poll(() => mill.siteFile()).toContain('rack: "2"');
  await expect(second.card('m-a1')).toHaveAttribute('data-kind', 'saved');
  await form.getByRole('button', { name: 'Apply to draft' }).click();
  await page.getByRole('button', { name: /^Save Ctrl/ }).click();
  await expect(topology.card('m-a1')).toHaveAttribute('data-kind', 'saved');
  expect(mill.siteFile()).toMatch(/labels:\s+rack: "2"\s+taints:\s+- dedicated=db:NoSchedule/);
});

test.describe('saved clusters and hosts', () => {
  test('can be edited and removed on the topology screen', async ({ page, mill }, info) => {
    const topology = new TopologyPage(page);
    await topology.open(mill.server.url);
    await page.getByRole('button', { name: 'Edit cluster…', exact: true }).click();
    const dialog = page.getByRole('dialog', { name: 'Settings for mill' });
    await expect(dialog.getByLabel('Version')).toBeFocused();
    await dialog.getByLabel('Bundle directory').fill('stick/rke2');
    await expect(dialog).toContainText('Enter the full path of the directory');
    await dialog.getByLabel('Bundle directory').fill('/media/stick/rke2');
    await page.screenshot({ path: info.outputPath('settings.png') });
    await dialog.getByRole('button', { name: 'Save' }).click();
    await expect(dialog).toHaveCount(0);
    expect(mill.siteFile()).toContain('    bundle: /media/stick/rke2\n');

    await topology.card('m-h3').click();
    await page.getByRole('button', { name: 'Remove from site…' }).click();
    await page.screenshot({ path: info.outputPath('remove.png') });
    await page.getByRole('dialog', { name: 'Remove m-h3?' }).getByRole('button', { name: 'Remove' }).click();
    await expect(topology.card('m-h3')).toHaveCount(0);
    expect(mill.siteFile()).not.toContain('m-h3');

    await page.getByRole('button', { name: 'Edit cluster…', exact: true }).click();
    await dialog.getByRole('button', { name: 'Remove cluster…' }).click();
    await page
      .getByRole('dialog', { name: 'Remove cluster mill?' })
      .getByRole('button', { name: 'Remove' })
      .click();
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    expect(mill.siteFile()).not.toContain('clusters:');
    expect(mill.siteFile()).toContain('m-s1:');
  });

  test("are removed without navigating away from the user's new screen", async ({ page, mill }) => {
    const wire = await wireOf(page);
    const topology = new TopologyPage(page);
    await topology.open(mill.server.url);
    const { promise, resolve } = Promise.withResolvers<void>();
    wire.before = (message) => (message.includes('clusters.remove') ? promise : Promise.resolve());
    await page.getByRole('button', { name: 'Edit cluster…', exact: true }).click();
    await page.getByRole('button', { name: 'Remove cluster…' }).click();
    await page.getByRole('button', { name: 'Remove', exact: true }).click();
    await expect(page.getByRole('button', { name: 'Remove', exact: true })).toBeDisabled();
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');
    await expect(page.getByRole('dialog')).toHaveCount(0);
    resolve();
    await expect(page.getByText('This cluster was not found on this laptop.')).toBeVisible();
    await expect(page.getByRole('heading', { name: 'Fleet' })).toHaveCount(0);
  });
});
