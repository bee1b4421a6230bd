import type { CrashHook } from '../../src/main/orchestrator/engine/crash-points.ts';
import { type CallContext, cancelledError, rootContext } from '../../src/main/platform/call-context.ts';
import type { Clock } from '../../src/main/platform/clock.ts';
import type { Interruption, Moment } from './scenario.ts';
import type { Trace } from './trace.ts';

/** Thrown when a process dies. Nothing may catch it and continue. */
export class Killed extends Error {
  override readonly name = 'Killed';
}

/** One simulated Muster process. */
export interface Process {
  readonly ctx: CallContext;
  readonly crash: CrashHook;
  /** The sequence number of the newest event when a stop was requested; null if none was. */
  readonly stoppedAt: () => number | null;
  readonly isDead: () => boolean;
  /** Rejects when it dies; never resolves. */
  readonly death: Promise<never>;
  /** Lets time pass, during which the interruption may happen. Never resolves for a dead process. */
  readonly pass: (what: string) => Promise<void>;
  /** Where it was killed: a crash point, or `host-call`. */
  readonly killedAt: () => string | null;
}

/** The duration of one call to a fake host, on the fake clock. */
const CALL_MS = 10;

export interface ProcessDeps {
  readonly clock: Clock;
  readonly trace: Trace;
  /** The sequence number of its run's newest event. */
  readonly newestEvent: () => number;
}

export function createProcess(
  interruption: Interruption,
  { clock, trace, newestEvent }: ProcessDeps,
): Process {
  const soon = new AbortController();
  const now = new AbortController();
  const counts = new Map<string, number>();
  let moments = 0;
  let stoppedAt: number | null = null;
  let killedAt: string | null = null;
  let die: (error: Killed) => void = () => undefined;
  const death = new Promise<never>((_resolve, reject) => {
    die = reject;
  });
  death.catch(() => undefined);

  function interrupt(point: string, where: string): void {
    trace.log(`  ** ${interruption.kind} at ${point} ${where}`);
    if (interruption.kind === 'kill') {
      killedAt = point;
      die(new Killed(`killed at ${point}`));
    }
    stoppedAt = newestEvent();
    soon.abort(cancelledError());
    if (interruption.kind === 'now') now.abort(cancelledError());
  }

  function reach(point: string, where: string): void {
    if (killedAt !== null) throw new Killed('dead already');
    moments += 1;
    const count = (counts.get(point) ?? 0) + 1;
    counts.set(point, count);
    if (interruption.kind === 'none' || soon.signal.aborted) return;
    if (isAt(interruption.at, { point, count, moments })) interrupt(point, where);
    if (killedAt !== null) throw new Killed('dead');
  }

  return {
    ctx: rootContext({ signal: now.signal, stopSoon: soon.signal, clock }),
    crash: (point, at) => reach(point, at.stepId ?? at.phaseId ?? ''),
    stoppedAt: () => stoppedAt,
    isDead: () => killedAt !== null,
    death,
    pass: async (what) => {
      await clock.sleep(CALL_MS, new AbortController().signal);
      try {
        reach('host-call', what);
      } catch {
        // A dead process never gets a response.
        await new Promise<never>(() => undefined);
      }
    },
    killedAt: () => killedAt,
  };
}

function isAt(
  at: Moment,
  here: { readonly point: string; readonly count: number; readonly moments: number },
): boolean {
  if ('moment' in at) return at.moment === here.moments;
  return at.point === here.point && at.nth === here.count;
}
