import type { Finding } from '../../../shared/model/finding.ts';
import type { Run, RunStep, StepStatus } from '../../../shared/model/run.ts';
import { type QuickFix, quickFixForError, quickFixForFinding } from '../../../shared/rules/runs/quick-fix.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { sentence } from '../../../shared/words/grammar.ts';
import { phaseSettingsText } from '../../../shared/words/run-settings.ts';
import { text } from '../../../shared/words/text.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import { Mark } from '../../ui/mark.tsx';
import { FindingNote, groupFindings } from '../../ui/notes/finding-note.tsx';
import { FixButton } from '../../ui/notes/fix-button.tsx';
import { Message } from '../../ui/notes/message.tsx';
import { NetworkMatrix } from '../../ui/notes/network-matrix.tsx';
import { ErrorBody, Note, type NoteProps } from '../../ui/notes/note.tsx';
import { isResumable } from './run-header.tsx';

type RunNote =
  | { readonly kind: 'step'; readonly id: string; readonly step: RunStep }
  | {
      readonly kind: 'finding';
      readonly id: string;
      readonly finding: Finding;
      /** Names of everything the finding applies to, in row order. */
      readonly subjects: readonly string[];
    };

const notableStatuses: ReadonlySet<StepStatus> = new Set([
  'failed',
  'rollback-failed',
  'waiting',
  'interrupted',
]);

interface RunNotes {
  readonly notes: readonly RunNote[];
  readonly findings: readonly Finding[];
}

/** Sorts notes by failures, blocking findings, waits and warnings, then by row. */
export function notesOf({ snapshot }: RunView): RunNotes {
  const order = new Map(snapshot.nodes.map((node, index) => [node.hostname, index]));
  const orderById = new Map(snapshot.nodes.map((node, index) => [node.id, index]));
  const steps = snapshot.steps
    .filter(({ status }) => notableStatuses.has(status))
    .map((step) => ({
      note: { kind: 'step', id: step.stepId, step } as const,
      weight: step.status === 'waiting' ? 2 : 0,
      row: step.nodeId === null ? -1 : (orderById.get(step.nodeId) ?? 0),
    }));
  const findings = groupFindings(snapshot.findings.filter(({ severity }) => severity !== 'ok')).map(
    (same) => {
      const rowOf = (name: string) => order.get(name) ?? -1;
      const subjects = same.map(({ subject }) => subject.name).toSorted((a, b) => rowOf(a) - rowOf(b));
      const [first] = same;
      return {
        note: { kind: 'finding', id: `${first.rule}/${subjects[0]}`, finding: first, subjects } as const,
        weight: first.severity === 'block' ? 1 : 3,
        row: rowOf(subjects[0] ?? ''),
      };
    },
  );
  const notes = [...steps, ...findings]
    .toSorted((a, b) => a.weight - b.weight || a.row - b.row)
    .map(({ note }) => note);
  return { notes, findings: snapshot.findings };
}

/** This many notes are expanded; the rest take one line each. */
const OPEN_LIMIT = 3;

export interface NoteListProps {
  readonly run: RunView;
  readonly runNotes: RunNotes;
  /** The warning of each phase that can be skipped, by phase id. */
  readonly skipWarnings: ReadonlyMap<string, string>;
  /** The id of the additional note that the user expanded. */
  readonly open: string | null;
  readonly onOpen: (id: string | null) => void;
  /** Opens the form for a quick fix. */
  readonly onFix: (quickFix: QuickFix) => void;
}

export function NoteList({ run, runNotes, skipWarnings, open, onOpen, onFix }: NoteListProps) {
  const { notes, findings } = runNotes;
  // Next to a problem, a count of passed checks reads like a success.
  const passed = notes.length === 0 ? findings.length : 0;
  return (
    <>
      <div className="notes-head">
        <span className="caption">{text.run.notes}</span>
        <span className="small muted">{notes.length === 0 ? '' : `· ${notes.length}`}</span>
      </div>
      {notes.length === 0 ? (
        <p className="prose muted">
          <b>{text.run.notesNone}</b> {text.run.notesNoneHint}
        </p>
      ) : null}
      {notes.map((note, index) => {
        const isOpen = note.id === open;
        const collapse =
          index < OPEN_LIMIT ? {} : { collapsed: !isOpen, onToggle: () => onOpen(isOpen ? null : note.id) };
        return (
          <NoteItem
            key={note.id}
            note={note}
            run={run}
            skipWarnings={skipWarnings}
            collapse={collapse}
            onFix={onFix}
          />
        );
      })}
      <NetworkMatrix findings={findings} />
      {passed === 0 ? null : (
        <p className="row small muted">
          <Mark name="unchanged" size={16} label="" /> {text.run.checksPassed(passed)}
        </p>
      )}
    </>
  );
}

