import type { ApplyResult, CheckResult, Step } from '../../src/main/orchestrator/engine/phase.ts';
import type { CallContext } from '../../src/main/platform/call-context.ts';
import { MusterError } from '../../src/shared/model/error.ts';
import type { RunId, StepId } from '../../src/shared/model/ids.ts';
import type { StepBefore } from '../../src/shared/model/run.ts';
import { errorOf, type Faults } from './faults.ts';
import type { Layout } from './layout.ts';
import type { Monitor } from './monitor.ts';
import type { Process } from './process.ts';
import type { FaultKind, PhaseSpec, Scenario } from './scenario.ts';
import type { Trace } from './trace.ts';

/** What a step leaves on a host or in the cluster. For `start` and `join` it is an etcd member, which is a voter once it is visible. */
export interface Effect {
  /** The id of the run that created it, or `before`. */
  readonly by: string;
  /** The number of checks until it is visible; infinite if never. */
  checksLeft: number;
}

type Results = ReadonlyMap<StepId, ApplyResult>;

/** Fake hosts and a fake cluster. */
export interface FakeHosts {
  /** By step id. */
  readonly effects: ReadonlyMap<string, Effect>;
  /** The number of checks until an undone effect is no longer visible, by step id. */
  readonly lingering: ReadonlyMap<string, number>;
  /** Called when a process starts on a run. The previous process's locks are gone. */
  enter(process: Process, runId: RunId): void;
  /** The state before a step is changed. */
  before(step: Step): StepBefore;
  check(ctx: CallContext, spec: PhaseSpec, step: Step): Promise<CheckResult>;
  checkUndone(ctx: CallContext, spec: PhaseSpec, step: Step): Promise<CheckResult>;
  gate(ctx: CallContext, spec: PhaseSpec, batch: readonly Step[]): Promise<CheckResult>;
  apply(ctx: CallContext, spec: PhaseSpec, batch: readonly Step[]): Promise<Results>;
  undo(ctx: CallContext, spec: PhaseSpec, batch: readonly Step[]): Promise<Results>;
  /** Clears all faults, and makes invisible effects visible. */
  heal(): void;
}

export interface FakeHostsDeps {
  readonly scenario: Scenario;
  readonly layout: Layout;
  readonly faults: Faults;
  readonly monitor: Monitor;
  readonly trace: Trace;
}

