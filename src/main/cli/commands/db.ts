import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { VaultStatus } from '../../../shared/contract/vault.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { dbText, help } from '../../../shared/words/cli.ts';
import { count } from '../../../shared/words/grammar.ts';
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
  command.print(dbText.backedUp(path), howToOpenBackup(status));
  const keyFile = status.keyStorage.includes('key-file') ? status.keyFile : null;
  command.json({ type: 'backup', path, keyFile, needsPassphrase: status.keyStorage.includes('passphrase') });
  return exitCodes.ok;
}

/** The system keychain cannot move to another computer with the backup. */
function howToOpenBackup({ keyStorage, keyFile }: VaultStatus): string {
  if (keyStorage.length === 0) return dbText.noSecrets;
  if (keyStorage.includes('passphrase')) return dbText.needsPassphrase;
  if (keyStorage.includes('key-file')) return dbText.needsKeyFile(keyFile);
  return dbText.needsKeychain;
}

async function dbVerify(command: CommandContext): Promise<ExitCode> {
  const problems = await command.app.database.verify();
  command.json({ type: 'verify', problems });
  if (problems.length === 0) {
    command.print(dbText.noProblems);
    return exitCodes.ok;
  }
  command.print(
    dbText.problems(count(problems.length, 'problem', 'problems')),
    ...problems.map((problem) => `  ${oneLine(problem)}`),
    dbText.restore,
  );
  return exitCodes.database;
}
