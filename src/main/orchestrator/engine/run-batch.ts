import { MusterError, toWireError } from '../../../shared/model/error.ts';
import type { StepId } from '../../../shared/model/ids.ts';
import type { StepBefore } from '../../../shared/model/run.ts';
import { type CallContext, withFields } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import type { Journal, StepChange } from '../../ports/journal.ts';
import type { ClusterStore } from '../../ports/stores.ts';
import { accessErrors, asMusterError, type PrecheckResult, precheck, waitUntilMet } from './checks.ts';
import type { CrashHook } from './crash-points.ts';
import type { NodeStatuses } from './node-statuses.ts';
import { interruptible, stopIfRequested } from './pause.ts';
import {
  type ApplyResult,
  type ChangingPhase,
  type CheckResult,
  changesHosts,
  type Phase,
  type PhaseRollback,
  type Step,
  type UndoStep,
  type WriteTools,
} from './phase.ts';
import { isSkipped } from './run-state.ts';

export interface EngineDeps {
  readonly journal: Journal;
  readonly clusters: ClusterStore;
  readonly tools: WriteTools;
  readonly nodeStatuses: NodeStatuses;
  readonly crash: CrashHook;
  readonly pollMs: number;
  /** How many hosts are checked at the same time. */
  readonly parallel: number;
  /** The id of a phase that the run has already paused before. */
  readonly resumesAfterPause?: string | null;
  /** Called before the end of the run is saved: after that, nothing would come back to release the lock. Never throws. */
  readonly releaseLock?: (ctx: CallContext) => Promise<void>;
}

/** A phase in one direction. These fields are the only differences between running a batch and rolling it back. */
export interface Direction<S extends Step> {
  readonly phase: Phase;
  readonly statuses: typeof forwardStatuses | typeof rollbackStatuses;
  readonly crashPrefix: 'step' | 'undo';
  readonly nodeStatus: ChangingPhase['nodeStatus'];
  verify(ctx: CallContext, step: S): Promise<CheckResult>;
  /** Reads the state that a rollback restores; null if there is none to save. */
  readBefore(ctx: CallContext, step: S): Promise<StepBefore | null>;
  /** The status of a step that needs no change. */
  statusIfMet(step: S): 'done' | 'unchanged' | 'rolled-back';
  /** The error that fails a step before it is changed; null to apply the change. */
  blockingError(step: S, result: PrecheckResult): MusterError | null;
  readonly gate: ((ctx: CallContext, batch: readonly S[]) => Promise<CheckResult>) | undefined;
  /** Null for a read-only phase. */
  readonly apply: Apply<S> | null;
  /** Handles a step whose host is skipped, instead of all the above. */
  readonly skipHost?: (ctx: CallContext, step: S) => Promise<void>;
}

type Apply<S> = (ctx: CallContext, batch: readonly S[]) => Promise<ReadonlyMap<StepId, ApplyResult>>;

const forwardStatuses = {
  active: 'running',
  done: 'done',
  failed: 'failed',
  cancelled: 'interrupted',
} as const;
const rollbackStatuses = {
  active: 'rolling-back',
  done: 'rolled-back',
  failed: 'rollback-failed',
  cancelled: 'rollback-failed',
} as const;

/** @param started steps that this run started earlier and has not rolled back. Whatever is found there is this run's change. */
export function forward(phase: Phase, started: ReadonlySet<StepId>, { tools }: EngineDeps): Direction<Step> {
  const changing = phase.kind === 'change' ? phase : null;
  const gate = changing?.gate?.bind(changing);
  return {
    phase,
    statuses: forwardStatuses,
    crashPrefix: 'step',
    nodeStatus: changing?.nodeStatus,
    verify: (ctx, step) => phase.verify(ctx, step, tools),
    readBefore: async (ctx, step) =>
      started.has(step.id) ? null : ((await changing?.before?.(ctx, step, tools)) ?? {}),
    statusIfMet: ({ id }) => (started.has(id) ? 'done' : 'unchanged'),
    // Without a check the previous state is unknown, and a rollback could remove something that was there before Muster.
    // A started step has its previous state saved, and applying the change again may fix the check.
    blockingError: ({ id }, result) =>
      result.state === 'unknown' && (!started.has(id) || accessErrors.has(result.error.code))
        ? result.error
        : null,
    gate: gate && ((ctx, batch) => gate(ctx, batch, tools)),
    apply: changing && ((ctx, batch) => changing.run(ctx, batch, tools)),
  };
}

