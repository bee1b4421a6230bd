import { visible } from '../../../shared/rules/text/plain-text.ts';

/** Backticks inside a word or a quoted value are data, such as an invalid name, and stay visible. */
const CODE = /(?<![^\s(])`([^`\n]+)`(?![^\s.,:;!?)])/;

/** The text of an error, finding or note. Shows `commands` as code, and makes control characters from hosts visible. */
export function Message({ text }: { readonly text: string }) {
  // `split` puts the captured text at the odd indexes.
  return visible(text)
    .split(CODE)
    .map((part, index) =>
      index % 2 === 0 ? (
        part
      ) : (
        // biome-ignore lint/suspicious/noArrayIndexKey: the parts have no state, and may repeat.
        <code key={index} className="inline-code">
          {part}
        </code>
      ),
    );
}
