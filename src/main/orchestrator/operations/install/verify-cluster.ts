import type { Node } from '../../../../shared/model/node.ts';
import { isSelected } from '../../engine/limit.ts';
import type { LiveCluster, ReadOnlyPhase } from '../../engine/phase.ts';
import { isSkipped } from '../../engine/run-state.ts';
import { onCluster } from '../../phases/steps.ts';
import { firstUnmet } from '../../waits/first-unmet.ts';
import { etcdVoter, findNode, nodeReady } from '../../waits/node-conditions.ts';

/** Proves the whole: every node Ready in its version, every server a voter; names who is in it besides, which is no fault of the install. */
export const verifyCluster: ReadOnlyPhase = {
  kind: 'observe',
  id: 'verify-cluster',
  timeout: { seconds: 300, secondsPerStep: 2 },
  title: 'Verify cluster',
  purpose: 'Prove that every node is Ready and every server votes.',
  undo: 'Nothing was changed.',
  skipWarning: 'Is it enough that each node was proved by itself? The cluster is not called complete then.',
  installStage: 'completed',
  plan: (desired) => onCluster('verify-cluster', `Verify ${desired.cluster.name}`),
  verify: async (ctx, _step, tools) => {
    const { nodes, cluster } = tools.desired;
    const live = await tools.liveCluster(ctx);
    // An agent outside the limit may be down, but the cluster needs every server that has joined.
    const hasJoined = (node: Node) =>
      node.status === 'active' || (live.isReachable && findNode(live.nodes, node) !== undefined);
    const reached = nodes
      .filter(({ id }) => !isSkipped(tools.desired, id))
      .filter((node) => isSelected(tools.desired, node) || (node.role === 'server' && hasJoined(node)));
    const servers = reached.filter(({ role }) => role === 'server');
    const verdict = await firstUnmet([
      ...reached.map((node) => () => nodeReady(live, node, cluster)),
      ...servers.map((server) => () => etcdVoter(live, server)),
    ]);
    if (verdict.state !== 'met') return verdict;
    const voters = servers.length === 1 ? '1 voter' : `${servers.length} voters`;
    const evidence = `${reached.length} nodes Ready, ${voters}, ${cluster.version}${othersIn(live, nodes)}`;
    return { state: 'met', evidence };
  },
};

/** Nodes that the cluster has and the site file has not: somebody else joined them. */
function othersIn(live: LiveCluster, nodes: readonly Node[]): string {
  if (!live.isReachable) return '';
  const own = new Set(nodes.map(({ hostname }) => hostname));
  const others = live.nodes.map(({ name }) => name).filter((name) => !own.has(name));
  return others.length === 0 ? '' : `; also in it, and not in the site file: ${others.join(', ')}`;
}
