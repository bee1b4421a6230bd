import { createConnection } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import { z } from 'zod';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { type CallContext, withDeadline } from '../platform/call-context.ts';
import type { ClusterAccess, ClusterApi, ClusterNode } from '../ports/cluster-api.ts';
import { catCommand } from '../ports/commands.ts';
import type { HostTarget } from '../ports/host-target.ts';
import type { HostReader } from '../ports/hosts.ts';
import { type ApiClient, createApiClient, explainNoResponse } from './api-client.ts';
import { createEtcdAccess } from './etcd-access.ts';
import { parseKubeconfig } from './kubeconfig.ts';
import { createObjectApi } from './objects.ts';
import { secureTunnel, TunnelAgent } from './tunnel-agent.ts';
import { explainDirectFailure, readUserKubeconfig } from './user-kubeconfig.ts';
import { createWorkloadApi, listAll } from './workloads.ts';

/** A frozen API server accepts the connection but never responds. */
const FIRST_RESPONSE_MS = 10_000;

export interface ClusterAccessOptions {
  readonly hosts: Pick<HostReader, 'reader' | 'tunnel'>;
}

interface Session {
  readonly api: ClusterApi;
  readonly agent: TunnelAgent;
}

/** Reaches Kubernetes APIs through SSH. Sessions are cached until `close`, or until the API rejects them. */
export function createClusterAccess({ hosts }: ClusterAccessOptions): ClusterAccess {
  const sessions = new Map<string, Session>();
  const forget = (key: string) => {
    sessions.get(key)?.agent.destroy();
    sessions.delete(key);
  };

  const open = async (ctx: CallContext, server: HostTarget, cluster: Cluster): Promise<Session> => {
    const key = keyOf(server, cluster);
    const credentials = await readCredentials(ctx, hosts, { server, cluster });
    const endpoint = { server: server.name, port: credentials.port };
    const agent = new TunnelAgent((caller) => hosts.tunnel(caller, server, credentials.port), credentials);
    const plain = createApiClient({ agent, endpoint, host: credentials.host, token: credentials.token });
    const client = watchRejections(plain, () => forget(key));
    try {
      const limit = { ms: FIRST_RESPONSE_MS, what: `Connecting to the API on ${server.name}` };
      await withDeadline(ctx, limit, (limited) => client.send(limited, 'GET', '/version'));
    } catch (error) {
      agent.destroy();
      throw error;
    }
    const other = sessions.get(key);
    if (other !== undefined) {
      // A concurrent call opened a session first, and may already be using it.
      agent.destroy();
      return other;
    }
    const session = { api: createClusterApi(client), agent };
    sessions.set(key, session);
    return session;
  };

  return {
    connect: async (ctx, server, cluster) => {
      const session = sessions.get(keyOf(server, cluster)) ?? (await open(ctx, server, cluster));
      return session.api;
    },
    readUserKubeconfig,
    connectDirectly: async (ctx, kubeconfig) => {
      const session = await openDirectly(ctx, kubeconfig);
      // The idle connections of an earlier session close by themselves.
      sessions.set('direct', session);
      return session.api;
    },
    ...createEtcdAccess(hosts),
    adminKubeconfig: (ctx, server, cluster) => readKubeconfig(ctx, hosts, { server, cluster }),
    namesMissingFromCertificate: (ctx, request) => findMissingNames(ctx, hosts, request),
    close: async () => {
      for (const key of [...sessions.keys()]) forget(key);
    },
  };
}

async function findMissingNames(
  ctx: CallContext,
  hosts: ClusterAccessOptions['hosts'],
  { server, cluster, names }: Parameters<ClusterAccess['namesMissingFromCertificate']>[1],
): Promise<readonly string[]> {
  const credentials = await readCredentials(ctx, hosts, { server, cluster });
  const tunnel = () => hosts.tunnel(ctx, server, credentials.port);
  const socket = await secureTunnel(tunnel, credentials, ctx).catch((error: unknown) => {
    throw explainNoResponse(error, { server: server.name, port: credentials.port });
  });
  const certificate = socket.getPeerCertificate();
  socket.destroy();
  // Node matches no host name against a wildcard such as `*.lab`, so the names are also compared as text.
  const listed = certificate.subjectaltname?.split(', ') ?? [];
  return names.filter(
    (name) => !listed.includes(`DNS:${name}`) && checkServerIdentity(name, certificate) !== undefined,
  );
}

