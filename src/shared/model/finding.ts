import { z } from 'zod';
import { fixSchema } from './fix.ts';

/** `block` stops a run before any change. `warn` is shown but does not stop it. `ok` means that the check passed. */
export const severitySchema = z.enum(['block', 'warn', 'ok']);
export type Severity = z.infer<typeof severitySchema>;

export const findingSubjectSchema = z.object({
  kind: z.enum(['site', 'cluster', 'node', 'bundle']),
  name: z.string(),
});
export type FindingSubject = z.infer<typeof findingSubjectSchema>;

/** The result of a check. It has the same rule number in the CLI, the app and the report. */
export const findingSchema = z.object({
  /** Stable number of the rule, such as `F101`. */
  rule: z.string().regex(/^F\d{3}$/),
  severity: severitySchema,
  subject: findingSubjectSchema,
  /** What was found, as one clause that includes the value. */
  fact: z.string(),
  /** Why it matters. */
  why: z.string(),
  fix: fixSchema,
});
export type Finding = z.infer<typeof findingSchema>;
