import { type FormEvent, useState } from 'react';
import {
  canMoveToKeychain,
  MIN_PASSPHRASE_LENGTH,
  type NewPassphrase,
  type VaultStatus,
} from '../../../shared/contract/vault.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { text } from '../../../shared/words/text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';
import './vault-dialog.css';

export interface VaultDialogProps {
  readonly status: VaultStatus;
  readonly error: WireError | null;
  /** A change is in progress. Deriving a key from a passphrase takes about a second. */
  readonly busy: boolean;
  readonly onUnlock: (passphrase: string) => void;
  readonly onSet: (request: NewPassphrase) => void;
  readonly onRemove: () => void;
  readonly onClose: () => void;
}

const labels = text.vault;

/** Shows how the stored secrets are protected, and lets the user unlock them or change the passphrase. */
export function VaultDialog({ status, error, onClose, ...actions }: VaultDialogProps) {
  const isLocked = status.state === 'locked';
  return (
    <Dialog
      label={labels.title}
      onClose={onClose}
      head={<h1>{labels.title}</h1>}
      foot={
        <>
          <span className="push" />
          <button type="button" className="btn" onClick={onClose}>
            {text.close}
          </button>
        </>
      }
    >
      <div className="vault">
        <KeyStorageList status={status} />
        <ErrorNote error={error ?? (isLocked && !status.opensWithPassphrase ? status.problem : null)} />
        {isLocked ? (
          status.opensWithPassphrase && <UnlockForm {...actions} />
        ) : (
          // The key resets the form after each change, which clears the typed passphrase.
          <PassphraseForm key={status.keyStorage.join()} status={status} {...actions} />
        )}
      </div>
    </Dialog>
  );
}

function KeyStorageList({ status }: Pick<VaultDialogProps, 'status'>) {
  const { keyStorage, keyFile, hasKeychain, hasOldKeyFile } = status;
  return (
    <>
      <p className="prose">{keyStorage.length === 0 ? labels.empty : labels.opensWith}</p>
      <dl>
        {keyStorage.map((kind) => {
          const [name, opens] = labels.storage[kind];
          return (
            <div key={kind}>
              <dt>{name}</dt>
              <dd>
                {opens} {kind === 'key-file' ? <span className="mono">{keyFile}</span> : null}
              </dd>
            </div>
          );
        })}
      </dl>
      {hasKeychain ? null : <p className="small muted">{labels.noKeychain}</p>}
      {canMoveToKeychain(status) ? <p className="prose">{labels.moveToKeychain}</p> : null}
      {hasOldKeyFile ? (
        <p className="prose">
          {labels.oldKeyFile} <span className="mono">{keyFile}</span>
        </p>
      ) : null}
    </>
  );
}

function UnlockForm({ busy, onUnlock }: Pick<VaultDialogProps, 'busy' | 'onUnlock'>) {
  const [typed, setTyped] = useState('');
  const unlock = (event: FormEvent) => {
    event.preventDefault();
    onUnlock(typed);
    setTyped('');
  };
  return (
    <form onSubmit={unlock}>
      <PassphraseField label={labels.unlock.field} value={typed} onType={setTyped} first />
      <button type="submit" className="btn primary" disabled={busy || typed === ''}>
        {busy ? labels.unlock.busy : labels.unlock.button}
      </button>
    </form>
  );
}

type PassphraseFormProps = Pick<VaultDialogProps, 'status' | 'busy' | 'onSet' | 'onRemove'>;

function PassphraseForm({ status, busy, onSet, onRemove }: PassphraseFormProps) {
  const hasPassphrase = status.keyStorage.includes('passphrase');
  const [typed, setTyped] = useState('');
  const [again, setAgain] = useState('');
  const [keepKeyFile, setKeepKeyFile] = useState(hasPassphrase && status.keyStorage.includes('key-file'));
  const title = hasPassphrase ? labels.set.change : labels.set.first;
  const set = (event: FormEvent) => {
    event.preventDefault();
    onSet({ passphrase: typed, keepKeyFile });
  };
  return (
    <form onSubmit={set} aria-label={title}>
      <h2>{title}</h2>
      <p className="prose">{labels.set.why}</p>
      <PassphraseField
        label={labels.set.field(MIN_PASSPHRASE_LENGTH)}
        value={typed}
        onType={setTyped}
        first={!hasPassphrase}
      />
      <PassphraseField label={labels.set.again} value={again} onType={setAgain} />
      {again === '' || typed.startsWith(again) ? null : <p className="prose">{labels.set.differs}</p>}
      <label>
        <input
          type="checkbox"
          checked={keepKeyFile}
          onChange={(event) => setKeepKeyFile(event.target.checked)}
        />{' '}
        {labels.set.keepKeyFile}
      </label>
      <div className="row">
        <button
          type="submit"
          className="btn primary"
          disabled={busy || typed !== again || typed.length < MIN_PASSPHRASE_LENGTH}
        >
          {busy ? labels.set.busy : title}
        </button>
        {hasPassphrase ? (
          <button type="button" className="btn" disabled={busy} onClick={onRemove}>
            {labels.remove}
          </button>
        ) : null}
      </div>
    </form>
  );
}

interface PassphraseFieldProps {
  readonly label: string;
  readonly value: string;
  readonly onType: (value: string) => void;
  /** Takes the focus when the dialog opens. */
  readonly first?: boolean;
}

function PassphraseField({ label, value, onType, first = false }: PassphraseFieldProps) {
  return (
    <label className="field">
      <span className="small">{label}</span>
      <input
        type="password"
        value={value}
        autoComplete="off"
        data-first={first || undefined}
        onChange={(event) => onType(event.target.value)}
      />
    </label>
  );
}
