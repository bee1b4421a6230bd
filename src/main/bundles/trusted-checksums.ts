import { realpath } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { z } from 'zod';
import { MusterError } from '../../shared/model/error.ts';
import type { Finding } from '../../shared/model/finding.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { ChecksumImport } from '../ports/bundles.ts';
import type { SettingStore } from '../ports/stores.ts';
import type { Artifact } from './artifact.ts';
import { readArtifacts, readText, unreadableError } from './bundle-directory.ts';
import type { Inventory } from './check-inventory.ts';
import { parseChecksumFile } from './checksum-file.ts';
import { pinnedFileMissing, untrustedFile, unverified } from './findings.ts';

const KEY = 'trusted-checksums';

const importedSchema = z.array(z.object({ name: z.string(), sha256: z.string().regex(/^[0-9a-f]{64}$/) }));
type Imported = z.infer<typeof importedSchema>;

/** Checksums that did not come with the bundle. */
export interface TrustedChecksums {
  /** File name → sha256, from the site file. */
  readonly pinned: Readonly<Record<string, string>>;
  /** From `muster bundle trust`. They can belong to several releases. */
  readonly imported: Imported;
}

export function importedChecksums(settings: SettingStore): Imported {
  const text = settings.text(KEY);
  return text === null ? [] : importedSchema.parse(JSON.parse(text));
}

/**
 * Adds the checksums in a file to the trusted ones, or removes them.
 * @throws MusterError `bad-input` if the file is not sha256sum(1) output, or is inside a bundle and therefore not independent.
 */
export async function importChecksums(
  ctx: CallContext,
  settings: SettingStore,
  { path, remove }: { readonly path: string; readonly remove: boolean },
): Promise<ChecksumImport> {
  const file = await realpath(resolve(path)).catch((error: unknown) => {
    throw unreadableError(path, error);
  });
  const siblings = await readArtifacts(ctx, dirname(file));
  const artifact = siblings.find(({ localName }) => localName === basename(file));
  if (artifact === undefined) {
    throw new MusterError('bad-input', `${path} is not a file.`, {
      fix: 'Enter the path of a checksum file.',
    });
  }
  if (!remove && siblings.some(({ role }) => mustBeVerified.includes(role))) {
    throw new MusterError(
      'bad-input',
      `${path} is in the same directory as the files it should verify. Anyone who changes those files can change the checksums too.`,
      {
        fix: 'Get the checksum file from another source, such as the release page, and save it in another directory.',
      },
    );
  }
  const { sums, problems } = parseChecksumFile(
    (await readText(ctx, dirname(file), artifact)).replaceAll('\r\n', '\n'),
  );
  const [problem] = problems;
  if (problem !== undefined) {
    throw new MusterError('bad-input', `${path}, line ${problem.line}, ${problem.description}.`, {
      fix: 'Use the checksum file of the release, or the output of sha256sum.',
    });
  }
  const known = importedChecksums(settings);
  const others = known.filter(({ name, sha256 }) => sums.get(name) !== sha256);
  const own = [...sums].map(([name, sha256]) => ({ name, sha256 }));
  settings.setText(KEY, JSON.stringify(remove ? others : [...others, ...own]));
  return { names: [...sums.keys()], changed: remove ? known.length - others.length : sums.size };
}

/** Files that run on the nodes as root. */
const mustBeVerified: readonly Artifact['role'][] = ['archive', 'binary', 'images', 'install-script'];

/** A pinned checksum replaces the imported ones. */
export function trustedSums(trusted: TrustedChecksums, name: string): readonly string[] {
  const pinned = Object.hasOwn(trusted.pinned, name) ? trusted.pinned[name] : undefined;
  if (pinned !== undefined) return [pinned];
  return trusted.imported.flatMap((each) => (each.name === name ? [each.sha256] : []));
}

/** Compares the files with pinned and imported checksums. The bundle's own checksums detect damage, but not tampering. */
export function checkTrust(inventory: Inventory, trusted: TrustedChecksums): readonly Finding[] {
  const { artifacts, checksumFiles, sums, directory } = inventory;
  const expected = (name: string) => trustedSums(trusted, name);
  const isVerified = (name: string) => expected(name).includes(sums.get(name) ?? '');
  // A trusted checksum file makes the files that it lists trusted too.
  const trustedFiles = checksumFiles.filter(({ file }) => isVerified(file));
  const isListed = (name: string) =>
    trustedFiles.some(
      (checksumFile) => checksumFile.sums.has(name) && checksumFile.sums.get(name) === sums.get(name),
    );
  // Renaming an archive to another format must not turn a wrong checksum into a missing one.
  const stemOf = (name: string) => name.replace(/\.(?:tar|t[a-z0-9]{2,3})(?:\.\w+)?$/, '');
  const trustedNames = [...Object.keys(trusted.pinned), ...trusted.imported.map(({ name }) => name)];
  const stems = new Set(trustedNames.map(stemOf));
  const wrong = artifacts.filter(({ name, role }) =>
    expected(name).length > 0
      ? !isVerified(name)
      : role === 'images' && stems.has(stemOf(name)) && !isListed(name),
  );
  const unverifiedFiles = artifacts.filter(
    ({ name, role }) =>
      mustBeVerified.includes(role) &&
      expected(name).length === 0 &&
      !isListed(name) &&
      !wrong.some((each) => each.name === name),
  );
  const missing = Object.keys(trusted.pinned).filter((name) => !sums.has(name));
  return [
    ...missing.map((name) => pinnedFileMissing(directory, name)),
    ...wrong.map(({ name }) =>
      untrustedFile(directory, {
        name,
        sha256: sums.get(name) ?? '',
        isPinned: Object.hasOwn(trusted.pinned, name),
      }),
    ),
    ...(unverifiedFiles.length === 0
      ? []
      : [
          unverified(
            directory,
            unverifiedFiles.map(({ name }) => name),
          ),
        ]),
  ];
}
