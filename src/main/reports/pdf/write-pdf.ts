import { join } from 'node:path';
import pdfmake from 'pdfmake';
import type { CanvasElement, Content, Style, TableCell, TDocumentDefinitions } from 'pdfmake/interfaces.js';
import { oneLine, visible } from '../../../shared/rules/text/plain-text.ts';
import { reportText } from '../../../shared/words/report.ts';
import { shippedDirectory } from '../../platform/resource-paths.ts';
import type { Block, Cell, Page, Tone } from '../page.ts';
import { type FontStyle, type Fonts, families, loadFonts, type TextRun } from './fonts.ts';

/** A PDF with embedded fonts that loads, runs and links nothing. The same input always gives the same bytes. */
export async function toPdf(page: Page, madeAt: string): Promise<Uint8Array> {
  const fonts = await loadFonts(join(shippedDirectory('resources', 'THIRD-PARTY.txt'), 'report-faces'));
  for (const [name, content] of fonts.files) pdfmake.virtualfs.writeFileSync(name, content);
  pdfmake.setUrlAccessPolicy(() => false);
  pdfmake.setLocalAccessPolicy(() => false);
  pdfmake.setFonts(families);
  return pdfmake.createPdf(pdfDefinition(page, fonts, new Date(madeAt))).getBuffer();
}

/** A table or list with up to this many rows stays on one page with its heading. */
const MAX_UNBROKEN_ROWS = 12;

/** Per heading. Laying out thousands of notes would block the app. */
const MAX_NOTES = 50;

/**
 * Output from hosts must appear character by character, and fontkit cannot read the ligatures of JetBrains Mono, such as
 * `=>`. An empty list would leave ligatures on.
 */
const noLigatures = { calt: false, liga: false, clig: false } as unknown as NonNullable<
  Style['fontFeatures']
>;

/** No text of the page can become a link or an action. */
function pdfDefinition(page: Page, fonts: Fonts, madeAt: Date): TDocumentDefinitions {
  const inline = (text: string, style: FontStyle, bold = false) => fonts.runs(oneLine(text), style, bold);
  return {
    pageSize: 'A4',
    pageMargins: [40, 44, 40, 52],
    version: '1.7',
    language: 'en',
    displayTitle: true,
    info: { title: oneLine(page.title), creator: 'Muster', creationDate: madeAt, modDate: madeAt },
    defaultStyle: { font: 'cabin', fontSize: 9.5, lineHeight: 1.15, fontFeatures: noLigatures },
    footer: (current, pages) => ({
      margin: [40, 14, 40, 0],
      fontSize: 8,
      columns: [
        { width: '*', text: inline(page.footer, 'sans') },
        { width: 'auto', text: inline(`${current} / ${pages}`, 'sans') },
      ],
    }),
    content: [
      { text: inline(page.title, 'serif', true), fontSize: 18 },
      { text: inline(page.subtitle, 'serif'), fontSize: 11, margin: [0, 2, 0, 4] },
      { canvas: [{ type: 'line', x1: 0, y1: 2, x2: 515, y2: 2, lineWidth: 1.2 }] },
      ...withHeadings(page.blocks, fonts),
    ],
  };
}

/** Keeps each heading on the same page as a short block that follows it. */
function withHeadings(blocks: readonly Block[], fonts: Fonts): Content[] {
  const content: Content[] = [];
  let headings: Content[] = [];
  for (const block of blocks.flatMap(limitNotes())) {
    const rendered = pdfBlock(block, fonts);
    if (block.kind === 'heading') {
      headings.push(rendered);
      continue;
    }
    content.push({ stack: [...headings, rendered], unbreakable: headings.length > 0 && isShort(block) });
    headings = [];
  }
  return [...content, ...headings];
}

