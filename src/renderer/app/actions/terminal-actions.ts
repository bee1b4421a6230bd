import type { FleetCluster } from '../../../shared/contract/fleet.ts';
import type { Terminal } from '../../../shared/contract/terminals.ts';
import type { NodeId, TerminalId } from '../../../shared/model/ids.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { text } from '../../../shared/words/text.ts';
import type { TerminalAction } from '../../features/terminals/keys.ts';
import { terminalsOf } from '../../stores/view/terminal-layout.ts';
import { shownTab, type TerminalsState } from '../../stores/view/terminals-store.ts';
import type { Action } from './action.ts';

export interface TerminalActionsRequest {
  readonly layout: TerminalsState;
  readonly terminals: ReadonlyMap<TerminalId, Terminal>;
  /** Per host, the number of open terminals that have no pane in this window. */
  readonly hidden: ReadonlyMap<NodeId, number>;
  /** Does the same as the keyboard shortcut for `action`. */
  readonly onAct: (at: TerminalId, action: TerminalAction) => void;
  readonly onFont: (step: -1 | 0 | 1) => void;
  /** Includes a pane in the broadcast, or excludes it. */
  readonly onTarget: (id: TerminalId, receives: boolean) => void;
  readonly onSend: (to: Terminal) => void;
  readonly onClose: (id: TerminalId) => void;
  readonly onReconnect: (id: TerminalId) => void;
  readonly onOpenAgain: (ended: Terminal) => void;
  /** The cluster of a host, if it is a server. */
  readonly clusterOfServer: (nodeId: NodeId) => Pick<FleetCluster, 'distribution' | 'dataDir'> | undefined;
  /** Types text without pressing Enter. */
  readonly onType: (id: TerminalId, text: string) => void;
  readonly onShowHidden: (nodeId: NodeId) => void;
}

const labels = text.terminals;
const group = 'do' as const;

export function terminalActions(request: TerminalActionsRequest): readonly Action[] {
  return [
    ...paneActions(request),
    ...commandActions(request),
    ...broadcastActions(request),
    ...tabActions(request),
    ...fontActions(request),
    ...hiddenActions(request),
  ];
}

function activeTerminal({ layout, terminals }: TerminalActionsRequest): Terminal | null {
  return (layout.focused === null ? undefined : terminals.get(layout.focused)) ?? null;
}

function paneActions(request: TerminalActionsRequest): readonly Action[] {
  const active = activeTerminal(request);
  const on = (handler: (terminal: Terminal) => void) => ({
    group,
    detail: active?.hostname ?? '',
    disabledReason: active === null ? text.palette.disabled.noTerminal : undefined,
    run: () => active !== null && handler(active),
  });
  const act = (action: TerminalAction) => on(({ id }) => request.onAct(id, action));
  const isRecording = active?.recording?.stopped === null;
  const { keys } = labels;
  return [
    { id: 'terminal.right', title: labels.splitRight, keys: keys.right, ...act('split-right') },
    { id: 'terminal.down', title: labels.splitDown, keys: keys.down, ...act('split-down') },
    {
      id: 'terminal.record',
      title: isRecording ? labels.stopRecord : labels.record,
      keys: keys.record,
      ...act('record'),
    },
    { id: 'terminal.find', title: labels.find, keywords: 'search', keys: keys.find, ...act('search') },
    { id: 'terminal.send', title: labels.sendFile, keywords: 'send copy', ...on(request.onSend) },
    ...(active?.state.kind === 'lost'
      ? [{ id: 'terminal.retry', title: labels.retryNow, ...on(({ id }) => request.onReconnect(id)) }]
      : []),
    ...(active?.state.kind === 'ended'
      ? [{ id: 'terminal.again', title: labels.reopen, ...on(request.onOpenAgain) }]
      : []),
    { id: 'terminal.close', title: labels.closePane, ...on(({ id }) => request.onClose(id)) },
  ];
}

