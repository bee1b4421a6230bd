import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parse } from 'yaml';
import { inventories, SECRET } from '../support/inventories.ts';
import { dropFiles, expect, test } from './empty-app.ts';

test('imports a dropped inventory directory, then a pasted hosts file into the same site', async ({
  page,
  fresh,
}, info) => {
  for (const [name, content] of Object.entries(inventories.technoTim)) {
    const path = info.outputPath('inventory', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  }
  await page.goto(fresh.url);
  await expect(page.getByRole('button', { name: 'Add hosts…' })).toBeVisible();
  // Only the browser itself can drop a directory.
  const session = await page.context().newCDPSession(page);
  const data = { items: [], files: [info.outputPath('inventory')], dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
    await session.send('Input.dispatchDragEvent', { type, x: 300, y: 300, data });

  const dialog = page.getByRole('dialog', { name: 'Add hosts' });
  const preview = dialog.getByRole('region', { name: 'Preview' });
  await expect(preview).toContainText('metal_lb_mode');
  await expect(dialog.getByLabel('RKE2 or K3s version')).toHaveValue('v1.30.2+k3s2');
  expect(await page.content()).not.toContain(SECRET);
  await dialog.getByLabel('Site name').fill('Mill');
  await page.screenshot({ path: info.outputPath('import.png') });
  await dialog.getByRole('button', { name: 'Add 3 hosts' }).click();
  await expect(dialog).toHaveCount(0);
  const first = parse(fresh.siteFile());
  expect(first.credentials).toEqual({ tim: { user: 'tim', agent: true } });
  expect(first.clusters.main).toMatchObject({
    distribution: 'k3s',
    servers: { 'host-192-168-30-38': { initial: true } },
  });

  await page.getByRole('button', { name: 'Add hosts…' }).click();
  await dialog
    .getByRole('textbox', { name: /One host per line/ })
    .fill('127.0.0.1 localhost\n192.168.30.38 again\n192.168.30.50 spare.lan spare\n');
  await expect(preview).toContainText('again was skipped');
  await dialog.getByRole('button', { name: 'Add 1 host' }).click();
  await expect(dialog).toHaveCount(0);
  expect(parse(fresh.siteFile())).toEqual({
    ...first,
    hosts: { ...first.hosts, 'spare.lan': { address: '192.168.30.50', credential: 'tim' } },
  });
});

test('saves the hosts of an inventory without a version as spare hosts', async ({ page, fresh }) => {
  await page.goto(fresh.url);
  await expect(page.getByRole('button', { name: 'Add hosts…' })).toBeVisible();
  await dropFiles(page, [{ name: 'inventory.ini', content: inventories.kubespray['inventory.ini'] }]);
  const dialog = page.getByRole('dialog', { name: 'Add hosts' });
  await dialog.getByLabel('Site name').fill('Mill');
  await dialog.getByRole('button', { name: 'Add 4 hosts' }).click();
  await expect(page.getByRole('dialog', { name: 'Secrets for Mill' })).toBeVisible();
  expect(fresh.siteFile()).not.toMatch(new RegExp(`clusters|${SECRET}`));
});
