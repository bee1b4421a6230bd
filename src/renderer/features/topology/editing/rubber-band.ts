import { type NodeId, nodeIdSchema } from '../../../../shared/model/ids.ts';
import { type Box, overlaps } from '../canvas/grid.ts';

/** A press that moves less than this is a click. */
const BAND_THRESHOLD_PX = 4;

export interface BandListener {
  start(): void;
  /** @param add whether to keep the previous selection. */
  select(ids: ReadonlySet<NodeId>, add: boolean): void;
  clear(): void;
}

/** Selects the cards that a dragged rectangle touches. @returns a function that removes the listeners. */
export function watchBand(root: HTMLElement, listener: BandListener): () => void {
  let from: { readonly x: number; readonly y: number; readonly add: boolean } | null = null;
  let band: HTMLElement | null = null;
  const end = () => {
    band?.remove();
    band = null;
    from = null;
  };
  const onDown = (event: PointerEvent) => {
    if (event.button !== 0 || !event.isPrimary || !isBackground(event.target)) return;
    from = { x: event.clientX, y: event.clientY, add: event.shiftKey || event.ctrlKey || event.metaKey };
  };
  const onMove = (event: PointerEvent) => {
    if (from === null) return;
    // A moving finger scrolls.
    if (event.buttons === 0 || event.pointerType === 'touch') return end();
    const box = boxBetween(from, { x: event.clientX, y: event.clientY });
    if (band === null) {
      if (Math.hypot(box.right - box.left, box.bottom - box.top) < BAND_THRESHOLD_PX) return;
      band = document.createElement('div');
      band.className = 'rubber-band';
      root.append(band);
      root.setPointerCapture(event.pointerId);
      listener.start();
    }
    draw(band, box);
    listener.select(idsUnder(root, box), from.add);
  };
  const onUp = (event: PointerEvent) => {
    if (from !== null && band === null && !from.add && isBackground(event.target)) listener.clear();
    end();
  };
  root.addEventListener('pointerdown', onDown);
  root.addEventListener('pointermove', onMove);
  root.addEventListener('pointerup', onUp);
  root.addEventListener('pointercancel', end);
  return () => {
    end();
    root.removeEventListener('pointerdown', onDown);
    root.removeEventListener('pointermove', onMove);
    root.removeEventListener('pointerup', onUp);
    root.removeEventListener('pointercancel', end);
  };
}

function isBackground(target: EventTarget | null): boolean {
  if (!(target instanceof Element) || target.closest('[data-canvas]') === null) return false;
  return (
    target.closest('[data-host], [data-square], button, input, select, a, .rule-box.persistent') === null
  );
}

function boxBetween(one: { x: number; y: number }, other: { x: number; y: number }): Box {
  return {
    left: Math.min(one.x, other.x),
    right: Math.max(one.x, other.x),
    top: Math.min(one.y, other.y),
    bottom: Math.max(one.y, other.y),
  };
}

function draw(band: HTMLElement, { left, top, right, bottom }: Box): void {
  Object.assign(band.style, {
    translate: `${left}px ${top}px`,
    width: `${right - left}px`,
    height: `${bottom - top}px`,
  });
}

function idsUnder(root: HTMLElement, box: Box): ReadonlySet<NodeId> {
  const cards = root.querySelectorAll('[data-canvas] [data-host]');
  return new Set(
    [...cards].flatMap((card) => {
      if (!overlaps(card.getBoundingClientRect(), box)) return [];
      const id = nodeIdSchema.safeParse(card.getAttribute('data-host'));
      return id.success ? [id.data] : [];
    }),
  );
}
