import { createStore, type StoreApi } from 'zustand/vanilla';
import type { Terminal, TerminalItem, TerminalSize } from '../../../shared/contract/terminals.ts';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { NodeId, TerminalId } from '../../../shared/model/ids.ts';
import { text } from '../../../shared/words/text.ts';
import { fromBase64 } from '../../api/base64.ts';
import { type Client, isConnectionLost, type OpenStream } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import { terminalsOf } from '../../stores/view/terminal-layout.ts';
import {
  exclude,
  keepPanes,
  laidOut,
  shownTab,
  stopBroadcast,
  type TerminalsStore,
} from '../../stores/view/terminals-store.ts';
import { targetsOf } from './broadcast.ts';
import { createInputSender, type Pasted, parsePaste } from './input.ts';
import { createDoubleEscape, type TerminalAction } from './keys.ts';
import { TerminalView } from './terminal-view.ts';

export interface TerminalManagerState {
  /** All open terminals, including those without a pane; null until loaded. */
  readonly known: ReadonlyMap<TerminalId, Terminal> | null;
  /** A paste that is waiting for confirmation. */
  readonly pasted: { readonly at: TerminalId; readonly what: Pasted } | null;
  /** The pane whose search box is open. */
  readonly searching: TerminalId | null;
  /** The terminal whose recording is waiting for confirmation. */
  readonly pendingRecording: TerminalId | null;
  readonly error: WireError | null;
}

export interface TerminalManagerOptions {
  readonly connection: Connection;
  readonly layout: TerminalsStore;
  /** Handles actions that affect more than one terminal. */
  readonly onAction: (action: TerminalAction, at: TerminalId) => void;
}

const nothing: ReadonlyMap<TerminalId, Terminal> = new Map();

/**
 * Manages the streams, xterm instances and input of one window. It lives as long as the screen; the shells live on in the main
 * process.
 */
export class TerminalManager {
  readonly state: StoreApi<TerminalManagerState> = createStore<TerminalManagerState>(() => ({
    known: null,
    pasted: null,
    searching: null,
    pendingRecording: null,
    error: null,
  }));
  readonly #connection: Connection;
  readonly #layout: TerminalsStore;
  readonly #onAction: TerminalManagerOptions['onAction'];
  readonly #views = new Map<TerminalId, TerminalView>();
  readonly #streams = new Map<TerminalId, OpenStream>();
  readonly #isDoubleEscape = createDoubleEscape(() => performance.now());
  readonly #sendInput: ReturnType<typeof createInputSender>;
  readonly #stopListening: readonly (() => void)[];
  #lastSize: TerminalSize = { columns: 80, rows: 24 };
  #stopped = false;

