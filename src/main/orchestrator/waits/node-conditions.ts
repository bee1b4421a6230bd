import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Node } from '../../../shared/model/node.ts';
import type { ClusterNode, NodeCondition } from '../../ports/cluster-api.ts';
import type { CheckResult, LiveCluster } from '../engine/phase.ts';

/** Met when the node has a Node object with the desired version. */
export function nodeRegistered(live: LiveCluster, node: Node, cluster: Cluster): CheckResult {
  const waitingFor = `node ${node.hostname} to register`;
  if (!live.isReachable) return { state: 'pending', waitingFor, reason: live.reason };
  const found = findNode(live.nodes, node);
  if (found === undefined) return { state: 'pending', waitingFor, reason: 'it has not registered yet' };
  if (found.deleting) return { state: 'pending', waitingFor, reason: 'it is being deleted' };
  if (found.kubeletVersion !== cluster.version) {
    const reason = `its kubelet is ${found.kubeletVersion}, expected ${cluster.version}`;
    return { state: 'pending', waitingFor: `${node.hostname} to run ${cluster.version}`, reason };
  }
  return { state: 'met', evidence: `registered, ${found.kubeletVersion}` };
}

/** The Ready condition must be `True`. `Unknown` means that the kubelet has stopped reporting. */
export function nodeReady(live: LiveCluster, node: Node, cluster: Cluster): CheckResult {
  const registered = nodeRegistered(live, node, cluster);
  const found = live.isReachable ? findNode(live.nodes, node) : undefined;
  if (registered.state !== 'met' || found === undefined) return registered;
  const ready = conditionOf(found, 'Ready');
  if (ready?.status === 'True') return { state: 'met', evidence: `Ready, ${found.kubeletVersion}` };
  return {
    state: 'pending',
    waitingFor: `node ${node.hostname} to be Ready`,
    reason: reasonOf(ready, 'Ready'),
    fix:
      ready?.status === 'Unknown'
        ? [
            `Check that ${node.hostname} is switched on and can reach the servers.`,
            {
              action: 'resume',
              target: cluster.name,
              args: ['--without', node.hostname],
              purpose: 'To continue without it',
            },
          ]
        : `Check the pod network and the kubelet's log on ${node.hostname}.`,
  };
}

/** Marks a cordon as Muster's, so that a later run can end it. A node that the user cordoned stays cordoned. */
export const CORDON_ANNOTATION = 'muster/cordoned-by';

export function isCordonedByMuster({ annotations }: ClusterNode): boolean {
  return Object.hasOwn(annotations, CORDON_ANNOTATION);
}

export function findNode(nodes: readonly ClusterNode[], node: Node): ClusterNode | undefined {
  return nodes.find(({ name }) => name === node.hostname);
}

export function isServer({ labels }: ClusterNode): boolean {
  return labels['node-role.kubernetes.io/control-plane'] === 'true';
}

export function conditionOf(node: ClusterNode, type: string): NodeCondition | undefined {
  return node.conditions.find((condition) => condition.type === type);
}

function reasonOf(condition: NodeCondition | undefined, type: string): string {
  if (condition === undefined) return `it has no ${type} condition yet`;
  const message = condition.message === '' ? '' : `: ${condition.message}`;
  return `${type} is ${condition.status} (${condition.reason}${message})`;
}
