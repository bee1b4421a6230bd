import { type KeyboardEvent, memo, type ReactNode, useLayoutEffect, useMemo, useRef } from 'react';
import { useStore } from 'zustand';
import { text } from '../../../../shared/words/text.ts';
import type { TopologyStore } from '../../../stores/view/topology-store.ts';
import { Mark } from '../../../ui/mark.tsx';
import type { Canvas } from '../canvas/canvas.ts';
import { Cards, ZoneBox } from '../canvas/zone.tsx';
import { isFullySelected, openSquare, pickUpAll, selectAll } from '../editing/selection.ts';
import { Dots } from './dots.tsx';
import type { Grouping } from './groups.ts';
import { byBatch, type Group, shortKey } from './groups.ts';

export interface AgentZoneProps {
  readonly canvas: Canvas;
  readonly store: TopologyStore;
  readonly only: string | null;
  readonly touch: boolean;
  readonly grouping: Grouping;
  readonly theme: string;
  readonly head: ReactNode;
}

/** Shows the agents as squares, as the cards of one open group, or as cards if there are few. */
export function AgentZone({ canvas, store, only, touch, grouping, theme, head }: AgentZoneProps) {
  const { groups, collapsed, open } = grouping;
  const cards = { canvas, store, zone: 'agent' } as const;
  useGroupFocus(open?.name ?? null);
  const body =
    collapsed || groups.length > 0 ? (
      <>
        {collapsed ? (
          <AgentSquares groups={groups} store={store} theme={theme} hidden={open !== null} />
        ) : null}
        {open === null ? null : <Cards {...cards} cards={open.cards} />}
        {collapsed ? null : (
          <Cards {...cards} cards={groups.flatMap((group) => group.cards)} groups={groups} />
        )}
      </>
    ) : undefined;
  return (
    <ZoneBox
      canvas={canvas}
      store={store}
      only={only}
      touch={touch}
      zone="agent"
      body={body}
      head={
        <>
          {head}
          <GroupTools store={store} grouping={grouping} />
        </>
      }
    />
  );
}

/** Moves the focus to the first host when a group opens, and back to its square when it closes. Focus elsewhere is left alone. */
function useGroupFocus(open: string | null): void {
  const previous = useRef(open);
  useLayoutEffect(() => {
    const before = previous.current;
    previous.current = open;
    const { activeElement: at, body } = document;
    // A hidden square keeps the focus; a removed element loses it to the body.
    if (before === open || !(at === null || at === body || at.matches('[data-square]'))) return;
    const next = open === null ? `[data-square="${CSS.escape(before ?? '')}"]` : '[data-host] [data-card]';
    document.querySelector<HTMLElement>(`[data-zone="agent"] ${next}`)?.focus();
  }, [open]);
}

function GroupTools({ store, grouping }: { store: TopologyStore; grouping: Grouping }) {
  const { labelKeys, by, collapsed, open } = grouping;
  const words = text.topology.groups;
  if (!collapsed && labelKeys.length === 0) return null;
  return (
    <div className="zone-tools">
      {open === null ? null : (
        <button type="button" className="btn slim" onClick={() => openSquare(store, null)}>
          {words.back} <kbd>Esc</kbd>
        </button>
      )}
      <label>
        {words.groupedBy}{' '}
        <select
          value={by ?? ''}
          onChange={({ target }) =>
            store.setState({ grouping: target.value === '' ? null : target.value, square: null })
          }
        >
          {collapsed ? null : <option value="">{words.nothing}</option>}
          {labelKeys.map((key) => (
            <option key={key} value={key}>
              {words.label(shortKey(key))}
            </option>
          ))}
          {collapsed ? <option value={byBatch}>{words.batches}</option> : null}
        </select>
      </label>
    </div>
  );
}

/** Width of a square's dot area, in CSS pixels. */
const DOTS_WIDTH = 98;

