import { expect, test } from './empty-app.ts';
import { TopologyPage } from './topology-app.ts';

const themes = ['Slate', 'Sun', 'Paper'] as const;

test('builds a topology from an empty app, without a site file', async ({ page, fresh, wire }, info) => {
  await page.goto(fresh.url);
  await page.getByRole('button', { name: 'Add hosts…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Add hosts' });
  const typed = dialog.getByRole('textbox', { name: /One host per line/ });
  await expect(typed).toBeFocused();
  await typed.fill('10.0.0.11 node1\n10.0.0.12 node2\n10.0.0.300 node3\n10.0.0.11 node4\n');
  const list = dialog.getByRole('region', { name: 'Preview' });
  await expect(list.locator('[data-line="3"]')).toContainText('"10.0.0.300" is not an IP address.');
  await expect(list.locator('[data-line="4"]')).toContainText(
    'The address "10.0.0.11" is already used on line 1.',
  );
  await expect(dialog.getByText('2 invalid lines')).toBeVisible();
  await page.screenshot({ path: info.outputPath('problems.png') });
  await typed.fill('10.0.0.11 node1\n10.0.0.12 node2\n');
  await dialog.getByLabel('Address', { exact: true }).fill('10.0.0.13');
  await dialog.getByLabel('Name', { exact: true }).fill('node3');
  await page.keyboard.press('Enter');
  await expect(typed).toHaveValue('10.0.0.11 node1\n10.0.0.12 node2\n10.0.0.13 node3\n');
  await dialog.getByLabel('Site name').fill('Mill');
  await dialog.getByLabel('SSH user').fill('muster');
  await dialog.getByLabel('Authentication').selectOption('password');
  // The input survives leaving the dialog.
  await page.keyboard.press('Escape');
  await expect(dialog).toHaveCount(0);
  await page.getByRole('button', { name: 'Add hosts…' }).click();
  await expect(typed).toHaveValue('10.0.0.11 node1\n10.0.0.12 node2\n10.0.0.13 node3\n');
  await expect(dialog.getByLabel('Site name')).toHaveValue('Mill');
  await expect(dialog.getByLabel('Authentication')).toHaveValue('password');
  for (const theme of themes) {
    await page.evaluate((name) => {
      document.documentElement.dataset.theme = name;
    }, theme.toLowerCase());
    await page.screenshot({ path: info.outputPath(`hosts-${theme.toLowerCase()}.png`) });
  }
  await dialog.getByRole('button', { name: 'Add 3 hosts' }).click();

  const secrets = page.getByRole('dialog', { name: 'Secrets for Mill' });
  await secrets.getByLabel('Password for field', { exact: true }).fill('correct horse');
  await page.keyboard.press('Enter');
  await secrets.getByRole('button', { name: 'Done' }).click();
  expect(wire.join('\n')).not.toContain('correct horse');

  await page.getByRole('button', { name: 'Create cluster…' }).click();
  const cluster = page.getByRole('dialog', { name: 'New cluster' });
  await cluster.getByLabel('Name', { exact: true }).fill('mill');
  await cluster.getByLabel('Distribution').selectOption('k3s');
  await cluster.getByLabel('Bundle directory').fill('/media/stick/k3s');
  await page.screenshot({ path: info.outputPath('cluster.png') });
  await cluster.getByRole('button', { name: 'Create' }).click();

  await expect(page.getByRole('heading', { name: 'Topology of mill' })).toBeFocused();
  const topology = new TopologyPage(page);
  await topology.drag('node1', 'Servers');
  await topology.drag('node2', 'Agents');
  await page.getByRole('button', { name: 'Make node1 the initial server' }).click();
  await page.getByRole('button', { name: /^Save Ctrl/ }).click();
  await expect(topology.in('Servers', 'node1')).toHaveAttribute('data-kind', 'saved');
  await expect(page.getByRole('button', { name: /^Review plan/ })).toBeFocused();
  await page.screenshot({ path: info.outputPath('topology.png') });
  expect(fresh.siteFile()).toContain(
    '    servers:\n      node1:\n        initial: true\n    agents:\n      - node2\n',
  );
});

