import type { FleetNode } from '../../../shared/contract/fleet.ts';
import type { ClusterEdit } from '../../../shared/contract/hosts.ts';
import type { HostDetails } from '../../../shared/contract/topology.ts';
import type { Template } from '../../../shared/model/cluster.ts';
import type { WireError } from '../../../shared/model/error.ts';
import type { ClusterId, NodeId } from '../../../shared/model/ids.ts';

/**
 * The editor's requests to the main process. None of them rejects; errors are shown elsewhere on the screen. Each new connection
 * gets a new object, so effects that depend on it load again.
 */
export interface TopologyRequests {
  terminal(node: FleetNode): void;
  logs(node: FleetNode): void;
  liveState(cluster: { readonly id: ClusterId; readonly name: string }): void;
  /** Null if the request failed. */
  host(nodeId: NodeId): Promise<HostDetails | null>;
  /** Null if the request failed. */
  templates(): Promise<readonly Template[] | null>;
  /** @returns whether it was saved. */
  saveTemplate(template: Template): Promise<boolean>;
  deleteTemplate(name: string): Promise<boolean>;
  /** @returns the error, or null on success. */
  editCluster(edit: ClusterEdit): Promise<WireError | null>;
  /** Only for a cluster with nothing installed. @returns the error, or null on success. */
  removeCluster(clusterId: ClusterId): Promise<WireError | null>;
  /** Only for spare hosts. @returns the error, or null on success. */
  removeHosts(nodeIds: readonly NodeId[]): Promise<WireError | null>;
}
