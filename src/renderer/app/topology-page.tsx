import { useEffect, useMemo } from 'react';
import { useStore } from 'zustand';
import { toWireError } from '../../shared/model/error.ts';
import type { ClusterId, NodeId, SiteId } from '../../shared/model/ids.ts';
import { type Place, samePlace, wishesOf } from '../../shared/rules/placing/place.ts';
import { clusterRefusal, saveRefusal } from '../../shared/rules/placing/refusal.ts';
import { sameSetting, settingNames } from '../../shared/rules/placing/settings.ts';
import { text } from '../../shared/words/text.ts';
import type { Connection } from '../api/connection.ts';
import { startFrom } from '../features/topology/editing.ts';
import { movesOf } from '../features/topology/moves.ts';
import {
  areRemovable,
  draftOf,
  isDrawn,
  laidOverAgain,
  overtaken,
  type Sheet,
  sheetOf,
  whoOf,
} from '../features/topology/sheet.ts';
import { showWholeSheet } from '../features/topology/square-moves.ts';
import { TopologyScreen } from '../features/topology/topology-screen.tsx';
import type { FleetStore } from '../stores/projections/fleet-store.ts';
import {
  type Drawing,
  type Edit,
  redo,
  settle,
  type TopologyStore,
  undo,
} from '../stores/view/topology-store.ts';
import type { ViewStore } from '../stores/view/view-store.ts';
import { isTyping } from '../ui/typing.ts';
import { squareActions } from './actions/square-actions.ts';
import { topologyActions } from './actions/topology-actions.ts';
import { useActions } from './actions/use-actions.ts';
import { focusWhenShown } from './focus.ts';
import { saveText } from './save-report.ts';
import { asksOver } from './topology-asks.ts';
import { notConnected, useConnection } from './use-connection.ts';

export interface TopologyPageProps {
  readonly clusterId: ClusterId;
  readonly connection: Connection;
  readonly fleet: FleetStore;
  readonly store: TopologyStore;
  readonly view: ViewStore;
  readonly onPlan: (clusterId: ClusterId) => void;
  readonly onLeave: () => void;
}

