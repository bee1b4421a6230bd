import type { Cluster } from '../../../shared/model/cluster.ts';
import { type Fix, withCliHint } from '../../../shared/model/fix.ts';
import type { Node } from '../../../shared/model/node.ts';
import { traitsOf } from '../../../shared/rules/cluster/distributions.ts';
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
  const waitingFor = `node ${node.hostname} to be Ready`;
  if (
    ready?.status === 'False' &&
    /NetworkPluginNotReady|cni (?:plugin not |config un)initialized/.test(ready.message)
  )
    return { state: 'pending', waitingFor, ...explainMissingCni(node, cluster) };
  return {
    state: 'pending',
    waitingFor,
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
        : `Check the kubelet's log on ${node.hostname}.`,
  };
}

/** The flannel of K3s is part of the service. RKE2 installs its CNI with a Helm job, and runs it in pods. */
function explainMissingCni(
  { hostname, role }: Node,
  { cni, distribution }: Cluster,
): { reason: string; fix: Fix } {
  if (cni === 'none')
    return {
      reason: 'no CNI is running on it (cni is "none")',
      fix: [
        'Install your CNI, for example with a manifest under "files". If it is installed, read the log of its pod.',
      ],
    };
  const reason = `the CNI ${cni} has not started on it`;
  const unit = traitsOf(distribution).units[role ?? 'agent'];
  if (distribution === 'k3s')
    return {
      reason,
      fix: [
        withCliHint(
          `Look for flannel in the log of ${unit} on ${hostname}`,
          `\`muster logs ${hostname} --unit ${unit}\``,
        ),
        'Check flannel-iface and flannel-backend.',
      ],
    };
  return {
    reason,
    fix: [
      withCliHint(`Read the log of the ${cni} pod on ${hostname}`, `\`muster logs ${hostname} --list\``),
      `If there is no such pod, read the log of the pod helm-install-rke2-${cni} on the servers, and check that the bundle has the ${cni} images.`,
    ],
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