  constructor({ connection, layout, onAction }: TerminalManagerOptions) {
    this.#connection = connection;
    this.#layout = layout;
    this.#onAction = onAction;
    this.#sendInput = createInputSender({
      client: () => this.client,
      onRefused: (ids) => {
        for (const id of ids) exclude(layout, id, text.terminals.excludedBy.lost);
      },
    });
    this.#stopListening = [
      connection.onDidChange(({ status }) => {
        if (status === 'open') void this.#load();
      }),
      layout.subscribe(({ fontSize, tabs }, before) => {
        if (tabs !== before.tabs) this.#followAll();
        if (fontSize !== before.fontSize) for (const view of this.#views.values()) view.setFont(fontSize);
      }),
    ];
    void this.#load();
  }

  /** Null while disconnected. */
  get client(): Client | null {
    const state = this.#connection.state();
    return state.status === 'open' ? state.client : null;
  }

  get known(): ReadonlyMap<TerminalId, Terminal> {
    return this.state.getState().known ?? nothing;
  }

  view(id: TerminalId): TerminalView {
    const view = this.#views.get(id) ?? this.#makeView(id);
    this.#views.set(id, view);
    return view;
  }

  async open(nodeId: NodeId): Promise<Terminal | null> {
    const size = this.#lastSize;
    const opened = await this.#callForUser((client) => client.call('terminals.open', { nodeId, size }));
    if (opened === null) return null;
    this.state.setState({ error: null });
    this.#update(opened);
    return opened;
  }

  /** Ends the shell and removes its pane. */
  close(id: TerminalId): void {
    void this.#call((client) => client.call('terminals.close', { id }));
    this.#remove(id);
  }

  reconnect(id: TerminalId): void {
    void this.#callForUser((client) => client.call('terminals.reconnect', { id }));
  }

  record(id: TerminalId, on: boolean): void {
    this.state.setState({ pendingRecording: null });
    void this.#callForUser((client) => client.call('terminals.record', { id, on })).then(
      (terminal) => terminal && this.#update(terminal),
    );
  }

  /** Sends the confirmed paste. */
  paste(): void {
    const { pasted } = this.state.getState();
    this.state.setState({ pasted: null });
    if (pasted !== null) this.#views.get(pasted.at)?.paste(pasted.what.text);
  }

  act(id: TerminalId, action: TerminalAction): void {
    if (action === 'copy') this.#views.get(id)?.copy();
    else if (action === 'search') this.state.setState({ searching: id });
    else this.#onAction(action, id);
  }

  /** Stops the broadcast on a double Esc. @returns whether the key was handled. */
  handleKey(key: string): boolean {
    if (this.#layout.getState().broadcast === null || !this.#isDoubleEscape(key)) return false;
    stopBroadcast(this.#layout);
    return true;
  }

  refreshTheme(): void {
    for (const view of this.#views.values()) view.setTheme();
  }

  /** Releases everything. Responses that arrive later are ignored. */
  stop(): void {
    this.#stopped = true;
    for (const end of this.#stopListening) end();
    for (const stream of this.#streams.values()) stream.close();
    for (const view of this.#views.values()) view.dispose();
  }

  refuse({ message, fix }: { readonly message: string; readonly fix: string }): void {
    this.state.setState({ error: { code: 'bad-input', message, fix: [fix], retryable: false } });
  }

  /** Like `#call`, for user actions: shows an error if there is no connection. */
  async #callForUser<T>(work: (client: Client) => Promise<T>): Promise<T | null> {
    if (this.client !== null) return this.#call(work);
    this.state.setState({ error: { code: 'internal', ...text.notConnected, retryable: true } });
    return null;
  }

  async #call<T>(work: (client: Client) => Promise<T>): Promise<T | null> {
    const { client } = this;
    try {
      const answer = client === null ? null : await work(client);
      return this.#stopped ? null : answer;
    } catch (error) {
      this.#fail(error);
      return null;
    }
  }

  #fail(error: unknown): void {
    if (!isConnectionLost(error)) this.state.setState({ error: toWireError(error) });
  }

  #update(terminal: Terminal): void {
    this.state.setState({ known: new Map([...this.known, [terminal.id, terminal]]) });
    const { kind } = terminal.state;
    if (kind === 'lost' || kind === 'ended')
      exclude(this.#layout, terminal.id, text.terminals.excludedBy[kind]);
  }

  #remove(id: TerminalId): void {
    this.#streams.get(id)?.close();
    this.#streams.delete(id);
    this.#views.get(id)?.dispose();
    this.#views.delete(id);
    this.state.setState({ known: new Map([...this.known].filter(([other]) => other !== id)) });
    keepPanes(this.#layout, (other) => other !== id);
  }

  #onInput(at: TerminalId, bytes: Uint8Array): void {
    const { broadcast } = this.#layout.getState();
    const tab = shownTab(this.#layout.getState());
    const panes = tab === null ? [] : terminalsOf(tab.root);
    const asks = (id: TerminalId) => this.#views.get(id)?.asks ?? false;
    this.#sendInput(targetsOf({ at, panes, broadcast, known: this.known, asks }), bytes);
  }

  #onPaste(at: TerminalId, raw: string): void {
    const what = parsePaste(raw);
    if (what.asks) this.state.setState({ pasted: { at, what } });
    else this.#views.get(at)?.paste(what.text);
  }

  #makeView(id: TerminalId): TerminalView {
    return new TerminalView({
      label: text.terminals.inputOf(this.known.get(id)?.hostname ?? ''),
      fontSize: this.#layout.getState().fontSize,
      onKeys: (bytes) => this.#onInput(id, bytes),
      onSize: (size) => {
        this.#lastSize = size;
        void this.#call((client) => client.call('terminals.resize', { id, size }));
      },
      onPaste: (raw) => this.#onPaste(id, raw),
      onAction: (action) => this.act(id, action),
      onKey: (key) => this.handleKey(key),
      onFocus: () => this.#layout.setState({ focused: id }),
    });
  }

  #onItem(id: TerminalId, item: TerminalItem): void | Promise<void> {
    if (item.type === 'state') return this.#update(item.terminal);
    const view = this.view(id);
    if (item.missing > 0)
      void view.write(new TextEncoder().encode(text.terminals.missing(item.missing)), true);
    return view.write(fromBase64(item.data), item.replayed);
  }

  /** Streams a terminal from its start, which replays the output shown before. */
  #follow(client: Client, id: TerminalId): void {
    const shown = this.#views.get(id);
    // It may have been resized while disconnected.
    if (shown !== undefined) void this.#call(() => client.call('terminals.resize', { id, size: shown.size }));
    this.view(id).reset();
    const stream = client.stream(
      'terminals.output',
      { id },
      {
        onItem: (item) => this.#onItem(id, item),
        onEnd: (error) => {
          this.#streams.delete(id);
          if (error?.code === 'not-found') this.#remove(id);
          else if (error !== null) this.#fail(error);
        },
      },
    );
    this.#streams.set(id, stream);
  }

  #followAll(): void {
    const { client } = this;
    if (client === null || this.state.getState().known === null) return;
    for (const id of laidOut(this.#layout.getState())) {
      // A shell that has exited has no new output, so it is only streamed once.
      const isOver = this.known.get(id)?.state.kind === 'ended';
      if (!this.#streams.has(id) && !(isOver && this.#views.has(id))) this.#follow(client, id);
    }
  }

  /** Loads the open terminals, and streams those that have a pane. */
  async #load(): Promise<void> {
    this.#streams.clear();
    const list = await this.#call((client) => client.call('terminals.list', {}));
    if (list === null) return;
    const known = new Map(list.map((terminal) => [terminal.id, terminal]));
    this.state.setState({ known, error: null });
    keepPanes(this.#layout, (id) => known.has(id));
    this.#followAll();
  }
}
