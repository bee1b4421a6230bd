import type { ReactNode } from 'react';
import { isPartlyRolledBack, type RunOutcome, type RunStatus } from '../../shared/model/run.ts';
import { text } from '../../shared/words/text.ts';

/** Every status the app can show. Marks differ by shape first, then letter, then color. */
export const markNames = [
  'pending',
  'queued',
  'unchecked',
  'active',
  'done',
  'unchanged',
  'running',
  'installing',
  'draining',
  'interrupted',
  'waiting',
  'failed',
  'removed',
  'skipped',
  'rolling-back',
  'rolled-back',
  'warns',
  'blocks',
  'changes',
  'adds',
  'leaves',
] as const;
export type MarkName = (typeof markNames)[number];

const runMarks: Readonly<Record<RunStatus, MarkName>> = {
  running: 'running',
  interrupted: 'interrupted',
  paused: 'waiting',
  cancelled: 'removed',
  stopped: 'failed',
  done: 'done',
  unchanged: 'unchanged',
  'rolling-back': 'rolling-back',
  'needs-attention': 'blocks',
  'rolled-back': 'rolled-back',
};

export function runMark(run: RunOutcome): MarkName {
  return isPartlyRolledBack(run) ? 'rolled-back' : runMarks[run.status];
}

/** Color must never be the only thing that distinguishes two statuses. */
export type Tone = 'green' | 'blue' | 'ochre' | 'red' | 'plum' | 'ink';

interface Drawing {
  readonly shape: ReactNode;
  readonly color: string;
  readonly style: 'filled' | 'hollow' | 'dashed';
  readonly letter: string;
  /** The letter's baseline position in the 20-unit box. */
  readonly at: readonly [number, number];
  /** The font size. A diamond has less room. */
  readonly size?: number;
}

const circle = <circle cx="10" cy="10" r="8" />;
const diamond = <path d="M10 .8 19.2 10 10 19.2.8 10z" />;
const square = <path d="M2 2h16v16H2z" />;
const triangle = <path d="M10 1.5 19.2 18H.8z" />;
const rightArrow = <path d="M2 3h9l7.5 7-7.5 7H2z" />;
const upArrow = <path d="M3 18.500V8.500L10 1.500l7 7v10z" />;
const downArrow = <path d="M3 1.500v10l7 7 7-7v-10z" />;
/** Rollback: the arrow for running, reversed. */
const leftArrow = <path d="M18 3H9L1.500 10 9 17h9z" />;
const brokenArrow = <path d="M2 3h6l-2.5 3.5 3 3.5-3 3.500L8 17H2zM11 3l7.5 7L11 17l-2-3.5 3-3.5-3-3.500z" />;

const drawings: Readonly<Record<MarkName, Drawing>> = {
  pending: { shape: circle, color: 'var(--ink3)', style: 'dashed', letter: 'P', at: [10, 14] },
  // The diamond for waiting, not yet filled.
  queued: { shape: diamond, color: 'var(--ink3)', style: 'dashed', letter: 'Q', at: [10, 13.5], size: 10 },
  unchecked: { shape: circle, color: 'var(--ink3)', style: 'dashed', letter: '?', at: [10, 14] },
  active: { shape: circle, color: 'var(--green)', style: 'filled', letter: 'A', at: [10, 14] },
  done: { shape: circle, color: 'var(--green)', style: 'filled', letter: '✓', at: [10, 14] },
  unchanged: { shape: circle, color: 'var(--green)', style: 'hollow', letter: '=', at: [10, 14] },
  running: { shape: rightArrow, color: 'var(--blue)', style: 'filled', letter: 'R', at: [8.6, 14] },
  // The opposite of the arrow for draining.
  installing: { shape: upArrow, color: 'var(--blue)', style: 'filled', letter: 'I', at: [10, 16] },
  draining: { shape: downArrow, color: 'var(--blue)', style: 'filled', letter: 'D', at: [10, 12.5] },
  interrupted: { shape: brokenArrow, color: 'var(--ochre)', style: 'hollow', letter: '', at: [10, 14] },
  waiting: {
    shape: diamond,
    color: 'var(--ochre)',
    style: 'filled',
    letter: 'W',
    at: [10, 13.5],
    size: 10.5,
  },
  failed: { shape: square, color: 'var(--red)', style: 'filled', letter: 'F', at: [10, 14] },
  removed: { shape: square, color: 'var(--ink3)', style: 'hollow', letter: 'X', at: [10, 14] },
  skipped: { shape: circle, color: 'var(--ink3)', style: 'hollow', letter: '/', at: [10, 14] },
  'rolling-back': { shape: leftArrow, color: 'var(--blue)', style: 'filled', letter: 'U', at: [11.4, 14] },
  'rolled-back': { shape: leftArrow, color: 'var(--ink3)', style: 'hollow', letter: 'U', at: [11.4, 14] },
  warns: { shape: triangle, color: 'var(--ochre)', style: 'filled', letter: '!', at: [10, 16] },
  blocks: { shape: triangle, color: 'var(--red)', style: 'filled', letter: '!', at: [10, 16] },
  // Plum means a pending change.
  changes: { shape: circle, color: 'var(--plum)', style: 'hollow', letter: '~', at: [10, 14] },
  adds: { shape: circle, color: 'var(--plum)', style: 'hollow', letter: '+', at: [10, 14] },
  leaves: { shape: square, color: 'var(--plum)', style: 'hollow', letter: '-', at: [10, 14] },
};

