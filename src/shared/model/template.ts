import { z } from 'zod';

/** A reusable cluster layout: the number of servers and agents. */
export const templateSchema = z.object({
  /** A single line. */
  name: z
    .string()
    .min(1)
    .max(60)
    .regex(/^\P{C}+$/u),
  servers: z.number().int().min(1).max(99),
  /** Null means all remaining hosts. */
  agents: z.number().int().min(0).max(5000).nullable(),
});
export type Template = z.infer<typeof templateSchema>;
