import type { PlannedPhase } from '../../model/plan.ts';
import type { PhaseStatus, RunPhase } from '../../model/run.ts';
import { type OperationId, operationInfo } from '../../operations/index.ts';
import type { PhaseGroup } from '../../operations/operation.ts';

export interface GroupSummary extends Omit<PhaseGroup, 'phaseIds'> {
  readonly status: PhaseStatus;
  /** The sum over its completed phases; for each, its last attempt. */
  readonly durationMs: number;
}

/** The first of these that any phase has is the status of the whole group. */
const precedence: readonly PhaseStatus[] = [
  'failed',
  'rolling-back',
  'rolled-back',
  'running',
  'pending',
  'done',
];

/** A group that has no phase in the plan, or only skipped ones, is skipped. */
export function summarizeGroups(
  groups: readonly PhaseGroup[],
  planned: readonly Pick<PlannedPhase, 'id'>[],
  saved: readonly Omit<RunPhase, 'runId'>[],
): readonly GroupSummary[] {
  return groups.map(({ id, title, phaseIds }) => {
    const phases = planned
      .filter((phase) => phaseIds.includes(phase.id))
      .map((phase) => saved.find(({ phaseId }) => phaseId === phase.id));
    const statuses = phases.map((phase) => phase?.status ?? 'pending');
    const durations = phases.map((phase) =>
      phase?.status === 'done'
        ? Date.parse(phase.finishedAt ?? '') - Date.parse(phase.startedAt ?? '') || 0
        : 0,
    );
    return {
      id,
      title,
      status: precedence.find((status) => statuses.includes(status)) ?? 'skipped',
      durationMs: durations.reduce((sum, ms) => sum + ms, 0),
    };
  });
}

/** Null if the phase is in no group. The phases of a group need not be next to each other in the plan. */
export function groupTitleOf(operation: OperationId, phaseId: string): string | null {
  return operationInfo(operation).groups?.find(({ phaseIds }) => phaseIds.includes(phaseId))?.title ?? null;
}
