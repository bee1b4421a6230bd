import type { Page } from '@playwright/test';
import { softwareBrowser } from '../browser.ts';
import { withCanvas } from '../canvas-page.ts';
import { framesDuring, scrollAgents } from '../frames.ts';
import { type Metric, median } from '../metrics.ts';
import { type BenchOptions, type Section, waitForIdle } from '../section.ts';

const SIZES = [200, 2000, 5000] as const;
const SCROLL_MS = 2000;
/** Slow and fast scrolling, in pixels per frame. */
const PAN = 8;
const FLING = 160;
const ZOOMS = 5;

/** An interaction with the canvas, and its frame rate. */
const gestures = {
  pan: (page: Page) => scrollAgents(page, PAN, SCROLL_MS),
  fling: (page: Page) => scrollAgents(page, FLING, SCROLL_MS),
  zoom: zoomInAndOut,
  drag: dragAround,
} as const;
type Gesture = keyof typeof gestures;

/** The topology of 200, 2 000 and 5 000 nodes in a browser that uses software rendering. */
export const canvas: Section = {
  name: 'canvas',
  title: 'topology in Chromium, software rendering: frames per second with 200, 2 000 and 5 000 nodes',
  measure: async (ctx, { directory }, options) => {
    await waitForIdle(ctx, options);
    const browser = await softwareBrowser();
    ctx.progress({ text: `browser: Chromium ${browser.version()}, headless, software rendering` });
    try {
      const metrics: Metric[] = [];
      for (const agents of SIZES) {
        ctx.progress({ text: `topology with ${agents} nodes` });
        metrics.push(
          ...(await withCanvas(browser, { directory, agents }, (page) =>
            measureGestures(page, agents, options),
          )),
        );
      }
      return metrics;
    } finally {
      await browser.close();
    }
  },
};

async function measureGestures(
  page: Page,
  agents: number,
  { shortRepeats }: BenchOptions,
): Promise<readonly Metric[]> {
  const frames: Record<Gesture, number[]> = { pan: [], fling: [], zoom: [], drag: [] };
  const delays: number[] = [];
  for (let round = 0; round < shortRepeats; round += 1) {
    for (const name of Object.keys(gestures).filter((key): key is Gesture => key in gestures)) {
      const stats = await framesDuring(page, () => gestures[name](page));
      frames[name].push(stats.framesPerSecond);
      if (name === 'drag') delays.push(median(stats.delaysMs));
    }
  }
  const targets: Partial<Record<Gesture, number>> =
    agents === 2000 ? { pan: 50, drag: 50 } : agents === 5000 ? { fling: 40 } : {};
  const rows = Object.entries(frames).map(([name, values]): Metric => {
    const target = name in targets ? targets[name as Gesture] : undefined;
    return {
      name: `Topology, ${agents} nodes: ${name}`,
      unit: 'fps',
      values,
      ...(target !== undefined && { target: { atLeast: target } }),
    };
  });
  return [...rows, { name: '  from a movement to its frame, while dragging', unit: 'ms', values: delays }];
}

/** Zooms in on a group and out again. Does nothing if there are no groups. */
async function zoomInAndOut(page: Page): Promise<void> {
  const square = page.locator('[data-square]').first();
  if ((await square.count()) === 0) return scrollAgents(page, 0, SCROLL_MS);
  for (let turn = 0; turn < ZOOMS; turn += 1) {
    await square.dispatchEvent('wheel', { ctrlKey: true, deltaY: -100, bubbles: true, cancelable: true });
    await page.locator('.zone-agent [data-host]').first().waitFor();
    await page
      .locator('.zone-agent')
      .dispatchEvent('wheel', { ctrlKey: true, deltaY: 100, bubbles: true, cancelable: true });
    await square.waitFor();
  }
}

/** Drags a spare host over all zones with the real mouse, and puts it back. */
async function dragAround(page: Page): Promise<void> {
  const { mouse } = page;
  const card = await page.locator('.zone-unassigned [data-host]').first().boundingBox();
  const zones = await Promise.all(
    ['server', 'agent', 'unassigned'].map((zone) => page.locator(`[data-zone="${zone}"]`).boundingBox()),
  );
  if (card === null) throw new Error('there is no host to drag');
  await mouse.move(card.x + 40, card.y + 20);
  await mouse.down();
  for (const zone of zones) {
    if (zone === null) throw new Error('there is no such zone');
    await mouse.move(zone.x + zone.width / 3, zone.y + zone.height / 2, { steps: 25 });
  }
  await page.keyboard.press('Escape');
  await mouse.up();
}
