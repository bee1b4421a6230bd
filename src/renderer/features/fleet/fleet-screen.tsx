import { useContext, useMemo, useRef } from 'react';
import { useStore } from 'zustand';
import type { About } from '../../../shared/contract/app.ts';
import type { FleetCluster, FleetNode, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { ClusterId, RunId } from '../../../shared/model/ids.ts';
import type { Site } from '../../../shared/model/site.ts';
import { adoptText } from '../../../shared/words/adopt.ts';
import { text } from '../../../shared/words/text.ts';
import type { Live } from '../../stores/projections/live.ts';
import { toggleMark, type ViewStore } from '../../stores/view/view-store.ts';
import { Freshness } from '../../ui/freshness.tsx';
import { LiveStatesContext } from '../../ui/live-summary.tsx';
import { Legend } from '../../ui/mark.tsx';
import { Fix, Note } from '../../ui/notes/note.tsx';
import { useNow } from '../../ui/time.ts';
import { EmptyScreen } from './empty-screen.tsx';
import { filterRows, racksIn } from './filter-rows.ts';
import { type FleetRows, fleetRows, onlyStatus, statusCounts } from './fleet-rows.ts';
import { FleetTable } from './fleet-table.tsx';
import { FleetTools } from './fleet-tools.tsx';
import { ProblemList, problemsOf } from './problem-list.tsx';
import { SpareHosts } from './spare-hosts.tsx';
import './fleet.css';

export interface FleetScreenProps {
  readonly live: Live<FleetSnapshot>;
  readonly about: About | null;
  readonly view: ViewStore;
  readonly onOpenRun: (runId: RunId) => void;
  readonly onInstall: (clusterId: ClusterId) => void;
  /** Null to adopt a new cluster. */
  readonly onAdopt: (cluster: FleetCluster | null) => void;
  readonly onManage: (clusterId: ClusterId) => void;
  readonly onTopology: (clusterId: ClusterId) => void;
  readonly onLiveState: (cluster: { readonly id: ClusterId; readonly name: string }) => void;
  readonly onImportFile: () => void;
  readonly onAddHosts: () => void;
  readonly onVerifyKeys: (nodes: readonly FleetNode[]) => void;
  readonly onTerminal: (node: FleetNode) => void;
  readonly onNewCluster: () => void;
  readonly onSecrets: (site: Site) => void;
}

export function FleetScreen(props: FleetScreenProps) {
  const { live, view } = props;
  const now = useNow();
  const mark = useStore(view, (state) => state.mark);
  const fleet = live.known;
  if (fleet?.sites.length === 0)
    return (
      <EmptyScreen
        about={props.about}
        live={live}
        nowMs={now}
        onImportFile={props.onImportFile}
        onAddHosts={props.onAddHosts}
        onAdopt={() => props.onAdopt(null)}
      />
    );
  return <FleetOverview {...props} fleet={fleet} now={now} mark={mark} />;
}

interface FleetOverviewProps extends FleetScreenProps {
  /** Null until loaded. */
  readonly fleet: FleetSnapshot | null;
  readonly now: number;
  readonly mark: string | null;
}

function FleetOverview({ fleet, now, mark, ...props }: FleetOverviewProps) {
  const { live, view } = props;
  const scroller = useRef<HTMLElement>(null);
  const filter = useStore(view, (state) => state.fleet);
  const touch = useStore(view, (state) => state.touch);
  const known = fleet ?? emptyFleet;
  const { readings } = useContext(LiveStatesContext);
  const rows = useMemo(() => fleetRows(known, readings), [known, readings]);
  const racks = useMemo(() => racksIn(known.nodes), [known]);
  const filtered = useMemo(() => filterRows(onlyStatus(rows, mark), filter), [rows, mark, filter]);
  const { sites, spare } = filtered.rows;
  const isEmpty = fleet !== null && sites.length + spare.length === 0;
  return (
    <>
      <main className="fleet" aria-label={text.fleet.title}>
        <section className="fleet-list" data-region="list" ref={scroller}>
          <header className="fleet-head">
            <h1>{text.fleet.title}</h1>
            <span className="muted fleet-summary">{fleet === null ? '' : summaryOf(rows)}</span>
            <span className="push" />
            <button type="button" className="btn" onClick={props.onImportFile}>
              {text.siteFile.button}
            </button>
            <button type="button" className="btn" onClick={() => props.onAdopt(null)}>
              {adoptText.open}
            </button>
            <button type="button" className="btn" onClick={props.onNewCluster}>
              {text.newCluster.button}
            </button>
            <button type="button" className="btn primary" onClick={props.onAddHosts}>
              {text.addHosts.button}
            </button>
          </header>
          {live.error === null ? null : <LoadError error={live.error} />}
          <FleetTools
            view={view}
            sites={known.sites}
            racks={racks}
            found={filtered.hosts}
            all={rows.nodeCount + rows.spare.length}
          />
          {fleet === null || isEmpty ? null : (
            <FleetTable {...props} rows={filtered.rows} scroller={scroller} now={now} />
          )}
          {isEmpty ? <NoResults /> : null}
          {spare.length === 0 ? null : (
            <SpareHosts
              key={touch ? 'touch' : 'fine'}
              hosts={spare}
              scroller={scroller}
              touch={touch}
              onVerifyKeys={props.onVerifyKeys}
              onTerminal={props.onTerminal}
            />
          )}
        </section>
        <ProblemList
          problems={problemsOf(rows)}
          isLoaded={fleet !== null}
          now={now}
          onLiveState={props.onLiveState}
          onOpenRun={props.onOpenRun}
          onVerifyKeys={props.onVerifyKeys}
        />
      </main>
      <Legend counts={statusCounts(rows)} only={mark} onToggle={(name) => toggleMark(view, name)}>
        <Freshness live={live} takenAt={fleet?.takenAt ?? null} nowMs={now} />
      </Legend>
    </>
  );
}

function NoResults() {
  return (
    <p className="prose fleet-empty">
      <b>{text.fleetTools.noResults}</b> {text.fleetTools.noResultsHint}
    </p>
  );
}

/** A placeholder while loading, so that the layout appears immediately. */
const emptyFleet: FleetSnapshot = {
  takenAt: '',
  sites: [],
  clusters: [],
  nodes: [],
  runs: [],
  cleanups: [],
};

function LoadError({ error }: { error: WireError }) {
  return (
    <div className="fleet-error">
      <Note tone="red" mark="blocks" title={error.message} tag={error.code}>
        <Fix of={error} />
      </Note>
    </div>
  );
}

function summaryOf({ sites, spare, nodeCount }: FleetRows): string {
  const clusters = sites.reduce((count, site) => count + site.clusters.length, 0);
  return text.fleet.summary({ sites: sites.length, clusters, nodes: nodeCount, spare: spare.length });
}
