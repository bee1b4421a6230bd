import './panes.css';
import './terminals.css';
import { type KeyboardEvent, useEffect, useState } from 'react';
import { useStore } from 'zustand';
import type { FleetNode, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { Terminal } from '../../../shared/contract/terminals.ts';
import type { NodeId, TerminalId } from '../../../shared/model/ids.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { text } from '../../../shared/words/text.ts';
import type { Live } from '../../stores/projections/live.ts';
import { boxesOf, terminalsOf } from '../../stores/view/terminal-layout.ts';
import { shownTab, type TerminalsStore } from '../../stores/view/terminals-store.ts';
import { toggleMark, type ViewStore } from '../../stores/view/view-store.ts';
import { ConfirmDialog } from '../../ui/dialog.tsx';
import { Freshness } from '../../ui/freshness.tsx';
import { isDialogOpen } from '../../ui/keyboard.ts';
import { Legend, type MarkName } from '../../ui/mark.tsx';
import { Fix, Note } from '../../ui/notes/note.tsx';
import { useNow } from '../../ui/time.ts';
import { receiversOf } from './broadcast.ts';
import { BroadcastBar } from './broadcast-bar.tsx';
import { HostList } from './host-list.tsx';
import type { Pasted } from './input.ts';
import { actionOf } from './keys.ts';
import { Pane, type PaneProps } from './pane.tsx';
import { type Scope, scopeOf } from './scope.ts';
import { TabBar } from './tab-bar.tsx';
import { paneNumbers, TerminalActions } from './terminal-actions.ts';
import type { TerminalManager } from './terminal-manager.ts';
import { TransferList } from './transfer-list.tsx';
import type { Transfers } from './transfers.ts';

const words = text.terminals;
const marks = ['active', 'installing', 'failed', 'pending', 'draining', 'removed'] as const;

export interface TerminalsScreenProps {
  readonly live: Live<FleetSnapshot>;
  /** The id of a cluster or a site. */
  readonly placeId: string;
  /** A host to open a terminal on right away. The callback below clears it. */
  readonly requestedHost: NodeId | null;
  readonly onRequestHandled: () => void;
  readonly manager: TerminalManager;
  readonly transfers: Transfers;
  /** Opens the browser's file dialog. */
  readonly onChooseFile: (take: (files: readonly File[]) => void) => void;
  readonly layout: TerminalsStore;
  readonly view: ViewStore;
}

export function TerminalsScreen(props: TerminalsScreenProps) {
  const { live, placeId, manager, layout, view, requestedHost, onRequestHandled } = props;
  const now = useNow();
  const { known, error } = useStore(manager.state);
  const only = useStore(view, (state) => state.mark);
  const scope = live.known === null ? null : scopeOf(live.known, placeId);
  const theme = useStore(view, (state) => state.theme);
  const [actions] = useState(() => new TerminalActions(manager, layout));
  // biome-ignore lint/correctness/useExhaustiveDependencies: the theme changes the CSS colors that the terminals read.
  useEffect(() => manager.refreshTheme(), [manager, theme]);
  const host = live.known?.nodes.find(({ id }) => id === requestedHost);
  const ready = known !== null;
  useEffect(() => {
    if (host === undefined || !ready) return;
    onRequestHandled();
    void actions.openOn(host.id, false);
  }, [actions, host, ready, onRequestHandled]);
  const counts = new Map<MarkName, number>(
    marks.map((mark) => [mark, scope?.nodes.filter(({ status }) => status === mark).length ?? 0]),
  );
  return (
    <>
      <main
        className="terminals"
        aria-label={scope === null ? words.title : words.of(scope.name)}
        onKeyDown={(event) => handleScreenKey(event, manager, layout)}
      >
        <h1 className="hidden">{scope === null ? words.title : words.of(scope.name)}</h1>
        {scope === null || known === null ? (
          <p className="terminals-empty prose">
            {live.known === null || known === null ? '' : words.noHosts}
          </p>
        ) : (
          <Workspace {...props} scope={scope} known={known} actions={actions} only={only} />
        )}
        {error === null ? null : (
          <div className="terminals-error">
            <Note tone="red" mark="blocks" title={error.message} tag={error.code}>
              <Fix of={error} />
              <button
                type="button"
                className="btn slim"
                onClick={() => manager.state.setState({ error: null })}
              >
                {words.dismiss}
              </button>
            </Note>
          </div>
        )}
      </main>
      <Legend counts={counts} only={only} onToggle={(mark) => toggleMark(view, mark)}>
        <span className="small muted broadcast-legend">
          <span className="broadcast-border" aria-hidden="true" /> {words.doubleBorder}
        </span>
        <Freshness live={live} takenAt={live.known?.takenAt ?? null} nowMs={now} />
      </Legend>
    </>
  );
}

/** Handles shortcuts anywhere on the screen. Keys that a terminal has handled do not get here. */
export function handleScreenKey(
  event: KeyboardEvent,
  manager: TerminalManager,
  layout: TerminalsStore,
): void {
  // Dialogs are children of this element and handle their own keys.
  if (isDialogOpen()) return;
  const action = actionOf(event.nativeEvent);
  const { focused } = layout.getState();
  if (action === 'leave' || action === 'copy' || focused === null) return;
  if (action === null && !manager.handleKey(event.key)) return;
  if (action !== null) manager.act(focused, action);
  event.preventDefault();
}

type WorkspaceProps = TerminalsScreenProps & {
  readonly scope: Scope;
  readonly known: ReadonlyMap<TerminalId, Terminal>;
  readonly actions: TerminalActions;
  readonly only: string | null;
};

function Workspace({
  live,
  scope,
  known,
  actions,
  only,
  manager,
  transfers,
  layout,
  onChooseFile,
}: WorkspaceProps) {
  const layoutState = useStore(layout);
  const searching = useStore(manager.state, (state) => state.searching);
  const tab = shownTab(layoutState);
  const ids = tab === null ? [] : terminalsOf(tab.root);
  const panes = ids.flatMap((id) => known.get(id) ?? []);
  const receivers = receiversOf({ panes: ids, broadcast: layoutState.broadcast, known });
  const nodeOf = (id: NodeId): FleetNode | undefined => live.known?.nodes.find((node) => node.id === id);
  const focused = (layoutState.focused === null ? undefined : known.get(layoutState.focused)) ?? null;
  const boxes = tab === null ? new Map() : boxesOf(tab.root);
  const promptingHost = usePasswordPrompt(manager, layoutState.broadcast === null ? [] : receivers);
  const act = (action: Parameters<typeof manager.act>[1]) =>
    layoutState.focused !== null && manager.act(layoutState.focused, action);
  return (
    <>
      <TabBar
        layout={layout}
        tabs={layoutState.tabs}
        shown={tab}
        known={known}
        focused={focused}
        isBroadcasting={layoutState.broadcast !== null}
        onAction={act}
        onSend={() => focused !== null && onChooseFile((chosen) => transfers.add(focused, chosen))}
      />
      {layoutState.broadcast === null ? null : (
        <BroadcastBar
          layout={layout}
          panes={panes}
          receivers={receivers}
          excluded={layoutState.broadcast.excluded}
          nodeOf={nodeOf}
          promptingHost={promptingHost === null ? null : (known.get(promptingHost)?.hostname ?? null)}
          onExcludePane={() => act('exclude')}
        />
      )}
      <HostList
        scope={scope}
        only={only}
        panes={paneNumbers(panes)}
        hidden={actions.hidden()}
        broadcasting={layoutState.broadcast !== null}
        onOpen={(host, inNewTab) => void actions.openOn(host.id, inNewTab)}
        onShow={(host) => actions.showHidden(host.id)}
      />
      <section className="panes" aria-label={words.panes}>
        {panes.length === 0 ? <Empty /> : null}
        {panes.map((terminal) => (
          <Pane
            key={terminal.id}
            terminal={terminal}
            node={nodeOf(terminal.nodeId)}
            box={boxes.get(terminal.id)}
            manager={manager}
            isFocused={terminal.id === layoutState.focused}
            broadcast={broadcastStateOf(terminal.id, receivers, layoutState.broadcast !== null)}
            isSearched={terminal.id === searching}
            onDrop={(dropped) => transfers.add(terminal, dropped)}
            onOpenAgain={() => void actions.reopen(terminal)}
          />
        ))}
      </section>
      <TransferList transfers={transfers} />
      <Dialogs manager={manager} actions={actions} known={known} />
    </>
  );
}

function broadcastStateOf(
  id: TerminalId,
  receivers: readonly TerminalId[],
  isOn: boolean,
): PaneProps['broadcast'] {
  if (!isOn) return null;
  return receivers.includes(id) ? 'receives' : 'excluded';
}

function Dialogs({ manager, actions, known }: Pick<WorkspaceProps, 'manager' | 'actions' | 'known'>) {
  const { pasted, pendingRecording } = useStore(manager.state);
  const terminal = pendingRecording === null ? undefined : known.get(pendingRecording);
  if (pasted !== null) {
    return (
      <PasteDialog
        pasted={pasted.what}
        hostnames={actions.hostnamesAt(pasted.at)}
        onPaste={() => manager.paste()}
        onClose={() => manager.state.setState({ pasted: null })}
      />
    );
  }
  if (terminal === undefined) return null;
  return (
    <RecordDialog
      terminal={terminal}
      onRecord={() => manager.record(terminal.id, true)}
      onClose={() => manager.state.setState({ pendingRecording: null })}
    />
  );
}

/** Polls for the first of these terminals that shows a password prompt. */
function usePasswordPrompt(manager: TerminalManager, receivers: readonly TerminalId[]): TerminalId | null {
  const [promptingHost, setPromptingHost] = useState<TerminalId | null>(null);
  const key = receivers.join();
  // biome-ignore lint/correctness/useExhaustiveDependencies: the key stands for the list, which is a new array on each render.
  useEffect(() => {
    if (receivers.length === 0) return setPromptingHost(null);
    const check = () => setPromptingHost(receivers.find((id) => manager.view(id).asks) ?? null);
    check();
    const timer = setInterval(check, 250);
    return () => clearInterval(timer);
  }, [manager, key]);
  return promptingHost;
}

function Empty() {
  return (
    <div className="panes-empty">
      <h2>{words.empty}</h2>
      <p className="prose">{words.emptyHint}</p>
    </div>
  );
}

const SHOWN_LINES = 14;

export interface PasteDialogProps {
  readonly pasted: Pasted;
  readonly hostnames: readonly string[];
  readonly onPaste: () => void;
  readonly onClose: () => void;
}

function PasteDialog({ pasted, hostnames, onPaste, onClose }: PasteDialogProps) {
  const { lines } = pasted;
  const more = lines.length - SHOWN_LINES;
  return (
    <ConfirmDialog
      title={words.pasteTitle(lines.length)}
      cancelLabel={words.doNotPaste}
      answers={[{ label: words.doPaste(lines.length), tone: 'primary', onAnswer: onPaste }]}
      onClose={onClose}
    >
      <p className="prose">{words.pasteBody(hostnames.join(', '))}</p>
      <ol className="paste-lines mono">
        {lines.slice(0, SHOWN_LINES).map((line, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: a line has no identity other than its number.
          <li key={index}>{visible(line)}</li>
        ))}
      </ol>
      {more > 0 ? <p className="small muted">{words.pasteMore(more)}</p> : null}
    </ConfirmDialog>
  );
}

export interface RecordDialogProps {
  readonly terminal: Terminal;
  readonly onRecord: () => void;
  readonly onClose: () => void;
}

function RecordDialog({ terminal, onRecord, onClose }: RecordDialogProps) {
  return (
    <ConfirmDialog
      title={words.recordTitle}
      cancelLabel={words.doNotRecord}
      answers={[{ label: words.record, tone: 'primary', onAnswer: onRecord }]}
      onClose={onClose}
    >
      <p className="prose">{words.recordBody(terminal.hostname)}</p>
    </ConfirmDialog>
  );
}
