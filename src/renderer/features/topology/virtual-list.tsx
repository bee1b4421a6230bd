import { type CSSProperties, type ReactNode, useLayoutEffect, useRef, useState } from 'react';

/** Extra rows above and below the visible ones, so that arrow keys always find a neighbor. */
const OVERSCAN_ROWS = 8;

export interface VirtualListProps<T> {
  readonly items: readonly T[];
  /** In CSS pixels. */
  readonly rowHeight: number;
  readonly className?: string;
  readonly row: (item: T, index: number) => ReactNode;
}

/** Renders only the visible rows. All rows have the same height, so no library is needed. */
export function VirtualList<T>({ items, rowHeight, className = '', row }: VirtualListProps<T>) {
  const list = useRef<HTMLUListElement>(null);
  const [range, setRange] = useState({ from: 0, to: 40 });
  const updateRange = () => {
    const element = list.current;
    if (element === null) return;
    const from = Math.max(0, Math.floor(element.scrollTop / rowHeight) - OVERSCAN_ROWS);
    const to = Math.ceil((element.scrollTop + element.clientHeight) / rowHeight) + OVERSCAN_ROWS;
    setRange((before) => (before.from === from && before.to === to ? before : { from, to }));
  };
  useLayoutEffect(() => {
    const element = list.current;
    if (element === null) return;
    const observer = new ResizeObserver(updateRange);
    observer.observe(element);
    return () => observer.disconnect();
  });
  const shown = items.slice(range.from, range.to);
  const above = Math.min(range.from, items.length) * rowHeight;
  const below = Math.max(0, items.length - range.to) * rowHeight;
  // The stylesheet must use the same row height.
  const style: CSSProperties & Readonly<Record<'--row-height', string>> = {
    '--row-height': `${rowHeight}px`,
  };
  return (
    <ul className={`rows-window ${className}`} ref={list} style={style} onScroll={updateRange}>
      <li style={{ height: above }} aria-hidden="true" />
      {shown.map((item, index) => row(item, range.from + index))}
      <li style={{ height: below }} aria-hidden="true" />
    </ul>
  );
}
