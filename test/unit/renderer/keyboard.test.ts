import { afterEach, describe, expect, it, vi } from 'vitest';
import { isChord, isTyping } from '../../../src/renderer/ui/keyboard.ts';

/** A fake element that only implements closest(). */
class FakeElement {
  readonly #within: string;

  constructor(within: string) {
    this.#within = within;
  }

  closest(selector: string): FakeElement | null {
    return selector.split(', ').includes(this.#within) ? this : null;
  }
}

function page(openDialog: boolean): void {
  vi.stubGlobal('Element', FakeElement);
  vi.stubGlobal('document', { querySelector: () => (openDialog ? new FakeElement('dialog') : null) });
}

const key = (part: object) =>
  ({ target: null, ctrlKey: false, metaKey: false, altKey: false, ...part }) as KeyboardEvent;

afterEach(() => vi.unstubAllGlobals());

describe('a key', () => {
  it.each([
    ['input', true],
    ['textarea', true],
    ['select', true],
    ['button', false],
  ])('pressed in a %s counts as typing: %s', (within, typed) => {
    page(false);
    expect(isTyping(key({ target: new FakeElement(within) }))).toBe(typed);
  });

  it('counts as typing while a dialog is open', () => {
    page(true);
    expect(isTyping(key({ target: new FakeElement('button') }))).toBe(true);
    page(false);
    expect(isTyping(key({}))).toBe(false);
  });

  it('is a chord with Ctrl, Alt or Command, but not with Shift', () => {
    const chords = [{ ctrlKey: true }, { altKey: true }, { metaKey: true }, { shiftKey: true }];
    expect(chords.map((part) => isChord(key(part)))).toEqual([true, true, true, false]);
  });
});
