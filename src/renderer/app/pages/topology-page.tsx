import { useEffect, useMemo } from 'react';
import { useStore } from 'zustand';
import { toWireError, type WireError } from '../../../shared/model/error.ts';
import type { ClusterId, NodeId, SiteId } from '../../../shared/model/ids.ts';
import {
  changedPlacements,
  type HostPlacement,
  isSamePlacement,
} from '../../../shared/rules/placement/placement.ts';
import { clusterRefusal, saveRefusal } from '../../../shared/rules/placement/refusal.ts';
import { isSameSetting, settingNames } from '../../../shared/rules/placement/settings.ts';
import { text } from '../../../shared/words/text.ts';
import { type Client, isConnectionLost } from '../../api/client.ts';
import type { Connection } from '../../api/connection.ts';
import {
  areRemovable,
  buildCanvas,
  type Canvas,
  conflictingHosts,
  describeHosts,
  draftOf,
  hasChanges,
  rebaseDraft,
} from '../../features/topology/canvas/canvas.ts';
import { draftTemplate } from '../../features/topology/editing/draft-edits.ts';
import { hostActions } from '../../features/topology/editing/host-actions.ts';
import { fitToView } from '../../features/topology/editing/selection.ts';
import type { TopologyRequests } from '../../features/topology/requests.ts';
import { TopologyScreen } from '../../features/topology/topology-screen.tsx';
import type { FleetStore } from '../../stores/projections/fleet-store.ts';
import {
  type DraftState,
  type Edit,
  markSaved,
  redo,
  type TopologyStore,
  undo,
} from '../../stores/view/topology-store.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import { isTyping } from '../../ui/keyboard.ts';
import { useActions } from '../actions/action.ts';
import { squareActions, topologyActions } from '../actions/topology-actions.ts';
import { saveText } from '../download.ts';
import { focusWhenShown } from '../focus.ts';
import { goToTerminal } from '../route.ts';
import type { SiteDialog } from '../site/site-dialogs.tsx';
import { notConnected, useConnection } from '../use-connection.ts';

export interface TopologyPageProps {
  readonly clusterId: ClusterId;
  readonly connection: Connection;
  readonly fleet: FleetStore;
  readonly store: TopologyStore;
  readonly view: ViewStore;
  readonly onPlan: (clusterId: ClusterId) => void;
  readonly onLeave: () => void;
  readonly onOpenDialog: (dialog: SiteDialog) => void;
}

export function TopologyPage(props: TopologyPageProps) {
  const { clusterId, connection, fleet, store, onPlan } = props;
  const live = useStore(fleet);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  // biome-ignore lint/correctness/useExhaustiveDependencies: a new object makes the screen reload after reconnecting.
  const requests = useMemo(
    () => topologyRequests(connection, store, props.onOpenDialog),
    [connection, store, client],
  );
  useEffect(() => {
    const handlers: Readonly<Record<string, () => void>> = {
      z: () => undo(store),
      'shift+z': () => redo(store),
      y: () => redo(store),
      s: () => void saveTopology(props),
      enter: () => void saveTopology(props).then((saved) => saved && onPlan(clusterId)),
    };
    const onKey = (event: KeyboardEvent) => {
      if (!(event.ctrlKey || event.metaKey) || event.altKey) return;
      if (isTyping(event)) return;
      const handler = handlers[`${event.shiftKey ? 'shift+' : ''}${event.key.toLowerCase()}`];
      if (handler === undefined) return;
      event.preventDefault();
      handler();
    };
    addEventListener('keydown', onKey);
    return () => removeEventListener('keydown', onKey);
  });
  const review = () => void saveTopology(props).then((saved) => saved && onPlan(clusterId));
  useActions(squareActions);
  useActions(() =>
    topologyActions({
      store,
      onSave: () => void saveTopology(props),
      onPlan: review,
      onSiteFile: () => void exportSiteFile(props),
      onTemplate: (template) => {
        const canvas = canvasIn(fleet, clusterId, store);
        if (canvas !== null) draftTemplate(store, canvas, template);
      },
      onTemplates: () => focusWhenShown('.template'),
      onFitToView: () => {
        const shown = document.querySelector('main.topology');
        if (shown !== null) fitToView(store, shown);
      },
      ...selectionState(props),
      hasUnsavedChanges: hasDraft(props),
      refusal: whyNotSaved(props),
    }),
  );
  return (
    <TopologyScreen
      live={live}
      clusterId={clusterId}
      store={store}
      view={props.view}
      onSave={() => void saveTopology(props)}
      onPlan={() => onPlan(clusterId)}
      onSiteFile={() => void exportSiteFile(props)}
      onLeave={props.onLeave}
      requests={requests}
    />
  );
}

