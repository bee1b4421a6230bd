import { useState } from 'react';
import { text } from '../../shared/words/text.ts';
import { formatDuration } from '../../shared/words/units.ts';
import { Mark } from './mark.tsx';
import { formatTime } from './time.ts';

/** Shorter waits are not worth mentioning. */
const SHOW_WAIT_AFTER_MS = 1000;

export interface FreshnessProps {
  readonly live: {
    readonly connected: boolean;
    readonly updatedAtMs: number | null;
    readonly clockOffsetMs: number;
  };
  /** When the data was read, by the main process's clock (ISO 8601). Null until loaded. */
  readonly takenAt: string | null;
  readonly nowMs: number;
}

/** Shows "live" while connected. Otherwise shows the age of the data and how long the connection has been down. */
export function Freshness({ live, takenAt, nowMs }: FreshnessProps) {
  const [shownAt] = useState(nowMs);
  if (live.connected) return <span className="freshness muted">{text.freshness.live}</span>;
  const waitedMs = nowMs - (live.updatedAtMs ?? shownAt);
  if (takenAt === null) {
    const isLong = waitedMs >= SHOW_WAIT_AFTER_MS;
    return (
      <span className="freshness muted">
        {isLong ? text.freshness.connecting(formatDuration(waitedMs)) : ''}
      </span>
    );
  }
  return (
    <span className="freshness row tone-ochre" role="status">
      <Mark name="waiting" size={16} label="" />
      {text.freshness.asOf(formatTime(takenAt, nowMs))} · {text.freshness.lost(formatDuration(waitedMs))}
    </span>
  );
}
