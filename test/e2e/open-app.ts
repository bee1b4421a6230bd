import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Page } from '@playwright/test';
import { Desktop } from '../desktop/desktop.ts';
import { testElectron } from '../desktop/machine.ts';
import { MusterCli } from '../support/muster-cli.ts';
import { showEveryPhase } from './run-page.ts';
import { serveMuster } from './serve-muster.ts';
import { watchFaults } from './served-app.ts';

/** The running app, as a user sees it. */
export interface OpenApp {
  readonly page: Page;
  /** Page errors and forbidden requests so far. */
  readonly faults: readonly string[];
  /** A copy of a private file that the app can read. @returns its path. */
  share(path: string): Promise<string>;
  /** Resolves with the content of the file that `start` saves. */
  download(start: () => Promise<void>): Promise<Buffer>;
  close(): Promise<void>;
}

/** Opens an empty Muster: the desktop app if Electron can run here, otherwise in `browserPage`. */
export function openApp(browserPage: Page): Promise<OpenApp> {
  return testElectron() === null ? openInBrowser(browserPage) : openOnDesktop();
}

async function openInBrowser(page: Page): Promise<OpenApp> {
  const cli = await MusterCli.create({});
  const served = await serveMuster(cli, {});
  const faults = watchFaults(page, served.host);
  await showEveryPhase(page);
  await page.goto(served.url);
  return {
    page,
    faults,
    share: async (path) => path,
    download: async (start) => {
      const [download] = await Promise.all([page.waitForEvent('download'), start()]);
      return readFile(await download.path());
    },
    close: () => served.stop().then(() => cli.dispose()),
  };
}

async function openOnDesktop(): Promise<OpenApp> {
  const desktop = await Desktop.start();
  const { electron, page } = await desktop.open().catch(async (error: unknown) => {
    await desktop.stop();
    throw error;
  });
  const faults = watchFaults(page, 'muster');
  await page.evaluate(() => localStorage.setItem('muster.all-phases', 'on'));
  await page.reload();
  const saved = join(desktop.home, '..', 'download');
  return {
    page,
    faults,
    share: async (path) => desktop.file(basename(path), await readFile(path)),
    download: async (start) => {
      // Choosing the path here replaces the native save dialog.
      const download = await electron.evaluateHandle(({ session }, path) => {
        const done = new Promise((resolve) =>
          session.defaultSession.once('will-download', (_event, item) => {
            item.setSavePath(path);
            item.once('done', (_done, state) => resolve(state));
          }),
        );
        return { done };
      }, saved);
      await start();
      const state = await download.evaluate(({ done }) => done);
      if (state !== 'completed') throw new Error(`The download was ${String(state)}.`);
      return readFile(saved);
    },
    close: () => desktop.stop(),
  };
}
