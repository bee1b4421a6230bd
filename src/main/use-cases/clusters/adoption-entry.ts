import type { AdoptRequest } from '../../../shared/contract/adopt.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError, toWireError, type WireError } from '../../../shared/model/error.ts';
import { withCliHint } from '../../../shared/model/fix.ts';
import { endpointOf } from '../../../shared/model/host-key.ts';
import { type CredentialId, nodeIdSchema } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { normalizeAddress } from '../../../shared/rules/hosts/addresses.ts';
import { adoptText } from '../../../shared/words/adopt.ts';
import { upgradePlans } from '../../orchestrator/operations/manage/inspect.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { newId } from '../../platform/ids.ts';
import type { ClusterApi, ClusterNode } from '../../ports/cluster-api.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import type { SiteDescription } from '../../ports/stores.ts';
import type { AppDeps } from '../deps.ts';
import { newCluster, newNode } from '../hosts/add-hosts.ts';
import { hostTarget } from '../hosts/host-targets.ts';
import { absolutePath, pathsOfSite, withResolvedPaths } from '../sites/site-paths.ts';

/** The first contact with a cluster that is being adopted. */
export interface Entry {
  readonly members: readonly ClusterNode[];
  readonly upgradePlans: readonly string[];
  /** The logins that have failed, by {@link loginKeyOf}. They are not tried again, because rejected passwords can lock the account. */
  readonly failures?: ReadonlyMap<string, WireError>;
  /** The host that the API was reached through; null for a kubeconfig. */
  readonly server: Node | null;
  /** The kubeconfig to save, once the cluster is described. */
  kubeconfigOf(site: SiteDescription, clusterName: string): string;
}

interface EntryRequest {
  readonly request: AdoptRequest;
  /** Includes a new login, which is not saved yet. */
  readonly site: SiteDescription;
  readonly existing: Cluster | undefined;
  readonly login: CredentialId | null;
}

const LIST_MS = 20_000;

export function loginKeyOf(target: HostTarget): string {
  return `${target.credential.id} ${endpointOf(target)}`;
}

/** A server without quorum still accepts connections, but answers no request for data. */
async function listMembers(ctx: CallContext, api: ClusterApi) {
  try {
    return await withDeadline(ctx, { ms: LIST_MS, what: 'Listing the nodes' }, async (limited) => ({
      members: await api.nodes(limited),
      upgradePlans: await upgradePlans(limited, api),
    }));
  } catch (cause) {
    ctx.signal.throwIfAborted();
    if (!(cause instanceof MusterError && cause.retryable) || cause.host !== undefined) throw cause;
    throw new MusterError('cluster-api', adoptText.noQuorum(), {
      fix: 'Start a majority of the servers, then try again.',
      detail: cause.message,
      cause,
    });
  }
}

export function targetIn(deps: AppDeps, site: SiteDescription, node: Node): HostTarget {
  const resolve = pathsOfSite(deps, site.site.id);
  return hostTarget(node, {
    ...site,
    credentials: site.credentials.map((each) => withResolvedPaths(each, resolve)),
  });
}

export async function enterCluster(ctx: CallContext, deps: AppDeps, entry: EntryRequest): Promise<Entry> {
  const { source } = entry.request;
  switch (source.from) {
    case 'kubeconfig': {
      const text = await deps.clusterAccess.readUserKubeconfig(
        absolutePath(source.path, 'the kubeconfig'),
        source.context,
      );
      return enterDirectly(ctx, deps, text);
    }
    case 'server':
      return enterThrough(ctx, deps, entry.site, serverNamed(source, entry));
    case 'saved':
      return enterAgain(ctx, deps, entry);
  }
}

function clusterIn(site: SiteDescription, name: string): Cluster {
  const cluster = site.clusters.find((each) => each.name === name);
  if (cluster === undefined) throw new Error(`cluster ${name} is not in the site`);
  return cluster;
}

async function enterDirectly(ctx: CallContext, deps: AppDeps, kubeconfig: string): Promise<Entry> {
  ctx.progress({ text: 'Connecting to the Kubernetes API' });
  return {
    ...(await listMembers(ctx, await deps.clusterAccess.connectDirectly(ctx, kubeconfig))),
    server: null,
    kubeconfigOf: (site, name) => deps.portableKubeconfig(kubeconfig, clusterIn(site, name), null),
  };
}

