import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import type { Finding } from '../../../shared/model/finding.ts';
import { endpointOf } from '../../../shared/model/host-key.ts';
import type { ClusterId, NodeId, SiteId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { Desired, SpareHost } from '../../orchestrator/engine/phase.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { AppDeps } from '../deps.ts';
import { hostTarget, hostTargets, type TargetSources } from '../hosts/host-targets.ts';
import { pathsOfSite, withResolvedPaths } from '../sites/site-paths.ts';
import { clusterById } from '../sites/sites.ts';
import { learnedProfileOf } from './learned-profile.ts';

/** The SSH target of each node of a cluster, with absolute key paths. */
export function targetsOf(
  deps: Pick<AppDeps, 'stores'>,
  cluster: Cluster,
  returning: readonly NodeId[] = [],
): ReadonlyMap<NodeId, HostTarget> {
  return hostTargets(cluster.id, targetSourcesOf(deps, cluster.siteId, returning));
}

/**
 * The saved hosts and logins of a site.
 * @param returning removed nodes to treat as pending again.
 */
export function targetSourcesOf(
  deps: Pick<AppDeps, 'stores'>,
  siteId: SiteId,
  returning: readonly NodeId[] = [],
): TargetSources {
  const { nodes, credentials, clusters } = deps.stores;
  const resolve = pathsOfSite(deps, siteId);
  return {
    nodes: nodes.ofSite(siteId).map((node) => withReturningStatus(node, returning)),
    credentials: credentials.ofSite(siteId).map((credential) => withResolvedPaths(credential, resolve)),
    clusters: clusters.list(),
  };
}

function spareHostsOf({ stores }: Pick<AppDeps, 'stores'>, sources: TargetSources): readonly SpareHost[] {
  const isPinned = (target: HostTarget | null): boolean =>
    target === null || (stores.hostKeys.byEndpoint(endpointOf(target)).length > 0 && isPinned(target.jump));
  const targetOf = (node: Node): HostTarget | null => {
    try {
      const target = hostTarget(node, sources);
      return isPinned(target) ? target : null;
    } catch (error) {
      if (error instanceof MusterError) return null;
      throw error;
    }
  };
  return sources.nodes
    .filter(({ clusterId }) => clusterId === null)
    .map((node) => ({ node, target: targetOf(node) }));
}

/** The desired state, and the findings from verifying the bundle. */
export interface DesiredReading {
  readonly desired: Desired;
  readonly bundleFindings: readonly Finding[];
}

export interface DesiredOptions {
  readonly withoutBundle?: boolean;
  /** Removed nodes to treat as pending again. */
  readonly returning?: readonly NodeId[];
}

/**
 * Reads a cluster's desired state from the database and verifies its bundle. No host is contacted.
 * @throws MusterError `not-found`, `bad-input`, `bundle-unreadable`.
 */
export async function readDesired(
  ctx: CallContext,
  deps: Pick<AppDeps, 'stores' | 'bundles'>,
  clusterId: ClusterId,
  options: DesiredOptions = {},
): Promise<DesiredReading> {
  const cluster = clusterById(deps, clusterId);
  const site = deps.stores.sites.list().find(({ id }) => id === cluster.siteId);
  if (site === undefined)
    throw new MusterError('not-found', `The site of cluster ${cluster.name} is missing.`);
  const { returning = [] } = options;
  const nodes = nodesOf(deps, clusterId, returning);
  const sources = targetSourcesOf(deps, cluster.siteId, returning);
  // A removed node may have become a spare host since.
  const spares = nodes.filter((node) => node.clusterId === null);
  const targets = new Map([
    ...hostTargets(clusterId, sources),
    ...spares.map((node) => [node.id, hostTarget(node, sources)] as const),
  ]);
  const unwiped = deps.stores.cleanups
    .list()
    .flatMap(({ clusterName, hostname }) => (clusterName === cluster.name ? [hostname] : []));
  const desired = {
    site,
    cluster,
    nodes,
    bundle: null,
    targets,
    unwiped,
    learnedProfile: learnedProfileOf(deps, clusterId),
  };
  return options.withoutBundle === true ? { desired, bundleFindings: [] } : withBundle(ctx, deps, desired);
}

/**
 * Adds what only an install needs: the verified bundle, and the spare hosts that could already run the cluster.
 * @throws MusterError `bundle-unreadable`.
 */
export async function withBundle(
  ctx: CallContext,
  deps: Pick<AppDeps, 'stores' | 'bundles'>,
  desired: Desired,
): Promise<DesiredReading> {
  const { site, cluster } = desired;
  const spareHosts = spareHostsOf(deps, targetSourcesOf(deps, site.id));
  const { bundle, findings } =
    cluster.bundlePath === null
      ? { bundle: null, findings: [] }
      : await deps.bundles.verify(ctx, pathsOfSite(deps, site.id)(cluster.bundlePath), {
          registryServesImages: cluster.registry.systemDefault !== null,
          checksums: cluster.bundleChecksums,
          fallbackVersion: cluster.version,
        });
  return { desired: { ...desired, bundle, spareHosts }, bundleFindings: findings };
}

/** The initial server first, then servers, then agents. */
function nodesOf(
  { stores }: Pick<AppDeps, 'stores'>,
  clusterId: ClusterId,
  returning: readonly NodeId[],
): readonly Node[] {
  const nodes = stores.nodes.ofCluster(clusterId);
  if (returning.length === 0) return nodes;
  const returningNodes = returning.flatMap((id) => stores.nodes.byId(id) ?? []);
  const rank = ({ isInitial, role }: Node) => (isInitial ? 0 : role === 'server' ? 1 : 2);
  return [...nodes, ...returningNodes.map((node) => withReturningStatus(node, returning))].toSorted(
    (one, other) => rank(one) - rank(other) || (one.hostname < other.hostname ? -1 : 1),
  );
}

function withReturningStatus(node: Node, returning: readonly NodeId[]): Node {
  return returning.includes(node.id) ? { ...node, status: 'pending' } : node;
}
