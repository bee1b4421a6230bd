import { type RefObject, useEffect, useLayoutEffect, useRef } from 'react';
import { type NodeId, nodeIdSchema } from '../../../../shared/model/ids.ts';
import {
  beginDrag,
  cancelDrag,
  setDragTarget,
  setFlagTarget,
  type TopologyStore,
  type Zone,
  zones,
} from '../../../stores/view/topology-store.ts';
import { isChord, isDialogOpen, isTyping } from '../../../ui/keyboard.ts';
import type { Canvas } from '../canvas/canvas.ts';
import type { Group, Grouping } from '../groups/groups.ts';
import { dropFlag, dropHosts } from './draft-edits.ts';
import { onHostKey } from './keyboard.ts';
import { watchBand } from './rubber-band.ts';
import { fitToView, openSquare, pickUpAll } from './selection.ts';
import { onTap, watchTaps } from './touch.ts';

export interface EditingOptions {
  readonly canvas: Canvas;
  readonly grouping: Grouping;
  readonly store: TopologyStore;
  readonly touch: boolean;
  /** The last pointer position, in CSS pixels relative to the window. */
  readonly pointer: { current: { x: number; y: number } };
}

/** Connects mouse, touch and keyboard to the draft. Listeners are bound once and read the current canvas from refs. */
export function useEditing(
  root: RefObject<HTMLElement | null>,
  { canvas, grouping, store, touch, pointer }: EditingOptions,
): void {
  const canvasRef = useRef(canvas);
  const groupingRef = useRef(grouping);
  const touchRef = useRef(touch);
  useLayoutEffect(() => {
    canvasRef.current = canvas;
    groupingRef.current = grouping;
    touchRef.current = touch;
  }, [canvas, grouping, touch]);
  useEffect(() => {
    const element = root.current;
    if (element === null) return;
    const stops = [
      bindDrags(element, { canvasRef, groupingRef, store, pointer }),
      bindWheel(element, { canvasRef, groupingRef, store }),
      bindKeys(element, { canvasRef, store }),
      bindZoomKeys(element, { groupingRef, store }),
      bindBand(element, store),
      watchTaps(element, {
        isTouch: () => touchRef.current,
        groups: () => groupingRef.current.groups,
        tap: (tap) => onTap(store, canvasRef.current, tap),
      }),
    ];
    return () => {
      for (const isTabStop of stops) isTabStop();
      cancelDrag(store);
    };
  }, [root, store, pointer]);
}

interface Bindings {
  readonly canvasRef: { readonly current: Canvas };
  readonly groupingRef: { readonly current: Grouping };
  readonly store: TopologyStore;
}

function bindDrags(
  element: HTMLElement,
  { canvasRef, groupingRef, store, pointer }: Bindings & Pick<EditingOptions, 'pointer'>,
) {
  return watchDrags(element, {
    pickUp: (item) => {
      if (item.is === 'flag') setFlagTarget(store, null);
      else if (item.is === 'square')
        pickUpAll(store, groupNamed(groupingRef.current, item.name)?.cards ?? [], 'mouse');
      else beginDrag(store, item.id, 'mouse');
    },
    move: (x, y) => {
      pointer.current = { x, y };
      element.querySelector<HTMLElement>('.drag-preview')?.style.setProperty('translate', `${x}px ${y}px`);
    },
    hover: ({ zone, host }) => {
      if (store.getState().flagDrag === null) setDragTarget(store, zone);
      else setFlagTarget(store, host);
    },
    drop: () => {
      if (store.getState().flagDrag === null) dropHosts(store, canvasRef.current);
      else dropFlag(store, canvasRef.current);
    },
    cancel: () => cancelDrag(store),
  });
}

/** A host that leaves the rectangle stays selected only if it was selected before. */
function bindBand(element: HTMLElement, store: TopologyStore): () => void {
  let before = store.getState().selected;
  return watchBand(element, {
    start: () => {
      before = store.getState().selected;
    },
    select: (ids, add) => store.setState({ selected: add ? new Set([...before, ...ids]) : ids }),
    clear: () => store.setState(({ drag, selected }) => ({ selected: drag === null ? new Set() : selected })),
  });
}

