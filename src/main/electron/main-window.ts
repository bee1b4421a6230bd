import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { app, BrowserWindow, dialog, ipcMain, Menu, Notification, screen } from 'electron';
import { desktopText } from '../../shared/words/desktop.ts';
import { serveWire } from '../api/router.ts';
import type { App } from '../app.ts';
import type { Logger } from '../platform/log.ts';
import { shippedDirectory } from '../platform/resource-paths.ts';
import { closingAnswer, closingQuestion, createCrashWatch, runsInProgress } from './dialogs.ts';
import { ipcWires } from './ipc-wire.ts';
import { IMPORT_ROUTE } from './launch.ts';
import { contextMenuTemplate } from './menu.ts';
import { isHidden, notificationBody, notificationsOf } from './notifications.ts';
import { PAGE_URL, windowOptions } from './window-options.ts';
import { type Bounds, boundsOn, readWindowState, routeInUrl, type WindowState } from './window-state.ts';

export interface MainWindowOptions {
  readonly muster: App;
  readonly log: Logger;
  /** The route to open instead of the saved one. */
  readonly route: string | null;
}

export interface MainWindow {
  /** Brings the window to the front, and navigates if a route is given. */
  show(route: string | null): void;
  /** If so, Muster is quitting. It may still be waiting for its runs to stop. */
  isClosed(): boolean;
  /** Muster then cancels its runs and quits. */
  closeWithoutAsking(): void;
  /** For an unexpected error. Further ones are not shown while its dialog is open. */
  showError(text: string): void;
}

/** Opens the window at its saved position and route. Closing it asks first if that would end runs, terminals or uploads. */
export function openMainWindow({ muster, log, route }: MainWindowOptions): MainWindow {
  const statePath = join(app.getPath('userData'), 'window.json');
  const saved = readWindowState(contentOf(statePath));
  const displays = screen.getAllDisplays().map(({ workArea }) => workArea);
  const window = new BrowserWindow({
    ...windowOptions(join(import.meta.dirname, '../preload/index.cjs')),
    ...(saved === null ? {} : boundsOn(displays, saved)),
    icon: join(shippedDirectory('resources', 'icon.png'), 'icon.png'),
  });
  const normalBounds = trackNormalBounds(window);
  if (saved?.maximized === true) window.maximize();
  ipcWires(ipcMain, window.webContents, (wire) => serveWire(wire, { handlers: muster.handlers, log }));
  const show = (next: string | null) => {
    if (window.isDestroyed()) return;
    if (window.isMinimized()) window.restore();
    window.show();
    window.focus();
    if (next === null) return;
    // Loading the current address again can reload the page, which loses typed text. Only another site file needs that.
    if (next !== routeInUrl(window.webContents.getURL())) load(window, next);
    else if (next === IMPORT_ROUTE) window.webContents.reload();
  };
  // Must be registered first: the next listener shows the hidden window again, and a visible window gets no notification.
  notifyWhileHidden(window, muster, show);
  const closeWithoutAsking = askBeforeClosing(window, muster);
  saveStateOnChange(window, { path: statePath, normalBounds, log });
  recoverFromCrashes(window);
  window.webContents.on('context-menu', (_event, target) => {
    const template = contextMenuTemplate(target);
    if (template.length > 0) Menu.buildFromTemplate(template).popup({ window });
  });
  window.once('ready-to-show', () => window.show());
  load(window, route ?? saved?.place ?? '');
  return {
    show,
    isClosed: () => window.isDestroyed(),
    closeWithoutAsking,
    showError: createErrorDialog(window),
  };
}

function createErrorDialog(window: BrowserWindow): MainWindow['showError'] {
  let isOpen = false;
  return (detail) => {
    if (isOpen || window.isDestroyed()) return;
    isOpen = true;
    void dialog.showMessageBox(window, { type: 'error', ...desktopText.internalError, detail }).then(() => {
      isOpen = false;
    });
  };
}

/** Shows a system notification for run results while the window is hidden. Clicking it opens the run. */
function notifyWhileHidden(window: BrowserWindow, muster: App, show: (route: string | null) => void): void {
  const { journal } = muster.deps;
  // Keep a reference, or the notification is garbage collected before it is clicked.
  const shown = new Set<Notification>();
  const stopListening = journal.onDidAppend((events) => {
    if (window.isDestroyed() || !isHidden(window) || !Notification.isSupported()) return;
    for (const { title, body, route } of notificationsOf(events, (runId) => journal.run(runId))) {
      const notification = new Notification({ title, body: notificationBody(body, process.platform) });
      notification.on('click', () => show(route));
      notification.on('close', () => shown.delete(notification));
      shown.add(notification);
      notification.show();
    }
  });
  window.on('closed', stopListening);
}

function load(window: BrowserWindow, route: string): void {
  window.loadURL(`${PAGE_URL}${route}`).catch((error: unknown) => {
    process.stderr.write(`Cannot load the window: ${String(error)}\n`);
  });
}

/** A window manager can resize a window before it reports it as maximized. */
const SETTLE_MS = 300;

/**
 * The bounds that the window has when it is not maximized. Electron's `getNormalBounds` returns the maximized size on X11.
 * A window that the user did not move keeps the bounds it was opened with: reading them back would add its border at each start.
 */
