import type { ClusterId } from '../../../shared/model/ids.ts';
import { type LearnedProfile, learnedProfileSchema } from '../../../shared/model/profile.ts';
import type { AppDeps } from '../deps.ts';

/** It is saved apart from the cluster, so that importing a site file does not erase it. */
const keyOf = (clusterId: ClusterId) => `learned-profile/${clusterId}`;

/** Undefined if the profile must be learned. That includes one that this version cannot read: the cluster is its source. */
export function learnedProfileOf(
  { stores }: Pick<AppDeps, 'stores'>,
  clusterId: ClusterId,
): LearnedProfile | undefined {
  try {
    return learnedProfileSchema.safeParse(JSON.parse(stores.settings.text(keyOf(clusterId)) ?? 'null')).data;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** @param learned null to learn it again at the next onboarding. */
export function saveLearnedProfile(
  { stores }: Pick<AppDeps, 'stores'>,
  clusterId: ClusterId,
  learned: LearnedProfile | null,
): void {
  stores.settings.setText(keyOf(clusterId), JSON.stringify(learned));
}