/** These characters are drawn as paths, because the font's glyphs are not centered in a shape. */
const signs: Readonly<Record<string, string>> = {
  '✓': 'm6 10.300 2.800 2.900L14 7.200',
  '=': 'M6.2 8h7.600M6.2 12.200h7.6',
  '+': 'M10 5.800v8.400M5.800 10h8.4',
  '~': 'M5.400 11.400C8.400 4.500 11.600 15.500 14.600 8.600',
  '-': 'M5.800 10h8.4',
};

/** A status symbol. `label` overrides its accessible name; an empty label hides it from screen readers. */
export function Mark({ name, size = 18, label }: { name: MarkName; size?: number; label?: string }) {
  const { shape, color, style, letter, at, size: letterSize = 12 } = drawings[name];
  const letterColor = style === 'filled' ? 'var(--paper)' : color;
  const accessibleName = label ?? text.marks[name];
  return (
    <svg
      className="mark"
      width={size}
      height={size}
      viewBox="-.5 -.5 21 21"
      role="img"
      aria-label={accessibleName}
      aria-hidden={accessibleName === ''}
    >
      <g
        fill={style === 'filled' ? color : 'var(--paper)'}
        stroke={color}
        strokeWidth={1.6}
        strokeDasharray={style === 'dashed' ? '3 2.2' : undefined}
      >
        {shape}
      </g>
      {signs[letter] !== undefined ? (
        <path d={signs[letter]} fill="none" stroke={letterColor} strokeWidth={2.2} />
      ) : (
        <text x={at[0]} y={at[1]} textAnchor="middle" fontSize={letterSize} fill={letterColor}>
          {letter}
        </text>
      )}
    </svg>
  );
}

/** Marks the initial server. An empty `label` hides it from screen readers. */
export function InitialFlag({ label = text.fleet.initial }: { label?: string }) {
  return (
    <svg
      className="mark"
      width={14}
      height={16}
      viewBox="0 0 14 16"
      role="img"
      aria-label={label}
      aria-hidden={label === ''}
    >
      <path
        d="M2.5 1v14.500M2.5 1.5 12.5 4.7 2.5 8z"
        fill="currentColor"
        stroke="currentColor"
        strokeWidth={1.6}
        strokeLinejoin="round"
      />
    </svg>
  );
}

/** A final result with its time. Do not use it for anything that can still change. */
export function Stamp({ tone, children }: { tone: Tone; children: ReactNode }) {
  return <span className={`stamp tone-${tone}`}>{children}</span>;
}

export interface LegendProps {
  /** Counts for the whole screen, ignoring the filter. */
  readonly counts: ReadonlyMap<MarkName, number>;
  readonly only: string | null;
  readonly onToggle: (mark: MarkName) => void;
  readonly children?: ReactNode;
}

/** The marks used on this screen, with counts. Clicking one filters by it. */
export function Legend({ counts, only, onToggle, children }: LegendProps) {
  return (
    <footer className="legend" data-region="legend">
      <span className="caption">{text.legend}</span>
      <div className="legend-marks">
        {[...counts].map(([name, count]) => (
          <button
            type="button"
            key={name}
            aria-pressed={only === name}
            className={count === 0 ? 'none' : ''}
            onClick={() => onToggle(name)}
          >
            <Mark name={name} size={16} label="" />
            {text.marks[name]} <b>{count}</b>
          </button>
        ))}
      </div>
      {children}
    </footer>
  );
}
