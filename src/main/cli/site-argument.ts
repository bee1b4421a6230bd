import { type Command, InvalidArgumentError } from 'commander';
import type { SiteFileText } from '../../shared/contract/sites.ts';
import type { Cluster } from '../../shared/model/cluster.ts';
import { MusterError } from '../../shared/model/error.ts';
import { visible } from '../../shared/rules/plain-text.ts';
import { trustKinds } from '../../shared/rules/site-trust.ts';
import { readSiteText } from '../use-cases/site-file-text.ts';
import { trustLine } from '../use-cases/site-trust.ts';
import { importSite, problemLine, requireInstalledNodes, trustInFile } from '../use-cases/sites.ts';
import type { CommandContext } from './command-context.ts';

/** Options of a command that reads a site file, as they are parsed. */
export interface SiteOptions {
  readonly cluster?: string;
  readonly accept: readonly string[];
}

/** The cluster that a command is about, and how it is found. */
export interface SiteArgument {
  readonly siteFile: string;
  /** Name of the cluster; null for the only one of the file. */
  readonly cluster: string | null;
  /** What is trusted without a question, as the error of the same command names it. */
  readonly accept: readonly string[];
}

/** Gives a command the options that say how its site file is read. */
export function addSiteOptions(command: Command): Command {
  return command
    .option('--cluster <name>', 'which cluster of the file, where it has several')
    .option(
      '--accept <name>',
      'accept new or changed hosts, host-keys, logins or clusters without asking, as KIND=DIGEST; can be repeated',
      acceptedName,
      [],
    );
}

export function siteArgument(siteFile: string, { cluster, accept }: SiteOptions): SiteArgument {
  return { siteFile, cluster: cluster ?? null, accept };
}

function acceptedName(value: string, before: readonly string[]): readonly string[] {
  const [kind, digest = ''] = value.split('=');
  if (trustKinds.some((known) => known === kind) && /^[0-9a-f]{20}$/.test(digest)) return [...before, value];
  throw new InvalidArgumentError(
    'Expected KIND=DIGEST, such as hosts=3f9ac0…. To get the values, run: echo no | muster check site.yaml',
  );
}

/**
 * Reads a site file into the database and returns its cluster. Whatever the file newly wants trusted is shown and confirmed first.
 * @throws MusterError `site-file` with all problems; `bad-input` where trust is refused; `not-found` where the file is not there or names
 * no such cluster.
 */
export async function clusterFromSiteFile(command: CommandContext, argument: SiteArgument): Promise<Cluster> {
  const file = await readSiteText(argument.siteFile);
  requireInstalledNodes(command.app.deps, file);
  const accepted = await confirmTrust(command, file, argument.accept);
  const { description, notes } = importSite(command.app.deps, file, accepted);
  command.say(...notes.map((note) => `note: ${problemLine(note)}`));
  const clusters = description.clusters.filter(
    ({ name }) => argument.cluster === null || name === argument.cluster,
  );
  const [only, second] = clusters;
  if (only !== undefined && second === undefined) return only;
  const names = description.clusters.map(({ name }) => name).join(', ') || 'none';
  throw new MusterError('not-found', `Which cluster of ${file.fileName} is meant? It has: ${names}.`, {
    fix: 'Name one with --cluster.',
  });
}

/** @returns the names of everything that was accepted, by option or by answer. */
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
    `${file.fileName} asks Muster to trust the following for ${siteText}. Muster connects to these addresses and sends them these logins:`,
    ...open.map((change) => `  ${trustLine(change)}`),
    '',
  ];
  const question = 'Type "yes" to accept all of the above, or press Enter to reject: ';
  const answer = await terminal.ask(question, {
    preface: `${preface.map(visible).join('\n')}\n`,
    signal: ctx.signal,
  });
  if (answer.trim().toLowerCase() === 'yes') return [...accepted, ...accept.values()];
  throw new MusterError('bad-input', `${file.fileName} was not accepted. Nothing was changed.`, {
    fix: 'Check the file with the person who sent it, and correct what is wrong.',
  });
}
