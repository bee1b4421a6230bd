import { z } from 'zod';
import { siteIdSchema } from './ids.ts';

/** A location with hosts. One laptop serves many sites. */
export const siteSchema = z.object({
  id: siteIdSchema,
  name: z.string().min(1),
  notes: z.string(),
  /** False if Muster must not install a login key on the hosts. */
  loginKey: z.literal(false).optional(),
});
export type Site = z.infer<typeof siteSchema>;

/** Counts the saves of a site; 0 before the first. An edit names the revision it is based on, and is refused if the site has a newer one. */
export const revisionSchema = z.number().int().nonnegative();
