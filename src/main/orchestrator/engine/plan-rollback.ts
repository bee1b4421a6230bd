import type { NodeChange } from '../../../shared/model/change.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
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
import { type ChangingPhase, changesHosts, type Operation, phaseOf } from './phase.ts';

/** A run with its readable steps. */
export interface PastRun {
  readonly run: Run;
  readonly steps: readonly SavedStep[];
}

export interface RollbackRequest {
  readonly past: PastRun;
  readonly operation: Operation;
  readonly limit: RollbackLimit;
  /** Steps on other hosts, and on the cluster as a whole, are not rolled back. */
  readonly onlyHosts?: ReadonlySet<NodeId>;
  /** Null if it is unknown. */
  readonly initialServer: NodeId | null;
}

/**
 * Lists the steps that the run changed, in reverse order. Anything that existed before the run stays.
 * @throws MusterError `run-mismatch` for a plan or phase that this version does not know; `database-corrupt` for an unreadable row;
 * `bad-input` for a limit that does not fit the run.
 */
export function planRollback(request: RollbackRequest): RollbackPlan {
  const { past, operation, limit } = request;
  checkReadable(past);
  checkLimit(limit, past.run.plan.phases);
  const { id: runId, clusterId, plan } = past.run;
  const all = reversePhases(request);
  checkInitialServer(all, request);
  const phases = applyLimit(all, request);
  const undone = phases.filter(({ batches }) => batches.flat().some(({ action }) => action === 'undo'));
  const removesCluster =
    plan.stageBefore === 'none' && undone.some(({ id }) => createsCluster(operation, id));
  return { runId, clusterId, clusterName: plan.clusterName, limit, removesCluster, phases };
}

/** Whether changes from the run are still in place. If so, older runs cannot be rolled back. A reversible one outside the hosts does not count. */
export function hasChanges(plan: RollbackPlan, operation: Operation): boolean {
  return rollbackItems(plan).some(
    ({ action, phaseId }) =>
      action !== 'nothing' && (action !== 'undo' || changesHosts(phaseOf(operation, phaseId))),
  );
}

function createsCluster({ phases }: Operation, phaseId: string): boolean {
  return phases.some(
    (phase) => phase.id === phaseId && phase.kind === 'change' && phase.rollback?.installStage === 'none',
  );
}

function reversePhases({ past, operation }: RollbackRequest): readonly RollbackPhase[] {
  const rows = new Map(past.steps.map((row) => [row.stepId, row]));
  return past.run.plan.phases.toReversed().map((planned): RollbackPhase => {
    const phase = phaseOf(operation, planned.id);
    const { id, title } = planned;
    if (phase.kind === 'observe' || phase.alwaysRuns === true) return { id, title, batches: [] };
    const items = (step: PlannedStep) => itemOf(phase, step, withCause(phase, rows.get(step.id), past));
    const batches = planned.batches.toReversed().map((batch) => batch.toReversed().flatMap(items));
    return { id, title, batches };
  });
}

function withCause({ rollback }: ChangingPhase, row: SavedStep | undefined, { steps }: PastRun) {
  if (row === undefined || row.before !== null || rollback?.startedBy === undefined) return row;
  const cause = steps.find(({ phaseId, nodeId }) => phaseId === rollback.startedBy && nodeId === row.nodeId);
  return cause === undefined || cause.before === null ? row : { ...row, before: {} };
}

/** @returns one item, or none if the run never reached the step. */
function itemOf(phase: ChangingPhase, step: PlannedStep, row: SavedStep | undefined): RollbackItem[] {
  const action = row === undefined ? null : actionFor(phase, row);
  if (action === null) return [];
  return [{ stepId: step.id, phaseId: phase.id, nodeId: step.nodeId, title: step.title, ...action }];
}

