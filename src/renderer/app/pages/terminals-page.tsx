import { useEffect, useState } from 'react';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { Connection } from '../../api/connection.ts';
import { runAction, TerminalActions } from '../../features/terminals/terminal-actions.ts';
import { TerminalManager } from '../../features/terminals/terminal-manager.ts';
import { TerminalsScreen } from '../../features/terminals/terminals-screen.tsx';
import type { Transfers } from '../../features/terminals/transfers.ts';
import type { Live } from '../../stores/projections/live.ts';
import {
  createTerminalsStore,
  exclude,
  include,
  stepFont,
  type TerminalsStore,
} from '../../stores/view/terminals-store.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import type { Action } from '../actions/action.ts';
import { useActions } from '../actions/action.ts';
import { terminalActions } from '../actions/terminal-actions.ts';
import { chooseFiles } from '../file-drop.tsx';
import { hashOf } from '../route.ts';

export interface TerminalsPageProps {
  readonly placeId: string;
  readonly nodeId: NodeId | null;
  readonly connection: Connection;
  readonly live: Live<FleetSnapshot>;
  readonly view: ViewStore;
  /** File transfers continue when the user leaves this screen. */
  readonly files: Transfers;
}

interface Opened {
  readonly manager: TerminalManager;
  readonly layout: TerminalsStore;
}

/** The layout survives navigation and reloads. The shells also survive closing the window. */
export function TerminalsPage({ placeId, nodeId, connection, live, view, files }: TerminalsPageProps) {
  const opened = useTerminalManager(connection, placeId);
  useActions(() => (opened === null ? [] : actionsOn(opened, files, live.known)));
  if (opened === null) return null;
  return (
    <TerminalsScreen
      manager={opened.manager}
      layout={opened.layout}
      transfers={files}
      onChooseFile={chooseAny}
      live={live}
      placeId={placeId}
      requestedHost={nodeId}
      // Remove the node from the URL, or a reload would open another terminal.
      onRequestHandled={() => location.replace(hashOf({ screen: 'terminals', placeId, nodeId: null }))}
      view={view}
    />
  );
}

function chooseAny(onFiles: (files: readonly File[]) => void): void {
  chooseFiles('', onFiles);
}

function actionsOn(
  { manager, layout }: Opened,
  files: Transfers,
  fleet: FleetSnapshot | null,
): readonly Action[] {
  const actions = new TerminalActions(manager, layout);
  return terminalActions({
    layout: layout.getState(),
    terminals: manager.known,
    hidden: actions.hidden(),
    onAct: (at, action) => manager.act(at, action),
    onFont: (step) => stepFont(layout, step),
    onTarget: (id, receives) => (receives ? include(layout, id) : exclude(layout, id, null)),
    onSend: (to) => chooseAny((selected) => files.add(to, selected)),
    onClose: (id) => manager.close(id),
    onReconnect: (id) => manager.reconnect(id),
    onOpenAgain: (ended) => void actions.reopen(ended),
    clusterOfServer: (nodeId) => {
      const server = fleet?.nodes.find(({ id, role }) => id === nodeId && role === 'server');
      return fleet?.clusters.find(({ id }) => id === server?.clusterId);
    },
    onType: (id, text) => manager.view(id).paste(text),
    onShowHidden: (nodeId) => actions.showHidden(nodeId),
  });
}

function useTerminalManager(connection: Connection, placeId: string): Opened | null {
  const [opened, setOpened] = useState<Opened | null>(null);
  useEffect(() => {
    const layout = createTerminalsStore({
      read: () => sessionStorage.getItem(`muster.terminals.${placeId}`),
      write: (text) => sessionStorage.setItem(`muster.terminals.${placeId}`, text),
    });
    const manager: TerminalManager = new TerminalManager({
      connection,
      layout,
      onAction: (action, at) => runAction(manager, layout, at, action),
    });
    setOpened({ manager, layout });
    return () => manager.stop();
  }, [connection, placeId]);
  return opened;
}
