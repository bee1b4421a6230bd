import { useEffect, useRef } from 'react';
import type { KeyLook } from '../../../shared/contract/contact.ts';
import { coveredLength, fingerprintCommand, readCharacters } from '../../../shared/rules/fingerprint.ts';
import { text } from '../../../shared/words/text.ts';

export interface ReadAtHostProps {
  readonly look: KeyLook;
  readonly typed: string;
  readonly onType: (typed: string) => void;
  /** Whether it takes the focus when it appears. */
  readonly first?: boolean;
}

/** Whether all covered characters are typed. Whether they are the right ones is decided where the key is pinned. */
export function isReadWhole({ covered }: KeyLook, typed: string): boolean {
  return readCharacters(typed).length >= coveredLength(covered);
}

/** How a host is asked for its key at the host itself, and the field for what was read there. */
export function ReadAtHost({ look, typed, onType, first = false }: ReadAtHostProps) {
  const words = text.contact;
  const length = coveredLength(look.covered);
  const field = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (first) field.current?.focus();
  }, [first]);
  return (
    <>
      <div>
        <div className="cap">{words.ask}</div>
        <p className="say">{words.askSay}</p>
        <code className="mono">{fingerprintCommand(look.algorithm)}</code>
      </div>
      <label>
        <span className="cap">{words.type(length)}</span>
        <input
          ref={field}
          className="mono key-letters"
          value={typed}
          maxLength={300}
          spellCheck={false}
          autoComplete="off"
          onChange={(event) => onType(event.target.value)}
        />
        <span className="small quiet">{words.typed(readCharacters(typed).length, length)}</span>
      </label>
    </>
  );
}
