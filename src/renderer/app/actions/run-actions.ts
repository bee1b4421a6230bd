import type { RunSnapshot } from '../../../shared/contract/runs.ts';
import { type ReportFormat, reportFormatSchema } from '../../../shared/model/report.ts';
import { isBusy, type RunStep } from '../../../shared/model/run.ts';
import { text } from '../../../shared/words/text.ts';
import { stepMark } from '../../features/run/matrix/matrix.ts';
import { canRollBack } from '../../features/run/rollback.ts';
import { isResumable } from '../../features/run/run-header.tsx';
import { nextNeedingAttention } from '../../features/run/run-state.ts';
import type { SelectedCell, ViewStore } from '../../stores/view/view-store.ts';
import type { Action } from './action.ts';

export interface RunActionsRequest {
  /** Null until loaded. */
  readonly run: RunSnapshot | null;
  readonly view: ViewStore;
  /** A pause was requested but has not taken effect yet. */
  readonly pausing: boolean;
  /** Focuses the selected cell and scrolls to it. */
  readonly onCell: (cell: SelectedCell) => void;
  readonly onPause: () => void;
  readonly onCancel: () => void;
  readonly onResume: () => void;
  readonly onRollBack: () => void;
  readonly onReport: (format: ReportFormat) => void;
}

export function runActions({ run, view, pausing, ...handlers }: RunActionsRequest): readonly Action[] {
  if (run === null) return [];
  const { status } = run.run;
  const detail = run.clusterName;
  const runWide: readonly (Action | false)[] = [
    status === 'running' && {
      id: 'run.pause',
      group: 'do',
      title: text.run.pause.button,
      detail,
      keys: 'P',
      disabledReason: pausing ? text.palette.disabled.pausing : undefined,
      run: handlers.onPause,
    },
    isBusy(run.run) && {
      id: 'run.cancel',
      group: 'do',
      title: text.run.cancel,
      detail,
      keys: 'X',
      run: handlers.onCancel,
    },
    isResumable(status) && {
      id: 'run.resume',
      group: 'do',
      title: text.run.resume,
      detail,
      run: handlers.onResume,
    },
    canRollBack(run) && {
      id: 'run.rollback',
      group: 'do',
      title: text.run.rollBack,
      detail,
      keys: 'B',
      run: handlers.onRollBack,
    },
    ...reportFormatSchema.options.map(
      (format): Action => ({
        id: `run.report.${format}`,
        group: 'do',
        title: text.run.reportDialog.save(text.run.reportDialog.formats[format]),
        detail,
        run: () => handlers.onReport(format),
      }),
    ),
    nextAction(run, view, handlers.onCell),
    followAction(view),
    collapseAction(view),
  ];
  return [...runWide.filter((action) => action !== false), ...cellActions(run, view)];
}

function nextAction(run: RunSnapshot, view: ViewStore, onCell: RunActionsRequest['onCell']): Action {
  const next = nextNeedingAttention(run, view.getState().cell);
  return {
    id: 'run.next',
    group: 'do',
    title: text.palette.nextProblem,
    keys: 'N',
    disabledReason: next === null ? text.palette.disabled.noProblems : undefined,
    run: () => goToNextProblem(run, view, onCell),
  };
}

/** Selects the next cell that needs attention, if there is one. */
export function goToNextProblem(
  run: RunSnapshot,
  view: ViewStore,
  onCell: RunActionsRequest['onCell'],
): void {
  const next = nextNeedingAttention(run, view.getState().cell);
  if (next === null) return;
  view.setState({ cell: next });
  onCell(next);
}

function followAction(view: ViewStore): Action {
  const { follow } = view.getState();
  return {
    id: 'run.follow',
    group: 'do',
    title: follow ? text.palette.unfollow : text.palette.follow,
    keys: 'F',
    run: () => view.setState({ follow: !follow }),
  };
}

function collapseAction(view: ViewStore): Action {
  const { allPhases } = view.getState();
  return {
    id: 'run.collapse',
    group: 'do',
    title: text.run.collapse.palette(allPhases),
    keys: 'U',
    run: () => view.setState({ allPhases: !allPhases }),
  };
}

function cellActions({ nodes, steps, phases, run }: RunSnapshot, view: ViewStore): readonly Action[] {
  return nodes.flatMap((node): readonly Action[] => {
    const step = currentStep(steps.filter(({ nodeId }) => nodeId === node.id));
    if (step === undefined) return [];
    const phase = run.plan.phases.find(({ id }) => id === step.phaseId);
    const status = phases.find(({ phaseId }) => phaseId === step.phaseId)?.status ?? 'pending';
    return [
      {
        id: `cell ${node.id}`,
        group: 'node',
        name: node.hostname,
        title: text.palette.showStep,
        detail: phase?.title ?? step.phaseId,
        mark: stepMark(step, status),
        run: () => view.setState({ cell: { nodeId: node.id, phaseId: step.phaseId } }),
      },
    ];
  });
}

/** The step that failed, or else the one that started last. */
function currentStep(steps: readonly RunStep[]): RunStep | undefined {
  const failed = steps.find(({ status }) => status === 'failed' || status === 'rollback-failed');
  return failed ?? steps.findLast(({ startedAt }) => startedAt !== null);
}
