import { z } from 'zod';
import { auditEntrySchema } from '../model/audit.ts';
import { query } from './entry.ts';

export const aboutSchema = z.object({
  version: z.string(),
  databasePath: z.string(),
  /** The user who is logged in on this laptop, for titles and reports. */
  user: z.string(),
  /** Set in read-only mode, in which the app refuses every change. */
  refusesChanges: z.literal(true).optional(),
});
export type About = z.infer<typeof aboutSchema>;

export const appEntries = {
  'app.about': query(z.object({}), aboutSchema),
  /** The licenses of all shipped software, as one text. */
  'app.licenses': query(z.object({}), z.object({ text: z.string() })),
  /** The newest audit entries that contain `search`. `more` is true if there are older ones. */
  'app.audit': query(
    z.object({ search: z.string().max(200), limit: z.int().min(1).max(5000) }),
    z.object({ entries: z.array(auditEntrySchema), more: z.boolean() }),
  ),
} as const;
