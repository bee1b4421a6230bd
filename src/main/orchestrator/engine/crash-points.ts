/** Places between saving and acting where tests kill the process, in the order of a run and then a rollback. */
export const crashPoints = [
  'run-started',
  'phase-started',
  'step-started',
  'step-applied',
  'step-verified',
  'step-finished',
  'stage-reached',
  'phase-finished',
  'rollback-started',
  'undo-started',
  'undo-applied',
  'undo-verified',
  'undo-finished',
  'run-finished',
] as const;

/**
 * Places inside a step. `member-removed`: a server has left etcd, but its service is still enabled and would rejoin.
 * `committed` and `pushed`: before and after a Git commit reaches its repository.
 */
export const stepCrashPoints = ['member-removed', 'committed', 'pushed'] as const;
export type CrashPoint = (typeof crashPoints | typeof stepCrashPoints)[number];

/** Does nothing outside tests. */
export type CrashHook = (
  point: CrashPoint,
  at: { readonly phaseId?: string; readonly stepId?: string },
) => void;

export const noCrash: CrashHook = () => undefined;
