import { expect, test } from '@playwright/test';
import type { WebServer } from '../../src/main/serve/web-server.ts';
import { watchFaults } from './served-app.ts';
import { fileText, openTerminalsApp, type TerminalsApp, TerminalsPage } from './terminals-app.ts';

test.describe('terminals on real hosts', () => {
  let at: TerminalsApp;
  let server: WebServer;
  let faults: readonly string[];
  let terminals: TerminalsPage;

  test.beforeAll(async () => {
    test.setTimeout(10 * 60_000);
    at = await openTerminalsApp();
  });
  test.afterAll(async () => {
    test.setTimeout(5 * 60_000);
    await at?.close();
  });
  test.beforeEach(async ({ page }) => {
    test.setTimeout(8 * 60_000);
    server = await at.serve();
    faults = watchFaults(page, server.host);
    terminals = new TerminalsPage(page);
  });
  test.afterEach(async () => {
    for (const { id } of at.app.terminals.list()) await at.app.terminals.close(id);
    await server.close();
    expect(faults).toEqual([]);
  });

  test('keeps its output across a reload', async ({ page }) => {
    await terminals.enter(server.url);
    await terminals.open('server-1');
    await terminals.type('server-1', 'echo "$(hostname) has $((6 * 7))"');
    await expect(terminals.shown('server-1')).toContainText('server-1 has 42');
    await page.reload();
    await expect(terminals.shown('server-1')).toContainText('server-1 has 42');
    await terminals.type('server-1', 'echo still $((20 + 3))');
    await expect(terminals.shown('server-1')).toContainText('still 23');
    expect(at.app.terminals.list()).toHaveLength(1);
  });

  test('broadcasts only to the selected hosts, excludes a clicked or failed one, and stops with Esc Esc', async ({
    page,
  }) => {
    await terminals.enter(server.url);
    for (const host of ['server-1', 'server-2', 'agent-1']) await terminals.open(host);
    await page.keyboard.press('Control+Shift+B');
    const bar = page.getByRole('region', { name: 'Broadcast' });
    await expect(bar).toContainText('typing on 3 hosts');
    await bar.getByRole('button', { name: 'Exclude agent-1' }).click();
    await expect(bar).toContainText('typing on 2 hosts');
    await expect(terminals.pane('agent-1')).toContainText('excluded');
    await terminals.type('server-1', 'echo all-$(hostname)');
    await expect(terminals.shown('server-1')).toContainText('all-server-1');
    await expect(terminals.shown('server-2')).toContainText('all-server-2');
    await terminals.type('agent-1', 'echo only-$(hostname)');
    await expect(terminals.shown('agent-1')).toContainText('only-agent-1');
    await expect(terminals.shown('server-1')).not.toContainText('only');
    await expect(terminals.shown('agent-1')).not.toContainText('all');

    await bar.getByRole('button', { name: 'Include agent-1 again' }).click();
    await terminals.type(
      'server-1',
      'read -s -p "Password: " secret; echo; echo "$(printf %s "$secret" | wc -c) signs"',
    );
    await expect(bar).toContainText('is asking for a password');
    await page.keyboard.type('hidden');
    await page.keyboard.press('Enter');
    await expect(terminals.shown('server-1')).toContainText('6 signs');
    await expect(terminals.shown('server-2')).not.toContainText('6 signs');
    await terminals.type('server-2', '');
    await terminals.type('agent-1', '');

    await at.lab.sh('server-2', "pkill -f '[s]shd: keyed'");
    await expect(bar).toContainText('excluded: connection lost');
    await terminals.pane('server-1').locator('.xterm-screen').click();
    await page.keyboard.press('Escape');
    await page.keyboard.press('Escape');
    await expect(bar).toHaveCount(0);
    await expect(terminals.pane('server-2')).toHaveAttribute('data-terminal-state', 'open');
    await expect(terminals.shown('server-2')).toContainText('connection lost');
  });

  test('stays responsive while another prints endlessly', async ({ page }) => {
    await terminals.enter(server.url);
    await terminals.open('server-1');
    await terminals.type('server-1', 'yes printed without end');
    await expect(terminals.shown('server-1')).toContainText('printed without end');
    await terminals.open('agent-1');
    for (const n of [1, 2, 3]) {
      await terminals.type('agent-1', `echo answer-$((${n} * 111))`);
      await expect(terminals.shown('agent-1')).toContainText(`answer-${n * 111}`);
    }
    await terminals.pane('server-1').locator('.xterm-screen').click();
    await page.keyboard.press('Control+C');
    await expect(terminals.shown('server-1')).toContainText('^C');
  });

  test("keeps a host's output in its pane, and confirms pasted lines", async ({ page }) => {
    await terminals.enter(server.url);
    await terminals.open('server-1');
    const title = await page.title();
    const hostile = [
      String.raw`\033]0;owned\007\033]2;owned\007`,
      String.raw`\033]52;c;b3duZWQ=\007`,
      String.raw`\033]8;;http://evil.example/\007link\033]8;;\007`,
      String.raw`\033]9;notice\007\033]777;notify;a;b\007\033]10;#ffffff\007`,
      '<img src=x onerror=alert(1)><b id=evil>bold</b>',
    ].join('');
    await terminals.type('server-1', `clear; printf '${hostile}'; printf '\\nover\\n'`);
    await expect(terminals.shown('server-1')).toContainText('over');
    await expect(terminals.shown('server-1')).toContainText(
      'link<img src=x onerror=alert(1)><b id=evil>bold</b>',
    );
    expect(await page.title()).toBe(title);
    await expect(page.locator('#evil, .xterm-rows a, .xterm-underline-5')).toHaveCount(0);
    // Colours beyond the palette are drawn, under the same policy of the page.
    await terminals.type('server-1', String.raw`printf '\033[38;2;0;90;0mcoloured\033[0m\n'`);
    const coloured = terminals
      .shown('server-1')
      .locator('span', { hasText: /^coloured$/ })
      .last();
    await expect(coloured).toHaveCSS('color', 'rgb(0, 90, 0)');

    await terminals.paste('echo pas\u001bted\n');
    const dialog = page.getByRole('dialog', { name: 'Paste 1 line?' });
    await expect(dialog).toContainText('echo pasted');
    await page.keyboard.press('Escape');
    await expect(dialog).toHaveCount(0);
    await terminals.pane('server-1').locator('.xterm-screen').click();
    await terminals.paste('echo first-$((1+1))\necho second-$((2+2))\n');
    await page.getByRole('button', { name: 'Paste 2 lines' }).click();
    await page.keyboard.press('Enter');
    await expect(terminals.shown('server-1')).toContainText('second-4');
    await page.keyboard.press('F6');
    await expect(terminals.pane('server-1').locator('textarea')).not.toBeFocused();
  });

  test('finishes an upload after the screen is left, and records a session', async ({ page }) => {
    await terminals.enter(server.url);
    await terminals.open('agent-1');
    await page.keyboard.press('Control+Shift+R');
    await page.getByRole('button', { name: 'Record…', exact: true }).last().click();
    await expect(terminals.pane('agent-1')).toContainText('Recording all output');
    const [{ recording } = { recording: null }] = at.app.terminals.list();
    await terminals.drop('agent-1', 'notes.txt', 'x'.repeat(300_000));
    await page.getByRole('button', { name: 'Upload', exact: true }).click();
    // The upload continues on other screens, and the status bar shows it.
    await terminals.drop('agent-1', 'asked.txt', 'x');
    await page.getByRole('link', { name: 'Fleet' }).click();
    const sent = page.locator('.status-bar dl > div').filter({ hasText: 'Transfers' });
    await expect(sent).toContainText('1 needs attention');
    await page.getByRole('link', { name: 'Terminals' }).click();
    await page.getByRole('button', { name: 'Cancel', exact: true }).click();
    await expect(sent).toContainText('none');
    await expect(page.locator('[data-file-status="whole"]')).toContainText('/home/keyed/notes.txt');
    await terminals.type('agent-1', 'wc -c notes.txt; ls -a | grep -c muster-part');
    await expect(terminals.shown('agent-1')).toContainText('300000 notes.txt');
    await expect(terminals.shown('agent-1')).toContainText(/notes\.txt\s*0/);
    await page.keyboard.press('Control+Shift+R');
    await expect(terminals.pane('agent-1')).not.toContainText('Recording all output');
    expect(await fileText(recording?.path ?? '')).toContain('300000 notes.txt');
  });
});
