import type { FleetCluster, FleetNode, FleetSnapshot } from '../../../shared/contract/fleet.ts';
import type { ClusterId, NodeId } from '../../../shared/model/ids.ts';
import { operationList } from '../../../shared/operations/index.ts';
import { isApplicable } from '../../../shared/rules/adopt/management.ts';
import { isDeleted, isSpare } from '../../../shared/rules/cluster/lifecycle.ts';
import { summaryText } from '../../../shared/words/live-summary.ts';
import { describeNodeStatus, describeRunStatus } from '../../../shared/words/status.ts';
import { text } from '../../../shared/words/text.ts';
import { themes, type ViewStore } from '../../stores/view/view-store.ts';
import { goToTerminal, navigate, planRoute } from '../route.ts';
import { notificationState, requestNotifications } from '../shell/notifications.ts';
import type { ScreenLink } from '../shell/screens.ts';
import type { Action } from './action.ts';

export interface ShellActionsRequest {
  readonly fleet: FleetSnapshot | null;
  readonly screens: readonly ScreenLink[];
  readonly view: ViewStore;
  readonly onLegend: () => void;
  readonly onHost: (clusterId: ClusterId, nodeId: NodeId) => void;
  readonly onLogs: (node: FleetNode) => void;
}

/** Actions available on every screen: navigation, clusters, hosts and display settings. */
export function shellActions(request: ShellActionsRequest): readonly Action[] {
  const { fleet, screens } = request;
  return [
    ...screens.map(
      ({ number, title, route }): Action => ({
        id: `screen ${number}`,
        group: 'go',
        title: text.palette.screen(title),
        keys: `Alt ${number}`,
        run: () => navigate(route),
      }),
    ),
    ...displayActions(request),
    ...pageActions(request),
    ...(fleet?.clusters ?? []).flatMap((cluster) => clusterActions(cluster, request)),
    ...(fleet?.nodes ?? [])
      .filter((node) => !isDeleted(node))
      .flatMap((node) =>
        [hostAction(node, request) ?? [], terminalAction(node), logsAction(node, request)].flat(),
      ),
  ];
}

function displayActions({ view }: ShellActionsRequest): readonly Action[] {
  return [
    ...themes.map(
      (theme): Action => ({
        id: `theme ${theme}`,
        group: 'do',
        title: text.palette.theme(text.themes[theme]),
        run: () => view.setState({ theme }),
      }),
    ),
    {
      id: 'refresh',
      group: 'do',
      title: summaryText.toggle(!view.getState().manualRefresh),
      run: () => view.setState(({ manualRefresh }) => ({ manualRefresh: !manualRefresh })),
    },
    {
      id: 'touch',
      group: 'do',
      title: text.touch.action,
      keys: text.touch.keys,
      run: () => view.setState(({ touch }) => ({ touch: !touch })),
    },
    ...(notificationState() === 'unknown'
      ? [
          {
            id: 'notices',
            group: 'do',
            title: text.notifications.action,
            run: () => void requestNotifications(),
          } as const,
        ]
      : []),
  ];
}

function pageActions({ onLegend }: ShellActionsRequest): readonly Action[] {
  return [
    {
      id: 'history',
      group: 'go',
      title: text.history.open,
      keywords: text.history.title,
      run: () => navigate({ screen: 'history' }),
    },
    {
      id: 'audit',
      group: 'go',
      title: text.audit.open,
      keywords: text.audit.title,
      run: () => navigate({ screen: 'audit' }),
    },
    {
      id: 'about',
      group: 'read',
      title: text.about.title,
      keywords: 'licenses licences version',
      run: () => navigate({ screen: 'about' }),
    },
    {
      id: 'legend',
      group: 'read',
      title: text.legendDialog.open,
      keywords: 'help shortcuts',
      keys: '?',
      run: onLegend,
    },
  ];
}

function clusterActions(cluster: FleetCluster, { fleet }: ShellActionsRequest): readonly Action[] {
  const { id, name, siteId } = cluster;
  const site = fleet?.sites.find((one) => one.id === siteId)?.name ?? '';
  const run = fleet?.runs.find(({ run: { clusterId } }) => clusterId === id)?.run;
  const topology: Action = {
    id: `topology ${id}`,
    group: 'go',
    title: text.palette.topologyOf(name),
    detail: site,
    run: () => navigate({ screen: 'topology', clusterId: id }),
  };
  const runs: readonly Action[] =
    run === undefined
      ? []
      : [
          {
            id: `run ${id}`,
            group: 'go',
            title: text.palette.runOf(name),
            detail: `${run.id} · ${describeRunStatus(run)}`,
            run: () => navigate({ screen: 'run', runId: run.id }),
          },
        ];
  const plans = operationList
    .filter((operation) => isApplicable(cluster, operation) && operation.isOffered(cluster))
    .map(
      (operation): Action => ({
        id: `${operation.id} ${id}`,
        group: 'do',
        title: text.palette.plan(operation.title, name),
        detail: site,
        run: () => navigate(planRoute(id, operation.id)),
      }),
    );
  return [topology, ...runs, ...plans];
}

/** A spare host appears in the topology of every cluster at its site, so the first cluster is used. */
function hostAction(node: FleetNode, { fleet, onHost }: ShellActionsRequest): Action | null {
  const { id, hostname, clusterId, siteId, internalIp, status, facts } = node;
  const clusters = fleet?.clusters ?? [];
  const own = isSpare(node) ? undefined : clusters.find((cluster) => cluster.id === clusterId);
  const target = own ?? clusters.find((cluster) => cluster.siteId === siteId);
  if (target === undefined) return null;
  const where = own === undefined ? text.palette.noCluster : `${own.name} · ${describeNodeStatus(node)}`;
  return {
    id: `host ${id}`,
    group: 'node',
    name: hostname,
    title: text.palette.showHost,
    detail: `${where} · ${internalIp}`,
    mark: own === undefined && facts === null ? 'unchecked' : status,
    run: () => onHost(target.id, id),
  };
}

function logsAction(node: FleetNode, { onLogs }: ShellActionsRequest): Action {
  return {
    id: `logs ${node.id}`,
    group: 'node',
    name: node.hostname,
    title: text.hostLog.action,
    keywords: 'journal boot pod',
    run: () => onLogs(node),
  };
}

function terminalAction(node: FleetNode): Action {
  return {
    id: `terminal ${node.id}`,
    group: 'node',
    name: node.hostname,
    title: text.terminals.openHere,
    keywords: 'ssh shell console',
    run: () => goToTerminal(node),
  };
}
