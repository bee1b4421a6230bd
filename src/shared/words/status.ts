import type { InstallStage } from '../model/cluster.ts';
import type { DryRunStatus } from '../model/dry-run.ts';
import type { Node, NodeStatus, Reassignment } from '../model/node.ts';
import {
  isPartlyRolledBack,
  type PhaseStatus,
  type RunOutcome,
  type RunStatus,
  type StepStatus,
} from '../model/run.ts';

export const dryRunStatusText: Readonly<Record<DryRunStatus, string>> = {
  passed: 'passed',
  unchanged: 'no change',
  'would-change': 'would change',
  unknown: 'unknown',
  skipped: 'skipped',
  failed: 'failed',
};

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

/** What the next run does to an installed node that has a reassignment; null for any other host. */
export function describeReassignment({
  role,
  reassignment,
  status,
}: Pick<Node, 'role' | 'reassignment' | 'status'>): string | null {
  if (reassignment === null || status === 'removed') return null;
  if (reassignment === role) return 'will be reinstalled';
  return reassignmentText[reassignment];
}

export const reassignmentText: Readonly<Record<Reassignment, string>> = {
  server: 'becomes a server',
  agent: 'becomes an agent',
  spare: 'will be removed',
  absent: 'will be removed',
};

/** For example `active`, or `active, will be removed`. */
export function describeNodeStatus(node: Pick<Node, 'role' | 'reassignment' | 'status'>): string {
  const next = describeReassignment(node);
  return next === null ? nodeStatusText[node.status] : `${nodeStatusText[node.status]}, ${next}`;
}

export const installStageText: Readonly<Record<InstallStage, string>> = {
  none: 'the cluster is not installed',
  'initial-server': 'the initial server is being installed',
  'joining-servers': 'the initial server is installed',
  agents: 'the servers are installed',
  completed: 'the cluster is installed',
};

/** Labels of the marks on the screens. A mark that shows a status has the name and the term of that status. */
export const markText = {
  ...nodeStatusText,
  ...stepStatusText,
  queued: 'queued',
  unchecked: 'not checked yet',
  warns: runStatusText['needs-attention'],
  blocks: 'blocker',
  changes: 'would change',
  adds: 'to add',
  leaves: 'to remove',
} as const;
