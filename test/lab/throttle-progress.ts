import type { CallContext } from '../../src/main/platform/call-context.ts';

/** @returns a function that reports progress at most once per `intervalMs`, and drops the texts in between. */
export function throttleProgress(ctx: CallContext, intervalMs: number): (text: string) => void {
  let reportedAt = 0;
  return (text) => {
    if (Date.now() - reportedAt < intervalMs) return;
    reportedAt = Date.now();
    ctx.progress({ text });
  };
}
