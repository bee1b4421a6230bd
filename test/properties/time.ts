import { type Clock, systemClock } from '../../src/main/platform/clock.ts';

interface Timer {
  readonly at: number;
  readonly fire: () => void;
}

const real = { setTimeout: globalThis.setTimeout, clearTimeout: globalThis.clearTimeout };
const pending = new Map<number, Timer>();
let now = Date.parse('2026-03-01T08:00:00Z');
let numbered = 0;

/** Replaces the global timers with ones that only {@link runTimersUntil} advances, so cases are fast and deterministic. */
export function installFakeTimers(): void {
  const set = (fire: () => void, ms = 0): number => {
    numbered += 1;
    pending.set(numbered, { at: now + ms, fire });
    return numbered;
  };
  const clear = (id: number): void => void pending.delete(id);
  Object.assign(globalThis, { setTimeout: set, clearTimeout: clear });
}

export function restoreTimers(): void {
  pending.clear();
  Object.assign(globalThis, real);
}

/** Every reading is later than the one before. Sleeping uses the fake timers. */
export function fakeClock(): Clock {
  return {
    now: () => {
      now += 1;
      return now;
    },
    sleep: systemClock.sleep,
  };
}

/** Phases have timeouts, so a process needs far fewer. */
const MAX_TIMERS = 20_000;

/** Fires timers one by one until `work` settles. @throws the error of `work`, or an error if it can never settle. */
export async function runTimersUntil<T>(work: Promise<T>): Promise<T> {
  let over = false;
  const end = () => {
    over = true;
  };
  work.then(end, end);
  for (let fired = 0; ; fired += 1) {
    await new Promise((resolve) => setImmediate(resolve));
    if (over) break;
    if (fired > MAX_TIMERS) throw new Error('the process waits without a timeout');
    fireNext();
  }
  pending.clear();
  return work;
}

function fireNext(): void {
  const [next] = [...pending].toSorted(([a, one], [b, other]) => one.at - other.at || a - b);
  if (next === undefined) throw new Error('the process hangs: it has not ended, and no timer is pending');
  const [id, { at, fire }] = next;
  pending.delete(id);
  now = Math.max(now, at);
  fire();
}