function commandActions(request: TerminalActionsRequest): readonly Action[] {
  const active = activeTerminal(request);
  const cluster = active === null ? undefined : request.clusterOfServer(active.nodeId);
  if (active === null || cluster === undefined) return [];
  const { distribution, dataDir } = cluster;
  const kubectl = `sudo ${dataPathsOf(distribution, dataDir).kubectl} --kubeconfig ${traitsOf(distribution).kubeconfigFile}`;
  return ['get nodes', 'get pods -A'].map((words) => ({
    id: `terminal.kubectl ${words}`,
    group,
    title: labels.typeCommand(`kubectl ${words}`),
    detail: active.hostname,
    run: () => request.onType(active.id, `${kubectl} ${words}`),
  }));
}

function broadcastActions(request: TerminalActionsRequest): readonly Action[] {
  const { layout, terminals } = request;
  const { broadcast } = layout;
  const tab = shownTab(layout);
  const panes = tab === null ? [] : terminalsOf(tab.root);
  const active = activeTerminal(request);
  const isOn = broadcast !== null;
  const targets = panes.flatMap((id): readonly Action[] => {
    const hostname = terminals.get(id)?.hostname;
    if (broadcast === null || hostname === undefined) return [];
    const isExcluded = broadcast.excluded.has(id);
    return [
      {
        id: `terminal.target ${id}`,
        group,
        title: isExcluded ? labels.include(hostname) : labels.exclude(hostname),
        ...(id === active?.id && !isExcluded && { keys: labels.excludeKeys }),
        run: () => request.onTarget(id, isExcluded),
      },
    ];
  });
  return [
    {
      id: 'terminal.broadcast',
      group,
      title: isOn ? labels.stopBroadcast : labels.broadcast,
      keys: isOn ? labels.stopKeys : labels.keys.broadcast,
      disabledReason: disabledReasonOf(active, isOn || panes.length > 1, text.palette.disabled.onePane),
      run: () => active !== null && request.onAct(active.id, 'broadcast'),
    },
    ...targets,
  ];
}

/** These actions need an active pane, plus a condition of their own. */
function disabledReasonOf(
  active: Terminal | null,
  isPossible: boolean,
  otherwise: string,
): string | undefined {
  if (active === null) return text.palette.disabled.noTerminal;
  return isPossible ? undefined : otherwise;
}

function tabActions(request: TerminalActionsRequest): readonly Action[] {
  const active = activeTerminal(request);
  const disabledReason = disabledReasonOf(
    active,
    request.layout.tabs.length > 1,
    text.palette.disabled.oneTab,
  );
  const go = (action: TerminalAction) => ({
    group,
    disabledReason: disabledReason,
    run: () => active !== null && request.onAct(active.id, action),
  });
  return [
    { id: 'terminal.next', title: labels.nextTab, keys: labels.keys.nextTab, ...go('next-tab') },
    { id: 'terminal.last', title: labels.previousTab, keys: labels.keys.previousTab, ...go('last-tab') },
  ];
}

function fontActions({ onFont }: TerminalActionsRequest): readonly Action[] {
  const { keys } = labels;
  return [
    { id: 'terminal.larger', group, title: labels.larger, keys: keys.larger, run: () => onFont(1) },
    { id: 'terminal.smaller', group, title: labels.smaller, keys: keys.smaller, run: () => onFont(-1) },
    { id: 'terminal.usual', group, title: labels.resetFont, keys: keys.resetFont, run: () => onFont(0) },
  ];
}

/** Actions that show open terminals which have no pane in this window. */
function hiddenActions({ hidden, terminals, onShowHidden }: TerminalActionsRequest): readonly Action[] {
  return [...hidden].map(([nodeId, count]): Action => {
    const hostname = [...terminals.values()].find((terminal) => terminal.nodeId === nodeId)?.hostname ?? '';
    return {
      id: `terminal.hidden ${nodeId}`,
      group,
      title: labels.showHidden(hostname),
      detail: labels.hidden(count),
      run: () => onShowHidden(nodeId),
    };
  });
}
