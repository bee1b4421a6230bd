import { existsSync } from 'node:fs';
import { type Command, InvalidArgumentError } from 'commander';
import type { SiteFileText } from '../../shared/contract/sites.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import type { Site } from '../../shared/model/site.ts';
import { trustKinds } from '../../shared/rules/site/site-trust.ts';
import { visible } from '../../shared/rules/text/plain-text.ts';
import { help, trustText } from '../../shared/words/cli.ts';
import { requireNamedRemovals } from '../use-cases/runs/runs.ts';
import { readSiteText } from '../use-cases/sites/site-file-text.ts';
import { trustLines } from '../use-cases/sites/site-trust.ts';
import {
  importSite,
  nodesLeavingFile,
  problemLine,
  siteNamed,
  trustInFile,
} from '../use-cases/sites/sites.ts';
import type { CommandContext } from './command-context.ts';

export interface SiteOptions {
  readonly cluster?: string;
  readonly accept: readonly string[];
}

export interface SiteArgument {
  readonly siteFile: string;
  /** Null if the file has only one cluster. */
  readonly cluster: string | null;
  /** Values of `--accept`: changes that are trusted without a prompt. */
  readonly accept: readonly string[];
  /** Names of the nodes that the file may remove. Absent for a command that changes no host. */
  readonly remove?: readonly string[];
}

export function addSiteOptions(command: Command): Command {
  return addAcceptOption(command.option('--cluster <name>', help.options.cluster));
}

export function addAcceptOption(command: Command): Command {
  return command.option('--accept <kind=digest>', help.options.accept, parseAccept, []);
}

export function siteArgument(siteFile: string, { cluster, accept }: SiteOptions): SiteArgument {
  return { siteFile, cluster: cluster ?? null, accept };
}

function parseAccept(value: string, before: readonly string[]): readonly string[] {
  const [kind, digest = ''] = value.split('=');
  if (trustKinds.some((known) => known === kind) && /^[0-9a-f]{20}$/.test(digest)) return [...before, value];
  throw new InvalidArgumentError(
    'Expected KIND=DIGEST, such as hosts=3f9ac0…. To get the values, run `echo no | muster check site.yaml`.',
  );
}

/**
 * Imports a site file and returns its cluster. New or changed hosts, host keys and logins are confirmed first.
 * @throws MusterError `site-file` with all problems; `bad-input` if the changes are rejected; `not-found` if the file or
 * the cluster does not exist.
 */
export async function clusterFromSiteFile(command: CommandContext, argument: SiteArgument): Promise<Cluster> {
  const file = await readSiteText(argument.siteFile);
  const leaving = nodesLeavingFile(command.app.deps, file, argument.cluster);
  // Checked before the import, so that a file that lost hosts by mistake changes nothing at all.
  if (argument.remove !== undefined) requireNamedRemovals(leaving, argument.remove);
  const description = await importConfirmed(command, file, argument.accept);
  const clusters = description.clusters.filter(
    ({ name }) => argument.cluster === null || name === argument.cluster,
  );
  const [only, second] = clusters;
  if (only !== undefined && second === undefined) return only;
  const names = description.clusters.map(({ name }) => name).join(', ') || 'none';
  throw new MusterError(
    'not-found',
    `Cannot choose a cluster from ${file.fileName}. Its clusters are: ${names}.`,
    {
      fix: 'Choose one with `--cluster`.',
    },
  );
}

/** Finds a saved site by its name, or imports a site file. Null means the only site. */
export async function siteFromArgument(
  command: CommandContext,
  argument: string | null,
  accept: readonly string[],
): Promise<Site> {
  const { deps } = command.app;
  if (argument === null || deps.stores.sites.byName(argument) !== null) return siteNamed(deps, argument);
  if (!existsSync(argument) && !/\.ya?ml$/i.test(argument)) return siteNamed(deps, argument);
  const file = await readSiteText(argument);
  // Refuses role changes during an unfinished install, as every other import does.
  nodesLeavingFile(deps, file, null);
  return (await importConfirmed(command, file, accept)).site;
}

async function importConfirmed(command: CommandContext, file: SiteFileText, accept: readonly string[]) {
  const accepted = await confirmTrust(command, file, accept);
  const { description, notes } = importSite(command.app.deps, file, accepted);
  command.print(...notes.map((note) => `note: ${problemLine(note)}`));
  return description;
}

/** @returns everything that was accepted, with `--accept` or at the prompt. */
async function confirmTrust(
  { app, ctx, terminal }: CommandContext,
  file: SiteFileText,
  accepted: readonly string[],
): Promise<readonly string[]> {
  const { siteText, changes, accept } = trustInFile(app.deps, file);
  const open = changes.filter(({ kind }) => !accepted.includes(accept.get(kind) ?? ''));
  // Without a terminal, the import refuses the file and names the options.
  if (open.length === 0 || !terminal.interactive) return accepted;
  const preface = [
    '',
    trustText.heading(file.fileName, siteText),
    ...open.flatMap(trustLines).map((line) => `  ${line}`),
    '',
  ];
  const question = trustText.prompt;
  const answer = await terminal.ask(question, {
    preface: `${preface.map(visible).join('\n')}\n`,
    signal: ctx.signal,
  });
  if (answer.trim().toLowerCase() === 'yes') return [...accepted, ...accept.values()];
  throw new MusterError('bad-input', `${file.fileName} was not accepted. Nothing was changed.`, {
    fix: 'Check the file with its sender, and correct any mistakes.',
  });
}
