import type { Terminal } from '../../../shared/contract/terminals.ts';
import type { NodeId, TerminalId } from '../../../shared/model/ids.ts';
import { text } from '../../../shared/words/text.ts';
import { gridOf, PANE_LIMIT, paneOf, terminalsOf } from '../../stores/view/terminal-layout.ts';
import {
  addPane,
  addTab,
  exclude,
  focusPane,
  laidOut,
  setPanes,
  shownTab,
  showTab,
  startBroadcast,
  stepFont,
  stopBroadcast,
  type TerminalsStore,
} from '../../stores/view/terminals-store.ts';
import { receiversOf } from './broadcast.ts';
import type { TerminalAction } from './keys.ts';
import type { TerminalManager } from './terminal-manager.ts';

export class TerminalActions {
  readonly #manager: TerminalManager;
  readonly #layout: TerminalsStore;

  constructor(manager: TerminalManager, layout: TerminalsStore) {
    this.#manager = manager;
    this.#layout = layout;
  }

  /** Shows the host's terminal, or opens one in a new pane. With `inNewTab`, always opens one in a new tab. */
  async openOn(nodeId: NodeId, inNewTab: boolean): Promise<void> {
    const { known } = this.#manager;
    const existing = laidOut(this.#layout.getState()).find((id) => known.get(id)?.nodeId === nodeId);
    if (!inNewTab && existing !== undefined) {
      focusPane(this.#layout, existing);
      this.#manager.view(existing).focus();
      return;
    }
    const opened = await this.#manager.open(nodeId);
    if (opened !== null) this.#show(opened.id, inNewTab);
  }

  /** Replaces a shell that has exited. */
  async reopen({ id, nodeId }: Terminal): Promise<void> {
    const opened = await this.#manager.open(nodeId);
    if (opened === null) return;
    this.#layout.setState({ focused: id });
    addPane(this.#layout, 'right', opened.id);
    this.#manager.close(id);
  }

  /** Shows the host's open terminals that have no pane in this window. */
  showHidden(nodeId: NodeId): void {
    for (const terminal of this.#hidden()) if (terminal.nodeId === nodeId) this.#show(terminal.id, false);
  }

  /** Counts each host's open terminals that have no pane in this window. */
  hidden(): ReadonlyMap<NodeId, number> {
    const counts = new Map<NodeId, number>();
    for (const { nodeId } of this.#hidden()) counts.set(nodeId, (counts.get(nodeId) ?? 0) + 1);
    return counts;
  }

  /** The hosts that would receive a paste into this terminal. */
  hostnamesAt(id: TerminalId): readonly string[] {
    const { broadcast } = this.#layout.getState();
    const tab = shownTab(this.#layout.getState());
    const { known } = this.#manager;
    const receivers = receiversOf({ panes: tab === null ? [] : terminalsOf(tab.root), broadcast, known });
    const names = (receivers.includes(id) ? receivers : [id]).flatMap(
      (one) => known.get(one)?.hostname ?? [],
    );
    return [...new Set(names)];
  }

  #hidden(): readonly Terminal[] {
    const shown = laidOut(this.#layout.getState());
    return [...this.#manager.known.values()].filter(
      ({ id, state }) => !shown.includes(id) && state.kind !== 'ended',
    );
  }

  #show(id: TerminalId, inNewTab: boolean): void {
    const tab = shownTab(this.#layout.getState());
    const ids = tab === null ? [] : terminalsOf(tab.root);
    const grid = gridOf([...ids, id]);
    if (tab === null || inNewTab || grid === null || ids.length >= PANE_LIMIT)
      addTab(this.#layout, paneOf(id));
    else setPanes(this.#layout, tab.id, grid, id);
  }
}

export function paneNumbers(panes: readonly Terminal[]): ReadonlyMap<NodeId, readonly number[]> {
  const numbers = new Map<NodeId, readonly number[]>();
  for (const [index, { nodeId }] of panes.entries())
    numbers.set(nodeId, [...(numbers.get(nodeId) ?? []), index + 1]);
  return numbers;
}

type ActionHandler = (manager: TerminalManager, layout: TerminalsStore, id: TerminalId) => void;

const handlers: Readonly<Record<Exclude<TerminalAction, 'search' | 'copy'>, ActionHandler>> = {
  'split-right': (manager, layout, id) => void split(manager, layout, id, 'right'),
  'split-down': (manager, layout, id) => void split(manager, layout, id, 'down'),
  record,
  exclude: (_desk, layout, id) => exclude(layout, id, null),
  broadcast: (manager, layout) => toggleBroadcast(manager, layout),
  'next-tab': (_desk, layout) => stepTab(layout, 1),
  'last-tab': (_desk, layout) => stepTab(layout, -1),
  larger: (_desk, layout) => stepFont(layout, 1),
  smaller: (_desk, layout) => stepFont(layout, -1),
  usual: (_desk, layout) => stepFont(layout, 0),
};

/** Runs the actions that affect the layout. Search and copy are handled by the terminal itself. */
export function runAction(
  manager: TerminalManager,
  layout: TerminalsStore,
  id: TerminalId,
  action: TerminalAction,
): void {
  if (action !== 'search' && action !== 'copy') handlers[action](manager, layout, id);
}

/** Opens another shell on the same host, beside the active pane. */
async function split(
  manager: TerminalManager,
  layout: TerminalsStore,
  id: TerminalId,
  kind: 'right' | 'down',
): Promise<void> {
  const terminal = manager.known.get(id);
  const tab = shownTab(layout.getState());
  if (terminal === undefined) return;
  if (tab !== null && terminalsOf(tab.root).length >= PANE_LIMIT)
    return manager.refuse(text.terminals.tooMany(PANE_LIMIT));
  if (terminal.state.kind === 'lost') return manager.refuse(text.terminals.cannotSplit(terminal.hostname));
  const opened = await manager.open(terminal.nodeId);
  if (opened !== null) addPane(layout, kind, opened.id);
}

/** Stops a recording at once; starting one needs confirmation. */
function record(manager: TerminalManager, _layout: TerminalsStore, id: TerminalId): void {
  const recording = manager.known.get(id)?.recording;
  if (recording?.stopped === null) manager.record(id, false);
  else manager.state.setState({ pendingRecording: id });
}

function toggleBroadcast(manager: TerminalManager, layout: TerminalsStore): void {
  const state = layout.getState();
  const tab = shownTab(state);
  if (state.broadcast !== null) stopBroadcast(layout);
  else if (tab !== null && terminalsOf(tab.root).length > 1) {
    startBroadcast(layout);
    // A disconnected terminal must not join the broadcast unnoticed when it reconnects.
    for (const id of terminalsOf(tab.root)) {
      if (manager.known.get(id)?.state.kind !== 'open') exclude(layout, id, text.terminals.excludedBy.lost);
    }
  }
}

function stepTab(layout: TerminalsStore, step: 1 | -1): void {
  const state = layout.getState();
  const at = state.tabs.findIndex(({ id }) => id === shownTab(state)?.id);
  const next = state.tabs.at((at + step) % state.tabs.length);
  if (next !== undefined) showTab(layout, next.id);
}
