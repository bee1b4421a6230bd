import { z } from 'zod';

/** A node, or the cluster, that differs from the previous reading of an adopted cluster. */
export const adoptionChangeSchema = z.object({
  kind: z.enum(['added', 'changed', 'missing']),
  name: z.string(),
  details: z.array(z.string()),
});
export type AdoptionChange = z.infer<typeof adoptionChangeSchema>;
