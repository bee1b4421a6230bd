import { z } from 'zod';
import { operationList } from '../operations/index.ts';
import { defaultDrain, drainOptionsSchema, nodeChangeSchema } from './change.ts';
import { installStageSchema } from './cluster.ts';
import { findingSchema } from './finding.ts';
import { clusterIdSchema, nodeIdSchema, stepIdSchema } from './ids.ts';

/** Increase this whenever the meaning of a saved plan changes. A run with a different version is not resumed. */
export const PLAN_VERSION = 3;

export const operationIdSchema = z.enum(operationList.map(({ id }) => id));

/** The smallest unit in the journal: one change on one node, or on the cluster. */
export const plannedStepSchema = z.object({
  id: stepIdSchema,
  /** Null for a step on the cluster. */
  nodeId: nodeIdSchema.nullable(),
  title: z.string(),
});
export type PlannedStep = z.infer<typeof plannedStepSchema>;

export const plannedPhaseSchema = z.object({
  /** Saved with runs, so it must not change. */
  id: z.string(),
  title: z.string(),
  purpose: z.string(),
  /** The phase fails after this time and reports what it was waiting for. */
  deadlineMs: z.number().int().positive(),
  /** What a rollback would do, or why the phase cannot be rolled back. */
  undo: z.string(),
  /** `reversible`: can be rolled back. `nothing`: makes no changes. `irreversible`: cannot be rolled back. */
  reversal: z.enum(['reversible', 'nothing', 'irreversible']).default('irreversible'),
  /** The user's reason for skipping the phase; null if it is not skipped. */
  skip: z.string().nullable().default(null),
  pauseBefore: z.boolean().default(false),
  /** The steps of a batch run together. Batches run one after another. */
  batches: z.array(z.array(plannedStepSchema)),
});
export type PlannedPhase = z.infer<typeof plannedPhaseSchema>;

/** A change to a file that the user sees before the run starts. */
const plannedDiffSchema = z.object({
  stepId: stepIdSchema,
  title: z.string(),
  /** A unified diff with secrets masked. */
  diff: z.string(),
});
export type PlannedDiff = z.infer<typeof plannedDiffSchema>;

/** The phases and steps of one operation, frozen before anything is changed. */
export const planSchema = z.object({
  version: z.number().int(),
  operation: operationIdSchema,
  clusterId: clusterIdSchema,
  clusterName: z.string(),
  madeAt: z.string(),
  /** The Muster version that created the plan. */
  madeWith: z.string().default('unknown'),
  /** The desired state by setting ("cluster.version", "nodes.s1.role"), used to report later changes. Contains no secrets. */
  desired: z.record(z.string(), z.string()).default({}),
  /** The install stage when the plan was created. A rollback never goes back further. */
  stageBefore: installStageSchema.default('none'),
  /** Whether the run pauses after each batch that changed a host. */
  pauseBetween: z.boolean().default(false),
  /** Whether the user typed the cluster's name to create it, although an unreachable host may already run it. */
  mayCreateCluster: z.boolean().default(false),
  /** Names of the only hosts that the run may change; all hosts when absent. */
  limit: z.array(z.string()).readonly().optional(),
  /** The difference between desired and actual state, in the order it is applied. Absent if there was no cluster to compare with. */
  changes: z.array(nodeChangeSchema).readonly().optional(),
  diffs: z.array(plannedDiffSchema).readonly().optional(),
  drain: drainOptionsSchema.default(defaultDrain),
  /** Whether the run fixes missing prerequisites on new hosts. */
  fix: z.boolean().optional(),
  phases: z.array(plannedPhaseSchema),
  findings: z.array(findingSchema),
});
export type Plan = z.infer<typeof planSchema>;
