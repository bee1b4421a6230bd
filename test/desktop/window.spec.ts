import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, type Page } from '@playwright/test';
import type { Desktop } from './desktop.ts';
import { stalledHostEnv, startRun, test } from './fixtures.ts';

const MAIN = /^(?!Close ).*Muster$/;
const QUESTION = /^Close Muster$/;

/** Clicks the close button of the window's frame. */
async function requestClose(desktop: Desktop): Promise<void> {
  await desktop.run('wmctrl', '-ic', (await desktop.window(MAIN)).id);
}

async function titles(desktop: Desktop): Promise<readonly string[]> {
  return (await desktop.windows()).map(({ title }) => title);
}

function linkToRun(page: Page): string {
  return `muster://run/${page.url().split('/').at(-1)}`;
}

function status(desktop: Desktop): Promise<string> {
  const cli = join(desktop.appDirectory, 'out/main/cli.js');
  return desktop.run('env', 'ELECTRON_RUN_AS_NODE=1', desktop.electronPath, cli, 'status');
}

function exited(desktop: Desktop): Promise<void> {
  return expect.poll(() => desktop.processes(), { intervals: [100] }).toEqual([]);
}

test.describe('closing the window', () => {
  test('does not freeze the run while the question is open', async ({ desktop, host }) => {
    const { page } = await desktop.open([], stalledHostEnv);
    await startRun(page, host);
    await requestClose(desktop);
    const question = await desktop.window(QUESTION);
    host.fail();
    await expect(page.locator('[data-run-status="stopped"]')).toBeVisible();

    // The default is to hide the window, but no run is left that would reopen it.
    await desktop.press(question, 'Return');
    await expect.poll(() => titles(desktop)).toEqual([expect.stringMatching(MAIN)]);
    await requestClose(desktop);
    await exited(desktop);
  });

  test('keeps the run going in the background, and reopens when it ends', async ({ desktop, host }) => {
    const { page } = await desktop.open([], stalledHostEnv);
    await startRun(page, host);
    await requestClose(desktop);
    await desktop.press(await desktop.window(QUESTION), 'Return');
    await expect.poll(() => titles(desktop)).toEqual([]);
    host.fail();
    await desktop.window(MAIN);
    await expect(page.locator('[data-run-status="stopped"]')).toBeVisible();
  });

  test('asks before it ends a terminal', async ({ desktop, host }) => {
    const { page } = await desktop.open([], stalledHostEnv);
    await page.getByRole('button', { name: 'Open a terminal on s1' }).click();
    await expect.poll(() => host.commands()).toBe(1);
    await requestClose(desktop);
    await desktop.press(await desktop.window(QUESTION), 'Return');
    await expect.poll(() => titles(desktop)).toEqual([expect.stringMatching(MAIN)]);
    await requestClose(desktop);
    await desktop.press(await desktop.window(QUESTION), 'Tab', 'Return');
    await exited(desktop);
  });

  test('is not asked about on SIGTERM: the run is cancelled, and the app quits', async ({
    desktop,
    host,
  }) => {
    const { page } = await desktop.open([], stalledHostEnv);
    await startRun(page, host);
    await requestClose(desktop);
    process.kill((await desktop.window(QUESTION)).pid, 'SIGTERM');
    await exited(desktop);
    expect(await status(desktop)).toContain('Uninstall, cancelled');
  });

  test('a second Ctrl-C ends an app that does not finish quitting', async ({ desktop }) => {
    const { electron } = await desktop.open();
    const { pid } = await desktop.window(MAIN);
    await electron.evaluate(({ app }) => {
      app.removeAllListeners('will-quit').on('will-quit', (event) => event.preventDefault());
    });
    process.kill(pid, 'SIGINT');
    await expect.poll(() => titles(desktop)).toEqual([]);
    expect(await desktop.processes()).toContain(pid);
    process.kill(pid, 'SIGINT');
    await exited(desktop);
  });

  test('starts again if Muster is started while it is still quitting', async ({ desktop, host }) => {
    const { electron, page } = await desktop.open([], stalledHostEnv);
    await startRun(page, host);
    const link = linkToRun(page);
    await page.getByRole('link', { name: 'Fleet' }).click();
    const first = await desktop.window(MAIN);
    // Makes quitting last until the second instance has been started.
    await electron.evaluate(({ app }) => {
      const exit = app.exit.bind(app);
      const [onQuit] = app.listeners('will-quit');
      app.removeAllListeners('will-quit').on('will-quit', (event) => {
        event.preventDefault();
        app.once('second-instance', () => (onQuit === undefined ? exit(1) : onQuit(event)));
      });
    });
    await requestClose(desktop);
    await desktop.press(await desktop.window(QUESTION), 'Tab', 'Tab', 'Return');
    await expect.poll(() => titles(desktop)).toEqual([]);
    await desktop.openAgain(link);
    // A cancelled run is in the title only on its own screen.
    expect((await desktop.window(/^edge: cancelled/)).pid).not.toBe(first.pid);
  });
});

