import { z } from 'zod';

/** `started` is followed by another entry when the operation ends. */
export const auditResultSchema = z.enum(['started', 'done', 'paused', 'failed', 'cancelled']);
export type AuditResult = z.infer<typeof auditResultSchema>;

/** One entry of the audit trail. Never contains a secret. */
export const auditEntrySchema = z.object({
  id: z.int(),
  /** ISO 8601 */
  at: z.string(),
  /** Login name on this laptop. */
  who: z.string(),
  what: z.string(),
  /** The cluster, hosts or credential that the action affected. */
  subject: z.string(),
  result: auditResultSchema,
  /** Error message or run ID; empty when there is nothing to add. */
  detail: z.string(),
});
export type AuditEntry = z.infer<typeof auditEntrySchema>;
