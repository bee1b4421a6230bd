/** Shortcuts that work while a terminal has the focus. All other keys go to the shell. */
export type TerminalAction =
  | 'split-right'
  | 'split-down'
  | 'record'
  | 'exclude'
  | 'broadcast'
  | 'search'
  | 'copy'
  | 'larger'
  | 'smaller'
  | 'usual'
  | 'next-tab'
  | 'last-tab';

type Key = Pick<KeyboardEvent, 'key' | 'ctrlKey' | 'shiftKey' | 'altKey' | 'metaKey'>;

const withShift: Readonly<Record<string, TerminalAction>> = {
  D: 'split-right',
  E: 'split-down',
  R: 'record',
  X: 'exclude',
  B: 'broadcast',
  F: 'search',
  C: 'copy',
};

const withCtrl: Readonly<Record<string, TerminalAction>> = {
  '+': 'larger',
  '=': 'larger',
  '-': 'smaller',
  '0': 'usual',
  PageDown: 'next-tab',
  PageUp: 'last-tab',
};

/**
 * Returns `leave` for a global shortcut (command palette, regions), and null for a key that goes to the shell. Ctrl D, E and R
 * without Shift belong to the shell: exit, end of line and history search.
 */
export function actionOf({ key, ctrlKey, shiftKey, altKey, metaKey }: Key): TerminalAction | 'leave' | null {
  if (key === 'F6' || (altKey && /^[1-5]$/.test(key))) return 'leave';
  if (!(ctrlKey || metaKey) || altKey) return null;
  if (key.toLowerCase() === 'k' && !shiftKey) return 'leave';
  return (shiftKey ? withShift[key.toUpperCase()] : undefined) ?? withCtrl[key] ?? null;
}

const DOUBLE_ESCAPE_MS = 700;

/** Returns a function that is true for the second of two consecutive Esc presses. */
export function createDoubleEscape(nowMs: () => number): (key: string) => boolean {
  let last: number | null = null;
  return (key) => {
    const isSecond = key === 'Escape' && last !== null && nowMs() - last <= DOUBLE_ESCAPE_MS;
    last = key === 'Escape' && !isSecond ? nowMs() : null;
    return isSecond;
  };
}
