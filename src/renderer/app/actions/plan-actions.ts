import type { OperationId, OperationInfo } from '../../../shared/operations/index.ts';
import { profileFormText } from '../../../shared/words/run-settings.ts';
import { text } from '../../../shared/words/text.ts';
import type { Action } from './action.ts';

export interface PlanActionsRequest {
  readonly clusterName: string;
  readonly operation: OperationId;
  /** Those that apply to the cluster. */
  readonly operations: readonly OperationInfo[];
  readonly hasPlan: boolean;
  /** Why the plan cannot be started, or null. */
  readonly blockedReason: string | null;
  readonly isDryRunning: boolean;
  readonly onOperation: (operation: OperationId) => void;
  /** Focuses the Start button, or the confirmation field before it. */
  readonly onStart: () => void;
  readonly onDryRun: () => void;
  readonly onStopDryRun: () => void;
  readonly onSave: () => void;
  /** Null if the operation does not use the onboarding profile. */
  readonly onProfile: (() => void) | null;
}

/** The start action only focuses the Start button, so the user sees the plan before it runs. */
export function planActions(request: PlanActionsRequest): readonly Action[] {
  const { clusterName: detail, operation, hasPlan, isDryRunning, onProfile } = request;
  const labels = text.plan;
  const disabledReason = hasPlan ? undefined : text.palette.disabled.noPlan;
  const others = request.operations.filter(({ id }) => id !== operation);
  const group = 'do';
  return [
    {
      id: 'plan.start',
      group,
      title: text.palette.start,
      detail,
      disabledReason: disabledReason ?? request.blockedReason ?? undefined,
      run: request.onStart,
    },
    isDryRunning
      ? { id: 'plan.dry-run.stop', group, title: labels.dryRun.stop, detail, run: request.onStopDryRun }
      : { id: 'plan.dry-run', group, title: labels.dryRun.start, detail, run: request.onDryRun },
    { id: 'plan.save', group, title: labels.save, detail, disabledReason, run: request.onSave },
    ...(onProfile === null
      ? []
      : [{ id: 'plan.profile', group, title: profileFormText.action, detail, run: onProfile } as const]),
    ...others.map(
      ({ id, title }): Action => ({
        id: `plan.${id}`,
        group,
        title: text.palette.switchPlan(title),
        detail,
        run: () => request.onOperation(id),
      }),
    ),
  ];
}
