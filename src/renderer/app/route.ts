import { useEffect, useState } from 'react';
import {
  type ClusterId,
  clusterIdSchema,
  type NodeId,
  nodeIdSchema,
  type RunId,
  runIdSchema,
  type SiteId,
} from '../../shared/model/ids.ts';
import { operationIdSchema } from '../../shared/model/plan.ts';
import type { OperationId } from '../../shared/operations/index.ts';
import { defaultOperation } from '../../shared/operations/index.ts';
import { decodePercent } from '../../shared/rules/text/decode.ts';

/** Stored in the URL, so a reload returns to the same screen. */
export type Route =
  | { readonly screen: 'fleet' | 'history' | 'audit' | 'about' | 'open' }
  | { readonly screen: 'topology'; readonly clusterId: ClusterId }
  /** Without `operation`, the default operation is planned. */
  | { readonly screen: 'plan'; readonly clusterId: ClusterId; readonly operation?: OperationId }
  | { readonly screen: 'run'; readonly runId: RunId }
  /** `placeId` is a cluster or a site. If `nodeId` is set, a terminal is opened on that node. */
  | { readonly screen: 'terminals'; readonly placeId: string; readonly nodeId: NodeId | null };

/** Screens without parameters. `open` is the fleet plus the import dialog for a file that the system opened. */
const simpleScreens = ['history', 'audit', 'about', 'open'] as const;

/** Unknown URLs lead to the fleet. */
export function routeOf(hash: string): Route {
  const simple = simpleScreens.find((name) => hash === `#/${name}`);
  if (simple !== undefined) return { screen: simple };
  return terminalsRoute(hash) ?? operationRoute(hash) ?? idRoute(hash);
}

function terminalsRoute(hash: string): Route | null {
  const [, place = '', node = ''] = /^#\/terminals\/([^/]+)(?:\/([^/]+))?$/.exec(hash) ?? [];
  const placeId = decodePercent(place) ?? '';
  const nodeId = nodeIdSchema.safeParse(decodePercent(node) ?? '');
  return placeId === ''
    ? null
    : { screen: 'terminals', placeId, nodeId: nodeId.success ? nodeId.data : null };
}

function operationRoute(hash: string): Route | null {
  const [, name = '', id] = /^#\/plan\/([^/]+)\/([^/]+)$/.exec(hash) ?? [];
  const operation = operationIdSchema.safeParse(id);
  const clusterId = clusterIdSchema.safeParse(decodePercent(name) ?? '');
  return clusterId.success && operation.success ? planRoute(clusterId.data, operation.data) : null;
}

function idRoute(hash: string): Route {
  const [, screen, text] = /^#\/(run|topology|plan)\/(.+)$/.exec(hash) ?? [];
  const name = text === undefined ? '' : (decodePercent(text) ?? '');
  const runId = runIdSchema.safeParse(name);
  if (screen === 'run' && runId.success) return { screen, runId: runId.data };
  const clusterId = clusterIdSchema.safeParse(name);
  if ((screen === 'topology' || screen === 'plan') && clusterId.success)
    return { screen, clusterId: clusterId.data };
  return { screen: 'fleet' };
}

export function planRoute(clusterId: ClusterId, operation: OperationId): Route {
  return { screen: 'plan', clusterId, ...(operation !== defaultOperation && { operation }) };
}

export function hashOf(route: Route): string {
  if (route.screen === 'terminals') {
    const parts = [route.placeId, ...(route.nodeId === null ? [] : [route.nodeId])];
    return `#/terminals/${parts.map(encodeURIComponent).join('/')}`;
  }
  if (route.screen === 'run') return `#/run/${encodeURIComponent(route.runId)}`;
  if (!('clusterId' in route)) return `#/${route.screen}`;
  const end = route.screen === 'plan' && route.operation !== undefined ? `/${route.operation}` : '';
  return `#/${route.screen}/${encodeURIComponent(route.clusterId)}${end}`;
}

/** Adds a history entry, so the browser's back button works. */
export function navigate(route: Route): void {
  location.hash = hashOf(route);
}

/** Opens the terminal on the screen of the host's cluster, or of its site for a spare host. */
export function goToTerminal(node: {
  readonly id: NodeId;
  readonly clusterId: ClusterId | null;
  readonly siteId: SiteId;
}): void {
  navigate({ screen: 'terminals', placeId: node.clusterId ?? node.siteId, nodeId: node.id });
}

export function useRoute(): Route {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const onChange = () => setHash(location.hash);
    addEventListener('hashchange', onChange);
    return () => removeEventListener('hashchange', onChange);
  }, []);
  return routeOf(hash);
}
