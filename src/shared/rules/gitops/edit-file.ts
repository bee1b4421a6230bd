import { type Document, isMap, isScalar, isSeq, parseAllDocuments, visit, type YAMLSeq } from 'yaml';
import { MusterError } from '../../model/error.ts';
import { type EditRule, gitError, NODE_PLACEHOLDER } from '../../model/gitops.ts';
import { maskLogLine } from '../text/mask-log.ts';
import { HIDDEN } from '../text/mask-settings.ts';
import { visible } from '../text/plain-text.ts';

// The YAML parser only finds positions and checks results. Printing a document again would change its layout.

type AddRule = Extract<EditRule, { action: 'add' }>;
type UncommentRule = Extract<EditRule, { action: 'uncomment' }>;

const CONTEXT_LINES = 2;
const CORRECT = 'Correct the file in Git, or "onboarding.gitops.edit" in the site file.';

const editText = {
  notYaml: ({ file }: EditRule) => ({ message: `${file} is not valid YAML.`, fix: CORRECT }),
  encrypted: ({ file }: EditRule) => ({
    message: `${file} is encrypted with SOPS, and an edit would invalidate it.`,
    fix: 'Name a file that is not encrypted under "onboarding.gitops.edit" in the site file.',
  }),
  noLine: ({ file, line }: UncommentRule) => ({
    message: `${file} has no line "# ${line}" to uncomment.`,
    fix: CORRECT,
  }),
  severalLines: ({ file, line }: UncommentRule, count: number) => ({
    message: `${file} has the line "# ${line}" ${count} times, but the edit rule must match once.`,
    fix: CORRECT,
  }),
  ambiguous: ({ file, line }: UncommentRule) => ({
    message: `${file} has both "${line}" and "# ${line}", so the edit rule is ambiguous.`,
    fix: CORRECT,
  }),
  noSingleList: ({ file, list }: AddRule, count: number) => ({
    message: `${file} has ${count === 0 ? 'no list' : 'more than one list'} "${list}".`,
    fix: CORRECT,
  }),
  wouldBreak: ({ file }: EditRule) => ({ message: `The edit would make ${file} invalid.`, fix: CORRECT }),
  revertConflict: (rule: EditRule) => ({
    message: `Cannot revert the edit of ${rule.file}: it conflicts with a later commit.`,
    fix: `Remove or comment out "${rule.action === 'add' ? rule.entry : rule.line}" in Git, and push.`,
  }),
};

export function ruleFor(rule: EditRule, node: string): EditRule {
  const fill = (text: string) => text.replaceAll(NODE_PLACEHOLDER, node);
  const file = fill(rule.file);
  return rule.action === 'add'
    ? { ...rule, file, entry: fill(rule.entry) }
    : { ...rule, file, line: fill(rule.line) };
}

/** @throws MusterError `git` if the file is not valid YAML, or lacks the rule's list. */
export function isEnabled(text: string, rule: EditRule): boolean {
  // If a commented line is left, the active one can belong to another list.
  return hasActiveMatch(text, rule) && (rule.action === 'add' || commentedMatches(text, rule).length === 0);
}

function hasActiveMatch(text: string, rule: EditRule): boolean {
  if (rule.action === 'add') return indexIn(requireList(text, rule), rule) >= 0;
  return linesOf(text).some((line) => isRuleLine(line, rule));
}

/**
 * Applies the rule. Every other byte stays, including line endings.
 * @throws MusterError `git` if the rule does not fit the file.
 */
export function enable(text: string, rule: EditRule): string {
  if (isEnabled(text, rule)) return text;
  if (requireDocuments(text, rule).some((document) => document.has('sops')))
    throw gitError(editText.encrypted(rule));
  return rule.action === 'add' ? addEntry(text, rule) : uncomment(text, rule);
}

/**
 * Reverts the edit from `before` to `after` in `current`, which may have later edits by others. Those stay.
 * @throws MusterError `git` if a later edit conflicts.
 */
