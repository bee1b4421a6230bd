import { MusterError } from '../../../shared/model/error.ts';
import { commandStep, RUN_PLACEHOLDER } from '../../../shared/model/fix.ts';
import { type NodeId, runIdSchema } from '../../../shared/model/ids.ts';
import type { RollbackLimit, RollbackPlan } from '../../../shared/model/rollback.ts';
import type { Run } from '../../../shared/model/run.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { hasChanges, planRollback } from '../../orchestrator/engine/plan-rollback.ts';
import { operations } from '../../orchestrator/operations/index.ts';
import type { SavedRunHeader } from '../../ports/journal.ts';
import type { AppDeps } from '../deps.ts';
import { clusterNamed } from '../sites/sites.ts';
import { loadRun } from './run-history.ts';

type ChooseDeps = Pick<AppDeps, 'stores' | 'journal'>;

export interface ChosenRollback {
  readonly run: Run;
  readonly plan: RollbackPlan;
}

/**
 * Finds the run to roll back: by its id, or the newest run of a cluster. It never falls back to an older run. Otherwise a second
 * rollback, or one after a run that changed nothing, would remove a working installation.
 * @param target a run id or a cluster name; null for the only cluster.
 * @throws MusterError `not-found`; `run-mismatch` if the run is already rolled back or a newer run changed the cluster;
 * `database-corrupt`; `bad-input` from planning the rollback.
 */
export function chooseRollback(
  deps: ChooseDeps,
  { target, limit }: { readonly target: string | null; readonly limit: RollbackLimit },
): ChosenRollback {
  const run =
    (target === null ? null : deps.journal.run(runIdSchema.parse(target))) ?? newestRun(deps, target);
  if (hostsToClean(deps, run, limit) !== null) return { run, plan: rollbackPlan(deps, run, limit) };
  if (run.status === 'rolled-back') {
    throw new MusterError('run-mismatch', `Run ${run.id} is already rolled back. Nothing was changed.`, {
      fix: [
        commandStep('To list earlier runs', 'runs'),
        { action: 'rollback', target: RUN_PLACEHOLDER, purpose: 'To roll back one of them' },
        commandStep('To remove the cluster', 'down', run.plan.clusterName),
      ],
    });
  }
  requireNoNewerChange(deps, run);
  return { run, plan: rollbackPlan(deps, run, limit) };
}

/** Plans a rollback from the current state of the journal. */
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
 * The hosts that an earlier rollback skipped, if this rollback may only clean them; otherwise null. This cannot harm newer runs,
 * because a run that installs such a host again deletes its cleanup.
 */
function hostsToClean(deps: ChooseDeps, run: Run, limit: RollbackLimit): ReadonlySet<NodeId> | null {
  const cleanups = deps.stores.cleanups
    .list()
    .filter(({ runId, operation }) => runId === run.id && operation === 'rollback');
  if (cleanups.length === 0) return null;
  const isCleanup =
    run.status === 'rolled-back' || (limit.kind === 'only-failed' && newerChange(deps, run) !== undefined);
  return isCleanup ? new Set(cleanups.map(({ nodeId }) => nodeId)) : null;
}

function newestRun(deps: ChooseDeps, clusterName: string | null): Run {
  const { id, name } = clusterNamed(deps, clusterName);
  const [newest] = deps.journal.headers({ clusterId: id, limit: 1 });
  if (newest !== undefined) return requireReadable(deps, newest);
  throw new MusterError('not-found', `Cluster ${name} has no run to roll back.`, {
    fix: [commandStep('To install it', 'up', 'site.yaml')],
  });
}

/** A newer run that cannot be read may have changed anything, so it is never ignored. */
function requireReadable(deps: Pick<AppDeps, 'journal'>, header: SavedRunHeader): Run {
  const { id, run, reason } = loadRun(deps, header);
  if (run !== null) return run;
  throw new MusterError('database-corrupt', `Run ${id} cannot be read: ${reason}.`, {
    fix: [commandStep('To find the damage', 'db verify'), 'Restore a backup of the database.'],
  });
}

/** The newest run that changed the cluster after this one. */
function newerChange(deps: ChooseDeps, run: Run): Run | undefined {
  const runs = deps.journal.headers({ clusterId: run.clusterId });
  const newer = runs.slice(
    0,
    runs.findIndex(({ id }) => id === run.id),
  );
  return newer
    .map((header) => requireReadable(deps, header))
    .find(
      (one) =>
        one.status !== 'rolled-back' &&
        hasChanges(rollbackPlan(deps, one, { kind: 'all' }), operations[one.operation]),
    );
}

function requireNoNewerChange(deps: ChooseDeps, run: Run): void {
  const newer = newerChange(deps, run);
  if (newer === undefined) return;
  const isIrreversible = newer.plan.phases.every(({ reversal }) => reversal !== 'reversible');
  throw new MusterError(
    'run-mismatch',
    `Run ${newer.id} (${operationTitle(newer.operation)}) changed the cluster after run ${run.id}. Nothing was rolled back.`,
    {
      fix: isIrreversible
        ? [
            'The newer run cannot be rolled back, so earlier runs cannot be rolled back either.',
            commandStep('To remove the rest of the cluster', 'down', run.plan.clusterName),
          ]
        : [{ action: 'rollback', target: newer.id, purpose: 'To roll back the newer run first' }],
    },
  );
}