test('shows why hosts could not be saved, even after the user has left the fleet', async ({
  page,
  fresh,
}) => {
  let refuse: () => void = () => undefined;
  await page.routeWebSocket(/\/wire$/, (ours) => {
    const server = ours.connectToServer();
    ours.onMessage((message) => {
      const { id, name } = JSON.parse(String(message)) as { id: number; name?: string };
      if (name !== 'hosts.add') return server.send(message);
      const error = { code: 'database-busy', message: 'The database is held by another.', retryable: true };
      refuse = () => ours.send(JSON.stringify({ type: 'error', id, error }));
    });
  });
  await page.goto(fresh.url);
  await page.getByRole('button', { name: 'Add hosts…' }).click();
  const dialog = page.getByRole('dialog', { name: 'Add hosts' });
  await dialog.getByRole('textbox', { name: /One host per line/ }).fill('10.0.0.11 node1\n');
  await dialog.getByLabel('Site name').fill('Mill');
  await dialog.getByLabel('SSH user').fill('muster');
  await dialog.getByRole('button', { name: 'Add 1 host' }).click();
  await page.keyboard.press('Escape');
  await expect(dialog).toHaveCount(0);
  await page.keyboard.press('Control+k');
  await page.keyboard.type('all runs');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { name: 'History' })).toBeVisible();
  refuse();
  const errorDialog = page.getByRole('dialog', { name: 'The hosts were not saved' });
  await expect(errorDialog).toContainText('The database is held by another.');
  await errorDialog.getByRole('button', { name: 'Edit hosts' }).click();
  await expect(dialog.getByRole('textbox', { name: /One host per line/ })).toHaveValue('10.0.0.11 node1\n');
});

test.describe('many hosts', () => {
  test.use({ permissions: ['clipboard-read', 'clipboard-write'] });

  test('5,000 are pasted, shown and added', async ({ page, fresh }, info) => {
    await page.goto(fresh.url);
    await page.getByRole('button', { name: 'Add hosts…' }).click();
    const dialog = page.getByRole('dialog', { name: 'Add hosts' });
    const lines = Array.from(
      { length: 5000 },
      (_, n) => `10.1.${n >> 8}.${n & 255} rack-${n % 40}-node-${n}`,
    );
    await dialog.getByRole('textbox', { name: /One host per line/ }).focus();
    // This pastes like a user. Chromium takes minutes to insert this much text through an input method.
    await page.evaluate((text) => navigator.clipboard.writeText(text), lines.join('\n'));
    await page.keyboard.press('Control+V');
    await expect(dialog.getByText('5,000 hosts', { exact: true })).toBeVisible();
    expect(await dialog.locator('.host-list li').count()).toBeLessThan(60);
    await dialog.getByLabel('Site name').fill('Mill');
    await dialog.getByLabel('SSH user').fill('muster');
    await page.screenshot({ path: info.outputPath('many.png') });
    await dialog.getByRole('button', { name: 'Add 5,000 hosts' }).click();
    await expect(page.getByText('5,000 spare hosts')).toBeVisible();
    const rows = page.locator('.spare-host');
    await expect(rows.first()).toBeVisible();
    expect(await rows.count()).toBeLessThan(200);
    await page.locator('.fleet-list').evaluate((list) => list.scrollTo(0, list.scrollHeight));
    await expect(page.getByText('rack-39-node-4999', { exact: true })).toBeInViewport();
    await page.locator('.fleet-list').evaluate((list) => list.scrollTo(0, 0));
    await page.keyboard.press('/');
    await page.keyboard.type('rack-7 node-43');
    const found = page.getByRole('search', { name: 'Search the fleet' }).getByRole('status');
    await expect(found).toHaveText(/^[\d,]+ of 5,000 hosts$/);
    await expect(rows.first()).toContainText('rack-7-node-');
    await page.keyboard.press('Escape');
    await expect(found).toHaveCount(0);
    await page.screenshot({ path: info.outputPath('fleet.png') });
  });
});
