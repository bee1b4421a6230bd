import { z } from 'zod';
import { clusterIdSchema } from '../model/ids.ts';
import { profileSchema } from '../model/profile.ts';
import { revisionSchema } from '../model/site.ts';
import { command, query } from './entry.ts';

/** Minutes by phase id; null for the phase's own timeout. Other phases keep theirs. */
export const timeoutEditsSchema = z.record(z.string().max(100), z.int().min(1).max(1440).nullable());
export type TimeoutEdits = z.infer<typeof timeoutEditsSchema>;

const savedProfileSchema = z.object({
  /** Null until an onboarding has learned it. */
  learned: profileSchema.nullable(),
  /** These fields override the learned ones. */
  edited: profileSchema,
  revision: revisionSchema,
});
export type SavedProfile = z.infer<typeof savedProfileSchema>;

const profileEditSchema = savedProfileSchema.omit({ learned: true }).extend({
  clusterId: clusterIdSchema,
  /** Deletes the learned profile, so that the next onboarding learns it again. */
  relearn: z.boolean(),
});
export type ProfileEdit = z.infer<typeof profileEditSchema>;

/** The settings of a cluster that affect runs, but no host. */
export const runSettingsEntries = {
  'clusters.editTimeouts': command(
    z.object({ clusterId: clusterIdSchema, timeouts: timeoutEditsSchema }),
    z.object({}),
  ),
  'clusters.profile': query(z.object({ clusterId: clusterIdSchema }), savedProfileSchema),
  /** Replaces all edited fields. */
  'clusters.editProfile': command(profileEditSchema, z.object({})),
} as const;
