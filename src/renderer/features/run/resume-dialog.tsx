import type { ResumePreview } from '../../../shared/contract/runs.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { ResumeChangeName } from '../../../shared/model/run.ts';
import type { OperationId } from '../../../shared/operations/index.ts';
import { operationInfo } from '../../../shared/operations/index.ts';
import { visible } from '../../../shared/rules/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { ErrorNote } from '../../ui/error-note.tsx';
import { useKeptFor } from '../../ui/kept-for.ts';
import { Note } from '../../ui/parts.tsx';
import { isNameTyped, TypedName } from '../../ui/typed-name.tsx';
import { WithoutNote } from './without-note.tsx';

export interface ResumeDialogProps {
  readonly clusterName: string;
  readonly operation: OperationId;
  /** Hosts to continue without, by name. */
  readonly without: readonly string[];
  /** Whether it may create a cluster that a host may run already, once the name is typed. */
  readonly createsCluster: boolean;
  /** Null while the app looks. */
  readonly preview: ResumePreview | null;
  readonly error: WireError | null;
  readonly starting: boolean;
  readonly onStart: (confirmed: ConfirmedResume) => void;
  readonly onClose: () => void;
}

/** The preview, with the changes that the user accepted and the name they typed. */
export interface ConfirmedResume {
  readonly accept: readonly ResumeChangeName[];
  readonly shown: ResumePreview;
  readonly typedName: string;
}

/**
 * Which operation continues, where, and what has changed since: each change is accepted by a tick of its own. An uninstall asks for the
 * cluster's name again.
 */
export function ResumeDialog(props: ResumeDialogProps) {
  const { clusterName, operation, without, preview, error, onClose } = props;
  // A tick is for the change that was read: for another of the same name there is none yet.
  const [accepted, setAccepted] = useKeptFor(JSON.stringify(preview), nothingAccepted);
  const words = text.resume;
  const title = operationInfo(operation).words.resumeTitle(clusterName);
  const open = preview?.changes.filter(({ name }) => !accepted.includes(name)) ?? [];
  return (
    <Dialog
      label={title}
      onClose={onClose}
      head={<h1>{title}</h1>}
      foot={<Foot {...props} accepted={accepted} open={open.length} />}
    >
      <ErrorNote error={error} />
      {preview === null && error === null ? <p className="say dialog-say">{words.making}</p> : null}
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
    </Dialog>
  );
}

/** What the cluster's name is typed for. */
function DataLossWarning({ clusterName, preview, createsCluster }: ResumeDialogProps) {
  const uninstalls = preview?.uninstalls ?? null;
  if (createsCluster) {
    return (
      <Note tone="red" mark="blocks" title={text.createCluster.title(clusterName)}>
        <p className="say">{text.createCluster.say}</p>
      </Note>
    );
  }
  if (uninstalls === null) return null;
  return (
    <Note tone="red" mark="blocks" title={text.resume.uninstalls(clusterName)}>
      <p className="say">{text.resume.uninstallsSay}</p>
      {uninstalls.length === 0 ? null : <p className="mono">{visible(uninstalls.join(', '))}</p>}
    </Note>
  );
}

const nothingAccepted: readonly ResumeChangeName[] = [];

function toggled(before: readonly ResumeChangeName[], name: ResumeChangeName): readonly ResumeChangeName[] {
  return before.includes(name) ? before.filter((other) => other !== name) : [...before, name];
}

interface FootProps extends ResumeDialogProps {
  readonly accepted: readonly ResumeChangeName[];
  /** How many changes are still to be accepted. */
  readonly open: number;
}

function Foot(props: FootProps) {
  const { clusterName, preview, open, starting, onClose } = props;
  const [typed, setTyped] = useKeptFor(JSON.stringify(preview), '');
  const words = text.resume;
  const ready = open === 0 ? words.safe : words.open(open);
  return (
    <>
      {asksName(props) ? (
        <TypedName
          label={text.rollback.typeName(clusterName)}
          typed={typed}
          disabled={starting}
          onTyped={setTyped}
        />
      ) : null}
      <span className="say">{starting ? words.starting : ready}</span>
      <span className="push" />
      <button type="button" className="btn" data-first onClick={onClose}>
        {starting ? text.close : words.keep}
      </button>
      <StartButton {...props} typed={typed} />
    </>
  );
}

/** Whether the cluster's name is typed: before a cluster is deleted, or created where it may exist. */
function asksName({
  preview,
  createsCluster,
}: Pick<ResumeDialogProps, 'preview' | 'createsCluster'>): boolean {
  return preview !== null && (preview.uninstalls !== null || createsCluster);
}

function StartButton(props: FootProps & { readonly typed: string }) {
  const { clusterName, preview, accepted, open, starting, typed, onStart } = props;
  const isDestructive = asksName(props);
  const action = props.createsCluster ? text.createCluster.start : text.resume.uninstall;
  const isConfirmed = open === 0 && (!isDestructive || isNameTyped(typed, clusterName));
  return (
    <button
      type="button"
      className={isDestructive ? 'btn bad' : 'btn primary'}
      disabled={preview === null || !isConfirmed || starting}
      onClick={() => preview !== null && onStart({ accept: accepted, shown: preview, typedName: typed })}
    >
      {isDestructive ? action : text.resume.start}
    </button>
  );
}

function Point({ point }: Pick<ResumePreview, 'point'>) {
  const words = text.resume;
  if (point === null) return <p className="say dialog-say">{words.onlyEnd}</p>;
  return (
    <div className="dialog-say">
      <p className="say">
        <b>{words.at(point.phase, point.number, point.phases)}</b> {words.step(point.step)}
      </p>
      <p className="quiet">{words.settled(point.completedSteps, point.totalSteps)}</p>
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
      <p className="say">{visible(change.what)}</p>
      {change.details.length === 0 ? null : (
        <pre className="mono evidence">{visible(change.details.join('\n'))}</pre>
      )}
      <label className="accept">
        <input type="checkbox" checked={accepted} onChange={onToggle} />
        {text.resume.accept}
      </label>
    </Note>
  );
}
