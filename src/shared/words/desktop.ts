import { count } from './grammar.ts';

/** Native dialogs and menus of the desktop app. */
export const desktopText = {
  closing: {
    title: 'Close Muster',
    run: (cluster: string) => `The run on ${cluster} is in progress.`,
    runs: (n: number) => `${n} runs are in progress.`,
    terminals: (n: number) => `${count(n, 'terminal is', 'terminals are')} open.`,
    uploads: (n: number) => `${count(n, 'file is', 'files are')} being uploaded.`,
    keepRunningHint:
      'If you close the window, Muster keeps running in the background, and the window reopens when the run ends. To reopen it sooner, start Muster again.',
    stopRunsHint: 'If you quit, running playbooks still finish on their hosts. You can resume the run later.',
    stopTerminalsHint: 'Quitting closes the terminals and ends the programs that run in them.',
    stopUploadsHint: 'Quitting cancels the uploads.',
    keepRunning: 'Close and keep running',
    stopRuns: (n: number) => (n === 1 ? 'Cancel run and quit' : 'Cancel runs and quit'),
    keepOpen: 'Keep open',
    quit: 'Quit',
  },
  alreadyOpen: 'Muster is already open. Quit it, then start it in read-only mode.',
  internalError: {
    title: 'Internal error',
    message: 'This is a bug in Muster. Check the status of your runs, and report this error.',
  },
  crashed: {
    title: 'Muster crashed',
    message: 'The Muster window crashed twice.',
    detail: 'Runs in progress continue. To see their status, reload the window.',
    buttons: ['Reload window', 'Close window'],
  },
  stopping: 'Stopping. To quit at once, press Ctrl-C again. You can resume an interrupted run later.',
  fatalError: 'Muster has to close',
  root: 'The desktop app cannot run as root, because its sandbox would not work. Start it as a normal user, or run `muster serve`.',
} as const;

/** `muster open`. Each reason completes "Cannot open the desktop app: …", and includes its fix. */
export const openText = {
  downloading: (version: string) => `Downloading Electron ${version} for the desktop app (only once)…`,
  downloaded: (megabytes: number) => `${megabytes} MB`,
  inBrowser: (reason: string) => `Cannot open the desktop app: ${reason} For now, use a browser.`,
  dropFile: (path: string) => `To import ${path}, drop it on the page.`,
  notSiteFile: (path: string, extensions: readonly string[]) =>
    `Cannot open ${path}: it is not a site file. Its name must end with one of ${extensions.join(', ')}.`,
  noData: 'no response',
  reasons: {
    root: 'it does not run as root. Start Muster as a normal user.',
    noDisplay: 'there is no display.',
    notInstalled: 'Electron is not installed. Run `npm ci`.',
    notAt: (directory: string) =>
      `${directory} does not contain Electron. Check ELECTRON_OVERRIDE_DIST_PATH.`,
    download: (error: string) =>
      `Electron could not be downloaded (${error}). Try again with internet access, or set ELECTRON_MIRROR.`,
    sandbox: (helper: string) =>
      `this system blocks its sandbox. Run \`sudo chown root "${helper}" && sudo chmod 4755 "${helper}"\`.`,
    start: (error: string) => `Electron did not start (${error}). Check the messages above.`,
  },
} as const;