/** Keeps the first `MAX_NOTES` notes under each heading, with their evidence, and says how many are omitted. */
function limitNotes(): (block: Block, index: number, blocks: readonly Block[]) => readonly Block[] {
  let notes = 0;
  return (block, index, blocks) => {
    if (block.kind === 'heading') notes = 0;
    if (block.kind !== 'note' && block.kind !== 'evidence') return [block];
    const isOwn = block.kind === 'note' || blocks[index - 1]?.kind !== 'note';
    if (isOwn) notes += 1;
    if (notes <= MAX_NOTES) return [block];
    if (!isOwn || notes > MAX_NOTES + 1) return [];
    const rest = blocks.slice(index);
    const end = rest.findIndex(({ kind }) => kind === 'heading');
    const omitted = rest
      .slice(0, end === -1 ? undefined : end)
      .filter(({ kind }) => kind === block.kind).length;
    const text = reportText.pdf.moreNotes(omitted);
    return [{ kind: 'paragraph', text }];
  };
}

function isShort(block: Block): boolean {
  if (block.kind === 'table' || block.kind === 'facts') return block.rows.length <= MAX_UNBROKEN_ROWS;
  if (block.kind === 'list') return block.items.length <= MAX_UNBROKEN_ROWS;
  return block.kind !== 'evidence';
}

/** Dark enough for a poor printer. */
const colors: Readonly<Record<Tone, string>> = {
  good: '#00491d',
  unchanged: '#00346f',
  moving: '#00346f',
  waits: '#573600',
  bad: '#860008',
  quiet: '#222222',
};
const BACKGROUND = '#f1f1ed';
const BORDER = '#888888';

/** A monospace value of up to this many characters is not wrapped. */
const MAX_NO_WRAP_LENGTH = 20;

/** Per table. Laying out thousands of rows would block the app. */
const MAX_ROWS = 200;

/** One shape per tone in an 8-point box, so that status does not depend on color. */
const shapes: Readonly<Record<Tone, (color: string) => CanvasElement>> = {
  good: (color) => ({ type: 'ellipse', x: 4, y: 6, r1: 3, r2: 3, color }),
  unchanged: (lineColor) => ({ type: 'ellipse', x: 4, y: 6, r1: 2.6, r2: 2.6, lineColor, lineWidth: 0.9 }),
  moving: (color) => polygon([1, 3], [7, 6], [1, 9])(color),
  waits: (color) => polygon([4, 2.4], [7.6, 6], [4, 9.6], [0.4, 6])(color),
  bad: (color) => ({ type: 'rect', x: 1, y: 3, w: 6, h: 6, color }),
  quiet: (color) => ({ type: 'ellipse', x: 4, y: 6, r1: 1, r2: 1, color }),
};

function polygon(...points: readonly (readonly [number, number])[]): (color: string) => CanvasElement {
  return (color) => ({
    type: 'polyline',
    closePath: true,
    color,
    points: points.map(([x, y]) => ({ x, y })),
  });
}

type Line = (text: string, style: FontStyle, bold?: boolean) => TextRun[];

function pdfBlock(block: Block, fonts: Fonts): Content {
  const line: Line = (text, style, bold = false) => fonts.runs(oneLine(text), style, bold);
  switch (block.kind) {
    case 'heading':
      return block.level === 2
        ? { text: line(block.text, 'serif', true), fontSize: 13, margin: [0, 12, 0, 3] }
        : { text: line(block.text, 'sans', true), fontSize: 10.5, margin: [0, 12, 0, 3] };
    case 'paragraph':
      return { text: line(block.text, 'serif'), margin: [0, 2, 0, 4] };
    case 'facts': {
      const body = block.rows.map(([name, value]) => [{ text: line(name, 'sans') }, cell(value, line)]);
      return body.length === 0 ? '' : { table: { widths: [120, '*'], body }, layout: 'noBorders' };
    }
    case 'table':
      return table(block.columns, block.rows, line);
    case 'list':
      return list(block.items, block.ordered, line);
    case 'note':
      return note(block, line);
    case 'evidence':
      return evidence(block, fonts);
  }
}

function statusLabel(tone: Tone, text: TextRun[]): Content {
  const color = colors[tone];
  return {
    columnGap: 3,
    columns: [
      { width: 8, canvas: [shapes[tone](color)] },
      { width: 'auto', text, color },
    ],
  };
}

