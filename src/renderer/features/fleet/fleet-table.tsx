import { type RefObject, useContext, useEffect, useLayoutEffect, useMemo, useRef } from 'react';
import { useStore } from 'zustand';
import type { FleetCluster, FleetNode } from '../../../shared/contract/fleet.ts';
import { isReadOnly } from '../../../shared/model/cluster.ts';
import type { ClusterId, RunId } from '../../../shared/model/ids.ts';
import { isBusy } from '../../../shared/model/run.ts';
import type { Site } from '../../../shared/model/site.ts';
import { describeReady, summaryText } from '../../../shared/words/live-summary.ts';
import { describeNodeStatus, describeRunStatus } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import { formatDuration } from '../../../shared/words/units.ts';
import type { ViewStore } from '../../stores/view/view-store.ts';
import { LiveStatesContext } from '../../ui/live-summary.tsx';
import { Mark, type MarkName } from '../../ui/mark.tsx';
import { formatTime } from '../../ui/time.ts';
import { ClusterCard } from './cluster-card.tsx';
import {
  type ClusterRow,
  type FleetRows,
  faultTolerance,
  healthCounts,
  healthMarks,
  type SiteRows,
} from './fleet-rows.ts';
import { useVirtualRows } from './use-virtual-rows.ts';

/** With more nodes than this, a row shows counts by status instead of one mark each. */
const MARK_LIMIT = 12;
const COLUMNS = 7;

export interface FleetTableProps {
  readonly rows: FleetRows;
  readonly scroller: RefObject<HTMLElement | null>;
  readonly view: ViewStore;
  readonly now: number;
  readonly onOpenRun: (runId: RunId) => void;
  readonly onInstall: (clusterId: ClusterId) => void;
  readonly onAdopt: (cluster: FleetCluster) => void;
  readonly onManage: (clusterId: ClusterId) => void;
  readonly onTopology: (clusterId: ClusterId) => void;
  readonly onLiveState: (cluster: { readonly id: ClusterId; readonly name: string }) => void;
  readonly onSecrets: (site: Site) => void;
  readonly onVerifyKeys: (nodes: readonly FleetNode[]) => void;
  readonly onTerminal: (node: FleetNode) => void;
}

/** With more rows than this, column widths are fixed. Otherwise they would change while scrolling. */
const MANY_ROWS = 40;

