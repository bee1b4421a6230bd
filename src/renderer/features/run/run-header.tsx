import type { RunDurations, RunHeader } from '../../../shared/contract/runs.ts';
import { isBusy, type RunStatus } from '../../../shared/model/run.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import { Mark, runMark, Stamp, type Tone } from '../../ui/mark.tsx';
import { formatTime, timeOfDay } from '../../ui/time.ts';
import { canRollBack } from './rollback.ts';
import { runDurationMs } from './run-state.ts';

const stampTone = {
  done: 'green',
  unchanged: 'green',
  'rolled-back': 'ink',
} as const satisfies Partial<Record<RunStatus, Tone>>;

const resumable: ReadonlySet<RunStatus> = new Set(['stopped', 'interrupted', 'cancelled', 'paused']);

export function isResumable(status: RunStatus): boolean {
  return resumable.has(status);
}

export interface RunHeadProps {
  readonly run: RunView;
  readonly appNow: number;
  /** Durations of earlier runs; null until loaded. */
  readonly durations: RunDurations | null;
  /** Whether a pause was requested and has not taken effect yet. */
  readonly pausing: boolean;
  readonly onPause: () => void;
  readonly onCancel: () => void;
  readonly onHistory: () => void;
  readonly onReport: () => void;
  readonly onResume: () => void;
  readonly onRollBack: () => void;
}

export function RunHead({ run, appNow, durations, ...actions }: RunHeadProps) {
  const { run: row, clusterName, steps } = run.snapshot;
  const failed = steps.filter(({ status }) => status === 'failed' || status === 'rollback-failed').length;
  const started = text.run.started(timeOfDay(row.startedAt));
  return (
    <header className="run-head" data-region="head">
      <h1>{text.run.title(operationInfo(row.operation).title, clusterName)}</h1>
      <RunStatusLabel run={row} />
      {failed === 0 ? null : (
        <b className="row">
          <Mark name="failed" label="" /> {text.run.failedSteps(failed)}
        </b>
      )}
      <span className="small muted run-facts">
        {started} · {text.run.timers.run} <b>{formatDuration(runDurationMs(run, appNow))}</b>
        {isBusy(row) ? expected(durations) : ''}
        <span className="wide-only"> · {text.run.planned(formatTime(row.plan.madeAt, appNow))}</span>
      </span>
      <span className="push" />
      <RunActions run={run} {...actions} />
    </header>
  );
}

/** Empty if there are no earlier runs. */
function expected(durations: RunDurations | null): string {
  if (durations === null || durations.total === null) return '';
  return ` · ${text.run.expected(formatDuration(durations.total.minMs), formatDuration(durations.total.maxMs))}`;
}

function RunActions({
  run: { snapshot },
  pausing,
  onPause,
  onCancel,
  onHistory,
  onReport,
  onResume,
  onRollBack,
}: Omit<RunHeadProps, 'appNow' | 'durations'>) {
  const { status } = snapshot.run;
  return (
    <>
      <button type="button" className="btn" onClick={onHistory}>
        {text.history.open}
      </button>
      <button type="button" className="btn" onClick={onReport}>
        {text.run.report}
      </button>
      {status === 'running' ? (
        <button type="button" className="btn" disabled={pausing} onClick={onPause}>
          {pausing ? text.run.pause.requested : text.run.pause.button} <kbd>P</kbd>
        </button>
      ) : null}
      {isBusy(snapshot.run) ? (
        <button type="button" className="btn" onClick={onCancel}>
          {text.run.cancel} <kbd>X</kbd>
        </button>
      ) : null}
      {isResumable(status) ? (
        <button type="button" className="btn primary" onClick={onResume}>
          {text.run.resume}
        </button>
      ) : null}
      {canRollBack(snapshot) ? (
        <button type="button" className="btn danger" onClick={onRollBack}>
          {status === 'needs-attention' ? text.run.resumeRollback : text.run.rollBack} <kbd>B</kbd>
        </button>
      ) : null}
    </>
  );
}

/** A final status gets a stamp; any other gets a mark. */
function RunStatusLabel({ run }: { run: RunHeader }) {
  const { status, finishedAt } = run;
  const since = finishedAt === null ? '' : ` ${timeOfDay(finishedAt).slice(0, 5)}`;
  const words = `${describeRunStatus(run)}${since}`;
  if (status === 'done' || status === 'unchanged' || status === 'rolled-back') {
    return (
      <span data-run-status={status}>
        <Stamp tone={stampTone[status]}>{words}</Stamp>
      </span>
    );
  }
  return (
    <b className="row" data-run-status={status}>
      <Mark name={runMark(run)} label="" /> {words}
    </b>
  );
}
