import { and, eq, inArray } from 'drizzle-orm';
import type { AuditResult } from '../../../shared/model/audit.ts';
import { MusterError, type WireError } from '../../../shared/model/error.ts';
import type { RunEventBody } from '../../../shared/model/event.ts';
import { commandStep, type FixStep } from '../../../shared/model/fix.ts';
import { type RunId, runIdSchema } from '../../../shared/model/ids.ts';
import {
  type BusyRunStatus,
  busyRunStatuses,
  type IdleRunStatus,
  isBusy,
  type Run,
  type RunStatus,
  type StepStatus,
} from '../../../shared/model/run.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { redactError } from '../../../shared/rules/runs/redact-event.ts';
import { describeRunStatus } from '../../../shared/words/status.ts';
import type { MusterDatabase } from '../database.ts';
import { insertAudit } from '../repositories/audit-store.ts';
import { isUniqueViolation } from '../store-error.ts';
import { clusters, nodes, runSteps, runs } from '../tables.ts';
import {
  type ChangeDeps,
  insertRun,
  phasesInProgress,
  requireRunning,
  runById,
  statusOf,
  stepById,
  stepsInProgress,
  writePhase,
  writeStep,
} from './run-rows.ts';

export function beginRun(deps: ChangeDeps, run: Run): readonly RunEventBody[] {
  const { db } = deps;
  const other = db.orm
    .select({ id: runs.id })
    .from(runs)
    .where(and(eq(runs.clusterId, run.clusterId), inArray(runs.status, [...busyRunStatuses])))
    .get();
  if (other !== undefined) throw lockedError(db, run);
  insertRun(db, run);
  auditRun(deps, run.id, { ...run, wasRollingBack: false });
  return [{ type: 'run', status: run.status, error: run.error }];
}

export function finishRun(
  deps: ChangeDeps,
  result: {
    readonly runId: RunId;
    readonly status: IdleRunStatus;
    readonly error: WireError | null;
  },
): readonly RunEventBody[] {
  const { db, at, redact } = deps;
  const { runId, status } = result;
  requireRunning(deps, runId);
  const error = redactError(result.error, redact);
  auditRun(deps, runId, { wasRollingBack: statusOf(deps, runId) === 'rolling-back', status, error });
  return [
    writeRun(
      db,
      runId,
      { status, finishedAt: at, error: error === null ? null : JSON.stringify(error) },
      error,
    ),
  ];
}

/** Runs with these statuses cannot be resumed. */
const finalStatuses: readonly RunStatus[] = ['done', 'unchanged', 'needs-attention', 'rolled-back'];

interface ResumeRequest {
  readonly runId: RunId;
  readonly owner: Run['owner'];
  readonly plan: Run['plan'] | undefined;
}

export function resumeRun(deps: ChangeDeps, { runId, owner, plan }: ResumeRequest): readonly RunEventBody[] {
  const run = runById(deps.db, runId);
  if (finalStatuses.includes(run.status)) {
    throw new MusterError(
      'run-mismatch',
      `Run ${runId} cannot be resumed: its status is "${describeRunStatus(run)}".`,
      {
        fix:
          run.status === 'needs-attention'
            ? [{ action: 'resume-rollback', target: runId }]
            : [
                commandStep('To start a new install', 'up', 'site.yaml'),
                commandStep('To remove the cluster', 'down'),
              ],
      },
    );
  }
  const events = claimRun(deps, run, { status: 'running', owner });
  if (plan !== undefined)
    deps.db.orm
      .update(runs)
      .set({ plan: JSON.stringify(plan) })
      .where(eq(runs.id, runId))
      .run();
  return events;
}

function hasStep({ orm }: MusterDatabase, runId: RunId, status: StepStatus): boolean {
  const found = orm
    .select({ id: runSteps.stepId })
    .from(runSteps)
    .where(and(eq(runSteps.runId, runId), eq(runSteps.status, status)));
  return found.get() !== undefined;
}

/** Starts or continues a rollback. A completed run can be rolled back too. */
export function beginRollback(deps: ChangeDeps, runId: RunId, owner: Run['owner']): readonly RunEventBody[] {
  const run = runById(deps.db, runId);
  // Hosts that were unreachable still need cleaning up.
  const isComplete = !hasStep(deps.db, runId, 'rollback-failed');
  if (run.status === 'rolled-back' && isComplete) {
    throw new MusterError('run-mismatch', `Run ${runId} is already rolled back.`, {
      fix: [commandStep('To install again', 'up', 'site.yaml')],
    });
  }
  return claimRun(deps, run, { status: 'rolling-back', owner });
}

