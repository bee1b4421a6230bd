import type { Page } from '@playwright/test';

/** The frames of a page during an interaction. */
export interface FrameStats {
  readonly framesPerSecond: number;
  /** From a movement of the pointer to the next frame, milliseconds; empty where nothing moved. */
  readonly delaysMs: readonly number[];
}

/** Counts a page's frames during an interaction, and measures the pointer's latency. */
export async function framesDuring(page: Page, work: () => Promise<void>): Promise<FrameStats> {
  await page.evaluate(() => {
    const state = { frames: 0, from: performance.now(), delays: [] as number[], stop: false };
    const tick = () => {
      state.frames += 1;
      if (!state.stop) requestAnimationFrame(tick);
    };
    const onMove = ({ timeStamp }: Event) =>
      requestAnimationFrame(() => state.delays.push(performance.now() - timeStamp));
    addEventListener('pointermove', onMove, { capture: true, passive: true });
    requestAnimationFrame(tick);
    Object.assign(window, { benchFrames: { state, onMove } });
  });
  await work();
  return page.evaluate(() => {
    const { state, onMove } = (
      window as unknown as {
        benchFrames: {
          state: { frames: number; from: number; delays: number[]; stop: boolean };
          onMove: (event: Event) => void;
        };
      }
    ).benchFrames;
    state.stop = true;
    removeEventListener('pointermove', onMove, { capture: true });
    const seconds = (performance.now() - state.from) / 1000;
    return { framesPerSecond: state.frames / seconds, delaysMs: state.delays };
  });
}

/** Scrolls the canvas back and forth from inside the page, because a driver's events are slower than a hand. */
export async function scrollAgents(page: Page, pixelsPerFrame: number, forMs: number): Promise<void> {
  await page.evaluate(
    ({ step, ms }) =>
      new Promise<void>((resolve) => {
        const list = document.querySelector('.zone-agent .squares, .zone-agent .host-cards');
        const end = performance.now() + ms;
        let by = step;
        const frame = () => {
          if (list === null || performance.now() > end) return resolve();
          const before = list.scrollTop;
          list.scrollTop += by;
          if (list.scrollTop === before) by = -by;
          requestAnimationFrame(frame);
        };
        requestAnimationFrame(frame);
      }),
    { step: pixelsPerFrame, ms: forMs },
  );
}
