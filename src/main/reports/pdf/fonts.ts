import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { create } from 'fontkit';
import { formatCodePoint } from '../../../shared/rules/text/plain-text.ts';

/** Serif for sentences, sans-serif for labels, monospace for values and output from hosts. */
export type FontStyle = 'serif' | 'sans' | 'mono';

/** A piece of text in one font. */
export interface TextRun {
  readonly text: string;
  readonly font: string;
  readonly bold: boolean;
  /** Set for a long word, which would otherwise run off the page. */
  readonly wordBreak?: 'break-all';
}

export interface Fonts {
  /** By file name. */
  readonly files: ReadonlyMap<string, Buffer>;
  /**
   * Splits text into runs by font. A character that no font has is shown as its code point, because an empty box would
   * hide it.
   */
  runs(text: string, style: FontStyle, bold?: boolean): TextRun[];
}

/** In the format of pdfmake. A family without a bold file uses its regular one. */
export const families = {
  charis: { normal: 'charis-sil-latin-400-normal.woff', bold: 'charis-sil-latin-700-normal.woff' },
  cabin: { normal: 'cabin-latin-400-normal.woff', bold: 'cabin-latin-600-normal.woff' },
  cabinExt: { normal: 'cabin-latin-ext-400-normal.woff', bold: 'cabin-latin-ext-600-normal.woff' },
  mono: { normal: 'jetbrains-mono-latin-400-normal.woff', bold: 'jetbrains-mono-latin-700-normal.woff' },
  monoExt: {
    normal: 'jetbrains-mono-latin-ext-400-normal.woff',
    bold: 'jetbrains-mono-latin-ext-400-normal.woff',
  },
  greek: {
    normal: 'jetbrains-mono-greek-400-normal.woff',
    bold: 'jetbrains-mono-greek-400-normal.woff',
  },
  cyrillic: {
    normal: 'jetbrains-mono-cyrillic-400-normal.woff',
    bold: 'jetbrains-mono-cyrillic-400-normal.woff',
  },
} as const;
type Family = keyof typeof families;

/** Fallback order. */
const order: Readonly<Record<FontStyle, readonly Family[]>> = {
  serif: ['charis', 'cabinExt', 'greek', 'cyrillic'],
  sans: ['cabin', 'cabinExt', 'greek', 'cyrillic'],
  mono: ['mono', 'monoExt', 'greek', 'cyrillic'],
};

/** A word of at least this many characters may break anywhere. */
const LONG_WORD = 20;
/**
 * A line never breaks before these characters, even after a space (UAX 14, LB 13), so a list of them would run off the
 * page. The number of spaces is limited to avoid quadratic matching time.
 */
const NO_BREAK = String.raw`\S*(?: {1,20}[),.:;\]]\S*)+`;
const unbroken = new RegExp(String.raw`(\S{${LONG_WORD},}|${NO_BREAK})`);

/** The fonts ship as separate files, because a PDF is written without a browser. */
export async function loadFonts(directory: string): Promise<Fonts> {
  const names = [...new Set(Object.values(families).flatMap(({ normal, bold }) => [normal, bold]))];
  const files = new Map(
    await Promise.all(
      names.map(async (name): Promise<[string, Buffer]> => [name, await readFile(join(directory, name))]),
    ),
  );
  const letters = new Map(
    Object.entries(families).map(([family, { normal }]) => [family, codePointsOf(files.get(normal))]),
  );
  const has = (family: Family, codePoint: number) => letters.get(family)?.has(codePoint) === true;
  const pieces = (text: string, style: FontStyle, bold: boolean): TextRun[] => {
    const runs: { text: string; font: Family; bold: boolean }[] = [];
    const add = (glyphs: string, font: Family) => {
      const last = runs.at(-1);
      if (last?.font === font) last.text += glyphs;
      else runs.push({ text: glyphs, font, bold });
    };
    const [own] = order[style];
    for (const character of text) {
      const codePoint = character.codePointAt(0) ?? 0;
      const font = character === '\n' ? own : order[style].find((family) => has(family, codePoint));
      if (font !== undefined) add(character, font);
      else add(formatCodePoint(character), own ?? 'mono');
    }
    return runs;
  };
  return {
    files,
    runs: (text, style, bold = false) =>
      text.split(unbroken).flatMap((part, index) => {
        const runs = pieces(part, style, bold);
        // `split` puts the matches at odd indexes. The other parts can break at their spaces.
        const isLong = index % 2 === 1 && part.length >= LONG_WORD;
        return isLong ? runs.map((run) => ({ ...run, wordBreak: 'break-all' as const })) : runs;
      }),
  };
}

function codePointsOf(file: Buffer | undefined): ReadonlySet<number> {
  if (file === undefined) return new Set();
  const font = create(file);
  return new Set('characterSet' in font ? font.characterSet : []);
}
