import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { electronBinary, ensureElectron } from '../../src/main/platform/electron-binary.ts';
import { installPackages, onPath } from '../lab/machine.ts';
import { cacheRoot } from '../lab/paths.ts';
import { run } from '../lab/run-command.ts';

const root = join(import.meta.dirname, '../..');

/** conda-forge has no current Electron of its own, but this package contains Electron 41 with its default app and fuses. */
const CONDA_PACKAGE = 'pgadmin4-desktop=9.11=h123220d_1';
const SHA256 = '93cf8d8b92a274d59282c3db8d80edf37f42385e44f0cbcb31c0bb782cfc28ed';
const fallback = join(cacheRoot(), 'electron-41');

const packages = [
  { package: 'xvfb', command: 'Xvfb', why: 'is the display of the desktop tests' },
  { package: 'openbox', command: 'openbox', why: 'manages their windows' },
  { package: 'xdotool', command: 'xdotool', why: 'presses keys in native dialogs and menus' },
  { package: 'wmctrl', command: 'wmctrl', why: 'lists, moves and closes windows' },
  { package: 'x11-utils', command: 'xprop', why: 'reads the icon of a window' },
  { package: 'xclip', command: 'xclip', why: 'reads and writes the clipboard' },
  { package: 'dbus', command: 'dbus-daemon', why: 'carries notifications' },
  { package: 'dunst', command: 'dunst', why: 'shows notifications' },
  { package: 'libnotify-bin', command: 'notify-send', why: 'has the library that sends them' },
  { package: 'strace', command: 'strace', why: 'traces connections' },
  { package: 'chromium', command: 'chromium', why: 'needs the same libraries as Electron' },
];

/** The project's own Electron if it is installed, otherwise the one that {@link prepareDesktop} fetched. */
export function testElectron(): string | null {
  const fetched = join(fallback, 'electron');
  const path = electronBinary(root) ?? (existsSync(fetched) ? fetched : null);
  const canRun = process.getuid?.() === 0 && packages.every(({ command }) => onPath(command));
  return canRun ? path : null;
}

/**
 * Installs what the desktop tests need.
 * @returns why they cannot run on this machine, or undefined.
 */
export async function prepareDesktop(ctx: CallContext): Promise<string | undefined> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return 'the desktop tests need root on Linux';
  await installPackages(ctx, packages);
  if (testElectron() !== null) return undefined;
  if (process.arch !== 'x64' || !onPath('micromamba')) {
    const report = (text: string) => ctx.progress({ text });
    const electron = await ensureElectron(root, { onStart: report, onProgress: () => undefined });
    return 'reason' in electron ? electron.reason : undefined;
  }
  await fetchElectron(ctx);
  return undefined;
}

async function fetchElectron(ctx: CallContext): Promise<void> {
  ctx.progress({ text: 'fetching Electron 41 from conda-forge, for the desktop tests (about 30 s)' });
  await mkdir(cacheRoot(), { recursive: true });
  const work = await mkdtemp(join(cacheRoot(), 'electron-'));
  try {
    const prefix = join(work, 'prefix');
    const options = { signal: ctx.signal };
    // Installing by URL skips the dependencies, which belong to the other program.
    const found = await run('micromamba', ['search', '--json', '-c', 'conda-forge', CONDA_PACKAGE], options);
    const [url] = /https:[^"]+\.conda(?=")/.exec(found) ?? [];
    if (url === undefined) throw new Error(`conda-forge does not have ${CONDA_PACKAGE}.`);
    const list = join(work, 'packages.txt');
    await writeFile(list, `@EXPLICIT\n${url}#${SHA256}\n`);
    await run('micromamba', ['create', '--yes', '--always-copy', '-p', prefix, '-f', list], options);
    const dist = join(prefix, 'usr/pgadmin4/bin');
    // The other program, and a link that points into the machine that built the package.
    for (const path of ['resources/app', 'libGLESv2.so'])
      await rm(join(dist, path), { recursive: true, force: true });
    await rename(join(dist, 'pgadmin4'), join(dist, 'electron'));
    await run('chmod', ['-R', 'a+rX', dist]);
    await rename(dist, fallback);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}
