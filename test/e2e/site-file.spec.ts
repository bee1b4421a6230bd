import { rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Page } from '@playwright/test';
import { dropFiles, expect, test } from './empty-app.ts';
import { siteText } from './topology-app.ts';

const withSecrets = siteText
  .replace('    agent: true\n', '    password: stored\n    sudoPassword: ask\n')
  .replace(
    '    credential: field\n    servers',
    '    bundle: ./artifacts\n    credential: field\n    servers',
  );

test('a dropped site file is refused with line numbers, then fixed, previewed and imported', async ({
  page,
  fresh,
  wire,
}, info) => {
  await page.goto(fresh.url);
  await expect(page.getByRole('heading', { name: 'No hosts yet' })).toBeVisible();
  await page.screenshot({ path: info.outputPath('empty.png') });

  const dialog = page.getByRole('dialog', { name: 'Import a site file' });
  await dropFiles(page, [{ name: 'film.mkv', content: [0x1a, 0x45, 0xdf, 0xa3, 0xff] }]);
  await expect(dialog).toContainText('film.mkv is not a site file: it is not UTF-8 text.');
  await expect(dialog.getByRole('button', { name: 'Save' })).toHaveCount(0);
  await page.keyboard.press('Escape');

  await dropFiles(page, [
    { name: 'mill.yaml', content: withSecrets.replace('10.0.0.12', '10.0.0.512').replace('rke2', 'rke3') },
  ]);
  await expect(dialog).toContainText('mill.yaml has 2 problems. Nothing was saved.');
  await expect(dialog.locator('.site-problems')).toContainText('line 15');
  await expect(dialog.locator('.site-problems')).toContainText('10.0.0.512');
  await page.screenshot({ path: info.outputPath('problems.png') });
  await page.keyboard.press('Escape');

  await dropFiles(page, [{ name: 'mill.yaml', content: withSecrets }]);
  await expect(dialog).toContainText('Mill is a new site.');
  await expect(dialog.locator('[data-change="adds-host"]')).toContainText('m-s1');
  await expect(dialog.getByRole('button', { name: 'Save' })).toBeDisabled();
  await dialog.getByLabel('Directory of the site file').fill('/media/stick');
  expect(fresh.siteFile()).toBe('');
  for (const theme of ['Slate', 'Sun', 'Paper']) {
    await page.evaluate((name) => {
      document.documentElement.dataset.theme = name;
    }, theme.toLowerCase());
    await page.screenshot({ path: info.outputPath(`preview-${theme.toLowerCase()}.png`) });
  }
  await dialog.getByRole('button', { name: 'Save' }).click();

  const secrets = page.getByRole('dialog', { name: 'Secrets for Mill' });
  await expect(secrets).toContainText('2 secrets are missing.');
  expect(fresh.siteFile()).toBe(withSecrets);
  await secrets.getByLabel('Password for field', { exact: true }).fill('correct horse');
  await page.keyboard.press('Enter');
  await expect(secrets).toContainText('1 secret is missing.');
  await secrets.getByLabel('sudo password for field').fill('battery staple');
  await page.screenshot({ path: info.outputPath('secrets.png') });
  await page.keyboard.press('Enter');
  await expect(secrets).toContainText('All secrets are entered.');
  await secrets.getByRole('button', { name: 'Done' }).click();
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  await expect(page.locator('[data-node="m-s1"]')).toBeVisible();
  await page.screenshot({ path: info.outputPath('fleet.png') });

  for (const screen of ['Topology', 'Terminals']) {
    await page.getByRole('link', { name: screen }).click();
    await page.getByRole('main', { name: screen }).waitFor();
    await dropFiles(page, [{ name: 'mill.yaml', content: withSecrets }]);
    await expect(dialog).toContainText('No changes: everything in this file is already saved.');
    if (screen === 'Topology') await page.keyboard.press('Escape');
  }
  await expect(dialog.getByLabel('Directory of the site file')).toHaveValue('/media/stick');
  await page.keyboard.press('Escape');
  expect(wire.length).toBeGreaterThan(10);
  expect(wire.join('\n')).not.toMatch(/correct horse|battery staple/);
});

