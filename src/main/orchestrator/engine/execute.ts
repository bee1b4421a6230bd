import type { InstallStage } from '../../../shared/model/cluster.ts';
import { MusterError, toWireError } from '../../../shared/model/error.ts';
import type { Fix } from '../../../shared/model/fix.ts';
import type { StepId } from '../../../shared/model/ids.ts';
import type { PlannedPhase, PlannedStep } from '../../../shared/model/plan.ts';
import {
  continueRollback,
  type RollbackPhase,
  type RollbackPlan,
  stepsToUndo,
} from '../../../shared/model/rollback.ts';
import type { IdleRunStatus, Run } from '../../../shared/model/run.ts';
import { advancesStage, laterStage, revertsStage } from '../../../shared/rules/cluster/lifecycle.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { asMusterError, waitUntilMet } from './checks.ts';
import { interruptible, isPauseRequested, Pause, SafeStop, stopIfRequested } from './pause.ts';
import {
  type ChangingPhase,
  changesHosts,
  deadlineMsOf,
  type Operation,
  type Phase,
  phaseOf,
  repeats,
  rollbackOf,
  type Step,
  toStep,
  worksWithoutHost,
} from './phase.ts';
import { backward, type Direction, type EngineDeps, forward, runBatch } from './run-batch.ts';
import { HOST_UNREACHABLE, isComplete, isSkipped, type RunState, readRunState } from './run-state.ts';

interface PhaseWork<S extends Step> {
  readonly planned: PlannedPhase;
  readonly direction: Direction<S>;
  readonly batches: readonly (readonly PlannedStep[])[];
  /** Called just before the step's batch, so that it gets the latest facts of its node. */
  readonly toStep: (planned: PlannedStep) => S;
  /** Called after each batch that changed a host. */
  readonly pauseAfter?: (batch: readonly S[], isLast: boolean) => Pause | null;
}

/**
 * Runs or rolls back the batches of one phase within its deadline. If that succeeds, the caller saves the phase's final status.
 * @returns how many steps changed a host, and the pause after the last batch.
 * @throws Pause; MusterError of the first failed step.
 */
async function executePhase<S extends Step>(
  ctx: CallContext,
  work: PhaseWork<S>,
  deps: EngineDeps,
): Promise<{ readonly changed: number; readonly pause: Pause | null }> {
  const { journal, tools } = deps;
  const { planned, direction, batches } = work;
  const isForward = direction.statuses.active === 'running';
  journal.setPhase(tools.runId, planned.id, direction.statuses.active);
  if (isForward) deps.crash('phase-started', { phaseId: planned.id });
  const what = `${isForward ? 'The phase' : 'Rolling back'} "${planned.title}"`;
  const phaseCtx = direction.phase.kind === 'observe' ? interruptible(ctx) : ctx;
  const ms = deadlineMsOf(planned, tools.desired, isForward ? undefined : rollbackOf(direction.phase));
  try {
    return await withDeadline(phaseCtx, { ms, what }, async (limited) => {
      let changed = 0;
      let pause: Pause | null = null;
      for (const [index, batch] of batches.entries()) {
        if (pause !== null) throw pause;
        stopIfRequested(limited);
        const steps = batch.map(work.toStep);
        const count = await runBatch(limited, direction, steps, deps);
        changed += count;
        if (count > 0) pause = work.pauseAfter?.(steps, index === batches.length - 1) ?? null;
      }
      return { changed, pause };
    });
  } catch (error) {
    const isClean = error instanceof Pause || error instanceof SafeStop;
    journal.setPhase(tools.runId, planned.id, isClean ? 'pending' : 'failed');
    throw error instanceof SafeStop ? error.reason : error;
  }
}

async function finish<R extends Pick<RollbackResult | RunResult, 'status' | 'error'>>(
  ctx: CallContext,
  result: R,
  deps: EngineDeps,
): Promise<R> {
  await deps.releaseLock?.(ctx);
  deps.journal.finishRun(deps.tools.runId, result.status, result.error && toWireError(result.error));
  deps.crash('run-finished', {});
  return result;
}

export interface RunResult {
  readonly status: Exclude<IdleRunStatus, 'interrupted'>;
  readonly error: MusterError | null;
  /** Where the run is paused, for example `before "Join servers"`. */
  readonly pause?: string;
}

/**
 * Starts or resumes a run that is saved in the journal. Completed steps are not repeated, except in read-only phases.
 * Stops after the first batch with a failed step. The failure is returned and saved, not thrown.
 */
export async function executeRun(
  ctx: CallContext,
  run: Run,
  operation: Operation,
  deps: EngineDeps,
): Promise<RunResult> {
  deps.crash('run-started', {});
  const result = await runPhases(ctx, run, operation, deps).then(
    (changed): RunResult => ({ status: changed === 0 ? 'unchanged' : 'done', error: null }),
    (error: unknown) => resultOfError(ctx, run, error),
  );
  if (result.error !== null) await operation.afterFailure?.(ctx, deps.tools, result.error);
  return finish(ctx, result, deps);
}