async function openDirectly(ctx: CallContext, kubeconfig: string): Promise<Session> {
  const credentials = parseKubeconfig(kubeconfig, 'The kubeconfig');
  const { host, port, token } = credentials;
  const agent = new TunnelAgent(async () => createConnection({ host, port }), credentials);
  const client = createApiClient({ agent, endpoint: { server: host, port, isDirect: true }, host, token });
  try {
    const limit = { ms: FIRST_RESPONSE_MS, what: `Connecting to the API at ${host}` };
    await withDeadline(ctx, limit, (limited) => client.get(limited, '/api/v1/nodes?limit=1', z.unknown()));
  } catch (error) {
    agent.destroy();
    ctx.signal.throwIfAborted();
    throw error instanceof MusterError ? explainDirectFailure(error, credentials, ctx.clock.now()) : error;
  }
  return { api: createClusterApi(client), agent };
}

function keyOf(server: HostTarget, cluster: Cluster): string {
  return `${cluster.id} ${server.nodeId}`;
}

/** The API passes these requests on to a kubelet, a pod or the metrics server, which can answer with any status. */
const relayedPath = /\/(?:nodes|pods|services)\/[^/]+\/proxy(?:[/?]|$)|^\/apis\/metrics\.k8s\.io\//;

/**
 * Calls `onRefused` when the cached credentials stop working. A reinstall changes the CA and certificates, so the next call must
 * read the kubeconfig again.
 */
function watchRejections(client: ApiClient, onRefused: () => void): ApiClient {
  const watch = async <T>(work: Promise<T>): Promise<T> => {
    try {
      return await work;
    } catch (error) {
      if (error instanceof MusterError && error.code === 'cluster-api' && !error.retryable) onRefused();
      throw error;
    }
  };
  return {
    send: async (ctx, method, path, body) => {
      const response = await watch(client.send(ctx, method, path, body));
      if (response.status !== 401) return response;
      if (relayedPath.test(path))
        throw new MusterError('cluster-api', `The request for ${path} was rejected with HTTP 401.`, {
          detail: 'HTTP 401',
        });
      onRefused();
      return response;
    },
    get: (ctx, path, schema) =>
      relayedPath.test(path) ? client.get(ctx, path, schema) : watch(client.get(ctx, path, schema)),
    failure: (response) => client.failure(response),
  };
}

async function readCredentials(
  ctx: CallContext,
  hosts: ClusterAccessOptions['hosts'],
  request: { readonly server: HostTarget; readonly cluster: Cluster },
) {
  const where = `${traitsOf(request.cluster.distribution).kubeconfigFile} on ${request.server.name}`;
  return parseKubeconfig(await readKubeconfig(ctx, hosts, request), where);
}

async function readKubeconfig(
  ctx: CallContext,
  hosts: ClusterAccessOptions['hosts'],
  request: { readonly server: HostTarget; readonly cluster: Cluster },
): Promise<string> {
  const { server, cluster } = request;
  const { title, kubeconfigFile } = traitsOf(cluster.distribution);
  const reader = await hosts.reader(ctx, server);
  const { exitCode, stdout } = await reader.read(ctx, catCommand(kubeconfigFile));
  if (exitCode === 0 && stdout.trim() !== '') return stdout;
  throw new MusterError('not-found', `${server.name} has no kubeconfig at ${kubeconfigFile} yet.`, {
    fix: `${title} writes it once the first server has started. If it does not appear, check the service's journal.`,
    retryable: true,
  });
}

