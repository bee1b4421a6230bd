import { useState } from 'react';
import type { SavedProfile } from '../../../shared/contract/run-settings.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import {
  applyTyped,
  fieldText,
  type ProfileField,
  profileFields,
  type TypedFields,
} from '../../../shared/rules/onboard/profile-fields.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { profileFormText as words } from '../../../shared/words/run-settings.ts';
import type { Connection } from '../../api/connection.ts';
import { Dialog, DialogFooter } from '../../ui/dialog.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import { usePreviewFlow } from '../pages/run-dialogs.tsx';
import './profile-dialog.css';

export interface ProfileDialogProps {
  readonly connection: Connection;
  readonly cluster: { readonly id: ClusterId; readonly name: string };
  readonly onSaved: () => void;
  readonly onClose: () => void;
  /** Reports an error that arrives after the dialog was closed. */
  readonly onFailed: (error: WireError) => void;
}

/** Shows the learned values of the onboarding profile, and edits those that override them. */
export function ProfileDialog({ cluster: { id: clusterId, name }, onSaved, ...flow }: ProfileDialogProps) {
  const {
    preview: saved,
    error,
    starting,
    start,
  } = usePreviewFlow({
    ...flow,
    loadPreview: (client) => client.call('clusters.profile', { clusterId }),
    key: clusterId,
  });
  const [fields] = useState(profileFields);
  const [typed, setTyped] = useState<TypedFields>({});
  const [relearn, setRelearn] = useState(false);
  const edited = applyTyped(saved?.edited ?? {}, fields, typed);
  const isValid = typeof edited !== 'string';
  const save = () => {
    if (saved === null || !isValid) return;
    const edit = { clusterId, revision: saved.revision, edited, relearn };
    start((client) => client.call('clusters.editProfile', edit).then(onSaved));
  };
  return (
    <Dialog
      label={words.title(name)}
      head={<h1>{words.title(name)}</h1>}
      onClose={flow.onClose}
      foot={
        <DialogFooter
          message={isValid ? words.safe : edited}
          cancelLabel={words.cancel}
          onCancel={flow.onClose}
          submitLabel={words.save}
          disabled={starting || !isValid || (!relearn && Object.keys(typed).length === 0)}
          onSubmit={save}
        >
          <button
            type="button"
            className="btn"
            disabled={saved === null}
            onClick={() => setTyped(Object.fromEntries(fields.map(({ path }) => [path, ''])))}
          >
            {words.clear}
          </button>
        </DialogFooter>
      }
    >
      <ErrorNote error={error} />
      <p className="prose dialog-text profile-intro">{words.intro}</p>
      {saved === null ? null : (
        <>
          {saved.learned === null ? (
            <p className="prose">{words.notLearned}</p>
          ) : (
            <label className="checkbox">
              <input type="checkbox" checked={relearn} onChange={() => setRelearn(!relearn)} />
              {words.relearn}
            </label>
          )}
          <FieldTable fields={fields} saved={saved} typed={typed} onTyped={setTyped} />
        </>
      )}
    </Dialog>
  );
}

interface FieldTableProps {
  readonly fields: readonly ProfileField[];
  readonly saved: SavedProfile;
  readonly typed: TypedFields;
  readonly onTyped: (typed: TypedFields) => void;
}

function FieldTable({ fields, saved, typed, onTyped }: FieldTableProps) {
  return (
    <table className="profile-fields">
      <thead>
        <tr>
          {words.columns.map((title) => (
            <th key={title} scope="col" className="caption">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {fields.map((field) => {
          const learned = visible(fieldText(saved.learned ?? {}, field));
          const value = typed[field.path] ?? fieldText(saved.edited, field);
          const Learned = value.trim() === '' ? 'span' : 's';
          return (
            <tr key={field.path}>
              <th scope="row">
                <b className="mono">{field.path}</b>
                <div className="small muted">{field.description}</div>
              </th>
              <td>
                {learned === '' ? (
                  <span className="small muted">{words.notSet}</span>
                ) : (
                  <Learned className="mono">{learned}</Learned>
                )}
              </td>
              <td>
                <div className="field">
                  <FieldInput
                    field={field}
                    value={value}
                    onType={(text) => onTyped({ ...typed, [field.path]: text })}
                  />
                </div>
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

interface FieldInputProps {
  readonly field: ProfileField;
  readonly value: string;
  readonly onType: (value: string) => void;
}

function FieldInput({ field: { path, choices, isText, example }, value, onType }: FieldInputProps) {
  if (choices !== null) {
    return (
      <select aria-label={path} value={value} onChange={({ target }) => onType(target.value)}>
        <option value="">{words.notEdited}</option>
        {choices.map((choice) => (
          <option key={choice}>{choice}</option>
        ))}
      </select>
    );
  }
  const Input = isText ? 'input' : 'textarea';
  return (
    <Input
      className="mono"
      aria-label={path}
      value={value}
      placeholder={example === '' ? words.notEdited : `${words.notEdited}: ${example}`}
      spellCheck={false}
      autoComplete="off"
      onChange={({ target }: { readonly target: { readonly value: string } }) => onType(target.value)}
    />
  );
}
