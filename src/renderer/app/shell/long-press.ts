/** Must match the fill animation in ui.css. */
const HOLD_MS = 1000;

/**
 * In touch mode, a destructive button must be held for a second, because a glove can touch the screen by accident. The keyboard
 * still works immediately.
 * @returns a function that removes the listeners.
 */
export function requireLongPress(isTouch: () => boolean): () => void {
  let press: { readonly button: HTMLElement; readonly timer: ReturnType<typeof setTimeout> } | null = null;
  let allowed: HTMLElement | null = null;
  const destructiveButton = ({ target }: Event) =>
    isTouch() && target instanceof Element ? target.closest<HTMLElement>('.btn.danger:not(:disabled)') : null;
  const release = () => {
    if (press === null) return;
    clearTimeout(press.timer);
    delete press.button.dataset.pressing;
    press = null;
  };
  const onDown = (event: PointerEvent) => {
    const button = destructiveButton(event);
    release();
    if (button === null) return;
    button.dataset.pressing = 'yes';
    const timer = setTimeout(() => {
      release();
      allowed = button;
      button.click();
      allowed = null;
    }, HOLD_MS);
    press = { button, timer };
  };
  /** Sliding off the button cancels the press. Small movements within it do not. */
  const onMove = ({ clientX, clientY }: PointerEvent) => {
    if (press === null || isWithin(press.button.getBoundingClientRect(), clientX, clientY)) return;
    release();
  };
  const onClick = (event: MouseEvent) => {
    const button = destructiveButton(event);
    // `detail` is 0 for a click from the keyboard.
    if (button === null || button === allowed || event.detail === 0) return;
    event.preventDefault();
    event.stopPropagation();
  };
  const capture = { capture: true };
  addEventListener('pointerdown', onDown, capture);
  for (const end of ['pointerup', 'pointercancel'] as const) addEventListener(end, release, capture);
  addEventListener('pointermove', onMove, capture);
  addEventListener('click', onClick, capture);
  return () => {
    release();
    removeEventListener('pointerdown', onDown, capture);
    for (const end of ['pointerup', 'pointercancel'] as const) removeEventListener(end, release, capture);
    removeEventListener('pointermove', onMove, capture);
    removeEventListener('click', onClick, capture);
  };
}

function isWithin({ left, right, top, bottom }: DOMRect, x: number, y: number): boolean {
  return x >= left && x <= right && y >= top && y <= bottom;
}
