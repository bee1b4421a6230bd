import { MusterError } from '../../../shared/model/error.ts';
import type { NodeId, StepId } from '../../../shared/model/ids.ts';
import { PLAN_VERSION, type PlannedPhase, type PlannedStep } from '../../../shared/model/plan.ts';
import {
  type RollbackItem,
  type RollbackLimit,
  type RollbackPhase,
  type RollbackPlan,
  rollbackItems,
} from '../../../shared/model/rollback.ts';
import type { Run, SavedStep, StepStatus } from '../../../shared/model/run.ts';
import { type ChangingPhase, type Operation, phaseOf } from './phase.ts';

/** A run with its rows, as far as they can be read. */
export interface PastRun {
  readonly run: Run;
  readonly steps: readonly SavedStep[];
}

/** What a rollback is worked out from. */
export interface RollbackRequest {
  readonly past: PastRun;
  readonly operation: Operation;
  readonly limit: RollbackLimit;
  /** Steps on other hosts, and on the cluster as a whole, are not rolled back. */
  readonly onlyHosts?: ReadonlySet<NodeId>;
  /** The node that the others joined; null where none is known. */
  readonly initialServer: NodeId | null;
}

/**
 * What rolling a run back comes to: the steps that this run changed, in exact reverse of the order they were done in. Pure. Whatever this run
 * found as it should be, or what was there before it, stays.
 * @throws MusterError `run-mismatch` for a plan or a phase that this version does not know; `database-corrupt` where a row cannot be
 * read; `bad-input` for a limit that does not fit the run.
 */
export function planRollback(request: RollbackRequest): RollbackPlan {
  const { past, operation, limit } = request;
  checkReadable(past);
  checkLimit(limit, past.run.plan.phases);
  const { id: runId, clusterId, plan } = past.run;
  const all = phasesBack(request);
  checkFoundation(all, request);
  const phases = limited(all, request);
  const undone = phases.filter(({ batches }) => batches.flat().some(({ action }) => action === 'undo'));
  const removesCluster = plan.stageBefore === 'none' && undone.some(({ id }) => bootstraps(operation, id));
  return { runId, clusterId, clusterName: plan.clusterName, limit, removesCluster, phases };
}

/** Whether the run changed something that still stands: an older run cannot be rolled back from under it. */
export function hasChanges(plan: RollbackPlan): boolean {
  return rollbackItems(plan).some(({ action }) => action !== 'nothing');
}

/** Whether the phase creates the cluster. */
function bootstraps({ phases }: Operation, phaseId: string): boolean {
  return phases.some(
    (phase) => phase.id === phaseId && phase.kind === 'change' && phase.rollback?.installStage === 'none',
  );
}

function phasesBack({ past, operation }: RollbackRequest): readonly RollbackPhase[] {
  const rows = new Map(past.steps.map((row) => [row.stepId, row]));
  return past.run.plan.phases.toReversed().map((planned): RollbackPhase => {
    const phase = phaseOf(operation, planned.id);
    const { id, title } = planned;
    if (phase.kind === 'observe' || phase.alwaysRuns === true) return { id, title, batches: [] };
    const items = (step: PlannedStep) => itemOf(phase, step, rows.get(step.id));
    const batches = planned.batches.toReversed().map((batch) => batch.toReversed().flatMap(items));
    return { id, title, batches };
  });
}

/** @returns one item, or none for a step that this run never came to. */
function itemOf(phase: ChangingPhase, step: PlannedStep, row: SavedStep | undefined): RollbackItem[] {
  const verdict = row === undefined ? null : verdictOf(phase, row);
  if (verdict === null) return [];
  return [{ stepId: step.id, phaseId: phase.id, nodeId: step.nodeId, title: step.title, ...verdict }];
}

function verdictOf(
  { rollback, undo }: ChangingPhase,
  { status, before }: SavedStep,
): Pick<RollbackItem, 'action' | 'description'> | null {
  if (status === 'rolled-back') return { action: 'nothing', description: 'Already rolled back.' };
  if (before === null)
    return status === 'unchanged' ? { action: 'nothing', description: 'This run did not change it.' } : null;
  if (rollback === undefined) return { action: 'irreversible', description: undo };
  const { action, description = undo } = rollback.planUndo?.(before) ?? { action: 'restore' };
  return { action: action === 'restore' ? 'undo' : 'nothing', description };
}

