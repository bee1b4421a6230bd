import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { Desktop, firstLine } from '../../../test/desktop/desktop.ts';
import { prepareDesktop } from '../../../test/desktop/machine.ts';
import { largeSiteText } from '../canvas-page.ts';
import { ratios } from '../metrics.ts';
import { type Section, waitForIdle } from '../section.ts';

const NODES = 2000;
/** The debugger connects only after this, so that it does not slow down the start. */
const SETTLE_MS = 2000;

/** The least that any Electron app needs, as a baseline for this machine. */
const emptyApp = `const { app, BrowserWindow } = require('electron');
app.enableSandbox();
app.whenReady().then(() => {
  const window = new BrowserWindow({ width: 1366, height: 768, show: false });
  window.once('ready-to-show', () => window.show());
  window.loadURL('data:text/html,<title>Muster</title>Empty<script>performance.mark("usable")</script>');
});`;

export const desktop: Section = {
  name: 'desktop',
  title: 'Desktop app in Electron: time to the first usable screen, and memory with 2,000 nodes',
  measure: async (ctx, _workspace, options) => {
    const problem = await prepareDesktop(ctx);
    if (problem !== undefined) throw new Error(problem);
    await waitForIdle(ctx, options);
    const display = await Desktop.start();
    try {
      const empty = await display.file('empty.cjs', emptyApp);
      // The first start makes the database and fills the caches; warm starts are measured.
      await start(display, display.appDirectory);
      const own: Start[] = [];
      const baseline: Start[] = [];
      for (let round = 0; round < options.shortRepeats; round += 1) {
        ctx.progress({ text: `desktop, round ${round + 1}` });
        own.push(await start(display, display.appDirectory));
        baseline.push(await start(display, empty));
      }
      await display.importSite(largeSiteText(NODES));
      const memory: number[] = [];
      for (let round = 0; round < options.shortRepeats; round += 1)
        memory.push(await memoryOfTopology(display));
      const [times, emptyTimes] = [own.map(({ ms }) => ms), baseline.map(({ ms }) => ms)];
      return [
        {
          name: 'Desktop: start to first usable screen, warm',
          unit: 'ms',
          values: times,
          target: { atMost: 1500 },
        },
        { name: 'Desktop: start of an empty Electron app', unit: 'ms', values: emptyTimes },
        { name: 'Desktop: start, against the empty app', unit: '×', values: ratios(times, emptyTimes) },
        {
          name: 'Desktop: memory of all processes, 2,000 nodes',
          unit: 'MB',
          values: memory,
          target: { atMost: 300 },
        },
        { name: 'Desktop: memory without hosts', unit: 'MB', values: own.map(({ megabytes }) => megabytes) },
        {
          name: 'Desktop: memory of the empty app',
          unit: 'MB',
          values: baseline.map(({ megabytes }) => megabytes),
        },
      ];
    } finally {
      await display.stop();
    }
  },
};

interface Start {
  /** Until the window is on the screen and shows the saved data. */
  readonly ms: number;
  readonly megabytes: number;
}

async function start(display: Desktop, app: string): Promise<Start> {
  const windows = display.spawn(['xprop', '-root', '-spy', '_NET_CLIENT_LIST']);
  const shown = firstLine(windows.stdout, /0x/).then(() => Date.now());
  const startedAt = Date.now();
  try {
    const { page, disconnect } = await display.connect([display.electronPath, app], {}, () =>
      shown.then(() => sleep(SETTLE_MS)),
    );
    const megabytes = await memoryOf(display);
    const usable = await page.waitForFunction(() => {
      const [mark] = performance.getEntriesByName('usable');
      return mark === undefined ? 0 : performance.timeOrigin + mark.startTime;
    });
    const ms = Math.max(await shown, await usable.jsonValue()) - startedAt;
    await disconnect();
    await quit(display);
    return { ms, megabytes };
  } finally {
    windows.kill();
  }
}

/** Quits normally, so that the app saves its caches. */
async function quit(display: Desktop): Promise<void> {
  await display.run('wmctrl', '-ic', (await display.window(/Muster$/)).id);
  while ((await display.processes()).length > 0) await sleep(100);
}

async function memoryOfTopology(display: Desktop): Promise<number> {
  const { page, disconnect } = await display.connect([display.electronPath, display.appDirectory]);
  await page.getByRole('link', { name: 'Topology', exact: true }).click();
  await page.getByRole('heading', { name: 'Topology of hall' }).waitFor();
  await disconnect();
  await sleep(SETTLE_MS);
  const megabytes = await memoryOf(display);
  await quit(display);
  return megabytes;
}

/** The proportional set size of all its processes in MB: each shared page counts once. */
async function memoryOf(display: Desktop): Promise<number> {
  const files = await Promise.all(
    (await display.processes()).map((pid) => readFile(`/proc/${pid}/smaps_rollup`, 'utf8')),
  );
  return files.reduce((sum, text) => sum + Number(/^Pss: +(\d+)/m.exec(text)?.[1]) * 1024, 0) / 1e6;
}
