/** Grid references, so that users can name a position aloud. */
export const gridColumns = ['A', 'B', 'C', 'D', 'E', 'F'] as const;
export const gridRows = ['1', '2', '3', '4'] as const;

/** In CSS pixels. */
export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** The grid cell that contains the center of `item`, such as `C2`; null if it is outside the canvas. */
export function gridCellOf(canvas: Box, item: Box): string | null {
  const x = ((item.left + item.right) / 2 - canvas.left) / (canvas.right - canvas.left);
  const y = ((item.top + item.bottom) / 2 - canvas.top) / (canvas.bottom - canvas.top);
  const column = gridColumns[Math.floor(x * gridColumns.length)];
  const row = gridRows[Math.floor(y * gridRows.length)];
  return column === undefined || row === undefined ? null : `${column}${row}`;
}

export function overlaps(one: Box, other: Box): boolean {
  return one.left < other.right && other.left < one.right && one.top < other.bottom && other.top < one.bottom;
}
