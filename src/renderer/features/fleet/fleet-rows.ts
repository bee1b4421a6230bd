import type { FleetCluster, FleetNode, FleetRun, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import {
  type LastReading,
  type LastReadings,
  type NodeFault,
  nodeFaults,
} from '../../../shared/model/last-reading.ts';
import { isBusy, needsAttention } from '../../../shared/model/run.ts';
import type { Site } from '../../../shared/model/site.ts';
import { isBootstrapped, isSpare } from '../../../shared/rules/cluster/lifecycle.ts';
import { knownProblems } from '../../../shared/words/live-summary.ts';
import { type Health, healthStatuses } from '../../stores/view/fleet-filter.ts';
import type { MarkName } from '../../ui/mark.tsx';

export interface ClusterRow {
  readonly cluster: FleetCluster;
  readonly servers: readonly FleetNode[];
  readonly agents: readonly FleetNode[];
  readonly run: FleetRun | null;
  /** The overall status. */
  readonly mark: MarkName;
  readonly health: Health;
  /** When facts were last collected from any of its hosts. */
  readonly checkedAt: string | null;
  /** Null until it is read, and during a run, which may change it. */
  readonly live: LastReading | null;
  /** By node name, from `live`. */
  readonly faults: ReadonlyMap<string, NodeFault>;
  /** The hosts that match the filter. Null means all. */
  readonly shown: ReadonlySet<NodeId> | null;
}

export interface SiteRows {
  readonly site: Site;
  readonly clusters: readonly ClusterRow[];
}

export interface FleetRows {
  readonly sites: readonly SiteRows[];
  readonly spare: readonly FleetNode[];
  readonly nodeCount: number;
  readonly cleanups: FleetSnapshot['cleanups'];
}

/** Groups the fleet by site and cluster. A removed node is a spare host if it stays in the site, and is omitted otherwise. */
export function fleetRows(fleet: FleetSnapshot, readings: LastReadings = new Map()): FleetRows {
  const nodes = fleet.nodes.filter((node) => isSpare(node) || node.status !== 'removed');
  const byCluster = Map.groupBy(nodes, (node) => (isSpare(node) ? spareKey : node.clusterId));
  const sites = fleet.sites.map((site) => ({
    site,
    clusters: fleet.clusters
      .filter(({ siteId }) => siteId === site.id)
      .map((cluster) =>
        clusterRow(
          cluster,
          byCluster.get(cluster.id) ?? [],
          fleet.runs.find(({ run }) => run.clusterId === cluster.id) ?? null,
          readings.get(cluster.id) ?? null,
        ),
      ),
  }));
  const spare = byCluster.get(spareKey) ?? [];
  return { sites, spare, nodeCount: nodes.length - spare.length, cleanups: fleet.cleanups };
}

const spareKey = Symbol('spare');

function clusterRow(
  cluster: FleetCluster,
  nodes: readonly FleetNode[],
  run: FleetRun | null,
  last: LastReading | null,
): ClusterRow {
  const live = isBootstrapped(cluster) && (run === null || !isBusy(run.run)) ? last : null;
  const byName = (a: FleetNode, b: FleetNode) =>
    Number(b.isInitial) - Number(a.isInitial) ||
    a.hostname.localeCompare(b.hostname, 'en', { numeric: true });
  const checked = nodes.flatMap(({ facts }) => (facts === null ? [] : [facts.observedAt])).toSorted();
  const row = {
    cluster,
    servers: nodes.filter(({ role }) => role === 'server').toSorted(byName),
    agents: nodes.filter(({ role }) => role === 'agent').toSorted(byName),
    run,
    checkedAt: checked.at(-1) ?? null,
    live,
    faults: live === null ? new Map<string, NodeFault>() : nodeFaults(live.state),
    shown: null,
  };
  const saved = healthOf(row);
  const health =
    saved === 'healthy' && live !== null && knownProblems(live.state).length > 0 ? 'degraded' : saved;
  return { ...row, health, mark: clusterMark(health, nodes, run) };
}

/** The status of the run takes priority, then failed nodes, then the cluster's health. */
function clusterMark(health: Health, nodes: readonly FleetNode[], run: FleetRun | null): MarkName {
  const status = run?.run.status;
  if (status === 'running')
    return run?.steps.some((step) => step.status === 'waiting') ? 'waiting' : 'running';
  if (status === 'rolling-back') return 'rolling-back';
  if (status === 'stopped' || status === 'needs-attention') return 'failed';
  if (status === 'paused') return 'waiting';
  if (status === 'interrupted') return 'interrupted';
  if (nodes.some((node) => node.status === 'failed')) return 'failed';
  return healthMarks[health];
}

/** How many servers may fail while etcd keeps its majority (etcd documentation, "Failure tolerance"). */
export function faultTolerance(servers: number): number {
  return servers === 0 ? 0 : Math.floor((servers - 1) / 2);
}

export function statusCounts(rows: FleetRows): ReadonlyMap<MarkName, number> {
  const usual: MarkName[] = ['active', 'installing', 'pending', 'failed', 'draining'];
  const counts = new Map<MarkName, number>(usual.map((mark) => [mark, 0]));
  const nodes = rows.sites
    .flatMap(({ clusters }) => clusters)
    .flatMap(({ servers, agents }) => [...servers, ...agents]);
  for (const { status } of nodes) counts.set(status, (counts.get(status) ?? 0) + 1);
  return counts;
}

/** Keeps only clusters that have a node with this status. */
export function onlyStatus(rows: FleetRows, status: string | null): FleetRows {
  if (status === null) return rows;
  const shows = ({ servers, agents }: ClusterRow) =>
    [...servers, ...agents].some((node) => node.status === status);
  const sites = rows.sites.map((site) => ({ ...site, clusters: site.clusters.filter(shows) }));
  return { ...rows, sites: sites.filter(({ clusters }) => clusters.length > 0), spare: [] };
}

export interface HealthInput {
  readonly cluster: FleetCluster;
  readonly servers: readonly FleetNode[];
  readonly agents: readonly FleetNode[];
  readonly run: FleetRun | null;
}

/** Each health status has a different shape. */
export const healthMarks: Readonly<Record<Health, MarkName>> = {
  attention: 'warns',
  partial: 'interrupted',
  degraded: 'waiting',
  running: 'running',
  planned: 'pending',
  healthy: 'active',
};

const connectionProblems: ReadonlySet<FleetNode['connection']> = new Set(['unreachable', 'refused']);

/** Problems take priority, then runs in progress, then the state of the nodes. */
function healthOf({ cluster, servers, agents, run }: HealthInput): Health {
  const nodes = [...servers, ...agents];
  if (run !== null && needsAttention(run.run.status)) return 'attention';
  if (run !== null && isBusy(run.run)) return 'running';
  if (nodes.some(({ status, connection }) => status === 'failed' || connection === 'changed'))
    return 'attention';
  if (cluster.installStage === 'none') return 'planned';
  // No run is in progress, so the cluster stays this way until the user acts.
  if (cluster.installStage !== 'completed') return 'partial';
  const isHealthy = nodes.every(
    ({ status, connection }) => status === 'active' && !connectionProblems.has(connection),
  );
  return isHealthy && nodes.length > 0 ? 'healthy' : 'degraded';
}

/** The number of clusters per health status, worst first. Omits zeros. */
export function healthCounts({
  clusters,
}: {
  readonly clusters: readonly { readonly health: Health }[];
}): readonly (readonly [Health, number])[] {
  return healthStatuses
    .map((health) => [health, clusters.filter((row) => row.health === health).length] as const)
    .filter(([, count]) => count > 0);
}
