import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Browser, test as base, expect, type Page, type TestInfo } from '@playwright/test';
import { shrinkPng } from '../../scripts/shrink-png.ts';
import { createWebServer } from '../../src/main/serve/web-server.ts';
import { type FrozenApp, type FrozenOptions, frozenApp, type InstallEnd } from '../support/app/frozen-app.ts';
import { watchFaults } from './served-app.ts';

const pictures = join(import.meta.dirname, 'pictures');
const madeWith = join(pictures, 'made-with.txt');
const themes = ['paper', 'slate', 'sun'] as const;
const screenshotOptions = {
  animations: 'disabled',
  caret: 'hide',
  scale: 'css',
  threshold: 0.1,
  // This is smaller than one status mark, so a changed mark is detected.
  maxDiffPixels: 60,
} as const;

/** The events before the window opens. */
export interface Shown extends FrozenOptions {
  /** Installs, one after the other. */
  readonly stories?: readonly InstallEnd[];
}

/** Opens a window on an app with a stopped clock. @returns the page, with its fonts loaded. */
type Show = (shown?: Shown) => Promise<FrozenApp>;

/** A window on an app with a stopped clock, for each test. */
export const test = base.extend<{ show: Show }>({
  timezoneId: 'UTC',
  contextOptions: { reducedMotion: 'reduce' },
  show: async ({ page }, use) => {
    const cleanups: (() => Promise<void>)[] = [];
    await use(async ({ stories = [], ...options } = {}) => {
      const still = frozenApp(options);
      for (const end of stories) still.playInstall(end);
      const rendererDirectory = join(import.meta.dirname, '../../out/renderer');
      const server = await createWebServer({ handlers: still.app.handlers, rendererDirectory, port: 0 });
      const faults = watchFaults(page, server.host);
      cleanups.push(async () => {
        await server.close();
        expect(faults).toEqual([]);
      });
      // A reading would arrive at any moment, and change the picture.
      await page.addInitScript(() => localStorage.setItem('muster.manual-refresh', 'on'));
      await page.clock.setFixedTime(still.nowMs());
      await page.goto(server.url);
      await expect(page.locator('.status-bar dt').first()).toBeVisible();
      return still;
    });
    for (const end of cleanups) await end();
  },
});

/** Compares what is shown with its pictures, in every theme. */
export async function expectPictures(page: Page, name: string): Promise<void> {
  for (const theme of themes) {
    await showTheme(page, theme);
    await expectPicture(page, `${name}-${theme}`);
  }
  await showTheme(page, 'paper');
}

/**
 * Compares the page with one reference screenshot. A test continues after a difference, so that one run shows everything a change affects.
 * With another browser than `reference` names, nothing is compared: it draws letters differently.
 */
export async function expectPicture(page: Page, name: string, reference = referenceBrowser()): Promise<void> {
  await page.evaluate(() => document.fonts.ready.then(() => undefined));
  const updating = isUpdating(test.info());
  if (!updating && reference !== thisBrowser(page.context().browser())) return;
  await expect.soft(page).toHaveScreenshot(`${name}.png`, screenshotOptions);
  if (updating) shrinkPng(join(pictures, `${name}.png`));
}

/** Whether this run renews the screenshots. */
export function isUpdating({ config }: TestInfo): boolean {
  return config.updateSnapshots === 'all' || config.updateSnapshots === 'changed';
}

/** The browser the reference screenshots were taken with. */
function referenceBrowser(): string {
  return readFileSync(madeWith, 'utf8').trim();
}

/** Chromium's version and the system's: Debian's Chromium draws letters with the libraries of the system. */
function thisBrowser(browser: Browser | null): string {
  const release = existsSync('/etc/os-release') ? readFileSync('/etc/os-release', 'utf8') : '';
  const field = (name: string) => new RegExp(`^${name}="?([^"\n]*)`, 'm').exec(release)?.[1] ?? 'unknown';
  return `Chromium ${browser?.version()} on ${field('ID')} ${field('VERSION_ID')} ${process.arch}`;
}

/**
 * Skips the calling test, with the reason, when this browser is not the one of the reference screenshots. When they are being renewed, saves
 * which browser took them.
 */
export function requireReferenceBrowser(browser: Browser): void {
  const here = thisBrowser(browser);
  if (isUpdating(test.info())) writeFileSync(madeWith, `${here}\n`);
  test.skip(
    referenceBrowser() !== here,
    `NOT COMPARED, because they were taken with ${referenceBrowser()} and this is ${here}. All other checks ran. To renew the screenshots, run this on a commit whose screens are correct: npm run build && npx playwright test pictures --update-snapshots`,
  );
}

/** Changes the theme through the UI, so that terminals and canvases follow. That is not possible behind a dialog. */
async function showTheme(page: Page, theme: string): Promise<void> {
  if ((await page.locator('dialog[open]').count()) > 0) {
    await page.evaluate((name) => {
      document.documentElement.dataset.theme = name;
    }, theme);
    return;
  }
  await page.locator('.segmented').getByRole('button', { name: theme }).click();
  await expect(page.locator('html')).toHaveAttribute('data-theme', theme);
  // The focus ring of the last button is not part of the picture.
  await page.mouse.move(0, 0);
}

export { expect };
