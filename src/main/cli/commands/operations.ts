import { type Command, InvalidArgumentError, Option } from 'commander';
import { drainOptionsSchema, quorumOverrideOf } from '../../../shared/model/change.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import type { Plan } from '../../../shared/model/plan.ts';
import {
  type OperationId,
  type OperationInfo,
  operationList,
  operationTitle,
} from '../../../shared/operations/index.ts';
import type { ConfirmationText, OperationOption } from '../../../shared/operations/operation.ts';
import { requireStartable } from '../../../shared/rules/adopt/management.ts';
import { LAST_AGENT_RULE } from '../../../shared/rules/converge/check-capacity.ts';
import { QUORUM_RULE } from '../../../shared/rules/converge/check-changes.ts';
import { isBlocked } from '../../../shared/rules/preflight/preflight.ts';
import { visible } from '../../../shared/rules/text/plain-text.ts';
import { changeLines, changeText } from '../../../shared/words/changes.ts';
import { confirmText, dryRunText, help, preflightText } from '../../../shared/words/cli.ts';
import { count, sentence } from '../../../shared/words/grammar.ts';
import { limitText } from '../../../shared/words/limit.ts';
import { abandonedHosts } from '../../use-cases/runs/cleanups.ts';
import { dryRun } from '../../use-cases/runs/dry-run.ts';
import {
  type PlannedReading,
  planRun,
  requireSecrets,
  type StartRequest,
  startPlannedRun,
} from '../../use-cases/runs/runs.ts';
import { clusterNamed } from '../../use-cases/sites/sites.ts';
import { type CommandContext, type CommandRunner, reportError } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { follow, offerNewCluster, printRunEnd, withoutLines } from '../follow-run.ts';
import { createDryRunFormatter, summaryLine } from '../output/dry-run.ts';
import { findingLines } from '../output/findings.ts';
import { addSiteOptions, clusterFromSiteFile, type SiteOptions, siteArgument } from '../site-argument.ts';

/** The options of `SiteOptions` exist only if the operation takes a site file. */
export interface Flags extends SiteOptions {
  readonly pauseBefore: readonly string[];
  readonly pauseBetween: boolean;
  readonly skip: ReadonlyMap<string, string>;
  readonly without: readonly string[];
  readonly dryRun: boolean;
  readonly limit?: readonly string[];
  readonly watchJoin?: boolean;
  readonly newCluster?: string;
  readonly yes?: string;
  readonly remove?: readonly string[];
  readonly fix?: boolean;
  readonly force?: boolean;
  readonly drainTimeout?: number;
  readonly overrideQuorum?: string;
}

export const withoutOption = () =>
  new Option('--without <host>', help.options.without).argParser(collect).default([]);

export const skipOption = () =>
  new Option('--skip <phase=reason>', help.options.skip).argParser(parseSkip).default(new Map());

export const operationOptions: Readonly<Record<OperationOption, () => Option>> = {
  limit: () => new Option('--limit <hosts>', help.options.limit).argParser(parseNames),
  'watch-join': () => new Option('--watch-join', help.options.watchJoin),
  'new-cluster': () => new Option('--new-cluster <name>', help.options.newCluster),
  remove: () => new Option('--remove <nodes>', help.options.remove).argParser(parseNames),
  fix: () => new Option('--fix', help.options.fix),
  force: () => new Option('--force', help.options.force),
  'drain-timeout': () =>
    new Option('--drain-timeout <seconds>', help.options.drainTimeout).argParser(parseSeconds),
  'override-quorum': () =>
    new Option('--override-quorum <reason>', help.options.overrideQuorum).argParser(parseReason),
};

/** Adds one command for each operation in the registry, such as `muster up` and `muster down`. */
export function addOperationCommands(program: Command, run: CommandRunner): void {
  for (const operation of operationList) {
    const command = program.command(operation.command).description(operation.words.help);
    if (operation.argument === 'site-file') addSiteOptions(command.argument('<site.yaml>'));
    else command.argument('[cluster]');
    addRunOptions(command, operation.options);
    // A dry run imports the site file into an in-memory copy of the database.
    command.action((argument: string | undefined, flags: Flags) =>
      run((context) => runOperation(context, operation, argument, flags), flags.dryRun ? 'copy' : 'write'),
    );
  }
}

export function addRunOptions(command: Command, options: readonly OperationOption[]): Command {
  command
    .option('--yes <name>', help.options.yes)
    .option('--dry-run', help.options.dryRun, false)
    .addOption(withoutOption())
    .option('--pause-before <phase>', help.options.pauseBefore, collect, [])
    .option('--pause-between', help.options.pauseBetween, false)
    .addOption(skipOption());
  for (const option of options) command.addOption(operationOptions[option]());
  return command;
}

function parseSeconds(value: string): number {
  const seconds = drainOptionsSchema.shape.timeoutSeconds.safeParse(Number(value));
  if (seconds.success) return seconds.data;
  throw new InvalidArgumentError('Expected a number of seconds from 1 to 86400.');
}

function parseReason(value: string): string {
  if (value.trim() !== '') return value.trim();
  throw new InvalidArgumentError('Expected a reason, which is saved in the report.');
}

/** Parser for a repeatable option. */
function collect(value: string, before: readonly string[]): readonly string[] {
  return [...before, value];
}

/** Also splits at spaces, because PowerShell passes a,b to a script as "a b". */
function parseNames(value: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), ...value.split(/[\s,]+/).filter((name) => name !== '')];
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

