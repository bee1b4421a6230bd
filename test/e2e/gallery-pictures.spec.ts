import { join } from 'node:path';
import { build, preview } from 'vite';
import { expectAccessible } from './accessible.ts';
import { expect, expectPicture, test } from './screenshots.ts';
import { watchFaults } from './served-app.ts';

test('the gallery shows every component in three themes, and all are accessible', async ({ page }, info) => {
  const config = {
    configFile: false,
    logLevel: 'warn',
    root: join(import.meta.dirname, '../gallery'),
    build: { outDir: info.outputPath('gallery'), emptyOutDir: true },
    preview: { host: '127.0.0.1', port: 0 },
  } as const;
  await build(config);
  const server = await preview(config);
  try {
    const url = new URL(server.resolvedUrls?.local[0] ?? '');
    const faults = watchFaults(page, url.host);
    await page.goto(url.href);
    await expect(page.getByRole('heading', { name: 'Components' })).toBeVisible();
    for (const theme of ['Paper', 'Slate', 'Sun'])
      await expect(page.getByRole('region', { name: theme, exact: true })).toContainText('no change');
    await expectAccessible(page, 'the gallery');
    // The reference pictures are from Linux.
    if (process.platform === 'linux') await expectPicture(page, 'components');
    expect(faults).toEqual([]);
  } finally {
    await server.close();
  }
});
