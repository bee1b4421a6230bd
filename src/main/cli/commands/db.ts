import { resolve } from 'node:path';
import type { VaultStatus } from '../../../shared/contract/vault.ts';
import { oneLine } from '../../../shared/rules/plain-text.ts';
import type { CommandContext } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

/** `muster db backup`: a copy of the database as it is now, taken while others may write. */
export async function dbBackup(command: CommandContext, args: { readonly path: string }): Promise<ExitCode> {
  const path = resolve(args.path);
  const { database, vaultKey } = command.app;
  await database.backup(command.ctx, path);
  const status = vaultKey.status();
  command.say(
    `Backed up to ${path}. To continue on another computer, copy it there as muster.db into Muster's data directory.`,
    howToOpenBackup(status),
  );
  const keyFile = status.keyStorage.includes('key-file') ? status.keyFile : null;
  command.json({ type: 'backup', path, keyFile, needsPassphrase: status.keyStorage.includes('passphrase') });
  return exitCodes.ok;
}

/** What opens the stored secrets of a backup on another computer. The system keychain stays where it is. */
function howToOpenBackup({ keyStorage, keyFile }: VaultStatus): string {
  if (keyStorage.length === 0) return 'It contains no stored secrets.';
  if (keyStorage.includes('passphrase')) return 'Your passphrase opens its stored secrets there.';
  if (keyStorage.includes('key-file'))
    return `Its stored secrets open only with the key file: copy ${keyFile} there too. Don't store the two together.`;
  return 'Its stored secrets open only on this computer. To change that, set a recovery passphrase in the desktop app ("Secrets" at the bottom of the window), then back up again.';
}

/** `muster db verify`: integrity, references, and every stored document read with its schema. */
export async function dbVerify(command: CommandContext): Promise<ExitCode> {
  const problems = await command.app.database.verify();
  command.json({ type: 'verify', problems });
  if (problems.length === 0) {
    command.say('The database is sound.');
    return exitCodes.ok;
  }
  command.say(
    `The database has ${problems.length} problems:`,
    ...problems.map((problem) => `  ${oneLine(problem)}`),
    '  -> No row is lost: what cannot be read stays as it is. Put back a backup where you need it; muster db backup makes whole copies.',
  );
  return exitCodes.database;
}
