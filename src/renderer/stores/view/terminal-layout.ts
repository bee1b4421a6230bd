import { z } from 'zod';
import { type TerminalId, terminalIdSchema } from '../../../shared/model/ids.ts';

/** One pane, or several side by side or stacked. */
export type Split =
  | { readonly kind: 'pane'; readonly terminalId: TerminalId }
  | { readonly kind: 'right' | 'down'; readonly parts: readonly Split[] };

export interface Tab {
  readonly id: string;
  readonly root: Split;
}

/** The position of a pane, as fractions of the tab's width and height. */
export interface Box {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** More panes in one tab would be too small to read. */
export const PANE_LIMIT = 12;

const splitSchema: z.ZodType<Split> = z.lazy(() =>
  z.union([
    z.object({ kind: z.literal('pane'), terminalId: terminalIdSchema }),
    z.object({ kind: z.enum(['right', 'down']), parts: z.array(splitSchema).min(2).max(PANE_LIMIT) }),
  ]),
);

/** The format in which tabs are stored across a reload. */
export const tabsSchema = z.array(z.object({ id: z.string(), root: splitSchema })).max(64);

export function paneOf(terminalId: TerminalId): Split {
  return { kind: 'pane', terminalId };
}

/** Left to right, top to bottom. */
export function terminalsOf(split: Split): readonly TerminalId[] {
  return split.kind === 'pane' ? [split.terminalId] : split.parts.flatMap(terminalsOf);
}

/** Adds a pane to the right of `at` or below it. Panes in the same direction share the space equally. */
export function splitAt(root: Split, at: TerminalId, kind: 'right' | 'down', added: TerminalId): Split {
  if (root.kind === 'pane') return root.terminalId === at ? { kind, parts: [root, paneOf(added)] } : root;
  const index = root.parts.findIndex((part) => part.kind === 'pane' && part.terminalId === at);
  if (root.kind === kind && index >= 0)
    return { kind, parts: root.parts.toSpliced(index + 1, 0, paneOf(added)) };
  return { ...root, parts: root.parts.map((part) => splitAt(part, at, kind, added)) };
}

/** @returns null if no pane is left. */
export function filterPanes(root: Split, keep: (id: TerminalId) => boolean): Split | null {
  if (root.kind === 'pane') return keep(root.terminalId) ? root : null;
  const parts = root.parts.flatMap((part) => filterPanes(part, keep) ?? []);
  const [first, ...rest] = parts;
  if (first === undefined || rest.length === 0) return first ?? null;
  return { ...root, parts };
}

/** Arranges the panes in a grid that is as square as possible. */
export function gridOf(ids: readonly TerminalId[]): Split | null {
  const columns = Math.ceil(Math.sqrt(ids.length));
  const rows = Array.from({ length: Math.ceil(ids.length / columns) }, (_, row) =>
    joined('right', ids.slice(row * columns, (row + 1) * columns).map(paneOf)),
  );
  return joined(
    'down',
    rows.flatMap((row) => row ?? []),
  );
}

function joined(kind: 'right' | 'down', parts: readonly Split[]): Split | null {
  const [first] = parts;
  return first === undefined || parts.length === 1 ? (first ?? null) : { kind, parts };
}

const whole: Box = { left: 0, top: 0, width: 1, height: 1 };

export function boxesOf(split: Split, box: Box = whole): ReadonlyMap<TerminalId, Box> {
  if (split.kind === 'pane') return new Map([[split.terminalId, box]]);
  const share = 1 / split.parts.length;
  return new Map(
    split.parts.flatMap((part, index) => [
      ...boxesOf(
        part,
        split.kind === 'right'
          ? { ...box, left: box.left + box.width * share * index, width: box.width * share }
          : { ...box, top: box.top + box.height * share * index, height: box.height * share },
      ),
    ]),
  );
}
