import { MusterError } from '../../src/shared/model/error.ts';
import type { Layout } from './layout.ts';
import type { CallKind, Fault, FaultKind } from './scenario.ts';
import type { Trace } from './trace.ts';

export interface Faults {
  /** Counts the call. @returns its fault, or null. */
  next(call: CallKind, stepId: string): FaultKind | null;
  /** Clears all faults. */
  heal(): void;
}

export function createFaults(faults: readonly Fault[], layout: Layout, trace: Trace): Faults {
  const planned = new Map(
    faults.map((fault) => [`${fault.call} ${layout.stepAt(fault)} ${fault.nth}`, fault.kind]),
  );
  const calls = new Map<string, number>();
  let healed = false;
  return {
    next: (call, stepId) => {
      const nth = (calls.get(`${call} ${stepId}`) ?? 0) + 1;
      calls.set(`${call} ${stepId}`, nth);
      const kind = planned.get(`${call} ${stepId} ${nth}`);
      if (kind === undefined || healed) return null;
      trace.log(`  ~~ ${call} ${nth} of ${stepId} ${kind}`);
      return kind;
    },
    heal: () => {
      healed = true;
    },
  };
}

export function errorOf(kind: FaultKind, stepId: string): Error {
  const fix = 'Fix it.';
  switch (kind) {
    case 'host-gone':
      return new MusterError('host-unreachable', `${stepId}: the host does not answer.`, {
        fix,
        retryable: true,
      });
    case 'drops-result':
      return new MusterError('cluster-api', `${stepId}: no answer in time.`, { fix, retryable: true });
    case 'defect':
      return new Error(`${stepId}: an injected defect`);
    case 'fails':
    case 'works-but-reports-failure':
    case 'never-visible':
      return new MusterError('remote-command', `${stepId}: the command failed.`, { fix });
  }
}
