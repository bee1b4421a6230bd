/** Selects a color and a shape. The text always gives the status too. */
export type Tone = 'good' | 'unchanged' | 'moving' | 'waits' | 'bad' | 'quiet';

/** Plain text, a value in monospace, or a status. */
export type Cell = string | { readonly machine: string } | { readonly state: string; readonly tone: Tone };

export type Block =
  | { readonly kind: 'heading'; readonly level: 2 | 3; readonly text: string }
  | { readonly kind: 'paragraph'; readonly text: string }
  /** Name and value pairs. */
  | { readonly kind: 'facts'; readonly rows: readonly (readonly [string, Cell])[] }
  | {
      readonly kind: 'table';
      readonly columns: readonly string[];
      readonly rows: readonly (readonly Cell[])[];
    }
  | { readonly kind: 'list'; readonly ordered: boolean; readonly items: readonly string[] }
  /** A highlighted box. */
  | {
      readonly kind: 'note';
      readonly tone: Tone;
      readonly title: string;
      readonly text: string;
      readonly steps: readonly string[];
    }
  /** Preformatted output from a host. */
  | { readonly kind: 'evidence'; readonly title: string; readonly text: string };

/** A report, independent of its format. No text in it is escaped: each format must escape all of it. */
export interface Page {
  readonly title: string;
  /** One line below the title. */
  readonly subtitle: string;
  readonly blocks: readonly Block[];
  readonly footer: string;
}

/** Applies `change` to every text of a page. */
export function mapTexts(page: Page, change: (text: string) => string): Page {
  const { title, subtitle, footer } = page;
  return {
    title: change(title),
    subtitle: change(subtitle),
    blocks: page.blocks.map((block) => mapBlockTexts(block, change)),
    footer: change(footer),
  };
}

function mapBlockTexts(block: Block, change: (text: string) => string): Block {
  const cell = (value: Cell): Cell => {
    if (typeof value === 'string') return change(value);
    return 'machine' in value ? { machine: change(value.machine) } : { ...value, state: change(value.state) };
  };
  switch (block.kind) {
    case 'heading':
    case 'paragraph':
      return { ...block, text: change(block.text) };
    case 'facts':
      return { ...block, rows: block.rows.map(([name, value]) => [change(name), cell(value)] as const) };
    case 'table':
      return { ...block, columns: block.columns.map(change), rows: block.rows.map((row) => row.map(cell)) };
    case 'list':
      return { ...block, items: block.items.map(change) };
    case 'note':
      return {
        ...block,
        title: change(block.title),
        text: change(block.text),
        steps: block.steps.map(change),
      };
    case 'evidence':
      return { ...block, title: change(block.title), text: change(block.text) };
  }
}

export function cellText(cell: Cell): string {
  if (typeof cell === 'string') return cell;
  return 'machine' in cell ? cell.machine : cell.state;
}

export function heading(text: string, level: 2 | 3 = 2): Block {
  return { kind: 'heading', level, text };
}
