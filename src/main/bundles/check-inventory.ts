import type { Distribution } from '../../shared/model/cluster.ts';
import type { Finding } from '../../shared/model/finding.ts';
import type { Artifact } from './artifact.ts';
import { needsChecksumFile, programRoleOf } from './artifact.ts';
import type { ChecksumFile } from './checksum-file.ts';
import { expectedSum } from './checksum-file.ts';
import {
  noChecksumFile,
  noChecksumLine,
  noCniImages,
  noImages,
  noProgram,
  wrongChecksum,
} from './findings.ts';
import { chooseImageArchives } from './image-sets.ts';

/** The contents of a directory after its files are hashed. */
export interface Inventory {
  readonly directory: string;
  readonly distribution: Distribution;
  readonly artifacts: readonly Artifact[];
  readonly checksumFiles: readonly ChecksumFile[];
  /** File name → actual sha256. */
  readonly sums: ReadonlyMap<string, string>;
  /** Whether a private registry can replace the image archives. */
  readonly registryServesImages: boolean;
}

/** Nodes need these files, so the checksum file must list them. */
const mustBeListed: readonly string[] = ['archive', 'binary', 'images'];

/** Reports files with a wrong checksum, and required files that the checksum file does not list. */
export function checkSums(
  inventory: Inventory,
  hasTrustedSum: (name: string) => boolean,
): readonly Finding[] {
  const { artifacts, checksumFiles, sums, directory } = inventory;
  return artifacts.flatMap((artifact): Finding[] => {
    const { name, architecture, role } = artifact;
    const actual = sums.get(name);
    const expected = expectedSum(checksumFiles, artifact);
    if (expected !== null && actual !== undefined && actual !== expected.sha256) {
      return [
        wrongChecksum(directory, { name, actual, expected: expected.sha256, listedIn: expected.listedIn }),
      ];
    }
    const checksumFile = checksumFiles.find((candidate) => candidate.architecture === architecture);
    const isUnlisted = checksumFile !== undefined && !checksumFile.sums.has(name);
    // Muster places image archives itself, so a repacked one only needs a checksum from the user.
    const isRepacked = role === 'images' && hasTrustedSum(name);
    return isUnlisted && mustBeListed.includes(role) && !isRepacked
      ? [noChecksumLine(directory, name, checksumFile.file)]
      : [];
  });
}

/** An architecture can be installed if its binary or archive is present. */
export function architecturesOf(inventory: Pick<Inventory, 'artifacts' | 'distribution'>): readonly string[] {
  const role = programRoleOf(inventory.distribution);
  return namedArchitectures(inventory.artifacts.filter((artifact) => artifact.role === role));
}

/** Checks every architecture that appears in a file name. */
export function checkMissingFiles(inventory: Inventory): readonly Finding[] {
  const { artifacts, distribution, checksumFiles, directory } = inventory;
  const installable = architecturesOf(inventory);
  const named = namedArchitectures(artifacts);
  return named.flatMap((architecture): Finding[] => {
    const checksumFile = checksumFiles.some((candidate) => candidate.architecture === architecture);
    const findings = checksumFile
      ? []
      : [noChecksumFile(directory, architecture, needsChecksumFile(distribution))];
    if (installable.includes(architecture)) return [...findings, ...checkImages(inventory, architecture)];
    return [
      ...findings,
      noProgram(directory, { distribution, architecture, hasOtherArchitectures: installable.length > 0 }),
    ];
  });
}

function namedArchitectures(artifacts: readonly Artifact[]): readonly string[] {
  const named = artifacts.map(({ architecture }) => architecture).filter((name) => name !== null);
  return [...new Set(named)].toSorted();
}

/** The cluster's CNI is not known here, so images for any CNI are enough. */
function checkImages(inventory: Inventory, architecture: string): readonly Finding[] {
  const { artifacts, distribution, directory, registryServesImages } = inventory;
  const names = artifacts.map(({ name }) => name);
  const choice = (cni: 'none' | 'canal') => chooseImageArchives(names, { distribution, cni, architecture });
  const core = choice('none');
  if (core.missing.length > 0) {
    const missing = distribution === 'k3s' ? core.missing : choice('canal').missing;
    return [noImages(directory, { names: missing, architecture, registryServes: registryServesImages })];
  }
  const networks = (['canal', 'cilium', 'calico', 'flannel'] as const).filter(
    (cni) => chooseImageArchives(names, { distribution, cni, architecture }).missing.length === 0,
  );
  return networks.length > 0 ? [] : [noCniImages(directory, architecture)];
}
