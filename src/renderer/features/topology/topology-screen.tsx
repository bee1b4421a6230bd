import './groups/squares.css';
import './canvas/grid.css';
import './editing/host-menu.css';
import './canvas/joins.css';
import './properties/properties.css';
import './canvas/endpoints.css';
import './editing/templates.css';
import './canvas/voter-ring.css';
import './topology.css';
import './canvas/host-cards.css';
import { type ReactNode, type RefObject, useEffect, useMemo, useRef } from 'react';
import { useStore } from 'zustand';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import { isBootstrapped } from '../../../shared/rules/cluster/lifecycle.ts';
import { text } from '../../../shared/words/text.ts';
import type { Live } from '../../stores/projections/live.ts';
import { redo, type TopologyStore, undo } from '../../stores/view/topology-store.ts';
import { toggleMark, type ViewStore } from '../../stores/view/view-store.ts';
import { Freshness } from '../../ui/freshness.tsx';
import { LiveSummary } from '../../ui/live-summary.tsx';
import { Legend } from '../../ui/mark.tsx';
import { NotFound } from '../../ui/not-found.tsx';
import { useNow } from '../../ui/time.ts';
import { buildCanvas, type Canvas, hasChanges, joinAddress, markCounts } from './canvas/canvas.ts';
import { gridColumns, gridRows } from './canvas/grid.ts';
import { Joins } from './canvas/joins.tsx';
import { VoterRing } from './canvas/voter-ring.tsx';
import { ZoneBox } from './canvas/zone.tsx';
import { ClusterSettings } from './cluster-settings.tsx';
import { DragPreview } from './editing/drag-preview.tsx';
import { HostMenu } from './editing/host-menu.tsx';
import { fitToView } from './editing/selection.ts';
import { Templates } from './editing/templates.tsx';
import { useEditing } from './editing/use-editing.ts';
import { AgentZone } from './groups/agent-zone.tsx';
import { useGroups } from './groups/groups.ts';
import { DraftBox } from './properties/draft-box.tsx';
import { Properties } from './properties/properties.tsx';
import type { TopologyRequests } from './requests.ts';

export interface TopologyScreenProps {
  readonly live: Live<FleetSnapshot>;
  readonly clusterId: ClusterId;
  readonly store: TopologyStore;
  readonly view: ViewStore;
  readonly onSave: () => void;
  readonly onPlan: () => void;
  readonly onSiteFile: () => void;
  readonly onLeave: () => void;
  readonly requests: TopologyRequests;
}

/** The topology editor: host cards in one zone per role, moved by mouse, touch, keyboard or menu. */
export function TopologyScreen(props: TopologyScreenProps) {
  const { live, clusterId, store, view } = props;
  const now = useNow();
  const only = useStore(view, (state) => state.mark);
  const placements = useStore(store, (state) => state.placements);
  const edits = useStore(store, (state) => state.edits);
  const { known } = live;
  const canvas = useMemo(
    () => (known === null ? null : buildCanvas(known, clusterId, { placements, edits })),
    [known, clusterId, placements, edits],
  );
  const counts = useMemo(() => (canvas === null ? new Map() : markCounts(canvas)), [canvas]);
  return (
    <>
      {canvas === null ? (
        <NotFound
          title={text.topology.title}
          message={known === null ? null : text.topology.notFound}
          onLeave={props.onLeave}
        />
      ) : (
        <Editor {...props} canvas={canvas} only={only} now={now} />
      )}
      <Legend counts={counts} only={only} onToggle={(mark) => toggleMark(view, mark)}>
        <Freshness live={live} takenAt={live.known?.takenAt ?? null} nowMs={now} />
      </Legend>
    </>
  );
}

type EditorProps = TopologyScreenProps & {
  readonly canvas: Canvas;
  readonly only: string | null;
  readonly now: number;
};

function Editor(props: EditorProps) {
  const { canvas, store, only, now, view, requests, onSave, onPlan, onSiteFile, onLeave } = props;
  const settings = useStore(store, (state) => state.dialog === 'settings');
  // Leaving the screen cancels an open dialog.
  useEffect(() => () => store.setState({ dialog: null }), [store]);
  const root = useRef<HTMLElement>(null);
  const pointer = useRef<{ x: number; y: number }>({ x: 0, y: 0 });
  const grouping = useGroups(canvas, store, only);
  const theme = useStore(view, (state) => state.theme);
  const touch = useStore(view, (state) => state.touch);
  useEditing(root, { canvas, grouping, store, touch, pointer });
  const zone = { canvas, store, only, touch };
  const spare = canvas.zones.unassigned.length;
  const words = text.topology;
  return (
    <main className="topology" aria-label={words.title} ref={root}>
      <ZoneBox
        {...zone}
        zone="unassigned"
        head={
          <header className="spare-head">
            <h2 className="caption">{words.unassigned}</h2>
            <span className="small muted">{words.unassignedCount(spare)}</span>
          </header>
        }
      >
        <Templates canvas={canvas} store={store} requests={requests} />
      </ZoneBox>
      <div className={grouping.collapsed ? 'canvas-pane compact' : 'canvas-pane'}>
        <CanvasHeader
          canvas={canvas}
          store={store}
          root={root}
          onSiteFile={onSiteFile}
          onSettings={() => store.setState({ dialog: 'settings' })}
        />
        <GridFrame>
          <ZoneBox {...zone} zone="server" head={<ZoneName name="server" />}>
            <VoterRing canvas={canvas} store={store} />
          </ZoneBox>
          <LoadBalancerBox canvas={canvas} />
          <AgentZone {...zone} grouping={grouping} theme={theme} head={<ZoneName name="agent" />} />
          <Joins canvas={canvas} store={store} only={only} root={root} />
          <CanvasFooter canvas={canvas} />
        </GridFrame>
      </div>
      <aside className="properties" data-region="margin" aria-label={words.properties}>
        {isBootstrapped(canvas.cluster) ? (
          <LiveSummary
            clusterId={canvas.cluster.id}
            isBusy={canvas.placement.busy}
            maxProblems={1}
            nowMs={now}
            onDetails={() => requests.liveState(canvas.cluster)}
          />
        ) : null}
        <Properties canvas={canvas} store={store} grouping={grouping} requests={requests} nowMs={now} />
        <DraftBox canvas={canvas} store={store} onSave={onSave} onPlan={onPlan} />
      </aside>
      <DragPreview canvas={canvas} store={store} pointer={pointer} />
      <HostMenu canvas={canvas} store={store} root={root} onTerminal={requests.terminal} />
      {settings ? (
        <ClusterSettings
          cluster={canvas.cluster}
          revision={canvas.revision}
          requests={requests}
          onClose={() => store.setState({ dialog: null })}
          onRemoved={onLeave}
          onFailed={(error) => store.setState({ error })}
        />
      ) : null}
    </main>
  );
}

