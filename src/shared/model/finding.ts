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

/** The result of the network test. */
export const networkMatrixSchema = z.object({
  hosts: z.array(z.string()),
  /** By source, then target: the ports that failed, and `MTU`. Null if the pair was not tested. */
  problems: z.array(z.array(z.array(z.string()).nullable())),
});
export type NetworkMatrix = z.infer<typeof networkMatrixSchema>;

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
  /** Only one finding of a preflight has it. */
  matrix: networkMatrixSchema.optional(),
});
export type Finding = z.infer<typeof findingSchema>;

export function matrixIn(findings: readonly Finding[]): NetworkMatrix | undefined {
  return findings.findLast(({ matrix }) => matrix !== undefined)?.matrix;
}
