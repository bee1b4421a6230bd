import { test as base, expect, type Page } from '@playwright/test';
import type { App } from '../../src/main/app.ts';
import { exportSite } from '../../src/main/use-cases/sites/sites.ts';
import { openTestApp } from '../support/app/test-app.ts';
import { watchFaults } from './served-app.ts';

/** A real app with an empty database. */
export interface EmptyApp {
  readonly app: App;
  readonly url: string;
  /** The only site as a site file; empty if there is none. */
  siteFile(): string;
  /** The audit trail, oldest first. */
  written(): readonly string[];
}

/** Where the messages of a window are collected, as it sent and got them. */
export const test = base.extend<{ fresh: EmptyApp; wire: string[] }>({
  wire: async ({ page }, use) => {
    const messages: string[] = [];
    page.on('websocket', (socket) => {
      socket.on('framereceived', ({ payload }) => messages.push(String(payload)));
    });
    await use(messages);
  },
  fresh: async ({ page }, use) => {
    const at = await openTestApp();
    const { app } = at;
    const server = await at.serve();
    const faults = watchFaults(page, server.host);
    await use({
      app,
      url: server.url,
      siteFile: () => {
        const [site] = app.deps.stores.sites.list();
        return site === undefined ? '' : exportSite(app.deps, site.id);
      },
      written: () =>
        app.deps.stores.audit
          .list(500)
          .map(({ what, subject }) => `${what}: ${subject}`)
          .toReversed(),
    });
    await at.close();
    expect(faults).toEqual([]);
  },
});

/** Drops files on the window, as a file manager would. */
export async function dropFiles(
  page: Page,
  files: readonly { readonly name: string; readonly content: string | readonly number[] }[],
): Promise<void> {
  const transfer = await page.evaluateHandle((list) => {
    const transfer = new DataTransfer();
    for (const { name, content } of list) {
      const part = typeof content === 'string' ? content : new Uint8Array(content);
      transfer.items.add(new File([part], name));
    }
    return transfer;
  }, files);
  await page.dispatchEvent('body', 'dragover', { dataTransfer: transfer });
  await page.dispatchEvent('body', 'drop', { dataTransfer: transfer });
}

export { expect };
