import { type KeyboardEvent, useEffect, useId, useRef, useState } from 'react';
import { text } from '../../../shared/words/text.ts';
import { Mark } from '../../ui/mark.tsx';
import { type Action, type ActionGroup, type ActionRegistry, actionGroups } from '../actions/action.ts';
import './palette.css';

export interface PaletteProps {
  readonly registry: ActionRegistry;
  readonly onClose: () => void;
}

/** The list updates while the palette is open, and the selection stays on the same action. */
export function Palette({ registry, onClose }: PaletteProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [query, setQuery] = useState('');
  const [selectedId, setSelectedId] = useState<string | null>(null);
  const id = useId();
  useEffect(() => {
    dialog.current?.showModal();
  }, []);
  const found = findActions(registry.all(), query);
  const lines = found.groups.flatMap((group) => group.actions);
  const at = Math.max(
    0,
    lines.findIndex((action) => action.id === selectedId),
  );
  const selected = lines[at];
  useEffect(() => {
    dialog.current?.querySelector('[aria-selected="true"]')?.scrollIntoView({ block: 'nearest' });
  });
  const runAction = (action: Action | undefined) => {
    if (action === undefined || action.disabledReason !== undefined) return;
    // Close first, so that a dialog opened by the action returns the focus to the page.
    dialog.current?.close();
    action.run();
  };
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.nativeEvent.isComposing) return;
    const step = stepOf(event.key);
    if (step !== undefined && lines.length > 0) {
      const next = (step(at, lines.length) + lines.length) % lines.length;
      setSelectedId(lines[next]?.id ?? null);
    } else if (event.key === 'Enter') runAction(selected);
    else return;
    event.preventDefault();
  };
  const labels = text.palette;
  return (
    <dialog ref={dialog} className="palette" aria-label={labels.title} onClose={onClose}>
      <div className="palette-field">
        <span aria-hidden="true">›</span>
        <input
          type="text"
          role="combobox"
          aria-label={labels.title}
          aria-expanded="true"
          aria-controls={`${id}-list`}
          aria-activedescendant={selected === undefined ? undefined : `${id}-${at}`}
          autoComplete="off"
          spellCheck={false}
          value={query}
          onKeyDown={onKeyDown}
          onChange={(event) => {
            setQuery(event.target.value);
            setSelectedId(null);
          }}
        />
        <span className="small muted" role="status">
          {labels.count(found.count, found.total)}
        </span>
      </div>
      <div className="palette-list" role="listbox" id={`${id}-list`} aria-label={labels.title}>
        {found.groups.map(({ group, actions: ofGroup }) => (
          // biome-ignore lint/a11y/useSemanticElements: HTML has no element for a group of listbox options.
          <div role="group" aria-labelledby={`${id}-${group}`} key={group}>
            <div className="caption" id={`${id}-${group}`}>
              {labels.groups[group]}
            </div>
            {ofGroup.map((action) => (
              <Line
                key={action.id}
                id={`${id}-${lines.indexOf(action)}`}
                action={action}
                selected={action === selected}
                onSelect={() => setSelectedId(action.id)}
                onRun={() => runAction(action)}
              />
            ))}
          </div>
        ))}
      </div>
      {lines.length > 0 ? null : <p className="prose palette-empty">{labels.none}</p>}
      <div className="palette-foot small">
        {labels.hints.map(([keys, meaning]) => (
          <span key={meaning}>
            {keys.map((key) => (
              <kbd key={key}>{key}</kbd>
            ))}{' '}
            {meaning}
          </span>
        ))}
        <span className="push" />
        <span>{labels.safetyNote}</span>
      </div>
    </dialog>
  );
}

interface LineProps {
  readonly id: string;
  readonly action: Action;
  readonly selected: boolean;
  readonly onSelect: () => void;
  readonly onRun: () => void;
}

