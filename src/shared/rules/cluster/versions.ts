import type { Distribution } from '../../model/cluster.ts';
import { traitsOf } from './distributions.ts';

/** A version of a distribution, such as `v1.36.4+rke2r1`. */
export interface DistributionVersion {
  readonly distribution: Distribution;
  readonly major: number;
  readonly minor: number;
  readonly patch: number;
  /** The distribution's release number for one Kubernetes version. */
  readonly release: number;
}

/** Returns null if the text is not a version of this distribution. */
export function parseVersion(distribution: Distribution, text: string): DistributionVersion | null {
  const groups = traitsOf(distribution).versionPattern.exec(text)?.slice(1).map(Number);
  const [major, minor, patch, release] = groups ?? [];
  if (major === undefined || minor === undefined || patch === undefined || release === undefined) return null;
  return { distribution, major, minor, patch, release };
}

/** Returns why the text is not a version of this distribution, or null. Recognizes common mistakes. */
export function versionProblem(distribution: Distribution, text: string): string | null {
  if (parseVersion(distribution, text) !== null) return null;
  const { title, exampleVersion } = traitsOf(distribution);
  const other: Distribution = distribution === 'rke2' ? 'k3s' : 'rke2';
  if (parseVersion(other, text) !== null) return `it is a version of ${traitsOf(other).title}, not ${title}`;
  if (parseVersion(distribution, `v${text}`) !== null) return `it must start with "v": v${text}`;
  if (parseVersion(distribution, text.replace('-', '+')) !== null)
    return 'it is written like an image tag: use "+" instead of "-"';
  return `${title} versions look like ${exampleVersion}`;
}
