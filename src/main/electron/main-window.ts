import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { app, BrowserWindow, dialog, ipcMain, Notification, screen } from 'electron';
import type { SnapshotSources } from '../api/fleet-snapshot.ts';
import { type Handlers, serveWire } from '../api/router.ts';
import type { Logger } from '../platform/log.ts';
import {
  closingAnswer,
  closingQuestion,
  crashQuestion,
  createCrashWatch,
  runsInProgress,
} from './dialogs.ts';
import { ipcWires } from './ipc-wire.ts';
import { isHidden, notificationBody, notificationsOf } from './notifications.ts';
import { PAGE_URL, windowOptions } from './window-options.ts';
import { boundsOn, readWindowState, routeInUrl, type WindowState } from './window-state.ts';

type RunSources = Pick<SnapshotSources, 'stores' | 'journal'>;

export interface MainWindowOptions {
  readonly handlers: Handlers;
  /** Tells the window which runs are in progress. */
  readonly sources: RunSources;
  readonly log: Logger;
  /** The route to open instead of the saved one. */
  readonly route: string | null;
}

export interface MainWindow {
  /** Brings the window to the front, and navigates if a route is given. */
  show(route: string | null): void;
}

/** Opens the window at its saved position and route. Closing it during a run asks first. */
export function openMainWindow({ handlers, sources, log, route }: MainWindowOptions): MainWindow {
  const statePath = join(app.getPath('userData'), 'window.json');
  const saved = readWindowState(contentOf(statePath));
  const displays = screen.getAllDisplays().map(({ workArea }) => workArea);
  const window = new BrowserWindow({
    ...windowOptions(join(import.meta.dirname, '../preload/index.cjs')),
    ...(saved === null ? {} : boundsOn(displays, saved)),
  });
  if (saved?.maximized === true) window.maximize();
  ipcWires(ipcMain, window.webContents, (wire) => serveWire(wire, { handlers, log }));
  const show = (next: string | null) => {
    // Muster is quitting, and waits for its runs to stop.
    if (window.isDestroyed()) return;
    if (window.isMinimized()) window.restore();
    window.show();
    window.focus();
    if (next !== null) load(window, next);
  };
  // Must be registered first: the next listener shows the hidden window again, and a visible window gets no notification.
  notifyWhileHidden(window, sources, show);
  askBeforeClosing(window, sources);
  saveStateOnChange(window, statePath, log);
  recoverFromCrashes(window);
  window.once('ready-to-show', () => window.show());
  load(window, route ?? saved?.place ?? '');
  return { show };
}

/** Shows a system notification for run results while the window is hidden. Clicking it opens the run. */
function notifyWhileHidden(
  window: BrowserWindow,
  { journal }: RunSources,
  show: (route: string | null) => void,
): void {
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

/** Saves on close and on every navigation, so that the route also survives a crash. */
function saveStateOnChange(window: BrowserWindow, path: string, log: Logger): void {
  const save = () => {
    const { x, y, width, height } = window.getNormalBounds();
    const state: WindowState = {
      bounds: { x, y, width, height },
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

function askBeforeClosing(window: BrowserWindow, { journal, stores }: RunSources): void {
  const activeRuns = () =>
    runsInProgress(
      stores.clusters.list().flatMap(({ id }) => journal.currentRun(id) ?? []),
      process.pid,
    );
  const stopListening = journal.onDidAppend((events) => {
    // Show the hidden window when the last run ends. Only run events are checked, because there are thousands of log events.
    if (window.isDestroyed() || window.isVisible() || !events.some(({ body }) => body.type === 'run')) return;
    if (activeRuns().length === 0) window.show();
  });
  window.on('closed', stopListening);
  window.on('close', (event) => {
    const question = closingQuestion(activeRuns());
    if (question === null) return;
    const { message, detail, buttons } = question;
    const index = dialog.showMessageBoxSync(window, {
      type: 'question',
      message,
      detail,
      buttons: buttons.map(({ label }) => label),
      defaultId: 0,
      cancelId: buttons.findIndex(({ answer }) => answer === 'stay'),
      noLink: true,
    });
    const answer = closingAnswer(question, index);
    if (answer !== 'stop') event.preventDefault();
    if (answer === 'keep-running') window.hide();
  });
}

function recoverFromCrashes(window: BrowserWindow): void {
  const watch = createCrashWatch(() => Date.now());
  window.webContents.on('render-process-gone', (_event, { reason }) => {
    const next = watch.onCrash(reason);
    if (next === 'reload') window.webContents.reload();
    if (next !== 'ask') return;
    const { message, detail, buttons } = crashQuestion;
    const index = dialog.showMessageBoxSync({
      type: 'error',
      message,
      detail,
      buttons: [...buttons],
      noLink: true,
    });
    if (index === 0) window.webContents.reload();
    else window.close();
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
