import { type FormEvent, useState } from 'react';
import type { RequiredSecret } from '../../../shared/contract/sites.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { Mark } from '../../ui/mark.tsx';
import { ErrorNote } from '../../ui/notes/note.tsx';

export interface SecretsDialogProps {
  readonly siteName: string;
  readonly secrets: readonly RequiredSecret[];
  readonly error: WireError | null;
  /** The field is cleared whether or not this succeeds. */
  readonly onSubmit: (secret: RequiredSecret, value: string) => void;
  readonly onLoginKey: () => void;
  readonly onClose: () => void;
}

/** Each value is sent once and not kept in the window. */
export function SecretsDialog({
  siteName,
  secrets,
  error,
  onSubmit,
  onLoginKey,
  onClose,
}: SecretsDialogProps) {
  const title = text.secrets.title(visible(siteName));
  const open = secrets.filter(({ isGiven, isOptional }) => !isGiven && !isOptional).length;
  return (
    <Dialog
      label={title}
      onClose={onClose}
      head={<h1>{title}</h1>}
      foot={
        <>
          <span className="prose">
            {open === 0 ? text.secrets.noneMissing : text.secrets.missingCount(open)}
          </span>
          <span className="push" />
          {secrets.some(({ kind }) => kind === 'credential-password') ? (
            <button type="button" className="btn" onClick={onLoginKey}>
              {text.loginKey.button}
            </button>
          ) : null}
          <button type="button" className={open === 0 ? 'btn primary' : 'btn'} onClick={onClose}>
            {open === 0 ? text.secrets.done : text.secrets.later}
          </button>
        </>
      }
    >
      <p className="prose">{text.secrets.intro}</p>
      <ErrorNote error={error} />
      {secrets.map((secret) => (
        <SecretField key={`${secret.kind} ${secret.id}`} secret={secret} onSubmit={onSubmit} />
      ))}
    </Dialog>
  );
}

export function SecretField({
  secret,
  onSubmit,
}: { secret: RequiredSecret } & Pick<SecretsDialogProps, 'onSubmit'>) {
  const [typed, setTyped] = useState('');
  const { kind, of, isStored, isGiven, isOptional } = secret;
  const labels = text.secrets;
  const absent = isOptional
    ? ({ mark: 'skipped', label: labels.optional } as const)
    : ({ mark: 'warns', label: labels.missing } as const);
  const label = labels.kinds[kind](visible(of));
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (typed === '') return;
    onSubmit(secret, typed);
    setTyped('');
  };
  const field = {
    'aria-label': label,
    value: typed,
    autoComplete: 'off',
    spellCheck: false,
    ...(isGiven ? {} : { 'data-first': true }),
  };
  return (
    <form className="secret" onSubmit={submit} data-secret={kind}>
      <div className="row">
        <Mark name={isGiven ? 'done' : absent.mark} label="" />
        <b>{label}</b>
        <span className="small muted">
          {isGiven ? labels.entered : absent.label}, {isStored ? labels.stored : labels.notStored}
        </span>
      </div>
      <div className="row">
        {kind === 'credential-key' || kind === 'setting-secret' ? (
          <textarea
            {...field}
            className="mono masked"
            rows={3}
            placeholder={kind === 'credential-key' ? labels.keyHint : ''}
            onChange={(event) => setTyped(event.target.value)}
          />
        ) : (
          <input {...field} type="password" onChange={(event) => setTyped(event.target.value)} />
        )}
        <button type="submit" className="btn" disabled={typed === ''}>
          {isStored ? labels.save : labels.use}
        </button>
      </div>
    </form>
  );
}
