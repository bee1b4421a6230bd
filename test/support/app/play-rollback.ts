import { setTimeout as sleep } from 'node:timers/promises';
import type { RunEventBody } from '../../../src/shared/model/event.ts';
import { type RollbackItem, type RollbackPlan, stepsToUndo } from '../../../src/shared/model/rollback.ts';
import type { Run } from '../../../src/shared/model/run.ts';
import type { MemoryJournal } from './memory-journal.ts';
import type { SampleNodes } from './sample-site.ts';

export interface RollbackPlay {
  readonly run: Run;
  readonly plan: RollbackPlan;
  readonly journal: MemoryJournal;
  readonly nodes: SampleNodes;
  /** Milliseconds a step takes. */
  readonly pace: number;
  /** The id of a step whose rollback fails. */
  readonly failingUndo: string | null;
  readonly signal: AbortSignal;
}

const undoError = {
  code: 'host-unreachable',
  message: 'km7-s3 does not answer.',
  fix: ['Check the network cable of km7-s3, then resume the rollback.'],
  retryable: true,
} as const;

/** Emits the events that the engine would emit for a rollback. */
export async function playRollback(play: RollbackPlay): Promise<void> {
  const { run, plan, journal } = play;
  const emit = (...bodies: RunEventBody[]) => journal.append(run.id, bodies);
  emit({ type: 'run', status: 'rolling-back', error: null });
  for (const phase of plan.phases) {
    const items = phase.batches.flat().filter(({ action }) => action === 'undo');
    if (items.length === 0) continue;
    emit({ type: 'phase', phaseId: phase.id, status: 'rolling-back' });
    for (const item of items) {
      emit(stepBody(item, 'rolling-back'));
      if (!(await undone(play, item))) {
        emit(stepBody(item, 'rollback-failed'), { type: 'phase', phaseId: phase.id, status: 'failed' });
        emit({ type: 'run', status: 'needs-attention', error: undoError });
        return;
      }
      emit(stepBody(item, 'rolled-back'));
    }
    emit({ type: 'phase', phaseId: phase.id, status: 'rolled-back' });
  }
  for (const { nodeId } of stepsToUndo(plan)) {
    if (nodeId === null) continue;
    play.nodes.move(nodeId, 'pending');
    emit({ type: 'node', nodeId, status: 'pending' });
  }
  play.nodes.setStage(run.clusterId, 'none');
  emit({ type: 'cluster', clusterId: run.clusterId, installStage: 'none' });
  emit({ type: 'run', status: plan.limit.kind === 'all' ? 'rolled-back' : 'stopped', error: null });
}

/** @returns false if the step failed or the rollback was cancelled. */
async function undone(
  { pace, failingUndo, signal }: RollbackPlay,
  { stepId }: RollbackItem,
): Promise<boolean> {
  try {
    await sleep(pace, undefined, { signal });
    return stepId !== failingUndo;
  } catch (error) {
    if (signal.aborted) return false;
    throw error;
  }
}

function stepBody(
  item: RollbackItem,
  status: 'rolling-back' | 'rolled-back' | 'rollback-failed',
): RunEventBody {
  const { stepId, phaseId, nodeId } = item;
  const error = status === 'rollback-failed' ? undoError : null;
  return {
    type: 'step',
    stepId,
    phaseId,
    nodeId,
    status,
    attempt: 1,
    waitingFor: null,
    lastReason: null,
    error,
  };
}
