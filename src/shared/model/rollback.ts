import { z } from 'zod';
import type { FixAction } from './fix.ts';
import { clusterIdSchema, nodeIdSchema, runIdSchema, stepIdSchema } from './ids.ts';

/**
 * One step of a rollback. `undo`: what this run changed is rolled back. `nothing`: it stays, because this run did not change it or it was
 * there before. `irreversible`: this run changed it, and that cannot be undone. `words` says what is restored, or why it stays.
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

/** A phase on the way back: its groups, the last one done first. */
export const rollbackPhaseSchema = z.object({
  id: z.string(),
  title: z.string(),
  batches: z.array(z.array(rollbackItemSchema)),
});
export type RollbackPhase = z.infer<typeof rollbackPhaseSchema>;

/** What part of a run is taken back: all of it, the nodes something went wrong on, or what came after a phase. */
export const rollbackLimitSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('all') }),
  z.object({ kind: z.literal('only-failed') }),
  z.object({ kind: z.literal('to'), phaseId: z.string() }),
]);
export type RollbackLimit = z.infer<typeof rollbackLimitSchema>;

/** Exactly what a rollback does, in its order. Steps that were never begun are not in it. */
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

/** All steps of a way back, in the order it is gone. */
export function rollbackItems({ phases }: RollbackPlan): readonly RollbackItem[] {
  return phases.flatMap(({ batches }) => batches.flat());
}

/** What is really taken back. */
export function stepsToUndo(plan: RollbackPlan): readonly RollbackItem[] {
  return rollbackItems(plan).filter(({ action }) => action === 'undo');
}

/** It keeps the limit: without one, the whole run is rolled back. */
export function continueRollback({ runId, limit }: Pick<RollbackPlan, 'runId' | 'limit'>) {
  const flag = limit.kind === 'all' ? [] : [`--${limit.kind}`];
  const args = limit.kind === 'to' ? [...flag, limit.phaseId] : flag;
  return {
    action: 'rollback',
    target: runId,
    args,
    purpose: 'To continue the rollback',
  } as const satisfies FixAction;
}
