import type { DryRunLine, DryRunStatus, DryRunSummary } from '../../../shared/model/dry-run.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { StepId } from '../../../shared/model/ids.ts';
import type { Plan, PlannedPhase, PlannedStep } from '../../../shared/model/plan.ts';
import { type CallContext, withDeadline, withFields } from '../../platform/call-context.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { accessErrors, type Check, type PrecheckResult, precheck, waitUntilMet } from './checks.ts';
import {
  type ChangingPhase,
  type CheckResult,
  type Operation,
  type Phase,
  type Preview,
  type PreviewTools,
  phaseOf,
  type Step,
  toStep,
  worksWithoutHost,
} from './phase.ts';
import { HOST_UNREACHABLE, isSkipped } from './run-state.ts';

/** A dry run has no journal and no tool that can change a host. */
export interface DryRunDeps {
  readonly tools: PreviewTools;
  readonly pollMs: number;
  /** How many hosts are checked at the same time. */
  readonly parallel: number;
  readonly onLine: (line: DryRunLine) => void;
}

export interface DryRunOutcome {
  readonly summary: DryRunSummary;
  /** Why it ended early: a failed check, a timeout or a cancellation. */
  readonly error: MusterError | null;
}

interface DryRun extends DryRunDeps {
  readonly summary: DryRunSummary;
  /** The title of the latest phase that would change a host. Later phases may depend on that change. */
  pendingPhase: string | null;
}

interface Prediction {
  readonly status: DryRunStatus;
  readonly text: string;
  readonly diff?: string | null;
}

type Unmet = Exclude<CheckResult, { state: 'met' }>;

/** Reports what each step of a plan would do. Read-only phases really run; the others are checked and previewed. Failures are returned, not thrown. */
export async function executeDryRun(
  ctx: CallContext,
  plan: Plan,
  operation: Operation,
  deps: DryRunDeps,
): Promise<DryRunOutcome> {
  const run: DryRun = { ...deps, summary: { unchanged: 0, wouldChange: 0, unknown: 0 }, pendingPhase: null };
  const phases = plan.phases
    .map((planned) => ({ planned, phase: phaseOf(operation, planned.id) }))
    .filter(({ phase }) => phase.kind === 'observe' || phase.alwaysRuns !== true);
  let error: MusterError | null = null;
  for (const [index, { planned, phase }] of phases.entries()) {
    if (error?.code === 'cancelled') break;
    const { id: phaseId, title } = planned;
    deps.onLine({ type: 'phase', phaseId, title, number: index + 1, of: phases.length });
    if (error === null) error = await predictPhase(ctx, planned, phase, run);
    else report(run, phase, planned.batches.flat(), unknownUntil(run.pendingPhase ?? title));
    if (error !== null) run.pendingPhase ??= title;
  }
  return { summary: run.summary, error };
}

/** @returns the error that ends the dry run, or null. */
async function predictPhase(
  ctx: CallContext,
  planned: PlannedPhase,
  phase: Phase,
  run: DryRun,
): Promise<MusterError | null> {
  if (planned.skip !== null) {
    report(run, phase, planned.batches.flat(), { status: 'skipped', text: planned.skip });
    return null;
  }
  if (phase.kind === 'observe' && run.pendingPhase !== null) {
    report(run, phase, planned.batches.flat(), unknownUntil(run.pendingPhase));
    return null;
  }
  try {
    await withDeadline(
      ctx,
      { ms: planned.deadlineMs, what: `The dry run of "${planned.title}"` },
      async (limited) => {
        for (const batch of planned.batches) await predictBatch(limited, { planned, phase, batch }, run);
      },
    );
    return null;
  } catch (error) {
    if (error instanceof MusterError) return error;
    throw error;
  }
}

async function predictBatch(
  ctx: CallContext,
  { planned, phase, batch }: { planned: PlannedPhase; phase: Phase; batch: readonly PlannedStep[] },
  run: DryRun,
): Promise<void> {
  ctx.signal.throwIfAborted();
  ctx.stopSoon.throwIfAborted();
  const skipped = batch.filter(
    ({ nodeId }) => isSkipped(run.tools.desired, nodeId) && !worksWithoutHost(phase),
  );
  report(run, phase, skipped, { status: 'skipped', text: HOST_UNREACHABLE });
  const steps = batch.filter((step) => !skipped.includes(step)).map((step) => toStep(step, run.tools));
  if (phase.kind === 'observe') return observe(ctx, phase, steps, run);
  const predictions = await predictSteps(withFields(ctx, { phase: phase.id }), phase, steps, run);
  for (const step of steps)
    report(run, phase, [step], predictions.get(step.id) ?? { status: 'unknown', text: '' });
  const mayChange = [...predictions.values()].some(({ status }) => status !== 'unchanged');
  if (mayChange && phase.changes === 'hosts') run.pendingPhase = planned.title;
}

