import { z } from 'zod';
import { createStore, type StoreApi } from 'zustand/vanilla';
import { type TerminalId, terminalIdSchema } from '../../../shared/model/ids.ts';
import {
  filterPanes,
  paneOf,
  type Split,
  splitAt,
  type Tab,
  tabsSchema,
  terminalsOf,
} from './terminal-layout.ts';

export const fontSizes = [10, 11, 12, 13, 14, 16, 18, 20, 24] as const;
const defaultFontSize = 13;

/** Sends keystrokes to several terminals at once. */
export interface Broadcast {
  /** The reason for each exclusion. Null if the user excluded the terminal. */
  readonly excluded: ReadonlyMap<TerminalId, string | null>;
}

/** The terminal layout of this window. */
export interface TerminalsState {
  readonly tabs: readonly Tab[];
  readonly tabId: string | null;
  /** The pane that receives keystrokes. */
  readonly focused: TerminalId | null;
  readonly broadcast: Broadcast | null;
  readonly fontSize: number;
}

export type TerminalsStore = StoreApi<TerminalsState>;

/** Keeps the layout across a reload. */
export interface LayoutStorage {
  read(): string | null;
  write(text: string): void;
}

const storedSchema = z.object({
  tabs: tabsSchema,
  tabId: z.string().nullable(),
  focused: terminalIdSchema.nullable(),
  fontSize: z.number().min(8).max(32).catch(defaultFontSize),
});

/** A reload ends the broadcast, so the user never types on several hosts unknowingly. */
export function createTerminalsStore(storage: LayoutStorage): TerminalsStore {
  const empty = { tabs: [], tabId: null, focused: null, fontSize: defaultFontSize };
  const store = createStore<TerminalsState>(() => ({
    ...empty,
    ...parseLayout(storage.read()),
    broadcast: null,
  }));
  store.subscribe(({ tabs, tabId, focused, fontSize }) =>
    storage.write(JSON.stringify({ tabs, tabId, focused, fontSize })),
  );
  return store;
}

/** Ignores data that does not parse, such as a layout from another version. */
function parseLayout(text: string | null): Partial<TerminalsState> {
  try {
    const parsed = storedSchema.safeParse(JSON.parse(text ?? 'null'));
    return parsed.success ? parsed.data : {};
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    throw error;
  }
}

export function shownTab({ tabs, tabId }: TerminalsState): Tab | null {
  return tabs.find(({ id }) => id === tabId) ?? tabs[0] ?? null;
}

/** All terminals that have a pane. */
export function laidOut({ tabs }: Pick<TerminalsState, 'tabs'>): readonly TerminalId[] {
  return tabs.flatMap(({ root }) => terminalsOf(root));
}

/** Adds a tab and switches to it. */
export function addTab(store: TerminalsStore, root: Split): void {
  const [focused = null] = terminalsOf(root);
  const id = `tab-${focused}`;
  store.setState(({ tabs }) => ({ tabs: [...tabs, { id, root }], tabId: id, focused, broadcast: null }));
}

/** Adds a pane next to the focused one, or in a new tab if there is none. */
export function addPane(store: TerminalsStore, kind: 'right' | 'down', added: TerminalId): void {
  const state = store.getState();
  const tab = shownTab(state);
  const panes = tab === null ? [] : terminalsOf(tab.root);
  const at = panes.find((id) => id === state.focused) ?? panes.at(-1);
  if (tab === null || at === undefined) {
    addTab(store, paneOf(added));
    return;
  }
  const root = splitAt(tab.root, at, kind, added);
  store.setState({
    tabs: state.tabs.map((one) => (one === tab ? { ...one, root } : one)),
    focused: added,
    broadcast: withoutAdded(state.broadcast, panes, [added]),
  });
}

/** Panes added during a broadcast are excluded until the user includes them. */
function withoutAdded(
  broadcast: Broadcast | null,
  before: readonly TerminalId[],
  now: readonly TerminalId[],
): Broadcast | null {
  if (broadcast === null) return null;
  const added = now.filter((id) => !before.includes(id) && !broadcast.excluded.has(id));
  return { excluded: new Map([...broadcast.excluded, ...added.map((id) => [id, null] as const)]) };
}

export function setPanes(store: TerminalsStore, tabId: string, root: Split, focused: TerminalId): void {
  store.setState(({ tabs, broadcast }) => ({
    tabs: tabs.map((tab) => (tab.id === tabId ? { ...tab, root } : tab)),
    focused,
    broadcast: withoutAdded(broadcast, laidOut({ tabs }), terminalsOf(root)),
  }));
}

/** Removes the panes that `keep` rejects, and tabs that become empty. */
export function keepPanes(store: TerminalsStore, keep: (id: TerminalId) => boolean): void {
  store.setState((state) => {
    const tabs = state.tabs.flatMap((tab) => {
      const root = filterPanes(tab.root, keep);
      return root === null ? [] : [{ ...tab, root }];
    });
    const shown = shownTab({ ...state, tabs });
    const panes = shown === null ? [] : terminalsOf(shown.root);
    const focused = panes.find((id) => id === state.focused) ?? panes[0] ?? null;
    return { tabs, tabId: shown?.id ?? null, focused, broadcast: panes.length < 2 ? null : state.broadcast };
  });
}

/** Switches to a tab and focuses its first pane. Ends the broadcast, because its targets would be hidden. */
export function showTab(store: TerminalsStore, id: string): void {
  store.setState((state) => {
    if (shownTab(state)?.id === id) return {};
    const tab = state.tabs.find((one) => one.id === id);
    return {
      tabId: id,
      focused: tab === undefined ? null : (terminalsOf(tab.root)[0] ?? null),
      broadcast: null,
    };
  });
}

/** Focuses a terminal in any tab. @returns whether it has a pane. */
export function focusPane(store: TerminalsStore, id: TerminalId): boolean {
  const tab = store.getState().tabs.find(({ root }) => terminalsOf(root).includes(id));
  if (tab === undefined) return false;
  showTab(store, tab.id);
  store.setState({ focused: id });
  return true;
}

export function startBroadcast(store: TerminalsStore): void {
  store.setState({ broadcast: { excluded: new Map() } });
}

export function stopBroadcast(store: TerminalsStore): void {
  if (store.getState().broadcast !== null) store.setState({ broadcast: null });
}

/** Excludes a terminal from the broadcast. @param reason null if the user excluded it. */
export function exclude(store: TerminalsStore, id: TerminalId, reason: string | null): void {
  store.setState(({ broadcast }) => {
    if (broadcast === null || broadcast.excluded.has(id)) return {};
    return { broadcast: { excluded: new Map([...broadcast.excluded, [id, reason]]) } };
  });
}

export function include(store: TerminalsStore, id: TerminalId): void {
  store.setState(({ broadcast }) => {
    if (broadcast === null) return {};
    const excluded = new Map(broadcast.excluded);
    excluded.delete(id);
    return { broadcast: { excluded } };
  });
}

/** A step of 0 restores the default size. */
export function stepFont(store: TerminalsStore, step: -1 | 0 | 1): void {
  store.setState(({ fontSize }) => {
    if (step === 0) return { fontSize: defaultFontSize };
    const at = fontSizes.findIndex((size) => size >= fontSize);
    return { fontSize: fontSizes[at + step] ?? fontSize };
  });
}
