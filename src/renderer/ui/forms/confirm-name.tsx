import type { ComponentProps, Ref } from 'react';
import { Mark } from '../mark.tsx';
import './confirm-name.css';

export interface ConfirmNameProps extends Omit<ComponentProps<'input'>, 'onChange' | 'value' | 'ref'> {
  /** Asks for the name and explains the consequence. */
  readonly label: string;
  readonly typed: string;
  readonly onTyped: (typed: string) => void;
  /** The action cannot be rolled back. */
  readonly isDestructive?: boolean;
  readonly field?: Ref<HTMLInputElement>;
}

/** A field in which the user types a name to confirm an action. */
export function ConfirmName({
  label,
  typed,
  onTyped,
  isDestructive = false,
  field,
  ...input
}: ConfirmNameProps) {
  return (
    <label className={isDestructive ? 'confirm-name destructive' : 'confirm-name'}>
      {isDestructive ? (
        <span className="row">
          <Mark name="blocks" label="" /> <b>{label}</b>
        </span>
      ) : (
        <span className="prose">{label}</span>
      )}
      <input
        {...input}
        ref={field}
        type="text"
        className={isDestructive ? 'mono' : 'inline-field mono'}
        autoComplete="off"
        spellCheck={false}
        value={typed}
        onChange={({ target }) => onTyped(target.value)}
      />
    </label>
  );
}

/** Ignores surrounding whitespace. */
export function isNameTyped(typed: string, name: string): boolean {
  return typed.trim() === name;
}
