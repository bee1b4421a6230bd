import { z } from 'zod';
import { MusterPage } from './run-page.ts';
import { expect, test } from './served-app.ts';

test.describe('system notifications', () => {
  test.use({
    options: { script: 'fails', pace: 5, empty: false, holdBefore: 'join-agents' },
    permissions: ['notifications'],
  });

  test('appear only if enabled and the window is hidden, and open the run', async ({ page, served }) => {
    // System notifications are not visible to the test, but their arguments are.
    await page.addInitScript(() => {
      const notifications: { title: string; body: string; click: () => void }[] = [];
      let permission = 'default';
      class FakeNotification {
        onclick: () => void = () => undefined;
        static get permission() {
          return permission;
        }
        static requestPermission() {
          permission = 'granted';
          return Promise.resolve(permission);
        }
        constructor(title: string, { body }: { body: string }) {
          notifications.push({ title, body, click: () => this.onclick() });
        }
        close() {
          this.onclick = () => undefined;
        }
      }
      Object.assign(globalThis, { Notification: FakeNotification, notifications, unseen: false });
      Object.defineProperty(document, 'hidden', { get: () => Reflect.get(globalThis, 'unseen') });
    });
    const titles = async () =>
      z
        .array(z.string())
        .parse(
          await page.evaluate(() =>
            Reflect.get(globalThis, 'notifications').map(({ title }: { title: string }) => title),
          ),
        );
    await page.goto(served.server.url);
    await expect(page.getByRole('heading', { name: 'Fleet' })).toBeVisible();
    await expect(page).toHaveTitle('Muster');
    const ask = page.getByRole('button', { name: 'Notify me' });
    await expect(ask).toHaveCount(0);
    served.app.start();
    await expect(page).toHaveTitle('km7: running – Muster');
    await ask.click();
    await expect(ask).toHaveCount(0);
    await page.evaluate(() => Object.assign(globalThis, { unseen: true }));
    expect(await titles()).toEqual([]);
    served.app.releasePhase();
    await expect(page).toHaveTitle('km7: failed – Muster');
    expect(await titles()).toEqual(['Apply km7: failed']);
    await page.evaluate(() => Reflect.get(globalThis, 'notifications')[0].click());
    await expect(new MusterPage(page).state('stopped')).toBeVisible();

    // There is no notification while the window is visible.
    await page.evaluate(() => Object.assign(globalThis, { unseen: false }));
    await page.getByRole('link', { name: 'Fleet' }).click();
    const second = served.app.start();
    await expect(page.getByRole('link', { name: 'Run', exact: true })).toHaveAttribute(
      'href',
      `#/run/${second}`,
    );
    await expect(page).toHaveTitle('km7: failed – Muster');
    expect(await titles()).toHaveLength(1);
  });
});
