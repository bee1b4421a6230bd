import { z } from 'zod';
import { fixSchema } from './fix.ts';
import { nodeIdSchema, runIdSchema } from './ids.ts';
import { operationIdSchema } from './plan.ts';

/** What is left to clean up on a host that a run continued without, as it is saved. */
export const savedCleanupSchema = z.object({
  nodeId: nodeIdSchema,
  hostname: z.string(),
  clusterName: z.string(),
  /** The run that continued without the host. */
  runId: runIdSchema,
  /** What is still on the host, as a noun phrase. */
  remains: z.string(),
  /** What the run did without the host. */
  operation: z.union([operationIdSchema, z.literal('rollback')]),
  /** ISO 8601 */
  since: z.string(),
});
export type SavedCleanup = z.infer<typeof savedCleanupSchema>;

/** The same with the command that cleans the host once it answers again: `command` is for scripts, `fix` for people. */
export const cleanupSchema = savedCleanupSchema.extend({ command: z.string(), fix: fixSchema });
export type Cleanup = z.infer<typeof cleanupSchema>;
