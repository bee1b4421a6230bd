import { acquireLab, type Lab } from '../lab/lab.ts';
import { importAccepted } from '../support/accepted-site.ts';
import { labSiteFile } from '../support/lab-site.ts';
import { expectAccessible } from './accessible.ts';
import { expect, test } from './empty-app.ts';

let lab: Lab;
let release: () => Promise<void>;

test.beforeAll(async () => {
  test.setTimeout(10 * 60_000);
  ({ lab, release } = await acquireLab({ name: 'e2e-copy-id', servers: 1, agents: 1 }));
});
test.afterAll(() => release?.());

test('installs the login key, explains a host that rejects it, and removes it', async ({
  page,
  fresh,
}, info) => {
  const site = { distribution: 'k3s', version: 'v1.36.4+k3s1', bundle: '/bundle', user: 'worded' } as const;
  const text = labSiteFile(lab, site).replace(/password:\s+env: \w+/, 'password: ask');
  importAccepted(fresh.app.deps, { text, fileName: 'site.yaml', directory: null });
  await lab.sh('agent-1', 'chmod o+w /home/worded');
  await page.goto(fresh.url);
  await page.getByRole('button', { name: 'Enter secrets…' }).click();
  await page.getByRole('button', { name: 'Manage login key…' }).click();
  const dialog = page.getByRole('dialog', { name: /^Login key for/ });
  await dialog.getByLabel('Password for engineer').fill(lab.passwords.worded);
  await page.keyboard.press('Enter');
  await expect(dialog).toContainText('entered');
  await dialog.getByRole('button', { name: 'Install key' }).click();
  await expect(dialog.getByRole('status')).toHaveText('The login key is installed on 1 of 2 hosts.');
  await expect(dialog).toContainText('agent-1 does not accept the login key');
  await expectAccessible(page, 'the login key of a site');
  await page.screenshot({ path: info.outputPath('login-key.png') });

  await lab.sh('agent-1', 'chmod o-w /home/worded');
  await dialog.getByRole('button', { name: 'Install key' }).click();
  await expect(dialog.getByRole('status')).toContainText('2 of 2');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Control+k');
  await page.keyboard.type('login key');
  await page.keyboard.press('Enter');
  await dialog.getByRole('button', { name: 'Remove key' }).click();
  await expect(dialog.getByRole('status')).toHaveText('This site has no login key.');
  expect(await lab.sh('server-1', 'ls -A /home/worded')).not.toContain('.ssh');
});
