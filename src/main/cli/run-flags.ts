import { type Command, InvalidArgumentError } from 'commander';
import { help } from '../../shared/words/cli.ts';
import type { StartRequest } from '../use-cases/runs/runs.ts';

export interface RunFlags {
  readonly pauseBefore: readonly string[];
  readonly pauseBetween: boolean;
  readonly skip: ReadonlyMap<string, string>;
  readonly without: readonly string[];
}

/** Adds the options for pausing a run and for skipping phases and hosts. */
export function addRunFlags(command: Command): Command {
  return addWithoutOption(command)
    .option('--pause-before <phase>', help.options.pauseBefore, collect, [])
    .option('--pause-between', help.options.pauseBetween, false)
    .option('--skip <phase=reason>', help.options.skip, parseSkip, new Map());
}

export function addWithoutOption(command: Command): Command {
  return command.option('--without <host>', help.options.without, collect, []);
}

export function addNewClusterOption(command: Command): Command {
  return command.option('--new-cluster <name>', help.options.newCluster);
}

export function parseRunFlags({
  pauseBefore,
  pauseBetween,
  skip,
}: Omit<RunFlags, 'without'>): NonNullable<StartRequest['options']> {
  return { pauseBefore, pauseBetween, skip };
}

/** Parser for a repeatable option. */
function collect(value: string, before: readonly string[]): readonly string[] {
  return [...before, value];
}

function parseSkip(value: string, before: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const at = value.indexOf('=');
  const [phase, reason] = [value.slice(0, at).trim(), value.slice(at + 1).trim()];
  if (at < 1 || reason === '') {
    throw new InvalidArgumentError(
      'Expected PHASE=REASON, such as prepare-hosts="the image is already prepared".',
    );
  }
  return new Map([...before, [phase, reason]]);
}
