import { join } from 'node:path';
import type { Bundle } from '../../shared/model/bundle.ts';
import type { Distribution } from '../../shared/model/cluster.ts';
import type { Finding } from '../../shared/model/finding.ts';
import { bundleIdSchema } from '../../shared/model/ids.ts';
import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import type { CallContext } from '../platform/call-context.ts';
import { newId } from '../platform/ids.ts';
import type { BundleReading, VerifyOptions } from '../ports/bundles.ts';
import { hashFile, type LocalArtifact, readArtifacts, readText } from './bundle-directory.ts';
import { architecturesOf, checkMissingFiles, checkSums, type Inventory } from './check-inventory.ts';
import { type ChecksumFile, expectedSum, readChecksumFiles } from './checksum-file.ts';
import { detectVersion } from './detect-version.ts';
import { badInstallScript, complete, noDistribution } from './findings.ts';
import { checkTrust, type TrustedChecksums, trustedSums } from './trusted-checksums.ts';

export interface BundleRequest {
  readonly directory: string;
  /** The result of the last verification, so that unchanged files are not hashed again. */
  readonly earlier: Bundle | null;
  /** The version that was read from the files of `earlier`; null if it was only stated. */
  readonly knownVersion: string | null;
  readonly stated: Pick<VerifyOptions, 'version' | 'fallbackVersion'>;
  readonly registryServesImages: boolean;
  readonly trusted: TrustedChecksums;
}

/** Identifies the bundle in a directory, verifies its files and reports what is missing. */
export async function readBundle(ctx: CallContext, request: BundleRequest): Promise<BundleReading> {
  const { directory } = request;
  const startedAt = new Date(ctx.clock.now()).toISOString();
  const present = await readArtifacts(ctx, directory);
  const distributions = distributionsOf(present);
  const [distribution, second] = distributions;
  if (distribution === undefined || second !== undefined) {
    return { bundle: null, findings: [noDistribution(directory, distributions)] };
  }
  const { checksumFiles, findings: checksumFindings } = await readChecksumFiles(ctx, {
    directory,
    artifacts: present,
  });
  const artifacts = present.filter(
    (artifact) => isRelevant(artifact, checksumFiles) || Object.hasOwn(request.trusted.pinned, artifact.name),
  );
  const hashed = await hashArtifacts(ctx, { directory, artifacts, earlier: request.earlier });
  const sums = new Map([...hashed.sums, ...checksumFiles.map(({ file, sha256 }) => [file, sha256] as const)]);
  const { registryServesImages } = request;
  const inventory = { directory, distribution, artifacts, checksumFiles, sums, registryServesImages };
  const intact = artifacts.filter((artifact) => isIntact(artifact, inventory));
  const script = await checkInstallScript(ctx, { directory, distribution, artifacts });
  const isUnchanged = hashed.allKnown && request.earlier?.files.length === artifacts.length;
  const isAsStated = (request.stated.version ?? request.knownVersion) === request.knownVersion;
  const version =
    isUnchanged && request.knownVersion !== null && isAsStated
      ? { version: request.knownVersion, findings: [] }
      : await detectVersion(ctx, {
          ...request.stated,
          directory,
          distribution,
          intact,
          hasDamagedFiles: intact.length < artifacts.length,
        });
  const findings = [
    ...checksumFindings,
    ...checkSums(inventory, (name) => trustedSums(request.trusted, name).length > 0),
    ...checkTrust(inventory, request.trusted),
    ...checkMissingFiles(inventory),
    ...script,
    ...version.findings,
  ];
  return assemble({ request, inventory, intact, version: version.version, findings, startedAt });
}

function distributionsOf(artifacts: readonly LocalArtifact[]): readonly Distribution[] {
  const found = artifacts.map(({ distribution }) => distribution).filter((name) => name !== null);
  return [...new Set(found)];
}

/** Unrelated files in the directory are not read. */
function isRelevant(artifact: LocalArtifact, checksumFiles: readonly ChecksumFile[]): boolean {
  return (
    artifact.role !== 'other' || artifact.name === 'version' || expectedSum(checksumFiles, artifact) !== null
  );
}

function isIntact(artifact: LocalArtifact, { checksumFiles, sums }: Inventory): boolean {
  const expected = expectedSum(checksumFiles, artifact);
  return expected === null || expected.sha256 === sums.get(artifact.name);
}

interface BundleLocation {
  readonly directory: string;
  readonly distribution: Distribution;
}

