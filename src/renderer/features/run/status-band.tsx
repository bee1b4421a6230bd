import type { ReactNode } from 'react';
import type { RunDurations } from '../../../shared/contract/runs.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import { isPartlyRolledBack, type RunStep } from '../../../shared/model/run.ts';
import { mayDiffer } from '../../../shared/rules/converge/check-changes.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { describeFix } from '../../../shared/words/fixes.ts';
import { capitalize } from '../../../shared/words/grammar.ts';
import { limitText, NO_CHANGES_IN_LIMIT } from '../../../shared/words/limit.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import { Mark, type MarkName, runMark, type Tone } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import type { Column } from './matrix/matrix.ts';
import { readRunState, runDurationMs } from './run-state.ts';

export interface StatusBandProps {
  readonly run: RunView;
  readonly columns: readonly Column[];
  /** Durations of earlier runs; null until loaded. */
  readonly durations: RunDurations | null;
  readonly appNow: number;
}

/** The run's status in one sentence: what it is waiting for, what it is doing, or how it ended. */
export function StatusBand({ run, columns, durations, appNow }: StatusBandProps) {
  const state = readRunState(run);
  if (state.kind === 'ended') return <EndedBand run={run} appNow={appNow} />;
  if (state.kind === 'between') return <Band tone="blue" mark="running" sentence={text.run.between} />;
  if (state.kind === 'rolling-back') return <RollbackBand run={run} columns={columns} steps={state.steps} />;
  const durationMs = appNow - Date.parse(state.since);
  if (state.kind === 'working') {
    return <WorkingBand {...{ run, columns, durations, appNow, durationMs }} steps={state.steps} />;
  }
  const { step, others } = state;
  return (
    <Band
      tone="ochre"
      mark="waiting"
      sentence={
        <>
          <b>{text.run.wait(hostOf(run, step.nodeId) || run.snapshot.clusterName)}</b>{' '}
          {visible(step.waitingFor ?? '')}
          {others === 0 ? '' : `, ${text.run.andMore(others)}`}
        </>
      }
      timer={{ label: text.run.timers.wait, durationMs }}
      foot={
        <>
          <Deadline
            column={columns.find(({ phase }) => phase.id === step.phaseId)}
            durations={durations}
            appNow={appNow}
          />
          <span className="push" />
          <Reason of={step} />
        </>
      }
    />
  );
}

/** The tooltip has the full text in case it is truncated. */
function Reason({ of: { lastReason } }: { readonly of: Pick<RunStep, 'lastReason'> }) {
  const reason = visible(lastReason ?? '');
  return (
    <span className="band-reason" title={reason}>
      {reason === '' ? '' : <Message text={text.run.lastStatus(reason)} />}
    </span>
  );
}

interface BandProps {
  readonly tone: Tone;
  readonly mark: MarkName;
  readonly sentence: ReactNode;
  readonly timer?: { readonly label: string; readonly durationMs: number };
  readonly foot?: ReactNode;
}

function Band({ tone, mark, sentence, timer, foot }: BandProps) {
  return (
    <section className={`band band-${tone} ${foot === undefined ? 'band-plain' : ''}`} data-region="band">
      <Mark name={mark} size={26} label="" />
      <p className="prose">{sentence}</p>
      {timer === undefined ? null : (
        <span className="small muted">
          {timer.label} <b className="band-duration">{formatDuration(timer.durationMs)}</b>
        </span>
      )}
      {foot === undefined ? null : <div className="band-foot">{foot}</div>}
    </section>
  );
}

function Deadline({
  column,
  durations,
  appNow,
}: Pick<StatusBandProps, 'durations' | 'appNow'> & { readonly column: Column | undefined }) {
  const times = column === undefined ? null : gaugeTimes(column, durations, appNow);
  return times === null ? null : <PhaseGauge {...times} />;
}

function WorkingBand({
  run,
  columns,
  durations,
  appNow,
  steps,
  durationMs,
}: StatusBandProps & { readonly steps: readonly RunStep[]; readonly durationMs: number }) {
  const [first] = steps;
  const column = columns.find(({ phase }) => phase.id === first?.phaseId);
  const hosts = steps.map(({ nodeId }) => hostOf(run, nodeId)).filter((name) => name !== '');
  return (
    <Band
      tone="blue"
      mark="running"
      sentence={
        <>
          <b>{text.run.working(column?.phase.title ?? '')}</b> {listHosts(hosts) || column?.phase.purpose}
        </>
      }
      timer={{ label: text.run.timers.step, durationMs }}
      foot={<Deadline column={column} durations={durations} appNow={appNow} />}
    />
  );
}

function RollbackBand({
  run,
  columns,
  steps,
}: Pick<StatusBandProps, 'run' | 'columns'> & { readonly steps: readonly RunStep[] }) {
  const column = columns.find(({ phase }) => phase.id === steps[0]?.phaseId);
  const hosts = steps.map(({ nodeId }) => hostOf(run, nodeId)).filter((name) => name !== '');
  const sentence =
    column === undefined ? (
      text.run.rollingBackBetween
    ) : (
      <>
        <b>{text.run.rollingBack(column.phase.title)}</b> {listHosts(hosts)}
      </>
    );
  const [reason] = steps.flatMap(({ lastReason }) => lastReason ?? []);
  const foot =
    reason === undefined ? (
      column?.phase.undo
    ) : (
      <span>
        <Message text={text.run.lastStatus(reason)} />
      </span>
    );
  return <Band tone="blue" mark="rolling-back" sentence={sentence} foot={foot} />;
}