export function createFakeHosts({ scenario, layout, faults, monitor, trace }: FakeHostsDeps): FakeHosts {
  const effects = new Map<string, Effect>();
  const lingering = new Map<string, number>();
  const gateChecks = new Map<string, number>();
  let process: Process;
  let runId = 'before';
  for (const numbers of scenario.before) {
    const stepId = layout.stepAt(numbers);
    if (layout.locate(stepId).spec.kind === 'change') effects.set(stepId, { by: 'before', checksLeft: 0 });
  }

  async function runCheck(
    call: 'check' | 'check-undone',
    step: Step,
    isMet: () => boolean,
  ): Promise<CheckResult> {
    await process.pass(`${call} ${step.id}`);
    const fault = faults.next(call, step.id);
    const met = isMet();
    monitor.onCheck(call, step.id, fault === null ? met : isWrongAnswer(fault) ? 'wrong' : 'failed');
    return checkResultOf(fault, step, met);
  }

  /** A failure affects only this step. @returns undefined if the fault drops its result. */
  async function changeOne(
    ctx: CallContext,
    step: Step,
    change: { readonly call: 'apply' | 'undo'; readonly make: (fault: FaultKind | null) => void },
  ): Promise<ApplyResult | undefined> {
    await process.pass(`${change.call} ${step.id}`);
    ctx.signal.throwIfAborted();
    const fault = faults.next(change.call, step.id);
    if (fault === 'host-gone') throw errorOf(fault, step.id);
    if (fault !== 'fails') {
      trace.log(`  ${change.call} ${step.id}`);
      change.make(fault);
    }
    await process.pass(`after ${change.call} ${step.id}`);
    if (fault === 'defect') throw errorOf(fault, step.id);
    if (fault === 'drops-result') return undefined;
    return resultOf(fault, step);
  }

  async function changeAll(
    batch: readonly Step[],
    one: (step: Step) => Promise<ApplyResult | undefined>,
  ): Promise<Results> {
    const results = new Map<StepId, ApplyResult>();
    for (const step of batch) {
      const result = await one(step);
      if (result !== undefined) results.set(step.id, result);
    }
    return results;
  }

  return {
    effects,
    lingering,
    before: ({ id }) => ({ there: effects.has(id) }),
    enter: (next, id) => {
      process = next;
      runId = id;
      for (const { spec, stepIds } of layout.phases) {
        if (spec.kind === 'lock') for (const stepId of stepIds) effects.delete(stepId);
      }
    },
    check: async (_ctx, spec, step) =>
      runCheck('check', step, () => {
        if (spec.kind === 'observe') return true;
        const effect = effects.get(step.id);
        if (effect === undefined) return false;
        effect.checksLeft = Math.max(0, effect.checksLeft - 1);
        return effect.checksLeft === 0;
      }),
    checkUndone: async (_ctx, _spec, step) =>
      runCheck('check-undone', step, () => {
        const checksLeft = Math.max(0, (lingering.get(step.id) ?? 0) - 1);
        lingering.set(step.id, checksLeft);
        return !effects.has(step.id) && checksLeft === 0;
      }),
    gate: async (_ctx, { id, gate }, batch) => {
      const [first] = batch;
      if (first === undefined) throw new Error('an empty batch');
      await process.pass(`gate ${first.id}`);
      const seen = gateChecks.get(first.id) ?? 0;
      gateChecks.set(first.id, seen + 1);
      const fault = batch.map((step) => faults.next('gate', step.id)).find((kind) => kind !== null);
      return checkResultOf(fault ?? null, first, seen >= gate, `the gate of ${id}`);
    },
    apply: async (ctx, spec, batch) => {
      monitor.onApply(spec, batch, effects);
      return changeAll(batch, (step) =>
        changeOne(ctx, step, {
          call: 'apply',
          make: (fault) => {
            const there = effects.get(step.id);
            monitor.onCreate(step.id, there);
            lingering.delete(step.id);
            const checksLeft = fault === 'never-visible' ? Number.POSITIVE_INFINITY : spec.slow;
            effects.set(step.id, {
              by: there?.by ?? runId,
              checksLeft: there === undefined ? checksLeft : Math.min(there.checksLeft, checksLeft),
            });
          },
        }),
      );
    },
    undo: async (ctx, spec, batch) => {
      monitor.onUndo(spec, batch, effects);
      return changeAll(batch, (step) =>
        changeOne(ctx, step, {
          call: 'undo',
          make: (fault) => {
            monitor.onRemove(step.id, effects.get(step.id));
            effects.delete(step.id);
            lingering.set(step.id, fault === 'never-visible' ? Number.POSITIVE_INFINITY : spec.slow);
          },
        }),
      );
    },
    heal: () => {
      faults.heal();
      for (const [stepId, checksLeft] of lingering) lingering.set(stepId, Math.min(checksLeft, 2));
      for (const effect of effects.values()) effect.checksLeft = Math.min(effect.checksLeft, 2);
    },
  };
}

/** With these faults a check gives a wrong answer; with the others it throws. */
function isWrongAnswer(fault: FaultKind): boolean {
  return fault === 'works-but-reports-failure' || fault === 'never-visible';
}

function checkResultOf(
  fault: FaultKind | null,
  step: Step,
  isMet: boolean,
  what: string = step.id,
): CheckResult {
  if (fault === 'works-but-reports-failure') {
    return {
      state: 'failed',
      error: new MusterError('node-failed', `${what} is broken.`, { fix: 'Fix it.' }),
    };
  }
  if (fault !== null && !isWrongAnswer(fault)) throw errorOf(fault, step.id);
  if (isMet && fault === null) return { state: 'met', evidence: `${what} is met` };
  return { state: 'pending', waitingFor: what, reason: 'not met yet' };
}

function resultOf(fault: FaultKind | null, step: Step): ApplyResult {
  if (fault !== 'fails' && fault !== 'works-but-reports-failure') return { ok: true };
  const message = `${step.id}: the work failed.`;
  return { ok: false, error: new MusterError('ansible-failed', message, { fix: 'Fix it.' }) };
}
