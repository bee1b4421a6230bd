/** Bidirectional controls and zero-width characters. */
const invisible = /[\u200b-\u200f\u061c\u202a-\u202e\u2060-\u2069\ufeff]/gu;

/** Control characters except tab and line feed. */
const control = /[^\P{Cc}\t\n]/gu;

/** Formats a character as `[U+202E]`. */
export function formatCodePoint(character: string): string {
  return `[U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')}]`;
}

/** Makes invisible and control characters in untrusted text visible. Line breaks are kept. */
export function visible(text: string): string {
  return text.replace(/\r\n/g, '\n').replace(invisible, formatCodePoint).replace(control, formatCodePoint);
}

/** Like {@link visible}, but on one line. */
export function oneLine(text: string): string {
  return visible(text).replace(/\s+/g, ' ').trim();
}