test('a minimized window stays minimized when the run ends, and its notification opens it', async ({
  desktop,
  host,
}) => {
  const { electron, page } = await desktop.open([], stalledHostEnv);
  const isMinimized = () =>
    electron.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isMinimized());
  await desktop.run('dunstctl', 'close-all');
  await startRun(page, host);
  await page.getByRole('link', { name: 'Fleet' }).click();
  await desktop.run('xdotool', 'windowminimize', '--sync', (await desktop.window(MAIN)).id);
  await expect.poll(isMinimized).toBe(true);
  host.fail();
  await expect.poll(() => desktop.run('dunstctl', 'count', 'displayed')).toBe('1');
  await expect(page.getByText('The run on edge failed')).toBeAttached();
  expect(await isMinimized()).toBe(true);

  await desktop.run('dunstctl', 'action');
  await expect.poll(isMinimized).toBe(false);
  await expect(page.locator('[data-run-status="stopped"]')).toBeVisible();
});

test('a crashed page returns to its screen, and the dialog after a second crash does not freeze the run', async ({
  desktop,
  host,
}) => {
  // Playwright fails when a page that it controls crashes, so it only starts the run.
  const app = await desktop.connect([desktop.electronPath, desktop.appDirectory], stalledHostEnv);
  await startRun(app.page, host);
  await app.disconnect();
  const renderers = () => desktop.renderers();
  const [first = Number.NaN] = await renderers();
  process.kill(first, 'SIGKILL');
  await expect.poll(async () => (await renderers()).filter((pid) => pid !== first)).toHaveLength(1);
  await desktop.window(/^edge: running/);

  const [second = Number.NaN] = await renderers();
  process.kill(second, 'SIGKILL');
  const question = await desktop.window(/^Muster crashed$/);
  host.fail();
  await expect.poll(() => status(desktop)).toContain('Uninstall, failed');
  await desktop.press(question, 'Return');
  await desktop.window(/^edge: failed/);
});

test('the dialog of an internal error does not freeze the run', async ({ desktop, host }) => {
  const { electron, page } = await desktop.open([], stalledHostEnv);
  await startRun(page, host);
  await electron.evaluate(() => {
    setImmediate(() => {
      throw new Error('unexpected');
    });
  });
  await desktop.window(/^Internal error$/);
  host.fail();
  await expect(page.locator('[data-run-status="stopped"]')).toBeVisible();
});

test('a link opens its run in the first instance, without reloading a run that is shown', async ({
  desktop,
  host,
}) => {
  const { electron, page } = await desktop.open([], stalledHostEnv);
  await startRun(page, host);
  const link = linkToRun(page);
  await page.getByRole('link', { name: 'Fleet' }).click();
  await desktop.openAgain(link);
  await expect(page.locator('[data-run-status="running"]')).toBeVisible();
  await page.keyboard.press('Control+K');
  await page.keyboard.type('typed');
  const navigation = await electron.evaluateHandle(({ app, BrowserWindow }) => {
    const contents = BrowserWindow.getAllWindows()[0]?.webContents;
    // Muster's own listener has run by then.
    return {
      isLoading: new Promise((resolve) => app.once('second-instance', () => resolve(contents?.isLoading()))),
    };
  });
  await desktop.openAgain(link);
  expect(await navigation.evaluate(({ isLoading }) => isLoading)).toBe(false);
  await expect(page.getByRole('combobox')).toHaveValue('typed');
  expect(await titles(desktop)).toHaveLength(1);
});

test('a site file in the arguments is previewed, also a second one', async ({ desktop }) => {
  const example = await readFile(join(desktop.appDirectory, 'resources/examples/single-k3s.yaml'), 'utf8');
  const named = (name: string) => example.replace(/^site:\n {2}name: .*$/m, `site:\n  name: ${name}`);
  const { page } = await desktop.open([await desktop.file('mill.muster', named('Mill'))]);
  await expect(page.getByRole('dialog')).toContainText('Mill is a new site.');
  await desktop.file('mine.muster', named('Mine'));
  await desktop.openAgain('mine.muster');
  await expect(page.getByRole('dialog')).toContainText('Mine is a new site.');
});

