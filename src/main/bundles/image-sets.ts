import type { Cni, Distribution } from '../../shared/model/cluster.ts';
import { imageExtensions } from '../../shared/rules/cluster/bundle-needs.ts';
import { describeArtifact } from './artifact.ts';

export interface ImageQuery {
  readonly distribution: Distribution;
  readonly cni: Cni;
  readonly architecture: string;
}

/** `missing` describes, for the user, the archives that are needed but absent. */
export interface ImageChoice {
  readonly archives: readonly string[];
  readonly missing: readonly string[];
}

/**
 * RKE2 publishes core and canal together in one archive, and each set separately. K3s has one archive in three formats. If an
 * archive is present in several formats, only one is used.
 * @param names the names of all files in the bundle.
 */
export function chooseImageArchives(names: readonly string[], query: ImageQuery): ImageChoice {
  const archiveOf = (set: string) => findArchive(names, { ...query, set });
  if (query.distribution === 'k3s') {
    const all = archiveOf('all');
    return all === null
      ? { archives: [], missing: [`k3s-airgap-images-${query.architecture}.tar.zst (or .tar.gz, .tar)`] }
      : { archives: [all], missing: [] };
  }
  const combined = archiveOf('combined');
  if (combined !== null && query.cni === 'canal') return { archives: [combined], missing: [] };
  const core = archiveOf('core') ?? combined;
  const network = query.cni === 'none' ? null : archiveOf(query.cni);
  return {
    archives: [core, network].filter((name) => name !== null),
    missing: missingOf(query, { core, network }),
  };
}

function missingOf(
  query: ImageQuery,
  found: { readonly core: string | null; readonly network: string | null },
): readonly string[] {
  const name = (set: string) => `rke2-images${set}.linux-${query.architecture}.tar.zst (or .tar.gz)`;
  if (found.core === null && query.cni === 'canal' && found.network === null) return [name('')];
  return [
    ...(found.core === null ? [name('-core')] : []),
    ...(found.network === null && query.cni !== 'none' ? [name(`-${query.cni}`)] : []),
  ];
}

function findArchive(
  names: readonly string[],
  query: { readonly distribution: Distribution; readonly architecture: string; readonly set: string },
): string | null {
  const found = names.filter((name) => {
    const artifact = describeArtifact(name);
    return (
      artifact.role === 'images' &&
      artifact.distribution === query.distribution &&
      artifact.architecture === query.architecture &&
      artifact.imageSet === query.set
    );
  });
  for (const format of imageExtensions) {
    const name = found.find((candidate) => candidate.endsWith(format));
    if (name !== undefined) return name;
  }
  return null;
}