async function checkInstallScript(
  ctx: CallContext,
  location: BundleLocation & { readonly artifacts: readonly LocalArtifact[] },
): Promise<readonly Finding[]> {
  const { directory, distribution, artifacts } = location;
  const script = artifacts.find(({ role }) => role === 'install-script');
  if (script === undefined) return [badInstallScript(directory, distribution, 'install.sh is missing')];
  const text = await readText(ctx, directory, script);
  if (!text.startsWith('#!'))
    return [badInstallScript(directory, distribution, 'install.sh is not a script')];
  if (text.includes('\r\n'))
    return [badInstallScript(directory, distribution, 'install.sh has Windows line endings')];
  if (!text.includes(`INSTALL_${distribution.toUpperCase()}_`)) {
    return [
      badInstallScript(
        directory,
        distribution,
        `install.sh is not the ${traitsOf(distribution).title} install script`,
      ),
    ];
  }
  return [];
}

interface Parts {
  readonly request: BundleRequest;
  readonly inventory: Inventory;
  readonly intact: readonly LocalArtifact[];
  readonly version: string | null;
  readonly findings: readonly Finding[];
  readonly startedAt: string;
}

function assemble({ request, inventory, intact, version, findings, startedAt }: Parts): BundleReading {
  const architectures = architecturesOf(inventory);
  if (version === null || architectures.length === 0) return { bundle: null, findings };
  const { distribution, checksumFiles, sums, directory } = inventory;
  const files = intact.map(({ name, localName, sizeBytes, role, architecture }) => {
    return {
      name,
      ...(localName !== name && { localName }),
      sizeBytes,
      sha256: sums.get(name) ?? '',
      role,
      architecture,
    };
  });
  const bundle: Bundle = {
    id: request.earlier?.id ?? bundleIdSchema.parse(newId('bundle')),
    path: request.directory,
    distribution,
    version,
    architectures: [...architectures],
    files,
    verifiedAt: startedAt,
  };
  if (findings.some(({ severity }) => severity === 'block')) return { bundle, findings };
  const verified = intact.filter((artifact) => expectedSum(checksumFiles, artifact) !== null);
  const script = intact.find(({ role }) => role === 'install-script');
  const listed = script === undefined || verified.includes(script);
  const installScriptSum = listed ? null : (sums.get(script.name) ?? null);
  const ok = complete(directory, { ...bundle, verifiedCount: verified.length, installScriptSum });
  return { bundle, findings: [...findings, ok] };
}

/**
 * FAT stores times with a resolution of two seconds. A file that changed this shortly before it was hashed may have changed again
 * without getting a newer time.
 */
const COARSEST_TIME_MS = 2_000;

export interface HashRequest {
  readonly directory: string;
  readonly artifacts: readonly LocalArtifact[];
  /** The result of the last verification of this directory. */
  readonly earlier: Bundle | null;
}

export interface HashResult {
  readonly sums: ReadonlyMap<string, string>;
  readonly allKnown: boolean;
}

/** Hashes the files that changed since the last verification. They are read one at a time, because the disk is the bottleneck. */
async function hashArtifacts(ctx: CallContext, request: HashRequest): Promise<HashResult> {
  const sums = new Map<string, string>();
  const now = ctx.clock.now();
  for (const artifact of request.artifacts) {
    const known = knownSum(artifact, request.earlier, now);
    if (known !== null) sums.set(artifact.name, known);
  }
  const rest = request.artifacts.filter(({ name }) => !sums.has(name));
  const total = rest.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  let done = 0;
  for (const { name, localName } of rest) {
    const onBytes = (bytes: number) => {
      done += bytes;
      ctx.progress({ text: `Checking ${name}`, done, total });
    };
    sums.set(name, await hashFile(ctx, join(request.directory, localName), onBytes));
  }
  return { sums, allKnown: rest.length === 0 };
}

/** Returns the saved checksum if size and ctime show that the file is unchanged. */
function knownSum(artifact: LocalArtifact, earlier: Bundle | null, now: number): string | null {
  if (earlier === null) return null;
  const verifiedAt = Date.parse(earlier.verifiedAt);
  const clockWentBack = now < verifiedAt;
  if (clockWentBack || artifact.changedAtMs > verifiedAt - COARSEST_TIME_MS) return null;
  const file = earlier.files.find(({ name, localName = name }) => localName === artifact.localName);
  return file?.sizeBytes === artifact.sizeBytes ? file.sha256 : null;
}
