import { isDialogOpen } from '../ui/keyboard.ts';

/** How long to wait for the element to appear. */
const TIMEOUT_MS = 2000;

/** Focuses the element that matches `selector` as soon as it exists. */
export function focusWhenShown(selector: string): void {
  if (focusOn(selector)) return;
  const observer = new MutationObserver(() => {
    if (focusOn(selector)) observer.disconnect();
  });
  observer.observe(document.body, { childList: true, subtree: true });
  setTimeout(() => observer.disconnect(), TIMEOUT_MS);
}

function focusOn(selector: string): boolean {
  const element = document.querySelector<HTMLElement>(selector);
  if (element === null || isDialogOpen()) return false;
  element.focus();
  element.scrollIntoView({ block: 'nearest' });
  return true;
}