/** Checks the whole batch before it throws the first error. */
async function observe(ctx: CallContext, phase: Phase, batch: readonly Step[], run: DryRun): Promise<void> {
  const { tools, pollMs, parallel } = run;
  const errors = await mapLimited(batch, parallel, async (step) => {
    try {
      const text = await waitUntilMet(ctx, {
        check: (checking) => phase.verify(checking, step, tools),
        pollMs,
      });
      report(run, phase, [step], { status: 'passed', text });
      return null;
    } catch (error) {
      if (!(error instanceof MusterError)) throw error;
      report(run, phase, [step], { status: 'failed', text: error.message });
      return error;
    }
  });
  const first = errors.find((error) => error !== null);
  if (first !== undefined) throw first;
}

async function predictSteps(
  ctx: CallContext,
  phase: ChangingPhase,
  batch: readonly Step[],
  run: DryRun,
): Promise<ReadonlyMap<StepId, Prediction>> {
  const checked = await mapLimited(batch, run.parallel, async (step) => ({
    step,
    result: await checkOnce(ctx, (checking) => phase.verify(checking, step, run.tools), run),
  }));
  const predictions = new Map<StepId, Prediction>();
  const unmet = new Map<Step, Unmet>();
  for (const { step, result } of checked) {
    if (result.state === 'met') predictions.set(step.id, { status: 'unchanged', text: result.evidence });
    else if (result.state !== 'pending' && run.pendingPhase !== null)
      predictions.set(step.id, unknownUntil(run.pendingPhase));
    else if (result.state === 'unknown') predictions.set(step.id, unknownBecause(result.error.message));
    else unmet.set(step, result);
  }
  if (unmet.size === 0) return predictions;
  const steps = [...unmet.keys()];
  const blocked = await checkGate(ctx, phase, steps, run);
  const previews = blocked === null ? await phase.preview?.(ctx, steps, run.tools) : [];
  for (const [{ id, nodeId }, result] of unmet)
    predictions.set(
      id,
      blocked ??
        fromPreview(
          result,
          previews?.find((preview) => preview.nodeId === nodeId),
        ),
    );
  return predictions;
}

/** @returns the prediction for all steps if the gate is not met; otherwise null. */
async function checkGate(
  ctx: CallContext,
  phase: ChangingPhase,
  steps: readonly Step[],
  run: DryRun,
): Promise<Prediction | null> {
  const gate = phase.gate?.bind(phase);
  if (gate === undefined) return null;
  const result = await checkOnce(ctx, (checking) => gate(checking, steps, run.tools), run);
  if (result.state === 'met') return null;
  if (run.pendingPhase !== null) return unknownUntil(run.pendingPhase);
  if (result.state !== 'pending') return unknownBecause(result.error.message);
  return { status: 'unknown', text: `until ${result.waitingFor} (${result.reason})` };
}

function fromPreview(result: Unmet, preview: Preview | undefined): Prediction {
  const reason = result.state === 'failed' ? result.error.message : result.reason;
  if (preview === undefined) return { status: 'would-change', text: reason };
  const { would, text, diff } = preview;
  // The check is not met, so a run would apply the change even though the preview shows none.
  if (would === 'nothing') return { ...unknownBecause(`${text}, but ${reason}`), diff };
  return { status: would === 'change' ? 'would-change' : 'unknown', text, diff };
}

/** @throws MusterError if the host is not accessible, which ends the dry run. */
async function checkOnce(ctx: CallContext, check: Check, { pollMs }: DryRun): Promise<PrecheckResult> {
  const result = await precheck(ctx, check, pollMs);
  if (result.state === 'unknown' && accessErrors.has(result.error.code)) throw result.error;
  return result;
}

function unknownBecause(reason: string): Prediction {
  return { status: 'unknown', text: `because ${reason}` };
}

function unknownUntil(phaseTitle: string): Prediction {
  return { status: 'unknown', text: `until "${phaseTitle}" is done` };
}

function report(run: DryRun, phase: Phase, steps: readonly PlannedStep[], prediction: Prediction): void {
  const { status, text, diff = null } = prediction;
  for (const step of steps) {
    const { id: stepId, nodeId, title, node } = toStep(step, run.tools);
    run.onLine({
      type: 'step',
      phaseId: phase.id,
      stepId,
      nodeId,
      host: node?.hostname ?? null,
      title,
      status,
      text,
      diff,
    });
  }
  if (phase.kind === 'observe') return;
  if (status === 'would-change') run.summary.wouldChange += steps.length;
  else if (status === 'unchanged' || status === 'unknown') run.summary[status] += steps.length;
}
