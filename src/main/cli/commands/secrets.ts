import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Argument, type Command } from 'commander';
import type { KeyStorageKind, VaultStatus } from '../../../shared/contract/vault.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { help, vaultText } from '../../../shared/words/cli.ts';
import {
  forgetSecret,
  type StoredSecret,
  type StoredSecretKind,
  storedSecretKinds,
  storeSecret,
} from '../../use-cases/secrets/stored-secrets.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { errorLines } from '../output/error.ts';

export function addSecretCommands(program: Command, run: CommandRunner): void {
  const secret = program.command('secret').description(help.secret.group);
  const kindArgument = new Argument('<kind>', help.secret.kind).choices(storedSecretKinds);
  const nameArgument = new Argument('<name>', help.secret.name);
  secret
    .command('set')
    .description(help.secret.set)
    .addArgument(kindArgument)
    .addArgument(nameArgument)
    .action((kind: StoredSecretKind, name: string) =>
      run((command) => secretSet(command, { kind, of: name, input: process.stdin })),
    );
  secret
    .command('delete')
    .alias('forget')
    .description(help.secret.delete)
    .addArgument(kindArgument)
    .addArgument(nameArgument)
    .action((kind: StoredSecretKind, name: string) =>
      run((command) => secretForget(command, { kind, of: name })),
    );
}

export function addVaultCommands(program: Command, run: CommandRunner): void {
  const vault = program.command('vault').description(help.vault.group);
  vault
    .command('status')
    .description(help.vault.status)
    .action(() => run(showStatus, 'read-only'));
  const passphrase = vault.command('passphrase').description(help.vault.passphrase);
  passphrase
    .command('set')
    .description(help.vault.set)
    .option('--keep-key-file', help.vault.keepKeyFile, false)
    .action(({ keepKeyFile }: { keepKeyFile: boolean }) =>
      run((command) => setPassphrase(command, keepKeyFile)),
    );
  passphrase
    .command('remove')
    .description(help.vault.remove)
    .action(() => run(removePassphrase));
}

function showStatus(command: CommandContext): Promise<ExitCode> {
  const status = command.app.vaultKey.status();
  command.print(...describeStatus(status));
  command.json({ type: 'vault', ...status });
  return Promise.resolve(exitCodes.ok);
}

async function setPassphrase(command: CommandContext, keepKeyFile: boolean): Promise<ExitCode> {
  const { app, ctx } = command;
  await app.deps.vault.requireKey(ctx);
  app.vaultKey.setPassphrase({ passphrase: await askNewPassphrase(command), keepKeyFile });
  return showStatus(command);
}

async function removePassphrase(command: CommandContext): Promise<ExitCode> {
  const { app, ctx } = command;
  await app.deps.vault.requireKey(ctx);
  app.vaultKey.removePassphrase();
  return showStatus(command);
}

async function askNewPassphrase({ terminal, ctx }: CommandContext): Promise<string> {
  if (!terminal.interactive) return stripNewline(await text(process.stdin));
  const preface = vaultText.doNotForget;
  const typed = await terminal.askSecret(vaultText.newPassphrase, { signal: ctx.signal, preface });
  const again = await terminal.askSecret(vaultText.repeatPassphrase, { signal: ctx.signal });
  if (typed === again) return typed;
  throw new MusterError('bad-input', 'The passphrases do not match. Nothing was changed.', {
    fix: 'Run the command again.',
  });
}

const storageLines: Readonly<Record<KeyStorageKind, (status: VaultStatus) => string>> = {
  passphrase: () => vaultText.passphrase,
  keychain: () => vaultText.keychain,
  'key-file': ({ keyFile }) => vaultText.keyFile(keyFile),
};

function describeStatus(status: VaultStatus): readonly string[] {
  const { keyStorage, keyFile, hasOldKeyFile, problem } = status;
  if (keyStorage.length === 0) return [vaultText.noSecrets, ...adviceFor(status)];
  return [
    vaultText.heading,
    ...keyStorage.map((kind) => `  ${storageLines[kind](status)}`),
    // Being locked is normal if there is a passphrase.
    ...(problem === null || keyStorage.includes('passphrase') ? [] : errorLines(problem)),
    ...(hasOldKeyFile ? [vaultText.oldKeyFile(keyFile)] : []),
    ...adviceFor(status),
  ];
}

function adviceFor({ keyStorage }: VaultStatus): readonly string[] {
  return keyStorage.includes('passphrase') ? [] : [vaultText.setPassphrase];
}

function stripNewline(value: string): string {
  return value.replace(/\r?\n$/, '');
}

/** The secret comes from a prompt or stdin, never from an argument, which other users could read. */
async function secretSet(
  command: CommandContext,
  args: StoredSecret & { readonly input: Readable },
): Promise<ExitCode> {
  const { terminal, ctx, app } = command;
  await app.deps.vault.requireKey(ctx);
  const value = terminal.interactive
    ? await terminal.askSecret(vaultText.enterSecret(args.kind, args.of), { signal: ctx.signal })
    : await text(args.input);
  // A private key needs its final newline. After a password, the newline came from an editor or `echo`.
  const secret = value.includes('-----BEGIN ') ? value : value.replace(/\r?\n$/, '');
  storeSecret(app.deps, args, secret);
  command.print(vaultText.saved(args.kind, args.of));
  command.json({ type: 'secret', kind: args.kind, of: args.of, stored: true });
  return exitCodes.ok;
}

function secretForget(command: CommandContext, args: StoredSecret): Promise<ExitCode> {
  forgetSecret(command.app.deps, args);
  command.print(vaultText.deleted(args.kind, args.of));
  command.json({ type: 'secret', kind: args.kind, of: args.of, stored: false });
  return Promise.resolve(exitCodes.ok);
}