function bindKeys(element: HTMLElement, { canvasRef, store }: Omit<Bindings, 'groupingRef'>): () => void {
  const focusOn = () => requestAnimationFrame(() => focusHost(element, store.getState().at));
  const onKey = (event: KeyboardEvent) => {
    // Dialogs are children of this element and handle their own keys.
    if (isDialogOpen()) return;
    if (!onHostKey(store, canvasRef.current, event)) return;
    event.preventDefault();
    event.stopPropagation();
    if (event.key === 'Enter' || event.key === 'Escape') focusOn();
  };
  // Releasing Space clicks a button, but here Space has picked up the host.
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

/** Wherever the focus is, Esc closes the open group and `0` fits the canvas to the view. */
function bindZoomKeys(element: HTMLElement, { groupingRef, store }: Omit<Bindings, 'canvasRef'>): () => void {
  const onKey = (event: KeyboardEvent) => {
    if (isChord(event) || isTyping(event)) return;
    const { key } = event;
    // Otherwise the global Esc handler would run too.
    if (key === 'Escape' && goBack(store, groupingRef.current)) event.stopPropagation();
    else if (key === '0') fitToView(store, element);
  };
  document.addEventListener('keydown', onKey);
  return () => document.removeEventListener('keydown', onKey);
}

/** Cancels a touch drag, or closes the open group. @returns whether it did either. */
function goBack(store: TopologyStore, { open }: Grouping): boolean {
  const { drag } = store.getState();
  if (drag?.by === 'touch') cancelDrag(store);
  else if (drag === null && open !== null) openSquare(store, null);
  else return false;
  return true;
}

function groupNamed({ groups }: Grouping, name: string): Group | undefined {
  return groups.find((group) => group.name === name);
}

/** Ctrl + wheel opens or closes a group. There are no zoom levels in between. */
function bindWheel(element: HTMLElement, { groupingRef, store }: Bindings): () => void {
  const onWheel = (event: WheelEvent) => {
    if (!event.ctrlKey || !groupingRef.current.collapsed) return;
    event.preventDefault();
    const under = event.target instanceof Element ? event.target.closest('[data-square]') : null;
    if (event.deltaY > 0) openSquare(store, null);
    else if (under !== null) openSquare(store, under.getAttribute('data-square'));
  };
  element.addEventListener('wheel', onWheel, { passive: false });
  return () => element.removeEventListener('wheel', onWheel);
}

/** A moved host gets a new card, which needs the focus again. */
function focusHost(root: HTMLElement, id: string | null): void {
  if (id === null) return;
  root.querySelector<HTMLElement>(`[data-host="${CSS.escape(id)}"] [data-card]`)?.focus();
}

/** A press that moves less than this is a click. */
const DRAG_THRESHOLD_PX = 4;

/** For `hosts`, `id` is the host that was pressed. */
export type DragItem =
  | { readonly is: 'hosts'; readonly id: NodeId }
  | { readonly is: 'square'; readonly name: string }
  | { readonly is: 'flag' };

export interface DropTarget {
  readonly zone: Zone | null;
  readonly host: NodeId | null;
}

/** Called in order: `pickUp`, then `move` and `hover`, then either a drop or a cancel. */
export interface DragListener {
  pickUp(item: DragItem): void;
  /** In CSS pixels relative to the window. */
  move(x: number, y: number): void;
  hover(under: DropTarget): void;
  drop(): void;
  cancel(): void;
}

type State =
  | { readonly is: 'idle' }
  | { readonly is: 'pressed'; readonly item: DragItem; readonly x: number; readonly y: number }
  | { readonly is: 'dragging' };

/**
 * Tracks drags of hosts (`data-host`), groups (`data-square`) and the flag (`data-flag`) over zones (`data-zone`). Uses
 * pointer events, because native drag and drop draws its own image and reports too little.
 * @returns a function that removes the listeners.
 */
function watchDrags(root: HTMLElement, listener: DragListener): () => void {
  let state: State = { is: 'idle' };
  const onDown = (event: PointerEvent) => {
    if (state.is === 'dragging') return onCancel();
    const item = dragItemAt(event);
    // A moving finger scrolls; touch uses taps instead.
    if (event.pointerType === 'touch') return;
    if (event.button === 0 && event.isPrimary && item !== null)
      state = { is: 'pressed', item, x: event.clientX, y: event.clientY };
  };
  const onMove = (event: PointerEvent) => {
    // The button was released outside the window. Without this, the host would stick to the pointer.
    if (event.buttons === 0) return onCancel();
    const { clientX, clientY, pointerId } = event;
    if (state.is === 'pressed') {
      if (Math.hypot(clientX - state.x, clientY - state.y) < DRAG_THRESHOLD_PX) return;
      root.setPointerCapture(pointerId);
      listener.pickUp(state.item);
      state = { is: 'dragging' };
    }
    if (state.is !== 'dragging') return;
    listener.move(clientX, clientY);
    listener.hover(dropTargetAt(clientX, clientY));
  };
  const end = (how: () => void) => {
    const wasDragging = state.is === 'dragging';
    state = { is: 'idle' };
    if (wasDragging) how();
  };
  const onUp = () => end(() => listener.drop());
  const onCancel = () => end(() => listener.cancel());
  const onKey = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || state.is !== 'dragging') return;
    // Esc cancels the drag and must not also clear the selection.
    event.stopPropagation();
    onCancel();
  };
  const onMenu = (event: Event) => {
    if (state.is !== 'dragging') return;
    event.preventDefault();
    onCancel();
  };
  root.addEventListener('pointerdown', onDown);
  root.addEventListener('pointermove', onMove);
  root.addEventListener('pointerup', onUp);
  root.addEventListener('pointercancel', onCancel);
  root.addEventListener('contextmenu', onMenu);
  addEventListener('keydown', onKey, true);
  return () => {
    root.removeEventListener('pointerdown', onDown);
    root.removeEventListener('pointermove', onMove);
    root.removeEventListener('pointerup', onUp);
    root.removeEventListener('pointercancel', onCancel);
    root.removeEventListener('contextmenu', onMenu);
    removeEventListener('keydown', onKey, true);
  };
}

function dragItemAt(event: PointerEvent): DragItem | null {
  const target = event.target instanceof Element ? event.target : null;
  if (target === null || target.closest('[data-no-drag]') !== null) return null;
  if (target.closest('[data-flag]') !== null) return { is: 'flag' };
  const name = target.closest('[data-square]')?.getAttribute('data-square');
  if (typeof name === 'string') return { is: 'square', name };
  const id = hostOf(target);
  return id === null ? null : { is: 'hosts', id };
}

function hostOf(element: Element): NodeId | null {
  const id = nodeIdSchema.safeParse(element.closest('[data-host]')?.getAttribute('data-host'));
  return id.success ? id.data : null;
}

function dropTargetAt(x: number, y: number): DropTarget {
  const element = document.elementFromPoint(x, y);
  if (element === null) return { zone: null, host: null };
  const name = element.closest('[data-zone]')?.getAttribute('data-zone');
  return { zone: zones.find((zone) => zone === name) ?? null, host: hostOf(element) };
}
