import type { z } from 'zod';
import type { Cluster } from '../../shared/model/cluster.ts';
import type { Budget, LocalVolume, Pod } from '../../shared/rules/cluster/drain.ts';
import type { NodeTaint } from '../../shared/rules/cluster/labels.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from './host-target.ts';

export interface NodeCondition {
  readonly type: string;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
  readonly lastHeartbeatTime: string | null;
}

/** The fields of a Node object that Muster reads. */
export interface ClusterNode {
  readonly name: string;
  /** A node that registers again gets a new one. */
  readonly uid: string;
  readonly resourceVersion: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly taints: readonly NodeTaint[];
  readonly conditions: readonly NodeCondition[];
  readonly unschedulable: boolean;
  readonly deleting: boolean;
  readonly kubeletVersion: string;
  readonly bootId: string;
  readonly internalIp: string | null;
}

export interface EtcdMember {
  /** A 64-bit decimal, which is too large for a number. */
  readonly id: string;
  /** The node's name and eight hex digits. Empty for a member that was added but never started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly isLearner: boolean;
}

/** A change to a Node. A null label or annotation is deleted. */
export interface NodePatch {
  readonly labels?: Readonly<Record<string, string | null>>;
  readonly annotations?: Readonly<Record<string, string | null>>;
  readonly unschedulable?: boolean;
  /** Replaces all taints. */
  readonly taints?: readonly NodeTaint[];
  /** If set, the change is refused when the Node has changed since this version. */
  readonly resourceVersion?: string;
}

/** Every method throws MusterError `cluster-api` if the request fails. */
export interface WorkloadApi {
  pods(
    ctx: CallContext,
    filter: { readonly nodeName: string } | { readonly namespace: string },
  ): Promise<readonly Pod[]>;
  budgets(ctx: CallContext): Promise<readonly Budget[]>;
  localVolumes(ctx: CallContext): Promise<readonly LocalVolume[]>;
  /** Uses the eviction API. `refused`: a PodDisruptionBudget does not allow it now. A pod that is gone counts as evicted. */
  evict(ctx: CallContext, pod: Pod): Promise<'evicted' | 'refused'>;
  /** Ignores budgets. Succeeds if the pod is gone. */
  deletePod(ctx: CallContext, pod: Pod): Promise<void>;
}

/** Objects of any kind, by their path in the API. Every method throws MusterError `cluster-api` if the request fails. */
export interface ObjectApi {
  /** Null if the cluster does not have this kind, such as a custom resource of software that is not installed. */
  list<T>(
    ctx: CallContext,
    path: string,
    item: z.ZodType<T>,
    query?: Readonly<Record<string, string>>,
  ): Promise<readonly T[] | null>;
  /** Null if the object does not exist. */
  find<T>(ctx: CallContext, path: string, schema: z.ZodType<T>): Promise<T | null>;
  /** Resolves for 2xx, 404 and 409. The request must be safe to repeat. The body of a PATCH is a JSON merge patch. */
  send(
    ctx: CallContext,
    method: 'GET' | 'DELETE' | 'POST' | 'PATCH',
    path: string,
    body?: object,
  ): Promise<{ readonly status: number; readonly body: string }>;
}

/** The Kubernetes API of one cluster, through an SSH tunnel to one of its servers. */
export interface ClusterApi extends WorkloadApi, ObjectApi {
  /**
   * The reason is `ok` or explains why the API is not ready, including temporary connection errors.
   * @throws MusterError for problems that waiting cannot fix.
   */
  readiness(ctx: CallContext): Promise<{ readonly ready: boolean; readonly reason: string }>;
  nodes(ctx: CallContext): Promise<readonly ClusterNode[]>;
  /** Succeeds if the Node object does not exist. */
  deleteNode(ctx: CallContext, name: string): Promise<void>;
  /** @throws MusterError `cluster-api`, which is retryable if the Node has changed since `resourceVersion`. */
  patchNode(ctx: CallContext, name: string, patch: NodePatch): Promise<void>;
  /** The addresses behind the `kubernetes` Service. */
  apiServerAddresses(ctx: CallContext): Promise<readonly string[]>;
  /** When each kubelet last renewed its Lease, by node name. The time is from the node's own clock. */
  leaseRenewals(ctx: CallContext): Promise<ReadonlyMap<string, string>>;
  /** Succeeds if the secret does not exist. */
  deleteSecret(
    ctx: CallContext,
    secret: { readonly namespace: string; readonly name: string },
  ): Promise<void>;
  /** The secret's content is not used. */
  hasSecret(
    ctx: CallContext,
    secret: { readonly namespace: string; readonly name: string },
  ): Promise<boolean>;
}

export interface ClusterAccess {
  /**
   * Opens a cluster's API through `server`, with that server's admin kubeconfig (read with sudo, kept in memory).
   * @throws MusterError `not-found` if the server has no kubeconfig yet; `cluster-api` if the API does not respond.
   */
  connect(ctx: CallContext, server: HostTarget, cluster: Cluster): Promise<ClusterApi>;
  /**
   * Opens the API at the address in a kubeconfig, without SSH. For an adopted cluster that has no logins.
   * @throws MusterError `cluster-api`.
   */
  connectDirectly(ctx: CallContext, kubeconfig: string): Promise<ClusterApi>;
  /**
   * One context of a kubeconfig file on the laptop, or the current one for null, as a kubeconfig of its own.
   * @throws MusterError `bad-input`.
   */
  readUserKubeconfig(path: string, context: string | null): Promise<string>;
  /** Those of the given names and addresses that the API certificate of `server` is not valid for. @throws the errors of `connect`. */
  namesMissingFromCertificate(
    ctx: CallContext,
    request: { readonly server: HostTarget; readonly cluster: Cluster; readonly names: readonly string[] },
  ): Promise<readonly string[]>;
  /** The server's admin kubeconfig, unmodified. */
  adminKubeconfig(ctx: CallContext, server: HostTarget, cluster: Cluster): Promise<string>;
  /**
   * Queries etcd on `server` with that server's certificates (read with sudo, kept in memory). etcd does not respond without
   * quorum, so the context needs a deadline.
   * @throws MusterError `not-found` if the server has no certificates; `cluster-api` if etcd does not respond.
   */
  etcdMembers(ctx: CallContext, server: HostTarget, cluster: Cluster): Promise<readonly EtcdMember[]>;
  /** The id of the leader that this server's member knows, or null. @throws the errors of `etcdMembers`. */
  etcdLeader(ctx: CallContext, server: HostTarget, cluster: Cluster): Promise<string | null>;
  /**
   * Succeeds if the member does not exist.
   * @throws the errors of `etcdMembers`, and `cluster-api` if etcd refuses.
   */
  removeEtcdMember(
    ctx: CallContext,
    request: { readonly server: HostTarget; readonly cluster: Cluster; readonly id: string },
  ): Promise<void>;
  close(): Promise<void>;
}

/** Adds a cluster to a kubeconfig on the laptop. */
export interface KubeconfigMerge {
  /** The cluster's admin kubeconfig. */
  readonly text: string;
  /** Identifies the entries of an earlier merge. */
  readonly clusterId: string;
  /** Of the context, and of its cluster and user. */
  readonly name: string;
  /** Null for the file that kubectl uses. */
  readonly path: string | null;
}
