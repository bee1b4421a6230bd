import type { Command } from 'commander';
import { fromWireError } from '../../../shared/model/error.ts';
import type { LoginKeyStatus } from '../../../shared/model/login-key.ts';
import type { Site } from '../../../shared/model/site.ts';
import { loginKeyText as words } from '../../../shared/words/login-key.ts';
import { createLoginKeys, loginKeyStatus } from '../../use-cases/hosts/login-key.ts';
import { siteNamed } from '../../use-cases/sites/sites.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodeOf, exitCodes } from '../exit-codes.ts';
import { errorLines } from '../output/error.ts';
import { table } from '../output/table.ts';
import { addAcceptOption, type SiteOptions, siteFromArgument } from '../site-argument.ts';

export function addLoginKeyCommands(program: Command, run: CommandRunner): void {
  const key = program.command('key').description(words.help.group);
  for (const action of ['install', 'remove'] as const) {
    addAcceptOption(key.command(action))
      .description(words.help[action])
      .argument('[site]', words.help.site)
      .action((name: string | undefined, { accept }: SiteOptions) =>
        run(async (command) => {
          const site = await siteFromArgument(command, name ?? null, accept);
          const keys = createLoginKeys(command.app.deps, { canPrompt: command.terminal.interactive });
          return printStatus(command, site, await keys[action](command.ctx, site.id));
        }),
      );
  }
  key
    .command('status')
    .description(words.help.status)
    .argument('[site]', words.help.savedSite)
    .action((name: string | undefined) =>
      run(async (command) => {
        const site = siteNamed(command.app.deps, name ?? null);
        return printStatus(command, site, loginKeyStatus(command.app.deps, site.id));
      }, 'read-only'),
    );
}

function printStatus(command: CommandContext, site: Site, status: LoginKeyStatus): ExitCode {
  const errors = status.hosts.flatMap(({ error }) => error ?? []);
  const rows = status.hosts.map((host) => [host.host, host.user, words.state(host)]);
  const headers = words.columns.map((column) => column.toUpperCase());
  command.json({ type: 'login-key', site: site.name, ...status });
  command.print(...table(headers, rows));
  // A missing password is the same error for every host.
  const messages = new Set(errors.map((error) => errorLines(fromWireError(error)).join('\n')));
  if (!command.options.json) for (const message of messages) command.terminal.err(`${message}\n`);
  command.print(
    words.summary(status),
    ...(status.isAllowed ? [] : [words.turnedOff]),
    ...(status.hasKey ? status.sudoLogins.map(words.sudo) : []),
    ...(errors.length > 0 ? [words.next.retry] : nextStep(site, status)),
  );
  const [first] = errors;
  return first === undefined ? exitCodes.ok : exitCodeOf(first.code);
}

function nextStep({ name }: Site, { hasKey, isAllowed, hosts }: LoginKeyStatus): readonly string[] {
  if (!hasKey) return [];
  const isIncomplete = isAllowed && hosts.some(({ state }) => state === 'absent' || state === 'unknown');
  return [words.next[isIncomplete ? 'install' : 'remove'](`"${name}"`)];
}
