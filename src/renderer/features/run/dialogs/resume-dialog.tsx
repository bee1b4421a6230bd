import type { ResumePreview } from '../../../../shared/contract/runs.ts';
import type { WireError } from '../../../../shared/model/error.ts';
import type { ResumeChangeName } from '../../../../shared/model/run.ts';
import type { OperationId } from '../../../../shared/operations/index.ts';
import { operationInfo } from '../../../../shared/operations/index.ts';
import { visible } from '../../../../shared/rules/text/plain-text.ts';
import { phaseSettingsText } from '../../../../shared/words/run-settings.ts';
import { text } from '../../../../shared/words/text.ts';
import { Dialog } from '../../../ui/dialog.tsx';
import { ConfirmName, isNameTyped } from '../../../ui/forms/confirm-name.tsx';
import { useKeyedState } from '../../../ui/forms/use-keyed-state.ts';
import { Message } from '../../../ui/notes/message.tsx';
import { ErrorNote, Note } from '../../../ui/notes/note.tsx';
import { type PhaseEdits, RemainingPhases } from './remaining-phases.tsx';
import { WithoutNote } from './without-note.tsx';

export interface ResumeDialogProps {
  readonly clusterName: string;
  readonly operation: OperationId;
  /** Names of the hosts to continue without. */
  readonly without: readonly string[];
  /** Whether typing the name confirms creating a cluster that may already exist. */
  readonly createsCluster: boolean;
  /** Null while loading. */
  readonly preview: ResumePreview | null;
  readonly error: WireError | null;
  readonly starting: boolean;
  readonly onStart: (confirmed: ConfirmedResume) => void;
  readonly onClose: () => void;
}

/** The preview, with the changes that the user accepted and the name they typed. */
export interface ConfirmedResume extends PhaseEdits {
  readonly accept: readonly ResumeChangeName[];
  readonly shown: ResumePreview;
  readonly typedName: string;
}

/**
 * Shows where the run continues and what has changed since. The user accepts each change separately. An uninstall asks for the
 * cluster's name again.
 */
export function ResumeDialog(props: ResumeDialogProps) {
  const { clusterName, operation, without, preview, error, onClose } = props;
  // Acceptance applies to the changes the user saw, so a new preview resets it.
  const [accepted, setAccepted] = useKeyedState(JSON.stringify(preview), nothingAccepted);
  const [edits, setEdits] = useKeyedState(JSON.stringify(preview?.phases ?? null), noEdits);
  const words = text.resume;
  const title = operationInfo(operation).words.resumeTitle(clusterName);
  const open = preview?.changes.filter(({ name }) => !accepted.includes(name)) ?? [];
  return (
    <Dialog
      label={title}
      onClose={onClose}
      head={<h1>{title}</h1>}
      foot={<Foot {...props} accepted={accepted} edits={edits} open={open.length} />}
    >
      <ErrorNote error={error} />
      {preview === null && error === null ? <p className="prose dialog-text">{words.loading}</p> : null}
      {preview === null ? null : <Point point={preview.point} />}
      <WithoutNote hosts={without} />
      {preview?.changes.map((change) => (
        <Change
          key={change.name}
          change={change}
          accepted={accepted.includes(change.name)}
          onToggle={() => setAccepted(toggled(accepted, change.name))}
        />
      ))}
      <DataLossWarning {...props} />
      {preview === null ? null : <RemainingPhases phases={preview.phases} edits={edits} onEdits={setEdits} />}
    </Dialog>
  );
}

function DataLossWarning({ clusterName, preview, createsCluster }: ResumeDialogProps) {
  const uninstalls = preview?.uninstalls ?? null;
  if (createsCluster) {
    return (
      <Note tone="red" mark="blocks" title={text.createCluster.title(clusterName)}>
        <p className="prose">{text.createCluster.body}</p>
      </Note>
    );
  }
  if (uninstalls === null) return null;
  return (
    <Note tone="red" mark="blocks" title={text.resume.uninstalls(clusterName)}>
      <p className="prose">{text.resume.uninstallsBody}</p>
      {uninstalls.length === 0 ? null : <p className="mono">{visible(uninstalls.join(', '))}</p>}
    </Note>
  );
}

