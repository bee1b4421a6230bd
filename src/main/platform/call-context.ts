import { MusterError } from '../../shared/model/error.ts';
import type { Clock } from './clock.ts';
import { systemClock } from './clock.ts';
import type { LogFields, Logger } from './log.ts';
import { silentLogger } from './log.ts';

export interface Progress {
  readonly text: string;
  readonly done?: number;
  readonly total?: number;
  /** Added by `withFields`, like the fields of log lines. */
  readonly about?: LogFields;
}

/** The first parameter of every slow function. A deadline aborts `signal`, so callees need no timeouts of their own. */
export interface CallContext {
  readonly signal: AbortSignal;
  /** Requests a graceful stop: steps in progress finish, and no new ones start. */
  readonly stopSoon: AbortSignal;
  readonly log: Logger;
  readonly clock: Clock;
  readonly progress: (progress: Progress) => void;
  /** Forbids prompts on the terminal. A missing password or an unknown host key is then an error. */
  readonly isUnattended?: boolean;
  /** Set for work that a timer started. It never repeats a rejected login. */
  readonly isBackground?: boolean;
}

/** The root context for front ends and tests. By default it never aborts. */
export function rootContext(options: Partial<CallContext> = {}): CallContext {
  return {
    signal: options.signal ?? new AbortController().signal,
    stopSoon: options.stopSoon ?? new AbortController().signal,
    log: options.log ?? silentLogger,
    clock: options.clock ?? systemClock,
    progress: options.progress ?? (() => undefined),
  };
}

/** Adds fields to the log lines and the progress of a context. */
export function withFields(ctx: CallContext, fields: LogFields): CallContext {
  return {
    ...ctx,
    log: ctx.log.with(fields),
    progress: (progress) => ctx.progress({ ...progress, about: { ...fields, ...progress.about } }),
  };
}

/**
 * Runs `work` with a time limit.
 * @throws MusterError `deadline` on timeout, with a message that starts with `what`; otherwise the error of `work`.
 */
export async function withDeadline<T>(
  ctx: CallContext,
  limit: { readonly ms: number; readonly what: string },
  work: (ctx: CallContext) => Promise<T>,
): Promise<T> {
  const ended = new AbortController();
  const seconds = Math.max(1, Math.round(limit.ms / 1000));
  const timeout = new MusterError('deadline', `${limit.what} took longer than ${seconds} s.`, {
    retryable: true,
  });
  const timer = setTimeout(() => ended.abort(timeout), limit.ms);
  try {
    return await work({ ...ctx, signal: AbortSignal.any([ctx.signal, ended.signal]) });
  } finally {
    clearTimeout(timer);
  }
}

export function throwIfStopped(ctx: CallContext): void {
  ctx.signal.throwIfAborted();
}

/** The abort reason when the user cancels. It has no fix, because only the caller knows whether there is something to resume. */
export function cancelledError(): MusterError {
  return new MusterError('cancelled', 'Stopped as requested.');
}

/** The abort reason on a shutdown, or when the terminal closes. Unlike a cancel by the user, it lets playbooks finish. */
export class ShutdownError extends MusterError {
  constructor() {
    super('cancelled', 'Stopped because Muster was shut down.');
  }
}