function actionFor(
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

/** Planned steps whose rows could not be read. */
function missingRows({ run, steps }: PastRun): readonly StepId[] {
  const read = new Set(steps.map(({ stepId }) => stepId));
  const planned = run.plan.phases.flatMap(({ batches }) => batches.flat());
  return planned.map(({ id }) => id).filter((id) => !read.has(id));
}

/** Drops batches and phases that become empty. */
function applyLimit(
  phases: readonly RollbackPhase[],
  { past, limit, onlyHosts }: RollbackRequest,
): RollbackPhase[] {
  const isInLimit = limitFilter(limit, past);
  const isIncluded = (item: RollbackItem) =>
    isInLimit(item) && (onlyHosts === undefined || (item.nodeId !== null && onlyHosts.has(item.nodeId)));
  return phases.flatMap(({ id, title, batches }) => {
    const left = batches.map((batch) => batch.filter(isIncluded)).filter((batch) => batch.length > 0);
    return left.length === 0 ? [] : [{ id, title, batches: left }];
  });
}

function limitFilter(limit: RollbackLimit, past: PastRun): (item: RollbackItem) => boolean {
  if (limit.kind === 'all') return () => true;
  if (limit.kind === 'only-failed') {
    const failed = failedNodes(past);
    return ({ nodeId }) => nodeId !== null && failed.has(nodeId);
  }
  const ids = past.run.plan.phases.map(({ id }) => id);
  const after = new Set(ids.slice(ids.indexOf(limit.phaseId) + 1));
  return ({ phaseId }) => after.has(phaseId);
}

/** Nodes with a failed step or an unfinished rollback. */
function failedNodes({ run, steps }: PastRun): ReadonlySet<NodeId> {
  const isRollingBack = run.status === 'needs-attention' || run.status === 'rolling-back';
  const failedStatuses: readonly StepStatus[] = [
    'failed',
    'interrupted',
    'rollback-failed',
    ...(isRollingBack ? ['rolled-back' as const] : []),
  ];
  return new Set(
    steps.flatMap(({ nodeId, status }) =>
      nodeId !== null && failedStatuses.includes(status) ? [nodeId] : [],
    ),
  );
}

function checkReadable(past: PastRun): void {
  const { id, plan } = past.run;
  if (plan.version !== PLAN_VERSION) {
    throw new MusterError(
      'run-mismatch',
      `Run ${id} uses plan format ${plan.version}, but this version of Muster supports format ${PLAN_VERSION}.`,
      {
        fix: [
          `Roll it back with Muster ${plan.madeWith}.`,
          commandStep('To remove the cluster instead', 'down', plan.clusterName),
        ],
      },
    );
  }
  const [first, ...others] = missingRows(past);
  if (first === undefined) return;
  const more = others.length === 0 ? '' : ` and ${others.length} more`;
  throw new MusterError('database-corrupt', `Cannot read all steps of run ${id}: ${first}${more}.`, {
    fix: [
      commandStep('To find the damage', 'db verify'),
      'Then restore a backup.',
      commandStep('To remove the cluster instead', 'down', plan.clusterName),
    ],
  });
}

function checkLimit(limit: RollbackLimit, phases: readonly PlannedPhase[]): void {
  if (limit.kind !== 'to' || phases.some(({ id }) => id === limit.phaseId)) return;
  throw new MusterError('bad-input', `The run has no phase "${limit.phaseId}".`, {
    fix: `Name the last phase to keep, one of: ${phases.map(({ id }) => id).join(', ')}.`,
  });
}

/** Refuses to roll back the initial server while nodes that joined it would stay. */
function checkInitialServer(phases: readonly RollbackPhase[], request: RollbackRequest): void {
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
    `The initial server failed, but cannot be rolled back alone: other nodes of ${past.run.plan.clusterName} have joined it (${left.length} in total).`,
    {
      fix: [
        { action: 'rollback', target: past.run.id, purpose: 'To roll back the whole run' },
        { action: 'resume', purpose: 'Or fix the server. Then, to resume' },
      ],
    },
  );
}

/** The statuses of the nodes cannot tell this: a node that is about to leave may be active, failed, pending or already removed. */
export function nodesRemovedBy(
  plan: RollbackPlan,
  operation: Operation,
  changes: readonly NodeChange[] = [],
): ReadonlySet<NodeId> {
  const members = new Set(changes.filter(({ watch }) => watch === 'member').map(({ nodeId }) => nodeId));
  return new Set(
    rollbackItems(plan).flatMap(({ action, phaseId, nodeId }) => {
      if (action !== 'undo' || nodeId === null || members.has(nodeId)) return [];
      const phase = phaseOf(operation, phaseId);
      return phase.kind === 'change' && phase.rollback?.removesNode === true ? [nodeId] : [];
    }),
  );
}
