import { MusterError } from '../../../shared/model/error.ts';
import type { CallContext } from '../../platform/call-context.ts';

/** Thrown where the plan has a pause. It is not a failure. */
export class Pause extends Error {
  override readonly name = 'Pause';
  /** For example `before "Join servers"`. */
  readonly where: string;

  constructor(where: string) {
    super(`paused ${where}`);
    this.where = where;
  }
}

/** The abort reason of `stopSoon` when the user presses Pause. */
export class PauseRequest extends MusterError {
  #isWithdrawn = false;

  constructor() {
    super('cancelled', 'Paused as requested.');
  }

  get isWithdrawn(): boolean {
    return this.#isWithdrawn;
  }

  /** The user cancelled the run after pausing it. An abort reason cannot be replaced. */
  withdraw(): void {
    this.#isWithdrawn = true;
  }
}

export function isPauseRequested({ signal, stopSoon }: Pick<CallContext, 'signal' | 'stopSoon'>): boolean {
  const { reason } = stopSoon;
  return reason instanceof PauseRequest && !reason.isWithdrawn && !signal.aborted;
}

/** Ends a phase between two changes, so the phase has not failed. */
export class SafeStop extends Error {
  override readonly name = 'SafeStop';
  /** The run ends with this error. */
  readonly reason: unknown;

  constructor(reason: unknown) {
    super('stop requested');
    this.reason = reason;
  }
}

/** Call this only while no change is in progress. @throws SafeStop; the signal's reason. */
export function stopIfRequested({ signal, stopSoon }: CallContext): void {
  signal.throwIfAborted();
  if (stopSoon.aborted) throw new SafeStop(stopSoon.reason);
}

/** For work that changes nothing, and can therefore be interrupted as soon as a stop is requested. */
export function interruptible(ctx: CallContext): CallContext {
  return { ...ctx, signal: AbortSignal.any([ctx.signal, ctx.stopSoon]) };
}
