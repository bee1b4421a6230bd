import { join, resolve } from 'node:path';
import { dirname } from 'node:path/posix';
import type { Bundle, BundleFile } from '../../shared/model/bundle.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import { traitsOf } from '../../shared/rules/cluster/distributions.ts';
import { mebibytes } from '../../shared/words/units.ts';
import { type CallContext, withFields } from '../platform/call-context.ts';
import type { BundleLibrary, StagingGap } from '../ports/bundles.ts';
import { sha256Command } from '../ports/commands.ts';
import type { ReadRunner, WriteRunner } from '../ports/hosts.ts';
import type { BundleStore, SettingStore } from '../ports/stores.ts';
import { needsChecksumFile, programNameOf, programRoleOf } from './artifact.ts';
import { bundleFindingNumbers } from './findings.ts';
import { chooseImageArchives } from './image-sets.ts';
import { readBundle } from './read-bundle.ts';
import { importChecksums, importedChecksums } from './trusted-checksums.ts';

/** The location of the bundle on every node. */
const STAGING_DIRECTORY = '/var/lib/muster/bundle';

export interface BundleLibraryOptions {
  readonly bundles: BundleStore;
  readonly settings: SettingStore;
}

export function createBundleLibrary({ bundles, settings }: BundleLibraryOptions): BundleLibrary {
  return {
    stagingDirectory: STAGING_DIRECTORY,
    verify: async (ctx, directory, use = {}) => {
      const path = resolve(directory);
      const earlier = use.rehash === true ? null : bundles.byPath(path);
      const statedKey = `bundle-version-stated/${path}`;
      const reading = await readBundle(ctx, {
        directory: path,
        earlier,
        knownVersion:
          earlier === null || settings.text(statedKey) === earlier.version ? null : earlier.version,
        stated: use,
        registryServesImages: use.registryServesImages ?? false,
        trusted: { pinned: use.checksums ?? {}, imported: importedChecksums(settings) },
      });
      const blocked = reading.findings.some(({ severity }) => severity === 'block');
      if (reading.bundle === null || blocked) return reading;
      // A stated version must not be taken for a detected one next time, because the user may correct it.
      const isStated = reading.findings.some(({ rule }) => rule === bundleFindingNumbers.statedVersion);
      if (isStated || settings.text(statedKey) !== null)
        settings.setText(statedKey, isStated ? reading.bundle.version : '');
      bundles.save(reading.bundle);
      return reading;
    },
    trust: (ctx, request) => importChecksums(ctx, settings, request),
    filesFor: filesForNode,
    findGaps: (ctx, node, files) => findGaps(ctx, node, { directory: STAGING_DIRECTORY, files }),
    stage: (ctx, node, request) => uploadGaps(ctx, node, { ...request, directory: STAGING_DIRECTORY }),
    unstage: (ctx, node) => removeStaged(ctx, node, STAGING_DIRECTORY),
  };
}

/**
 * Returns the files that a node needs: binary, checksum file, install script, and the image archives for the cluster's CNI.
 * @throws MusterError `bundle-incomplete`, listing the missing files, so that no install starts with only some of them.
 */
export function filesForNode(bundle: Bundle, cluster: Cluster, architecture: string): readonly BundleFile[] {
  const { distribution } = bundle;
  const own = (role: BundleFile['role']) =>
    bundle.files.find((file) => file.role === role && file.architecture === architecture);
  const images = chooseImageArchives(
    bundle.files.map(({ name }) => name),
    { distribution, cni: cluster.cni, architecture },
  );
  const program = own(programRoleOf(distribution));
  const checksums = own('checksums');
  const script = bundle.files.find(({ role }) => role === 'install-script');
  const missing = [
    ...(program === undefined ? [programNameOf(distribution, architecture)] : []),
    ...(checksums === undefined && needsChecksumFile(distribution) ? [`sha256sum-${architecture}.txt`] : []),
    ...(script === undefined ? ['install.sh'] : []),
    ...(cluster.registry.systemDefault === null ? images.missing : []),
  ];
  if (missing.length > 0) throw incompleteError(bundle, architecture, missing);
  const archives = bundle.files.filter(({ name }) => images.archives.includes(name));
  return [program, checksums, script, ...archives].filter((file) => file !== undefined);
}