test('the menu navigates and keeps typed text, and its shortcuts work', async ({ desktop }) => {
  const { electron, page } = await desktop.open();
  const choose = (label: string) =>
    electron.evaluate(({ Menu }, name) => {
      Menu.getApplicationMenu()
        ?.items[0]?.submenu?.items.find((item) => item.label === name)
        ?.click();
    }, label);
  await page.getByRole('heading', { name: 'No hosts yet' }).waitFor();
  await choose('About and licenses');
  await expect(page.getByRole('heading', { name: 'About Muster' })).toBeVisible();
  await choose('Fleet');
  await page.getByRole('button', { name: 'Add hosts…' }).click();
  const hosts = page.getByRole('textbox', { name: /One host per line/ });
  await hosts.fill('10.0.0.12 s2');
  await choose('Fleet');
  await desktop.press(await desktop.window(MAIN), 'ctrl+minus');
  await expect.poll(() => page.evaluate(() => devicePixelRatio)).toBeLessThan(1);
  await expect(hosts).toHaveValue('10.0.0.12 s2');
});

test('the log can be copied, and pasted with the context menu', async ({ desktop, host }) => {
  const { page } = await desktop.open([], stalledHostEnv);
  await startRun(page, host);
  await page.getByRole('button', { name: 'Search and filter' }).click();
  await page.getByRole('button', { name: 'Copy', exact: true }).click();
  await expect(page.getByText(/lines? copied/)).toBeVisible();
  expect(await desktop.run('xclip', '-o', '-selection', 'clipboard')).toContain('step running');
  expect(await page.evaluate(() => navigator.clipboard.readText().catch(() => 'refused'))).toBe('refused');

  await page.getByRole('link', { name: 'Fleet' }).click();
  await page.getByRole('button', { name: 'Add hosts…' }).click();
  const hosts = page.getByRole('textbox', { name: /One host per line/ });
  await expect(async () => {
    await hosts.click({ button: 'right' });
    // Cut and Copy are disabled in an empty field, so Paste is the first item.
    await desktop.run('xdotool', 'sleep', '0.3', 'key', '--delay', '60', 'Down', 'Return');
    await expect(hosts).toHaveValue(/step running/, { timeout: 2000 });
  }).toPass({ timeout: 60_000 });
});

test('the page keeps updating after a refused navigation', async ({ desktop, host }) => {
  const { electron, page } = await desktop.open([], stalledHostEnv);
  await startRun(page, host);
  await electron.evaluate(({ BrowserWindow }) => {
    const contents = BrowserWindow.getAllWindows()[0]?.webContents;
    const refused = new Promise<void>((resolve) => contents?.once('will-frame-navigate', () => resolve()));
    void contents?.executeJavaScript('location.href = "https://example.invalid/"');
    return refused;
  });
  host.fail();
  await desktop.window(/^edge: failed/);
});

test('the window has an icon and its class, and reopens with the same position and size', async ({
  desktop,
}) => {
  const bounds = async () => (await desktop.window(MAIN)).bounds;
  const maximize = async (action: 'add' | 'remove') =>
    desktop.run(
      'wmctrl',
      '-ir',
      (await desktop.window(MAIN)).id,
      '-b',
      `${action},maximized_vert,maximized_horz`,
    );
  const restart = async () => {
    await requestClose(desktop);
    await exited(desktop);
    await desktop.open();
  };
  await desktop.open();
  const { id, windowClass } = await desktop.window(MAIN);
  expect(windowClass).toBe('muster.muster');
  expect(await desktop.run('xprop', '-id', id, '-len', '8', '32c', '_NET_WM_ICON')).toMatch(/= \d+/);
  await desktop.run('wmctrl', '-ir', id, '-e', '0,120,90,1100,760');
  await expect.poll(async () => (await bounds()).slice(2)).toEqual([1100, 760]);
  const moved = await bounds();
  await restart();
  await expect.poll(bounds).toEqual(moved);

  await maximize('add');
  await expect.poll(async () => (await bounds())[2]).toBe(1600);
  await restart();
  await expect.poll(async () => (await bounds())[2]).toBe(1600);
  await maximize('remove');
  await expect.poll(bounds).toEqual(moved);
});