/** @returns how many steps of the run have changed a host, including those before a resume. */
async function runPhases(
  ctx: CallContext,
  run: Run,
  operation: Operation,
  deps: EngineDeps,
): Promise<number> {
  const phases = run.plan.phases.map((planned) => ({ planned, phase: phaseOf(operation, planned.id) }));
  skipUnreachableHosts(run, operation, deps);
  const state = readRunState(deps.journal, run);
  const steps = [...state.steps.values()];
  const started = new Set<StepId>(
    steps.flatMap(({ stepId, attempt, status }) => (attempt > 0 && status !== 'rolled-back' ? [stepId] : [])),
  );
  const hostPhases = new Set(operation.phases.filter(changesHosts).map(({ id }) => id));
  let changed = steps.filter(({ phaseId, status }) => status === 'done' && hostPhases.has(phaseId)).length;
  for (const [index, { planned, phase }] of phases.entries()) {
    ctx.signal.throwIfAborted();
    ctx.stopSoon.throwIfAborted();
    const batches = remainingBatches(planned, phase, state, deps);
    if (batches.length === 0 || planned.skip !== null) {
      closeWithoutRunning({ planned, phase, batches }, state, deps);
      continue;
    }
    if (pausesBefore(planned, state, deps)) throw new Pause(`before "${planned.title}"`);
    abandonSkippedNodes(planned, phase, deps);
    const moreChanges = phases
      .slice(index + 1)
      .some((it) => changesHosts(it.phase) && it.planned.skip === null);
    // A repeating phase would pause at every resume, and the run would never get past it.
    const pausesBetween = run.plan.pauseBetween && !repeats(phase);
    const work: PhaseWork<Step> = {
      planned,
      direction: forward(phase, started, deps),
      batches,
      toStep: (step) => toStep(step, deps.tools),
      pauseAfter: (batch, isLast) =>
        pausesBetween && (!isLast || moreChanges) ? pauseAfter(planned, batch) : null,
    };
    const result = await executePhase(ctx, work, deps);
    completePhase(phase, deps);
    if (result.pause !== null) throw result.pause;
    changed += result.changed;
  }
  return changed;
}

function skipUnreachableHosts(run: Run, operation: Operation, { journal, tools }: EngineDeps): void {
  const state = readRunState(journal, run);
  for (const { id, nodeId } of run.plan.phases.flatMap((phase) =>
    phase.skip === null && !worksWithoutHost(phaseOf(operation, phase.id)) ? phase.batches.flat() : [],
  )) {
    if (isSkipped(tools.desired, nodeId) && !isComplete(state, id))
      journal.setStep(run.id, id, { status: 'skipped', output: HOST_UNREACHABLE });
  }
}

/** A repeating phase runs again, but not on skipped hosts or on nodes that this run has removed. */
function remainingBatches(planned: PlannedPhase, phase: Phase, state: RunState, { tools }: EngineDeps) {
  const { desired } = tools;
  const present = new Set(desired.nodes.flatMap(({ id }) => (isSkipped(desired, id) ? [] : [id])));
  const runsAgain = repeats(phase) && planned.skip === null;
  const remains = ({ id, nodeId }: PlannedStep) =>
    !isComplete(state, id) || (runsAgain && (nodeId === null || present.has(nodeId)));
  return planned.batches.map((batch) => batch.filter(remains)).filter((batch) => batch.length > 0);
}

/** For a skipped phase, and for one whose steps are complete: the process may have died before it saved the phase's status. */
function closeWithoutRunning(
  { planned, phase, batches }: Pick<PhaseWork<Step>, 'planned' | 'batches'> & { readonly phase: Phase },
  state: RunState,
  deps: EngineDeps,
): void {
  const { journal, tools } = deps;
  const status = state.phases.get(planned.id)?.status;
  if (planned.skip === null) {
    abandonSkippedNodes(planned, phase, deps);
    if (status !== 'done') completePhase(phase, deps);
    return;
  }
  for (const { id } of batches.flat())
    journal.setStep(tools.runId, id, { status: 'skipped', output: planned.skip });
  if (batches.length > 0 || status !== 'skipped') journal.setPhase(tools.runId, planned.id, 'skipped');
}

/** A phase that has started does not pause again, unless it was rolled back since. */
function pausesBefore(planned: PlannedPhase, { phases }: RunState, deps: EngineDeps): boolean {
  const saved = phases.get(planned.id);
  const hasStarted = saved !== undefined && saved.startedAt !== null && saved.status !== 'rolled-back';
  return planned.pauseBefore && !hasStarted && deps.resumesAfterPause !== planned.id;
}

