import { type Command, InvalidArgumentError, Option } from 'commander';
import { defaultLogLines, type HostLogSource, MAX_HOST_LOG_LINES } from '../../../shared/contract/log.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { help } from '../../../shared/words/cli.ts';
import { hostLogText } from '../../../shared/words/log.ts';
import type { AppDeps } from '../../use-cases/deps.ts';
import { hostNamed, openLogHost, readHostLog } from '../../use-cases/hosts/host-logs.ts';
import type { CommandContext } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';

export interface HostLogOptions {
  readonly follow: boolean;
  readonly unit?: string;
  readonly pod?: string;
  readonly boot?: true;
  readonly previousBoot?: true;
  readonly list?: true;
  readonly lines?: number;
}

const choices = ['unit', 'pod', 'boot', 'previousBoot', 'list'] as const;
const runOptions = ['node', 'phase', 'level'];

/** Adds the options for a host to `muster logs`. */
export function addHostLogOptions(command: Command): Command {
  const choice = (flags: string, name: (typeof choices)[number]) =>
    new Option(flags, help.logs[name]).conflicts([
      ...runOptions,
      ...choices.filter((other) => other !== name),
    ]);
  return command
    .addOption(choice('-u, --unit <unit>', 'unit'))
    .addOption(choice('--pod <[namespace/]name>', 'pod'))
    .addOption(choice('--boot', 'boot'))
    .addOption(choice('--previous-boot', 'previousBoot').conflicts('follow'))
    .addOption(choice('--list', 'list').conflicts('follow'))
    .addOption(
      new Option('-n, --lines <number>', help.logs.lines).argParser(lineCount).conflicts(runOptions),
    );
}

function lineCount(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= MAX_HOST_LOG_LINES) return Number(text);
  throw new InvalidArgumentError(`Expected a whole number up to ${MAX_HOST_LOG_LINES}.`);
}

/** A cluster wins over a host with the same name, unless an option for hosts is given. */
export function isHostLog({ stores }: AppDeps, name: string | null, options: HostLogOptions): boolean {
  if (options.lines !== undefined || choices.some((choice) => options[choice] !== undefined)) return true;
  if (stores.clusters.list().some((cluster) => cluster.name === name)) return false;
  return stores.sites
    .list()
    .some((site) =>
      stores.nodes
        .ofSite(site.id)
        .some(({ hostname }) => name === hostname || name === `${site.name}/${hostname}`),
    );
}

/** @throws MusterError `bad-input` if the host is missing, or an option for runs is given. */
export function requireHostArgument(name: string | undefined, command: Command): string {
  if (name === undefined) {
    throw new MusterError('bad-input', 'These options need a host.', {
      fix: 'Add its name, as in `muster logs HOST --boot`.',
    });
  }
  const misplaced = runOptions.find((option) => command.getOptionValueSource(option) === 'cli');
  if (misplaced === undefined) return name;
  throw new MusterError(
    'bad-input',
    `--${misplaced} is an option for the log of a run, but ${name} is a host.`,
    {
      fix: 'Remove the option, or name a run or a cluster.',
    },
  );
}

function sourceOf({ unit, pod, boot, previousBoot }: HostLogOptions): HostLogSource {
  if (unit !== undefined) return { kind: 'unit', name: unit };
  if (pod !== undefined) return { kind: 'pod', name: pod };
  if (previousBoot) return { kind: 'previous-boot' };
  return { kind: boot ? 'boot' : 'system' };
}

export async function printHostLog(
  command: CommandContext,
  name: string,
  options: HostLogOptions,
): Promise<ExitCode> {
  const { app, ctx } = command;
  const { id: nodeId, hostname: host } = hostNamed(app.deps, name);
  if (options.list) {
    const { sources } = await openLogHost(ctx, app.deps, nodeId);
    command.json({ type: 'log-sources', host, ...sources });
    command.print(
      ...sources.units.map((unit) => `--unit ${unit}`),
      ...sources.pods.map((pod) => `--pod ${pod}`),
    );
    return exitCodes.ok;
  }
  const source = sourceOf(options);
  const request = { nodeId, source, follow: options.follow, lines: options.lines ?? defaultLogLines(source) };
  let isEmpty = true;
  for await (const lines of readHostLog(ctx, app.deps, request)) {
    isEmpty &&= lines.length === 0;
    for (const text of lines) command.json({ type: 'log-line', host, text });
    command.print(...lines);
  }
  if (isEmpty && !command.options.json) command.terminal.err(`${hostLogText.empty}\n`);
  return exitCodes.ok;
}
