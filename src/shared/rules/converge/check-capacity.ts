import { isRemoval, type NodeChange } from '../../model/change.ts';
import type { Finding } from '../../model/finding.ts';
import { withCliHint } from '../../model/fix.ts';
import { type Node, stayingNodes } from '../../model/node.ts';
import { isOccupied } from '../cluster/lifecycle.ts';
import { block, findingOf, nodeSubject, warn } from '../preflight/rule.ts';
import type { ConvergeInput } from './plan-changes.ts';

/** The user confirms this warning by typing the cluster's name. */
export const LAST_AGENT_RULE = 'F225';

const capacityRule = { number: 'F224', why: 'Evicted pods need another node to run on.' } as const;
const lastAgentRule = {
  number: LAST_AGENT_RULE,
  why: 'Workloads will share the servers with etcd and the API.',
} as const;
const addCapacity = 'Add an agent, or delete the taints of a node.';

/** Checks that the pods of removed nodes have somewhere to go, at the end of the run and during it. */
export function checkCapacity(
  input: ConvergeInput & { readonly force: boolean },
  changes: readonly NodeChange[],
): Finding[] {
  const { nodes } = input;
  const removals = changes.filter(isRemoval);
  const last = removals.at(-1);
  if (last === undefined) return [];
  const remaining = nodes.flatMap((node) =>
    changes.some(({ nodeId }) => nodeId === node.id)
      ? stayingNodes([node])
      : isOccupied(node.status)
        ? [node]
        : [],
  );
  const accepts = (node: Node) => acceptsPods(node, input);
  if (!remaining.some(accepts) && removals.some(({ action }) => action === 'remove') && nodes.some(accepts)) {
    const fact = `after ${last.hostname} is removed, no node would accept pods: all others are tainted, cordoned or down`;
    return [findingOf(capacityRule, { ...block(fact, addCapacity), subject: nodeSubject(last) })];
  }
  const only = drainWithoutCapacity(input, changes);
  const gap = only === undefined ? [] : [gapFinding(only, input.force)];
  const lastAgent = removals.findLast(({ role }) => role === 'agent');
  if (lastAgent === undefined || remaining.some(({ role }) => role === 'agent')) return gap;
  const violation = warn(
    `${lastAgent.hostname} is the last agent, so its pods move to the servers`,
    'To keep workloads off the servers, add another agent first.',
  );
  return [...gap, findingOf(lastAgentRule, { ...violation, subject: nodeSubject(lastAgent) })];
}

function acceptsPods(node: Node, { actual }: ConvergeInput): boolean {
  const api = actual.nodes.get(node.id)?.api;
  const isCordoned = api?.isCordoned === true && !api.isCordonedByMuster;
  return !isCordoned && api?.ready !== 'Unknown' && isUntainted(node);
}

function isUntainted({ taints }: Node): boolean {
  return taints.every(({ effect }) => effect === 'PreferNoSchedule');
}

/** Plays the changes through, because a node that joins later is of no use to an earlier drain. */
function drainWithoutCapacity(input: ConvergeInput, changes: readonly NodeChange[]): NodeChange | undefined {
  const { nodes } = input;
  const available = new Set(
    nodes.filter((node) => isOccupied(node.status) && acceptsPods(node, input)).map(({ id }) => id),
  );
  return changes.find(({ action, nodeId }) => {
    if (action === 'join' && nodes.some((node) => node.id === nodeId && isUntainted(node)))
      available.add(nodeId);
    const evictsPods = action === 'remove' && input.actual.nodes.get(nodeId)?.drain?.workloads.length !== 0;
    return isRemoval({ action }) && available.delete(nodeId) && evictsPods && available.size === 0;
  });
}

function gapFinding(removal: NodeChange, force: boolean): Finding {
  const fact = `while ${removal.hostname} is out of the cluster, no node accepts pods: all others are tainted, cordoned, down or join later`;
  const violation = force
    ? warn(fact, 'Its workloads are down until a node has joined.')
    : block(fact, addCapacity, withCliHint('To accept the outage, force the drain', 'add `--force`'));
  return findingOf(capacityRule, { ...violation, subject: nodeSubject(removal) });
}
