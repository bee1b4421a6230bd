import { useVirtualizer, type Virtualizer } from '@tanstack/react-virtual';
import { type RefObject, useLayoutEffect, useState } from 'react';

export interface VirtualRowsOptions {
  readonly scroller: RefObject<HTMLElement | null>;
  /** The element that contains the rows. Its position in the scroller can change. */
  readonly body: RefObject<HTMLElement | null>;
  readonly count: number;
  readonly size: (index: number) => number;
  readonly keyOf?: (index: number) => string;
}

/** Virtualizes a list that shares its scroll container with other content. */
export function useVirtualRows({ scroller, body, count, size, keyOf = String }: VirtualRowsOptions): {
  readonly rows: Virtualizer<HTMLElement, HTMLElement>;
  readonly margin: number;
} {
  const [margin, setMargin] = useState(0);
  // Runs on every render, because the content above may have changed height.
  useLayoutEffect(() => {
    const [outer, inner] = [scroller.current, body.current];
    if (outer === null || inner === null) return;
    const top = inner.getBoundingClientRect().top - outer.getBoundingClientRect().top + outer.scrollTop;
    setMargin(Math.round(top));
  });
  const rows = useVirtualizer<HTMLElement, HTMLElement>({
    count,
    getScrollElement: () => scroller.current,
    estimateSize: size,
    getItemKey: keyOf,
    scrollMargin: margin,
    overscan: 8,
    // Renders one screen of rows before the container is measured.
    initialRect: { width: 1366, height: 768 },
  });
  return { rows, margin };
}
