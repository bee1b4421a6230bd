import type { RunSnapshot } from '../../../shared/contract/runs.ts';
import { isBusy, type RunStep, type StepStatus } from '../../../shared/model/run.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import type { SelectedCell } from '../../stores/view/view-store.ts';

export type RunState =
  | { readonly kind: 'waiting'; readonly step: RunStep; readonly since: string; readonly others: number }
  | { readonly kind: 'working'; readonly steps: readonly RunStep[]; readonly since: string }
  | { readonly kind: 'rolling-back'; readonly steps: readonly RunStep[] }
  | { readonly kind: 'between' }
  | { readonly kind: 'ended' };

/** Reports the longest wait if there is one, otherwise the running steps. */
export function readRunState({ snapshot, waitingSince }: RunView): RunState {
  if (!isBusy(snapshot.run)) return { kind: 'ended' };
  if (snapshot.run.status === 'rolling-back') {
    return { kind: 'rolling-back', steps: snapshot.steps.filter(({ status }) => status === 'rolling-back') };
  }
  const waits = snapshot.steps
    .filter(({ status }) => status === 'waiting')
    .map((step) => ({ step, since: waitingSince.get(step.stepId) ?? step.startedAt ?? snapshot.takenAt }))
    .toSorted((a, b) => a.since.localeCompare(b.since));
  const [first, ...others] = waits;
  if (first !== undefined) return { kind: 'waiting', ...first, others: others.length };
  const steps = snapshot.steps.filter(({ status }) => status === 'running');
  if (steps.length === 0) return { kind: 'between' };
  const starts = steps.map(({ startedAt }) => startedAt ?? snapshot.takenAt).toSorted();
  return { kind: 'working', steps, since: starts[0] ?? snapshot.takenAt };
}

export function runDurationMs({ snapshot }: RunView, appNowMs: number): number {
  const { startedAt, finishedAt } = snapshot.run;
  return Math.max(0, (finishedAt === null ? appNowMs : Date.parse(finishedAt)) - Date.parse(startedAt));
}

/** Excludes waiting steps: they continue on their own or time out. */
const attentionStatuses: ReadonlySet<StepStatus> = new Set(['failed', 'rollback-failed', 'interrupted']);

/** The next cell after the selected one that needs attention, in row order, wrapping around; null if there is none. */
export function nextNeedingAttention(
  { nodes, steps }: Pick<RunSnapshot, 'nodes' | 'steps'>,
  selected: SelectedCell | null,
): SelectedCell | null {
  const row = new Map(nodes.map(({ id }, index) => [id, index]));
  const cells = steps
    .filter(({ status }) => attentionStatuses.has(status))
    .toSorted((a, b) => rowOf(a.nodeId) - rowOf(b.nodeId))
    .map(({ nodeId, phaseId }) => ({ nodeId, phaseId }));
  function rowOf(nodeId: (typeof steps)[number]['nodeId']): number {
    return nodeId === null ? nodes.length : (row.get(nodeId) ?? nodes.length);
  }
  const at = cells.findIndex(
    ({ nodeId, phaseId }) => nodeId === selected?.nodeId && phaseId === selected.phaseId,
  );
  return cells[(at + 1) % cells.length] ?? null;
}