function hasDraft({ fleet, clusterId, store }: TopologyPageProps): boolean {
  const canvas = canvasIn(fleet, clusterId, store);
  return canvas !== null && hasChanges(canvas);
}

function selectionState({ fleet, clusterId, store }: TopologyPageProps) {
  const { disabled } = text.palette;
  const canvas = canvasIn(fleet, clusterId, store);
  const { selected } = store.getState();
  const hosts = canvas?.hosts.filter(({ node }) => selected.has(node.id)) ?? [];
  if (canvas === null || hosts.length === 0)
    return { selection: '', moves: [], removalRefusal: disabled.noneSelected };
  const removalRefusal = areRemovable(hosts) ? null : disabled.hasRole;
  return { selection: describeHosts(hosts), moves: hostActions(canvas, store, hosts), removalRefusal };
}

/** Why the draft cannot be saved, or null. */
function whyNotSaved({ fleet, clusterId, store }: TopologyPageProps): string | null {
  const canvas = canvasIn(fleet, clusterId, store);
  if (canvas === null) return null;
  if (conflictingHosts(canvas, store.getState().base).length > 0) return text.topology.conflict;
  const refusal = hasChanges(canvas)
    ? saveRefusal(canvas.placement, canvas.hosts)
    : clusterRefusal(canvas.placement);
  return refusal?.message ?? null;
}

async function exportSiteFile({ clusterId, connection, fleet, store }: TopologyPageProps): Promise<void> {
  const siteId = fleet.getState().known?.clusters.find(({ id }) => id === clusterId)?.siteId;
  if (siteId === undefined) return;
  const state = connection.state();
  if (state.status !== 'open') return store.setState({ error: notConnected });
  try {
    const { fileName, text } = await state.client.call('topology.siteFile', { siteId });
    saveText(text, { fileName, type: 'application/yaml' });
    store.setState({ error: null, saved: false });
  } catch (error) {
    store.setState({ error: toWireError(error) });
  }
}

/** How long to wait for the snapshot that follows a save. It never comes if the connection is lost. */
const SNAPSHOT_TIMEOUT_MS = 5000;

export interface SaveRequest {
  readonly clusterId: ClusterId;
  readonly connection: Pick<Connection, 'state'>;
  readonly fleet: FleetStore;
  readonly store: TopologyStore;
}

/**
 * Saves the draft and waits until the fleet snapshot includes it.
 * @returns whether everything is saved.
 */
export async function saveTopology({ clusterId, connection, fleet, store }: SaveRequest): Promise<boolean> {
  const canvas = canvasIn(fleet, clusterId, store);
  if (canvas === null || store.getState().saving) return false;
  if (!hasChanges(canvas)) return clusterRefusal(canvas.placement) === null;
  if (conflictingHosts(canvas, store.getState().base).length > 0) return false;
  if (saveRefusal(canvas.placement, canvas.hosts) !== null) return false;
  const state = connection.state();
  if (state.status !== 'open') {
    store.setState({ error: notConnected });
    return false;
  }
  store.setState({ saving: true, error: null });
  const before: DraftState = store.getState();
  try {
    const { revision } = await state.client.call('topology.save', draftOf(canvas));
    await waitForRevision(fleet, canvas.cluster.siteId, revision);
    const current = canvasIn(fleet, clusterId, store);
    if (current !== null)
      markSaved(store, remainingDraft(current, canvas, revertedDuringSave(canvas, before, store.getState())));
    return true;
  } catch (error) {
    store.setState({ error: toWireError(error) });
    return false;
  } finally {
    store.setState({ saving: false });
  }
}

/** The cluster with this window's draft applied. Null if the cluster is unknown. */
function canvasIn(fleet: FleetStore, clusterId: ClusterId, store: TopologyStore): Canvas | null {
  const { known } = fleet.getState();
  return known === null ? null : buildCanvas(known, clusterId, store.getState());
}