export function revert(
  current: string,
  { before, after }: { readonly before: string; readonly after: string },
  rule: EditRule,
): string {
  // After an amend or a squash, `after` has edits by others too.
  const own = enableIfPossible(before, rule);
  if (current === after && after === own) return before;
  const { removed, added } = hunkOf(before, own);
  const reverted = rule.action === 'add' ? removeEntry(current, rule) : comment(current, removed, added);
  if (reverted !== null && documentsOf(reverted) !== null && !hasActiveMatch(reverted, rule)) return reverted;
  throw gitError(editText.revertConflict(rule));
}

function enableIfPossible(text: string, rule: EditRule): string {
  try {
    return enable(text, rule);
  } catch (error) {
    if (error instanceof MusterError) return text;
    throw error;
  }
}

/** How often a file names a node outside of comments, in any notation. */
export function countMentions(text: string, node: string): number {
  const name = new RegExp(`(?<![a-z0-9])${node.replace(/\W/g, '\\$&')}(?![a-z0-9])`, 'g');
  return text.replace(/(^|\s)#.*/g, '').match(name)?.length ?? 0;
}

/** A unified diff of one edit, with secrets masked. */
export function diffOf(file: string, before: string, after: string): string {
  const { start, removed, added } = hunkOf(before, after);
  const lines = linesOf(before);
  const above = lines.slice(Math.max(0, start - CONTEXT_LINES), start);
  const below = lines.slice(start + removed.length, start + removed.length + CONTEXT_LINES);
  const range = ({ length }: readonly string[]) =>
    `${start - above.length + 1},${above.length + length + below.length}`;
  const marked = (mark: string, part: readonly string[]) =>
    part.map((line) => `${mark}${visible(maskLogLine(line.trimEnd()))}`);
  return [
    ...[`--- a/${file}`, `+++ b/${file}`, `@@ -${range(removed)} +${range(added)} @@`],
    ...[
      ...marked(' ', above.map(hideValue)),
      ...marked('-', removed.map(hideComment)),
      ...marked('+', added.map(hideComment)),
      ...marked(' ', below.map(hideValue)),
    ],
  ].join('\n');
}

/** A list entry that names a manifest or a relative path, also if it is commented out. A bare word could be a password. */
const pathEntry = /^\s*(?:#+\s*)?- +(["']?)(?:[\w./-]+\.(?:ya?ml|json)|\.\.?\/[\w./-]+)\1(?:\s+#|$)/;

/** Any value, list entry or comment can be a secret. Only keys and paths stay readable. */
function hideValue(text: string): string {
  const line = text.trimEnd();
  if (pathEntry.test(line)) return hideComment(line);
  const [shown = ''] = /^\s*(?:---$|#+\s*|(?:-(?: +|$))*(?:[\w./-]+:(?: +|$))?)/.exec(line) ?? [];
  return shown === line ? line : `${shown}${HIDDEN}`;
}

/** Hides the comment at the end of a line. */
function hideComment(line: string): string {
  return line.replace(/([^\s#]\s+#).*/s, `$1 ${HIDDEN}`);
}

/** The paths in the repository that an edit adds to a kustomization. If one is missing, the whole kustomization stops building. */
export function addedPaths(file: string, before: string, after: string): readonly string[] {
  if (!/(^|\/)kustomization\.ya?ml$/.test(file)) return [];
  const entriesOf = (text: string) =>
    (documentsOf(text) ?? [])
      .flatMap((document) => [document.get('resources'), document.get('components')])
      .flatMap((list) => (isSeq(list) ? list.items : []))
      .flatMap((item) => (isScalar(item) ? [String(item.value)] : []));
  const old = new Set(entriesOf(before));
  return entriesOf(after)
    .filter((entry) => !old.has(entry) && !/[:?]/.test(entry))
    .map((entry) => {
      const path = file.split('/').slice(0, -1);
      for (const part of entry.split('/')) {
        if (part === '..') path.pop();
        else if (part !== '' && part !== '.') path.push(part);
      }
      return path.join('/');
    });
}

function commentedMatches(text: string, rule: UncommentRule): readonly number[] {
  return linesOf(text).flatMap((line, index) =>
    /^\s*#/.test(line) && isRuleLine(line.replace(/^\s*#+/, ''), rule) ? [index] : [],
  );
}

function isCode(line: string): boolean {
  return /^\s*[^\s#]/.test(line);
}

function uncomment(text: string, rule: UncommentRule): string {
  if (hasActiveMatch(text, rule)) throw gitError(editText.ambiguous(rule));
  const lines = linesOf(text);
  const matches = commentedMatches(text, rule);
  const [index] = matches;
  if (index === undefined) throw gitError(editText.noLine(rule));
  if (matches.length > 1) throw gitError(editText.severalLines(rule, matches.length));
  const line = lines[index] ?? '';
  const content = line.replace(/^\s*#+\s*/, '');
  const [above, below] = [lines.slice(0, index), lines.slice(index + 1)];
  // A "#" may stand before or after the indentation, with or without a space. Only the parser can tell which one was meant.
  const candidates = [
    ...[line.replace(/#+ ?/, ''), line.replace(/#+/, ''), line.replace(/#+/, ' ')],
    ...[above.findLast(isCode), below.find(isCode)].map(
      (other = '') => `${/^ */.exec(other)?.[0]}${content}`,
    ),
  ];
  const start = above.join('').length;
  for (const candidate of candidates) {
    const edited = [...above, candidate, ...below].join('');
    if (hasValueAt(edited, start, start + candidate.length)) return edited;
  }
  throw gitError(editText.wouldBreak(rule));
}

/** A line that is indented too far is valid YAML too, but it continues the value above it. */
function hasValueAt(text: string, start: number, end: number): boolean {
  let isFound = false;
  for (const document of documentsOf(text) ?? []) {
    visit(document, {
      Scalar: (_, { range }) => {
        if (range && range[0] >= start && range[1] <= end) isFound = true;
      },
    });
  }
  return isFound;
}

function comment(current: string, removed: readonly string[], added: readonly string[]): string | null {
  const [commented = '', enabled = ''] = [removed[0], added[0]].map((line) => line?.replace(/\r?\n$/, ''));
  const lines = linesOf(current);
  const index = lines.findIndex((line) => line.replace(/\r?\n$/, '') === enabled);
  if (added.length === 0 || index < 0) return null;
  // Lines that belong to this one would become part of the entry above it.
  if (depthOf(lines.slice(index + 1).find(isCode) ?? '') > depthOf(enabled)) return null;
  return lines.with(index, `${commented}${lines[index]?.slice(enabled.length)}`).join('');
}

/** A list can have the same indentation as its key. */
function depthOf(line: string): number {
  return line.search(/\S/) + (/^\s*-(\s|$)/.test(line) ? 0.5 : 0);
}

/** The line may end with a comment of its own. */
function isRuleLine(line: string, rule: UncommentRule): boolean {
  const text = line.trim();
  return text.startsWith(rule.line) && /^(\s+#|$)/.test(text.slice(rule.line.length));
}

interface List {
  /** Null for a key without a value, as when all entries are commented out. */
  readonly sequence: YAMLSeq | null;
  readonly keyOffset: number;
}

function requireList(text: string, rule: AddRule): List {
  const keys = rule.list.split('.');
  const lists = requireDocuments(text, rule).flatMap((document): List[] => {
    const parent = document.getIn(keys.slice(0, -1));
    const pair = isMap(parent)
      ? parent.items.find(({ key }) => isScalar(key) && key.value === keys.at(-1))
      : undefined;
    if (pair === undefined) return [];
    const [keyOffset] = rangeOf(pair.key);
    if (isSeq(pair.value)) return [{ sequence: pair.value, keyOffset }];
    return isScalar(pair.value) && pair.value.source === '' ? [{ sequence: null, keyOffset }] : [];
  });
  const [list] = lists;
  if (list === undefined || lists.length > 1) throw gitError(editText.noSingleList(rule, lists.length));
  return list;
}

/** Kustomize treats `./a`, `a` and `a/` as the same entry, and refuses a list that has it twice. */
function indexIn({ sequence }: List, { entry }: AddRule): number {
  const plain = (value: unknown) => String(value).replace(/^\.\/|\/$/g, '');
  return sequence?.items.findIndex((item) => isScalar(item) && plain(item.value) === plain(entry)) ?? -1;
}

function addEntry(text: string, rule: AddRule): string {
  const list = requireList(text, rule);
  const entry = /^[\w./][\w./@+-]*$/.test(rule.entry) ? rule.entry : JSON.stringify(rule.entry);
  const edited = list.sequence?.flow ? addInline(text, list.sequence, entry) : addLine(text, list, entry);
  if (documentsOf(edited) === null || !isEnabled(edited, rule)) throw gitError(editText.wouldBreak(rule));
  return edited;
}

function addInline(text: string, sequence: YAMLSeq, entry: string): string {
  const last = sequence.items.at(-1);
  const at = last === undefined ? rangeOf(sequence)[0] + 1 : rangeOf(last)[1];
  return `${text.slice(0, at)}${last === undefined ? '' : ', '}${entry}${text.slice(at)}`;
}

function addLine(text: string, { sequence, keyOffset }: List, entry: string): string {
  const columnOf = (offset: number) => offset - lineStart(text, offset);
  const indent = sequence === null ? columnOf(keyOffset) + 2 : columnOf(rangeOf(sequence)[0]);
  const at = lineEnd(text, sequence === null ? keyOffset : rangeOf(sequence.items.at(-1))[1] - 1);
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const line = `${' '.repeat(indent)}- ${entry}`;
  return text[at - 1] === '\n'
    ? `${text.slice(0, at)}${line}${newline}${text.slice(at)}`
    : `${text}${newline}${line}`;
}

function removeEntry(text: string, rule: AddRule): string | null {
  const list = requireList(text, rule);
  const index = indexIn(list, rule);
  if (list.sequence === null || index < 0) return null;
  const { items, flow } = list.sequence;
  const [start, end] = rangeOf(items[index]);
  if (flow) {
    const rest = text.slice(end);
    const withoutComma = rest.replace(/^\s*, */, '');
    const head = text.slice(0, start);
    return withoutComma === rest ? `${head.replace(/, *$/, '')}${rest}` : `${head}${withoutComma}`;
  }
  const [from, to] = [lineStart(text, start), lineEnd(text, end - 1)];
  const head = text.slice(0, from);
  return `${text[to - 1] === '\n' ? head : head.replace(/\r?\n$/, '')}${text.slice(to)}`;
}

function lineStart(text: string, offset: number): number {
  const start = text.slice(0, offset).lastIndexOf('\n') + 1;
  return start === 0 && text.startsWith('\ufeff') ? 1 : start;
}

/** The offset after the line break. */
function lineEnd(text: string, offset: number): number {
  const at = text.indexOf('\n', offset);
  return at < 0 ? text.length : at + 1;
}

function rangeOf(node: unknown): readonly [number, number] {
  const range = isScalar(node) || isMap(node) || isSeq(node) ? node.range : null;
  return [range?.[0] ?? 0, range?.[1] ?? 0];
}

function hunkOf(before: string, after: string) {
  const [old, now] = [linesOf(before), linesOf(after)];
  const shared = Math.min(old.length, now.length);
  let [start, end] = [0, 0];
  while (start < shared && old[start] === now[start]) start += 1;
  while (start + end < shared && old.at(-1 - end) === now.at(-1 - end)) end += 1;
  return { start, removed: old.slice(start, old.length - end), added: now.slice(start, now.length - end) };
}

/** Each line keeps its line break. */
function linesOf(text: string): readonly string[] {
  return text.split(/(?<=\n)/);
}

function documentsOf(text: string): readonly Document[] | null {
  const documents = parseAllDocuments(text, { logLevel: 'silent' });
  return documents.some(({ errors }) => errors.length > 0) ? null : documents;
}

function requireDocuments(text: string, rule: EditRule): readonly Document[] {
  const documents = documentsOf(text);
  if (documents === null) throw gitError(editText.notYaml(rule));
  return documents;
}
