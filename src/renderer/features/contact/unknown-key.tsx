import { type FormEvent, useState } from 'react';
import type { KeyLook } from '../../../shared/contract/contact.ts';
import { coveredLength, keyType } from '../../../shared/rules/fingerprint.ts';
import { text } from '../../../shared/words/text.ts';
import { printGroups } from './fingerprint.ts';
import { Print } from './print.tsx';
import { isReadWhole, ReadAtHost } from './read-at-host.tsx';

export interface UnknownKeyProps {
  readonly look: KeyLook;
  /** Whether the app has been asked to pin it and has not answered: a second asking would find nothing to pin. */
  readonly asked: boolean;
  readonly onConfirm: (typed: string) => void;
}

/** A key nobody has seen, without the characters that have to be read at the host. */
export function UnknownKey({ look, asked, onConfirm }: UnknownKeyProps) {
  const [typed, setTyped] = useState('');
  const words = text.contact;
  const ready = isReadWhole(look, typed) && !asked;
  const send = (event: FormEvent) => {
    event.preventDefault();
    if (ready) onConfirm(typed);
  };
  return (
    <form className="unknown-key" onSubmit={send}>
      <p className="say">
        {words.shows(keyType(look.algorithm))} <b>{words.compare}</b>
      </p>
      <div className="row">
        <span className="cap">{words.itShows}</span>
        <span className="push" />
        <span className="small quiet">{words.covered(coveredLength(look.covered))}</span>
      </div>
      <Print label={words.itShows} groups={printGroups(look.covered)} />
      <div className="key-question">
        <ReadAtHost look={look} typed={typed} onType={setTyped} first />
        <button type="submit" className="btn primary" disabled={!ready}>
          {words.pin}
        </button>
      </div>
    </form>
  );
}