async function runOperation(
  command: CommandContext,
  operation: OperationInfo,
  argument: string | undefined,
  flags: Flags,
): Promise<ExitCode> {
  const { remove = [], dryRun: isDryRun } = flags;
  const cluster =
    operation.argument === 'site-file' && argument !== undefined
      ? await clusterFromSiteFile(command, { ...siteArgument(argument, flags), ...(!isDryRun && { remove }) })
      : clusterNamed(command.app.deps, argument ?? null);
  // Before the confirmation, which would be typed in vain.
  requireStartable(cluster, operation);
  const request = requestFrom(cluster, operation.id, flags);
  // A dry run needs no confirmation, because it changes nothing.
  if (isDryRun) return showDryRun(command, request, cluster.name);
  if (operation.confirmation !== null) {
    command.print(...confirmationLines(command, operation.confirmation, cluster, flags.without));
    if (!(await confirmName(command, { clusterName: cluster.name, yes: flags.yes ?? null })))
      return exitCodes.cancelled;
  }
  const planned = await showPlan(command, request);
  return (await confirmPlan(command, planned, flags))
    ? followPlan(command, planned, remove)
    : exitCodes.cancelled;
}

export function requestFrom(cluster: Cluster, operation: OperationId, flags: Flags): StartRequest {
  const { pauseBefore, pauseBetween, skip, limit, without, newCluster, force, drainTimeout } = flags;
  return {
    clusterId: cluster.id,
    operation,
    options: { pauseBefore, pauseBetween, skip },
    limit,
    watchJoin: flags.watchJoin,
    without,
    drain: drainOptionsSchema.parse({ force, timeoutSeconds: drainTimeout }),
    quorumOverride: flags.overrideQuorum,
    fix: flags.fix,
    ...(newCluster !== undefined && { newCluster }),
  };
}

/** Makes the plan and prints its changes. */
export async function showPlan(command: CommandContext, request: StartRequest): Promise<PlannedReading> {
  const { app, ctx } = command;
  await requireSecrets(ctx, app.deps, request.operation);
  const planned = await planRun(ctx, app.deps, request);
  const { name, distribution, version } = planned.desired.cluster;
  if (planned.operation.confirmation === null)
    command.print(`Cluster ${name}: ${distribution} ${version}`, ...withoutLines(request.without ?? []));
  printChanges(command, planned.plan);
  return planned;
}

export function printChanges(command: CommandContext, { changes = [] }: Plan): void {
  if (changes.length === 0) return;
  command.print(`${changeText.title}:`, ...changeLines(changes).map(visible), '');
  command.json({ type: 'changes', changes });
}

/** The cluster's name must be typed to remove the last agent or to override the quorum gate. Other removals only need to be named. */
export async function confirmPlan(
  command: CommandContext,
  { plan }: PlannedReading,
  { yes }: Flags,
): Promise<boolean> {
  const isOverridden = quorumOverrideOf(plan.changes) !== undefined;
  const serious = plan.findings.filter(
    ({ rule }) => rule === LAST_AGENT_RULE || (isOverridden && rule === QUORUM_RULE),
  );
  if (serious.length === 0 || isBlocked(plan.findings)) return true;
  const warning = serious.map(({ fact }) => sentence(fact)).join(' ');
  command.print(warning);
  return confirmName(command, { clusterName: plan.clusterName, yes: yes ?? null, warning });
}

export async function followPlan(
  command: CommandContext,
  planned: PlannedReading,
  remove: readonly string[],
): Promise<ExitCode> {
  const run = await follow(command, (ctx) => startPlannedRun(ctx, command.app.deps, planned, remove));
  return printRunEnd(command, await offerNewCluster(command, run));
}

/** Lists every host that would be changed, with its address. */
function confirmationLines(
  { app }: CommandContext,
  words: ConfirmationText,
  cluster: Cluster,
  without: readonly string[],
): readonly string[] {
  const nodes = app.deps.stores.nodes
    .ofCluster(cluster.id)
    .filter(({ hostname }) => !without.includes(hostname));
  return [
    words.heading(cluster, count(nodes.length, 'host', 'hosts')),
    ...nodes.map(
      (node) =>
        `  ${node.hostname}  ${node.role ?? ''}  ${node.internalIp}${node.status === 'pending' ? `  ${confirmText.notInstalledHere}` : ''}`,
    ),
    ...abandonedHosts(app.deps, cluster.id).map(
      ({ hostname }) => `  ${hostname}  ${confirmText.skippedEarlier}`,
    ),
    ...(without.length === 0 ? [] : [confirmText.skipped(without)]),
    ...words.details(cluster),
  ];
}

export async function showDryRun(
  command: CommandContext,
  request: StartRequest,
  clusterName: string,
): Promise<ExitCode> {
  const { app, ctx } = command;
  const { hostKeys } = app.deps.stores;
  const known = hostKeys.all().length;
  const formatLine = createDryRunFormatter();
  command.print(dryRunText.heading(operationTitle(request.operation), clusterName));
  const result = await dryRun(ctx, app.deps, request, (line) => {
    command.print(...formatLine(line));
    command.json({ type: 'dry-run-line', line });
  });
  const { summary, findings, error } = result;
  for (const finding of findings) command.json({ type: 'finding', finding });
  command.json({ type: 'dry-run', summary });
  if (findings.some(({ severity }) => severity !== 'ok')) {
    command.print('', preflightText.findings, ...findingLines(findings));
  }
  command.print('');
  printChanges(command, result.plan);
  command.print(summaryLine(summary, findings));
  if (result.plan.limit !== undefined) command.print(limitText(result.plan.limit));
  if (hostKeys.all().length > known) {
    command.print(dryRunText.hostKeysNotSaved);
  }
  if (error !== null) return reportError(error, command.terminal, command.options);
  if (summary.wouldChange + summary.unknown > 0) command.print(dryRunText.apply);
  return exitCodes.ok;
}
