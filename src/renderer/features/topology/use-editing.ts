import { type RefObject, useEffect, useLayoutEffect, useRef } from 'react';
import { type NodeId, nodeIdSchema } from '../../../shared/model/ids.ts';
import {
  holdOver,
  holdPennant,
  pickUp,
  putBack,
  type TopologyStore,
  type Zone,
  zones,
} from '../../stores/view/topology-store.ts';
import { isChord, isDialogOpen, isTyping } from '../../ui/typing.ts';
import { letGo, letPennantGo } from './editing.ts';
import type { Group } from './groups.ts';
import { onHostKey } from './keys.ts';
import { watchBand } from './rubber-band.ts';
import type { Sheet } from './sheet.ts';
import { openSquare, pickUpAll, showWholeSheet } from './square-moves.ts';
import { onTap, watchTaps } from './tapping.ts';
import type { Grouping } from './use-groups.ts';

export interface Editing {
  readonly sheet: Sheet;
  readonly grouping: Grouping;
  readonly store: TopologyStore;
  /** Whether fingers are meant. */
  readonly touch: boolean;
  /** Where the pointer was last, CSS pixels in the window. */
  readonly place: { current: { x: number; y: number } };
}

/** Joins mouse and keys to the draft. Listeners are bound once; what they act on is the sheet of the moment. */
export function useEditing(
  root: RefObject<HTMLElement | null>,
  { sheet, grouping, store, touch, place }: Editing,
): void {
  const drawn = useRef(sheet);
  const divided = useRef(grouping);
  const fingers = useRef(touch);
  useLayoutEffect(() => {
    drawn.current = sheet;
    divided.current = grouping;
    fingers.current = touch;
  }, [sheet, grouping, touch]);
  useEffect(() => {
    const element = root.current;
    if (element === null) return;
    const stops = [
      bindDrags(element, { drawn, divided, store, place }),
      bindWheel(element, { drawn, divided, store }),
      bindKeys(element, { drawn, store }),
      bindDistance(element, { divided, store }),
      bindBand(element, store),
      watchTaps(element, {
        isTouch: () => fingers.current,
        groups: () => divided.current.groups,
        tap: (tap) => onTap(store, drawn.current, tap),
      }),
    ];
    return () => {
      for (const stop of stops) stop();
      putBack(store);
    };
  }, [root, store, place]);
}

interface Bound {
  readonly drawn: { readonly current: Sheet };
  readonly divided: { readonly current: Grouping };
  readonly store: TopologyStore;
}

function bindDrags(element: HTMLElement, { drawn, divided, store, place }: Bound & Pick<Editing, 'place'>) {
  return watchDrags(element, {
    pickUp: (cargo) => {
      if (cargo.is === 'pennant') holdPennant(store, null);
      else if (cargo.is === 'square')
        pickUpAll(store, groupNamed(divided.current, cargo.name)?.cards ?? [], 'mouse');
      else pickUp(store, cargo.id, 'mouse');
    },
    move: (x, y) => {
      place.current = { x, y };
      element.querySelector<HTMLElement>('.in-hand')?.style.setProperty('translate', `${x}px ${y}px`);
    },
    holdOver: ({ zone, host }) => {
      if (store.getState().pennant === null) holdOver(store, zone);
      else holdPennant(store, host);
    },
    letGo: () => {
      if (store.getState().pennant === null) letGo(store, drawn.current);
      else letPennantGo(store, drawn.current);
    },
    putBack: () => putBack(store),
  });
}

/** A band holds what it touches now: what it has let go of is chosen only if it was before. */
function bindBand(element: HTMLElement, store: TopologyStore): () => void {
  let before = store.getState().chosen;
  return watchBand(element, {
    begin: () => {
      before = store.getState().chosen;
    },
    choose: (ids, add) => store.setState({ chosen: add ? new Set([...before, ...ids]) : ids }),
    clear: () => store.setState(({ hand, chosen }) => ({ chosen: hand === null ? new Set() : chosen })),
  });
}

