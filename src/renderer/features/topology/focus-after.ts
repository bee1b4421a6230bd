/** Moves the focus on the next frame if the focused element was removed or disabled. Focus elsewhere is left alone. */
export function focusAfter(find: () => HTMLElement | null | undefined): void {
  requestAnimationFrame(() => {
    const { activeElement: at, body } = document;
    if (at === null || at === body || at.matches(':disabled')) find()?.focus();
  });
}
