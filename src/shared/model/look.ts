import { z } from 'zod';
import { nodeIdSchema, stepIdSchema } from './ids.ts';

/**
 * What a look ahead says of a step. `seen`: it only looks, and what it looks for is so. `unknown`: cannot be told before something earlier is
 * changed. `failed`: an observation that would end a run here.
 */
export const dryRunStatusSchema = z.enum([
  'passed',
  'unchanged',
  'would-change',
  'unknown',
  'skipped',
  'failed',
]);
export type DryRunStatus = z.infer<typeof dryRunStatusSchema>;

/** One line of a look ahead, in the order of the plan. */
export const dryRunLineSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('phase'),
    phaseId: z.string(),
    title: z.string(),
    /** Place in the plan, counted from 1, and how many phases it has. */
    number: z.number().int(),
    of: z.number().int(),
  }),
  z.object({
    type: z.literal('step'),
    phaseId: z.string(),
    stepId: stepIdSchema,
    nodeId: nodeIdSchema.nullable(),
    /** Host name; null for a step on the cluster. */
    host: z.string().nullable(),
    title: z.string(),
    status: dryRunStatusSchema,
    /** What was seen, what would change, or why it cannot be told: `until …`, `because …`. */
    text: z.string(),
    /** Unified diffs, secrets masked; null where there are none. */
    diff: z.string().nullable(),
  }),
]);
export type DryRunLine = z.infer<typeof dryRunLineSchema>;

/** Steps that would have an effect, counted by what is foreseen. */
export const dryRunSummarySchema = z.object({
  unchanged: z.number().int(),
  wouldChange: z.number().int(),
  unknown: z.number().int(),
});
export type DryRunSummary = z.infer<typeof dryRunSummarySchema>;

/** Whether a run would find all its work done. */
export function nothingToDo({ wouldChange, unknown }: DryRunSummary): boolean {
  return wouldChange === 0 && unknown === 0;
}
