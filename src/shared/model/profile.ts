import { z } from 'zod';
import { gitOpsFields } from './gitops.ts';

/** The site file uses these schemas too, so each has a description, and an error text that completes the sentence "Use …". */
const flag = z.boolean({ error: 'true or false' });
const mapError = { error: 'a map of settings' };

const required = flag.optional().describe('Whether onboarding fails if the cluster does not have it.');

const gitopsSchema = z
  .strictObject(
    {
      required,
      ...gitOpsFields,
    },
    mapError,
  )
  .describe('Flux or Argo CD.');

const storageSchema = z
  .strictObject(
    {
      required,
    },
    mapError,
  )
  .describe('Longhorn.');

const monitoringSchema = z
  .strictObject(
    {
      required,
    },
    mapError,
  )
  .describe('Prometheus and node-exporter.');

const securitySchema = z.strictObject({ required }, mapError).describe('Security features.');

const networkSchema = z.strictObject({ required }, mapError).describe('The test of the pod network.');

/** What a new node must work with. Every field is optional, because a field in the site file overrides only the learned one. */
export const profileSchema = z
  .strictObject(
    {
      gitops: gitopsSchema.optional(),
      storage: storageSchema.optional(),
      monitoring: monitoringSchema.optional(),
      security: securitySchema.optional(),
      network: networkSchema.optional(),
    },
    { error: 'a map with gitops, storage, monitoring, security or network' },
  )
  .describe(
    'What a new node must work with. Muster learns the rest from the cluster at the first onboarding.',
  );
export type Profile = z.infer<typeof profileSchema>;
export type Component = keyof Profile;
export type ProfileSection<C extends Component> = NonNullable<Profile[C]>;

export const learnedProfileSchema = z.object({
  /** Of the kube-system namespace. A cluster that was reinstalled has another one, and is learned again. */
  clusterUid: z.string(),
  profile: profileSchema,
});
export type LearnedProfile = z.infer<typeof learnedProfileSchema>;

/** The learned profile with the fields of the site file on top. */
export function mergeProfiles(learned: Profile = {}, edited: Profile = {}): Profile {
  const sections = profileSchema
    .keyof()
    .options.filter((name) => (learned[name] ?? edited[name]) !== undefined)
    .map((name) => [name, { ...learned[name], ...edited[name] }]);
  return profileSchema.parse(Object.fromEntries(sections));
}
