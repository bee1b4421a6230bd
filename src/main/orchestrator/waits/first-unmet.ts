import type { CheckResult } from '../engine/phase.ts';

/** One readiness condition, looked at when called. */
export type Condition = () => Promise<CheckResult> | CheckResult;

/** Looks at conditions in order and stops at the first that does not hold; holds with the last one's evidence when all do. */
export async function firstUnmet(conditions: readonly Condition[]): Promise<CheckResult> {
  let last: CheckResult = { state: 'met', evidence: 'nothing to wait for' };
  for (const condition of conditions) {
    last = await condition();
    if (last.state !== 'met') return last;
  }
  return last;
}
