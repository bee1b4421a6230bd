import type { RunEventBody } from '../../../shared/model/event.ts';
import type { RunId, StepId } from '../../../shared/model/ids.ts';
import type { SavedStep } from '../../../shared/model/run.ts';
import { redactError, redactText } from '../../../shared/rules/redact-event.ts';
import type { StepChange } from '../../ports/journal.ts';
import type { ChangeDeps } from './change-deps.ts';
import { requireRunning, stepById, writeStep } from './run-rows.ts';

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
  switch (status) {
    case 'running':
      return { startedAt: at, finishedAt: null };
    case 'rolling-back':
      return { undoStartedAt: at, undoFinishedAt: null };
    case 'waiting':
      return {};
    case 'rolled-back':
    case 'rollback-failed':
      return { undoStartedAt: step.status === 'rolling-back' ? step.undoStartedAt : at, undoFinishedAt: at };
    case 'done':
    case 'unchanged':
    case 'skipped':
    case 'failed':
    case 'interrupted':
      return { startedAt: step.startedAt ?? at, finishedAt: at };
  }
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
