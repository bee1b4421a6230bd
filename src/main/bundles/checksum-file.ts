import { createHash } from 'node:crypto';
import type { Finding } from '../../shared/model/finding.ts';
import type { CallContext } from '../platform/call-context.ts';
import { type LocalArtifact, readText } from './bundle-directory.ts';
import { conflictingChecksums, malformedChecksumFile } from './findings.ts';

/** A line that is not in the format of sha256sum(1). */
export interface ChecksumProblem {
  /** Starts at 1. */
  readonly line: number;
  readonly description: string;
}

export interface ParsedChecksums {
  /** File name → 64 lowercase hex digits. */
  readonly sums: ReadonlyMap<string, string>;
  readonly problems: readonly ChecksumProblem[];
}

const ENTRY = /^([0-9a-fA-F]{64})(?: {2}| \*)(.+)$/;

/**
 * Parses the output of sha256sum(1) strictly: 64 hex digits, two spaces (or a space and an asterisk), and a file name without a
 * path. The install scripts find a file by the end of its line, so a line that they would misread is reported, not skipped.
 */
export function parseChecksumFile(text: string): ParsedChecksums {
  const sums = new Map<string, string>();
  const problems: ChecksumProblem[] = [];
  if (text.includes('\r')) {
    problems.push({
      line: text.slice(0, text.indexOf('\r')).split('\n').length,
      description: 'has Windows line endings',
    });
  }
  for (const [index, raw] of text.split('\n').entries()) {
    const line = raw.replace(/\r$/, '');
    if (line === '') continue;
    const problem = parseLine(line, sums);
    if (problem !== null) problems.push({ line: index + 1, description: problem });
  }
  if (sums.size === 0 && problems.length === 0) problems.push({ line: 1, description: 'is empty' });
  return { sums, problems };
}

/** Adds the line to `sums`. Returns the problem, or null. */
function parseLine(line: string, sums: Map<string, string>): string | null {
  const [, sum, name] = ENTRY.exec(line) ?? [];
  if (sum === undefined || name === undefined)
    return `is not a checksum line: ${JSON.stringify(line.slice(0, 80))}`;
  if (/[/\\\p{Cc}]/u.test(name))
    return `has a path instead of a file name: ${JSON.stringify(name.slice(0, 80))}`;
  const lower = sum.toLowerCase();
  const earlier = sums.get(name);
  if (earlier !== undefined && earlier !== lower) return `lists ${name} again with a different checksum`;
  sums.set(name, lower);
  return null;
}

export interface ChecksumFile {
  readonly file: string;
  /** The hash of the parsed text. A pinned checksum must match this text, because the file may have changed since it was read. */
  readonly sha256: string;
  /** Null for `install.sh.sha256sum`. */
  readonly architecture: string | null;
  readonly sums: ReadonlyMap<string, string>;
}

export interface ExpectedSum {
  readonly sha256: string;
  readonly listedIn: string;
}

/** A corrupted file usually has the same problem on every line. */
const MAX_PROBLEMS_PER_FILE = 3;

export async function readChecksumFiles(
  ctx: CallContext,
  request: { readonly directory: string; readonly artifacts: readonly LocalArtifact[] },
): Promise<{ readonly checksumFiles: readonly ChecksumFile[]; readonly findings: readonly Finding[] }> {
  const checksumFiles: ChecksumFile[] = [];
  const findings: Finding[] = [];
  for (const artifact of request.artifacts.filter(({ role }) => role === 'checksums')) {
    const text = await readText(ctx, request.directory, artifact);
    const { sums, problems } = parseChecksumFile(text);
    const sha256 = createHash('sha256').update(text).digest('hex');
    checksumFiles.push({ file: artifact.name, sha256, architecture: artifact.architecture, sums });
    for (const problem of problems.slice(0, MAX_PROBLEMS_PER_FILE)) {
      findings.push(malformedChecksumFile(request.directory, artifact.name, problem));
    }
  }
  return { checksumFiles, findings: [...findings, ...findConflicts(checksumFiles, request.directory)] };
}

/** The checksum file for the same architecture takes precedence. */
export function expectedSum(
  checksumFiles: readonly ChecksumFile[],
  file: { readonly name: string; readonly architecture: string | null },
): ExpectedSum | null {
  const own = checksumFiles.filter(({ architecture }) => architecture === file.architecture);
  for (const checksumFile of [...own, ...checksumFiles]) {
    const sha256 = checksumFile.sums.get(file.name);
    if (sha256 !== undefined) return { sha256, listedIn: checksumFile.file };
  }
  return null;
}

function findConflicts(checksumFiles: readonly ChecksumFile[], directory: string): readonly Finding[] {
  const names = new Set(checksumFiles.flatMap(({ sums }) => [...sums.keys()]));
  return [...names].flatMap((name) => {
    const listing = checksumFiles.filter(({ sums }) => sums.has(name));
    const different = new Set(listing.map(({ sums }) => sums.get(name)));
    if (different.size < 2) return [];
    return [
      conflictingChecksums(
        directory,
        name,
        listing.map(({ file }) => file),
      ),
    ];
  });
}
