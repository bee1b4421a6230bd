import type { Command } from 'commander';
import { confirmText, downText, dryRunText, help } from '../../../shared/words/cli.ts';
import { limitText } from '../../../shared/words/limit.ts';
import { abandonedHosts } from '../../use-cases/runs/cleanups.ts';
import { dryRun } from '../../use-cases/runs/dry-run.ts';
import type { StartRequest } from '../../use-cases/runs/runs.ts';
import { clusterNamed } from '../../use-cases/sites/sites.ts';
import { type CommandContext, type CommandRunner, reportError } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { followRun, offerNewCluster, printRunEnd, withoutLines } from '../follow-run.ts';
import { createDryRunFormatter, summaryLine } from '../output/dry-run.ts';
import { findingLines } from '../output/findings.ts';
import { addNewClusterOption, addRunFlags, parseRunFlags, type RunFlags } from '../run-flags.ts';
import {
  addSiteOptions,
  clusterFromSiteFile,
  type SiteArgument,
  type SiteOptions,
  siteArgument,
} from '../site-argument.ts';

interface UpOptions {
  readonly limit?: readonly string[];
  readonly dryRun: boolean;
  readonly newCluster?: string;
}

export function addUpDownCommands(program: Command, run: CommandRunner): void {
  const upCommand = program
    .command('up <site.yaml>')
    .description(help.up.command)
    .option('--limit <hosts>', help.up.limit, parseLimit)
    .option('--dry-run', help.up.dryRun, false);
  addNewClusterOption(addRunFlags(addSiteOptions(upCommand))).action(
    (siteFile: string, flags: RunFlags & SiteOptions & UpOptions) => {
      const { limit, without, newCluster = null } = flags;
      const args = {
        ...siteArgument(siteFile, flags),
        limit,
        options: parseRunFlags(flags),
        without,
        newCluster,
      };
      return flags.dryRun
        ? run((command) => upDryRun(command, args), 'copy')
        : run((command) => up(command, args));
    },
  );
  const downCommand = program
    .command('down [cluster]')
    .description(help.down.command)
    .option('--yes <name>', help.options.yes)
    .option('--dry-run', help.down.dryRun, false);
  addRunFlags(downCommand).action(
    (cluster: string | undefined, flags: RunFlags & { yes?: string; dryRun: boolean }) => {
      const { yes = null, without } = flags;
      const args = { cluster: cluster ?? null, yes, options: parseRunFlags(flags), without };
      return flags.dryRun
        ? run((command) => downDryRun(command, args), 'copy')
        : run((command) => down(command, args));
    },
  );
}

/** Also splits at spaces, because PowerShell passes a,b to a script as "a b". */
function parseLimit(value: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), ...value.split(/[\s,]+/).filter((name) => name !== '')];
}

interface UpArguments extends SiteArgument {
  readonly options: NonNullable<StartRequest['options']>;
  readonly limit: StartRequest['limit'];
  readonly without: readonly string[];
  /** The value of `--new-cluster`: creates the cluster even though a skipped host may already run it. */
  readonly newCluster: string | null;
}

function toStartRequest({
  options,
  limit,
  without,
  newCluster,
}: UpArguments): Pick<StartRequest, 'options' | 'limit' | 'without' | 'newCluster'> {
  return { options, limit, without, ...(newCluster !== null && { newCluster }) };
}

async function up(command: CommandContext, args: UpArguments): Promise<ExitCode> {
  const cluster = await clusterFromSiteFile(command, args);
  command.print(`Cluster ${cluster.name}: ${cluster.distribution} ${cluster.version}`);
  command.print(...withoutLines(args.without));
  const run = await followRun(command, {
    clusterId: cluster.id,
    operation: 'install',
    ...toStartRequest(args),
  });
  return printRunEnd(command, await offerNewCluster(command, run));
}

interface DownArguments {
  readonly cluster: string | null;
  /** The value of `--yes`. */
  readonly yes: string | null;
  readonly options: NonNullable<StartRequest['options']>;
  readonly without: readonly string[];
}

async function down(command: CommandContext, args: DownArguments): Promise<ExitCode> {
  const { app } = command;
  const { options, without } = args;
  const cluster = clusterNamed(app.deps, args.cluster);
  const all = app.deps.stores.nodes.ofCluster(cluster.id);
  const nodes = all.filter(({ hostname }) => !without.includes(hostname));
  const earlier = abandonedHosts(app.deps, cluster.id);
  command.print(
    downText.heading(cluster.distribution, nodes.length, cluster.name),
    ...nodes.map(
      (node) =>
        `  ${node.hostname}  ${node.role ?? ''}  ${node.internalIp}${node.status === 'pending' ? `  ${downText.notInstalledHere}` : ''}`,
    ),
    ...earlier.map(({ hostname }) => `  ${hostname}  ${downText.skippedEarlier}`),
    ...(without.length === 0 ? [] : [downText.skipped(without)]),
    downText.dataLoss(cluster.dataDir, cluster.name),
    confirmText.irreversible,
  );
  if (!(await confirmName(command, { clusterName: cluster.name, yes: args.yes }))) return exitCodes.cancelled;
  const run = await followRun(command, {
    clusterId: cluster.id,
    operation: 'uninstall',
    options,
    without,
  });
  return printRunEnd(command, run);
}

/** The site file is imported into an in-memory copy of the database. */
async function upDryRun(command: CommandContext, args: UpArguments): Promise<ExitCode> {
  const { id: clusterId, name } = await clusterFromSiteFile(command, args);
  return showDryRun(command, { clusterId, operation: 'install', ...toStartRequest(args) }, name);
}

/** Needs no confirmation, because it changes nothing. */
async function downDryRun(
  command: CommandContext,
  { cluster, options, without }: Pick<DownArguments, 'cluster' | 'options' | 'without'>,
): Promise<ExitCode> {
  const { id: clusterId, name } = clusterNamed(command.app.deps, cluster);
  return showDryRun(command, { clusterId, operation: 'uninstall', options, without }, name);
}

async function showDryRun(
  command: CommandContext,
  request: StartRequest,
  clusterName: string,
): Promise<ExitCode> {
  const { app, ctx } = command;
  const { hostKeys } = app.deps.stores;
  const known = hostKeys.all().length;
  const formatLine = createDryRunFormatter();
  command.print(dryRunText.heading(request.operation, clusterName));
  const result = await dryRun(ctx, app.deps, request, (line) => {
    command.print(...formatLine(line));
    command.json({ type: 'dry-run-line', line });
  });
  const { summary, findings, error } = result;
  for (const finding of findings) command.json({ type: 'finding', finding });
  command.json({ type: 'dry-run', summary });
  if (findings.some(({ severity }) => severity !== 'ok')) {
    command.print('', 'Findings:', ...findingLines(findings));
  }
  command.print('', summaryLine(summary));
  if (result.plan.limit !== undefined) command.print(limitText(result.plan.limit));
  if (hostKeys.all().length > known) {
    command.print(dryRunText.hostKeysNotSaved);
  }
  if (error !== null) return reportError(error, command.terminal, command.options);
  if (summary.wouldChange + summary.unknown > 0) command.print(dryRunText.apply);
  return exitCodes.ok;
}