function bindKeys(element: HTMLElement, { drawn, store }: Omit<Bound, 'divided'>): () => void {
  const focusOn = () => requestAnimationFrame(() => focusHost(element, store.getState().at));
  const onKey = (event: KeyboardEvent) => {
    // A dialog of the sheet lies within it: its keys are its own.
    if (isDialogOpen()) return;
    if (!onHostKey(store, drawn.current, event)) return;
    event.preventDefault();
    event.stopPropagation();
    if (event.key === 'Enter' || event.key === 'Escape') focusOn();
  };
  // A button is clicked by the space bar when it comes up again; here it has picked the host up.
  const onKeyUp = (event: KeyboardEvent) => {
    if (event.key === ' ' && event.target instanceof Element && event.target.matches('[data-card]'))
      event.preventDefault();
  };
  element.addEventListener('keydown', onKey);
  element.addEventListener('keyup', onKeyUp);
  return () => {
    element.removeEventListener('keydown', onKey);
    element.removeEventListener('keyup', onKeyUp);
  };
}

/** The way back, wherever the focus is: Esc from one square to all, `0` to the whole sheet as on any map. */
function bindDistance(element: HTMLElement, { divided, store }: Omit<Bound, 'drawn'>): () => void {
  const onKey = (event: KeyboardEvent) => {
    if (isChord(event) || isTyping(event)) return;
    const { key } = event;
    // What Esc means at the window is something else.
    if (key === 'Escape' && goBack(store, divided.current)) event.stopPropagation();
    else if (key === '0') showWholeSheet(store, element);
  };
  document.addEventListener('keydown', onKey);
  return () => document.removeEventListener('keydown', onKey);
}

/** One step: out of the hand, or out of a square. @returns whether there was one. */
function goBack(store: TopologyStore, { open }: Grouping): boolean {
  const { hand } = store.getState();
  if (hand?.by === 'touch') putBack(store);
  else if (hand === null && open !== null) openSquare(store, null);
  else return false;
  return true;
}

function groupNamed({ groups }: Grouping, name: string): Group | undefined {
  return groups.find((group) => group.name === name);
}

/** Ctrl and the wheel go nearer to a square and back, as on any map; there is nothing between the distances. */
function bindWheel(element: HTMLElement, { divided, store }: Bound): () => void {
  const onWheel = (event: WheelEvent) => {
    if (!event.ctrlKey || !divided.current.folded) return;
    event.preventDefault();
    const under = event.target instanceof Element ? event.target.closest('[data-square]') : null;
    if (event.deltaY > 0) openSquare(store, null);
    else if (under !== null) openSquare(store, under.getAttribute('data-square'));
  };
  element.addEventListener('wheel', onWheel, { passive: false });
  return () => element.removeEventListener('wheel', onWheel);
}

/** A host that moved is drawn anew elsewhere; the keys go with it. */
function focusHost(root: HTMLElement, id: string | null): void {
  if (id === null) return;
  root.querySelector<HTMLElement>(`[data-host="${CSS.escape(id)}"] [data-card]`)?.focus();
}

/** A press that moves less than this is a click, CSS pixels. */
const DRAG_FROM_PX = 4;

/** What can be dragged: hosts, beginning with the one that was pressed; a whole square of them; or the pennant of the initial server. */
export type Cargo =
  | { readonly is: 'hosts'; readonly id: NodeId }
  | { readonly is: 'square'; readonly name: string }
  | { readonly is: 'pennant' };

/** What lies under the pointer. */
export interface Under {
  readonly zone: Zone | null;
  readonly host: NodeId | null;
}

/** What a drag tells, in order: picked up, then moved and held over something, then let go or put back. */
export interface DragListener {
  pickUp(cargo: Cargo): void;
  /** Where the pointer is, CSS pixels in the window. */
  move(x: number, y: number): void;
  holdOver(under: Under): void;
  letGo(): void;
  putBack(): void;
}

