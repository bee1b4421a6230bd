import { z } from 'zod';
import { createStore, type StoreApi } from 'zustand/vanilla';
import { hostEditSchema, roleAssignmentSchema } from '../../../shared/contract/topology.ts';
import type { WireError } from '../../../shared/model/error.ts';
import { type ClusterId, type NodeId, nodeIdSchema } from '../../../shared/model/ids.ts';
import type { NodeRole } from '../../../shared/model/node.ts';
import type { HostPlacement, PlacementChanges } from '../../../shared/rules/placement/placement.ts';
import type { Refusal } from '../../../shared/rules/placement/refusal.ts';
import type { HostEdit } from '../../../shared/rules/placement/settings.ts';

export const zones = ['unassigned', 'server', 'agent'] as const;
export type Zone = (typeof zones)[number];

export function roleOf(zone: Zone): NodeRole | null {
  return zone === 'unassigned' ? null : zone;
}

export function zoneOf(role: NodeRole | null): Zone {
  return role ?? 'unassigned';
}

/**
 * The hosts being moved and the zone under them. `menu`: a button previews the move. `touch`: taps pick the hosts up and choose the
 * zone.
 */
export interface Drag {
  readonly ids: ReadonlySet<NodeId>;
  readonly by: 'mouse' | 'keys' | 'menu' | 'touch';
  readonly over: Zone | null;
}

/** The initial server's flag while it is dragged, and the host under it. */
export interface FlagDrag {
  readonly over: NodeId | null;
}

/** A rejected drop, or an explanation that the user asked for. It stays until dismissed or until the next drop. */
export interface Refused {
  /** True for an explanation. */
  readonly isInfo: boolean;
  readonly zone: Zone;
  readonly who: string;
  /** ISO 8601, by this window's clock. */
  readonly at: string;
  readonly refusal: Refusal;
}

/** Edited settings of a host, and their saved values at the time of the edit. */
export interface Edit {
  readonly base: HostEdit;
  readonly desired: HostEdit;
}

/** The unsaved changes, and the saved state they are based on. */
export interface DraftState {
  readonly placements: PlacementChanges;
  /** The saved placement of each moved host at the time of the move. */
  readonly base: ReadonlyMap<NodeId, HostPlacement>;
  readonly edits: ReadonlyMap<NodeId, Edit>;
}

export const noChanges: DraftState = { placements: new Map(), base: new Map(), edits: new Map() };

/** The draft, plus the selection and interaction state of the editor. */
export interface TopologyState extends DraftState {
  readonly undo: readonly DraftState[];
  readonly redo: readonly DraftState[];
  readonly selected: ReadonlySet<NodeId>;
  /** The host that keyboard shortcuts apply to. */
  readonly at: NodeId | null;
  /** The label by which agents are grouped. Null chooses automatically. */
  readonly grouping: string | null;
  /** The group of agents that is zoomed in. */
  readonly square: string | null;
  /** The open dialog: cluster settings, or the confirmation for removing the selected hosts. */
  readonly dialog: 'settings' | 'removal' | null;
  readonly drag: Drag | null;
  readonly flagDrag: FlagDrag | null;
  readonly refused: Refused | null;
  readonly saving: boolean;
  /** Changes were saved and the site file has not been exported since, so a file on disk is out of date. */
  readonly saved: boolean;
  /** The last error from saving or exporting. */
  readonly error: WireError | null;
}

export type TopologyStore = StoreApi<TopologyState>;

/** Keeps the draft across a reload. */
export interface DraftStorage {
  read(): string | null;
  write(text: string): void;
}

const storedSchema = z.object({
  places: z.array(z.tuple([nodeIdSchema, roleAssignmentSchema, roleAssignmentSchema])),
  hosts: z.array(z.tuple([nodeIdSchema, hostEditSchema, hostEditSchema])),
});

/** The length of the undo history. */
const MAX_UNDO_STEPS = 200;

export function createTopologyStore(storage: DraftStorage): TopologyStore {
  const store = createStore<TopologyState>(() => ({
    ...parseDraft(storage.read()),
    undo: [],
    redo: [],
    selected: new Set(),
    at: null,
    grouping: null,
    square: null,
    dialog: null,
    drag: null,
    flagDrag: null,
    refused: null,
    saving: false,
    saved: false,
    error: null,
  }));
  store.subscribe((state, before) => {
    if (state.placements !== before.placements || state.edits !== before.edits || state.base !== before.base)
      storage.write(serializeDraft(state));
  });
  return store;
}