function pauseAfter({ title }: PlannedPhase, batch: readonly Step[]): Pause {
  const [first, ...others] = batch.flatMap(({ node }) => (node === null ? [] : [node.hostname]));
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  return new Pause(first === undefined ? `after "${title}"` : `after ${first}${more} in "${title}"`);
}

/** Not before the run reaches the phase that removes them: if it stops earlier, they are still members. */
function abandonSkippedNodes(planned: PlannedPhase, phase: Phase, { tools, nodeStatuses }: EngineDeps): void {
  if (phase.kind !== 'change' || phase.nodeStatus?.after !== 'removed') return;
  for (const { nodeId } of planned.batches.flat()) {
    if (nodeId !== null && isSkipped(tools.desired, nodeId) && tools.nodeById(nodeId).status !== 'removed')
      nodeStatuses.abandon(nodeId);
  }
}

/** The install stage is saved first, so a phase that is saved as done always has its effect. */
function completePhase({ id: phaseId, installStage }: Phase, deps: EngineDeps): void {
  if (installStage !== undefined && advancesStage(currentStage(deps), installStage)) {
    setStage(installStage, deps);
    deps.crash('stage-reached', { phaseId });
  }
  deps.journal.setPhase(deps.tools.runId, phaseId, 'done');
  deps.crash('phase-finished', { phaseId });
}

function currentStage({ clusters, tools }: EngineDeps): InstallStage {
  return clusters.byId(tools.desired.cluster.id)?.installStage ?? 'none';
}

function setStage(installStage: InstallStage, { clusters, journal, tools }: EngineDeps): void {
  const clusterId = tools.desired.cluster.id;
  clusters.setInstallStage(clusterId, installStage);
  journal.append(tools.runId, [{ type: 'cluster', clusterId, installStage }]);
}

function resultOfError(ctx: CallContext, { plan }: Run, error: unknown): RunResult {
  if (error instanceof Pause) return { status: 'paused', error: null, pause: error.where };
  if (!(error instanceof MusterError) || error.code !== 'cancelled')
    return { status: 'stopped', error: asMusterError(error) };
  if (isPauseRequested(ctx)) return { status: 'paused', error: null, pause: 'after the current steps' };
  const fix: Fix = [{ action: 'resume', target: plan.clusterName }];
  const options = { fix, detail: error.detail, cause: error };
  return { status: 'cancelled', error: new MusterError('cancelled', error.message, options) };
}

export interface Rollback {
  /** The run as it was before the rollback started. */
  readonly run: Run;
  readonly plan: RollbackPlan;
  readonly operation: Operation;
  /** Runs before anything is rolled back, for example to save evidence. */
  readonly before?: (ctx: CallContext) => Promise<void>;
  /** Runs after the last step is rolled back, while the cluster is still locked. */
  readonly after?: (ctx: CallContext) => Promise<void>;
}

export interface RollbackResult {
  /** `stopped` after a partial rollback: the run can be resumed. */
  readonly status: Extract<IdleRunStatus, 'rolled-back' | 'stopped' | 'needs-attention'>;
  readonly error: MusterError | null;
  /** How many steps of the rollback's plan are rolled back. */
  readonly rolledBack: number;
}

/**
 * Rolls a run back, last batch first. Stops after the first batch with a failed step; the same command then continues the rollback.
 * @throws the error that prevented the start. Nothing was rolled back then, and the run has its old status.
 */
export async function executeRollback(
  ctx: CallContext,
  rollback: Rollback,
  deps: EngineDeps,
): Promise<RollbackResult> {
  const { run, plan } = rollback;
  deps.crash('rollback-started', {});
  try {
    for (const phase of rollback.operation.phases)
      if (phase.kind === 'change' && repeats(phase)) await runUnjournaled(ctx, phase, run, deps);
    await rollback.before?.(ctx);
  } catch (error) {
    await deps.releaseLock?.(ctx);
    deps.journal.finishRun(run.id, statusBeforeRollback(run), run.error);
    throw error;
  }
  const error = await rollBackPhases(ctx, rollback, deps).then(() => null, asMusterError);
  const { steps } = readRunState(deps.journal, run);
  const rolledBack = stepsToUndo(plan).filter(
    ({ stepId }) => steps.get(stepId)?.status === 'rolled-back',
  ).length;
  const result: RollbackResult =
    error === null
      ? { status: plan.limit.kind === 'all' ? 'rolled-back' : 'stopped', error, rolledBack }
      : { status: 'needs-attention', error: explainRollbackError(error, plan, rolledBack), rolledBack };
  return finish(ctx, result, deps);
}

/** For a phase that older plans do not have. */
const UNPLANNED_DEADLINE_MS = 120_000;

