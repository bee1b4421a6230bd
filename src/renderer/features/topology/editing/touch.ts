import { type NodeId, nodeIdSchema } from '../../../../shared/model/ids.ts';
import {
  cancelDrag,
  setDragTarget,
  type TopologyStore,
  type Zone,
  zoneOf,
  zones,
} from '../../../stores/view/topology-store.ts';
import type { Canvas } from '../canvas/canvas.ts';
import type { Group } from '../groups/groups.ts';
import { hostIdsOf } from './selection.ts';

export interface Tap {
  readonly zone: Zone;
  /** The tapped host or group; empty for the background of a zone. */
  readonly ids: readonly NodeId[];
}

/**
 * In touch mode a moving finger scrolls, so hosts are moved by taps. The first tap picks up hosts. A tap on another zone previews
 * the drop and shows a button for it. Taps in the same zone add or remove hosts.
 */
export function onTap(store: TopologyStore, canvas: Canvas, { zone, ids }: Tap): void {
  const { drag } = store.getState();
  const dragged = drag?.by === 'touch' ? drag.ids : new Set<NodeId>();
  const home = canvas.hosts.find(({ node }) => dragged.has(node.id))?.desired.role;
  if (home !== undefined && zoneOf(home) !== zone) {
    setDragTarget(store, zone);
    return;
  }
  const rest = [...dragged].filter((id) => !ids.includes(id));
  const isAllDragged = rest.length + ids.length === dragged.size;
  const next = new Set(isAllDragged ? rest : [...dragged, ...ids]);
  const [first] = ids;
  if (first === undefined || next.size === 0) cancelDrag(store);
  else {
    const over = drag?.by === 'touch' ? drag.over : null;
    store.setState({ selected: next, at: first, drag: { ids: next, by: 'touch', over }, refused: null });
  }
}

/** Listens for taps in touch mode, except on buttons and fields. @returns a function that removes the listener. */
export function watchTaps(
  root: HTMLElement,
  {
    isTouch,
    groups,
    tap,
  }: {
    readonly isTouch: () => boolean;
    readonly groups: () => readonly Group[];
    readonly tap: (tap: Tap) => void;
  },
): () => void {
  const onClick = (event: MouseEvent) => {
    const target = event.target instanceof Element ? event.target : null;
    const name = target?.closest('[data-zone]')?.getAttribute('data-zone');
    const zone = zones.find((one) => one === name);
    // `detail` is 0 for a click made with the keyboard.
    if (target === null || zone === undefined || !isTouch() || event.detail === 0) return;
    if (target.closest('button:not([data-card]), a, input, select, label, dialog') !== null) return;
    // Otherwise the card would handle the click as a selection.
    event.stopPropagation();
    tap({ zone, ids: idsAt(target, groups()) });
  };
  root.addEventListener('click', onClick, true);
  return () => root.removeEventListener('click', onClick, true);
}

function idsAt(target: Element, groups: readonly Group[]): readonly NodeId[] {
  const square = target.closest('[data-square]')?.getAttribute('data-square');
  if (typeof square === 'string') return hostIdsOf(groups.find(({ name }) => name === square)?.cards ?? []);
  const id = nodeIdSchema.safeParse(target.closest('[data-host]')?.getAttribute('data-host'));
  return id.success ? [id.data] : [];
}
