import type { RunSnapshot } from '../../../shared/contract/runs.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { RollbackItem, RollbackPhase, RollbackPlan } from '../../../shared/model/rollback.ts';
import { isBusy, type StepStatus } from '../../../shared/model/run.ts';
import { unreachableHosts } from '../../../shared/rules/hosts/unreachable.ts';
import type { QuickFix } from '../../../shared/rules/runs/quick-fix.ts';

/** Steps of one phase that are rolled back, or kept, for the same reason. */
export interface RollbackRow {
  readonly id: string;
  readonly phase: string;
  readonly outcome: RollbackItem['action'];
  /** What is restored, or why it is kept. */
  readonly description: string;
  /** Host names by batch, in rollback order; empty for a cluster-wide step. */
  readonly batches: readonly (readonly string[])[];
}

export function rollbackRows(
  { phases }: Pick<RollbackPlan, 'phases'>,
  hostOf: (id: NodeId) => string,
): readonly RollbackRow[] {
  return phases.flatMap((phase) => phaseRows(phase, hostOf));
}

function phaseRows({ id, title, batches }: RollbackPhase, hostOf: (id: NodeId) => string): RollbackRow[] {
  const rows = new Map<string, RollbackRow & { readonly batches: string[][] }>();
  for (const batch of batches) {
    for (const [key, items] of Map.groupBy(batch, keyOf)) {
      const [first] = items;
      if (first === undefined) continue;
      const { action, description } = first;
      const row = rows.get(key) ?? {
        id: `${id} ${key}`,
        phase: title,
        outcome: action,
        description,
        batches: [],
      };
      const hosts = items.flatMap(({ nodeId }) => (nodeId === null ? [] : [hostOf(nodeId)]));
      if (hosts.length > 0) row.batches.push(hosts);
      rows.set(key, row);
    }
  }
  return [...rows.values()];
}

function keyOf({ action, description }: RollbackItem): string {
  return `${action} ${description}`;
}

/** A rollback is offered if the run has ended, changed something, has a reversible phase, and is not yet rolled back on every host. */
export function canRollBack({ run, steps }: Pick<RunSnapshot, 'run' | 'steps'>): boolean {
  if (run.status === 'rolled-back') return steps.some(({ status }) => status === 'rollback-failed');
  if (isBusy(run) || run.status === 'unchanged') return false;
  return run.plan.phases.some(({ reversal }) => reversal === 'reversible');
}

const failedStatuses: ReadonlySet<StepStatus> = new Set(['failed', 'interrupted', 'rollback-failed']);

/** In row order. */
export function failedHosts({ steps, nodes }: Pick<RunSnapshot, 'steps' | 'nodes'>): readonly string[] {
  const ids = new Set(steps.filter(({ status }) => failedStatuses.has(status)).map(({ nodeId }) => nodeId));
  return nodes.filter(({ id }) => ids.has(id)).map(({ hostname }) => hostname);
}

/**
 * The chosen host, plus those that the rollback could not reach before. A rollback does not remember earlier choices and would stop
 * at each of them again.
 */
export function hostsToSkip(
  { steps, nodes }: Pick<RunSnapshot, 'steps' | 'nodes'>,
  quickFix: QuickFix | null,
): readonly string[] {
  if (quickFix?.kind !== 'without') return [];
  const unreached = unreachableHosts(
    steps.filter(({ status }) => status === 'rollback-failed'),
    (id) => nodes.find((node) => node.id === id)?.hostname,
  );
  return [...new Set([...unreached, ...quickFix.hosts])];
}
