/** Browsers cannot render beyond about 30 million pixels. Above this height, scroll positions are scaled. */
const HEIGHT_LIMIT = 12_000_000;

export interface Viewport {
  /** Lines in the whole log. */
  readonly count: number;
  /** Height of the box, in pixels. */
  readonly height: number;
  /** Line height in pixels. It is the same for all lines, so only the visible ones need rendering. */
  readonly line: number;
}

/** The scrollable height, in pixels. */
export function logHeight({ count, line }: Pick<Viewport, 'count' | 'line'>): number {
  return Math.min(count * line, HEIGHT_LIMIT);
}

export function linesIn({ height, line }: Pick<Viewport, 'height' | 'line'>): number {
  return Math.max(1, Math.ceil(height / line));
}

export function firstVisibleLine(scrollTop: number, viewport: Viewport): number {
  const { count, height, line } = viewport;
  const total = logHeight(viewport);
  if (total === count * line) return Math.max(0, Math.floor(scrollTop / line));
  const share = Math.min(1, scrollTop / Math.max(1, total - height));
  return Math.round(share * Math.max(0, count - Math.floor(height / line)));
}

/** The offset of a line from the top, in pixels, at the given scroll position. */
export function offsetOf(index: number, scrollTop: number, viewport: Viewport): number {
  const { count, line } = viewport;
  if (logHeight(viewport) === count * line) return index * line;
  return scrollTop + (index - firstVisibleLine(scrollTop, viewport)) * line;
}

/** The scroll position that centers a line. */
export function scrollTo(index: number, viewport: Viewport): number {
  const { count, height, line } = viewport;
  const total = logHeight(viewport);
  if (total === count * line) return Math.max(0, index * line - height / 2);
  const share = Math.max(0, index - height / line / 2) / Math.max(1, count - height / line);
  return Math.min(1, share) * (total - height);
}

/** The start and count of the lines to load: the visible ones, plus one screen before and after. */
export function rangeToLoad(first: number, viewport: Viewport): readonly [number, number] {
  const rows = linesIn(viewport);
  const from = Math.max(0, first - rows);
  return [from, Math.min(viewport.count, first + 2 * rows) - from];
}