function cell(value: Cell, line: Line): TableCell {
  if (typeof value === 'string') return { text: line(value, 'sans') };
  if ('state' in value) return statusLabel(value.tone, line(value.state, 'sans', true));
  const text = line(value.machine, 'mono');
  return { text, fontSize: 8.5, noWrap: value.machine.length <= MAX_NO_WRAP_LENGTH };
}

function list(items: readonly string[], ordered: boolean, line: Line): Content {
  const lines = items.map((item): Content => ({ text: line(item, 'serif') }));
  return ordered ? { ol: lines, margin: [0, 2, 0, 4] } : { ul: lines, margin: [0, 2, 0, 4] };
}

function note({ tone, title, text, steps }: Extract<Block, { kind: 'note' }>, line: Line): Content {
  return framed(colors[tone], [
    statusLabel(tone, line(title, 'serif', true)),
    ...(text === '' ? [] : [{ text: line(text, 'serif') }]),
    ...(steps.length === 0 ? [] : [list(steps, true, line)]),
  ]);
}

function evidence({ title, text }: Extract<Block, { kind: 'evidence' }>, fonts: Fonts): Content {
  const lines = visible(text).trimEnd().replaceAll('\t', '    ');
  const output: Content = {
    text: fonts.runs(lines, 'mono'),
    fontSize: 8,
    preserveLeadingSpaces: true,
  };
  const head: Content = { text: fonts.runs(oneLine(title), 'sans'), margin: [0, 4, 0, 2] };
  return { stack: [head, framed(BORDER, [output])] };
}

function table(columns: readonly string[], all: readonly (readonly Cell[])[], line: Line): Content {
  const rows = limitRows(all);
  const omitted = all.length - rows.length;
  const head = columns.map((name) => ({ text: line(name, 'sans', true), fillColor: BACKGROUND }));
  const rendered: Content = {
    margin: [0, 2, 0, 4],
    table: {
      headerRows: 1,
      keepWithHeaderRows: 1,
      dontBreakRows: true,
      widths: columns.map((_name, index) => (index === columns.length - 1 ? '*' : 'auto')),
      body: [head, ...rows.map((cells) => cells.map((value) => cell(value, line)))],
    },
    layout: {
      hLineWidth: () => 0.5,
      vLineWidth: () => 0,
      hLineColor: () => BORDER,
      paddingTop: () => 2,
      paddingBottom: () => 2,
    },
  };
  if (omitted === 0) return rendered;
  const more = reportText.pdf.moreRows(omitted);
  return { stack: [rendered, { text: line(more, 'serif'), margin: [0, 2, 0, 4] }] };
}

const urgentTones: ReadonlySet<Tone> = new Set(['bad', 'waits', 'moving']);

/** At most `MAX_ROWS` rows in their original order. Failed, waiting and running rows are chosen first. */
function limitRows(rows: readonly (readonly Cell[])[]): readonly (readonly Cell[])[] {
  if (rows.length <= MAX_ROWS) return rows;
  const isUrgent = (cells: readonly Cell[]) =>
    cells.some((value) => typeof value !== 'string' && 'tone' in value && urgentTones.has(value.tone));
  const first = [...rows.filter(isUrgent), ...rows.filter((cells) => !isUrgent(cells))].slice(0, MAX_ROWS);
  const selected = new Set(first);
  return rows.filter((cells) => selected.has(cells));
}

/** A gray box with a thick left border. */
function framed(color: string, stack: Content[]): Content {
  return {
    margin: [0, 4, 0, 6],
    table: { widths: ['*'], body: [[{ stack, fillColor: BACKGROUND }]] },
    layout: {
      hLineWidth: () => 0,
      vLineWidth: (index: number) => (index === 0 ? 3 : 0),
      vLineColor: () => color,
      paddingLeft: () => 9,
      paddingTop: () => 5,
      paddingBottom: () => 5,
    },
  };
}