function serializeDraft({ placements, base, edits }: DraftState): string {
  const places = [...placements].map(([id, place]) => [id, base.get(id) ?? place, place]);
  const hosts = [...edits].map(([id, edit]) => [id, edit.base, edit.desired]);
  return JSON.stringify({ places, hosts });
}

/** One draft per cluster, created on first use. */
export function createDrafts(
  storageOf: (clusterId: ClusterId) => DraftStorage,
): (clusterId: ClusterId) => TopologyStore {
  const drafts = new Map<ClusterId, TopologyStore>();
  return (clusterId) => {
    const draft = drafts.get(clusterId) ?? createTopologyStore(storageOf(clusterId));
    drafts.set(clusterId, draft);
    return draft;
  };
}

/** Ignores data that does not parse, such as a draft from another version. */
function parseDraft(text: string | null): DraftState {
  const stored = storedSchema.safeParse(parsed(text ?? 'null'));
  if (!stored.success) return noChanges;
  const { places, hosts } = stored.data;
  return {
    placements: new Map(places.map(([id, , desired]) => [id, desired])),
    base: new Map(places.map(([id, base]) => [id, base])),
    edits: new Map(hosts.map(([id, base, desired]) => [id, { base, desired }])),
  };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

export function draftStateOf({ placements, base, edits }: DraftState): DraftState {
  return { placements, base, edits };
}

/** Replaces the draft, as one undo step. */
export function updateDraft(store: TopologyStore, draft: DraftState): void {
  store.setState((state) => ({
    ...draft,
    undo: [...state.undo, draftStateOf(state)].slice(-MAX_UNDO_STEPS),
    redo: [],
    refused: null,
    error: null,
  }));
}

/** Keeps only the changes that are still unsaved. Clears the undo history, which refers to the old saved state. */
export function markSaved(store: TopologyStore, remaining: DraftState): void {
  store.setState({ ...remaining, undo: [], redo: [], refused: null, saved: true });
}

export function undo(store: TopologyStore): void {
  store.setState((state) => {
    const last = state.undo.at(-1);
    if (last === undefined) return state;
    return { ...last, undo: state.undo.slice(0, -1), redo: [...state.redo, draftStateOf(state)], ...idle };
  });
}

export function redo(store: TopologyStore): void {
  store.setState((state) => {
    const next = state.redo.at(-1);
    if (next === undefined) return state;
    return { ...next, redo: state.redo.slice(0, -1), undo: [...state.undo, draftStateOf(state)], ...idle };
  });
}

const idle = { refused: null, error: null, drag: null, flagDrag: null } as const;

/** Selects only this host. With `add`, toggles it and keeps the others. */
export function selectHost(store: TopologyStore, id: NodeId, add: boolean): void {
  store.setState(({ selected }) => {
    if (!add) return { selected: new Set([id]), at: id };
    const next = new Set(selected);
    if (!next.delete(id)) next.add(id);
    return { selected: next, at: id };
  });
}

/** Adds all hosts from the active one to this one. If the active host is not in `order`, adds only this one. */
export function selectRange(store: TopologyStore, id: NodeId, order: readonly NodeId[]): void {
  const { at } = store.getState();
  const from = at === null ? -1 : order.indexOf(at);
  const to = order.indexOf(id);
  const range = from === -1 ? [id] : order.slice(Math.min(from, to), Math.max(from, to) + 1);
  store.setState(({ selected }) => ({ selected: new Set([...selected, ...range]), at: id }));
}

/** Drags the whole selection if it includes this host, otherwise only this host. */
export function beginDrag(store: TopologyStore, id: NodeId, by: Drag['by']): void {
  store.setState(({ selected }) => {
    const ids = selected.has(id) ? selected : new Set([id]);
    return { selected: ids, at: id, drag: { ids, by, over: null }, refused: null };
  });
}

/** Null means that the hosts are over no zone. */
export function setDragTarget(store: TopologyStore, over: Zone | null): void {
  store.setState(({ drag }) => (drag === null || drag.over === over ? {} : { drag: { ...drag, over } }));
}

/** Ends the drag without changing the draft. */
export function cancelDrag(store: TopologyStore): void {
  const { drag, flagDrag } = store.getState();
  if (drag !== null || flagDrag !== null) store.setState({ drag: null, flagDrag: null });
}

/** Starts dragging the flag, or moves it over another host. */
export function setFlagTarget(store: TopologyStore, over: NodeId | null): void {
  if (store.getState().flagDrag?.over !== over) store.setState({ flagDrag: { over }, refused: null });
}
