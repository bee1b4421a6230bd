import type { DryRunLine, DryRunStatus } from '../../../shared/model/dry-run.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';
import { HostName } from '../../ui/hosts/host-name.tsx';
import { Mark, type MarkName, Stamp } from '../../ui/mark.tsx';
import { Message } from '../../ui/notes/message.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { timeOfDay } from '../../ui/time.ts';
import { type DryRunState, dryRunVerdict } from './dry-run-verdict.ts';

export interface DryRunPanelProps {
  /** Null if no dry run was started. */
  readonly dryRun: DryRunState | null;
  readonly nowMs: number;
  readonly onDryRun: () => void;
  readonly onStop: () => void;
}

const marks: Readonly<Record<DryRunStatus, MarkName>> = {
  passed: 'done',
  unchanged: 'unchanged',
  'would-change': 'changes',
  unknown: 'unchecked',
  skipped: 'skipped',
  failed: 'blocks',
};

export function DryRunPanel({ dryRun, nowMs, onDryRun, onStop }: DryRunPanelProps) {
  const words = text.plan.dryRun;
  const isRunning = dryRun !== null && dryRun.endedAtMs === null;
  return (
    <section className="dry-run" aria-label={words.title} data-region="look">
      <header className="dry-run-head">
        <b>{words.title}</b>
        {dryRun === null ? null : <DryRunHeadline dryRun={dryRun} nowMs={nowMs} />}
        <span className="push" />
        <button type="button" className="btn slim" onClick={isRunning ? onStop : onDryRun}>
          {isRunning ? words.stop : dryRun === null ? words.start : words.again}
        </button>
      </header>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the region scrolls, so it needs keyboard focus. */}
      <div className="dry-run-lines" tabIndex={0}>
        {dryRun === null ? <p className="prose muted">{words.none}</p> : <DryRunLines dryRun={dryRun} />}
      </div>
    </section>
  );
}

function DryRunLines({ dryRun: { lines, error, end } }: { readonly dryRun: DryRunState }) {
  return (
    <>
      {lines.map((line) =>
        line.type === 'phase' ? (
          <h2 key={line.phaseId} className="caption">
            {text.plan.dryRun.phase(line.number, line.title)}
          </h2>
        ) : (
          <StepLine key={line.stepId} line={line} />
        ),
      )}
      <ErrorNote error={error ?? end?.error ?? null} />
    </>
  );
}

function DryRunHeadline({ dryRun, nowMs }: { readonly dryRun: DryRunState; readonly nowMs: number }) {
  const words = text.plan.dryRun;
  const { endedAtMs, startedAtMs, end } = dryRun;
  if (endedAtMs === null)
    return <span className="muted">{words.running(formatDuration(nowMs - startedAtMs))}</span>;
  const at = timeOfDay(new Date(endedAtMs).toISOString()).slice(0, 5);
  const verdict = dryRunVerdict(dryRun, at);
  return (
    <>
      <Stamp tone={verdict.tone}>{verdict.stamp}</Stamp>
      {end === null ? null : <span className="muted">{words.summary(end.summary)}</span>}
    </>
  );
}

function StepLine({ line }: { readonly line: Extract<DryRunLine, { type: 'step' }> }) {
  const { host, title, status, text: detail, diff } = line;
  return (
    <div className="dry-run-step">
      <p className="row">
        <Mark name={marks[status]} size={16} label="" />
        <HostName name={host ?? text.plan.dryRun.cluster} />
        <span title={title}>{title}</span>
        <b>{text.plan.dryRun.statuses[status]}</b>
        <span className="muted dry-run-detail">
          <Message text={detail} />
        </span>
      </p>
      {diff === null ? null : <Diff text={diff} />}
    </div>
  );
}

/** A unified diff. The + and - signs stay, so color is not the only cue. */
export function Diff({ text: diff }: { readonly text: string }) {
  const lines = visible(diff).trimEnd().split('\n');
  return (
    <pre className="mono diff">
      {lines.map((line, index) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a diff does not change, and its lines may repeat.
        <span key={index} className={diffClass(line)}>
          {line}
          {'\n'}
        </span>
      ))}
    </pre>
  );
}

function diffClass(line: string): string {
  if (line.startsWith('+') && !line.startsWith('+++')) return 'added';
  return line.startsWith('-') && !line.startsWith('---') ? 'deleted' : '';
}
