import type { Distribution } from '../../shared/model/cluster.ts';
import type { Finding, Severity } from '../../shared/model/finding.ts';
import { commandStep, type Fix } from '../../shared/model/fix.ts';
import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { describeArtifact, programNameOf } from './artifact.ts';

/** Never reuse a number for a different finding. */
export const bundleFindingNumbers = {
  complete: 'F301',
  /** The directory has files of neither RKE2 nor K3s, or of both. */
  distribution: 'F302',
  version: 'F303',
  checksumFileMissing: 'F304',
  checksumFileMalformed: 'F305',
  checksumWrong: 'F306',
  checksumLineMissing: 'F307',
  installScript: 'F308',
  programMissing: 'F309',
  imagesMissing: 'F310',
  cniImagesMissing: 'F311',
  checksumsConflict: 'F312',
  /** A checksum differs from the pinned or imported one. */
  untrusted: 'F313',
  /** The only checksums are those in the bundle. */
  unverified: 'F314',
  /** The files do not reveal their version, so the stated one is used. */
  statedVersion: 'F315',
} as const;

interface FindingDetails {
  readonly rule: keyof typeof bundleFindingNumbers;
  readonly severity: Severity;
  readonly fact: string;
  readonly why: string;
  readonly fix: Fix;
}

function finding(directory: string, { rule, severity, fact, why, fix }: FindingDetails): Finding {
  return {
    rule: bundleFindingNumbers[rule],
    severity,
    subject: { kind: 'bundle', name: directory },
    fact,
    why,
    fix,
  };
}

const COPY_AGAIN = 'Download the file from its release again and copy it into the bundle.';

export function noDistribution(directory: string, found: readonly Distribution[]): Finding {
  if (found.length === 0) {
    return finding(directory, {
      rule: 'distribution',
      severity: 'block',
      fact: 'this directory has no RKE2 or K3s release files',
      why: 'There is nothing to install.',
      fix: ['Use the directory that contains the release files, not its parent.'],
    });
  }
  return finding(directory, {
    rule: 'distribution',
    severity: 'block',
    fact: 'this directory has both RKE2 and K3s files',
    why: 'RKE2 and K3s use the same names for install.sh and the checksum files, so one set has overwritten the other.',
    fix: ['Copy the RKE2 and K3s files again, into separate directories.'],
  });
}

export function mixedVersions(directory: string, versions: readonly string[]): Finding {
  return finding(directory, {
    rule: 'version',
    severity: 'block',
    fact: `the files are from more than one version: ${versions.join(', ')}`,
    why: 'After the install, Muster checks that every node runs the desired version.',
    fix: ['Remove the files of the other versions. A bundle contains one version.'],
  });
}

export function otherVersion(directory: string, actual: string, stated: string): Finding {
  return finding(directory, {
    rule: 'version',
    severity: 'block',
    fact: `the files are from ${actual}, not from ${stated}`,
    why: 'The version in the files takes precedence over `--version`.',
    fix: [`Omit \`--version\`, or use the files of release ${stated}.`],
  });
}

export function unknownVersion(
  directory: string,
  distribution: Distribution,
  candidates: readonly string[],
): Finding {
  const { title, exampleVersion } = traitsOf(distribution);
  const found = candidates.length === 0 ? '' : ` (the binary contains ${candidates.join(', ')})`;
  return finding(directory, {
    rule: 'version',
    severity: 'block',
    fact: `the ${title} version cannot be determined from these files${found}`,
    why: 'After the install, Muster checks that every node runs the desired version.',
    fix: [
      commandStep(
        'Name the release that you downloaded',
        'bundle verify',
        'DIRECTORY',
        '--version',
        exampleVersion,
      ),
      'Or write the version to a file named "version" in the bundle.',
    ],
  });
}

export function statedVersion(directory: string, version: string): Finding {
  return finding(directory, {
    rule: 'statedVersion',
    severity: 'warn',
    fact: `the version cannot be read from these files, so ${version} is assumed`,
    why: 'If the binary reports another version on a node, the install stops before the service starts.',
    fix: [`Check that you downloaded release ${version}.`],
  });
}

export function noChecksumFile(directory: string, architecture: string, isRequired: boolean): Finding {
  return finding(directory, {
    rule: 'checksumFileMissing',
    severity: isRequired ? 'block' : 'warn',
    fact: `sha256sum-${architecture}.txt is missing`,
    why: `Without it, the files for ${architecture} cannot be verified.`,
    fix: [`Copy sha256sum-${architecture}.txt from the same release into the bundle.`],
  });
}

export function malformedChecksumFile(
  directory: string,
  file: string,
  problem: { line: number; description: string },
): Finding {
  return finding(directory, {
    rule: 'checksumFileMalformed',
    severity: 'block',
    fact: `${file}, line ${problem.line}, ${problem.description}`,
    why: 'The install script uses this file and would misread the line without reporting an error.',
    fix: [`Copy ${file} from the release again. Do not edit it or transfer it in text mode.`],
  });
}

export function wrongChecksum(
  directory: string,
  wrong: {
    readonly name: string;
    readonly actual: string;
    readonly expected: string;
    readonly listedIn: string;
  },
): Finding {
  return finding(directory, {
    rule: 'checksumWrong',
    severity: 'block',
    fact: `${wrong.name} has sha256 ${wrong.actual}, but ${wrong.listedIn} lists ${wrong.expected}`,
    why: 'The file is damaged, truncated, or from another release.',
    fix: [COPY_AGAIN],
  });
}