function serverNamed(
  { host, port }: { host: string; port?: number | undefined },
  { site, login }: EntryRequest,
): Node {
  const address = normalizeAddress(host);
  const saved = site.nodes.find((node) => node.hostname === host || node.internalIp === address);
  if (saved !== undefined) return { ...saved, credentialId: login ?? saved.credentialId };
  if (address === null) {
    throw new MusterError('not-found', `${site.site.name} has no host "${host}".`, {
      fix: 'Use the name of a saved host, or the IP address of a server.',
    });
  }
  if (login === null) {
    throw new MusterError('bad-input', `There is no login for ${address}.`, {
      fix: [withCliHint('Choose a login', '`--user` or `--login`')],
    });
  }
  const ids = new Map([[address, nodeIdSchema.parse('node-entry')]]);
  return newNode(
    { hostname: address, address, port: port ?? 22, jump: null },
    { siteId: site.site.id, credentialId: login, ids },
  );
}

async function enterThrough(
  ctx: CallContext,
  deps: AppDeps,
  site: SiteDescription,
  server: Node,
): Promise<Entry> {
  const { hostname } = server;
  ctx.progress({ text: `Connecting to ${hostname}` });
  const target = targetIn(deps, site, server);
  const facts = await deps.hosts.facts(ctx, target);
  if (facts.sudoProblem !== undefined)
    throw new MusterError('sudo', facts.sudoProblem.message, { fix: facts.sudoProblem.fix });
  const isRunning = (unit: string) =>
    facts.installed.some(({ units }) =>
      units.some(({ name, active }) => name === unit && active === 'active'),
    );
  const distribution = (['rke2', 'k3s'] as const).find((each) => isRunning(traitsOf(each).units.server));
  if (distribution === undefined) {
    throw new MusterError('not-found', `${hostname} is not a running RKE2 or K3s server.`, {
      fix: 'Choose a server of the cluster, not an agent. If its service is stopped, start it.',
    });
  }
  const cluster = newCluster({ name: '', distribution, version: '', bundle: null, credential: null }, site);
  const kubeconfig = await deps.clusterAccess.adminKubeconfig(ctx, target, cluster);
  // Sessions are cached by host, and this host may not have its own id yet.
  const nodeId = nodeIdSchema.parse(newId('node'));
  return {
    ...(await listMembers(ctx, await deps.clusterAccess.connect(ctx, { ...target, nodeId }, cluster))),
    server: { ...server, credentialId: target.credential.id },
    kubeconfigOf: (described, name) => {
      const adopted = clusterIn(described, name);
      return deps.portableKubeconfig(kubeconfig, adopted, adopted.apiAddress ?? server.internalIp);
    },
  };
}

/** Tries each saved server that has a login, then the saved kubeconfig. */
async function enterAgain(
  ctx: CallContext,
  deps: AppDeps,
  { request, site, existing, login }: EntryRequest,
): Promise<Entry> {
  let failure = new MusterError('bad-input', `Muster does not know how to reach cluster ${request.name}.`, {
    fix: [withCliHint('Choose a kubeconfig or a server', '`--kubeconfig` or `--server`')],
  });
  if (existing === undefined) throw failure;
  const servers = site.nodes
    .filter(({ clusterId, role }) => clusterId === existing.id && role === 'server')
    .map((node) => ({ ...node, credentialId: node.credentialId ?? login ?? existing.credentialId }))
    .filter(({ credentialId }) => credentialId !== null);
  const failures = new Map<string, WireError>();
  for (const server of servers) {
    try {
      return { ...(await enterThrough(ctx, deps, site, server)), failures };
    } catch (error) {
      ctx.signal.throwIfAborted();
      if (!(error instanceof MusterError)) throw error;
      failure = error;
      if (['host-login', 'host-unreachable', 'sudo'].includes(error.code))
        failures.set(loginKeyOf(targetIn(deps, site, server)), toWireError(error));
    }
  }
  const kubeconfig = deps.vault.open({ kind: 'cluster-kubeconfig', id: existing.id });
  if (kubeconfig === null) throw failure;
  const entry = await enterDirectly(ctx, deps, kubeconfig).catch((error: unknown) => {
    throw servers.length === 0 ? error : failure;
  });
  return { ...entry, failures };
}
