import { and, eq, inArray, sql } from 'drizzle-orm';
import { MusterError } from '../../../shared/model/error.ts';
import type { RunEventBody } from '../../../shared/model/event.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { type RunId, runIdSchema, type StepId } from '../../../shared/model/ids.ts';
import {
  busyRunStatuses,
  isBusy,
  type PhaseStatus,
  type Run,
  runSchema,
  type SavedStep,
} from '../../../shared/model/run.ts';
import { redactError, redactText } from '../../../shared/rules/runs/redact-event.ts';
import type { StepChange } from '../../ports/journal.ts';
import type { MusterDatabase } from '../database.ts';
import { runReader, runStepReader } from '../rows/model-rows.ts';
import { readOne } from '../rows/row-reader.ts';
import { runPhases, runSteps, runs } from '../tables.ts';
import { parseOwner } from './run-queries.ts';

/** Almost every change uses these statements, and preparing them takes longer than running them. */
export function prepareRows({ orm }: MusterDatabase) {
  const runId = sql.placeholder('runId');
  const ofStep = and(eq(runSteps.runId, runId), eq(runSteps.stepId, sql.placeholder('stepId')));
  const placeholder = (name: string) => sql`${sql.placeholder(name)}`;
  return {
    status: orm.select({ status: runs.status }).from(runs).where(eq(runs.id, runId)).prepare(),
    step: orm.select().from(runSteps).where(ofStep).prepare(),
    writeStep: orm
      .update(runSteps)
      .set({
        status: placeholder('status'),
        attempt: placeholder('attempt'),
        before: placeholder('before'),
        waitingFor: placeholder('waitingFor'),
        lastReason: placeholder('lastReason'),
        startedAt: placeholder('startedAt'),
        finishedAt: placeholder('finishedAt'),
        undoStartedAt: placeholder('undoStartedAt'),
        undoFinishedAt: placeholder('undoFinishedAt'),
        output: placeholder('output'),
        error: placeholder('error'),
      })
      .where(ofStep)
      .prepare(),
  };
}
type PreparedRows = ReturnType<typeof prepareRows>;

export interface ChangeDeps {
  readonly db: MusterDatabase;
  readonly rows: PreparedRows;
  /** The time of the change (ISO 8601, UTC). */
  readonly at: string;
  readonly redact: (text: string) => string;
  /** The user's login name, for the audit trail. */
  readonly user: string;
}

/** @throws MusterError `not-found`. */
export function runById(db: MusterDatabase, runId: RunId): Run {
  const run = readOne(db, runReader, db.orm.select().from(runs).where(eq(runs.id, runId)).get());
  if (run === null) throw new MusterError('not-found', `Run ${runId} was not found in the database.`);
  return run;
}

/** The raw status; undefined if the run does not exist. */
export function statusOf({ rows }: ChangeDeps, runId: RunId): string | undefined {
  return rows.status.get({ runId })?.status;
}

/** Refuses late writes to a run that has ended. */
export function requireRunning(deps: ChangeDeps, runId: RunId): void {
  const status = statusOf(deps, runId);
  if (status === undefined) throw new MusterError('not-found', `Run ${runId} was not found in the database.`);
  if (isBusy({ status })) return;
  throw new MusterError('run-locked', `Run ${runId} is no longer in progress, so its journal is closed.`, {
    fix: [commandStep('To see its result', 'show', runId)],
  });
}

/** @throws MusterError `run-mismatch` if the saved plan has no such step. */
export function stepById({ db, rows }: ChangeDeps, runId: RunId, stepId: StepId): SavedStep {
  const step = readOne(db, runStepReader, rows.step.get({ runId, stepId }));
  if (step !== null) return step;
  throw new MusterError('run-mismatch', `The plan of run ${runId} has no step "${stepId}".`, {
    fix: 'Start a new run with this version of Muster. Completed steps are not repeated.',
  });
}

/** @returns the event for the change. */
export function writeStep({ rows }: ChangeDeps, step: SavedStep): RunEventBody {
  const { stepId, phaseId, nodeId, status, attempt, before, waitingFor, lastReason, error } = step;
  rows.writeStep.run({
    ...step,
    before: before === null ? null : JSON.stringify(before),
    error: error === null ? null : JSON.stringify(error),
  });
  return { type: 'step', stepId, phaseId, nodeId, status, attempt, waitingFor, lastReason, error };
}

/** Inserts a run with all its phases and steps as `pending`. */
export function insertRun(db: MusterDatabase, run: Run): void {
  const { plan, owner, error, ...columns } = runSchema.parse(run);
  db.orm
    .insert(runs)
    .values({
      ...columns,
      plan: JSON.stringify(plan),
      owner: JSON.stringify(owner),
      error: error === null ? null : JSON.stringify(error),
    })
    .run();
  let position = 0;
  plan.phases.forEach((phase, phasePosition) => {
    db.orm
      .insert(runPhases)
      .values({ runId: run.id, phaseId: phase.id, position: phasePosition, status: 'pending' })
      .run();
    const steps = phase.batches.flat().map(({ id: stepId, nodeId, title }, index) => ({
      runId: run.id,
      stepId,
      phaseId: phase.id,
      position: position + index,
      nodeId,
      title,
      status: 'pending',
      attempt: 0,
    }));
    position += steps.length;
    if (steps.length > 0) db.orm.insert(runSteps).values(steps).run();
  });
}

