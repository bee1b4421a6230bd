import type { Run, RunStep } from '../../../shared/model/run.ts';
import { type QuickFix, quickFixForError, quickFixForFinding } from '../../../shared/rules/fix.ts';
import { visible } from '../../../shared/rules/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import type { RunView } from '../../stores/projections/run-projection.ts';
import { ErrorBody } from '../../ui/error-note.tsx';
import { FindingNote, sentence } from '../../ui/finding-note.tsx';
import { FixIt } from '../../ui/fix-it.tsx';
import { Mark } from '../../ui/mark.tsx';
import { Note } from '../../ui/parts.tsx';
import type { Margin, MarginNote } from './margin.ts';
import { isResumable } from './run-head.tsx';

/** Notes open at once; the others are one line each. */
const OPEN_LIMIT = 3;

export interface MarginNotesProps {
  readonly run: RunView;
  readonly margin: Margin;
  /** The note a person has opened besides the first ones. */
  readonly open: string | null;
  readonly onOpen: (id: string | null) => void;
  /** Opens the form that fixes what a note says. */
  readonly onFix: (quickFix: QuickFix) => void;
}

/** Notes beside what they concern, worst first. */
export function MarginNotes({ run, margin, open, onOpen, onFix }: MarginNotesProps) {
  const { notes, held } = margin;
  return (
    <>
      <div className="margin-head">
        <span className="cap">{text.run.notes}</span>
        <span className="small quiet">{notes.length === 0 ? '' : `· ${notes.length}`}</span>
      </div>
      {notes.length === 0 ? (
        <p className="say quiet">
          <b>{text.run.notesNone}</b> {text.run.notesNoneSay}
        </p>
      ) : null}
      {notes.map((note, index) => {
        const isOpen = note.id === open;
        const fold =
          index < OPEN_LIMIT ? {} : { folded: !isOpen, onFold: () => onOpen(isOpen ? null : note.id) };
        return <OneNote key={note.id} note={note} run={run} fold={fold} onFix={onFix} />;
      })}
      {held === 0 ? null : (
        <p className="row small quiet">
          <Mark name="unchanged" size={16} label="" /> {text.run.checksHeld(held)}
        </p>
      )}
    </>
  );
}

interface Fold {
  readonly folded?: boolean;
  readonly onFold?: () => void;
}

interface OneNoteProps extends Pick<MarginNotesProps, 'run' | 'onFix'> {
  readonly note: MarginNote;
  readonly fold: Fold;
}

function OneNote({ note, run, fold, onFix }: OneNoteProps) {
  if (note.kind === 'finding') {
    const { finding, subjects } = note;
    return (
      <FindingNote finding={finding} subjects={subjects} {...fold}>
        <FixIt quickFix={quickFixForFinding(finding, subjects)} onFix={onFix} />
      </FindingNote>
    );
  }
  return <StepNote step={note.step} run={run} fold={fold} onFix={onFix} />;
}

interface StepNoteProps {
  readonly step: RunStep;
  readonly run: RunView;
  readonly fold: Fold;
  readonly onFix: (quickFix: QuickFix) => void;
}

function StepNote({ step, run, fold, onFix }: StepNoteProps) {
  const { snapshot } = run;
  const host = snapshot.nodes.find(({ id }) => id === step.nodeId)?.hostname ?? snapshot.clusterName;
  const phase = snapshot.run.plan.phases.find(({ id }) => id === step.phaseId)?.title ?? step.phaseId;
  const fixIt = fixesOfStep(step, host, snapshot.run).map((quickFix) => (
    <FixIt key={quickFix.kind} quickFix={quickFix} onFix={onFix} />
  ));
  if (step.status === 'waiting') {
    return (
      <Note tone="ochre" mark="waiting" title={text.run.waitingTitle(host)} {...fold}>
        <p className="say">
          <b>{text.run.waitsFor(visible(step.waitingFor ?? ''))}</b>{' '}
          {sentence(text.run.lastSeenUpper(visible(step.lastReason ?? '')))}
        </p>
      </Note>
    );
  }
  if (step.status === 'interrupted') {
    return (
      <Note tone="ochre" mark="interrupted" title={text.run.interruptedTitle(host, phase)} {...fold}>
        <ErrorBody error={step.error} />
        {fixIt}
      </Note>
    );
  }
  const title =
    step.status === 'rollback-failed'
      ? text.run.undoFailedTitle(host, phase)
      : text.run.failedTitle(host, phase);
  return (
    <Note tone="red" mark="failed" title={title} tag={step.error?.code} {...fold}>
      <ErrorBody error={step.error} />
      {fixIt}
    </Note>
  );
}

/** The forms that fix the error of a step. */
function fixesOfStep(
  { error, nodeId }: RunStep,
  host: string,
  { status }: Pick<Run, 'status'>,
): readonly QuickFix[] {
  const quickFix = error === null ? null : quickFixForError(error, nodeId === null ? null : host);
  if (quickFix === null) return [];
  // Another machine may have got the address of a dead host.
  const mayBeDead = quickFix.kind === 'contact' && error?.code === 'host-key-changed';
  const fixes: readonly QuickFix[] = mayBeDead
    ? [quickFix, { kind: 'without', hosts: quickFix.hosts }]
    : [quickFix];
  // Only a run that stopped can continue without the host.
  const isStopped = isResumable(status) || status === 'needs-attention';
  return fixes.filter(({ kind }) => kind !== 'without' || isStopped);
}
