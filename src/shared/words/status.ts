import type { NodeStatus } from '../model/node.ts';
import {
  isPartlyRolledBack,
  type PhaseStatus,
  type RunOutcome,
  type RunStatus,
  type StepStatus,
} from '../model/run.ts';

export const stepStatusText: Readonly<Record<StepStatus, string>> = {
  pending: 'pending',
  running: 'running',
  waiting: 'waiting',
  unchanged: 'no change',
  done: 'done',
  failed: 'failed',
  interrupted: 'interrupted',
  skipped: 'skipped',
  'rolling-back': 'rolling back',
  'rolled-back': 'rolled back',
  'rollback-failed': 'rollback failed',
};

/** Every status of a phase is also a status of a step. */
export const phaseStatusText: Readonly<Record<PhaseStatus, string>> = stepStatusText;

/** Use `describeRunStatus` wherever the run's error is known. */
export const runStatusText: Readonly<Record<RunStatus, string>> = {
  running: 'running',
  interrupted: 'interrupted',
  paused: 'paused',
  cancelled: 'cancelled',
  stopped: 'failed',
  done: 'done',
  unchanged: 'no change',
  'rolling-back': 'rolling back',
  'needs-attention': 'needs attention',
  'rolled-back': 'rolled back',
};

export function describeRunStatus(run: RunOutcome): string {
  return isPartlyRolledBack(run) ? 'partly rolled back' : runStatusText[run.status];
}

export const nodeStatusText: Readonly<Record<NodeStatus, string>> = {
  pending: 'pending',
  installing: 'installing',
  active: 'active',
  failed: 'failed',
  draining: 'draining',
  removed: 'removed',
};

/** Labels of the marks on the screens. A mark that shows a status has the name and the term of that status. */
export const markText = {
  ...nodeStatusText,
  ...stepStatusText,
  queued: 'queued',
  unseen: 'not checked yet',
  warns: runStatusText['needs-attention'],
  blocks: 'blocker',
  changes: 'would change',
  adds: 'draft: add',
  leaves: 'draft: remove',
} as const;
