import { useEffect } from 'react';

/** Checks the DOM, not the focus: after a click outside its fields, the focus can be on the page behind the dialog. */
export function isDialogOpen(): boolean {
  return document.querySelector('dialog[open]') !== null;
}

/** Whether the key goes to a field or a dialog. Page shortcuts must ignore it then. */
export function isTyping({ target }: KeyboardEvent): boolean {
  const inField = target instanceof Element && target.closest('input, textarea, select') !== null;
  return inField || isDialogOpen();
}

/** Whether a modifier other than Shift is pressed. */
export function isChord({ ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  return ctrlKey || metaKey || altKey;
}

/** Calls `open` when `/` is pressed outside a field. */
export function useSearchKey(open: () => void): void {
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== '/' || isChord(event) || isTyping(event)) return;
      event.preventDefault();
      open();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  });
}