function claimRun(
  { db }: ChangeDeps,
  run: Run,
  claim: { readonly status: BusyRunStatus; readonly owner: Run['owner'] },
): readonly RunEventBody[] {
  if (isBusy(run)) throw lockedError(db, run);
  const { status, owner } = claim;
  try {
    return [
      writeRun(db, run.id, { status, owner: JSON.stringify(owner), finishedAt: null, error: null }, null),
    ];
  } catch (error) {
    throw isUniqueViolation(error) ? lockedError(db, run) : error;
  }
}

/**
 * Ends a run whose process has died. The outcome of the steps in progress is unknown.
 * @param lastEventAt the best estimate of when the run ended.
 */
export function reapRun(deps: ChangeDeps, runId: RunId, lastEventAt: string | null): readonly RunEventBody[] {
  const { db, at } = deps;
  const finishedAt = lastEventAt ?? at;
  const isRollingBack = statusOf(deps, runId) === 'rolling-back';
  const error = interruption(
    isRollingBack ? { action: 'resume-rollback', target: runId } : { action: 'resume', target: runId },
  );
  const steps = stepsInProgress(db, runId).map((stepId) => {
    const step = stepById(deps, runId, stepId);
    const outcome =
      step.status === 'rolling-back'
        ? { status: 'rollback-failed' as const, undoFinishedAt: finishedAt }
        : { status: 'interrupted' as const, finishedAt };
    return writeStep(deps, { ...step, ...outcome, waitingFor: null, error });
  });
  const phases = phasesInProgress(db, runId).map((phaseId) =>
    writePhase(db, { runId, phaseId, status: 'failed', finishedAt }),
  );
  const status = isRollingBack ? 'needs-attention' : 'interrupted';
  auditRun(deps, runId, { wasRollingBack: isRollingBack, status, error });
  const run = writeRun(db, runId, { status, finishedAt, error: JSON.stringify(error) }, error);
  return [...steps, ...phases, run];
}

function writeRun(
  db: ChangeDeps['db'],
  runId: RunId,
  changes: Partial<typeof runs.$inferInsert> & { readonly status: RunStatus },
  error: WireError | null,
): RunEventBody {
  db.orm.update(runs).set(changes).where(eq(runs.id, runId)).run();
  return { type: 'run', status: changes.status, error };
}

function interruption(nextStep: FixStep): WireError {
  return {
    code: 'cancelled',
    message: 'Muster exited before the outcome was known.',
    fix: [nextStep, 'Muster checks the hosts first and continues from their actual state.'],
    retryable: true,
  };
}

function lockedError(db: ChangeDeps['db'], run: Run): MusterError {
  const busy = and(eq(runs.clusterId, run.clusterId), inArray(runs.status, [...busyRunStatuses]));
  const row = db.orm.select({ id: runs.id }).from(runs).where(busy).get();
  const cluster = `Cluster ${run.plan.clusterName}`;
  const fix = 'Wait for that run to end, or cancel it.';
  if (row === undefined)
    return new MusterError('run-locked', `${cluster} is locked by another run.`, { fix, retryable: true });
  const { id, operation, startedAt, owner } = runById(db, runIdSchema.parse(row.id));
  return new MusterError(
    'run-locked',
    `${cluster} is locked by run ${id} (${operationTitle(operation)}), started ${startedAt} by process ${owner.pid} on ${owner.host}.`,
    { fix, retryable: true },
  );
}

const auditResults: Readonly<Record<RunStatus, AuditResult>> = {
  running: 'started',
  'rolling-back': 'started',
  paused: 'paused',
  cancelled: 'cancelled',
  done: 'done',
  unchanged: 'done',
  'rolled-back': 'done',
  stopped: 'failed',
  interrupted: 'failed',
  'needs-attention': 'failed',
};

/** Adds the start or end of a run to the audit trail, in the same transaction. It reads no JSON, because the plan may be damaged. */
function auditRun(
  deps: ChangeDeps,
  runId: RunId,
  change: { readonly wasRollingBack: boolean; readonly status: RunStatus; readonly error: WireError | null },
): void {
  const { orm } = deps.db;
  const run = orm
    .select({ operation: runs.operation, cluster: clusters.name })
    .from(runs)
    .innerJoin(clusters, eq(clusters.id, runs.clusterId))
    .where(eq(runs.id, runId))
    .get();
  const hosts = orm
    .selectDistinct({ hostname: nodes.hostname })
    .from(runSteps)
    .innerJoin(nodes, eq(nodes.id, runSteps.nodeId))
    .where(eq(runSteps.runId, runId))
    .all();
  insertAudit(deps.db, deps, {
    at: deps.at,
    what: change.wasRollingBack ? 'roll back run' : `${run?.operation} cluster`,
    subject: run?.cluster ?? '',
    names: [runId, ...hosts.map(({ hostname }) => hostname)],
    result: auditResults[change.status],
    detail: change.error?.message ?? runId,
  });
}