export function backward(phase: Phase, rollback: PhaseRollback, deps: EngineDeps): Direction<UndoStep> {
  const { tools, nodeStatuses, journal } = deps;
  const gate = rollback.gate?.bind(rollback);
  return {
    phase,
    statuses: rollbackStatuses,
    crashPrefix: 'undo',
    nodeStatus: rollback.nodeStatus,
    verify: (ctx, step) => rollback.isUndone(ctx, step, tools),
    readBefore: async () => null,
    statusIfMet: () => 'rolled-back',
    // The change is this run's own, so it is safe to roll back without a check.
    blockingError: (_, result) =>
      'error' in result && accessErrors.has(result.error.code) ? result.error : null,
    gate: gate && ((ctx, batch) => gate(ctx, batch, tools)),
    apply: (ctx, batch) => rollback.undo(ctx, batch, tools),
    // The node leaves the cluster now. The rest is saved as a cleanup, which the same rollback can finish later.
    skipHost: async (ctx, step) => {
      if (step.node === null) return;
      await rollback.removeFromCluster?.(ctx, step, tools);
      if (rollback.nodeStatus === undefined) nodeStatuses.saveCleanup(step.node.id);
      else nodeStatuses.abandon(step.node.id);
      const message = `${step.node.hostname} is unreachable, so this step was not rolled back. Clean up the host later.`;
      const error = toWireError(new MusterError('host-unreachable', message));
      journal.setStep(tools.runId, step.id, { status: 'rollback-failed', error });
    },
  };
}

interface Failure {
  readonly step: Step;
  readonly error: MusterError;
}

/**
 * Runs or rolls back one batch: checks each step, applies the change where it is needed, and waits until it is verified.
 * @returns how many steps changed a host.
 * @throws MusterError of the first failed step, after every step's outcome is saved; SafeStop.
 */
export async function runBatch<S extends Step>(
  ctx: CallContext,
  direction: Direction<S>,
  batch: readonly S[],
  deps: EngineDeps,
): Promise<number> {
  const { phase, apply } = direction;
  const runner = new BatchRunner(ctx, direction, deps);
  if (apply === null) {
    throwFirst((await mapLimited(batch, deps.parallel, (step) => runner.observe(step))).flat());
    return 0;
  }
  const reachable = await runner.skipHosts(batch);
  const checked = await mapLimited(reachable, deps.parallel, (step) => runner.check(step));
  const failures: Failure[] = [];
  const toApply: typeof checked = [];
  let changedEarlier = 0;
  for (const item of checked) {
    const { step, result } = item;
    const error = direction.blockingError(step, result);
    if (result.state === 'met') {
      const status = direction.statusIfMet(step);
      runner.succeed(step, status, result.evidence);
      if (status === 'done') changedEarlier += 1;
    } else if (error === null) toApply.push(item);
    else failures.push(runner.fail(step, error, { isUntouched: direction.statuses === forwardStatuses }));
  }
  if (toApply.length > 0) {
    stopIfRequested(ctx);
    failures.push(...(await runner.applyAndVerify(toApply, apply)));
  }
  throwFirst(failures);
  return changesHosts(phase) ? toApply.length + changedEarlier : 0;
}

class BatchRunner<S extends Step> {
  readonly #ctx: CallContext;
  readonly #direction: Direction<S>;
  readonly #deps: EngineDeps;

  constructor(ctx: CallContext, direction: Direction<S>, deps: EngineDeps) {
    this.#ctx = withFields(ctx, { phase: direction.phase.id });
    this.#direction = direction;
    this.#deps = deps;
  }

  observe(step: S): Promise<readonly Failure[]> {
    this.#save(step, { status: 'running' });
    return this.#verify(step);
  }

