import './rollback.css';
import { useEffect, useRef } from 'react';
import type { RollbackPreview } from '../../../../shared/contract/runs.ts';
import type { WireError } from '../../../../shared/model/error.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import { type RollbackLimit, stepsToUndo } from '../../../../shared/model/rollback.ts';
import { visible } from '../../../../shared/rules/text/plain-text.ts';
import { text } from '../../../../shared/words/text.ts';
import { Dialog } from '../../../ui/dialog.tsx';
import { ConfirmName, isNameTyped } from '../../../ui/forms/confirm-name.tsx';
import { useKeyedState } from '../../../ui/forms/use-keyed-state.ts';
import { Mark, type MarkName } from '../../../ui/mark.tsx';
import { ErrorNote, Note } from '../../../ui/notes/note.tsx';
import { type RollbackRow, rollbackRows } from '../rollback.ts';
import { WithoutNote } from './without-note.tsx';

export type RollbackScope = Exclude<RollbackLimit['kind'], 'to'>;

export interface RollbackDialogProps {
  readonly clusterName: string;
  /** Hosts that can be rolled back on their own. */
  readonly failedHosts: readonly string[];
  /** Names of the hosts to continue without. */
  readonly without: readonly string[];
  readonly hostOf: (id: NodeId) => string;
  readonly scope: RollbackScope;
  readonly onScope: (scope: RollbackScope) => void;
  /** Null until the first preview arrives. After a scope change, the old preview stays until the new one arrives. */
  readonly preview: RollbackPreview | null;
  readonly error: WireError | null;
  readonly starting: boolean;
  readonly onStart: (typedName: string, force: boolean) => void;
  readonly onClose: () => void;
}

const FORM = 'rollback';

/** Shows the exact steps to roll back. If hosts will be changed, the user must type the cluster's name. */
export function RollbackDialog(props: RollbackDialogProps) {
  const { clusterName, preview, error } = props;
  const [typed, setTyped] = useKeyedState(listOf(preview), '');
  const [force, setForce] = useKeyedState(listOf(preview), false);
  const words = text.rollback;
  const title = words.title(clusterName);
  const ready = isReady(props, typed);
  return (
    <Dialog
      label={title}
      onClose={props.onClose}
      head={
        <>
          <Mark name="rolled-back" size={22} label="" />
          <h1>{title}</h1>
          <span className="push" />
          <span className="muted">{words.nothingYet}</span>
        </>
      }
      foot={<Foot {...props} ready={ready} typed={typed} onType={setTyped} />}
    >
      <ErrorNote error={error} />
      <form
        id={FORM}
        onSubmit={(event) => {
          event.preventDefault();
          if (ready) props.onStart(typed, force);
        }}
      >
        <WithoutNote hosts={props.without} />
        <Scopes {...props} />
        {preview === null && error === null ? <p className="prose dialog-text">{words.loading}</p> : null}
        {preview === null ? null : (
          <RollbackList rows={rollbackRows(preview.plan, props.hostOf)} isOpen={preview.isOpen} />
        )}
        {preview?.drains === true ? <ForceDrain force={force} onForce={setForce} /> : null}
        {preview?.isOpen === true ? <Consequences plan={preview.plan} /> : null}
      </form>
    </Dialog>
  );
}

/** Identifies the list that is shown. The typed name is cleared when it changes. */
function listOf(preview: RollbackPreview | null): string | null {
  if (preview === null) return null;
  return [preview.plan.limit.kind, ...stepsToUndo(preview.plan).map(({ stepId }) => stepId)].join(' ');
}

function isReady({ preview, scope, starting, clusterName }: RollbackDialogProps, typed: string): boolean {
  if (preview === null || starting || !preview.isOpen || preview.plan.limit.kind !== scope) return false;
  return !preview.touchesHosts || isNameTyped(typed, clusterName);
}

interface FootProps extends RollbackDialogProps {
  readonly ready: boolean;
  readonly typed: string;
  readonly onType: (typed: string) => void;
}

