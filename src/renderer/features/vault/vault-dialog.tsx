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
import { ErrorNote } from '../../ui/error-note.tsx';
import './vault-dialog.css';

export interface VaultDialogProps {
  readonly status: VaultStatus;
  readonly error: WireError | null;
  /** A change is under way: deriving a key from a passphrase takes about a second. */
  readonly busy: boolean;
  readonly onUnlock: (passphrase: string) => void;
  readonly onSet: (request: NewPassphrase) => void;
  readonly onRemove: () => void;
  readonly onClose: () => void;
}

const words = text.vault;

/** Shows what opens the stored secrets, and unlocks or changes it. */
export function VaultDialog({ status, error, onClose, ...actions }: VaultDialogProps) {
  const isLocked = status.state === 'locked';
  return (
    <Dialog
      label={words.title}
      onClose={onClose}
      head={<h1>{words.title}</h1>}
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
          // A new form after each change: what was typed is gone, and the choices are those of the new status.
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
      <p className="say">{keyStorage.length === 0 ? words.empty : words.opensWith}</p>
      <dl>
        {keyStorage.map((kind) => {
          const [name, opens] = words.storage[kind];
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
      {hasKeychain ? null : <p className="small quiet">{words.noKeychain}</p>}
      {canMoveToKeychain(status) ? <p className="say">{words.moveToKeychain}</p> : null}
      {hasOldKeyFile ? (
        <p className="say">
          {words.oldKeyFile} <span className="mono">{keyFile}</span>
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
      <PassphraseField label={words.unlock.field} value={typed} onType={setTyped} first />
      <button type="submit" className="btn primary" disabled={busy || typed === ''}>
        {busy ? words.unlock.busy : words.unlock.button}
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
  const title = hasPassphrase ? words.set.change : words.set.first;
  const set = (event: FormEvent) => {
    event.preventDefault();
    onSet({ passphrase: typed, keepKeyFile });
  };
  return (
    <form onSubmit={set} aria-label={title}>
      <h2>{title}</h2>
      <p className="say">{words.set.why}</p>
      <PassphraseField
        label={words.set.field(MIN_PASSPHRASE_LENGTH)}
        value={typed}
        onType={setTyped}
        first={!hasPassphrase}
      />
      <PassphraseField label={words.set.again} value={again} onType={setAgain} />
      {again === '' || typed.startsWith(again) ? null : <p className="say">{words.set.differs}</p>}
      <label>
        <input
          type="checkbox"
          checked={keepKeyFile}
          onChange={(event) => setKeepKeyFile(event.target.checked)}
        />{' '}
        {words.set.keepKeyFile}
      </label>
      <div className="row">
        <button
          type="submit"
          className="btn primary"
          disabled={busy || typed !== again || typed.length < MIN_PASSPHRASE_LENGTH}
        >
          {busy ? words.set.busy : title}
        </button>
        {hasPassphrase ? (
          <button type="button" className="btn" disabled={busy} onClick={onRemove}>
            {words.remove}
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
