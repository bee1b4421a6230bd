import { acquireLab, type Lab } from '../lab/lab.ts';
import { expectAccessible } from './accessible.ts';
import { expect, test } from './empty-app.ts';

test.describe('verifying the keys of real hosts', () => {
  let lab: Lab;
  let release: () => Promise<void>;

  test.beforeAll(async () => {
    test.setTimeout(10 * 60_000);
    ({ lab, release } = await acquireLab({ name: 'e2e-contact', servers: 2, agents: 0 }));
  });
  test.afterAll(async () => {
    test.setTimeout(5 * 60_000);
    await release?.();
  });

  test('pins keys, tests logins, and blocks a changed key until the user replaces it', async ({
    page,
    fresh,
    wire,
  }, info) => {
    test.setTimeout(8 * 60_000);
    const shot = (name: string) => page.screenshot({ path: info.outputPath(`${name}.png`) });
    const [one, two] = [lab.host('server-1'), lab.host('server-2')];
    const silent = one.address.replace(/\d+$/, '250');
    await page.goto(fresh.url);
    await page.getByRole('button', { name: 'Add hosts…' }).click();
    const adding = page.getByRole('dialog', { name: 'Add hosts' });
    await adding
      .getByRole('textbox', { name: /One host per line/ })
      .fill(`${one.address} server-1\n${two.address} server-2\n${silent} silent\n`);
    await adding.getByLabel('Site name').fill('Mill');
    await adding.getByLabel('SSH user').fill('worded');
    await adding.getByLabel('Authentication').selectOption('password');
    await adding.getByRole('button', { name: 'Add 3 hosts' }).click();
    const secrets = page.getByRole('dialog', { name: 'Secrets for Mill' });
    await secrets.getByLabel('Password for field', { exact: true }).fill('a wrong guess');
    await page.keyboard.press('Enter');
    await secrets.getByRole('button', { name: 'Done' }).click();

    await page.getByRole('button', { name: 'Verify keys…' }).click();
    const keysDialog = page.getByRole('dialog', { name: 'Verify host keys' });
    const row = (name: string) => keysDialog.locator(`[data-key-host="${name}"]`);
    await expect(row('silent')).toContainText('unreachable');
    for (const { name } of [one, two]) await expect(row(name)).toContainText('key not verified');
    const letters = keysDialog.getByLabel(/Type the first \d+ characters/);
    const verifyButton = keysDialog.getByRole('button', { name: 'Verify this key' });
    await shot('unknown');
    for (const theme of ['slate', 'sun', 'paper']) {
      await page.evaluate((name) => {
        document.documentElement.dataset.theme = name;
      }, theme);
      await shot(`unknown-${theme}`);
    }
    await expectAccessible(page, 'an unknown key');
    // 20 characters are enough for every key; the others are shown in the window.
    const readOf = (host: string) =>
      lab.sh(host, `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub | cut -c12-31`);
    for (const { name } of [one, two]) {
      const read = (await readOf(name)).trim();
      expect(wire.join('\n')).not.toContain(read.slice(0, 16));
      await row(name).getByRole('button').click();
      if (name === 'server-1') {
        await letters.fill('abcd efgh jkmn pqrs tuvw');
        await verifyButton.click();
        await expect(keysDialog).toContainText('The fingerprint does not match the host key');
        await shot('wrong-letters');
        expect(fresh.written().join()).not.toContain('verify host key');
      }
      await letters.fill(read);
      await verifyButton.click();
      await expect(row(name)).toContainText('key verified');
    }
    await shot('verified');
    await row('silent').getByRole('button').click();
    await expect(keysDialog.locator('.host-key-panel')).toContainText(
      /cannot be reached|did not respond|timed out/,
    );
    await shot('silent');

    const tests = keysDialog.getByRole('button', { name: 'Test login' });
    await tests.click();
    for (const { name } of [one, two]) await expect(row(name)).toContainText('login failed');
    await row('server-1').getByRole('button').click();
    await expect(keysDialog.locator('.host-key-panel')).toContainText('Cannot log in to server-1');
    await shot('wrong-password');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Enter secrets…' }).click();
    await secrets.getByLabel('Password for field', { exact: true }).fill(lab.passwords.worded);
    await page.keyboard.press('Enter');
    await secrets.getByRole('button', { name: 'Done' }).click();

    await page.getByRole('button', { name: 'Verify keys…' }).click();
    for (const { name } of [one, two]) await expect(row(name)).toContainText('key verified');
    await tests.click();
    for (const { name } of [one, two]) await expect(row(name)).toContainText('logged in');
    await expect(keysDialog.locator('[data-tested="server-1"]')).toContainText('sudo works');
    await shot('logged-in');
    await page.keyboard.press('Escape');

    await lab.sh('server-2', 'rm /etc/ssh/ssh_host_*; ssh-keygen -A >/dev/null; systemctl restart ssh');
    await page.getByRole('button', { name: 'Verify keys…' }).click();
    await expect(row('server-2')).toContainText('key changed');
    await row('server-2').getByRole('button').click();
    for (const theme of ['slate', 'sun', 'paper']) {
      await page.evaluate((name) => {
        document.documentElement.dataset.theme = name;
      }, theme);
      await shot(`changed-${theme}`);
    }
    await expectAccessible(page, 'a changed key');
    const before = fresh.app.deps.stores.hostKeys.byEndpoint(`${two.address}:22`);
    await tests.click();
    await expect(row('server-1')).toContainText('logged in');
    await expect(row('silent')).toContainText('unreachable');
    await expect(row('server-2')).toContainText('key changed');
    await page.keyboard.press('Escape');
    const problems = page.getByRole('complementary', { name: 'Needs attention' });
    await expect(problems).toContainText('The host key of server-2 changed');
    await shot('fleet-changed');
    await problems.getByRole('button', { name: 'Compare keys…' }).click();
    await keysDialog.getByRole('button', { name: 'Replace saved key…' }).click();
    await keysDialog.getByLabel('Type the host name').fill('server-2');
    await keysDialog.getByLabel('Reason').fill('its disk was replaced');
    await letters.fill((await readOf('server-2')).trim());
    await shot('replacing');
    expect(fresh.app.deps.stores.hostKeys.byEndpoint(`${two.address}:22`)).toEqual(before);
    await keysDialog.getByRole('button', { name: 'Replace key' }).click();
    await expect(row('server-2')).toContainText('key verified');
    expect(fresh.written().join('\n')).toContain('its disk was replaced: server-2');
    await tests.click();
    await expect(row('server-2')).toContainText('logged in');
    await shot('replaced');
    await page.keyboard.press('Escape');
    await expect(problems).toContainText('Nothing needs attention.');
    await page.getByRole('button', { name: 'Open a terminal on server-2' }).click();
    await page.locator('[data-terminal="server-2"][data-terminal-state="open"]').waitFor();
    expect(wire.join('\n')).not.toContain(lab.passwords.worded);
  });

  test('scans a range for SSH, stops on request, and offers the hosts it found', async ({
    page,
    fresh,
  }, info) => {
    test.setTimeout(5 * 60_000);
    const [one, two] = [lab.host('server-1'), lab.host('server-2')];
    const network = one.address.replace(/\d+$/, '');
    // This is not sshd, and its greeting is hostile.
    const hostile = [
      'import socket; s = socket.create_server(("", 2022))',
      'while True: c = s.accept()[0]; c.sendall(b"SSH-2.0-\\x1b]0;owned\\x07<img src=x>\\r\\n"); c.close()',
    ].join('\n');
    await lab.sh(
      'server-2',
      `cat >/run/hostile.py <<'EOP'\n${hostile}\nEOP\nsystemd-run -q python3 /run/hostile.py`,
    );
    await page.goto(fresh.url);
    await page.getByRole('button', { name: 'Add hosts…' }).click();
    const adding = page.getByRole('dialog', { name: 'Add hosts' });
    await adding.getByRole('button', { name: 'Scan network…' }).click();
    const scan = page.getByRole('dialog', { name: 'Scan for SSH hosts' });
    const range = scan.getByLabel('Network or address range');
    await expect(range).toBeFocused();
    await range.fill('8.8.8.0/24');
    await expect(scan.getByRole('button', { name: 'Scan' })).toBeDisabled();
    await expect(scan).toContainText('These are public addresses.');
    await scan.getByRole('checkbox').check();
    await expect(scan.getByRole('button', { name: 'Scan' })).toBeEnabled();
    await range.fill('9.9.9.0/24');
    await expect(scan.getByRole('checkbox')).not.toBeChecked();
    await expect(scan.getByRole('button', { name: 'Scan' })).toBeDisabled();
    await range.fill('10.0.0.0/8');
    await expect(scan).toContainText('(limit: 4096)');
    await range.fill(`${network}0/24`);
    await expect(scan).toContainText(`254 addresses, ${network}1 to ${network}254.`);
    await scan.getByRole('button', { name: 'Scan' }).click();
    for (const { address } of [one, two])
      await expect(scan.locator(`[data-found="${address}"]`)).toBeVisible();
    await scan.getByRole('button', { name: 'Stop' }).click();
    await expect(scan.getByRole('status')).toContainText('stopped');
    await range.fill(`${network}11-14`);
    await scan.getByRole('button', { name: 'Scan' }).click();
    await expect(scan.getByRole('status')).toContainText('4 of 4 scanned, 2 SSH hosts found');
    await expect(scan.locator(`[data-found="${one.address}"]`)).toContainText('SSH-2.0-OpenSSH');
    for (const theme of ['slate', 'sun', 'paper']) {
      await page.evaluate((name) => {
        document.documentElement.dataset.theme = name;
      }, theme);
      await page.screenshot({ path: info.outputPath(`scan-${theme}.png`) });
    }
    await expectAccessible(page, 'a network scan');
    await scan.locator(`[data-found="${one.address}"]`).getByRole('checkbox').uncheck();
    // They answered at the port that was asked, whatever is typed by now.
    await scan.getByLabel('SSH port').fill('2222');
    await scan.getByRole('button', { name: 'Add 1 host' }).click();
    await expect(adding.getByRole('textbox', { name: /One host per line/ })).toHaveValue(`${two.address}\n`);

    await adding.getByRole('button', { name: 'Scan network…' }).click();
    await range.fill(`${network}11-12`);
    await scan.getByLabel('SSH port').fill('2022');
    await scan.getByRole('button', { name: 'Scan' }).click();
    await expect(scan.getByRole('status')).toContainText('2 of 2 scanned, 1 SSH host found');
    const found = scan.locator(`[data-found="${two.address}"]`);
    await expect(found).toContainText('SSH-2.0-[U+001B]]0;owned[U+0007]<img src=x>');
    await expect(found.locator('img')).toHaveCount(0);
    expect(fresh.written()).toContain(`scan for SSH on port 2022: ${network}11-12`);
  });
});
