import { describe, expect, it } from 'vitest';
import { type Box, gridCellOf, overlaps } from '../../../src/renderer/features/topology/canvas/grid.ts';
import {
  type JoiningNode,
  type JoinKind,
  joinLines,
} from '../../../src/renderer/features/topology/canvas/join-lines.ts';

const card = (column: number, top: number): Box => ({
  left: 20 + column * 120,
  right: 120 + column * 120,
  top,
  bottom: top + 90,
});
const joiner = (column: number, top: number, kind: JoinKind = 'saved'): JoiningNode => ({
  box: card(column, top),
  kind,
});

/** Splits a path of horizontal and vertical lines into segments. */
function segments(path: string): Box[] {
  let [x, y] = [0, 0];
  const found: Box[] = [];
  for (const [, command, one = '0', two] of path.matchAll(/([MHV])([\d.]+)(?: ([\d.]+))?/g)) {
    const [fromX, fromY] = [x, y];
    if (command === 'M') [x, y] = [Number(one), Number(two)];
    else if (command === 'H') x = Number(one);
    else y = Number(one);
    if (command !== 'M') {
      found.push({
        left: Math.min(x, fromX),
        right: Math.max(x, fromX),
        top: Math.min(y, fromY),
        bottom: Math.max(y, fromY),
      });
    }
  }
  return found;
}

const inside = ({ left, right, top, bottom }: Box): Box => ({
  left: left + 1,
  right: right - 1,
  top: top + 1,
  bottom: bottom - 1,
});

describe('join lines', () => {
  const through = card(0, 20);
  const layouts = [
    { name: 'one row of each', servers: [joiner(1, 20), joiner(2, 20)], agents: [joiner(0, 260)] },
    {
      name: 'several rows',
      servers: [joiner(1, 20), joiner(0, 140), joiner(1, 140)],
      agents: [joiner(0, 300), joiner(1, 300), joiner(0, 400), joiner(1, 400)],
    },
  ];

  it.each(layouts)('cross no card: $name', ({ servers, agents }) => {
    const all = [through, ...servers.map(({ box }) => box), ...agents.map(({ box }) => box)];
    for (const ground of [through, null]) {
      const gapY = Math.max(...servers.map(({ box }) => box.bottom)) + 20;
      const single = servers.every(({ box }) => box.top === through.top);
      // With an API address, lines start between the zones and must pass beside a second row of servers.
      if (ground === null && !single) continue;
      const { lines } = joinLines({ through: ground, servers, agents, gapY, left: 14 });
      expect(lines).toHaveLength(servers.length + agents.length);
      for (const { path } of lines) {
        for (const segment of segments(path)) {
          const line = { ...segment, right: segment.right + 0.5, bottom: segment.bottom + 0.5 };
          expect(all.filter((box) => overlaps(inside(box), line))).toEqual([]);
        }
      }
    }
  });

  it('end at the card of the joining node', () => {
    const { lines } = joinLines({ through, servers: [joiner(2, 20)], agents: [], gapY: 200, left: 14 });
    expect(lines[0]?.path).toMatch(/H310V110$/);
  });

  it("draw saved lines over draft lines, with one arrowhead in the top line's style", () => {
    const servers = [joiner(1, 20, 'saved'), joiner(2, 20, 'draft')];
    const { lines, heads } = joinLines({ through, servers, agents: [], gapY: 200, left: 14 });
    expect(lines.map(({ kind }) => kind)).toEqual(['draft', 'saved']);
    expect(heads.map(({ kind }) => kind)).toEqual(['saved']);
  });

  it('have no labels when no node joins', () => {
    const lines = joinLines({ through, servers: [], agents: [], gapY: 200, left: 14 });
    expect(lines).toEqual({ lines: [], heads: [], serverLabel: null, agentLabel: null });
  });
});

describe('the grid cell', () => {
  const canvas = { left: 100, right: 700, top: 50, bottom: 450 };
  const at = (x: number, y: number) => ({ left: x - 5, right: x + 5, top: y - 5, bottom: y + 5 });

  it.each([
    [150, 60, 'A1'],
    [399, 249, 'C2'],
    [690, 449, 'F4'],
    [99, 60, null],
    [150, 451, null],
  ])('at %i, %i is %s', (x, y, name) => {
    expect(gridCellOf(canvas, at(x, y))).toBe(name);
  });
});