/** Steps of the plan whose rows are not among those that could be read. */
function missingRows({ run, steps }: PastRun): readonly StepId[] {
  const read = new Set(steps.map(({ stepId }) => stepId));
  const planned = run.plan.phases.flatMap(({ batches }) => batches.flat());
  return planned.map(({ id }) => id).filter((id) => !read.has(id));
}

/** The part of the way back that was asked for; empty groups and phases are left out. */
function limited(
  phases: readonly RollbackPhase[],
  { past, limit, onlyHosts }: RollbackRequest,
): RollbackPhase[] {
  const isInLimit = wantedBy(limit, past);
  const isWanted = (item: RollbackItem) =>
    isInLimit(item) && (onlyHosts === undefined || (item.nodeId !== null && onlyHosts.has(item.nodeId)));
  return phases.flatMap(({ id, title, batches }) => {
    const left = batches.map((batch) => batch.filter(isWanted)).filter((batch) => batch.length > 0);
    return left.length === 0 ? [] : [{ id, title, batches: left }];
  });
}

function wantedBy(limit: RollbackLimit, past: PastRun): (item: RollbackItem) => boolean {
  if (limit.kind === 'all') return () => true;
  if (limit.kind === 'only-failed') {
    const failed = failedNodes(past);
    return ({ nodeId }) => nodeId !== null && failed.has(nodeId);
  }
  const ids = past.run.plan.phases.map(({ id }) => id);
  const after = new Set(ids.slice(ids.indexOf(limit.phaseId) + 1));
  return ({ phaseId }) => after.has(phaseId);
}

/** Nodes on which something went wrong, or on which going back has begun and is not through. */
function failedNodes({ run, steps }: PastRun): ReadonlySet<NodeId> {
  const goingBack = run.status === 'needs-attention' || run.status === 'rolling-back';
  const wrong: readonly StepStatus[] = [
    'failed',
    'interrupted',
    'rollback-failed',
    ...(goingBack ? ['rolled-back' as const] : []),
  ];
  return new Set(
    steps.flatMap(({ nodeId, status }) => (nodeId !== null && wrong.includes(status) ? [nodeId] : [])),
  );
}

function checkReadable(past: PastRun): void {
  const { id, plan } = past.run;
  if (plan.version !== PLAN_VERSION) {
    throw new MusterError(
      'run-mismatch',
      `Run ${id} has a plan of version ${plan.version}; this version of Muster reads version ${PLAN_VERSION}.`,
      {
        fix: `Roll it back with the version that made it (${plan.madeWith}), or remove the cluster: muster down ${plan.clusterName}`,
      },
    );
  }
  const [first, ...others] = missingRows(past);
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  throw new MusterError(
    'database-corrupt',
    `The journal of run ${id} cannot be read whole: ${first}${more}.`,
    {
      fix: `Run muster db verify to find the damage, then restore a backup; or remove the cluster: muster down ${plan.clusterName}`,
    },
  );
}

function checkLimit(limit: RollbackLimit, phases: readonly PlannedPhase[]): void {
  if (limit.kind !== 'to' || phases.some(({ id }) => id === limit.phaseId)) return;
  throw new MusterError('bad-input', `The run has no phase "${limit.phaseId}".`, {
    fix: `Name the phase that is to stay, one of: ${phases.map(({ id }) => id).join(', ')}.`,
  });
}

/** Nodes that joined the initial server cannot be left without it. */
function checkFoundation(phases: readonly RollbackPhase[], request: RollbackRequest): void {
  const { past, limit, initialServer, operation } = request;
  const failed = failedNodes(past);
  if (limit.kind !== 'only-failed' || initialServer === null || !failed.has(initialServer)) return;
  const joins = new Set(
    operation.phases.flatMap((phase) =>
      phase.kind === 'change' && phase.nodeStatus?.after === 'active' ? [phase.id] : [],
    ),
  );
  const joined = phases
    .flatMap(({ batches }) => batches.flat())
    .flatMap(({ phaseId, nodeId, action }) =>
      action === 'undo' && joins.has(phaseId) && nodeId !== null ? [nodeId] : [],
    );
  const left = joined.filter((nodeId) => !failed.has(nodeId));
  if (left.length === 0 || !joined.includes(initialServer)) return;
  throw new MusterError(
    'bad-input',
    `The initial server is among the nodes that failed, and ${left.length} other nodes of ${past.run.plan.clusterName} joined it.`,
    { fix: 'Roll back the whole run (without --only-failed), or fix the server and run: muster resume' },
  );
}
