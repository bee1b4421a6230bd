import type { Bundle } from '../../model/bundle.ts';
import type { Cni, Distribution } from '../../model/cluster.ts';

/** A file that an offline install requires. Any one of the names satisfies it. */
export interface BundleNeed {
  readonly purpose: string;
  readonly anyOf: readonly string[];
}

/** The formats that RKE2 and K3s import, in order of preference. zstd unpacks fastest (RKE2 docs: air-gap install). */
export const imageExtensions = [
  '.tar.zst',
  '.tzst',
  '.tar.gz',
  '.tgz',
  '.tar',
  '.tar.lz4',
  '.tar.bz2',
  '.tbz',
] as const;

function archive(stem: string): readonly string[] {
  return imageExtensions.map((extension) => `${stem}${extension}`);
}

/** K3s uses `armhf` in the binary's name, but `arm` for archives and checksums (K3s install script). */
function k3sArchiveArchitecture(architecture: string): string {
  return architecture === 'armhf' ? 'arm' : architecture;
}

/** The K3s binary has no architecture suffix on amd64 (K3s docs: air-gap install). */
function k3sBinary(architecture: string): string {
  return architecture === 'amd64' ? 'k3s' : `k3s-${architecture}`;
}

function rke2Images(architecture: string, cni: Cni): readonly BundleNeed[] {
  const combined = archive(`rke2-images.linux-${architecture}`);
  const core = {
    purpose: 'core images',
    anyOf: [...combined, ...archive(`rke2-images-core.linux-${architecture}`)],
  };
  const own = archive(`rke2-images-${cni}.linux-${architecture}`);
  if (cni === 'none') return [core];
  const anyOf = cni === 'canal' ? [...combined, ...own] : own;
  return [core, { purpose: `images for the CNI ${cni}`, anyOf }];
}

/** The files required for one architecture and CNI. RKE2's combined archive contains the core and canal images. */
export function bundleNeeds(target: {
  readonly distribution: Distribution;
  readonly architecture: string;
  readonly cni: Cni;
}): readonly BundleNeed[] {
  const { distribution, architecture, cni } = target;
  const inArchives = distribution === 'k3s' ? k3sArchiveArchitecture(architecture) : architecture;
  const script = { purpose: 'install script', anyOf: ['install.sh'] };
  if (distribution === 'rke2') {
    const program = { purpose: 'binary archive', anyOf: [`rke2.linux-${architecture}.tar.gz`] };
    const checksums = { purpose: 'checksums', anyOf: [`sha256sum-${architecture}.txt`] };
    return [checksums, script, program, ...rke2Images(architecture, cni)];
  }
  return [
    script,
    { purpose: 'binary', anyOf: [k3sBinary(architecture)] },
    { purpose: 'images', anyOf: archive(`k3s-airgap-images-${inArchives}`) },
  ];
}

export function unmetNeeds(
  bundle: Pick<Bundle, 'files'>,
  needs: readonly BundleNeed[],
): readonly BundleNeed[] {
  const names = new Set(bundle.files.map((file) => file.name));
  return needs.filter((need) => !need.anyOf.some((name) => names.has(name)));
}

/** Total size of the bundle's files for one architecture. */
export function bundleBytes(bundle: Pick<Bundle, 'files'>, architecture: string): number {
  return bundle.files
    .filter((file) => file.architecture === null || file.architecture === architecture)
    .reduce((sum, file) => sum + file.sizeBytes, 0);
}