export interface AgentSquaresProps {
  readonly groups: readonly Group[];
  readonly store: TopologyStore;
  readonly theme: string;
  /** True while a group is open. The squares stay mounted so that going back is instant. */
  readonly hidden: boolean;
}

/** The overview of many agents: one square per group, one dot per host, and counts of the hosts with problems. */
function AgentSquares({ groups, store, theme, hidden }: AgentSquaresProps) {
  const selected = useStore(store, (state) => state.selected);
  const dragged = useStore(store, (state) => state.drag?.ids ?? null);
  const list = useRef<HTMLUListElement>(null);
  const onKeyDown = (event: KeyboardEvent) => {
    if (store.getState().drag !== null) return;
    const squares = [...(list.current?.querySelectorAll<HTMLElement>('[data-square]') ?? [])];
    const at = squares.findIndex((square) => square.matches(':focus'));
    const group = groups[at];
    if (group === undefined) return;
    const across = columnCount(squares);
    const steps: Readonly<Record<string, number>> = {
      ArrowLeft: -1,
      ArrowRight: 1,
      ArrowUp: -across,
      ArrowDown: across,
    };
    const step = steps[event.key];
    if (step !== undefined) squares[at + step]?.focus();
    else if (event.key === 'Enter') openSquare(store, group.name);
    else if (event.key === ' ') pickUpAll(store, group.cards, 'keys');
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  return (
    <ul className="squares" ref={list} hidden={hidden} onKeyDown={onKeyDown}>
      {groups.map((group, index) => (
        <Square
          key={group.name}
          group={group}
          store={store}
          theme={theme}
          isTabStop={index === 0}
          selected={isFullySelected(group.cards, selected)}
          dragged={dragged !== null && isFullySelected(group.cards, dragged)}
        />
      ))}
    </ul>
  );
}

function columnCount(squares: readonly HTMLElement[]): number {
  const top = squares[0]?.offsetTop;
  const below = squares.findIndex((square) => square.offsetTop !== top);
  return below === -1 ? squares.length : below;
}

interface SquareProps {
  readonly group: Group;
  readonly store: TopologyStore;
  readonly theme: string;
  readonly isTabStop: boolean;
  readonly selected: boolean;
  readonly dragged: boolean;
}

const Square = memo(function Square({ group, store, theme, isTabStop, selected, dragged }: SquareProps) {
  const { name, cards, exceptions } = group;
  const words = text.topology.groups;
  const rest = useMemo(() => statusOf(group), [group]);
  const draft = cards.some(({ kind }) => kind !== 'saved');
  const classes = ['square', selected ? 'selected' : '', dragged ? 'dragged' : '', draft ? 'is-draft' : ''];
  const exceptionText = exceptions.map(([mark, count]) => `${count} ${text.marks[mark]}`).join(', ');
  return (
    <li>
      <button
        type="button"
        className={classes.join(' ')}
        data-square={name}
        data-card
        tabIndex={isTabStop ? 0 : -1}
        aria-pressed={selected}
        aria-label={words.square(name, cards.length, exceptionText === '' ? rest : exceptionText)}
        onClick={() => selectAll(store, cards)}
        onDoubleClick={() => openSquare(store, name)}
      >
        <span className="square-head" title={`${name}: ${words.size(cards.length)}`}>
          <b>{name}</b> <span className="small muted">({cards.length})</span>
        </span>
        <Dots cards={cards} theme={theme} width={DOTS_WIDTH} />
        <span className="square-foot">
          {exceptions.slice(0, 3).map(([mark, count]) => (
            <span key={mark}>
              <Mark name={mark} label="" /> {count}
            </span>
          ))}
          {exceptions.length === 0 ? <span className="small muted">{rest}</span> : null}
        </span>
      </button>
    </li>
  );
});

/** The status of a group without exceptions. */
function statusOf({ cards }: Group): string {
  const active = cards.filter(({ mark }) => mark === 'active').length;
  const words = text.topology.groups;
  return active === cards.length ? words.allActive : words.active(active, cards.length);
}
