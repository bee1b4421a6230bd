import { writeFile } from 'node:fs/promises';
import type { Command } from 'commander';
import type { AddHosts, LoginMethod } from '../../../shared/contract/hosts.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { type HostImport, importHosts } from '../../../shared/rules/import/import-hosts.ts';
import { distributionOf } from '../../../shared/rules/import/settings.ts';
import { needsUser, toRequest } from '../../../shared/rules/import/to-request.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { help } from '../../../shared/words/cli.ts';
import { hostImportText as text } from '../../../shared/words/host-import.ts';
import { renderNewSite } from '../../use-cases/hosts/add-hosts.ts';
import { readImportFiles } from '../../use-cases/hosts/import-files.ts';
import { pathsRelativeTo } from '../../use-cases/sites/site-paths.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

interface ImportFlags {
  readonly site?: string;
  readonly cluster?: string;
  readonly version?: string;
  readonly user?: string;
  readonly key?: string;
  readonly out?: string;
}

export function addImportCommand(program: Command, run: CommandRunner): void {
  program
    .command('import <paths...>')
    .description(help.import.command)
    .option('--out <file>', help.import.out)
    .option('--site <name>', help.import.site)
    .option('--cluster <name>', help.import.cluster)
    .option('--version <version>', help.import.version)
    .option('--user <name>', help.import.user)
    .option('--key <file>', help.import.key)
    .action((paths: string[], flags: ImportFlags) =>
      run((command) => importFiles(command, paths, flags), 'copy'),
    );
}

async function importFiles(
  command: CommandContext,
  paths: readonly string[],
  flags: ImportFlags,
): Promise<ExitCode> {
  const imported = importHosts(await readImportFiles(paths));
  const { hosts, formats, notes } = imported;
  const request = requestOf(imported, paths.join(', '), flags);
  const siteFile = renderNewSite(
    command.app.deps,
    flags.site ?? request.cluster?.name ?? 'imported',
    request,
  );
  const { out } = flags;
  if (out === undefined) command.printDocument('site-file', siteFile);
  else {
    await writeFile(out, siteFile, { flag: 'wx' }).catch((cause: unknown) => {
      throw new MusterError('bad-input', `Cannot write the site file to ${out}.`, {
        fix: 'Choose a new file in an existing directory.',
        cause,
      });
    });
  }
  command.json({ type: 'import', formats, hosts: hosts.length, notes, path: out ?? null });
  const lines = [text.summary(hosts.length, formats.join(', ')), ...notes.map((note) => `note: ${note}`)];
  if (out !== undefined) command.print(...lines, text.next(out, request.cluster !== undefined));
  // Standard output has the site file.
  else if (!command.options.json) command.terminal.err(`${visible(lines.join('\n'))}\n`);
  return exitCodes.ok;
}

/** @throws MusterError `bad-input` if there are no hosts, or with every option that is missing. */
function requestOf(imported: HostImport, paths: string, flags: ImportFlags): Omit<AddHosts, 'site'> {
  const { user = '', key, version = imported.cluster?.version ?? '' } = flags;
  if (flags.version !== undefined && distributionOf(version) === null)
    throw new MusterError('bad-input', text.invalidVersion(version), { fix: text.invalidVersionFix });
  requireComplete(imported, paths, { user, version });
  const method: LoginMethod =
    key === undefined
      ? { method: 'agent' }
      : { method: 'key-file', path: pathsRelativeTo(process.cwd())(key) };
  const clusterName = flags.cluster ?? imported.cluster?.name ?? text.defaultClusterName;
  return {
    login: { newCredential: 'field', user, login: method, sudoNeedsPassword: false },
    ...toRequest(imported, {
      user,
      method,
      sudoNeedsPassword: false,
      port: 22,
      jump: null,
      clusterName,
      version,
    }),
  };
}

function requireComplete(
  imported: HostImport,
  paths: string,
  { user, version }: { user: string; version: string },
): void {
  if (imported.hosts.length === 0) {
    const detail = imported.notes.join('\n');
    throw new MusterError('bad-input', text.noHosts(paths), {
      fix: text.noHostsFix,
      ...(detail !== '' && { detail }),
    });
  }
  const fix = [
    ...(user === '' && needsUser(imported) ? [text.needsUser] : []),
    ...(imported.cluster !== null && distributionOf(version) === null ? [text.needsVersion] : []),
  ];
  if (fix.length > 0) throw new MusterError('bad-input', text.incomplete(paths), { fix });
}
