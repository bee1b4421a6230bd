import { resolve } from 'node:path';
import type { Command } from 'commander';
import { bundleText, help } from '../../../shared/words/cli.ts';
import { addAuditEntry } from '../../use-cases/audit.ts';
import type { AppDeps } from '../../use-cases/deps.ts';
import { pathsOfSite, realPath } from '../../use-cases/sites/site-paths.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { findingCount, findingLines } from '../output/findings.ts';

export function addBundleCommands(program: Command, run: CommandRunner): void {
  const bundle = program.command('bundle').description(help.bundle.group);
  bundle
    .command('verify <dir>')
    .description(help.bundle.verify)
    .option('--version <version>', help.bundle.version)
    .action((directory: string, { version }: { version?: string }) =>
      run((command) => bundleVerify(command, { directory, version })),
    );
  bundle
    .command('trust <file>')
    .description(help.bundle.trust)
    .option('--remove', help.bundle.remove)
    .action((file: string, { remove = false }: { remove?: boolean }) =>
      run((command) => bundleTrust(command, { file, remove })),
    );
}

async function bundleVerify(
  command: CommandContext,
  args: { readonly directory: string; readonly version: string | undefined },
): Promise<ExitCode> {
  const { app, ctx } = command;
  const { bundle, findings } = await app.deps.bundles.verify(ctx, resolve(args.directory), {
    checksums: pinnedFor(app.deps, resolve(args.directory)),
    rehash: true,
    version: args.version,
  });
  command.json({ type: 'bundle', bundle, findings });
  if (bundle !== null) {
    const size = bundle.files.reduce((sum, file) => sum + file.sizeBytes, 0);
    command.print(
      `${bundle.distribution} ${bundle.version} for ${bundle.architectures.join(', ')}: ${bundle.files.length} files, ${Math.round(size / 1e6)} MB`,
    );
  }
  command.print(findingCount(findings), ...findingLines(findings));
  return findings.some(({ severity }) => severity === 'block') ? exitCodes.bundle : exitCodes.ok;
}

/** The checksums that site files pin for this directory. */
function pinnedFor(deps: AppDeps, directory: string): Readonly<Record<string, string>> {
  const clusters = deps.stores.clusters.list().filter(({ siteId, bundlePath }) => {
    return bundlePath !== null && realPath(pathsOfSite(deps, siteId)(bundlePath)) === realPath(directory);
  });
  return Object.assign({}, ...clusters.map(({ bundleChecksums }) => bundleChecksums));
}

async function bundleTrust(
  command: CommandContext,
  { file, remove }: { readonly file: string; readonly remove: boolean },
): Promise<ExitCode> {
  const { app, ctx } = command;
  const { names, changed } = await app.deps.bundles.trust(ctx, { path: file, remove });
  addAuditEntry(app.deps, {
    what: remove ? 'remove trusted checksums' : 'trust checksums',
    subject: resolve(file),
  });
  command.json({ type: 'trusted-checksums', names, changed });
  command.print(
    remove ? bundleText.removed(changed) : bundleText.trusted(names.join(', ')),
    bundleText.verify,
  );
  return exitCodes.ok;
}
