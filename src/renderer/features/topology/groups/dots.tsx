import { memo, useLayoutEffect, useRef } from 'react';
import type { Card } from '../canvas/canvas.ts';

/** Dot spacing and size, in CSS pixels. */
const STEP = 7;
const RADIUS = 2.5;

export interface DotsProps {
  readonly cards: readonly Card[];
  /** Colors come from CSS, so a theme change needs a redraw. */
  readonly theme: string;
  /** CSS pixels. */
  readonly width: number;
}

/**
 * One symbol per host: dot for active, square for failed, ring for pending, cross for a draft, bar for the rest. Uses one canvas
 * element per group, because 5,000 DOM elements are slow and Canvas2D is fastest without a GPU.
 */
export const Dots = memo(function Dots({ cards, theme, width }: DotsProps) {
  const canvasRef = useRef<HTMLCanvasElement>(null);
  const across = Math.max(1, Math.floor(width / STEP));
  const height = Math.ceil(cards.length / across) * STEP;
  // biome-ignore lint/correctness/useExhaustiveDependencies: the theme changes the CSS colors.
  useLayoutEffect(() => {
    const element = canvasRef.current;
    const context = element?.getContext('2d') ?? null;
    if (element === null || context === null) return;
    const scale = Math.min(2, devicePixelRatio);
    element.width = Math.round(width * scale);
    element.height = Math.round(height * scale);
    context.setTransform(scale, 0, 0, scale, 0, 0);
    drawDots(context, cards, across);
  }, [cards, across, width, height, theme]);
  return <canvas ref={canvasRef} style={{ width, height }} />;
});

/** Each symbol has its own shape, so color is never the only cue. */
const colors = { dot: 'green', square: 'red', cross: 'plum', ring: 'ink3', bar: 'ink2' } as const;
type DotSymbol = keyof typeof colors;

export function symbolOf({ kind, host }: Card): DotSymbol {
  if (kind !== 'saved') return 'cross';
  const { status } = host.node;
  if (status === 'active') return 'dot';
  if (status === 'failed') return 'square';
  return status === 'pending' ? 'ring' : 'bar';
}

/** Adds a symbol centered at `x`, `y` to the current path. */
const trace: Readonly<Record<DotSymbol, (context: CanvasRenderingContext2D, x: number, y: number) => void>> =
  {
    dot: (context, x, y) => {
      context.moveTo(x + RADIUS, y);
      context.arc(x, y, RADIUS, 0, 2 * Math.PI);
    },
    ring: (context, x, y) => {
      context.moveTo(x + RADIUS - 0.5, y);
      context.arc(x, y, RADIUS - 0.5, 0, 2 * Math.PI);
    },
    square: (context, x, y) => context.rect(x - RADIUS, y - RADIUS, 2 * RADIUS, 2 * RADIUS),
    bar: (context, x, y) => context.rect(x - RADIUS, y - 1, 2 * RADIUS, 2),
    cross: (context, x, y) => {
      context.rect(x - RADIUS, y - 0.75, 2 * RADIUS, 1.5);
      context.rect(x - 0.75, y - RADIUS, 1.5, 2 * RADIUS);
    },
  };

function drawDots(context: CanvasRenderingContext2D, cards: readonly Card[], across: number): void {
  const style = getComputedStyle(document.documentElement);
  const symbols = cards.map(symbolOf);
  for (const symbol of ['dot', 'square', 'cross', 'ring', 'bar'] as const) {
    context.beginPath();
    symbols.forEach((one, index) => {
      if (one !== symbol) return;
      const x = (index % across) * STEP + STEP / 2;
      const y = Math.floor(index / across) * STEP + STEP / 2;
      trace[symbol](context, x, y);
    });
    const color = style.getPropertyValue(`--${colors[symbol]}`);
    if (symbol === 'ring') {
      context.strokeStyle = color;
      context.lineWidth = 1;
      context.stroke();
    } else {
      context.fillStyle = color;
      context.fill();
    }
  }
}