/** Clusters by site, with the selected one expanded. Only visible rows are rendered. */
export function FleetTable(props: FleetTableProps) {
  const { rows, scroller, view } = props;
  const selected = useStore(view, (state) => state.clusterId) ?? defaultCluster(rows);
  const items = useMemo(() => tableItems(rows, selected), [rows, selected]);
  const body = useRef<HTMLTableSectionElement>(null);
  const { rows: virtualizer, margin } = useVirtualRows({
    scroller,
    body,
    count: items.length,
    size: (index) => estimatedHeights[items[index]?.kind ?? 'cluster'],
    keyOf: (index) => items[index]?.key ?? String(index),
  });
  const rendered = virtualizer.getVirtualItems();
  const above = (rendered[0]?.start ?? margin) - margin;
  const below = virtualizer.getTotalSize() - ((rendered.at(-1)?.end ?? margin) - margin);
  const { columns } = text.fleet;
  return (
    <table
      className={items.length > MANY_ROWS ? 'clusters virtualized' : 'clusters'}
      aria-rowcount={items.length + 1}
    >
      <thead>
        <tr>
          {[
            columns.cluster,
            columns.version,
            columns.servers,
            columns.agents,
            columns.tolerance,
            columns.run,
            columns.checked,
          ].map((title) => (
            <th scope="col" key={title}>
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody ref={body}>
        <Gap height={above} />
        {rendered.map(({ index }) => {
          const item = items[index];
          if (item === undefined) return null;
          return (
            <TableRow
              key={item.key}
              item={item}
              index={index}
              measure={virtualizer.measureElement}
              selected={selected}
              {...props}
            />
          );
        })}
        <Gap height={below} />
      </tbody>
    </table>
  );
}

/** Takes up the space of the rows that are not rendered. */
function Gap({ height }: { height: number }) {
  if (height <= 0) return null;
  return (
    <tr className="gap">
      <td colSpan={COLUMNS} style={{ height }} />
    </tr>
  );
}

interface TableRowProps extends FleetTableProps {
  readonly item: TableItem;
  readonly index: number;
  readonly measure: (element: HTMLElement | null) => void;
  readonly selected: ClusterId | undefined;
}

function TableRow({ item, index, measure, selected, ...props }: TableRowProps) {
  const element = useRef<HTMLTableRowElement>(null);
  useLayoutEffect(() => measure(element.current), [measure]);
  useWatchWhileVisible(element, item.kind === 'cluster' ? item.row.cluster.id : null);
  const row = { ref: element, 'data-index': index };
  switch (item.kind) {
    case 'site':
      return (
        <tr className="site" {...row}>
          <td colSpan={COLUMNS}>
            <SiteHead rows={item.site} onSecrets={props.onSecrets} />
          </td>
        </tr>
      );
    case 'cluster':
      return (
        <tr
          className={item.row.cluster.id === selected ? 'selected' : ''}
          data-cluster={item.row.cluster.name}
          {...row}
        >
          <ClusterCells row={item.row} selected={item.row.cluster.id === selected} {...props} />
        </tr>
      );
    case 'card':
      return (
        <tr className="expanded" {...row}>
          <td colSpan={COLUMNS}>
            <ClusterCard {...props} row={item.row} />
          </td>
        </tr>
      );
  }
}

/** Rows near the viewport are rendered too, and their clusters are not read. */
function useWatchWhileVisible(element: RefObject<HTMLElement | null>, clusterId: ClusterId | null): void {
  const { watch } = useContext(LiveStatesContext);
  useEffect(() => {
    if (clusterId === null || element.current === null) return;
    let stop: (() => void) | null = null;
    const observer = new IntersectionObserver((entries) => {
      stop?.();
      stop = entries.at(-1)?.isIntersecting === true ? watch(clusterId, false) : null;
    });
    observer.observe(element.current);
    return () => {
      observer.disconnect();
      stop?.();
    };
  }, [element, clusterId, watch]);
}

function SiteHead({ rows, onSecrets }: { rows: SiteRows } & Pick<FleetTableProps, 'onSecrets'>) {
  const { site } = rows;
  return (
    <>
      <h2 className="site-name">{site.name}</h2> <span className="muted small">{site.notes}</span>
      <span className="site-health">
        {healthCounts(rows).map(([health, count]) => (
          <span key={health} className="row">
            <Mark name={healthMarks[health]} size={16} label="" />{' '}
            {health === 'running'
              ? text.fleet.runsInProgress(count)
              : text.fleet.clustersIn(count, text.health[health])}
          </span>
        ))}
      </span>
      <button type="button" className="btn slim site-action" onClick={() => onSecrets(site)}>
        {text.secrets.button}
      </button>
    </>
  );
}

/** The cluster with a run in progress, or else the first. */
function defaultCluster({ sites }: FleetRows): ClusterId | undefined {
  const all = sites.flatMap(({ clusters }) => clusters);
  return (all.find(({ run }) => run !== null && isBusy(run.run)) ?? all[0])?.cluster.id;
}

function ClusterCells({
  row,
  selected,
  view,
  now,
}: FleetTableProps & { readonly row: ClusterRow; readonly selected: boolean }) {
  const { cluster, servers, agents, mark, health, faults } = row;
  return (
    <>
      <td>
        <button
          type="button"
          className="cluster-name"
          aria-expanded={selected}
          onClick={() => view.setState({ clusterId: cluster.id })}
        >
          <Mark name={mark} />
          <span className="host">{cluster.name}</span>
          <span className="health">{text.health[health]}</span>
        </button>
      </td>
      <td>
        {text.distribution[cluster.distribution]} {cluster.version}
        <span className="wide-only">, {text.origin[isReadOnly(cluster) ? 'readOnly' : cluster.origin]}</span>
      </td>
      <td>
        <NodeMarks nodes={servers} faults={faults} />
      </td>
      <td>
        <NodeMarks nodes={agents} faults={faults} />
      </td>
      <td>{toleranceText(row)}</td>
      <td className="run-text">{runText(row, now)}</td>
      <td className="muted" title={row.live === null ? undefined : describeReady(row.live.state)}>
        {checkedText(row, now)}
      </td>
    </>
  );
}

/** One mark per node, or counts by status if there are too many. */
function NodeMarks({ nodes, faults }: { nodes: readonly FleetNode[] } & Pick<ClusterRow, 'faults'>) {
  const markOf = ({ hostname, status }: FleetNode) => (faults.has(hostname) ? 'warns' : status);
  if (nodes.length <= MARK_LIMIT) {
    return (
      <span className="mark-strip">
        {nodes.map((node) => (
          <Mark
            key={node.id}
            name={markOf(node)}
            size={16}
            label={`${node.hostname} ${faults.get(node.hostname) ?? describeNodeStatus(node)}`}
          />
        ))}
      </span>
    );
  }
  const counts = new Map<MarkName, number>();
  for (const mark of nodes.map(markOf)) counts.set(mark, (counts.get(mark) ?? 0) + 1);
  return (
    <span className="mark-strip">
      {[...counts].map(([status, count]) => (
        <span key={status} className="row">
          <Mark name={status} size={16} /> {count}
        </span>
      ))}
    </span>
  );
}

function toleranceText({ cluster, servers, faults }: ClusterRow): string {
  if (servers.length === 0) return '';
  const full = faultTolerance(servers.length);
  if (cluster.installStage === 'none') return text.fleet.toleranceWhenInstalled(full);
  if (full === 0) return text.fleet.noTolerance;
  const down = servers.filter(({ hostname, status }) => status === 'active' && faults.has(hostname)).length;
  return text.fleet.toleranceNow(
    Math.max(0, faultTolerance(servers.filter(({ status }) => status === 'active').length) - down),
    full,
  );
}

function runText({ run }: ClusterRow, now: number) {
  if (run === null) return text.fleet.noRun;
  const { status, finishedAt, startedAt } = run.run;
  const index = run.phases.findIndex((phase) => phase.status === 'running');
  const phase = run.phases[index];
  const state = <b className={`run-${status}`}>{describeRunStatus(run.run)}</b>;
  if (status === 'rolling-back') return state;
  if (status !== 'running') {
    return (
      <>
        {state} {formatTime(finishedAt ?? startedAt, now)}
      </>
    );
  }
  return (
    <>
      {state} {phase === undefined ? '' : text.fleet.runPhase(index + 1, run.phases.length)}
      {phase === undefined ? null : <span className="wide-only">, {phase.title}</span>}
    </>
  );
}

function checkedText({ checkedAt, live }: ClusterRow, now: number): string {
  if (live?.state.nodes.status === 'read') return summaryText.age(now - live.receivedAtMs);
  if (live !== null) return summaryText.noAnswer;
  if (checkedAt === null) return text.fleet.neverChecked;
  const ms = now - Date.parse(checkedAt);
  if (ms < 60_000) return text.fleet.justNow;
  return ms < 3_600_000
    ? text.fleet.ago(formatDuration(Math.floor(ms / 60_000) * 60_000))
    : formatTime(checkedAt, now);
}

/** A table row: a site heading, a cluster, or the expanded card of the cluster above. */
type TableItem =
  | { readonly kind: 'site'; readonly key: string; readonly site: SiteRows }
  | { readonly kind: 'cluster'; readonly key: string; readonly row: ClusterRow }
  | { readonly kind: 'card'; readonly key: string; readonly row: ClusterRow };

/** Flattens the fleet into one list, so that it can be virtualized. */
export function tableItems({ sites }: FleetRows, selected: ClusterId | undefined): readonly TableItem[] {
  return sites.flatMap((site): TableItem[] => [
    { kind: 'site', key: site.site.id, site },
    ...site.clusters.flatMap((row): TableItem[] => {
      const line: TableItem = { kind: 'cluster', key: row.cluster.id, row };
      const { id } = row.cluster;
      return id === selected ? [line, { kind: 'card', key: `${id} card`, row }] : [line];
    }),
  ]);
}

/** In pixels, used until a row is measured. */
const estimatedHeights: Readonly<Record<TableItem['kind'], number>> = {
  site: 46,
  cluster: 37,
  card: 320,
};
