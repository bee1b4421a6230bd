import { type NodeId, nodeIdSchema } from '../../../../shared/model/ids.ts';
import {
  beginDrag,
  cancelDrag,
  selectHost,
  setDragTarget,
  type TopologyStore,
  zoneOf,
  zones,
} from '../../../stores/view/topology-store.ts';
import { isChord } from '../../../ui/keyboard.ts';
import type { Canvas } from '../canvas/canvas.ts';
import { dropHosts, makeInitial, showJoinAddress } from './draft-edits.ts';

type Arrow = 'ArrowUp' | 'ArrowDown' | 'ArrowLeft' | 'ArrowRight';
const arrows: readonly Arrow[] = ['ArrowUp', 'ArrowDown', 'ArrowLeft', 'ArrowRight'];

/** The keyboard equivalent of every mouse action on a host. @returns whether the key was handled. */
export function onHostKey(store: TopologyStore, canvas: Canvas, event: KeyboardEvent): boolean {
  const card = event.target instanceof Element ? event.target.closest('[data-card]') : null;
  const id = nodeIdSchema.safeParse(card?.closest('[data-host]')?.getAttribute('data-host'));
  if (!(card instanceof HTMLElement) || isChord(event)) return false;
  if (store.getState().drag?.by === 'keys') return onDragKey(store, canvas, event.key);
  return id.success && onCardKey(store, canvas, { card, id: id.data, key: event.key, shift: event.shiftKey });
}

function onDragKey(store: TopologyStore, canvas: Canvas, key: string): boolean {
  const arrow = arrows.find((name) => name === key);
  if (arrow !== undefined) {
    const over = store.getState().drag?.over ?? null;
    const at = over === null ? -1 : zones.indexOf(over);
    const step = arrow === 'ArrowUp' || arrow === 'ArrowLeft' ? -1 : 1;
    setDragTarget(store, zones[(at + step + zones.length) % zones.length] ?? null);
  } else if (key === 'Enter') dropHosts(store, canvas);
  else if (key === 'Escape' || key === ' ') cancelDrag(store);
  else return false;
  return true;
}

interface CardKey {
  readonly card: HTMLElement;
  readonly id: NodeId;
  readonly key: string;
  readonly shift: boolean;
}

function onCardKey(store: TopologyStore, canvas: Canvas, { card, id, key, shift }: CardKey): boolean {
  const arrow = arrows.find((name) => name === key);
  if (arrow !== undefined) focusNeighbor(store, card, { arrow, shift });
  else if (key === ' ') {
    beginDrag(store, id, 'keys');
    const role = canvas.hosts.find(({ node }) => node.id === id)?.desired.role ?? null;
    setDragTarget(store, zoneOf(role));
  } else if (key === 'i' || key === 'I') makeInitial(store, canvas, id);
  else if (key === 'j' || key === 'J') showJoinAddress(store, canvas, id);
  else return false;
  return true;
}

/** Moves to the next host in the same zone. With Shift, extends the selection. */
function focusNeighbor(
  store: TopologyStore,
  card: HTMLElement,
  { arrow, shift }: { arrow: Arrow; shift: boolean },
): void {
  const next = neighbor(card, arrow);
  const id = nodeIdSchema.safeParse(next?.closest('[data-host]')?.getAttribute('data-host'));
  if (next === null || !id.success) return;
  next.focus();
  if (shift) {
    store.setState(({ selected }) => ({ selected: new Set([...selected, id.data]), at: id.data }));
    return;
  }
  selectHost(store, id.data, false);
}

function neighbor(card: HTMLElement, arrow: Arrow): HTMLElement | null {
  const zone = card.closest('[data-zone]');
  const cards = [...(zone?.querySelectorAll<HTMLElement>('[data-card]') ?? [])];
  const at = cards.indexOf(card);
  if (arrow === 'ArrowLeft') return cards[at - 1] ?? null;
  if (arrow === 'ArrowRight') return cards[at + 1] ?? null;
  const from = card.getBoundingClientRect();
  const ahead = (top: number) => (arrow === 'ArrowDown' ? top > from.top + 4 : top < from.top - 4);
  const distance = (other: HTMLElement) => {
    const { left, top } = other.getBoundingClientRect();
    return Math.abs(top - from.top) * 10 + Math.abs(left - from.left);
  };
  return (
    cards
      .filter((other) => ahead(other.getBoundingClientRect().top))
      .toSorted((a, b) => distance(a) - distance(b))[0] ?? null
  );
}
