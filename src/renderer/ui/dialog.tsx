import { type ReactNode, useEffect, useRef } from 'react';

export interface DialogProps {
  readonly label: string;
  readonly head: ReactNode;
  readonly foot: ReactNode;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/**
 * A modal dialog. It focuses the element marked `data-first` (the safe button), traps the focus, and restores it on close. Esc
 * closes it.
 */
export function Dialog({ label, head, foot, onClose, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const element = dialog.current;
    const before = document.activeElement;
    element?.showModal();
    element?.querySelector<HTMLElement>('[data-first]')?.focus();
    // The browser restores the focus when a dialog closes, but not when it is removed from the page.
    return () => {
      if (before instanceof HTMLElement && before.isConnected) before.focus();
    };
  }, []);
  return (
    <dialog ref={dialog} aria-label={label} onClose={onClose}>
      <div className="dialog-head">{head}</div>
      <div className="dialog-body">{children}</div>
      <div className="dialog-foot">{foot}</div>
    </dialog>
  );
}

export interface DialogFooterProps {
  /** The effect of the action, the reason it is disabled, or its progress. */
  readonly message: string;
  /** The label of the button that closes the dialog. */
  readonly cancelLabel: string;
  readonly onCancel: () => void;
  readonly submitLabel: string;
  readonly disabled: boolean;
  readonly onSubmit: () => void;
  /** An extra action at the start of the footer. */
  readonly children?: ReactNode;
}

export function DialogFooter({
  message,
  cancelLabel,
  onCancel,
  submitLabel,
  disabled,
  onSubmit,
  children,
}: DialogFooterProps) {
  return (
    <>
      {children}
      <span className="prose">{message}</span>
      <span className="push" />
      <button type="button" className="btn" onClick={onCancel}>
        {cancelLabel}
      </button>
      <button type="button" className="btn primary" disabled={disabled} onClick={onSubmit}>
        {submitLabel}
      </button>
    </>
  );
}

export interface Answer {
  readonly label: string;
  /** Use `bad` for destructive actions. */
  readonly tone: 'plain' | 'primary' | 'danger';
  readonly onAnswer: () => void;
  /** Set while the action is in progress. */
  readonly disabled?: boolean;
}

export interface ConfirmDialogProps {
  readonly title: string;
  /** The label of the button that changes nothing. It has the focus, and Esc does the same. */
  readonly cancelLabel: string;
  readonly answers: readonly Answer[];
  readonly onClose: () => void;
  readonly children: ReactNode;
}

const classes = { plain: 'btn', primary: 'btn primary', danger: 'btn danger' } as const;

/** The safe button comes first. */
export function ConfirmDialog({ title, cancelLabel, answers, onClose, children }: ConfirmDialogProps) {
  return (
    <Dialog
      label={title}
      onClose={onClose}
      head={<h1>{title}</h1>}
      foot={
        <>
          <span className="push" />
          <button type="button" className="btn" data-first onClick={onClose}>
            {cancelLabel}
          </button>
          {answers.map(({ label, tone, onAnswer, disabled }) => (
            <button
              key={label}
              type="button"
              className={classes[tone]}
              disabled={disabled}
              onClick={onAnswer}
            >
              {label}
            </button>
          ))}
        </>
      }
    >
      {children}
    </Dialog>
  );
}