test('a site file that the system opens is previewed with its path', async ({ page, fresh }, info) => {
  const path = info.outputPath('mill.muster');
  await writeFile(path, withSecrets);
  fresh.app.offerSiteFile(path);
  await page.goto(fresh.url);
  await expect(page.getByRole('heading', { name: 'No hosts yet' })).toBeVisible();
  await page.evaluate(() => {
    location.hash = '#/open';
  });
  const dialog = page.getByRole('dialog', { name: 'Import a site file' });
  await expect(dialog).toContainText('Mill is a new site.');
  await expect(dialog.getByLabel('Directory of the site file')).toHaveValue(dirname(path));
  await page.reload();
  await expect(dialog).toContainText('Mill is a new site.');
  await dialog.getByRole('button', { name: 'Save' }).click();
  await expect(page.getByRole('dialog', { name: 'Secrets for Mill' })).toBeVisible();
  expect(fresh.siteFile()).toBe(withSecrets);

  await rm(path);
  await page.reload();
  await expect(dialog).toContainText(`The site file ${path} does not exist.`);
  await page.keyboard.press('Escape');
  await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
  expect(page.url()).toMatch(/#\/fleet$/);
});

/** Delays the page's first message for a call until the test releases it, changed or not. */
async function holding(page: Page, call: string) {
  let pending: ((change: (message: string) => string) => void) | null = null;
  let answers = 0;
  await page.routeWebSocket(/\/wire$/, (ours) => {
    const server = ours.connectToServer();
    ours.onMessage((message) => {
      if (pending !== null || !String(message).includes(call)) return server.send(message);
      pending = (change) => server.send(change(String(message)));
    });
    server.onMessage((message) => {
      answers += 1;
      ours.send(message);
    });
  });
  return {
    isPending: () => pending !== null,
    /** Releases the message, and resolves when a reply arrives. */
    letGo: async (change: (message: string) => string = (message) => message) => {
      const before = answers;
      pending?.(change);
      await expect.poll(() => answers).toBeGreaterThan(before);
    },
  };
}

test.describe('closing the dialog during an import', () => {
  const begin = async (page: Page, url: string) => {
    const wire = await holding(page, 'sites.import');
    await page.goto(url);
    await expect(page.getByRole('heading', { name: 'No hosts yet' })).toBeVisible();
    await dropFiles(page, [{ name: 'mill.yaml', content: withSecrets }]);
    const dialog = page.getByRole('dialog', { name: 'Import a site file' });
    await dialog.getByLabel('Directory of the site file').fill('/media/stick');
    await dialog.getByRole('button', { name: 'Save' }).click();
    await expect.poll(wire.isPending).toBe(true);
    await page.keyboard.press('Escape');
    await expect(dialog).toHaveCount(0);
    return wire;
  };

  test('asks no further questions', async ({ page, fresh }) => {
    const wire = await begin(page, fresh.url);
    await wire.letGo();
    await expect(page.locator('[data-node="m-s1"]')).toBeVisible();
    expect(fresh.siteFile()).toBe(withSecrets);
    await expect(page.getByRole('dialog')).toHaveCount(0);
  });

  test('still shows a refusal', async ({ page, fresh }) => {
    const wire = await begin(page, fresh.url);
    await wire.letGo((message) => message.replace(/"revision":\d+/, '"revision":99'));
    const errorDialog = page.getByRole('dialog', { name: 'mill.yaml was not saved' });
    await expect(errorDialog).toContainText('To fix this');
    await page.keyboard.press('Escape');
    await expect(errorDialog).toHaveCount(0);
    expect(fresh.siteFile()).toBe('');
  });
});

test('the preview of a dismissed file is not shown for the next file', async ({ page, fresh }) => {
  const wire = await holding(page, 'sites.preview');
  await page.goto(fresh.url);
  await expect(page.getByRole('heading', { name: 'No hosts yet' })).toBeVisible();
  await dropFiles(page, [{ name: 'mill.yaml', content: withSecrets }]);
  await expect.poll(wire.isPending).toBe(true);
  const dialog = page.getByRole('dialog', { name: 'Import a site file' });
  const [chooser] = await Promise.all([
    page.waitForEvent('filechooser'),
    dialog.getByRole('button', { name: 'Choose another file…' }).click(),
  ]);
  expect(await chooser.element().getAttribute('accept')).toContain('.muster');
  await chooser.setFiles({
    name: 'film.yaml',
    mimeType: 'text/yaml',
    buffer: Buffer.from([0x1a, 0x45, 0xdf, 0xa3, 0xff]),
  });
  await expect(dialog).toContainText('film.yaml is not a site file: it is not UTF-8 text.');
  await wire.letGo();
  await page.waitForTimeout(300);
  await expect(dialog).not.toContainText('Mill is a new site.');
  await expect(dialog.getByRole('button', { name: 'Save' })).toHaveCount(0);
});
