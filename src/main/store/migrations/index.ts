import type { Migration } from '../migrate.ts';
import { initial } from './0001-initial.ts';
import { rollback } from './0002-rollback.ts';
import { bundleChecksums } from './0003-bundle-checksums.ts';
import { stepBefore } from './0004-step-before.ts';
import { auditResults } from './0005-audit-results.ts';
import { cleanups } from './0006-cleanups.ts';
import { standardTerms } from './0007-standard-terms.ts';
import { siteRevision } from './0008-site-revision.ts';
import { reassignments } from './0009-reassignments.ts';
import { networkMatrix } from './0010-network-matrix.ts';
import { clusterFiles } from './0011-cluster-files.ts';
import { clusterSettings } from './0012-cluster-settings.ts';
import { loginKey } from './0013-login-key.ts';
import { onboardingProfile } from './0014-onboarding-profile.ts';
import { management } from './0015-management.ts';

export const migrations: readonly Migration[] = [
  initial,
  rollback,
  bundleChecksums,
  stepBefore,
  auditResults,
  cleanups,
  standardTerms,
  siteRevision,
  reassignments,
  networkMatrix,
  clusterFiles,
  clusterSettings,
  loginKey,
  onboardingProfile,
  management,
];
