import { z } from 'zod';
import type { FixAction } from './fix.ts';
import { clusterIdSchema, nodeIdSchema, runIdSchema, stepIdSchema } from './ids.ts';

/**
 * One step of a rollback. `undo`: this run's change is rolled back. `nothing`: this run changed nothing, or the state existed
 * before. `irreversible`: this run's change cannot be rolled back. `description` says what is restored, or why it stays.
 */
export const rollbackItemSchema = z.object({
  stepId: stepIdSchema,
  phaseId: z.string(),
  /** Null for a step on the cluster. */
  nodeId: nodeIdSchema.nullable(),
  title: z.string(),
  action: z.enum(['undo', 'nothing', 'irreversible']),
  description: z.string(),
});
export type RollbackItem = z.infer<typeof rollbackItemSchema>;

/** The batches are in reverse order of execution. */
export const rollbackPhaseSchema = z.object({
  id: z.string(),
  title: z.string(),
  batches: z.array(z.array(rollbackItemSchema)),
});
export type RollbackPhase = z.infer<typeof rollbackPhaseSchema>;

/** What to roll back: the whole run, only the failed nodes, or everything after a phase. */
export const rollbackLimitSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('all') }),
  z.object({ kind: z.literal('only-failed') }),
  z.object({ kind: z.literal('to'), phaseId: z.string() }),
]);
export type RollbackLimit = z.infer<typeof rollbackLimitSchema>;

/** The steps of a rollback, in order. Steps that never started are omitted. */
export const rollbackPlanSchema = z.object({
  runId: runIdSchema,
  clusterId: clusterIdSchema,
  clusterName: z.string(),
  limit: rollbackLimitSchema,
  /** Whether this run created the cluster and rolling it back removes the cluster with all its data. */
  removesCluster: z.boolean(),
  phases: z.array(rollbackPhaseSchema),
});
export type RollbackPlan = z.infer<typeof rollbackPlanSchema>;

export function rollbackItems({ phases }: RollbackPlan): readonly RollbackItem[] {
  return phases.flatMap(({ batches }) => batches.flat());
}

export function stepsToUndo(plan: RollbackPlan): readonly RollbackItem[] {
  return rollbackItems(plan).filter(({ action }) => action === 'undo');
}

/** The fix that continues a rollback. It keeps the limit, because without one the whole run is rolled back. */
export function continueRollback({ runId, limit }: Pick<RollbackPlan, 'runId' | 'limit'>) {
  const flag = limit.kind === 'all' ? [] : [`--${limit.kind}`];
  const args = limit.kind === 'to' ? [...flag, limit.phaseId] : flag;
  return { action: 'resume-rollback', target: runId, args } as const satisfies FixAction;
}