export interface BusyRun {
  readonly id: RunId;
  /** Null if it cannot be read. */
  readonly owner: Run['owner'] | null;
}

export function busyRuns(db: MusterDatabase): readonly BusyRun[] {
  const rows = db.orm
    .select({ id: runs.id, owner: runs.owner })
    .from(runs)
    .where(inArray(runs.status, [...busyRunStatuses]))
    .all();
  return rows.map((row) => ({ id: runIdSchema.parse(row.id), owner: parseOwner(row.owner) }));
}

export function stepsInProgress(db: MusterDatabase, runId: RunId): readonly StepId[] {
  const inProgress = and(
    eq(runSteps.runId, runId),
    inArray(runSteps.status, ['running', 'waiting', 'rolling-back']),
  );
  const rows = db.orm.select().from(runSteps).where(inProgress).orderBy(runSteps.position).all();
  return rows.flatMap((row) => {
    const result = runStepReader.read(row);
    return result.ok ? [result.value.stepId] : [];
  });
}

export function phasesInProgress(db: MusterDatabase, runId: RunId): readonly string[] {
  const inProgress = and(eq(runPhases.runId, runId), inArray(runPhases.status, ['running', 'rolling-back']));
  return db.orm
    .select({ phaseId: runPhases.phaseId })
    .from(runPhases)
    .where(inProgress)
    .all()
    .map(({ phaseId }) => phaseId);
}

export function setStep(deps: ChangeDeps, runId: RunId, stepId: StepId, change: StepChange): RunEventBody {
  requireRunning(deps, runId);
  const step = stepById(deps, runId, stepId);
  const hasRollbackResult = step.status === 'rolled-back' || step.status === 'rollback-failed';
  if (change.status === 'failed' && hasRollbackResult)
    return {
      type: 'log',
      level: 'error',
      phaseId: step.phaseId,
      nodeId: step.nodeId,
      text: change.error.message,
    };
  return writeStep(deps, {
    ...step,
    ...timesAfter(step, change, deps.at),
    ...fieldsAfter(step, change, deps),
  });
}

/** A step that needs no change was never started, so it starts and ends at the same time. */
function timesAfter(step: SavedStep, { status }: StepChange, at: string): Partial<SavedStep> {
  if (status === 'waiting') return {};
  if (status === 'running') return { startedAt: at, finishedAt: null };
  if (status === 'rolling-back') return { undoStartedAt: at, undoFinishedAt: null };
  if (status === 'rolled-back' || status === 'rollback-failed')
    return { undoStartedAt: step.status === 'rolling-back' ? step.undoStartedAt : at, undoFinishedAt: at };
  return { startedAt: step.startedAt ?? at, finishedAt: at };
}

/** A failed step keeps its last reason. A step that is rolling back keeps its output. */
function fieldsAfter(step: SavedStep, change: StepChange, { redact }: ChangeDeps): Partial<SavedStep> {
  const { status } = change;
  if (change.status === 'waiting') {
    const wait = { waitingFor: redact(change.waitingFor), lastReason: redact(change.lastReason) };
    return { ...wait, status: step.status === 'rolling-back' ? step.status : status };
  }
  if ('error' in change) return { status, waitingFor: null, error: redactError(change.error, redact) };
  const cleared = { status, waitingFor: null, lastReason: null, error: null };
  if ('output' in change) return { ...cleared, output: redactText(change.output, redact) };
  if (status === 'rolling-back') return cleared;
  return { ...cleared, attempt: step.attempt + 1, before: change.before ?? step.before, output: null };
}

export interface PhaseChange {
  readonly runId: RunId;
  readonly phaseId: string;
  readonly status: PhaseStatus;
}

export function setPhase(deps: ChangeDeps, change: PhaseChange): readonly RunEventBody[] {
  const { db, at } = deps;
  requireRunning(deps, change.runId);
  const isStarting = change.status === 'running';
  if (isStarting) return [writePhase(db, { ...change, startedAt: at, finishedAt: null })];
  const isUnfinished = change.status === 'rolling-back' || change.status === 'pending';
  return [writePhase(db, { ...change, finishedAt: isUnfinished ? null : at })];
}

/** @returns the event for the change. @throws MusterError `run-mismatch` if the saved plan has no such phase. */
export function writePhase(
  db: ChangeDeps['db'],
  phase: PhaseChange & { readonly startedAt?: string; readonly finishedAt: string | null },
): RunEventBody {
  const { runId, phaseId, ...changes } = phase;
  const named = and(eq(runPhases.runId, runId), eq(runPhases.phaseId, phaseId));
  if (db.orm.update(runPhases).set(changes).where(named).run().changes === 0) {
    throw new MusterError('run-mismatch', `The plan of run ${runId} has no phase "${phaseId}".`, {
      fix: 'Start a new run with this version of Muster. Completed steps are not repeated.',
    });
  }
  return { type: 'phase', phaseId, status: phase.status };
}
