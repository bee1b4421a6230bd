import { type ErrorCode, MusterError } from '../../../shared/model/error.ts';
import type { Fix } from '../../../shared/model/fix.ts';
import { sentence } from '../../../shared/words/grammar.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { isPauseRequested } from './pause.ts';
import type { CheckResult, Wait } from './phase.ts';

export type Check = (ctx: CallContext) => Promise<CheckResult>;

/** `unknown`: the check itself failed. That is not the same as "not met". */
export type PrecheckResult = CheckResult | { readonly state: 'unknown'; readonly error: MusterError };

/** Enough to reconnect after a dropped connection, and few enough to report a dead host quickly. */
const PRECHECK_ATTEMPTS = 3;

/** After these errors a change cannot succeed either: the host is not accessible, or the check has a bug. */
export const accessErrors: ReadonlySet<ErrorCode> = new Set([
  'host-key-changed',
  'host-key-unknown',
  'host-login',
  'host-unreachable',
  'internal',
  'jump-host',
  'secret-sealed',
  'sudo',
]);

/**
 * Checks a step before it is changed, with retries for retryable errors. The result decides what a rollback may remove later.
 * @throws the signal's reason if it is aborted.
 */
export async function precheck(ctx: CallContext, check: Check, pollMs: number): Promise<PrecheckResult> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await check(ctx);
    } catch (thrown) {
      ctx.signal.throwIfAborted();
      const error = asMusterError(thrown);
      if (!error.retryable || attempt === PRECHECK_ATTEMPTS) return { state: 'unknown', error };
      ctx.log.info(`Checking again: ${error.message}`);
    }
    await ctx.clock.sleep(pollMs, ctx.signal);
  }
}

export interface WaitRequest {
  readonly check: Check;
  readonly pollMs: number;
  /** Whether cancelling the run ends the wait between two checks. Pausing it does not. */
  readonly isCancellable?: boolean;
  /** Called when the condition or the reason changes. */
  readonly onWait?: (wait: Wait) => void;
}

const NO_ANSWER: Wait = { waitingFor: 'an answer', lastReason: 'no answer yet' };

/**
 * Polls until the condition is met. A retryable error counts as a reason to wait.
 * @returns the evidence.
 * @throws MusterError of a failed check; `deadline`, with the last reason, if the context times out.
 */
export async function waitUntilMet(
  ctx: CallContext,
  { check, pollMs, onWait, isCancellable = false }: WaitRequest,
): Promise<string> {
  let wait = NO_ANSWER;
  let fix: Fix | string | undefined;
  let since = ctx.clock.now();
  const checkOnce = async (): Promise<CheckResult> => {
    try {
      return await check(ctx);
    } catch (error) {
      // If the deadline interrupted the check, its error says what was slow.
      if (ctx.signal.aborted && error !== ctx.signal.reason && error instanceof MusterError)
        wait = withInterruption(wait, error);
      ctx.signal.throwIfAborted();
      if (!(error instanceof MusterError && error.retryable)) throw error;
      return { state: 'pending', waitingFor: wait.waitingFor, reason: error.message };
    }
  };
  try {
    for (;;) {
      const result = await checkOnce();
      if (result.state === 'met') return result.evidence;
      if (result.state === 'failed') throw result.error;
      const next = { waitingFor: result.waitingFor, lastReason: result.reason };
      const isSameCondition = next.waitingFor === wait.waitingFor;
      since = isSameCondition ? since : ctx.clock.now();
      throwIfTimedOut(result, ctx.clock.now() - since);
      if (!isSameCondition || next.lastReason !== wait.lastReason) onWait?.(next);
      [wait, fix] = [next, result.fix];
      if (isCancellable && !isPauseRequested(ctx)) ctx.stopSoon.throwIfAborted();
      await ctx.clock.sleep(pollMs, ctx.signal);
    }
  } catch (error) {
    throw explainTimeout(error, wait, fix);
  }
}

/** The last complete result stays first: a check that is slow because it fails is nearly always running at the deadline. */
function withInterruption(wait: Wait, { message }: MusterError): Wait {
  const earlier =
    wait === NO_ANSWER ? '' : `${sentence(wait.lastReason)} The timeout interrupted the next check: `;
  return { ...wait, lastReason: earlier + message };
}

function throwIfTimedOut({ timeout }: Extract<CheckResult, { state: 'pending' }>, pendingMs: number): void {
  if (timeout !== undefined && pendingMs >= timeout.ms) throw timeout.error;
}

function explainTimeout(error: unknown, wait: Wait, fix: Fix | string | undefined): unknown {
  if (!(error instanceof MusterError) || error.code !== 'deadline') return error;
  const message = `${error.message} It was waiting for ${wait.waitingFor}; last status: ${wait.lastReason}`;
  return new MusterError('deadline', message, {
    fix:
      fix ??
      error.fix ??
      'Fix the problem shown in the last status. If the hosts are only slow, raise the timeout of the phase under "timeouts" in the site file, or when you resume in the app.',
    detail: error.detail,
    cause: error,
  });
}

/** Any other error is a bug in Muster, and is reported as one. */
export function asMusterError(error: unknown): MusterError {
  if (error instanceof MusterError) return error;
  const message = error instanceof Error ? error.message : String(error);
  const detail = error instanceof Error ? error.stack : undefined;
  return new MusterError('internal', `A bug in Muster stopped this step: ${message}`, {
    detail,
    cause: error,
  });
}
