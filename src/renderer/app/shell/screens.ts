import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { ClusterId, RunId } from '../../../shared/model/ids.ts';
import { isBusy, needsAttention, type RunOutcome } from '../../../shared/model/run.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import type { ShownRun } from '../../stores/view/view-store.ts';
import type { Route } from '../route.ts';

export interface ScreenLink {
  /** The Alt shortcut. It stays the same when other screens are unavailable. */
  readonly number: 1 | 2 | 3 | 4 | 5 | 6 | 7;
  readonly title: string;
  readonly route: Route;
  /** The number of runs in progress. */
  readonly count?: number;
}

export interface Navigation {
  readonly route: Route;
  readonly fleet: FleetSnapshot | null;
  /** The cluster selected on the fleet screen. */
  readonly selectedClusterId: ClusterId | null;
  readonly shownRun: ShownRun | null;
}

/** One function per screen. It returns null while the screen has nothing to show. */
const screens: readonly ((navigation: Navigation) => ScreenLink | null)[] = [
  () => ({ number: 1, title: text.fleet.title, route: { screen: 'fleet' } }),
  (navigation) => clusterLink(navigation, { number: 2, screen: 'topology', title: text.topology.title }),
  (navigation) => clusterLink(navigation, { number: 3, screen: 'plan', title: text.plan.title }),
  runLink,
  terminalsLink,
];

export function screensOf(navigation: Navigation): readonly ScreenLink[] {
  return screens.flatMap((linkOf) => linkOf(navigation) ?? []);
}

export function clusterOf({
  route,
  fleet,
  shownRun,
}: Omit<Navigation, 'selectedClusterId'>): ClusterId | undefined {
  if (route.screen === 'topology' || route.screen === 'plan') return route.clusterId;
  if (route.screen === 'terminals') return fleet?.clusters.find(({ id }) => id === route.placeId)?.id;
  if (route.screen !== 'run') return undefined;
  if (shownRun?.runId === route.runId) return shownRun.clusterId;
  return fleet?.runs.find(({ run }) => run.id === route.runId)?.run.clusterId;
}

/** The site and cluster of the current screen, for the title bar. */
export function locationLabel(navigation: Omit<Navigation, 'selectedClusterId'>): string {
  const { fleet } = navigation;
  if (fleet === null) return text.fleet.allSites;
  if (fleet.sites.length === 0) return text.fleet.noSite;
  const shown = clusterOf(navigation);
  const cluster = fleet.clusters.find(({ id }) => id === shown);
  const site = fleet.sites.find(({ id }) => id === cluster?.siteId);
  return cluster === undefined || site === undefined ? text.fleet.allSites : `${site.name} / ${cluster.name}`;
}

/** Links to the cluster of the current screen, or else the selected one, or else the first. */
function clusterLink(
  navigation: Navigation,
  { screen, ...link }: Pick<ScreenLink, 'number' | 'title'> & { readonly screen: 'topology' | 'plan' },
): ScreenLink | null {
  const { route, fleet, selectedClusterId } = navigation;
  const clusters = fleet?.clusters ?? [];
  const known = clusters.find(({ id }) => id === (clusterOf(navigation) ?? selectedClusterId)) ?? clusters[0];
  const clusterId = route.screen === screen ? route.clusterId : known?.id;
  return clusterId === undefined ? null : { ...link, route: { screen, clusterId } };
}

/**
 * Links to the open run, or else one in progress, or else the latest. On a cluster's screen only that cluster's runs count, so the
 * user does not cancel or roll back another cluster by mistake.
 */
function runLink(navigation: Navigation): ScreenLink | null {
  const { route, fleet } = navigation;
  const about = route.screen === 'run' ? undefined : clusterOf(navigation);
  const runs = (fleet?.runs ?? [])
    .map(({ run }) => run)
    .filter(({ clusterId }) => about === undefined || clusterId === about)
    .toSorted((a, b) => b.startedAt.localeCompare(a.startedAt));
  const running = runs.filter(isBusy);
  const runId = route.screen === 'run' ? route.runId : (running[0] ?? runs[0])?.id;
  if (runId === undefined) return null;
  const count = running.length === 0 ? {} : { count: running.length };
  return { number: 4, title: text.run.nav, route: { screen: 'run', runId }, ...count };
}

/** Picks the cluster like `clusterLink`, and falls back to the site if there are no clusters. */
function terminalsLink(navigation: Navigation): ScreenLink | null {
  const { route, fleet, selectedClusterId } = navigation;
  const clusters = fleet?.clusters ?? [];
  const known = clusters.find(({ id }) => id === (clusterOf(navigation) ?? selectedClusterId)) ?? clusters[0];
  const placeId = route.screen === 'terminals' ? route.placeId : (known?.id ?? fleet?.sites[0]?.id);
  if (placeId === undefined) return null;
  return { number: 5, title: text.terminals.title, route: { screen: 'terminals', placeId, nodeId: null } };
}

/** Shows the status of the open run, or else of a run that needs attention, or else of one in progress. */
export function pageTitle(route: Route, fleet: FleetSnapshot | null, shownRun: ShownRun | null): string {
  const runs = (fleet?.runs ?? []).map(({ run }) => run);
  const featured =
    route.screen === 'run'
      ? runOf(route.runId, runs, shownRun)
      : (runs.find(({ status }) => needsAttention(status)) ?? runs.find(isBusy));
  if (featured === undefined) return text.product;
  const name = fleet?.clusters.find(({ id }) => id === featured.clusterId)?.name ?? '';
  return oneLine(`${name}: ${describeRunStatus(featured)} – ${text.product}`);
}

/** On a run screen, the title never describes another run, even while this one is loading. */
function runOf(runId: RunId, runs: readonly TitledRun[], shownRun: ShownRun | null): TitledRun | undefined {
  return shownRun?.runId === runId ? shownRun : runs.find(({ id }) => id === runId);
}

interface TitledRun extends RunOutcome {
  readonly id?: RunId;
  readonly clusterId: ClusterId;
}
