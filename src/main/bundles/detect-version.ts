import { basename, join } from 'node:path';
import type { Distribution } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { Finding } from '../../shared/model/finding.ts';
import { parseVersion, versionProblem } from '../../shared/rules/cluster/versions.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { VerifyOptions } from '../ports/bundles.ts';
import { programRoleOf } from './artifact.ts';
import { type LocalArtifact, readText, scanFile } from './bundle-directory.ts';
import { mixedVersions, otherVersion, statedVersion, unknownVersion } from './findings.ts';

export interface VersionSources extends Pick<VerifyOptions, 'version' | 'fallbackVersion'> {
  readonly directory: string;
  readonly distribution: Distribution;
  /** Only intact files, because the contents of a damaged file cannot be trusted. */
  readonly intact: readonly LocalArtifact[];
  /** A damaged file was not searched for a version, and already has a finding. */
  readonly hasDamagedFiles: boolean;
}

export interface VersionReading {
  /** Null if no source has a version, or if the sources disagree. */
  readonly version: string | null;
  readonly findings: readonly Finding[];
}

/**
 * Tries the image lists, the binary, the `version` file, the directory name and the stated version, in this order.
 * @throws MusterError `bad-input` if `version` is not a version of this distribution.
 */
export async function detectVersion(ctx: CallContext, sources: VersionSources): Promise<VersionReading> {
  const { directory, distribution, intact, version } = sources;
  const problem = version === undefined ? null : versionProblem(distribution, version);
  if (problem !== null) {
    throw new MusterError('bad-input', `Invalid version "${version}": ${problem}.`, {
      fix: 'Use the name of the release with `--version`.',
    });
  }
  const text = (file: LocalArtifact) => readText(ctx, directory, file);
  const lists = await Promise.all(intact.filter(({ role }) => role === 'image-list').map(text));
  const listed = [...new Set(lists.flatMap(versionsInImageList))];
  if (listed.length > 0) return fromFiles(sources, listed);
  const programs = await versionsInPrograms(ctx, sources);
  const embedded = [...new Set(programs.flat())];
  if (embedded.length === 1) return fromFiles(sources, embedded);
  const versionFile = intact.find(({ name }) => name === 'version');
  const declared = [versionFile === undefined ? '' : await text(versionFile), basename(directory)]
    .map((source) => versionInText(source, distribution))
    .find((found) => found !== null);
  return declared === undefined ? fromUser(sources, programs) : fromFiles(sources, [declared]);
}

function fromFiles({ directory, version: stated }: VersionSources, found: readonly string[]): VersionReading {
  const [version, second] = found;
  if (version === undefined || second !== undefined)
    return { version: null, findings: [mixedVersions(directory, found)] };
  const differs = stated !== undefined && stated !== version;
  return { version, findings: differs ? [otherVersion(directory, version, stated)] : [] };
}

/** @param programs the version strings in each binary. The stated version must be among them, if there are any. */
function fromUser(sources: VersionSources, programs: readonly (readonly string[])[]): VersionReading {
  const { directory, distribution } = sources;
  const embedded = [...new Set(programs.flat())];
  const possible = embedded.filter((one) => programs.every((own) => own.length === 0 || own.includes(one)));
  if (embedded.length > 0 && possible.length === 0) return fromFiles(sources, embedded);
  const stated = sources.version ?? sources.fallbackVersion ?? '';
  if (embedded.length === 0 ? parseVersion(distribution, stated) !== null : possible.includes(stated))
    return { version: stated, findings: [statedVersion(directory, stated)] };
  const findings = sources.hasDamagedFiles ? [] : [unknownVersion(directory, distribution, possible)];
  return { version: null, findings };
}

/** A binary contains only a few version strings; any more are accidental matches. */
const MAX_CANDIDATES = 5;

const suffix: Readonly<Record<Distribution, string>> = { rke2: 'rke2r', k3s: 'k3s' };

/** Reads the tag of the RKE2 runtime image. A tag cannot contain `+`, so it has `-` instead (RKE2 docs: air-gap install). */
export function versionsInImageList(text: string): readonly string[] {
  const tags = text.matchAll(
    /(?:^|\/)rke2-runtime:(v\d+\.\d+\.\d+(?:-rc\d+)?)-(rke2r\d+)(?:-linux-[a-z0-9]+)?\s*$/gm,
  );
  return [...new Set([...tags].map(([, kubernetes, release]) => `${kubernetes}+${release}`))];
}

/** Finds a version in the `version` file or in a directory name. Accepts `-` in place of `+`. */
export function versionInText(text: string, distribution: Distribution): string | null {
  const pattern = new RegExp(`(v\\d+\\.\\d+\\.\\d+(?:-rc\\d+)?)[+-](${suffix[distribution]}\\d+)`);
  const [, kubernetes, release] = pattern.exec(text) ?? [];
  return kubernetes === undefined ? null : `${kubernetes}+${release}`;
}

async function versionsInPrograms(ctx: CallContext, sources: VersionSources): Promise<readonly string[][]> {
  const { directory, distribution, intact } = sources;
  const pattern = new RegExp(`v\\d+\\.\\d+\\.\\d+(?:-rc\\d+)?\\+${suffix[distribution]}\\d+`, 'g');
  const found: string[][] = [];
  for (const { localName } of intact.filter(({ role }) => role === programRoleOf(distribution)))
    found.push(await scanFile(ctx, join(directory, localName), pattern, MAX_CANDIDATES));
  return found;
}
