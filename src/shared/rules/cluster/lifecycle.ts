import { type InstallStage, installStageSchema } from '../../model/cluster.ts';
import type { Node, NodeStatus } from '../../model/node.ts';

/**
 * The allowed status transitions of a node. Some exist for interrupted work: a crashed install leaves `installing`, an abandoned
 * uninstall leaves `draining`, and an uninstall can visit a host where nothing was installed.
 */
export const nodeStatusTransitions: Readonly<Record<NodeStatus, readonly NodeStatus[]>> = {
  pending: ['installing', 'removed'],
  installing: ['active', 'failed', 'removed'],
  active: ['installing', 'draining', 'failed'],
  failed: ['installing', 'removed'],
  draining: ['active', 'installing', 'failed', 'removed'],
  removed: ['pending'],
};

export function canTransition(from: NodeStatus, to: NodeStatus): boolean {
  return nodeStatusTransitions[from].includes(to);
}

/** Whether the host may have cluster software or data. If so, only a run can change its role. */
export function isOccupied(status: NodeStatus): boolean {
  return status !== 'pending' && status !== 'removed';
}

/** Whether a host is in the site but in no cluster. A removed node keeps its cluster and role until the site is saved again. */
export function isSpare(node: Pick<Node, 'clusterId' | 'status' | 'reassignment'>): boolean {
  if (isDeleted(node)) return false;
  return node.clusterId === null || (node.status === 'removed' && node.reassignment === 'spare');
}

/** Whether a host was deleted from the site. Its row is kept for the runs that name it. */
export function isDeleted({ status, reassignment }: Pick<Node, 'status' | 'reassignment'>): boolean {
  return status === 'removed' && reassignment === 'absent';
}

/** Whether the initial server has created the cluster. From then on, nodes can be removed and any server can take over its duties. */
export function isBootstrapped({ installStage }: { readonly installStage: string }): boolean {
  return installStage !== 'none' && installStage !== 'initial-server';
}

const order = installStageSchema.options;

/**
 * Whether a phase's result changes the cluster's stage. Only `none` (an uninstall) moves it back. A second run passes the earlier
 * stages again, and must not make a finished cluster look half installed if it stops there.
 */
export function advancesStage(from: InstallStage, reached: InstallStage): boolean {
  if (reached === 'none') return from !== 'none';
  return order.indexOf(reached) > order.indexOf(from);
}

/** Whether rolling back a phase moves the cluster to an earlier stage. */
export function revertsStage(from: InstallStage, left: InstallStage): boolean {
  return order.indexOf(left) < order.indexOf(from);
}

export function laterStage(one: InstallStage, other: InstallStage): InstallStage {
  return order.indexOf(one) < order.indexOf(other) ? other : one;
}
