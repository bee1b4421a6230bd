import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, copyFile, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { FuseV1Options, getCurrentFuseWire } from '@electron/fuses';
import { expect } from '@playwright/test';
import { asUser, type Desktop, firstLine, SOFTWARE_RENDERING } from './desktop.ts';
import { stalledHostEnv, startRun, test } from './fixtures.ts';

const root = join(import.meta.dirname, '../..');
const run = promisify(execFile);
const IDLE_MS = 60_000;

test('connects only to the named host, from its start through an idle minute until it quits', async ({
  desktop,
  host,
}) => {
  const trace = await desktop.file('trace', '');
  const strace = [
    'strace',
    '-f',
    '--seccomp-bpf',
    '-e',
    'trace=connect,sendto,sendmsg,sendmmsg',
    '-s',
    '0',
    '-o',
    trace,
  ];
  const { page } = await desktop.connect(
    [...strace, desktop.electronPath, desktop.appDirectory],
    stalledHostEnv,
  );
  await startRun(page, host);
  host.fail();
  await expect(page.locator('[data-run-status="stopped"]')).toBeVisible();
  await page.getByRole('link', { name: 'Fleet' }).click();
  // Typing would start the spell checker.
  await page.keyboard.press('Control+K');
  await page.keyboard.type('spelling');
  await page.waitForTimeout(IDLE_MS);
  await desktop.press(await desktop.window(/Muster$/), 'ctrl+q');
  await expect.poll(() => desktop.processes()).toEqual([]);

  const addresses = (await readFile(trace, 'utf8')).matchAll(/sin6?_port=htons\((\d+)\)[^"]*"([^"]+)"/g);
  const destinations = new Set([...addresses].map(([, port, address]) => `${address}:${port}`));
  expect([...destinations]).toEqual([`127.0.0.1:${host.port}`]);
});

test('the package has its fuses set, starts, and opens a site file', async ({ desktop }) => {
  const output = join(desktop.directory, 'dist');
  const options = [`-c.electronDist=${dirname(desktop.electronPath)}`, `-c.directories.output=${output}`];
  const builder = join(root, 'node_modules/electron-builder/cli.js');
  await run(process.execPath, [builder, '--linux', 'dir', '--publish', 'never', ...options], { cwd: root });
  const program = join(output, 'linux-unpacked/muster');
  const fuses = await getCurrentFuseWire(program);
  const isOn = (fuse: FuseV1Options) => String.fromCharCode(Number(fuses[fuse])) === '1';
  expect([FuseV1Options.RunAsNode, FuseV1Options.EnableNodeCliInspectArguments].filter(isOn)).toEqual([]);
  expect(isOn(FuseV1Options.OnlyLoadAppFromAsar)).toBe(true);

  const file = await desktop.file(
    'site.muster',
    await readFile(join(root, 'resources/examples/single-k3s.yaml')),
  );
  const { page } = await desktop.connect([program, file]);
  await expect(page.getByRole('dialog')).toContainText('is a new site.');
});

test('as root, it says why it cannot run, and exits', async ({ desktop }) => {
  const env = { ...desktop.env, HOME: desktop.directory };
  const started = run(desktop.electronPath, ['--no-sandbox', desktop.appDirectory], { env });
  await expect(started).rejects.toMatchObject({
    code: 1,
    stderr: expect.stringContaining('cannot run as root'),
  });
});

test.describe('muster open', () => {
  /** The CLI, with a Node.js that the user can read. */
  async function cli(desktop: Desktop): Promise<readonly string[]> {
    const node = join(desktop.directory, 'node');
    if (!existsSync(node)) await copyFile(process.execPath, node);
    return [node, join(desktop.appDirectory, 'out/main/cli.js')];
  }

  async function script(desktop: Desktop, name: string, body: string): Promise<string> {
    const path = await desktop.file(name, `#!/bin/sh\n${body}\n`);
    await chmod(path, 0o700);
    return dirname(path);
  }

  test('opens the desktop window on the given data directory, and exits with it', async ({ desktop }) => {
    const dist = await script(desktop, 'electron', `exec ${desktop.electronPath} ${SOFTWARE_RENDERING} "$@"`);
    const child = desktop.spawn([...(await cli(desktop)), '--home', 'other', 'open'], {
      ELECTRON_OVERRIDE_DIST_PATH: dist,
    });
    const exited = once(child, 'exit');
    await desktop.run('wmctrl', '-ic', (await desktop.window(/^Muster$/)).id);
    expect(await exited).toEqual([0, null]);
    expect(existsSync(join(dist, 'other/muster.db'))).toBe(true);
  });

  test('refuses a file that is not a site file', async ({ desktop }) => {
    await expect(desktop.run(...(await cli(desktop)), 'open', 'notes.txt')).rejects.toMatchObject({
      code: 2,
      stderr: expect.stringContaining('Cannot open notes.txt: it is not a site file.'),
    });
  });

  for (const [reason, env] of [
    ['it does not run as root', { DISPLAY: ':0' }],
    ['there is no display', {}],
  ] as const) {
    test(`serves the app if ${reason}`, async ({ desktop }) => {
      const [node = '', ...args] = await cli(desktop);
      const child = spawn(node, [...args, '--home', join(desktop.directory, 'root'), 'open'], {
        env: { ...env, PATH: '/nonexistent' },
      });
      expect(await firstLine(child.stderr)).toContain(`Cannot open the desktop app: ${reason}.`);
      expect(await firstLine(child.stdout)).toMatch(/^Open http:/);
      child.kill();
      await once(child, 'exit');
    });
  }

  test('says why Electron cannot start, and opens the browser without a key in its arguments', async ({
    desktop,
  }) => {
    await script(desktop, 'electron', 'kill -SEGV $$');
    const bin = await script(desktop, 'xdg-open', 'echo "$@" > opened');
    const child = desktop.spawn([...(await cli(desktop)), 'open'], {
      ELECTRON_OVERRIDE_DIST_PATH: bin,
      PATH: `${bin}:/usr/bin`,
    });
    expect(await firstLine(child.stderr)).toBe(
      'Cannot open the desktop app: Electron did not start (SIGSEGV). Check the messages above. For now, use a browser.',
    );
    const link = (await firstLine(child.stdout)).replace('Open ', '');
    await expect
      .poll(() => readFile(join(bin, 'opened'), 'utf8').catch(() => ''))
      .toMatch(/^http:[\d/.:]+\/open\n$/);
    const url = (await readFile(join(bin, 'opened'), 'utf8')).trim();
    const [node = ''] = await cli(desktop);
    const request = `fetch('${url}', { redirect: 'manual' }).then((r) => console.log(r.status + ' ' + r.headers.get('location')))`;
    const asOtherUser = asUser.slice(1).map((option) => option.replace(/\d+/, '1'));
    expect((await run('setpriv', [...asOtherUser, node, '-e', request], { cwd: '/' })).stdout).toBe(
      '403 null\n',
    );
    expect(await desktop.run(node, '-e', request)).toBe(`303 ${link}`);
    expect(await desktop.run(node, '-e', request)).toBe('404 null');
  });
});
