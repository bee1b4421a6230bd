import type { ClusterId, NodeId } from '../../shared/model/ids.ts';
import { selectHost, type TopologyStore } from '../stores/view/topology-store.ts';
import { focusWhenShown } from './focus.ts';
import { navigate } from './route.ts';

/** Opens the cluster's topology, then selects and focuses the host. */
export function showHost(draft: TopologyStore, clusterId: ClusterId, nodeId: NodeId): void {
  selectHost(draft, nodeId, false);
  navigate({ screen: 'topology', clusterId });
  focusWhenShown(`[data-host="${CSS.escape(nodeId)}"] [data-card]`);
}
