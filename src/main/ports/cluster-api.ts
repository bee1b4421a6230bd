import type { Cluster } from '../../shared/model/cluster.ts';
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
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly taints: readonly { readonly key: string; readonly value: string; readonly effect: string }[];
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

/** The Kubernetes API of one cluster, through an SSH tunnel to one of its servers. */
export interface ClusterApi {
  /**
   * The reason is `ok` or explains why the API is not ready, including temporary connection errors.
   * @throws MusterError for problems that waiting cannot fix.
   */
  readiness(ctx: CallContext): Promise<{ readonly ready: boolean; readonly reason: string }>;
  nodes(ctx: CallContext): Promise<readonly ClusterNode[]>;
  /** Succeeds if the Node object does not exist. */
  deleteNode(ctx: CallContext, name: string): Promise<void>;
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
  /** The server's admin kubeconfig, unmodified. */
  adminKubeconfig(ctx: CallContext, server: HostTarget, cluster: Cluster): Promise<string>;
  /**
   * Queries etcd on `server` with that server's certificates (read with sudo, kept in memory). etcd does not respond without
   * quorum, so the context needs a deadline.
   * @throws MusterError `not-found` if the server has no certificates; `cluster-api` if etcd does not respond.
   */
  etcdMembers(ctx: CallContext, server: HostTarget, cluster: Cluster): Promise<readonly EtcdMember[]>;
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
