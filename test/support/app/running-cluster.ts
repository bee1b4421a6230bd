import type { RunOptionsInput } from '../../../src/shared/contract/runs.ts';
import type { TopologyDraft } from '../../../src/shared/contract/topology.ts';
import type { ChangeAction, NodeChange } from '../../../src/shared/model/change.ts';
import type { Cluster } from '../../../src/shared/model/cluster.ts';
import { desiredRoleOf, type Node } from '../../../src/shared/model/node.ts';
import type { SampleNodes } from './sample-site.ts';

/** Marks a sample cluster and all its nodes as installed. */
export function markInstalled(nodes: SampleNodes, { id }: Cluster): void {
  nodes.setStage(id, 'completed');
  for (const node of nodes.ofCluster(id)) if (node.status !== 'active') nodes.move(node.id, 'active');
}

/** Saves roles like the database does: an installed node gets a reassignment. */
export function saveRoles(nodes: SampleNodes, { clusterId, changes }: TopologyDraft): void {
  for (const { nodeId, desired } of changes) {
    const node = nodes.all().find(({ id }) => id === nodeId);
    const { role, isInitial } = desired;
    if (node?.status === 'active')
      nodes.edit(nodeId, { isInitial, reassignment: role === node.role ? null : (role ?? 'spare') });
    else nodes.edit(nodeId, { isInitial, role, clusterId: role === null ? null : clusterId });
  }
}

const evictions = ['web', 'api', 'queue', 'cache', 'metrics', 'logs'].map(
  (name) => `evict Deployment shop/${name} (2 pods)`,
);

/** The changes for a healthy cluster: joins, requested restarts, then removals. */
export function sampleChanges(all: readonly Node[], { restart }: RunOptionsInput): readonly NodeChange[] {
  const active = all.filter(({ status }) => status === 'active');
  let voters = active.filter(({ role }) => role === 'server').length;
  const change = (action: ChangeAction, added: number) => (node: Node) => {
    const role = node.role ?? 'agent';
    if (role === 'server') voters += added;
    const etcd = role === 'server' ? { voters, healthy: voters } : null;
    const details = action === 'remove' ? evictions.slice(0, role === 'server' ? 1 : undefined) : [];
    return { action, nodeId: node.id, hostname: node.hostname, role, details, etcd };
  };
  const staying = active.filter((node) => desiredRoleOf(node) !== null);
  const leaving = active.filter((node) => desiredRoleOf(node) === null).toReversed();
  return [
    ...all.filter(({ status }) => status === 'pending').map(change('join', 1)),
    ...(restart === true ? staying : []).map(change('restart', 0)),
    ...leaving.map(change('remove', -1)),
  ];
}
