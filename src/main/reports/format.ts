import { preciseDuration } from '../../shared/words/units.ts';

const GIB = 1024 ** 3;

/** `2026-03-04 10:15:02 UTC`. Text that is not a time is returned unchanged. */
export function formatTime(iso: string): string {
  const at = Date.parse(iso);
  return Number.isNaN(at) ? iso : `${new Date(at).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}

/** A dash if either time is missing. */
export function formatElapsed(startedAt: string | null, finishedAt: string | null): string {
  const ms = Date.parse(finishedAt ?? '') - Date.parse(startedAt ?? '');
  return Number.isNaN(ms) ? '–' : preciseDuration(ms);
}

/** `7.6 GiB`. */
export function formatGibibytes(bytes: number): string {
  return `${(bytes / GIB).toFixed(1)} GiB`;
}
