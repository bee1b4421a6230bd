import { createStore, type StoreApi } from 'zustand/vanilla';
import type { ClusterId, NodeId, RunId } from '../../../shared/model/ids.ts';
import type { RunOutcome } from '../../../shared/model/run.ts';
import { type FleetFilter, noFilter } from './fleet-filter.ts';
import type { HostsDraft } from './hosts-draft.ts';

export const themes = ['paper', 'slate', 'sun'] as const;
export type Theme = (typeof themes)[number];

/** A cell of the run matrix. `nodeId` is null in the cluster's row. */
export interface SelectedCell {
  readonly nodeId: NodeId | null;
  readonly phaseId: string;
}

export interface ShownRun extends RunOutcome {
  readonly runId: RunId;
  readonly clusterId: ClusterId;
}

/** Display state of this window. The main process never sees it. */
export interface ViewState {
  readonly theme: Theme;
  /** For gloves: larger controls, and nothing depends on hovering. */
  readonly touch: boolean;
  /** Show completed phases even if not all phases fit. */
  readonly allPhases: boolean;
  /** Turns off the automatic refresh of the live state. */
  readonly manualRefresh: boolean;
  /** The cluster expanded on the fleet screen. Null chooses automatically. */
  readonly clusterId: ClusterId | null;
  readonly cell: SelectedCell | null;
  /** The run whose screen is open. It may be missing from the fleet, which has only the latest run of each cluster. */
  readonly shownRun: ShownRun | null;
  /** The mark to filter by, or null. */
  readonly mark: string | null;
  readonly fleet: FleetFilter;
  /** The log scrolls to new lines. */
  readonly follow: boolean;
  /** Kept so that closing the Add hosts dialog does not lose its input. */
  readonly hostsDraft: HostsDraft | null;
}

export type ViewStore = StoreApi<ViewState>;

/** Keeps the theme across restarts. */
export interface ThemeStorage {
  read(): string | null;
  write(theme: Theme): void;
}

/** Keeps a boolean setting across restarts. */
export interface FlagStorage {
  read(): boolean;
  write(on: boolean): void;
}

const noStorage: FlagStorage = { read: () => false, write: () => undefined };

/** @param prefersDark used if no theme is saved. */
export function createViewStore(
  storage: ThemeStorage,
  prefersDark: boolean,
  storages: Partial<Record<'touch' | 'allPhases' | 'manualRefresh', FlagStorage>> = {},
): ViewStore {
  const flags = { touch: noStorage, allPhases: noStorage, manualRefresh: noStorage, ...storages };
  const stored = themes.find((theme) => theme === storage.read());
  const theme = stored ?? (prefersDark ? 'slate' : 'paper');
  const store = createStore<ViewState>(() => ({
    theme,
    touch: flags.touch.read(),
    allPhases: flags.allPhases.read(),
    manualRefresh: flags.manualRefresh.read(),
    clusterId: null,
    cell: null,
    shownRun: null,
    mark: null,
    fleet: noFilter,
    follow: true,
    hostsDraft: null,
  }));
  store.subscribe((state, before) => {
    if (state.theme !== before.theme) storage.write(state.theme);
    if (state.touch !== before.touch) flags.touch.write(state.touch);
    if (state.allPhases !== before.allPhases) flags.allPhases.write(state.allPhases);
    if (state.manualRefresh !== before.manualRefresh) flags.manualRefresh.write(state.manualRefresh);
  });
  return store;
}

export function nextTheme(theme: Theme): Theme {
  return themes[(themes.indexOf(theme) + 1) % themes.length] ?? 'paper';
}

/** Selecting the same mark again clears the filter. */
export function toggleMark(store: ViewStore, mark: string): void {
  store.setState((state) => ({ mark: state.mark === mark ? null : mark }));
}