function Line({ id, action, selected, onSelect, onRun }: LineProps) {
  const { name, title, detail: meaning, disabledReason, keys, mark } = action;
  return (
    // biome-ignore lint/a11y/useKeyWithClickEvents: the combobox above handles the keyboard.
    // biome-ignore lint/a11y/useFocusableInteractive: the combobox keeps the focus and uses aria-activedescendant.
    <div
      role="option"
      id={id}
      className="palette-line"
      aria-selected={selected}
      aria-disabled={disabledReason !== undefined}
      onPointerMove={onSelect}
      onClick={onRun}
    >
      <span className="palette-mark">{mark === undefined ? null : <Mark name={mark} label="" />}</span>
      <span className="palette-title">
        {name === undefined ? null : <b className="host">{name} </b>}
        {title}
      </span>
      <span className="small muted palette-detail">{disabledReason ?? meaning}</span>
      <span className="push" />
      {keys === undefined && !selected ? null : <kbd>{selected && keys === undefined ? 'Enter' : keys}</kbd>}
    </div>
  );
}

const steps: Readonly<Record<string, (at: number, count: number) => number>> = {
  ArrowDown: (at) => at + 1,
  ArrowUp: (at) => at - 1,
  PageDown: (at, count) => Math.min(at + 8, count - 1),
  PageUp: (at) => Math.max(at - 8, 0),
};

function stepOf(key: string): ((at: number, count: number) => number) | undefined {
  return steps[key];
}

/** The palette shows no more results than this. */
const MAX_RESULTS = 60;

/** A prefix in the query limits the results to these groups. */
const scopes: Readonly<Record<string, readonly ActionGroup[]>> = {
  '>': ['do', 'go'],
  '@': ['node'],
  '#': ['square'],
};

export interface FoundGroup {
  readonly group: ActionGroup;
  readonly actions: readonly Action[];
}

export interface Found {
  readonly groups: readonly FoundGroup[];
  /** The number of matches, including those not shown. */
  readonly count: number;
  readonly total: number;
}

interface Ranked {
  readonly action: Action;
  readonly rank: number;
}

/** Every word of the query must match. The best match comes first, and so does its group. */
export function findActions(actions: readonly Action[], query: string): Found {
  const typed = query.trimStart().toLowerCase();
  const scope = scopes[typed.charAt(0)];
  const words = (scope === undefined ? typed : typed.slice(1)).split(/\s+/).filter((word) => word !== '');
  const isEmptyQuery = words.length === 0 && scope === undefined;
  const matching = actions
    .filter(({ group }) => scope?.includes(group) ?? true)
    // There can be thousands of hosts, so list them only once the user types.
    .filter(({ group }) => !isEmptyQuery || (group !== 'node' && group !== 'square'))
    .flatMap((action): readonly Ranked[] => {
      const rank = rankOf(action, words);
      return rank === null ? [] : [{ action, rank }];
    })
    .toSorted((a, b) => a.rank - b.rank);
  const shown = matching.slice(0, MAX_RESULTS).map(({ action }) => action);
  const order = isEmptyQuery ? actionGroups : [...new Set(shown.map(({ group }) => group))];
  const groups = order
    .map((group) => ({ group, actions: shown.filter((action) => action.group === group) }))
    .filter(({ actions: found }) => found.length > 0);
  return { groups, count: matching.length, total: actions.length };
}

/** Lower is better. Null if one of the words does not match. */
function rankOf(action: Action, words: readonly string[]): number | null {
  const name = (action.name ?? '').toLowerCase();
  const line = `${name} ${action.title}`.toLowerCase();
  const rest = `${action.detail ?? ''} ${action.keywords ?? ''}`.toLowerCase();
  let sum = 0;
  for (const word of words) {
    const rank = rankOfWord({ name, line, rest }, word);
    if (rank === null) return null;
    sum += rank;
  }
  // Disabled actions come after enabled ones.
  return sum + (action.disabledReason === undefined ? 0 : 0.5);
}

interface Texts {
  readonly name: string;
  readonly line: string;
  readonly rest: string;
}

function rankOfWord({ name, line, rest }: Texts, word: string): number | null {
  if (name === word) return 0;
  if (startsAWord(line, word)) return 1;
  if (line.includes(word)) return 2;
  if (startsAWord(rest, word)) return 3;
  return rest.includes(word) ? 4 : null;
}

function startsAWord(text: string, word: string): boolean {
  for (let at = text.indexOf(word); at !== -1; at = text.indexOf(word, at + 1)) {
    if (at === 0 || !/[\p{L}\p{N}]/u.test(text.charAt(at - 1))) return true;
  }
  return false;
}
