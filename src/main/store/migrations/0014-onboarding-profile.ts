import type { Migration } from '../migrate.ts';

/** Saves the part of a cluster's onboarding profile that the user wrote. */
export const onboardingProfile: Migration = {
  number: 14,
  name: 'onboarding-profile',
  statements: [
    'ALTER TABLE clusters ADD COLUMN onboarding TEXT CHECK (onboarding IS NULL OR json_valid(onboarding))',
  ],
};