function createClusterApi(client: ApiClient): ClusterApi {
  const nodePath = (name: string) => `/api/v1/nodes/${encodeURIComponent(name)}`;
  const secretPath = ({ namespace, name }: { namespace: string; name: string }) =>
    `/api/v1/namespaces/${encodeURIComponent(namespace)}/secrets/${encodeURIComponent(name)}`;
  const remove = async (ctx: CallContext, path: string) => {
    const response = await client.send(ctx, 'DELETE', path);
    if (![200, 202, 404].includes(response.status)) throw client.failure(response);
  };
  return {
    ...createWorkloadApi(client),
    ...createObjectApi(client),
    readiness: async (ctx) => {
      try {
        const response = await client.send(ctx, 'GET', '/readyz?verbose');
        if (response.status === 200) return { ready: true, reason: 'ok' };
        const failed = failedChecks(response.body);
        if (failed.length > 0) return { ready: false, reason: `failing checks: ${failed.join(', ')}` };
        throw client.failure(response);
      } catch (error) {
        ctx.signal.throwIfAborted();
        if (error instanceof MusterError && error.retryable) {
          return { ready: false, reason: error.message };
        }
        throw error;
      }
    },
    nodes: async (ctx) =>
      (await listAll(ctx, client, { path: '/api/v1/nodes', item: nodeObjectSchema })).map(clusterNodeOf),
    deleteNode: (ctx, name) => remove(ctx, nodePath(name)),
    patchNode: async (ctx, name, { unschedulable, taints, ...metadata }) => {
      const response = await client.send(ctx, 'PATCH', nodePath(name), {
        metadata,
        spec: { unschedulable, taints },
      });
      if (response.status !== 200) throw client.failure(response);
    },
    apiServerAddresses: async (ctx) => {
      const path = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes';
      const { endpoints } = await client.get(ctx, path, endpointSliceSchema);
      return endpoints?.flatMap(({ addresses }) => addresses) ?? [];
    },
    leaseRenewals: async (ctx) => {
      const path = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
      const leases = await listAll(ctx, client, { path, item: leaseSchema });
      return new Map(leases.map(({ metadata, spec }) => [metadata.name, spec.renewTime]));
    },
    deleteSecret: (ctx, secret) => remove(ctx, secretPath(secret)),
    hasSecret: async (ctx, secret) => {
      const response = await client.send(ctx, 'GET', secretPath(secret));
      if (response.status !== 200 && response.status !== 404) throw client.failure(response);
      return response.status === 200;
    },
  };
}

/** `/readyz?verbose` reports a failed check as `[-]etcd failed: reason withheld`. */
function failedChecks(body: string): readonly string[] {
  return [...body.matchAll(/^\[-\](\S+)/gm)].map(([, check = '']) => check);
}

const leaseSchema = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({ renewTime: z.string().default('') }),
});

const conditionSchema = z.object({
  type: z.string(),
  status: z.enum(['True', 'False', 'Unknown']),
  reason: z.string().default(''),
  message: z.string().default(''),
  lastHeartbeatTime: z.string().nullable().default(null),
});

/** The fields of a v1 Node that Muster reads. A new node may have no status yet. */
const nodeObjectSchema = z.object({
  metadata: z.object({
    name: z.string(),
    uid: z.string().default(''),
    resourceVersion: z.string().default(''),
    labels: z.record(z.string(), z.string()).default({}),
    annotations: z.record(z.string(), z.string()).default({}),
    deletionTimestamp: z.string().optional(),
  }),
  spec: z
    .object({
      unschedulable: z.boolean().default(false),
      taints: z
        .array(
          z.object({
            key: z.string(),
            value: z.string().default(''),
            effect: z.string(),
            timeAdded: z.string().nullish(),
          }),
        )
        .default([]),
    })
    .default({ unschedulable: false, taints: [] }),
  status: z
    .object({
      conditions: z.array(conditionSchema).default([]),
      addresses: z.array(z.object({ type: z.string(), address: z.string() })).default([]),
      nodeInfo: z.object({ kubeletVersion: z.string(), bootID: z.string() }).optional(),
    })
    .default({ conditions: [], addresses: [] }),
});

const endpointSliceSchema = z.object({
  endpoints: z.array(z.object({ addresses: z.array(z.string()) })).nullish(),
});

function clusterNodeOf({ metadata, spec, status }: z.infer<typeof nodeObjectSchema>): ClusterNode {
  return {
    name: metadata.name,
    uid: metadata.uid,
    resourceVersion: metadata.resourceVersion,
    labels: metadata.labels,
    annotations: metadata.annotations,
    taints: spec.taints,
    conditions: status.conditions,
    unschedulable: spec.unschedulable,
    deleting: metadata.deletionTimestamp !== undefined,
    kubeletVersion: status.nodeInfo?.kubeletVersion ?? '',
    bootId: status.nodeInfo?.bootID ?? '',
    internalIp: status.addresses.find(({ type }) => type === 'InternalIP')?.address ?? null,
  };
}
