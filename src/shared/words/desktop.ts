import { count } from './grammar.ts';

/** Native dialogs and menus of the desktop app. */
export const desktopText = {
  closing: {
    run: (cluster: string) => `The run on ${cluster} is in progress.`,
    runs: (n: number) => `${n} runs are in progress.`,
    terminals: (n: number) => `${count(n, 'terminal is', 'terminals are')} open.`,
    uploads: (n: number) => `${count(n, 'file is', 'files are')} being uploaded.`,
    keepRunningHint:
      'If you close the window, Muster keeps running in the background, and the window reopens when the run ends. To see it sooner, start Muster again.',
    stopRunsHint: 'If you quit, playbooks that have started finish on their hosts, and you can resume later.',
    stopTerminalsHint: 'Quitting closes the terminals and ends the programs that run in them.',
    stopUploadsHint: 'Quitting cancels the uploads.',
    keepRunning: 'Close and keep running',
    stopRuns: (n: number) => (n === 1 ? 'Cancel run and quit' : 'Cancel runs and quit'),
    keepOpen: 'Keep open',
    quit: 'Quit',
  },
  crashed: {
    message: 'The Muster window crashed twice.',
    detail: 'Runs in progress continue. To see their status, reload the window.',
    buttons: ['Reload window', 'Close window'],
  },
  fatalError: 'Muster has to close',
  root: 'The desktop app cannot run as root, because its sandbox would not work. Start it as a normal user, or run `muster serve`.',
} as const;

/** `muster open`. Each reason completes "Cannot open the desktop app: …". */
export const openText = {
  downloading: (version: string) => `Downloading Electron ${version} for the desktop app (only once)…`,
  downloaded: (megabytes: number) => `${megabytes} MB`,
  inBrowser: (reason: string) => `Cannot open the desktop app: ${reason}. Using the browser instead.`,
  reasons: {
    root: 'it does not run as root',
    noDisplay: 'there is no display',
    notInstalled: 'Electron is not part of this installation',
    download: (error: string) => `Electron could not be downloaded (${error})`,
    noData: 'the server sent no data',
    start: (error: string) => `Electron did not start (${error})`,
  },
} as const;
