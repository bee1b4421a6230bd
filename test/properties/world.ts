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
export interface World {
  /** By step id. */
  readonly effects: ReadonlyMap<string, Effect>;
  /** The number of checks until an undone effect is no longer visible, by step id. */
  readonly ghosts: ReadonlyMap<string, number>;
  /** Called when a process starts on a run. The previous process's locks are gone. */
  enter(process: Process, runId: RunId): void;
  /** The state before a step is changed. */
  before(step: Step): StepBefore;
  look(ctx: CallContext, spec: PhaseSpec, step: Step): Promise<CheckResult>;
  lookBack(ctx: CallContext, spec: PhaseSpec, step: Step): Promise<CheckResult>;
  gate(ctx: CallContext, spec: PhaseSpec, batch: readonly Step[]): Promise<CheckResult>;
  act(ctx: CallContext, spec: PhaseSpec, batch: readonly Step[]): Promise<Results>;
  undo(ctx: CallContext, spec: PhaseSpec, batch: readonly Step[]): Promise<Results>;
  /** Clears all faults, and makes invisible effects visible. */
  heal(): void;
}

export interface WorldParts {
  readonly scenario: Scenario;
  readonly layout: Layout;
  readonly faults: Faults;
  readonly monitor: Monitor;
  readonly trace: Trace;
}

export function createWorld({ scenario, layout, faults, monitor, trace }: WorldParts): World {
  const effects = new Map<string, Effect>();
  const ghosts = new Map<string, number>();
  const shut = new Map<string, number>();
  let process: Process;
  let runId = 'before';
  for (const numbers of scenario.before) {
    const stepId = layout.stepAt(numbers);
    if (layout.place(stepId).spec.kind === 'change') effects.set(stepId, { by: 'before', checksLeft: 0 });
  }

  async function see(call: 'look' | 'look-back', step: Step, isSo: () => boolean): Promise<CheckResult> {
    await process.pass(`${call} ${step.id}`);
    const fault = faults.meet(call, step.id);
    const so = isSo();
    monitor.looked(call, step.id, fault === null ? so : isLie(fault) ? 'wrong' : 'failed');
    return checkResultOf(fault, step, so);
  }

  /** A failure affects only this step. @returns undefined if the fault drops its result. */
  async function doOne(
    ctx: CallContext,
    step: Step,
    change: { readonly call: 'act' | 'undo'; readonly make: (fault: FaultKind | null) => void },
  ): Promise<ApplyResult | undefined> {
    await process.pass(`${change.call} ${step.id}`);
    ctx.signal.throwIfAborted();
    const fault = faults.meet(change.call, step.id);
    if (fault === 'host-gone') throw errorOf(fault, step.id);
    if (fault !== 'fails') {
      trace.log(`  ${change.call} ${step.id}`);
      change.make(fault);
    }
    await process.pass(`after ${change.call} ${step.id}`);
    if (fault === 'defect') throw errorOf(fault, step.id);
    if (fault === 'is-forgotten') return undefined;
    return resultOf(fault, step);
  }

  async function doAll(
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
    ghosts,
    before: ({ id }) => ({ there: effects.has(id) }),
    enter: (next, id) => {
      process = next;
      runId = id;
      for (const { spec, stepIds } of layout.phases) {
        if (spec.kind === 'hold') for (const stepId of stepIds) effects.delete(stepId);
      }
    },
    look: async (_ctx, spec, step) =>
      see('look', step, () => {
        if (spec.kind === 'look') return true;
        const effect = effects.get(step.id);
        if (effect === undefined) return false;
        effect.checksLeft = Math.max(0, effect.checksLeft - 1);
        return effect.checksLeft === 0;
      }),
    lookBack: async (_ctx, _spec, step) =>
      see('look-back', step, () => {
        const checksLeft = Math.max(0, (ghosts.get(step.id) ?? 0) - 1);
        ghosts.set(step.id, checksLeft);
        return !effects.has(step.id) && checksLeft === 0;
      }),
    gate: async (_ctx, { id, gate }, batch) => {
      const [first] = batch;
      if (first === undefined) throw new Error('an empty group');
      await process.pass(`gate ${first.id}`);
      const seen = shut.get(first.id) ?? 0;
      shut.set(first.id, seen + 1);
      const fault = batch.map((step) => faults.meet('gate', step.id)).find((kind) => kind !== null);
      return checkResultOf(fault ?? null, first, seen >= gate, `the gate of ${id}`);
    },
    act: async (ctx, spec, batch) => {
      monitor.acts(spec, batch, effects);
      return doAll(batch, (step) =>
        doOne(ctx, step, {
          call: 'act',
          make: (fault) => {
            const there = effects.get(step.id);
            monitor.makes(step.id, there);
            ghosts.delete(step.id);
            const checksLeft = fault === 'is-never-seen' ? Number.POSITIVE_INFINITY : spec.slow;
            effects.set(step.id, {
              by: there?.by ?? runId,
              checksLeft: there === undefined ? checksLeft : Math.min(there.checksLeft, checksLeft),
            });
          },
        }),
      );
    },
    undo: async (ctx, spec, batch) => {
      monitor.undoes(spec, batch, effects);
      return doAll(batch, (step) =>
        doOne(ctx, step, {
          call: 'undo',
          make: (fault) => {
            monitor.unmakes(step.id, effects.get(step.id));
            effects.delete(step.id);
            ghosts.set(step.id, fault === 'is-never-seen' ? Number.POSITIVE_INFINITY : spec.slow);
          },
        }),
      );
    },
    heal: () => {
      faults.heal();
      for (const [stepId, checksLeft] of ghosts) ghosts.set(stepId, Math.min(checksLeft, 2));
      for (const effect of effects.values()) effect.checksLeft = Math.min(effect.checksLeft, 2);
    },
  };
}

/** With these faults a check gives a wrong answer; with the others it throws. */
function isLie(fault: FaultKind): boolean {
  return fault === 'works-but-reports-failure' || fault === 'is-never-seen';
}

function checkResultOf(
  fault: FaultKind | null,
  step: Step,
  isSo: boolean,
  what: string = step.id,
): CheckResult {
  if (fault === 'works-but-reports-failure') {
    return {
      state: 'failed',
      error: new MusterError('node-failed', `${what} is broken.`, { fix: 'Fix it.' }),
    };
  }
  if (fault !== null && !isLie(fault)) throw errorOf(fault, step.id);
  if (isSo && fault === null) return { state: 'met', evidence: `${what} is so` };
  return { state: 'pending', waitingFor: what, reason: 'not so yet' };
}

function resultOf(fault: FaultKind | null, step: Step): ApplyResult {
  if (fault !== 'fails' && fault !== 'works-but-reports-failure') return { ok: true };
  const message = `${step.id}: the work failed.`;
  return { ok: false, error: new MusterError('ansible-failed', message, { fix: 'Fix it.' }) };
}
