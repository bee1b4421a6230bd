import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { VaultStatus } from '../../../shared/contract/vault.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { help } from '../../../shared/words/cli.ts';
import { count } from '../../../shared/words/count.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

export function addDbCommands(program: Command, run: CommandRunner): void {
  const db = program.command('db').description(help.db.group);
  db.command('backup <path>')
    .description(help.db.backup)
    .action((path: string) => run((command) => dbBackup(command, { path }), 'read-only'));
  db.command('verify')
    .description(help.db.verify)
    .action(() => run(dbVerify, 'read-only'));
}

async function dbBackup(command: CommandContext, args: { readonly path: string }): Promise<ExitCode> {
  const path = resolve(args.path);
  const { database, vaultKey } = command.app;
  await database.backup(command.ctx, path);
  const status = vaultKey.status();
  command.print(
    `Backed up to ${path}. To use it on another computer, copy it into Muster's data directory there as muster.db.`,
    howToOpenBackup(status),
  );
  const keyFile = status.keyStorage.includes('key-file') ? status.keyFile : null;
  command.json({ type: 'backup', path, keyFile, needsPassphrase: status.keyStorage.includes('passphrase') });
  return exitCodes.ok;
}

/** The system keychain cannot move to another computer with the backup. */
function howToOpenBackup({ keyStorage, keyFile }: VaultStatus): string {
  if (keyStorage.length === 0) return 'It contains no stored secrets.';
  if (keyStorage.includes('passphrase')) return 'Your passphrase decrypts its stored secrets.';
  if (keyStorage.includes('key-file'))
    return `Its stored secrets need the key file, so copy ${keyFile} too. Keep it in a different place from the backup.`;
  return 'Its stored secrets can be decrypted only on this computer. To change that, set a recovery passphrase in the desktop app ("Secrets" at the bottom of the window), then back up again.';
}

async function dbVerify(command: CommandContext): Promise<ExitCode> {
  const problems = await command.app.database.verify();
  command.json({ type: 'verify', problems });
  if (problems.length === 0) {
    command.print('No problems found in the database.');
    return exitCodes.ok;
  }
  command.print(
    `The database has ${count(problems.length, 'problem', 'problems')}:`,
    ...problems.map((problem) => `  ${oneLine(problem)}`),
    '  -> Unreadable rows are kept unchanged. If you need their data, restore a backup made with `muster db backup`.',
  );
  return exitCodes.database;
}
