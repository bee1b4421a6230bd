import { text } from 'node:stream/consumers';
import type { Command } from 'commander';
import type { KeyStorageKind, VaultStatus } from '../../shared/contract/vault.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { CommandContext } from './command-context.ts';
import { type ExitCode, exitCodes } from './exit-codes.ts';
import { errorLines } from './output/error.ts';

type Run = (work: (command: CommandContext) => Promise<ExitCode>, readOnly?: boolean) => () => Promise<void>;

/** Commands for the key that encrypts the stored secrets. */
export function addVaultCommands(program: Command, run: Run): void {
  const vault = program.command('vault').description('show or change how stored secrets are protected');
  vault
    .command('status')
    .description('show what opens the stored secrets, and who else could')
    .action(run(showStatus, true));
  const passphrase = vault.command('passphrase').description('the passphrase of the stored secrets');
  passphrase
    .command('set')
    .description('set or change the passphrase, and delete the key file; asked for, or piped in')
    .option('--keep-key-file', 'keep a key file too, so that scripts run without the passphrase', false)
    .action(({ keepKeyFile }: { keepKeyFile: boolean }) =>
      run((command) => setPassphrase(command, keepKeyFile))(),
    );
  passphrase
    .command('remove')
    .description('remove the passphrase and use a key file instead')
    .action(run(removePassphrase));
}

function showStatus(command: CommandContext): Promise<ExitCode> {
  const status = command.app.vaultKey.status();
  command.say(...describeStatus(status));
  command.json({ type: 'vault', ...status });
  return Promise.resolve(exitCodes.ok);
}

async function setPassphrase(command: CommandContext, keepKeyFile: boolean): Promise<ExitCode> {
  const { app, ctx } = command;
  await app.deps.vault.requireKey(ctx);
  app.vaultKey.setPassphrase({ passphrase: await newPassphrase(command), keepKeyFile });
  return showStatus(command);
}

async function removePassphrase(command: CommandContext): Promise<ExitCode> {
  const { app, ctx } = command;
  await app.deps.vault.requireKey(ctx);
  app.vaultKey.removePassphrase();
  return showStatus(command);
}

async function newPassphrase({ terminal, ctx }: CommandContext): Promise<string> {
  if (!terminal.interactive) return withoutLineEnd(await text(process.stdin));
  const preface = 'If you forget the passphrase, the stored secrets are lost and have to be entered again.\n';
  const typed = await terminal.askSecret('New passphrase: ', { signal: ctx.signal, preface });
  const again = await terminal.askSecret('Repeat the passphrase: ', { signal: ctx.signal });
  if (typed === again) return typed;
  throw new MusterError('bad-input', 'The two passphrases differ. Nothing was changed.', {
    fix: 'Run the command again.',
  });
}

const storageLines: Readonly<Record<KeyStorageKind, (status: VaultStatus) => string>> = {
  passphrase: () =>
    'Passphrase: asked when a command needs a secret. It also opens a backup on another computer.',
  keychain: () => 'System keychain: used by the desktop app.',
  'key-file': ({ keyFile }) => `Key file ${keyFile}: anyone who can read this file can read the secrets.`,
};

function describeStatus(status: VaultStatus): readonly string[] {
  const { keyStorage, keyFile, hasOldKeyFile, problem } = status;
  if (keyStorage.length === 0) return ['No secrets are stored yet.', ...adviceFor(status)];
  return [
    'The stored secrets can be opened with:',
    ...keyStorage.map((kind) => `  ${storageLines[kind](status)}`),
    // That a passphrase has to be entered is how it should be.
    ...(problem === null || keyStorage.includes('passphrase') ? [] : errorLines(problem)),
    ...(hasOldKeyFile
      ? [
          `The old key file ${keyFile} could not be deleted. It opens older copies of the database: delete it.`,
        ]
      : []),
    ...adviceFor(status),
  ];
}

function adviceFor({ keyStorage }: VaultStatus): readonly string[] {
  return keyStorage.includes('passphrase') ? [] : ['To set a passphrase, run `muster vault passphrase set`.'];
}

function withoutLineEnd(value: string): string {
  return value.replace(/\r?\n$/, '');
}
