import type { RunSnapshot } from '../../../shared/contract/runs.ts';
import type { NodeId } from '../../../shared/model/ids.ts';
import type { RollbackItem, RollbackPhase, RollbackPlan } from '../../../shared/model/rollback.ts';
import { isBusy, type StepStatus } from '../../../shared/model/run.ts';
import type { QuickFix } from '../../../shared/rules/fix.ts';
import { unreachableHosts } from '../../../shared/rules/unreachable.ts';

/** Steps of a phase that are taken back, or stay, for the same reason. */
export interface BackRow {
  readonly id: string;
  readonly phase: string;
  readonly verdict: RollbackItem['action'];
  /** What is restored, or why it stays. */
  readonly words: string;
  /** Hosts by group, in the order they are taken back; empty for a step on the cluster. */
  readonly groups: readonly (readonly string[])[];
}

/** The list as rows, in the order it is walked. Pure. */
export function rowsBack(
  { phases }: Pick<RollbackPlan, 'phases'>,
  hostOf: (id: NodeId) => string,
): readonly BackRow[] {
  return phases.flatMap((phase) => phaseRows(phase, hostOf));
}

function phaseRows({ id, title, batches }: RollbackPhase, hostOf: (id: NodeId) => string): BackRow[] {
  const rows = new Map<string, BackRow & { readonly groups: string[][] }>();
  for (const batch of batches) {
    for (const [key, items] of Map.groupBy(batch, keyOf)) {
      const [first] = items;
      if (first === undefined) continue;
      const { action, description } = first;
      const row = rows.get(key) ?? {
        id: `${id} ${key}`,
        phase: title,
        verdict: action,
        words: description,
        groups: [],
      };
      const hosts = items.flatMap(({ nodeId }) => (nodeId === null ? [] : [hostOf(nodeId)]));
      if (hosts.length > 0) row.groups.push(hosts);
      rows.set(key, row);
    }
  }
  return [...rows.values()];
}

function keyOf({ action, description }: RollbackItem): string {
  return `${action} ${description}`;
}

/** Whether a rollback is offered: the run is at rest, changed something, is not rolled back on every host yet, and some phase of its plan can be. */
export function mayGoBack({ run, steps }: Pick<RunSnapshot, 'run' | 'steps'>): boolean {
  if (run.status === 'rolled-back') return steps.some(({ status }) => status === 'rollback-failed');
  if (isBusy(run) || run.status === 'unchanged') return false;
  return run.plan.phases.some(({ reversal }) => reversal === 'reversible');
}

const wrong: ReadonlySet<StepStatus> = new Set(['failed', 'interrupted', 'rollback-failed']);

/** Hosts on which something went wrong, in the order of rows; these can be taken back alone. */
export function failedHosts({ steps, nodes }: Pick<RunSnapshot, 'steps' | 'nodes'>): readonly string[] {
  const ids = new Set(steps.filter(({ status }) => wrong.has(status)).map(({ nodeId }) => nodeId));
  return nodes.filter(({ id }) => ids.has(id)).map(({ hostname }) => hostname);
}

/** The chosen host, and those that the rollback could not reach before: it remembers no earlier choice, and would stop at each in turn. */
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
