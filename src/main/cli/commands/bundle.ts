import { resolve } from 'node:path';
import { recordAct } from '../../use-cases/audit.ts';
import type { AppDeps } from '../../use-cases/deps.ts';
import { pathsOfSite, realPath } from '../../use-cases/site-paths.ts';
import type { CommandContext } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { findingCount, findingLines } from '../output/findings.ts';

/** `muster bundle verify`: reads an artifact directory and hashes every file in it. */
export async function bundleVerify(
  command: CommandContext,
  args: { readonly directory: string },
): Promise<ExitCode> {
  const { app, ctx } = command;
  const { bundle, findings } = await app.deps.bundles.verify(ctx, resolve(args.directory), {
    checksums: pinnedFor(app.deps, resolve(args.directory)),
    rehash: true,
  });
  command.json({ type: 'bundle', bundle, findings });
  if (bundle !== null) {
    const size = bundle.files.reduce((sum, file) => sum + file.sizeBytes, 0);
    command.say(
      `${bundle.distribution} ${bundle.version} for ${bundle.architectures.join(', ')}: ${bundle.files.length} files, ${Math.round(size / 1e6)} MB`,
    );
  }
  command.say(findingCount(findings), ...findingLines(findings));
  return findings.some(({ severity }) => severity === 'block') ? exitCodes.bundle : exitCodes.ok;
}

/** What the site files pin for a directory. */
function pinnedFor(deps: AppDeps, directory: string): Readonly<Record<string, string>> {
  const clusters = deps.stores.clusters.list().filter(({ siteId, bundlePath }) => {
    return bundlePath !== null && realPath(pathsOfSite(deps, siteId)(bundlePath)) === realPath(directory);
  });
  return Object.assign({}, ...clusters.map(({ bundleChecksums }) => bundleChecksums));
}

/** `muster bundle trust`: checksums of a release from another source than its files. */
export async function bundleTrust(
  command: CommandContext,
  { file, remove }: { readonly file: string; readonly remove: boolean },
): Promise<ExitCode> {
  const { app, ctx } = command;
  const { names, changed } = await app.deps.bundles.trust(ctx, { path: file, remove });
  recordAct(app.deps, {
    what: remove ? 'remove trusted checksums' : 'trust checksums',
    subject: resolve(file),
  });
  command.json({ type: 'trusted-checksums', names, changed });
  command.say(
    remove
      ? `Checksums removed: ${changed}.`
      : `Trusted: ${names.join(', ')}. Bundles with other files under these names are refused.`,
    'To check a bundle, run: muster bundle verify DIRECTORY',
  );
  return exitCodes.ok;
}
