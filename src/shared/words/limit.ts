import { commandStep } from '../model/fix.ts';
import type { Plan } from '../model/plan.ts';
import { operationInfo } from '../operations/index.ts';
import { commandLine } from './fixes.ts';

const MAX_NAMES = 8;

/** Shown wherever a limited run could be mistaken for a run on the whole cluster. */
export function limitText(limit: readonly string[]): string {
  const more = limit.length > MAX_NAMES ? ` and ${limit.length - MAX_NAMES} more` : '';
  return `Limited to ${limit.slice(0, MAX_NAMES).join(', ')}${more}. Other hosts may still need changes.`;
}

export const NO_CHANGES_IN_LIMIT = 'No changes on the selected hosts.';
export const AFTER_LIMIT = 'To include all hosts, run `muster up site.yaml`.';

/** The fix step that starts a new run with the same operation and limit. */
export function restartStep(
  plan: Pick<Plan, 'operation' | 'clusterName' | 'limit' | 'changes' | 'fix'>,
  purpose = 'To start a new run',
) {
  const { command, argument, deletesCluster } = operationInfo(plan.operation);
  const warned = deletesCluster ? `${purpose} (it deletes the cluster and its data)` : purpose;
  const limit = plan.limit === undefined ? [] : ['--limit', plan.limit.join(',')];
  const watch = plan.changes?.some((change) => change.watch !== undefined) ? ['--watch-join'] : [];
  const options = [...limit, ...watch, ...(plan.fix === true ? ['--fix'] : [])];
  return commandStep(warned, command, argument === 'site-file' ? 'site.yaml' : plan.clusterName, ...options);
}

export function restartCommand(
  plan: Pick<Plan, 'operation' | 'clusterName' | 'limit' | 'changes' | 'fix'>,
): string {
  return commandLine(restartStep(plan));
}