/** The topology screen, joined to the app. */
export function TopologyPage(props: TopologyPageProps) {
  const { clusterId, connection, fleet, store, onPlan } = props;
  const live = useStore(fleet);
  const state = useConnection(connection);
  const client = state.status === 'open' ? state.client : null;
  // biome-ignore lint/correctness/useExhaustiveDependencies: whoever looks asks again over another connection.
  const ask = useMemo(() => asksOver(connection, store), [connection, store, client]);
  useEffect(() => {
    const act: Readonly<Record<string, () => void>> = {
      z: () => undo(store),
      'shift+z': () => redo(store),
      y: () => redo(store),
      s: () => void saveTopology(props),
      enter: () => void saveTopology(props).then((saved) => saved && onPlan(clusterId)),
    };
    const onKey = (event: KeyboardEvent) => {
      if (!(event.ctrlKey || event.metaKey) || event.altKey) return;
      if (isTyping(event)) return;
      const does = act[`${event.shiftKey ? 'shift+' : ''}${event.key.toLowerCase()}`];
      if (does === undefined) return;
      event.preventDefault();
      does();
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
      onSiteFile: () => void keepSiteFile(props),
      onTemplate: (template) => {
        const sheet = sheetIn(fleet, clusterId, store);
        if (sheet !== null) startFrom(store, sheet, template);
      },
      onTemplates: () => focusWhenShown('.template'),
      onWholeSheet: () => {
        const shown = document.querySelector('main.topology');
        if (shown !== null) showWholeSheet(store, shown);
      },
      ...aboutChosen(props),
      isDrawn: hasDraft(props),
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
      onSiteFile={() => void keepSiteFile(props)}
      onLeave={props.onLeave}
      ask={ask}
    />
  );
}

function hasDraft({ fleet, clusterId, store }: TopologyPageProps): boolean {
  const sheet = sheetIn(fleet, clusterId, store);
  return sheet !== null && isDrawn(sheet);
}

/** Who is chosen on the sheet, and what can be done with them. */
function aboutChosen({ fleet, clusterId, store }: TopologyPageProps) {
  const { notNow } = text.palette;
  const sheet = sheetIn(fleet, clusterId, store);
  const { chosen } = store.getState();
  const hosts = sheet?.hosts.filter(({ node }) => chosen.has(node.id)) ?? [];
  if (sheet === null || hosts.length === 0)
    return { chosen: '', moves: [], removalRefusal: notNow.noneChosen };
  const removalRefusal = areRemovable(hosts) ? null : notNow.hasRole;
  return { chosen: whoOf(hosts), moves: movesOf(sheet, store, hosts), removalRefusal };
}

/** What keeps the sheet from being saved, in the words of its draft. */
function whyNotSaved({ fleet, clusterId, store }: TopologyPageProps): string | null {
  const sheet = sheetIn(fleet, clusterId, store);
  if (sheet === null) return null;
  if (overtaken(sheet, store.getState().was).length > 0) return text.topology.overtaken;
  const refusal = isDrawn(sheet) ? saveRefusal(sheet.placing, sheet.hosts) : clusterRefusal(sheet.placing);
  return refusal?.says ?? null;
}

async function keepSiteFile({ clusterId, connection, fleet, store }: TopologyPageProps): Promise<void> {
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

/** What is saved, and where what is recorded is known from. */
export interface SaveRequest {
  readonly clusterId: ClusterId;
  readonly connection: Pick<Connection, 'state'>;
  readonly fleet: FleetStore;
  readonly store: TopologyStore;
}

/** Saves what is drawn, and goes on once the window knows it as recorded. @returns whether nothing is unsaved now. */
export async function saveTopology({ clusterId, connection, fleet, store }: SaveRequest): Promise<boolean> {
  const sheet = sheetIn(fleet, clusterId, store);
  if (sheet === null || store.getState().saving) return false;
  if (!isDrawn(sheet)) return clusterRefusal(sheet.placing) === null;
  if (overtaken(sheet, store.getState().was).length > 0) return false;
  if (saveRefusal(sheet.placing, sheet.hosts) !== null) return false;
  const state = connection.state();
  if (state.status !== 'open') {
    store.setState({ error: notConnected });
    return false;
  }
  store.setState({ saving: true, error: null });
  const before: Drawing = store.getState();
  try {
    const { revision } = await state.client.call('topology.save', draftOf(sheet));
    await waitForRevision(fleet, sheet.cluster.siteId, revision);
    const drawn = sheetIn(fleet, clusterId, store);
    if (drawn !== null) settle(store, leftOf(drawn, sheet, takenBack(sheet, before, store.getState())));
    return true;
  } catch (error) {
    store.setState({ error: toWireError(error) });
    return false;
  } finally {
    store.setState({ saving: false });
  }
}

/** The sheet of a cluster as it is drawn in this window; null where the cluster is not known. */
function sheetIn(fleet: FleetStore, clusterId: ClusterId, store: TopologyStore): Sheet | null {
  const { known } = fleet.getState();
  return known === null ? null : sheetOf(known, clusterId, store.getState());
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

/** What was taken back while it was saved: it is recorded by now, so that taking it back is a wish of its own. */
function takenBack(saved: Sheet, before: Drawing, now: Drawing): Pick<Drawing, 'wishes' | 'edits'> {
  const wishes = saved.hosts.flatMap(({ node: { id }, recorded: place }): readonly [NodeId, Place][] =>
    before.wishes.has(id) && !now.wishes.has(id) ? [[id, place]] : [],
  );
  const edits = [...before.edits].flatMap(([id, { was }]): readonly [NodeId, Edit][] =>
    now.edits.has(id) ? [] : [[id, { was, wanted: was }]],
  );
  return { wishes: new Map(wishes), edits: new Map(edits) };
}

/** What was drawn while something was saved is a draft still; it is drawn over what is recorded now. */
function leftOf(drawn: Sheet, saved: Sheet, back: Pick<Drawing, 'wishes' | 'edits'>): Drawing {
  const sent = wishesOf(saved.hosts);
  const wishes = [...wishesOf(drawn.hosts)].filter(([id, place]) => {
    const there = sent.get(id);
    return there === undefined || !samePlace(there, place);
  });
  const isSaved = (id: NodeId, { wanted }: Edit) =>
    settingNames.every(
      (name) => wanted[name] === undefined || sameSetting(wanted[name], saved.edits.get(id)?.wanted[name]),
    );
  const edits = [...drawn.edits].filter(([id, edit]) => !isSaved(id, edit));
  return laidOverAgain(drawn, {
    wishes: new Map([...wishes, ...back.wishes]),
    was: new Map(),
    edits: new Map([...edits, ...back.edits]),
  });
}
