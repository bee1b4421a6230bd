import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { Browser, Page } from '@playwright/test';
import { z } from 'zod';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { createWebServer } from '../../../src/main/serve/web-server.ts';
import { nodeIdSchema, stepIdSchema } from '../../../src/shared/model/ids.ts';
import { scriptedApp } from '../../../test/support/app/scripted-app.ts';
import { softwareBrowser } from '../browser.ts';
import { quantile } from '../metrics.ts';
import { type Section, waitForIdle } from '../section.ts';

const root = join(import.meta.dirname, '../../..');
const servingLine = z.object({ type: z.literal('serving'), url: z.string() });
/** The events of one round, and the milliseconds between two. */
const EVENTS = 200;
const PAUSE_MS = 20;

/** Measures the browser app's startup time, bundle size and event latency. */
export const ui: Section = {
  name: 'ui',
  title: 'UI in Chromium: time to the first usable screen, size of its assets, event latency',
  measure: async (ctx, { directory }, options) => {
    await waitForIdle(ctx, options);
    const browser = await softwareBrowser();
    ctx.progress({ text: `browser: Chromium ${browser.version()}, headless, software rendering` });
    try {
      const home = await mkdtemp(join(directory, 'f-'));
      // The first start makes the database and fills the caches; warm starts are measured.
      await startToScreen(ctx, browser, home);
      const starts: number[] = [];
      const latencies: number[] = [];
      for (let round = 0; round < options.shortRepeats; round += 1) {
        ctx.progress({ text: `UI, round ${round + 1}` });
        starts.push(await startToScreen(ctx, browser, home));
        latencies.push(quantile(await eventDelays(browser), 0.95));
      }
      await rm(home, { recursive: true, force: true });
      return [
        {
          name: 'Process start to first usable screen, warm',
          unit: 'ms',
          values: starts,
          target: { atMost: 800 },
        },
        {
          name: 'Event from the app to the screen, p95',
          unit: 'ms',
          values: latencies,
          target: { atMost: 50 },
        },
        {
          name: 'UI scripts and styles, gzipped',
          unit: 'kB',
          values: [await assetSize()],
          target: { atMost: 600 },
        },
      ];
    } finally {
      await browser.close();
    }
  },
};

/** Milliseconds from starting `muster serve` to the first loaded screen. */
async function startToScreen(ctx: CallContext, browser: Browser, home: string): Promise<number> {
  const page = await browser.newPage();
  const startedAt = performance.now();
  const served = spawn(process.execPath, [join(root, 'out/main/cli.js'), '--home', home, '--json', 'serve'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    await page.goto(await addressOf(served));
    await page.getByRole('heading', { name: 'No hosts yet' }).waitFor();
    await page.locator('.freshness', { hasText: 'live' }).waitFor();
    return performance.now() - startedAt;
  } finally {
    await page.close();
    const ended = new Promise((resolve) => served.once('exit', resolve));
    served.kill('SIGTERM');
    await ended;
    ctx.signal.throwIfAborted();
  }
}

async function addressOf({ stdout }: ChildProcess): Promise<string> {
  if (stdout === null) throw new Error('muster serve has no output');
  for await (const line of createInterface({ input: stdout })) {
    const serving = servingLine.safeParse(JSON.parse(line));
    if (serving.success) return serving.data.url;
  }
  throw new Error('muster serve ended before it served');
}

/** For each event, the milliseconds from appending it to showing it, over a real socket. */
async function eventDelays(browser: Browser): Promise<readonly number[]> {
  // The run stays in its first phase, so the only events are those appended here.
  const app = scriptedApp({ pace: 100_000_000 });
  const served = await createWebServer({
    handlers: app.handlers,
    rendererDirectory: join(root, 'out/renderer'),
    port: 0,
  });
  const page = await browser.newPage();
  try {
    const runId = app.start();
    await page.goto(served.url);
    await page.getByRole('link', { name: 'Run' }).click();
    await page.locator('.matrix').waitFor();
    const emit = (reason: string) => {
      app.journal.append(runId, [
        {
          type: 'step',
          stepId: stepIdSchema.parse('connect/km7-s1'),
          phaseId: 'connect',
          nodeId: nodeIdSchema.parse('node-km7-s1'),
          status: 'waiting',
          attempt: 1,
          waitingFor: 'the bench',
          lastReason: reason,
          error: null,
        },
      ]);
    };
    emit('event -1');
    await page.locator('.band', { hasText: 'event -1' }).waitFor();
    await watchBand(page);
    const emittedAt: number[] = [];
    for (let index = 0; index < EVENTS; index += 1) {
      emittedAt.push(performance.timeOrigin + performance.now());
      emit(`event ${index}`);
      await sleep(PAUSE_MS);
    }
    await page.locator('.band', { hasText: `event ${EVENTS - 1}` }).waitFor();
    const shownAt = new Map(await page.evaluate(() => window.shownAt ?? []));
    return emittedAt.flatMap((emitted, index) => {
      const shown = shownAt.get(index);
      return shown === undefined ? [] : [shown - emitted];
    });
  } finally {
    await page.close();
    await served.close();
    app.kill(app.journal.runsOf(null)[0]?.id ?? app.start());
  }
}

declare global {
  interface Window {
    /** Number of each event and when it was rendered, by the laptop's clock. */
    shownAt?: [number, number][];
  }
}

/** Records when each event is rendered. */
function watchBand(page: Page): Promise<void> {
  return page.evaluate(() => {
    const shown: [number, number][] = [];
    window.shownAt = shown;
    const sample = () => {
      const number = Number(/event (\d+)/.exec(document.querySelector('.band')?.textContent ?? '')?.[1]);
      if (shown.at(-1)?.[0] === number || Number.isNaN(number)) return;
      requestAnimationFrame(() => shown.push([number, performance.timeOrigin + performance.now()]));
    };
    new MutationObserver(sample).observe(document.body, {
      subtree: true,
      childList: true,
      characterData: true,
    });
  });
}

/** Kilobytes that a browser would load, compressed; fonts are already compressed and not counted. */
async function assetSize(): Promise<number> {
  const assets = join(root, 'out/renderer/assets');
  const names = (await readdir(assets)).filter((name) => /\.(js|css)$/.test(name));
  const sizes = await Promise.all(
    names.map(async (name) => gzipSync(await readFile(join(assets, name))).length),
  );
  return sizes.reduce((sum, size) => sum + size, 0) / 1000;
}
