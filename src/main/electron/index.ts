import '../platform/small-memory.ts';
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { app, dialog, Menu, protocol, safeStorage, session } from 'electron';
import { desktopText } from '../../shared/words/desktop.ts';
import { createApp } from '../app.ts';
import { createLogger, type LogRecord } from '../platform/log.ts';
import { requireOwnDirectory } from '../platform/own-directory.ts';
import { defaultDataDirectory } from '../platform/resource-paths.ts';
import { stopSignals } from '../platform/stop-signals.ts';
import { fatalErrorText } from './dialogs.ts';
import { systemKeychain } from './keychain.ts';
import { argumentsOf, type Launch, LINK_SCHEME, parseLaunch, routeOfLaunch } from './launch.ts';
import { type MainWindow, openMainWindow } from './main-window.ts';
import { menuTemplate } from './menu.ts';
import { lockDown, lockSession } from './security.ts';
import { pageSchemePrivileges } from './window-options.ts';

const READ_ONLY = '--read-only';

let window: MainWindow | null = null;
let redact = (text: string) => text;

// As root, the sandboxed processes crash in an endless loop, and no window or dialog can open.
if (process.getuid?.() === 0 && process.platform === 'linux') {
  process.stderr.write(`${desktopText.root}\n`);
  process.exit(1);
}

// Electron's default is a synchronous dialog, which would freeze every run. A closed terminal is no error at all.
process.stderr.on('error', () => undefined);
process.on('uncaughtException', (error) => {
  process.stderr.write(`${redact(error.stack ?? error.message)}\n`);
  if (window === null) fail(error);
  else window.showError(redact(fatalErrorText(error)));
});

selectProfile();
protocol.registerSchemesAsPrivileged([pageSchemePrivileges]);
// Windows shows notifications only under the appId of the installer.
if (process.platform === 'win32') app.setAppUserModelId('site.muster.desktop');
app.enableSandbox();
// The page uses no network, so a process for it would only cost memory.
app.commandLine.appendSwitch('enable-features', 'NetworkServiceInProcess2');
// Small heaps, and one optimizing compiler instead of two, here and in the page. Measured with `npm run bench -- desktop`.
const V8_FLAGS = '--optimize-for-size --no-maglev';
app.commandLine.appendSwitch('js-flags', V8_FLAGS);
setFlagsFromString(V8_FLAGS);
lockDown(app);

/** A launch request that arrived before the window was open. */
let pendingLaunch: Launch = { kind: 'nothing' };
/** A launch request that arrived while Muster was quitting. The other process has exited, so this one must start again. */
let relaunch: Launch | null = null;
let offer: ((path: string) => void) | null = null;

/**
 * The profile holds the single-instance lock, so another data directory gets its own. Not on Windows: there the profile also holds
 * the keychain's key, and the stored secrets would be lost with it.
 */
function selectProfile(): void {
  const home = resolve(defaultDataDirectory(process.env));
  if (process.platform === 'win32' || home === defaultDataDirectory({ ...process.env, MUSTER_HOME: '' }))
    return;
  try {
    mkdirSync(home, { recursive: true, mode: 0o700 });
    requireOwnDirectory(home);
    mkdirSync(join(home, 'desktop'), { recursive: true, mode: 0o700 });
    app.setPath('userData', join(home, 'desktop'));
  } catch {
    // Opening the database fails for the same reason, and reports it.
  }
}

/** Shows the window and opens the requested link or site file. Paths are relative to `directory`. */
function handleLaunch(args: readonly string[], directory: string): void {
  const launch = parseLaunch(args, directory);
  if (window === null || offer === null) {
    if (launch.kind !== 'nothing') pendingLaunch = launch;
    return;
  }
  if (window.isClosed()) {
    if (relaunch === null || launch.kind !== 'nothing') relaunch = launch;
    return;
  }
  if (launch.kind === 'site-file') offer(launch.path);
  window.show(routeOfLaunch(launch));
}

if (app.requestSingleInstanceLock()) {
  app.on('second-instance', (_event, argv, directory) => {
    if (!argv.includes(READ_ONLY)) handleLaunch(argv.slice(1), directory);
  });
  app.on('open-url', (event, url) => {
    event.preventDefault();
    handleLaunch([url], process.cwd());
  });
  app.on('open-file', (event, path) => {
    event.preventDefault();
    handleLaunch([path], process.cwd());
  });
  app.on('activate', () => handleLaunch([], process.cwd()));
  handleLaunch(process.argv.slice(1), process.cwd());
  app.whenReady().then(start).catch(fail);
} else if (process.argv.includes(READ_ONLY)) {
  // The window of the other process may allow changes, so it must not appear as the answer.
  dialog.showErrorBox(desktopText.fatalError, desktopText.alreadyOpen);
  app.exit(1);
} else {
  app.quit();
}

async function start(): Promise<void> {
  const muster = await createApp({
    home: null,
    readOnly: false,
    refusesChanges: process.argv.includes(READ_ONLY),
    prompt: null,
    keychain: systemKeychain(safeStorage, process.platform),
    // Reject unknown host keys: clicking through a dialog does not verify a key. The error explains how to verify it.
    decider: { confirm: () => Promise.resolve(false) },
    logSink: () => undefined,
  });
  redact = (text) => muster.deps.vault.redact(text);
  const log = createLogger({ sink: logToStderr, redact });
  if (app.isPackaged) app.setAsDefaultProtocolClient(LINK_SCHEME);
  const template = menuTemplate({ onNavigate: (route) => window?.show(route) }, process.platform);
  Menu.setApplicationMenu(Menu.buildFromTemplate(template));
  lockSession(session.defaultSession, join(import.meta.dirname, '../renderer'));
  offer = muster.offerSiteFile;
  if (pendingLaunch.kind === 'site-file') offer(pendingLaunch.path);
  window = openMainWindow({ muster, log, route: routeOfLaunch(pendingLaunch) });
  app.on('window-all-closed', () => app.quit());
  // Electron would ask the closing question, but the user may not be there to answer it.
  for (const signal of stopSignals) process.on(signal, () => window?.closeWithoutAsking());
  process.once('SIGINT', () => {
    process.stderr.write(`${desktopText.stopping}\n`);
    process.once('SIGINT', () => app.exit(1));
  });
  let isClosing = false;
  // Prevent every quit request, so that a second one cannot interrupt runs that are stopping.
  app.on('will-quit', (event) => {
    event.preventDefault();
    if (isClosing) return;
    isClosing = true;
    muster.close().then(exit, fail);
  });
}

function exit(): void {
  if (relaunch !== null) {
    const ownArguments = process.argv.slice(1).filter((arg) => parseLaunch([arg], '/').kind === 'nothing');
    // An AppImage is unmounted when this process exits.
    const execPath = process.env.APPIMAGE ?? process.execPath;
    app.relaunch({ execPath, args: [...ownArguments, ...argumentsOf(relaunch)] });
  }
  app.exit(0);
}

/** The app shows internal errors without their stack trace, so print it here. */
function logToStderr({ level, text }: LogRecord): void {
  if (level === 'warn' || level === 'error') process.stderr.write(`${text}\n`);
}

/** Shows a fatal error in a native dialog and exits. */
function fail(error: unknown): void {
  dialog.showErrorBox(desktopText.fatalError, fatalErrorText(error));
  app.exit(1);
}
