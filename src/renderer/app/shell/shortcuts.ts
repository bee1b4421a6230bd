import { isChord, isDialogOpen, isTyping } from '../../ui/keyboard.ts';

/** Handlers by key. A single key must never change a host without confirmation. */
export type Shortcuts = Readonly<Record<string, () => void>>;

/**
 * Binds single keys for the whole window. Ignores keys pressed in a field, in a dialog or with a modifier.
 * @returns a function that unbinds them.
 */
export function bindShortcuts(shortcuts: Shortcuts): () => void {
  const onKey = (event: KeyboardEvent) => {
    if (isChord(event) || isTyping(event)) return;
    shortcuts[event.key.length === 1 ? event.key.toUpperCase() : event.key]?.();
  };
  addEventListener('keydown', onKey);
  return () => removeEventListener('keydown', onKey);
}

/**
 * Binds chords such as `ctrl+k` and `alt+2`. They also work in terminals and fields, but not in dialogs. On a Mac, Command counts
 * as Ctrl.
 * @returns a function that unbinds them.
 */
export function bindChords(chords: Shortcuts): () => void {
  const onKey = (event: KeyboardEvent) => {
    if (isDialogOpen()) return;
    // Option+digit on a Mac types characters such as # and @.
    if (event.altKey && isTyping(event) && navigator.userAgent.includes('Mac')) return;
    const handler = chords[chordOf(event)];
    if (handler === undefined) return;
    event.preventDefault();
    event.stopPropagation();
    handler();
  };
  addEventListener('keydown', onKey, { capture: true });
  return () => removeEventListener('keydown', onKey, { capture: true });
}

/** Digits are matched by physical key, because Alt plus a digit types another character on some layouts. */
function chordOf({ ctrlKey, metaKey, altKey, key, code }: KeyboardEvent): string {
  const digit = /^Digit(\d)$/.exec(code)?.[1];
  const modifiers = [...(ctrlKey || metaKey ? ['ctrl'] : []), ...(altKey ? ['alt'] : [])];
  return [...modifiers, digit ?? key.toLowerCase()].join('+');
}

/**
 * Binds F6 to move between regions. Call it once per window.
 * @returns a function that unbinds it.
 */
export function bindRegions(): () => void {
  const onKey = (event: KeyboardEvent) => {
    if (event.key !== 'F6') return;
    event.preventDefault();
    focusNextRegion(event.shiftKey ? -1 : 1);
  };
  addEventListener('keydown', onKey);
  return () => removeEventListener('keydown', onKey);
}

/** Skips regions that have nothing to focus. */
function focusNextRegion(step: 1 | -1): void {
  const regions = [...document.querySelectorAll('[data-region]')]
    .map((region) => ({
      region,
      first: region.querySelector<HTMLElement>('a[href], button:not(:disabled), [tabindex="0"]'),
    }))
    .filter(({ first }) => first !== null);
  // Regions can be nested, so use the innermost.
  const here = document.activeElement?.closest('[data-region]');
  const at = regions.findIndex(({ region }) => region === here);
  const from = at === -1 && step === -1 ? 0 : at;
  regions[(from + step + regions.length) % regions.length]?.first?.focus();
}