type State =
  | { readonly is: 'idle' }
  | { readonly is: 'pressed'; readonly cargo: Cargo; readonly x: number; readonly y: number }
  | { readonly is: 'carrying' };

/**
 * Watches a sheet for drags of hosts (`data-host`), squares (`data-square`) and the pennant (`data-pennant`) over zones (`data-zone`). Pointer events, not the browser's own drag and drop:
 * that one draws its own picture and tells nothing on the way. @returns how to stop.
 */
function watchDrags(root: HTMLElement, listener: DragListener): () => void {
  let state: State = { is: 'idle' };
  const onDown = (event: PointerEvent) => {
    if (state.is === 'carrying') return onAway();
    const cargo = cargoAt(event);
    // A finger that moves scrolls; it takes by a tap.
    if (event.pointerType === 'touch') return;
    if (event.button === 0 && event.isPrimary && cargo !== null)
      state = { is: 'pressed', cargo, x: event.clientX, y: event.clientY };
  };
  const onMove = (event: PointerEvent) => {
    // Let go outside, where nothing is heard of it: without this the host would stick to the mouse when it comes back.
    if (event.buttons === 0) return onAway();
    const { clientX, clientY, pointerId } = event;
    if (state.is === 'pressed') {
      if (Math.hypot(clientX - state.x, clientY - state.y) < DRAG_FROM_PX) return;
      root.setPointerCapture(pointerId);
      listener.pickUp(state.cargo);
      state = { is: 'carrying' };
    }
    if (state.is !== 'carrying') return;
    listener.move(clientX, clientY);
    listener.holdOver(underPoint(clientX, clientY));
  };
  const end = (how: () => void) => {
    const carried = state.is === 'carrying';
    state = { is: 'idle' };
    if (carried) how();
  };
  const onUp = () => end(() => listener.letGo());
  const onAway = () => end(() => listener.putBack());
  const onKey = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || state.is !== 'carrying') return;
    // The one who presses Esc here means the hand, not the choice.
    event.stopPropagation();
    onAway();
  };
  const onMenu = (event: Event) => {
    if (state.is !== 'carrying') return;
    event.preventDefault();
    onAway();
  };
  root.addEventListener('pointerdown', onDown);
  root.addEventListener('pointermove', onMove);
  root.addEventListener('pointerup', onUp);
  root.addEventListener('pointercancel', onAway);
  root.addEventListener('contextmenu', onMenu);
  addEventListener('keydown', onKey, true);
  return () => {
    root.removeEventListener('pointerdown', onDown);
    root.removeEventListener('pointermove', onMove);
    root.removeEventListener('pointerup', onUp);
    root.removeEventListener('pointercancel', onAway);
    root.removeEventListener('contextmenu', onMenu);
    removeEventListener('keydown', onKey, true);
  };
}

function cargoAt(event: PointerEvent): Cargo | null {
  const target = event.target instanceof Element ? event.target : null;
  if (target === null || target.closest('[data-no-drag]') !== null) return null;
  if (target.closest('[data-pennant]') !== null) return { is: 'pennant' };
  const name = target.closest('[data-square]')?.getAttribute('data-square');
  if (typeof name === 'string') return { is: 'square', name };
  const id = hostOf(target);
  return id === null ? null : { is: 'hosts', id };
}

function hostOf(element: Element): NodeId | null {
  const id = nodeIdSchema.safeParse(element.closest('[data-host]')?.getAttribute('data-host'));
  return id.success ? id.data : null;
}

function underPoint(x: number, y: number): Under {
  const element = document.elementFromPoint(x, y);
  if (element === null) return { zone: null, host: null };
  const name = element.closest('[data-zone]')?.getAttribute('data-zone');
  return { zone: zones.find((zone) => zone === name) ?? null, host: hostOf(element) };
}
