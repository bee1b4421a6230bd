import { z } from 'zod';
import { wireErrorSchema } from './error.ts';
import { fixSchema } from './fix.ts';
import { clusterIdSchema, nodeIdSchema, runIdSchema, stepIdSchema } from './ids.ts';
import { operationIdSchema, planSchema } from './plan.ts';

/**
 * - `interrupted`: the process died; can be resumed.
 * - `paused`: stopped as requested; can be resumed.
 * - `stopped`: a step failed or a deadline passed; the journal has the state of the hosts.
 * - `unchanged`: everything was already in the desired state.
 * - `needs-attention`: a rollback failed partway; it can continue once the user has fixed the cause.
 * - `rolled-back`: all reversible changes were rolled back and verified.
 */
export const runStatusSchema = z.enum([
  'running',
  'interrupted',
  'paused',
  'cancelled',
  'stopped',
  'done',
  'unchanged',
  'rolling-back',
  'needs-attention',
  'rolled-back',
]);
export type RunStatus = z.infer<typeof runStatusSchema>;

/** A run with one of these statuses has exclusive use of its cluster. */
export const busyRunStatuses = ['running', 'rolling-back'] as const satisfies readonly RunStatus[];
export type BusyRunStatus = (typeof busyRunStatuses)[number];

export function isBusy({ status }: { readonly status: string }): boolean {
  return busyRunStatuses.some((busy) => busy === status);
}

/** A run with one of these statuses continues only when the user acts. */
export const attentionRunStatuses = [
  'stopped',
  'interrupted',
  'paused',
  'needs-attention',
] as const satisfies readonly RunStatus[];
export type AttentionRunStatus = (typeof attentionRunStatuses)[number];

export function needsAttention(status: RunStatus): status is AttentionRunStatus {
  return attentionRunStatuses.some((candidate) => candidate === status);
}

/** `error` can have any form; only its presence matters. */
export interface RunOutcome {
  readonly status: RunStatus;
  readonly error: object | string | null;
}

/** A partial rollback leaves a run `stopped` without an error. Every other `stopped` run has failed. */
export function isPartlyRolledBack({ status, error }: RunOutcome): boolean {
  return status === 'stopped' && error === null;
}

/** The statuses of a run that no process is executing. */
export type IdleRunStatus = Exclude<RunStatus, BusyRunStatus>;

/** `unchanged`: already in the desired state, so nothing was run. `skipped`: the user skipped it and gave a reason. */
export const stepStatusSchema = z.enum([
  'pending',
  'running',
  'waiting',
  'unchanged',
  'done',
  'failed',
  'interrupted',
  'skipped',
  'rolling-back',
  'rolled-back',
  'rollback-failed',
]);
export type StepStatus = z.infer<typeof stepStatusSchema>;

/** Derived from the statuses of the phase's steps. */
export const phaseStatusSchema = z.enum([
  'pending',
  'running',
  'done',
  'failed',
  'skipped',
  'rolling-back',
  'rolled-back',
]);
export type PhaseStatus = z.infer<typeof phaseStatusSchema>;

/**
 * `soon`: cancel after the running steps. `now`: cancel immediately, including remote commands. `pause`: pause after the running
 * steps.
 */
export const cancelModeSchema = z.enum(['soon', 'now', 'pause']);
export type CancelMode = z.infer<typeof cancelModeSchema>;

/** Changes since planning that the user can accept by name when resuming. */
export const resumeChangeNameSchema = z.enum(['site-file', 'version', 'laptop']);
export type ResumeChangeName = z.infer<typeof resumeChangeNameSchema>;

export const runSchema = z.object({
  id: runIdSchema,
  clusterId: clusterIdSchema,
  operation: operationIdSchema,
  status: runStatusSchema,
  plan: planSchema,
  /** PID and start time of the owning process, used to detect that it has died. */
  owner: z.object({ pid: z.number().int(), startedAt: z.string(), host: z.string() }),
  startedAt: z.string(),
  finishedAt: z.string().nullable(),
  error: wireErrorSchema.nullable(),
});
export type Run = z.infer<typeof runSchema>;

export const runPhaseSchema = z.object({
  runId: runIdSchema,
  phaseId: z.string(),
  status: phaseStatusSchema,
  startedAt: z.string().nullable(),
  finishedAt: z.string().nullable(),
});
export type RunPhase = z.infer<typeof runPhaseSchema>;

/** One step of a run, as the front ends see it. */
export const runStepSchema = z.object({
  runId: runIdSchema,
  stepId: stepIdSchema,
  phaseId: z.string(),
  nodeId: nodeIdSchema.nullable(),
  title: z.string(),
  status: stepStatusSchema,
  attempt: z.number().int(),
  startedAt: z.string().nullable(),
  finishedAt: z.string().nullable(),
  /** Start and end of the last rollback attempt; null if there was none. */
  undoStartedAt: z.string().nullable(),
  undoFinishedAt: z.string().nullable(),
  /** The current wait condition, and the last reason why it was not met. */
  waitingFor: z.string().nullable(),
  lastReason: z.string().nullable(),
  /** Evidence of success, or null. */
  output: z.string().nullable(),
  error: wireErrorSchema.nullable(),
});
export type RunStep = z.infer<typeof runStepSchema>;

/** One row of the journal. */
export const savedStepSchema = runStepSchema.extend({
  /** Null as long as this run has changed nothing: then there is nothing to roll back. Saved before the change. */
  before: z.record(z.string(), z.json()).nullable(),
});
export type SavedStep = z.infer<typeof savedStepSchema>;

/** The state that a step found on a host or the laptop before changing it. Each phase has its own fields. Never a secret. */
export type StepBefore = NonNullable<SavedStep['before']>;

/** A host's settings before a run prepared it. */
export const hostBeforeSchema = z.object({
  /** Whether an earlier run prepared the host. If so, only that run's records on the host have the original state. */
  prepared: z.boolean(),
  /** The entries in Muster's section of the hosts file. */
  names: z.array(z.object({ name: z.string(), address: z.string() })),
  /** How many times earlier runs installed packages. Absent if this run installs none. */
  packageInstalls: z.number().optional(),
});

/** Pending cleanup on a host that a run continued without. */
export const savedCleanupSchema = z.object({
  nodeId: nodeIdSchema,
  hostname: z.string(),
  clusterName: z.string(),
  /** The run that continued without the host. */
  runId: runIdSchema,
  /** What is still on the host, as a noun phrase. */
  remains: z.string(),
  /** The operation that skipped the host. */
  operation: z.union([operationIdSchema, z.literal('rollback')]),
  /** ISO 8601 */
  since: z.string(),
});
export type SavedCleanup = z.infer<typeof savedCleanupSchema>;

/** A saved cleanup plus the command that cleans the host once it is reachable: `command` is for scripts, `fix` for users. */
export const cleanupSchema = savedCleanupSchema.extend({ command: z.string(), fix: fixSchema });
export type Cleanup = z.infer<typeof cleanupSchema>;
