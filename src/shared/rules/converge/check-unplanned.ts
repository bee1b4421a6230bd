import { isRemoval, type NodeChange } from '../../model/change.ts';
import type { Finding } from '../../model/finding.ts';
import { commandStep } from '../../model/fix.ts';
import { block, findingOf, nodeSubject, warn } from '../preflight/rule.ts';
import { stageOf } from './plan-changes.ts';

const rule = { number: 'F229', why: 'A run makes only the changes that its plan shows.' } as const;

/**
 * Reports the changes that are needed now but are not in the plan. They block a run, which would otherwise end as if the cluster
 * matched the site file.
 * @param planned null outside a run, where each change is only a warning.
 */
export function checkUnplanned(
  needed: readonly NodeChange[],
  planned: readonly NodeChange[] | null,
): readonly Finding[] {
  const covers = (each: NodeChange, need: NodeChange) =>
    each.nodeId === need.nodeId &&
    (isRemoval(need) ? isRemoval(each) : each.action === 'join' || stageOf(each) === stageOf(need));
  return needed
    .filter((need) => need.action === 'restart' || need.action === 'relabel' || isRemoval(need))
    .filter((need) => need.invocationId === undefined && !planned?.some((each) => covers(each, need)))
    .flatMap((need) =>
      (isRemoval(need) ? ['remove it from the cluster'] : need.details).map((detail) => {
        const violation =
          planned === null
            ? warn(`pending change: ${detail}`, commandStep('To apply it', 'up', 'site.yaml'))
            : block(
                `this change is not in the plan: ${detail}`,
                commandStep('To make a new plan', 'up', 'site.yaml'),
              );
        return findingOf(rule, { ...violation, subject: nodeSubject(need) });
      }),
    );
}
