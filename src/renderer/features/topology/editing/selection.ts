import type { NodeId } from '../../../../shared/model/ids.ts';
import { beginDrag, setDragTarget, type TopologyStore } from '../../../stores/view/topology-store.ts';
import type { Card } from '../canvas/canvas.ts';

/** Excludes ghosts, which cannot be selected or moved. */
export function hostIdsOf(cards: readonly Card[]): readonly NodeId[] {
  return cards.filter(({ kind }) => kind !== 'ghost').map(({ host }) => host.node.id);
}

export function isFullySelected(cards: readonly Card[], ids: ReadonlySet<NodeId>): boolean {
  const own = hostIdsOf(cards);
  return own.length > 0 && own.every((id) => ids.has(id));
}

export function isExactlySelected(cards: readonly Card[], ids: ReadonlySet<NodeId>): boolean {
  return isFullySelected(cards, ids) && hostIdsOf(cards).length === ids.size;
}

export function selectAll(store: TopologyStore, cards: readonly Card[]): void {
  const ids = hostIdsOf(cards);
  store.setState({ selected: new Set(ids), at: ids[0] ?? null });
}

export function pickUpAll(store: TopologyStore, cards: readonly Card[], by: 'mouse' | 'keys'): void {
  selectAll(store, cards);
  const { at } = store.getState();
  if (at === null) return;
  beginDrag(store, at, by);
  if (by === 'keys') setDragTarget(store, 'agent');
}

/** Shows the hosts of one group as cards. Null returns to all groups. */
export function openSquare(store: TopologyStore, square: string | null): void {
  store.setState({ square });
}

/** Closes the open group and scrolls each zone to the top. */
export function fitToView(store: TopologyStore, root: ParentNode): void {
  openSquare(store, null);
  for (const list of root.querySelectorAll('.squares, .host-cards')) list.scrollTop = 0;
}