function incompleteError(bundle: Bundle, architecture: string, missing: readonly string[]): MusterError {
  const { title } = traitsOf(bundle.distribution);
  return new MusterError(
    'bundle-incomplete',
    `The bundle ${bundle.path} (${title} ${bundle.version}) is missing files for ${architecture}: ${missing.join('; ')}.`,
    { fix: `Copy the missing files from release ${bundle.version} into the bundle, then try again.` },
  );
}

const CHECKSUM_LINE = /^([0-9a-f]{64}) [ *](.+)$/;

/** Finds the files that are missing or have a wrong checksum on a node, with one sha256sum command. */
export async function findGaps(
  ctx: CallContext,
  node: ReadRunner,
  request: { readonly directory: string; readonly files: readonly BundleFile[] },
): Promise<readonly StagingGap[]> {
  const { directory, files } = request;
  if (files.length === 0) return [];
  const pathOf = (file: BundleFile) => `${directory}/${file.name}`;
  const { stdout, stderr } = await node.read(ctx, sha256Command(files.map(pathOf)));
  const sums = new Map<string, string>();
  for (const text of stdout.split('\n')) {
    const [, sum, path] = CHECKSUM_LINE.exec(text) ?? [];
    if (sum !== undefined && path !== undefined) sums.set(path, sum);
  }
  return files.flatMap((file): StagingGap[] => {
    const sum = sums.get(pathOf(file));
    if (sum === file.sha256) return [];
    const missing = sum === undefined && stderr.includes(`${pathOf(file)}: No such file`);
    return [{ file, reason: missing ? 'missing' : 'checksum' }];
  });
}

/** Uploads the files one at a time. Creates the directory if needed, and changes nothing else. */
export async function uploadGaps(
  unbound: CallContext,
  node: WriteRunner,
  request: { readonly bundle: Bundle; readonly gaps: readonly StagingGap[]; readonly directory: string },
): Promise<void> {
  const { bundle, gaps, directory } = request;
  if (gaps.length === 0) return;
  const ctx = withFields(unbound, { node: node.target.name });
  await node.exec(ctx, {
    argv: ['install', '-d', '-m', '0755', '-o', 'root', '-g', 'root', directory],
    sudo: true,
  });
  const total = gaps.reduce((sum, { file }) => sum + file.sizeBytes, 0);
  await requireFreeSpace(ctx, node, { directory, needed: total });
  let before = 0;
  for (const { file } of gaps) {
    const text = `Uploading ${file.name} to ${node.target.name}`;
    ctx.progress({ text, done: before, total });
    const base = before;
    const fileCtx: CallContext = {
      ...ctx,
      progress: ({ done = 0 }) => ctx.progress({ text, done: base + Math.min(done, file.sizeBytes), total }),
    };
    await node.upload(fileCtx, {
      localPath: join(bundle.path, file.localName ?? file.name),
      remotePath: `${directory}/${file.name}`,
      sha256: file.sha256,
      sizeBytes: file.sizeBytes,
      mode: 0o644,
    });
    before += file.sizeBytes;
  }
  ctx.progress({ text: `Bundle uploaded to ${node.target.name}`, done: total, total });
}

/** Removes the directory, and also its parent if that is then empty. */
async function removeStaged(ctx: CallContext, node: WriteRunner, directory: string): Promise<void> {
  await node.exec(ctx, { argv: ['rm', '-rf', '--one-file-system', '--', directory], sudo: true });
  // rmdir exits with 1 if the directory does not exist.
  const argv = ['rmdir', '--ignore-fail-on-non-empty', '--', dirname(directory)];
  await node.exec(ctx, { argv, sudo: true, allowExit: [1] });
}

const MIB = 1024 ** 2;

/** Fails before the upload starts, instead of filling the disk. */
async function requireFreeSpace(
  ctx: CallContext,
  node: WriteRunner,
  request: { readonly directory: string; readonly needed: number },
): Promise<void> {
  const { directory, needed } = request;
  const { stdout } = await node.exec(ctx, { argv: ['df', '-B1', '--output=avail,target', '--', directory] });
  const [, free, mount] = /^\s*(\d+)\s+(\/.*)$/m.exec(stdout) ?? [];
  if (free === undefined || mount === undefined || Number(free) >= needed) return;
  throw new MusterError(
    'disk-full',
    `${node.target.name} has ${Math.floor(Number(free) / MIB)} MiB free on ${mount}, but the bundle needs ${mebibytes(needed)} in ${directory}.`,
    {
      fix: `Free at least ${mebibytes(needed - Number(free))} in ${mount} on ${node.target.name}, then try again.`,
    },
  );
}
