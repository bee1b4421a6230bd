import { z } from 'zod';
import { fixSchema } from './fix.ts';
import { nodeIdSchema, runIdSchema } from './ids.ts';
import { operationIdSchema } from './plan.ts';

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
