import { z } from 'zod';
import { nodeIdSchema, stepIdSchema } from './ids.ts';

/**
 * The predicted result of a step. `passed`: a read-only check succeeded. `unknown`: it depends on an earlier change. `failed`: a
 * real run would fail here.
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

/** One line of a dry run, in plan order. */
export const dryRunLineSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('phase'),
    phaseId: z.string(),
    title: z.string(),
    /** Position in the plan (from 1) and the total number of phases. */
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
    /** What was found, what would change, or why the result is unknown (`until …`, `because …`). */
    text: z.string(),
    /** Unified diffs with secrets masked, or null. */
    diff: z.string().nullable(),
  }),
]);
export type DryRunLine = z.infer<typeof dryRunLineSchema>;

/** Counts the steps that can change something, by predicted result. */
export const dryRunSummarySchema = z.object({
  unchanged: z.number().int(),
  wouldChange: z.number().int(),
  unknown: z.number().int(),
});
export type DryRunSummary = z.infer<typeof dryRunSummarySchema>;

export function nothingToDo({ wouldChange, unknown }: DryRunSummary): boolean {
  return wouldChange === 0 && unknown === 0;
}