/** The name field is in the footer, so that a long list cannot push it out of view. */
function Foot({ ready, typed, onType, ...props }: FootProps) {
  const { preview, scope, starting, onClose } = props;
  const words = text.rollback;
  return (
    <>
      {preview?.isOpen === true && preview.touchesHosts ? (
        <NameField clusterName={props.clusterName} typed={typed} disabled={starting} onTyped={onType} />
      ) : null}
      <span className="prose">{starting ? words.starting : words.after[scope]}</span>
      <span className="push" />
      <button type="button" className="btn" data-first onClick={onClose}>
        {words.cancel}
      </button>
      <button type="submit" form={FORM} className="btn danger" disabled={!ready}>
        {words.start(preview === null ? 0 : stepsToUndo(preview.plan).length)}
      </button>
    </>
  );
}

/** Without a failed host there is nothing to choose. */
function Scopes({ failedHosts, scope, onScope, starting }: RollbackDialogProps) {
  if (failedHosts.length === 0) return null;
  const words = text.rollback.scopes;
  const choices = [
    ['only-failed', words.onlyFailed(failedHosts), words.onlyFailedHint],
    ['all', words.all, words.allHint],
  ] as const;
  return (
    <fieldset className="scopes" disabled={starting}>
      <legend className="hidden">{words.legend}</legend>
      {choices.map(([value, title, hint]) => (
        <label key={value} className="scope">
          <input
            type="radio"
            name="scope"
            value={value}
            checked={scope === value}
            onChange={() => onScope(value)}
          />
          <b>{title}</b> <span className="muted">{hint}</span>
        </label>
      ))}
    </fieldset>
  );
}

function ForceDrain({ force, onForce }: { force: boolean; onForce: (force: boolean) => void }) {
  const words = text.plan.drain;
  return (
    <>
      <label className="checkbox">
        <input
          type="checkbox"
          checked={force}
          aria-describedby="force-rollback-hint"
          onChange={() => onForce(!force)}
        />
        {words.force}
      </label>
      <p className="small muted" id="force-rollback-hint">
        {words.forceHint}
      </p>
    </>
  );
}

function Consequences({ plan: { removesCluster, clusterName } }: Pick<RollbackPreview, 'plan'>) {
  const words = text.rollback;
  return (
    <div className="rollback-notes">
      {removesCluster ? (
        <Note tone="red" mark="blocks" title={words.removes(clusterName)}>
          <p className="prose">{words.removesBody}</p>
        </Note>
      ) : null}
      <Note tone="green" mark="done" title={words.evidence}>
        <p className="prose">{words.evidenceBody}</p>
      </Note>
      <Note tone="ochre" mark="warns" title={words.ifFails}>
        <p className="prose">{words.ifFailsBody}</p>
      </Note>
    </div>
  );
}

interface NameFieldProps {
  readonly clusterName: string;
  readonly typed: string;
  readonly disabled: boolean;
  readonly onTyped: (typed: string) => void;
}

/** Takes the focus when the list arrives, unless the user is choosing the scope. */
function NameField({ clusterName, ...given }: NameFieldProps) {
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (!(document.activeElement instanceof HTMLInputElement)) field.current?.focus();
  }, []);
  return <ConfirmName {...given} label={text.rollback.typeName(clusterName)} form={FORM} field={field} />;
}

const marks: Readonly<Record<RollbackRow['outcome'], MarkName>> = {
  undo: 'rolled-back',
  nothing: 'unchanged',
  irreversible: 'blocks',
};

export function RollbackList({ rows, isOpen }: { rows: readonly RollbackRow[]; isOpen: boolean }) {
  const words = text.rollback;
  return (
    <>
      <div className="row rollback-head">
        <span className="caption">{isOpen ? words.list : words.listEmpty}</span>
        <span className="push" />
        <span className="small muted">{words.order}</span>
      </div>
      <ol className="rollback-list">
        {rows.map((row) => (
          <li key={row.id} className={`rollback-${row.outcome}`}>
            <Mark name={marks[row.outcome]} label={words.actions[row.outcome]} />
            <b>{row.phase}</b>
            <span className="prose">{visible(row.description)}</span>
            <span className="small">{row.outcome === 'undo' ? '' : words.kept}</span>
            {row.batches.length === 0 ? null : (
              <span className="mono rollback-hosts">
                {row.batches.map((group) => group.join(', ')).join(words.batchSeparator)}
              </span>
            )}
          </li>
        ))}
      </ol>
    </>
  );
}
