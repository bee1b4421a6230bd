import { type Node, nodeRoleSchema } from '../../model/node.ts';
import type { Plan } from '../../model/plan.ts';

/** A host as a run shows it. One that has left the cluster since has lost its role, so it gets the role from the plan. */
export function nodeInRun(plan: Pick<Plan, 'clusterId' | 'desired' | 'changes'>, node: Node): Node {
  if (node.clusterId === plan.clusterId) return node;
  const role =
    plan.changes?.find(({ nodeId }) => nodeId === node.id)?.role ??
    nodeRoleSchema.safeParse(plan.desired[`nodes.${node.hostname}.role`]).data ??
    'agent';
  return { ...node, role, isInitial: false, status: 'removed' };
}
