import { oneLine, visible } from '../../shared/rules/text/plain-text.ts';
import type { Block, Cell, Page } from './page.ts';
import { cellText } from './page.ts';

/** CommonMark with GitHub's tables. All text is escaped. */
export function toMarkdown(page: Page): string {
  const parts = [
    `# ${inline(page.title)}`,
    inline(page.subtitle),
    ...page.blocks.map(block),
    '---',
    inline(page.footer),
  ];
  return `${parts.join('\n\n')}\n`;
}

/** One line, with all Markdown and HTML markup escaped. */
function inline(text: string): string {
  return oneLine(text)
    .replace(/[\\`*_[\]<>|~&$]/g, (character) => (character === '<' ? '&lt;' : `\\${character}`))
    .replace(/^([#+=-])/, '\\$1')
    .replace(/^(\d+)([.)])(?=\s|$)/, '$1\\$2')
    .replace(/:\/\//g, '\\://');
}

/** In a code span only backticks are markup, so the fence is longer than any run of them. */
function codeSpan(text: string): string {
  const value = oneLine(text);
  if (value === '') return '';
  const fence = '`'.repeat(longestRun(value) + 1);
  const space = value.startsWith('`') || value.endsWith('`') ? ' ' : '';
  return `${fence}${space}${value}${space}${fence}`;
}

function longestRun(text: string): number {
  return Math.max(0, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
}

function cell(value: Cell): string {
  return typeof value !== 'string' && 'machine' in value ? codeSpan(value.machine) : inline(cellText(value));
}

/** A `|` ends a table cell even inside a code span, so such a value is written as escaped text. */
function tableCell(value: Cell): string {
  return cellText(value).includes('|') ? inline(cellText(value)) : cell(value);
}

function row(cells: readonly string[]): string {
  return `| ${cells.join(' | ')} |`;
}

function block(content: Block): string {
  switch (content.kind) {
    case 'heading':
      return `${'#'.repeat(content.level)} ${inline(content.text)}`;
    case 'paragraph':
      return inline(content.text);
    case 'facts':
      return content.rows.map(([name, value]) => `- ${inline(name)}: ${cell(value)}`).join('\n');
    case 'table':
      return [
        row(content.columns.map(inline)),
        row(content.columns.map(() => '---')),
        ...content.rows.map((cells) => row(cells.map(tableCell))),
      ].join('\n');
    case 'list':
      return list(content.items, content.ordered);
    case 'note': {
      const lines = [`**${inline(content.title)}**`, inline(content.text), list(content.steps, true)];
      const text = lines.filter((line) => line !== '').join('\n\n');
      return text.replace(/^/gm, '> ').replace(/ +$/gm, '');
    }
    case 'evidence': {
      const text = visible(content.text).trimEnd();
      const fence = '`'.repeat(Math.max(3, longestRun(text) + 1));
      return `${inline(content.title)}:\n\n${fence}text\n${text}\n${fence}`;
    }
  }
}

function list(items: readonly string[], ordered: boolean): string {
  return items.map((item, index) => `${ordered ? `${index + 1}.` : '-'} ${inline(item)}`).join('\n');
}
