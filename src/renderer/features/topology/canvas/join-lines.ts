import type { Box } from './grid.ts';

export type JoinKind = 'saved' | 'draft' | 'broken';

/** A joining node and the position of its card. */
export interface JoiningNode {
  readonly box: Box;
  readonly kind: JoinKind;
}

/** All coordinates have the same origin. */
export interface JoinLayout {
  /** The card of the initial server; null if nodes join through an API address. */
  readonly through: Box | null;
  /** Excludes the initial server. */
  readonly servers: readonly JoiningNode[];
  readonly agents: readonly JoiningNode[];
  /** The middle of the gap between the two zones. */
  readonly gapY: number;
  /** The left edge of the cards, where a line can run beside them. */
  readonly left: number;
}

/** `path` is an SVG path. */
export interface JoinLine {
  readonly kind: JoinKind;
  readonly path: string;
}

export interface JoinLines {
  readonly lines: readonly JoinLine[];
  /** Arrowheads at the initial server. */
  readonly heads: readonly JoinLine[];
  /** Label positions; null if there is no such line. */
  readonly serverLabel: Point | null;
  readonly agentLabel: Point | null;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Gap between a card and a line beside it, in CSS pixels. */
const SIDE_GAP = 6;
/** Gap between a row of cards and the line below it. */
const BOTTOM_GAP = 12;

/** Routes right-angled lines from each node to its join address without crossing a card. */
export function joinLines(layout: JoinLayout): JoinLines {
  const { through, servers, agents, gapY } = layout;
  if (through === null) return throughAddress(layout);
  const single = servers.every(({ box }) => sameRow(box, through));
  const busY = through.bottom + BOTTOM_GAP;
  const serverX = through.left + (through.right - through.left) * 0.7;
  const agentX = single ? through.left + 20 : through.left - SIDE_GAP;
  const down = single
    ? `M${agentX} ${through.bottom}V${gapY}`
    : `M${through.left} ${through.bottom - 16}H${agentX}V${gapY}`;
  return {
    lines: inOrder([
      ...servers.map(({ box, kind }) => ({
        kind,
        path: `M${serverX} ${through.bottom}V${busY}${into(box, busY, sameRow(box, through) ? 'up' : 'down')}`,
      })),
      ...agents.map(({ box, kind }) => ({
        kind,
        path: `${down}${into(box, gapY, firstRow(agents, box) ? 'top' : 'down')}`,
      })),
    ]),
    heads: [
      ...headOf(servers, { x: serverX, y: through.bottom }),
      ...(single ? headOf(agents, { x: agentX, y: through.bottom }) : []),
    ],
    serverLabel: servers.length === 0 ? null : { x: serverX + 24, y: busY + 4 },
    agentLabel: agents.length === 0 ? null : { x: agentX + 46, y: gapY + 4 },
  };
}

/** Servers and agents all connect to the line from the API address. */
function throughAddress({ servers, agents, gapY, left }: JoinLayout): JoinLines {
  const start = `M${left} ${gapY}`;
  return {
    lines: inOrder([
      ...servers.map(({ box, kind }) => ({
        kind,
        path: firstRow(servers, box)
          ? `${start}${into(box, gapY, 'up')}`
          : `${start}${into(box, gapY, 'down')}`,
      })),
      ...agents.map(({ box, kind }) => ({
        kind,
        path: `${start}${into(box, gapY, firstRow(agents, box) ? 'top' : 'down')}`,
      })),
    ]),
    heads: [],
    serverLabel: null,
    agentLabel: servers.length + agents.length === 0 ? null : { x: left + 40, y: gapY + 4 },
  };
}

/** The end of a path, from a horizontal line at `y` into a card: from above, from below, or from the left. */
function into(box: Box, y: number, direction: 'up' | 'top' | 'down'): string {
  const middle = (box.left + box.right) / 2;
  if (direction === 'top') return `H${middle}V${box.top}`;
  if (direction === 'up') return `H${middle}V${box.bottom}`;
  return `V${y}H${box.left - SIDE_GAP}V${box.top + 18}H${box.left}`;
}

function sameRow(one: Box, other: Box): boolean {
  return Math.abs(one.top - other.top) < 4;
}

function firstRow(all: readonly JoiningNode[], box: Box): boolean {
  return all.every((other) => other.box.top > box.top - 4);
}

const kinds: readonly JoinKind[] = ['broken', 'draft', 'saved'];

/** Saved lines are drawn last, so they cover draft lines where the two overlap. */
function inOrder(lines: readonly JoinLine[]): readonly JoinLine[] {
  return lines.toSorted((a, b) => kinds.indexOf(a.kind) - kinds.indexOf(b.kind));
}

function headOf(joiners: readonly JoiningNode[], { x, y }: Point): readonly JoinLine[] {
  const kind = kinds.findLast((one) => joiners.some((joiner) => joiner.kind === one));
  return kind === undefined ? [] : [{ kind, path: `M${x} ${y}l-6 10h12z` }];
}
