import type { Browser, Page } from '@playwright/test';
import type { CallContext } from '../../../src/main/platform/call-context.ts';
import { openTerminalsApp, type TerminalsApp, TerminalsPage } from '../../../test/e2e/terminals-app.ts';
import { importAccepted } from '../../../test/support/accepted-site.ts';
import { rendererMegabytes, softwareBrowser } from '../browser.ts';
import { largeSiteText } from '../canvas-page.ts';
import { floodMetrics } from '../flood.ts';
import { type Metric, median, quantile } from '../metrics.ts';
import { type Section, waitForIdle } from '../section.ts';

const TERMINALS = 20;
const NODES = 2000;
const KEYS = 40;

/** Terminals in a real browser on real hosts: against xterm alone, while another one is flooded, and twenty at once. */
export const terminals: Section = {
  name: 'terminals',
  title:
    'terminals in Chromium: throughput compared with bare xterm, key latency during a flood, memory of twenty and 2 000 nodes',
  measure: async (ctx, _workspace, options) => {
    const at = await openTerminalsApp();
    const browser = await softwareBrowser();
    try {
      await waitForIdle(ctx, options);
      ctx.progress({ text: `browser: Chromium ${browser.version()}, headless, software rendering` });
      return [
        ...(await floodMetrics(ctx, at, options.shortRepeats)),
        ...(await fairness(ctx, at, browser)),
        ...(await memory(ctx, at, browser)),
      ];
    } finally {
      await browser.close();
      await at.close();
    }
  },
};

declare global {
  interface Window {
    /** Milliseconds from each key press to its echo. */
    keyTimes?: number[];
  }
}

async function fairness(ctx: CallContext, at: TerminalsApp, browser: Browser): Promise<readonly Metric[]> {
  const server = await at.serve();
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  const terminals = new TerminalsPage(page);
  await terminals.enter(server.url);
  await terminals.open('server-2');
  const alone = await keyLatencies(terminals, 'server-2');
  await terminals.open('server-1');
  await terminals.type('server-1', 'yes printed without end');
  await terminals.shown('server-1').getByText('printed without end').first().waitFor();
  const beside = await keyLatencies(terminals, 'server-2');
  await server.close();
  await page.close();
  for (const { id } of at.app.terminals.list()) await at.app.terminals.close(id);
  ctx.progress({
    text: `a key: ${median(alone).toFixed(0)} ms alone, ${median(beside).toFixed(0)} ms during a flood`,
  });
  return [
    { name: 'Terminal: from a key press to its echo', unit: 'ms', values: alone },
    { name: '  while another terminal is flooded', unit: 'ms', values: beside },
    { name: '    its 95th percentile', unit: 'ms', values: [quantile(beside, 0.95)] },
  ];
}

/** Times from a key to the next change of what the terminal shows, as the page sees both. */
async function keyLatencies(terminals: TerminalsPage, hostname: string): Promise<readonly number[]> {
  await terminals.pane(hostname).locator('.xterm-screen').click();
  // One listener for all keys, because a new listener for each could miss a change.
  await terminals.shown(hostname).evaluate((rows) => {
    let pressed = 0;
    const times: number[] = [];
    window.keyTimes = times;
    addEventListener(
      'keydown',
      () => {
        pressed = performance.now();
      },
      { capture: true },
    );
    new MutationObserver(() => {
      if (pressed === 0) return;
      times.push(performance.now() - pressed);
      pressed = 0;
    }).observe(rows, { childList: true, subtree: true, characterData: true });
  });
  for (let n = 1; n <= KEYS; n += 1) {
    await terminals.page.keyboard.press('x');
    await terminals.page.waitForFunction((count) => (window.keyTimes ?? []).length >= count, n);
  }
  await terminals.page.keyboard.press('Control+U');
  return terminals.page.evaluate(() => window.keyTimes ?? []);
}

async function memory(ctx: CallContext, at: TerminalsApp, browser: Browser): Promise<readonly Metric[]> {
  const server = await at.serve();
  const page = await browser.newPage({ viewport: { width: 1366, height: 768 } });
  const terminals = new TerminalsPage(page);
  importAccepted(at.app.deps, { text: largeSiteText(NODES), fileName: 'hall.yaml', directory: at.home });
  await page.goto(server.url);
  // The large topology is rendered first, so that its memory counts too.
  const hall = at.app.deps.stores.clusters.list().find(({ name }) => name === 'hall');
  await show(page, `#/topology/${hall?.id ?? ''}`);
  await page.locator('[data-square]').first().waitFor();
  const edge = at.app.deps.stores.clusters.list().find(({ name }) => name === 'edge');
  await show(page, `#/terminals/${edge?.id ?? ''}`);
  await page.getByRole('main', { name: 'Terminals for edge' }).waitFor();
  const hosts = ['server-1', 'server-2', 'agent-1'];
  for (let n = 0; n < TERMINALS; n += 1) {
    const host = hosts[n % hosts.length] ?? '';
    const button = page.getByRole('button', { name: `Open a terminal on ${host}` });
    await button.click({ modifiers: ['Shift'] });
    await page.locator(`[data-terminal="${host}"][data-terminal-state="open"]`).first().waitFor();
    await terminals.type(host, 'seq 1 2000');
    await terminals.shown(host).getByText('2000').first().waitFor();
  }
  const megabytes = await rendererMegabytes(browser);
  ctx.progress({ text: `${NODES} nodes and ${TERMINALS} terminals: ${megabytes.toFixed(0)} MB` });
  await server.close();
  await page.close();
  return [
    {
      name: `Memory of the renderer with ${NODES} nodes and ${TERMINALS} terminals`,
      unit: 'MB',
      values: [megabytes],
      target: { atMost: 300 },
    },
  ];
}

/** Goes to another screen, as a link would. */
function show(page: Page, hash: string): Promise<void> {
  return page.evaluate((to) => {
    location.hash = to;
  }, hash);
}
