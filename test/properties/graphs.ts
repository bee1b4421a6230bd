import type { PhaseStatus, RunStatus, StepStatus } from '../../src/shared/model/run.ts';

/** From each status, where it may go. `staying` is no move for runs and phases; a step that waits tells of each new reason. */
type Graph<S extends string> = Readonly<Record<S, readonly S[]>>;

/** How a run may come to rest while it goes on. */
const restingOnward = ['interrupted', 'paused', 'cancelled', 'stopped', 'done', 'unchanged'] as const;

export const runMoves: Graph<RunStatus> = {
  running: restingOnward,
  interrupted: ['running', 'rolling-back'],
  paused: ['running', 'rolling-back'],
  cancelled: ['running', 'rolling-back'],
  stopped: ['running', 'rolling-back'],
  done: ['rolling-back'],
  unchanged: ['rolling-back'],
  // A way back that could not begin leaves the run as it was; one of a part of it ends `stopped`.
  'rolling-back': ['rolled-back', 'needs-attention', ...restingOnward],
  'needs-attention': ['rolling-back'],
  'rolled-back': [],
};

/** Of phases that change something once. */
export const phaseMoves: Graph<PhaseStatus> = {
  // A phase of which a part stays may be told of so more than once.
  pending: ['running', 'done', 'skipped', 'rolling-back', 'rolled-back', 'pending'],
  running: ['done', 'failed', 'pending'],
  done: ['rolling-back', 'rolled-back'],
  // `pending`: the nodes that failed were taken back, the others stay.
  failed: ['running', 'done', 'rolling-back', 'rolled-back', 'pending'],
  // What was left out may stand since an earlier run.
  skipped: ['rolling-back', 'rolled-back'],
  'rolling-back': ['rolled-back', 'failed', 'pending'],
  'rolled-back': ['running', 'done', 'skipped', 'rolling-back'],
};

/** Of steps that change something once. */
export const stepMoves: Graph<StepStatus> = {
  // Without having run: it could not be looked at.
  pending: ['running', 'failed', 'unchanged', 'skipped', 'rolling-back', 'rolled-back', 'rollback-failed'],
  running: ['waiting', 'done', 'failed', 'interrupted', 'rolling-back', 'rolled-back', 'rollback-failed'],
  waiting: ['waiting', 'done', 'failed', 'interrupted'],
  unchanged: ['rolling-back', 'rolled-back', 'rollback-failed'],
  done: ['rolling-back', 'rolled-back', 'rollback-failed'],
  failed: ['running', 'unchanged', 'done', 'failed', 'rolling-back', 'rolled-back', 'rollback-failed'],
  interrupted: ['running', 'done', 'failed', 'rolling-back', 'rolled-back', 'rollback-failed'],
  skipped: ['rolling-back', 'rolled-back', 'rollback-failed'],
  'rolling-back': ['rolling-back', 'rolled-back', 'rollback-failed'],
  'rolled-back': ['running', 'unchanged', 'skipped', 'rolling-back', 'rolled-back', 'rollback-failed'],
  'rollback-failed': ['running', 'unchanged', 'done', 'rolling-back', 'rolled-back', 'rollback-failed'],
};

/** What is done anew each time may also begin again once it is settled. */
export const repeatedPhaseMoves: Graph<PhaseStatus> = { ...phaseMoves, done: ['running', 'rolling-back'] };
export const repeatedStepMoves: Graph<StepStatus> = {
  ...stepMoves,
  done: ['running', 'done', 'failed'],
  unchanged: ['running', 'unchanged', 'failed'],
};
