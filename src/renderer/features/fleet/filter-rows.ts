import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { FleetFilter } from '../../stores/view/fleet-filter.ts';
import type { ClusterRow, FleetRows, SiteRows } from './fleet-rows.ts';

/** Matches `rack` and `topology.example.org/rack`. */
const rackKey = /(^|[./-])rack$/i;

export function rackOf({ labels }: Pick<FleetNode, 'labels'>): string | null {
  return Object.entries(labels).find(([key]) => rackKey.test(key))?.[1] ?? null;
}

/** In natural order: 9 comes before 10. */
export function racksIn(nodes: readonly FleetNode[]): readonly string[] {
  const racks = new Set(nodes.flatMap((node) => rackOf(node) ?? []));
  return [...racks].toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}

export interface FilteredRows {
  readonly rows: FleetRows;
  readonly hosts: number;
}

export function isFiltering({ text, state, role, siteId, rack }: FleetFilter): boolean {
  return text.trim() !== '' || state !== null || role !== null || siteId !== null || rack !== null;
}

/**
 * A cluster that matches by name keeps all its hosts; any other keeps only the matching ones. Values for the whole cluster (voters,
 * health) are not affected.
 */
export function filterRows(rows: FleetRows, filter: FleetFilter): FilteredRows {
  if (!isFiltering(filter)) return { rows, hosts: rows.nodeCount + rows.spare.length };
  const words = filter.text.toLowerCase().split(/\s+/).filter(Boolean);
  const sites = rows.sites
    .filter(({ site }) => filter.siteId === null || site.id === filter.siteId)
    .map((site) => ({
      ...site,
      clusters: site.clusters.flatMap((row) => filterCluster(row, site, { filter, words })),
    }))
    .filter(({ clusters }) => clusters.length > 0);
  const spare = rows.spare.filter(
    (host) => isSpareShown(host, filter) && matches(host, '', { filter, words }),
  );
  const nodes = sites.flatMap(({ clusters }) => clusters).map(({ shown }) => shown?.size ?? 0);
  return { rows: { ...rows, sites, spare }, hosts: nodes.reduce((sum, n) => sum + n, spare.length) };
}

interface Criteria {
  readonly filter: FleetFilter;
  readonly words: readonly string[];
}

function filterCluster(row: ClusterRow, { site }: SiteRows, criteria: Criteria): readonly ClusterRow[] {
  const { cluster, servers, agents, health } = row;
  const { filter } = criteria;
  if (filter.state !== null && filter.state !== health) return [];
  const clusterText = `${cluster.name} ${cluster.version} ${site.name}`.toLowerCase();
  const shown: ReadonlySet<NodeId> = new Set(
    [...servers, ...agents].filter((node) => matches(node, clusterText, criteria)).map(({ id }) => id),
  );
  const isNamed = criteria.words.every((word) => clusterText.includes(word));
  const byHost = filter.role !== null || filter.rack !== null;
  return shown.size > 0 || (isNamed && !byHost) ? [{ ...row, shown }] : [];
}

function isSpareShown(
  { siteId, connection }: FleetNode,
  { siteId: only, state, role }: FleetFilter,
): boolean {
  if (only !== null && siteId !== only) return false;
  if (role !== null && role !== 'none') return false;
  return state === null || (state === 'attention' && connection === 'changed');
}

/** @param clusterText search terms also match the host's cluster. */
function matches(node: FleetNode, clusterText: string, { filter, words }: Criteria): boolean {
  const { role, rack } = filter;
  if (role !== null && role !== (node.role ?? 'none')) return false;
  if (rack !== null && rackOf(node) !== rack) return false;
  if (words.length === 0) return true;
  const labels = Object.entries(node.labels).map(([key, value]) => `${key}=${value}`);
  const hostText = [node.hostname, node.internalIp, node.externalIp ?? '', ...labels].join(' ').toLowerCase();
  return words.every((word) => hostText.includes(word) || clusterText.includes(word));
}