  /** Skipped hosts come first: while a dead server counts as an etcd voter, no other server may leave. @returns the other steps. */
  async skipHosts(batch: readonly S[]): Promise<readonly S[]> {
    const { skipHost } = this.#direction;
    if (skipHost === undefined) return batch;
    const skipped = batch.filter(({ nodeId }) => isSkipped(this.#deps.tools.desired, nodeId));
    for (const step of skipped) {
      await skipHost(this.#contextOf(step), step).catch((error: unknown) =>
        throwFirst([this.fail(step, asMusterError(error))]),
      );
    }
    return batch.filter((step) => !skipped.includes(step));
  }

  async check(step: S): Promise<{ step: S; result: PrecheckResult; before: StepBefore | null }> {
    let before: StepBefore | null = null;
    const check = async (ctx: CallContext) => {
      const result = await this.#direction.verify(ctx, step);
      if (result.state !== 'met') before = await this.#direction.readBefore(ctx, step);
      return result;
    };
    const result = await precheck(this.#contextOf(step), check, this.#deps.pollMs);
    return { step, result, before };
  }

  async applyAndVerify(
    items: readonly { readonly step: S; readonly before: StepBefore | null }[],
    apply: Apply<S>,
  ): Promise<readonly Failure[]> {
    const { statuses, nodeStatus } = this.#direction;
    for (const { step, before } of items) {
      this.#save(step, { status: statuses.active, before });
      if (step.node !== null && nodeStatus !== undefined)
        this.#deps.nodeStatuses.start(step.node.id, nodeStatus.during);
      this.#crash('started', step);
    }
    const batch = items.map(({ step }) => ({ ...step, appliedAt: this.#ctx.clock.now() }));
    const results = await this.#apply(batch, apply);
    // If the journal fails for one step, the others are still awaited: nothing may continue after the run has ended.
    const outcomes = await Promise.allSettled(
      batch.map(async (step) => {
        this.#crash('applied', step);
        const result = results.get(step.id) ?? missingResult(step);
        const failures = result.ok ? await this.#verify(step) : [this.fail(step, result.error)];
        this.#crash('finished', step);
        return failures;
      }),
    );
    return outcomes.flatMap((outcome) => {
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    });
  }

  /** The node's status is saved first, so a step that is saved as complete always has its effect. */
  succeed(step: S, status: 'done' | 'unchanged' | 'rolled-back', output: string): void {
    const { nodeStatus } = this.#direction;
    this.#crash('verified', step);
    if (step.node !== null && nodeStatus !== undefined)
      this.#deps.nodeStatuses.finish(step.node.id, nodeStatus.after);
    this.#save(step, { status, output });
  }

  /** @param isUntouched the step could not be checked and was not started, so its node has not failed. */
  fail(step: S, error: MusterError, { isUntouched = false } = {}): Failure {
    const { statuses, nodeStatus } = this.#direction;
    if (step.node !== null && nodeStatus !== undefined && !isUntouched)
      this.#deps.nodeStatuses.fail(step.node.id, error.message);
    const status = error.code === 'cancelled' && !isUntouched ? statuses.cancelled : statuses.failed;
    this.#save(step, { status, error: toWireError(error) });
    return { step, error };
  }

  /** Waits for the gate first. An error of the whole batch becomes the result of each step. */
  async #apply(batch: readonly S[], apply: Apply<S>): Promise<ReadonlyMap<StepId, ApplyResult>> {
    const { gate } = this.#direction;
    try {
      if (gate !== undefined) {
        await waitUntilMet(interruptible(this.#ctx), {
          check: (ctx) => gate(ctx, batch),
          pollMs: this.#deps.pollMs,
          onWait: (wait) => {
            for (const step of batch) this.#save(step, { status: 'waiting', ...wait });
          },
        });
      }
      return await apply(this.#ctx, batch);
    } catch (thrown) {
      const error = asMusterError(thrown);
      return new Map(batch.map(({ id }) => [id, { ok: false, error }]));
    }
  }

  async #verify(step: S): Promise<readonly Failure[]> {
    let evidence: string;
    try {
      evidence = await waitUntilMet(this.#contextOf(step), {
        check: (ctx) => this.#direction.verify(ctx, step),
        isCancellable: true,
        pollMs: this.#deps.pollMs,
        onWait: (wait) => this.#save(step, { status: 'waiting', ...wait }),
      });
    } catch (error) {
      return [this.fail(step, asMusterError(error))];
    }
    this.succeed(step, this.#direction.statuses.done, evidence);
    return [];
  }

  #save({ id }: S, change: StepChange): void {
    this.#deps.journal.setStep(this.#deps.tools.runId, id, change);
  }

  #crash(point: 'started' | 'applied' | 'verified' | 'finished', { id }: S): void {
    const { crashPrefix, phase } = this.#direction;
    this.#deps.crash(`${crashPrefix}-${point}`, { phaseId: phase.id, stepId: id });
  }

  #contextOf({ node }: S): CallContext {
    return node === null ? this.#ctx : withFields(this.#ctx, { node: node.hostname });
  }
}

function missingResult({ title }: Step): ApplyResult {
  const message = `No result was reported for "${title}", so it counts as failed.`;
  return { ok: false, error: new MusterError('node-failed', message) };
}

/** Throws the first failure, with its host and the number of other failures. */
function throwFirst([first, ...others]: readonly Failure[]): void {
  if (first === undefined) return;
  const { step, error } = first;
  if (error.code === 'cancelled') throw error;
  const name = step.node?.hostname ?? '';
  const where = error.message.startsWith(name) ? '' : `${name}: `;
  const more = others.length === 0 ? '' : ` (and ${others.length} more in the same phase)`;
  const { fix, detail } = error;
  throw new MusterError(error.code, `${where}${error.message}${more}`, { fix, detail, cause: error });
}
