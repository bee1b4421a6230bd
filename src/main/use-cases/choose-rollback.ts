import { MusterError } from '../../shared/model/error.ts';
import { type NodeId, runIdSchema } from '../../shared/model/ids.ts';
import type { RollbackLimit, RollbackPlan } from '../../shared/model/rollback.ts';
import type { Run } from '../../shared/model/run.ts';
import { hasChanges, planRollback } from '../orchestrator/engine/plan-rollback.ts';
import { operations } from '../orchestrator/operations/index.ts';
import type { RecordedRun } from '../ports/journal.ts';
import type { AppDeps } from './deps.ts';
import { clusterNamed } from './sites.ts';

type ChooseDeps = Pick<AppDeps, 'stores' | 'journal'>;

/** A run with what rolling it back comes to. */
export interface ChosenRollback {
  readonly run: Run;
  readonly plan: RollbackPlan;
}

/**
 * The run to roll back: by its id, or the newest of a cluster. Never an older one by itself: whoever rolls back twice, or after a run that
 * changed nothing, would lose what stood before.
 * @param what id of a run or name of a cluster; null for the only cluster.
 * @throws MusterError `not-found`; `run-mismatch` for one that is rolled back already, or that a newer run was built on; `database-corrupt`,
 * `bad-input` of the list.
 */
export function chooseRollback(
  deps: ChooseDeps,
  { what, limit }: { readonly what: string | null; readonly limit: RollbackLimit },
): ChosenRollback {
  const run = (what === null ? null : deps.journal.run(runIdSchema.parse(what))) ?? newestRun(deps, what);
  if (hostsToClean(deps, run, limit) !== null) return { run, plan: rollbackPlan(deps, run, limit) };
  if (run.status === 'rolled-back') {
    throw new MusterError('run-mismatch', `Run ${run.id} is already rolled back. Nothing was changed.`, {
      fix: `To roll back an earlier run, name it: muster rollback RUN (muster runs lists them). To remove the cluster: muster down ${run.plan.clusterName}`,
    });
  }
  requireNotBuiltOn(deps, run);
  return { run, plan: rollbackPlan(deps, run, limit) };
}

/** What rolling a run back comes to, as the journal has it now. */
export function rollbackPlan(deps: ChooseDeps, run: Run, limit: RollbackLimit): RollbackPlan {
  const { stores, journal } = deps;
  const onlyHosts = hostsToClean(deps, run, limit);
  const nodes = run.plan.phases.flatMap(({ batches }) => batches.flat()).map(({ nodeId }) => nodeId);
  return planRollback({
    past: { run, steps: journal.steps(run.id) },
    operation: operations[run.operation],
    limit,
    ...(onlyHosts !== null && { onlyHosts }),
    initialServer: nodes.find((id) => id !== null && stores.nodes.byId(id)?.isInitial === true) ?? null,
  });
}

/**
 * The hosts that an earlier rollback skipped, if cleaning them is all that this one may do; null otherwise. This takes nothing from newer runs:
 * a run that installs such a host again deletes its cleanup.
 */
function hostsToClean(deps: ChooseDeps, run: Run, limit: RollbackLimit): ReadonlySet<NodeId> | null {
  const cleanups = deps.stores.cleanups.list().filter(({ runId }) => runId === run.id);
  if (cleanups.length === 0) return null;
  const isCleanup =
    run.status === 'rolled-back' || (limit.kind === 'only-failed' && newerChange(deps, run) !== undefined);
  return isCleanup ? new Set(cleanups.map(({ nodeId }) => nodeId)) : null;
}

function newestRun(deps: ChooseDeps, clusterName: string | null): Run {
  const { id, name } = clusterNamed(deps, clusterName);
  const [newest] = deps.journal.history(id);
  if (newest !== undefined) return readable(newest);
  throw new MusterError('not-found', `Cluster ${name} has no run to roll back.`, {
    fix: 'To install it: muster up site.yaml',
  });
}

/** A newer run that cannot be read may have changed anything, so it is never passed over. */
function readable({ id, run, reason }: RecordedRun): Run {
  if (run !== null) return run;
  throw new MusterError('database-corrupt', `Run ${id} cannot be read: ${reason}.`, {
    fix: 'Run muster db verify to find the damage, then restore a backup.',
  });
}

/** The newest run that changed the cluster after this one. */
function newerChange(deps: ChooseDeps, run: Run): Run | undefined {
  const runs = deps.journal.history(run.clusterId);
  const newer = runs.slice(
    0,
    runs.findIndex(({ id }) => id === run.id),
  );
  return newer
    .map(readable)
    .find((one) => one.status !== 'rolled-back' && hasChanges(rollbackPlan(deps, one, { kind: 'all' })));
}

function requireNotBuiltOn(deps: ChooseDeps, run: Run): void {
  const upon = newerChange(deps, run);
  if (upon === undefined) return;
  const isFinal = upon.plan.phases.every(({ reversal }) => reversal !== 'reversible');
  throw new MusterError(
    'run-mismatch',
    `Run ${upon.id} (${upon.operation}) changed the cluster after run ${run.id}. Nothing was changed now.`,
    {
      fix: isFinal
        ? `It cannot be rolled back, so neither can an earlier run. To remove what is left: muster down ${run.plan.clusterName}`
        : `Roll back the newer run first: muster rollback ${upon.id}`,
    },
  );
}