export function noChecksumLine(directory: string, name: string, checksumFile: string): Finding {
  return finding(directory, {
    rule: 'checksumLineMissing',
    severity: 'block',
    fact: `${checksumFile} has no line for ${name}`,
    why: 'The file cannot be verified, and the install script would skip it without reporting an error.',
    fix: [
      `Copy ${checksumFile} and ${name} from the same release into the bundle.`,
      ...(describeArtifact(name).role === 'images'
        ? [commandStep('If you repacked this archive, import its checksum', 'bundle trust', 'FILE')]
        : []),
    ],
  });
}

export function conflictingChecksums(directory: string, name: string, files: readonly string[]): Finding {
  return finding(directory, {
    rule: 'checksumsConflict',
    severity: 'block',
    fact: `${files.join(' and ')} list different checksums for ${name}`,
    why: 'The checksum files belong to different releases.',
    fix: ['Copy all checksum files from the same release.'],
  });
}

export function untrustedFile(
  directory: string,
  file: { readonly name: string; readonly sha256: string; readonly isPinned: boolean },
): Finding {
  const source = file.isPinned ? 'the site file pins a different checksum' : 'no imported checksum matches';
  const update = file.isPinned
    ? 'If this is the correct release, update bundleChecksums in the site file.'
    : commandStep(
        'If this is a different release and you have its checksums from an independent source',
        'bundle trust',
        'FILE',
      );
  return finding(directory, {
    rule: 'untrusted',
    severity: 'block',
    fact: `${file.name} has sha256 ${file.sha256}, but ${source}`,
    why: 'This file differs from the trusted one, and it would run as root on every node.',
    fix: [COPY_AGAIN, update],
  });
}

export function pinnedFileMissing(directory: string, name: string): Finding {
  return finding(directory, {
    rule: 'untrusted',
    severity: 'block',
    fact: `the site file pins a checksum for ${name}, which is not in the bundle`,
    why: 'A checksum with the wrong file name does not protect any file.',
    fix: ['Copy the file into the bundle, or correct its name in bundleChecksums.'],
  });
}

export function unverified(directory: string, names: readonly string[]): Finding {
  return finding(directory, {
    rule: 'unverified',
    severity: 'warn',
    fact: `not verified independently: ${names.join(', ')}`,
    why: 'Their checksums are in the same directory, so anyone who changes the files can change the checksums too.',
    fix: [
      commandStep('To import checksums from another source', 'bundle trust', 'FILE'),
      'Or pin them with "bundleChecksums" in the site file.',
    ],
  });
}

export function badInstallScript(directory: string, distribution: Distribution, fact: string): Finding {
  const source = distribution === 'rke2' ? 'https://get.rke2.io' : 'https://get.k3s.io';
  return finding(directory, {
    rule: 'installScript',
    severity: 'block',
    fact,
    why: 'install.sh installs the binary, the systemd units and the uninstall script.',
    fix: [
      `Download ${source} as install.sh on a computer with internet access, then copy it into the bundle in binary mode.`,
    ],
  });
}

export function noProgram(
  directory: string,
  missing: {
    readonly distribution: Distribution;
    readonly architecture: string;
    readonly hasOtherArchitectures: boolean;
  },
): Finding {
  const name = programNameOf(missing.distribution, missing.architecture);
  return finding(directory, {
    rule: 'programMissing',
    severity: missing.hasOtherArchitectures ? 'warn' : 'block',
    fact: `${name} is missing`,
    why: `This bundle cannot install ${missing.architecture} nodes.`,
    fix: [`Copy ${name} from the same release into the bundle.`],
  });
}

export function noImages(
  directory: string,
  missing: {
    readonly names: readonly string[];
    readonly architecture: string;
    readonly registryServes: boolean;
  },
): Finding {
  return finding(directory, {
    rule: 'imagesMissing',
    severity: missing.registryServes ? 'warn' : 'block',
    fact: `the image archive for ${missing.architecture} is missing: ${missing.names.join(' and ')}`,
    why: 'Without internet access, nodes can get their system images only from this archive or from a private registry.',
    fix: ['Copy the image archive from the same release into the bundle.'],
  });
}

export function noCniImages(directory: string, architecture: string): Finding {
  return finding(directory, {
    rule: 'cniImagesMissing',
    severity: 'warn',
    fact: `the bundle has core images for ${architecture}, but no CNI images`,
    why: 'This bundle can only install a cluster that provides its own CNI (cni: none).',
    fix: [
      `Copy rke2-images.linux-${architecture}.tar.zst, or the image archive for your CNI, into the bundle.`,
    ],
  });
}

export function complete(
  directory: string,
  bundle: {
    readonly distribution: Distribution;
    readonly version: string;
    readonly architectures: readonly string[];
    readonly verifiedCount: number;
    readonly installScriptSum: string | null;
  },
): Finding {
  const { title } = traitsOf(bundle.distribution);
  const files = bundle.verifiedCount === 1 ? '1 file verified' : `${bundle.verifiedCount} files verified`;
  const script =
    bundle.installScriptSum === null
      ? ''
      : `; install.sh has no published checksum (its sha256 is ${bundle.installScriptSum})`;
  return finding(directory, {
    rule: 'complete',
    severity: 'ok',
    fact: `${title} ${bundle.version} for ${bundle.architectures.join(', ')}: ${files}${script}`,
    why: `The bundle has every file that a node needs${bundle.verifiedCount === 0 ? '' : ', and the checksums match the release'}.`,
    fix: [],
  });
}
