import { useEffect, useState } from 'react';

/** For example `0:14`, `12:04`, `1:02:09`. Less than a second is rounded up to `0:01`. */
export function clockDuration(ms: number): string {
  const total = Math.max(ms > 0 ? 1 : 0, Math.round(ms / 1000));
  const seconds = String(total % 60).padStart(2, '0');
  const minutes = Math.floor(total / 60) % 60;
  const hours = Math.floor(total / 3600);
  return hours === 0 ? `${minutes}:${seconds}` : `${hours}:${String(minutes).padStart(2, '0')}:${seconds}`;
}

/** Local time, for example `14:02:09`. */
export function timeOfDay(iso: string): string {
  const date = new Date(iso);
  return [date.getHours(), date.getMinutes(), date.getSeconds()]
    .map((part) => String(part).padStart(2, '0'))
    .join(':');
}

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

/** Only the time if it is today, otherwise for example `18 Nov 16:20`. */
export function formatTime(iso: string, nowMs: number): string {
  const date = new Date(iso);
  const time = timeOfDay(iso).slice(0, 5);
  if (date.toDateString() === new Date(nowMs).toDateString()) return time;
  return `${date.getDate()} ${months[date.getMonth()] ?? ''} ${time}`;
}

/** The current time in milliseconds. Re-renders the component once a second. */
export function useNow(): number {
  const [now, setNow] = useState(() => Date.now());
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return now;
}