function SuccessBand({ run, appNow }: { run: RunView; appNow: number }) {
  const { status, plan } = run.snapshot.run;
  const limit = plan.limit && limitText(plan.limit);
  const duration = formatDuration(runDurationMs(run, appNow));
  if (status === 'done')
    return <Band tone="green" mark="done" sentence={text.run.doneIn(duration)} foot={limit} />;
  if (mayDiffer(run.snapshot.findings))
    return <Band tone="ochre" mark="warns" sentence={text.plan.changes.mayDiffer} foot={limit} />;
  const sentence = limit === undefined ? text.run.unchangedIn(duration) : NO_CHANGES_IN_LIMIT;
  return <Band tone="green" mark="unchanged" sentence={sentence} foot={limit} />;
}

function EndedBand({ run, appNow }: { run: RunView; appNow: number }) {
  const { status } = run.snapshot.run;
  if (status === 'done' || status === 'unchanged') return <SuccessBand run={run} appNow={appNow} />;
  if (status === 'cancelled') return <Band tone="ink" mark="removed" sentence={text.run.cancelled} />;
  if (status === 'paused') return <Band tone="ochre" mark="waiting" sentence={text.run.paused} />;
  if (status === 'rolled-back') return <Band tone="ink" mark="rolled-back" sentence={text.run.rolledBack} />;
  if (status === 'interrupted')
    return <Band tone="ochre" mark="interrupted" sentence={text.run.interrupted} />;
  return <StoppedBand run={run} />;
}

function StoppedBand({ run }: { run: RunView }) {
  const { id, status, error } = run.snapshot.run;
  const outcome = `${capitalize(describeRunStatus({ status, error }))}.`;
  if (isPartlyRolledBack({ status, error }))
    return <Band tone="ochre" mark="rolled-back" sentence={outcome} />;
  return (
    <Band
      tone="red"
      mark={runMark({ status, error })}
      sentence={
        <>
          <b>{status === 'needs-attention' ? text.run.needsAttention : outcome}</b>{' '}
          <Message text={error?.message ?? ''} />
        </>
      }
      foot={
        error?.fix === undefined ? undefined : (
          <span>
            <Message text={describeFix(error.fix, 'app', id)} />
          </span>
        )
      }
    />
  );
}

function hostOf({ snapshot }: RunView, nodeId: NodeId | null): string {
  return snapshot.nodes.find(({ id }) => id === nodeId)?.hostname ?? '';
}

function listHosts(hosts: readonly string[]): string {
  const shown = hosts.slice(0, 4).join(', ');
  return hosts.length > 4 ? `${shown} ${text.run.andMore(hosts.length - 4)}` : shown;
}

/** In milliseconds since the phase started. */
export interface GaugeTimes {
  readonly nowMs: number;
  readonly timeoutMs: number;
  /** Null if there are no earlier runs. */
  readonly usual: { readonly minMs: number; readonly maxMs: number } | null;
}

/** Null if the phase has not started. */
export function gaugeTimes(
  { phase, startedAt }: Column,
  durations: RunDurations | null,
  appNowMs: number,
): GaugeTimes | null {
  if (startedAt === null) return null;
  const nowMs = Math.max(0, appNowMs - Date.parse(startedAt));
  const usual = durations?.phases.find(({ phaseId }) => phaseId === phase.id) ?? null;
  return { nowMs, timeoutMs: phase.deadlineMs, usual };
}

const LINE_PX = 220;

/** The timeline of a phase: the range of earlier runs, the elapsed time and the timeout. */
export function PhaseGauge({ nowMs, timeoutMs, usual }: GaugeTimes) {
  const words = text.run.gauge;
  const at = (ms: number) => Math.min(1, ms / timeoutMs) * LINE_PX;
  const labels = [
    words.now(formatDuration(nowMs)),
    usual === null ? words.unknown : words.usual(formatDuration(usual.minMs), formatDuration(usual.maxMs)),
    words.timeout(formatDuration(timeoutMs)),
  ];
  return (
    <>
      <svg className="wait-gauge" width={LINE_PX + 4} height={18} aria-hidden="true">
        <path d={`M2 13H${LINE_PX + 2}`} stroke="currentColor" />
        {usual === null ? null : (
          <rect
            x={2 + at(usual.minMs)}
            y={7}
            width={Math.max(3, at(usual.maxMs) - at(usual.minMs))}
            height={6}
            fill="none"
            stroke="currentColor"
            strokeDasharray="2 1.5"
          />
        )}
        <path d={`M${2 + LINE_PX} 2V16`} stroke="var(--red)" strokeWidth={2} />
        <path d={`M${2 + at(nowMs)} 3V16`} stroke="var(--ink)" strokeWidth={4} />
      </svg>
      <span>{labels.join(' · ')}</span>
    </>
  );
}
