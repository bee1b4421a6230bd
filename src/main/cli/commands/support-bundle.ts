import { resolve } from 'node:path';
import type { Command } from 'commander';
import { help } from '../../../shared/words/cli.ts';
import { supportBundleText as words } from '../../../shared/words/log.ts';
import { stampedFileName } from '../../../shared/words/units.ts';
import { isoNow } from '../../platform/clock.ts';
import { createPrivateFile } from '../../platform/private-file.ts';
import { collectSupportBundle, type SupportBundle } from '../../use-cases/clusters/support-bundle.ts';
import { clusterNamed } from '../../use-cases/sites/sites.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { table } from '../output/table.ts';

interface SupportOptions {
  readonly out?: string;
  readonly offline: boolean;
}

/** Works on a copy of the database, so that it can be used during a run. */
export function addSupportBundleCommand(program: Command, run: CommandRunner): void {
  program
    .command('support-bundle [cluster]')
    .description(help.supportBundle.command)
    .option('--out <file>', help.supportBundle.out)
    .option('--offline', help.supportBundle.offline, false)
    .action((cluster: string | undefined, options: SupportOptions) =>
      run((command) => saveSupportBundle(command, cluster ?? null, options), 'copy'),
    );
}

async function saveSupportBundle(
  command: CommandContext,
  name: string | null,
  { out, offline }: SupportOptions,
): Promise<ExitCode> {
  const { deps } = command.app;
  const cluster = clusterNamed(deps, name);
  const path = resolve(out ?? stampedFileName(`muster-support-${cluster.name}`, isoNow(deps.clock), 'zip'));
  let bundle: SupportBundle = { files: [], missing: [] };
  await createPrivateFile(path, 'the support bundle', async () => {
    bundle = await collectSupportBundle(command.ctx, deps, { cluster, offline });
    const contents = { path: 'CONTENTS.txt', text: `${contentLines(bundle).join('\n')}\n` };
    // fflate's entry for Node declares `require`, and so does the bundler.
    const { zipSync } = await import('fflate/browser');
    return zipSync(
      Object.fromEntries([contents, ...bundle.files].map((file) => [file.path, Buffer.from(file.text)])),
    );
  });
  const files = bundle.files.map(({ text, ...file }) => ({ ...file, sizeBytes: Buffer.byteLength(text) }));
  command.json({ type: 'support-bundle', path, files, missing: bundle.missing });
  command.print(...contentLines(bundle), words.saved(path));
  return exitCodes.ok;
}

function contentLines({ files, missing }: SupportBundle): readonly string[] {
  const rows = files.map(({ path, text, description }) => [
    path,
    words.size(Buffer.byteLength(text)),
    description,
  ]);
  return [
    ...table(['file', 'size', 'content'], rows),
    '',
    ...missing.map(({ path, reason }) => words.missing(path, reason)),
    words.privacy,
  ];
}