type CollapseProps = Pick<NoteProps, 'collapsed' | 'onToggle'>;

interface NoteItemProps extends Pick<NoteListProps, 'run' | 'skipWarnings' | 'onFix'> {
  readonly note: RunNote;
  readonly collapse: CollapseProps;
}

function NoteItem({ note, run, skipWarnings, collapse, onFix }: NoteItemProps) {
  if (note.kind === 'finding') {
    const { finding, subjects } = note;
    return (
      <FindingNote finding={finding} subjects={subjects} {...collapse}>
        <FixButton quickFix={quickFixForFinding(finding, subjects)} onFix={onFix} />
      </FindingNote>
    );
  }
  return (
    <StepNote
      step={note.step}
      run={run}
      skipWarning={skipWarnings.get(note.step.phaseId)}
      collapse={collapse}
      onFix={onFix}
    />
  );
}

interface StepNoteProps {
  readonly step: RunStep;
  readonly skipWarning: string | undefined;
  readonly run: RunView;
  readonly collapse: CollapseProps;
  readonly onFix: (quickFix: QuickFix) => void;
}

function StepNote({ step, run, skipWarning, collapse, onFix }: StepNoteProps) {
  const { snapshot } = run;
  const host = snapshot.nodes.find(({ id }) => id === step.nodeId)?.hostname ?? snapshot.clusterName;
  const phase = snapshot.run.plan.phases.find(({ id }) => id === step.phaseId)?.title ?? step.phaseId;
  const fixButtons = fixesOfStep(step, host, snapshot.run).map((quickFix) => (
    <FixButton key={quickFix.kind} quickFix={quickFix} onFix={onFix} />
  ));
  if (step.status === 'waiting') {
    return (
      <Note tone="ochre" mark="waiting" title={text.run.waitingTitle(host)} {...collapse}>
        <p className="prose">
          <b>{text.run.waitsFor(visible(step.waitingFor ?? ''))}</b>{' '}
          <Message text={sentence(text.run.lastStatusSentence(step.lastReason ?? ''))} />
        </p>
      </Note>
    );
  }
  if (step.status === 'interrupted') {
    return (
      <Note tone="ochre" mark="interrupted" title={text.run.interruptedTitle(host, phase)} {...collapse}>
        <ErrorBody error={step.error} />
        {fixButtons}
      </Note>
    );
  }
  const title =
    step.status === 'rollback-failed'
      ? text.run.rollbackFailedTitle(host, phase)
      : text.run.failedTitle(host, phase);
  return (
    <Note tone="red" mark="failed" title={title} tag={step.error?.code} {...collapse}>
      <ErrorBody error={step.error} />
      {snapshot.run.status === 'stopped' ? <SkipHint phase={phase} warning={skipWarning} /> : null}
      {fixButtons}
    </Note>
  );
}

function SkipHint({ phase, warning }: { readonly phase: string; readonly warning: string | undefined }) {
  if (warning === undefined) return null;
  return (
    <p className="small">
      {phaseSettingsText.howToSkip(phase, text.run.resume)} {warning}
    </p>
  );
}

function fixesOfStep(
  { error, nodeId }: RunStep,
  host: string,
  { status }: Pick<Run, 'status'>,
): readonly QuickFix[] {
  const quickFix = error === null ? null : quickFixForError(error, nodeId === null ? null : host);
  if (quickFix === null) return [];
  if (quickFix.kind === 'new-cluster') return isResumable(status) ? [quickFix] : [];
  // Another machine may have taken the address of a dead host.
  const mayBeDead = quickFix.kind === 'contact' && error?.code === 'host-key-changed';
  const fixes: readonly QuickFix[] = mayBeDead
    ? [quickFix, { kind: 'without', hosts: quickFix.hosts }]
    : [quickFix];
  // Only a run that stopped can continue without the host.
  const isStopped = isResumable(status) || status === 'needs-attention';
  return fixes.filter(({ kind }) => kind !== 'without' || isStopped);
}
