import type { CheckResult } from '../engine/phase.ts';

export type Condition = () => Promise<CheckResult> | CheckResult;

/** Checks the conditions in order and returns the first unmet result, or the last result if all are met. */
export async function firstUnmet(conditions: readonly Condition[]): Promise<CheckResult> {
  let last: CheckResult = { state: 'met', evidence: 'nothing to wait for' };
  for (const condition of conditions) {
    last = await condition();
    if (last.state !== 'met') return last;
  }
  return last;
}