function ZoneName({ name }: { name: 'server' | 'agent' }) {
  return (
    <h2 className="zone-name">
      {text.topology.zones[name]}{' '}
      <span className="small muted zone-hint">{text.topology.zoneHint[name]}</span>
    </h2>
  );
}

type CanvasHeaderProps = Pick<EditorProps, 'canvas' | 'store' | 'onSiteFile'> & {
  readonly root: RefObject<HTMLElement | null>;
  readonly onSettings: () => void;
};

function CanvasHeader({ canvas, store, root, onSiteFile, onSettings }: CanvasHeaderProps) {
  const undoCount = useStore(store, (state) => state.undo.length);
  const redoCount = useStore(store, (state) => state.redo.length);
  const { cluster, zones } = canvas;
  const nodes = [...zones.server, ...zones.agent].filter(({ kind }) => kind !== 'ghost').length;
  return (
    <header className="canvas-head" data-region="head">
      <h1 tabIndex={-1} title={text.topology.heading(cluster.name)} data-canvas-title>
        {text.topology.heading(cluster.name)}
      </h1>
      <span className="muted canvas-count">{text.topology.nodes(nodes)}</span>
      <span className="push" />
      <button type="button" className="btn slim" disabled={undoCount === 0} onClick={() => undo(store)}>
        {text.topology.undo} <kbd>Ctrl Z</kbd>
      </button>
      <button type="button" className="btn slim" disabled={redoCount === 0} onClick={() => redo(store)}>
        {text.topology.redo}
      </button>
      <button type="button" className="btn slim" onClick={onSettings}>
        {text.topology.cluster.open}
      </button>
      <button
        type="button"
        className="btn slim"
        onClick={() => root.current !== null && fitToView(store, root.current)}
      >
        {text.topology.fitToView} <kbd>0</kbd>
      </button>
      <button
        type="button"
        className="btn slim"
        disabled={hasChanges(canvas)}
        title={hasChanges(canvas) ? text.topology.saveDraftFirst : undefined}
        onClick={onSiteFile}
      >
        {text.topology.siteFile}
      </button>
    </header>
  );
}

/** Cluster settings that no host card shows. */
function CanvasFooter({ canvas }: Pick<EditorProps, 'canvas'>) {
  const words = text.topology;
  return (
    <div className="canvas-foot">
      <dl className="info-block canvas-info">
        <div>
          <dt className="caption">{words.joinAddress}</dt>
          <dd className="mono">{joinAddress(canvas) ?? words.unknown}</dd>
        </div>
        <div>
          <dt className="caption">{words.version}</dt>
          <dd>
            {text.distribution[canvas.cluster.distribution]} {canvas.cluster.version}
          </dd>
        </div>
      </dl>
      <RegistryBox hosts={canvas.cluster.registries} />
    </div>
  );
}

/** The frame of the canvas, with the grid references that the command palette finds (`#C2`). Screen readers skip them. */
function GridFrame({ children }: { children: ReactNode }) {
  return (
    <div className="canvas" data-canvas>
      <div className="grid-columns" aria-hidden="true">
        {gridColumns.map((name) => (
          <span key={name}>{name}</span>
        ))}
      </div>
      <div className="grid-rows" aria-hidden="true">
        {gridRows.map((name) => (
          <span key={name}>{name}</span>
        ))}
      </div>
      {children}
    </div>
  );
}

/** Shown only if the cluster has an API address. */
function LoadBalancerBox({ canvas }: { canvas: Canvas }) {
  if (canvas.cluster.apiAddress === null) return null;
  return (
    <section className="endpoint" data-endpoint="balancer" aria-label={text.topology.endpoints.balancer}>
      <h2 className="zone-name">{text.topology.endpoints.balancer}</h2>
      <span className="mono endpoint-name">{joinAddress(canvas)}</span>
      <span className="small muted">{text.topology.endpoints.balancerHint}</span>
    </section>
  );
}

const MAX_REGISTRIES = 1;

/** Registries that provide images in addition to the bundle. */
function RegistryBox({ hosts }: { hosts: readonly string[] }) {
  if (hosts.length === 0) return null;
  const more = hosts.length - MAX_REGISTRIES;
  return (
    <section
      className="endpoint endpoint-foot"
      aria-label={text.topology.endpoints.registry}
      title={hosts.join(', ')}
    >
      <h2 className="zone-name">{text.topology.endpoints.registry}</h2>
      <span className="mono endpoint-name">{hosts.slice(0, MAX_REGISTRIES).join(', ')}</span>
      {more > 0 ? <span className="small muted">{text.topology.andMore(more)}</span> : null}
    </section>
  );
}