function lacksReason({ skip }: PhaseEdits): boolean {
  return skip.some(({ reason }) => reason.trim() === '');
}

const noEdits: PhaseEdits = { skip: [], timeouts: {} };
const nothingAccepted: readonly ResumeChangeName[] = [];

function toggled(before: readonly ResumeChangeName[], name: ResumeChangeName): readonly ResumeChangeName[] {
  return before.includes(name) ? before.filter((other) => other !== name) : [...before, name];
}

interface FootProps extends ResumeDialogProps {
  readonly accepted: readonly ResumeChangeName[];
  readonly edits: PhaseEdits;
  readonly open: number;
}

function Foot(props: FootProps) {
  const { clusterName, preview, open, starting, onClose } = props;
  const [typed, setTyped] = useKeyedState(JSON.stringify(preview), '');
  const words = text.resume;
  const hint = lacksReason(props.edits) ? phaseSettingsText.reasonMissing : words.safe;
  const ready = open === 0 ? hint : words.open(open);
  return (
    <>
      {asksName(props) ? (
        <ConfirmName
          label={text.rollback.typeName(clusterName)}
          typed={typed}
          disabled={starting}
          onTyped={setTyped}
        />
      ) : null}
      <span className="prose">{starting ? words.starting : ready}</span>
      <span className="push" />
      <button type="button" className="btn" data-first onClick={onClose}>
        {starting ? text.close : words.cancel}
      </button>
      <StartButton {...props} typed={typed} />
    </>
  );
}

/** The name is required before a cluster is deleted, or created where one may exist. */
function asksName({
  preview,
  createsCluster,
}: Pick<ResumeDialogProps, 'preview' | 'createsCluster'>): boolean {
  return preview !== null && (preview.uninstalls !== null || createsCluster);
}

function StartButton(props: FootProps & { readonly typed: string }) {
  const { clusterName, preview, accepted, edits, open, starting, typed, onStart } = props;
  const isDestructive = asksName(props);
  const action = props.createsCluster ? text.createCluster.start : text.resume.uninstall;
  const isConfirmed =
    open === 0 && !lacksReason(edits) && (!isDestructive || isNameTyped(typed, clusterName));
  return (
    <button
      type="button"
      className={isDestructive ? 'btn danger' : 'btn primary'}
      disabled={preview === null || !isConfirmed || starting}
      onClick={() =>
        preview !== null && onStart({ ...edits, accept: accepted, shown: preview, typedName: typed })
      }
    >
      {isDestructive ? action : text.resume.start}
    </button>
  );
}

function Point({ point }: Pick<ResumePreview, 'point'>) {
  const words = text.resume;
  if (point === null) return <p className="prose dialog-text">{words.onlyEnd}</p>;
  return (
    <div className="dialog-text">
      <p className="prose">
        <b>{words.at(point.phase, point.number, point.phases)}</b> {words.step(point.step)}
      </p>
      <p className="muted">{words.progress(point.completedSteps, point.totalSteps)}</p>
    </div>
  );
}

interface ChangeProps {
  readonly change: ResumePreview['changes'][number];
  readonly accepted: boolean;
  readonly onToggle: () => void;
}

function Change({ change, accepted, onToggle }: ChangeProps) {
  return (
    <Note tone="ochre" mark="warns" title={text.resume.changes[change.name]}>
      <p className="prose">
        <Message text={change.what} />
      </p>
      {change.details.length === 0 ? null : (
        <pre className="mono evidence">{visible(change.details.join('\n'))}</pre>
      )}
      <label className="checkbox">
        <input type="checkbox" checked={accepted} onChange={onToggle} />
        {text.resume.accept}
      </label>
    </Note>
  );
}
