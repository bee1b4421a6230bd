import type { NodeId, StepId } from '../../../shared/model/ids.ts';
import type { Plan, PlannedPhase } from '../../../shared/model/plan.ts';
import type { Run, RunPhase, RunStep, StepStatus } from '../../../shared/model/run.ts';
import type { Journal } from '../../ports/journal.ts';
import type { Desired } from './phase.ts';

/** A run's phases and steps, as saved in the journal at one moment. */
export interface RunState {
  readonly phases: ReadonlyMap<string, RunPhase>;
  readonly steps: ReadonlyMap<StepId, RunStep>;
}

export function readRunState(journal: Pick<Journal, 'phases' | 'steps'>, { id }: Pick<Run, 'id'>): RunState {
  return {
    phases: new Map(journal.phases(id).map((phase) => [phase.phaseId, phase])),
    steps: new Map(journal.steps(id).map((step) => [step.stepId, step])),
  };
}

const completeStatuses: readonly StepStatus[] = ['done', 'unchanged', 'skipped'];

/** A step that was rolled back is not complete: a resume runs it again. */
export function isComplete(state: RunState, stepId: StepId): boolean {
  const status = state.steps.get(stepId)?.status;
  return status !== undefined && completeStatuses.includes(status);
}

/** The first phase with an incomplete step; null if all steps are complete. */
export function nextPhase({ plan }: Pick<Run, 'plan'>, state: RunState): PlannedPhase | null {
  return plan.phases.find(({ batches }) => batches.flat().some(({ id }) => !isComplete(state, id))) ?? null;
}

/** The id of the phase that a paused run continues with, so that resuming does not pause there again. Null if the run is not paused. */
export function pausedBefore(run: Pick<Run, 'plan' | 'status'>, state: RunState): string | null {
  return run.status === 'paused' ? (nextPhase(run, state)?.id ?? null) : null;
}

/** The output of a step that is skipped with its host. */
export const HOST_UNREACHABLE = 'The host is unreachable.';

/** Whether the run continues without the node's host. */
export function isSkipped({ skippedHosts }: Pick<Desired, 'skippedHosts'>, nodeId: NodeId | null): boolean {
  return nodeId !== null && skippedHosts?.has(nodeId) === true;
}

/** Hosts that a run has already continued without. The steps of a skipped phase do not count. */
export function hostsSkippedBefore(
  { phases }: Pick<Plan, 'phases'>,
  steps: Iterable<Pick<RunStep, 'phaseId' | 'nodeId' | 'status'>>,
): ReadonlySet<NodeId> {
  const skippedPhases = new Set(phases.flatMap(({ id, skip }) => (skip === null ? [] : [id])));
  return new Set(
    [...steps].flatMap(({ phaseId, nodeId, status }) =>
      status === 'skipped' && nodeId !== null && !skippedPhases.has(phaseId) ? [nodeId] : [],
    ),
  );
}
