import { type Document, isMap, isNode, isScalar, isSeq, type LineCounter, type Node } from 'yaml';
import type { SiteFileProblem } from '../../ports/site-file.ts';
import type { Path, SiteProblem } from '../site-problem.ts';

/** A parsed YAML file, with the information needed to find the position of a value. */
export interface YamlFile {
  readonly document: Document.Parsed;
  readonly lines: LineCounter;
  readonly fileName: string;
}

interface Step {
  readonly key: Node | null;
  readonly value: Node | null;
}

function child(node: Node | null, part: string | number): Step | null {
  if (isMap(node)) {
    const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(part));
    if (pair === undefined) return null;
    return { key: isNode(pair.key) ? pair.key : null, value: isNode(pair.value) ? pair.value : null };
  }
  if (!isSeq(node)) return null;
  const item = node.items[Number(part)];
  return isNode(item) ? { key: null, value: item } : null;
}

/** Returns the character offset of a path, or of its nearest ancestor if the path does not exist. */
function offsetOf(document: Document.Parsed, path: Path, atKey: boolean): number {
  let step: Step = { key: null, value: document.contents };
  for (const part of path) {
    const next = child(step.value, part);
    if (next === null) return start(step.key ?? step.value);
    step = next;
  }
  return start(atKey ? (step.key ?? step.value) : (present(step.value) ?? step.key));
}

/** An omitted value has an offset, but the offset of its key is more useful. */
function present(node: Node | null): Node | null {
  return isScalar(node) && node.value === null && node.source === '' ? null : node;
}

function start(node: Node | null): number {
  return node?.range?.[0] ?? 0;
}

/** Adds the line and column, which start at 1. */
export function locateProblem(file: YamlFile, problem: SiteProblem): SiteFileProblem {
  const { path, message, fix } = problem;
  return problemAt(file, offsetOf(file.document, path, problem.atKey ?? false), { message, fix });
}

export function problemAt(
  file: Pick<YamlFile, 'lines' | 'fileName'>,
  offset: number,
  text: { readonly message: string; readonly fix: string },
): SiteFileProblem {
  const { line, col } = file.lines.linePos(offset);
  return { file: file.fileName, line: Math.max(1, line), column: Math.max(1, col), ...text };
}