/** Waits until the fleet snapshot includes the save. Clearing the draft earlier would show the old topology for a moment. */
async function waitForRevision(fleet: FleetStore, siteId: SiteId, revision: number): Promise<void> {
  const isKnown = () =>
    fleet.getState().known?.sites.some((site) => site.id === siteId && site.revision >= revision) === true;
  if (isKnown()) return;
  const { promise, resolve } = Promise.withResolvers<void>();
  const stop = fleet.subscribe(() => {
    if (isKnown()) resolve();
  });
  const timer = setTimeout(resolve, SNAPSHOT_TIMEOUT_MS);
  await promise;
  clearTimeout(timer);
  stop();
}

/** Changes that the user undid during the save. They were saved anyway, so reverting them is a new change. */
function revertedDuringSave(
  saved: Canvas,
  before: DraftState,
  now: DraftState,
): Pick<DraftState, 'placements' | 'edits'> {
  const placements = saved.hosts.flatMap(
    ({ node: { id }, saved: placement }): readonly [NodeId, HostPlacement][] =>
      before.placements.has(id) && !now.placements.has(id) ? [[id, placement]] : [],
  );
  const edits = [...before.edits].flatMap(([id, { base }]): readonly [NodeId, Edit][] =>
    now.edits.has(id) ? [] : [[id, { base, desired: base }]],
  );
  return { placements: new Map(placements), edits: new Map(edits) };
}

/** Changes made during the save stay in the draft, rebased on the saved state. */
function remainingDraft(
  current: Canvas,
  saved: Canvas,
  reverted: Pick<DraftState, 'placements' | 'edits'>,
): DraftState {
  const sent = changedPlacements(saved.hosts);
  const placements = [...changedPlacements(current.hosts)].filter(([id, placement]) => {
    const sentPlacement = sent.get(id);
    return sentPlacement === undefined || !isSamePlacement(sentPlacement, placement);
  });
  const isSaved = (id: NodeId, { desired }: Edit) =>
    settingNames.every(
      (name) =>
        desired[name] === undefined || isSameSetting(desired[name], saved.edits.get(id)?.desired[name]),
    );
  const edits = [...current.edits].filter(([id, edit]) => !isSaved(id, edit));
  return rebaseDraft(current, {
    placements: new Map([...placements, ...reverted.placements]),
    base: new Map(),
    edits: new Map([...edits, ...reverted.edits]),
  });
}

/** The requests of the topology screen. Errors are shown on the draft. */
export function topologyRequests(
  connection: Connection,
  store: TopologyStore,
  onOpenDialog: TopologyPageProps['onOpenDialog'],
): TopologyRequests {
  /** Ignores a lost connection: it is shown elsewhere, and the caller reads again after reconnecting. */
  const read = async <T,>(request: (client: Client) => Promise<T>): Promise<T | null> => {
    const state = connection.state();
    if (state.status !== 'open') return null;
    try {
      return await request(state.client);
    } catch (error) {
      if (!isConnectionLost(error)) store.setState({ error: toWireError(error) });
      return null;
    }
  };
  /** @returns the error, for a dialog that stays open to show it. */
  const attempt = async (request: (client: Client) => Promise<unknown>): Promise<WireError | null> => {
    const state = connection.state();
    if (state.status !== 'open') return notConnected;
    return request(state.client).then(() => null, toWireError);
  };
  const change = async (request: (client: Client) => Promise<unknown>): Promise<boolean> => {
    const error = await attempt(request);
    if (error !== null) store.setState({ error });
    return error === null;
  };
  return {
    editCluster: (edit) => attempt((client) => client.call('clusters.edit', edit)),
    removeCluster: (clusterId) => attempt((client) => client.call('clusters.remove', { clusterId })),
    removeHosts: (nodeIds) => attempt((client) => client.call('hosts.remove', { nodeIds: [...nodeIds] })),
    terminal: goToTerminal,
    liveState: (cluster) => onOpenDialog({ kind: 'live', cluster }),
    logs: (node) => onOpenDialog({ kind: 'logs', node }),
    host: (nodeId) => read((client) => client.call('topology.host', { nodeId })),
    templates: () => read(async (client) => (await client.call('topology.templates', {})).templates),
    saveTemplate: (template) => change((client) => client.call('topology.saveTemplate', template)),
    deleteTemplate: (name) => change((client) => client.call('topology.deleteTemplate', { name })),
  };
}
