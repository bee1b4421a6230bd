import type { BundleFileRole } from '../../shared/model/bundle.ts';
import type { Distribution } from '../../shared/model/cluster.ts';
import { imageExtensions } from '../../shared/rules/cluster/bundle-needs.ts';

/** Information derived from a file's name. Sources: RKE2 docs and K3s docs: air-gap install, release artifacts. */
export interface Artifact {
  readonly name: string;
  readonly role: BundleFileRole;
  /** Null if the file is the same for every architecture. */
  readonly architecture: string | null;
  /** Null if both distributions have a file of this name. */
  readonly distribution: Distribution | null;
  /** For an image archive or list: `combined`, `core`, `cilium` … K3s has only `all`. */
  readonly imageSet: string | null;
}

type Described = Omit<Artifact, 'name'>;
type Describe = (groups: Readonly<Record<string, string | undefined>>) => Described;

/** K3s calls 32-bit ARM `arm` in its archives and `armhf` in its binary. Muster uses `armhf`. */
function architectureName(name: string | undefined): string | null {
  return name === 'arm' ? 'armhf' : (name ?? null);
}

const forBoth = (role: BundleFileRole): Describe => {
  return ({ arch }) => ({
    role,
    architecture: architectureName(arch),
    distribution: null,
    imageSet: null,
  });
};

const forDistribution = (
  distribution: Distribution,
  role: BundleFileRole,
  imageSet: string | null = null,
): Describe => {
  return ({ arch, set }) => ({
    role,
    architecture: architectureName(arch),
    distribution,
    imageSet: set ?? imageSet,
  });
};

const IMAGE_FORMAT = `(?:${imageExtensions.join('|').replaceAll('.', '\\.')})`;

const patterns: readonly (readonly [RegExp, Describe])[] = [
  [/^sha256sum-(?<arch>[a-z0-9]+)\.txt$/, forBoth('checksums')],
  [/^install\.sh\.sha256sum$/, forBoth('checksums')],
  [/^install\.sh$/, forBoth('install-script')],
  [/^rke2\.linux-(?<arch>[a-z0-9]+)\.tar\.gz$/, forDistribution('rke2', 'archive')],
  [/^rke2\.linux-(?<arch>[a-z0-9]+)$/, forDistribution('rke2', 'binary')],
  [
    new RegExp(`^rke2-images(?:-(?<set>[a-z0-9-]+))?\\.linux-(?<arch>[a-z0-9]+)${IMAGE_FORMAT}$`),
    forDistribution('rke2', 'images', 'combined'),
  ],
  [
    /^rke2-images(?:-(?<set>[a-z0-9-]+))?\.linux-(?<arch>[a-z0-9]+)\.txt$/,
    forDistribution('rke2', 'image-list', 'combined'),
  ],
  [/^k3s$/, () => forDistribution('k3s', 'binary')({ arch: 'amd64' })],
  [
    new RegExp(`^k3s-airgap-images-(?<arch>[a-z0-9]+)${IMAGE_FORMAT}$`),
    forDistribution('k3s', 'images', 'all'),
  ],
  [/^k3s-images\.txt$/, forDistribution('k3s', 'image-list', 'all')],
  [/^k3s-(?<arch>arm64|armhf|s390x|riscv64)$/, forDistribution('k3s', 'binary')],
];

/** The role is `other` if neither RKE2 nor K3s publishes a file of this name. */
export function describeArtifact(name: string): Artifact {
  for (const [pattern, describe] of patterns) {
    const match = pattern.exec(name);
    if (match !== null) return { name, ...describe(match.groups ?? {}) };
  }
  return { name, role: 'other', architecture: null, distribution: null, imageSet: null };
}

/** RKE2's install script needs the archive, and K3s' install script needs the binary. */
export function programRoleOf(distribution: Distribution): 'archive' | 'binary' {
  return distribution === 'rke2' ? 'archive' : 'binary';
}

/** RKE2's install script reads the checksum file. K3s' documented air-gap install does not download it. */
export function needsChecksumFile(distribution: Distribution): boolean {
  return distribution === 'rke2';
}

export function programNameOf(distribution: Distribution, architecture: string): string {
  if (distribution === 'rke2') return `rke2.linux-${architecture}.tar.gz`;
  return architecture === 'amd64' ? 'k3s' : `k3s-${architecture}`;
}