/** Takes the cluster's lock, for example. This is not a step of the rollback. */
function runUnjournaled(ctx: CallContext, phase: ChangingPhase, run: Run, { tools, pollMs }: EngineDeps) {
  const ms = run.plan.phases.find(({ id }) => id === phase.id)?.deadlineMs ?? UNPLANNED_DEADLINE_MS;
  return withDeadline(ctx, { ms, what: `The phase "${phase.title}"` }, async (limited) => {
    for (const batch of phase.plan(tools.desired)) {
      const steps = batch.map((step) => ({ ...toStep(step, tools), appliedAt: ctx.clock.now() }));
      const results = await phase.run(limited, steps, tools);
      for (const step of steps) {
        const result = results.get(step.id);
        if (result?.ok === false) throw result.error;
        await waitUntilMet(limited, { check: (checking) => phase.verify(checking, step, tools), pollMs });
      }
    }
  });
}

async function rollBackPhases(ctx: CallContext, rollback: Rollback, deps: EngineDeps): Promise<void> {
  const { run, plan } = rollback;
  for (const phase of plan.phases) {
    ctx.signal.throwIfAborted();
    ctx.stopSoon.throwIfAborted();
    await rollBackPhase(ctx, phase, rollback, deps);
  }
  await rollback.after?.(ctx);
  if (plan.limit.kind === 'all') return;
  // The run can be resumed, so the nodes that were rolled back are pending again.
  for (const nodeId of new Set(
    run.plan.phases.flatMap(({ batches }) => batches.flat().map((step) => step.nodeId)),
  ))
    if (nodeId !== null) deps.nodeStatuses.reopen(nodeId);
}

async function rollBackPhase(
  ctx: CallContext,
  { id, batches: items }: RollbackPhase,
  { run, plan, operation }: Rollback,
  deps: EngineDeps,
): Promise<void> {
  const { journal, tools } = deps;
  const planned = run.plan.phases.find((candidate) => candidate.id === id);
  const phase = phaseOf(operation, id);
  const rollback = rollbackOf(phase);
  const savedSteps = () => journal.steps(run.id).filter(({ phaseId }) => phaseId === id);
  const batches = items
    .map((batch) => batch.filter(({ action }) => action === 'undo'))
    .filter((batch) => batch.length > 0)
    .map((batch) => batch.map(({ stepId, nodeId, title }) => ({ id: stepId, nodeId, title })));
  if (batches.length > 0) {
    if (planned === undefined || rollback === undefined) throw new Error(`phase ${id} has no rollback`);
    const before = new Map(savedSteps().map((step) => [step.stepId, step.before]));
    const work = {
      planned,
      direction: backward(phase, rollback, deps),
      batches: rollback.singleBatch === true ? [batches.flat()] : batches,
      toStep: (step: PlannedStep) => ({ ...toStep(step, tools), before: before.get(step.id) ?? {} }),
    };
    await executePhase(ctx, work, deps);
  } else {
    // The process may have died after the last step, before it saved the phase's status.
    const isSaved = readRunState(journal, run).phases.get(id)?.status === 'rolled-back';
    if (isSaved || !savedSteps().some(({ status }) => status === 'rolled-back')) return;
  }
  const hasKeptSteps = savedSteps().some(({ status }) => status === 'done' || status === 'unchanged');
  const isPartial = plan.limit.kind === 'only-failed' && hasKeptSteps;
  if (!isPartial) revertStage(phase, run, deps);
  journal.setPhase(run.id, id, isPartial ? 'pending' : 'rolled-back');
}

/** Never earlier than before this run: a cluster is still complete after an added agent is rolled back. */
function revertStage(phase: Phase, { plan }: Run, deps: EngineDeps): void {
  const target = rollbackOf(phase)?.installStage;
  const stage = target && laterStage(target, plan.stageBefore);
  if (stage !== undefined && revertsStage(currentStage(deps), stage)) setStage(stage, deps);
}

function explainRollbackError(error: MusterError, plan: RollbackPlan, rolledBack: number): MusterError {
  const next = continueRollback(plan);
  const options = { detail: error.detail, cause: error };
  if (error.code === 'cancelled') {
    const message = `Rollback stopped as requested: ${rolledBack} of ${stepsToUndo(plan).length} steps are rolled back.`;
    return new MusterError('cancelled', message, { ...options, fix: [next] });
  }
  const fix = [...(error.fix ?? ['Fix the problem on the host named above.']), next];
  return new MusterError(error.code, error.message, { ...options, fix });
}

/** The status to restore if a rollback or resume could not start. */
export function statusBeforeRollback({ status }: Pick<Run, 'status'>): IdleRunStatus {
  return status === 'running' || status === 'rolling-back' ? 'needs-attention' : status;
}