function trackNormalBounds(window: BrowserWindow): () => Bounds {
  let normal = window.getBounds();
  let timer: NodeJS.Timeout | undefined;
  const update = () => {
    if (window.isDestroyed() || window.isMaximized() || window.isMinimized() || window.isFullScreen()) return;
    const current = window.getBounds();
    if (!isAlmostEqual(current, normal)) normal = current;
  };
  const updateSoon = () => {
    clearTimeout(timer);
    timer = setTimeout(update, SETTLE_MS);
  };
  window.on('move', updateSoon);
  window.on('resize', updateSoon);
  window.on('close', update);
  return () => normal;
}

const BORDER_PX = 2;

function isAlmostEqual(a: Bounds, b: Bounds): boolean {
  return (['x', 'y', 'width', 'height'] as const).every((key) => Math.abs(a[key] - b[key]) <= BORDER_PX);
}

interface StateFile {
  readonly path: string;
  readonly normalBounds: () => Bounds;
  readonly log: Logger;
}

/** Saves on close and on every navigation, so that the route also survives a crash. */
function saveStateOnChange(window: BrowserWindow, { path, normalBounds, log }: StateFile): void {
  const save = () => {
    const state: WindowState = {
      bounds: normalBounds(),
      maximized: window.isMaximized(),
      place: routeInUrl(window.webContents.getURL()),
    };
    try {
      // Write and rename, so that the file is never partly written.
      writeFileSync(`${path}.new`, JSON.stringify(state));
      renameSync(`${path}.new`, path);
    } catch (error) {
      // A full disk must not crash the window.
      log.warn(`Cannot save the window state: ${error instanceof Error ? error.message : String(error)}`);
    }
  };
  window.webContents.on('did-navigate-in-page', save);
  window.on('close', save);
}

/**
 * Dialogs here must be asynchronous. A synchronous one blocks the main process, and with it every run and SSH connection.
 * @returns a function that closes the window without the question.
 */
function askBeforeClosing(window: BrowserWindow, { deps: { journal, stores }, terminals }: App): () => void {
  const activeRuns = () =>
    runsInProgress(
      stores.clusters.list().flatMap(({ id }) => journal.currentRun(id) ?? []),
      process.pid,
    );
  let state: 'open' | 'asking' | 'in-background' | 'quitting' = 'open';
  window.on('show', () => {
    if (state === 'in-background') state = 'open';
  });
  const stopListening = journal.onDidAppend((events) => {
    // Only run events are checked, because there are thousands of log events.
    const hasRunChanged = events.some(({ body }) => body.type === 'run');
    // Reopens without taking the focus: the user may be typing somewhere else.
    if (state === 'in-background' && hasRunChanged && activeRuns().length === 0) window.showInactive();
  });
  window.on('closed', stopListening);
  window.on('close', (event) => {
    const question = closingQuestion({ runs: activeRuns(), ...terminals.active() });
    if (state === 'quitting' || question === null) return;
    event.preventDefault();
    if (state === 'asking') return;
    state = 'asking';
    // The dialog of a hidden window would be hidden too.
    if (isHidden(window)) window.show();
    const { message, detail, buttons } = question;
    const asked = dialog.showMessageBox(window, {
      type: 'question',
      title: desktopText.closing.title,
      message,
      detail,
      buttons: buttons.map(({ label }) => label),
      defaultId: 0,
      cancelId: buttons.findIndex(({ answer }) => answer === 'stay'),
      noLink: true,
    });
    void asked.then(({ response }) => {
      if (window.isDestroyed()) return;
      const answer = closingAnswer(question, response);
      // If the run ended while the dialog was open, nothing would reopen a hidden window.
      const hides = answer === 'keep-running' && activeRuns().length > 0;
      state = answer === 'stop' ? 'quitting' : hides ? 'in-background' : 'open';
      if (hides) window.hide();
      if (answer === 'stop') window.close();
    });
  });
  return () => {
    if (window.isDestroyed()) return;
    // A window with an open dialog ignores `close`.
    const isAsking = state === 'asking';
    state = 'quitting';
    if (isAsking) window.destroy();
    else window.close();
  };
}

function recoverFromCrashes(window: BrowserWindow): void {
  const watch = createCrashWatch(() => Date.now());
  const ask = async () => {
    const { title, message, detail, buttons } = desktopText.crashed;
    const { response } = await dialog.showMessageBox(window, {
      type: 'error',
      title,
      message,
      detail,
      buttons: [...buttons],
      defaultId: 0,
      cancelId: 0,
      noLink: true,
    });
    if (window.isDestroyed()) return;
    // Also before closing, because the user can still decide to keep the window.
    window.webContents.reload();
    if (response !== 0) window.close();
  };
  window.webContents.on('render-process-gone', (_event, { reason }) => {
    const next = watch.onCrash(reason);
    // Reloading inside this event crashes the main process (seen on Electron 41), and with it every run.
    if (next === 'reload') setImmediate(() => window.isDestroyed() || window.webContents.reload());
    if (next === 'ask') void ask();
  });
}

/** Null if the file does not exist. */
function contentOf(path: string): string | null {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw error;
  }
}
