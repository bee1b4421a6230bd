import { resolve } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { operationTitle } from '../../../shared/operations/index.ts';
import { plainNameProblem } from '../../../shared/rules/hosts/names.ts';
import { cleanupText } from '../../../shared/rules/runs/cleanup.ts';
import { describeLockOwner } from '../../../shared/rules/runs/lock.ts';
import { oneLine } from '../../../shared/rules/text/plain-text.ts';
import { clusterText, help, lockText } from '../../../shared/words/cli.ts';
import { liveProblems, liveSections, liveText } from '../../../shared/words/live-state.ts';
import { describeNodeStatus } from '../../../shared/words/status.ts';
import { createPrivateFile } from '../../platform/private-file.ts';
import { readLiveState } from '../../use-cases/clusters/live-state.ts';
import { fleetStatus } from '../../use-cases/clusters/status.ts';
import { type ClusterLockReport, readClusterLock, unlockCluster } from '../../use-cases/clusters/unlock.ts';
import { clusterNamed, exportSite } from '../../use-cases/sites/sites.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { confirmName } from '../confirm-name.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { table } from '../output/table.ts';
import { runStatusLine } from '../output/timeline.ts';

export function addClusterCommands(program: Command, run: CommandRunner): void {
  program
    .command('status')
    .argument('[cluster]', liveText.help.cluster)
    .description(help.status)
    .option('--live', liveText.help.live, false)
    // A read-only database could not pin a host key that the user confirms.
    .action((cluster: string | undefined, { live }: { live: boolean }) =>
      live
        ? run((command) => liveStatus(command, cluster), 'copy')
        : run((command) => status(command, cluster), 'read-only'),
    );
  program
    .command('kubeconfig [cluster]')
    .description(help.kubeconfig.command)
    .option('--out <file>', help.kubeconfig.out)
    .option('--merge', help.kubeconfig.merge, false)
    .addOption(new Option('--context <name>', help.kubeconfig.context).argParser(contextName))
    .action((cluster: string | undefined, options: KubeconfigOptions) =>
      run((command) => kubeconfig(command, cluster ?? null, options), 'read-only'),
    );
  program
    .command('inventory [cluster]')
    .description(help.inventory)
    .action((cluster?: string) =>
      run((command) => inventory(command, { cluster: cluster ?? null }), 'read-only'),
    );
  program
    .command('export [site]')
    .description(help.export)
    .action((site?: string) =>
      run((command) => exportSiteFile(command, { site: site ?? null }), 'read-only'),
    );
  program
    .command('unlock [cluster]')
    .description(help.unlock)
    .option('--yes <name>', help.options.yes)
    .action((cluster: string | undefined, { yes }: { yes?: string }) =>
      run((command) => unlock(command, { cluster: cluster ?? null, yes: yes ?? null })),
    );
}

function savedStatus({ app }: CommandContext, clusterName: string | undefined) {
  const only = clusterName === undefined ? null : clusterNamed(app.deps, clusterName).id;
  return fleetStatus(app.deps).filter(({ cluster }) => only === null || cluster.id === only);
}

async function liveStatus(command: CommandContext, clusterName: string | undefined): Promise<ExitCode> {
  const ctx = { ...command.ctx, isUnattended: !command.terminal.interactive };
  const clusters = await Promise.all(
    savedStatus(command, clusterName).map(async (saved) => ({
      ...saved,
      live: await readLiveState(ctx, command.app.deps, saved.cluster.id),
    })),
  );
  command.json({ type: 'status', clusters });
  if (clusters.length === 0) command.print(clusterText.none);
  for (const { cluster, live } of clusters) {
    const problems = liveProblems(live);
    const block = (title: string, lines: readonly string[]) => [
      '',
      title,
      ...lines.map((line) => `  ${line}`),
    ];
    command.print(
      `${liveText.title(cluster.name)}. ${liveText.readAt(live.readAt)}`,
      ...liveSections(live).flatMap(({ title, headers, rows, note }) =>
        block(title, [...(note === null ? [] : [note]), ...table(headers, rows)]),
      ),
      ...block(problems.length === 0 ? liveText.noProblems : liveText.attention, problems),
      '',
    );
  }
  return exitCodes.ok;
}

async function status(command: CommandContext, clusterName: string | undefined): Promise<ExitCode> {
  const clusters = savedStatus(command, clusterName);
  if (command.options.json) {
    command.json({ type: 'status', clusters });
    return exitCodes.ok;
  }
  if (clusters.length === 0) {
    command.print(clusterText.none);
    return exitCodes.ok;
  }
  for (const { cluster, nodes, run, cleanups } of clusters) {
    command.print(`${cluster.name}  ${cluster.distribution} ${cluster.version}  ${cluster.installStage}`);
    for (const node of nodes) {
      const role = node.isInitial ? 'server, initial' : (node.role ?? 'no role');
      const error = node.installationError === null ? '' : `  ${oneLine(node.installationError)}`;
      command.print(
        `  ${node.hostname.padEnd(20)} ${role.padEnd(16)} ${node.internalIp.padEnd(16)} ${describeNodeStatus(node)}${error}`,
      );
    }
    for (const cleanup of cleanups) command.print(clusterText.cleanup(oneLine(cleanupText(cleanup))));
    if (run !== null)
      command.print(`  last run: ${operationTitle(run.operation)}, ${runStatusLine(run)}, ${run.startedAt}`);
  }
  return exitCodes.ok;
}

interface KubeconfigOptions {
  readonly out?: string;
  readonly merge: boolean;
  readonly context?: string;
}

function contextName(name: string): string {
  const problem = plainNameProblem(name);
  if (problem === null) return name;
  throw new InvalidArgumentError(`Choose another name: ${problem}.`);
}

/** The only place where the admin kubeconfig leaves the database. */
async function kubeconfig(
  command: CommandContext,
  clusterName: string | null,
  { out, merge, context }: KubeconfigOptions,
): Promise<ExitCode> {
  const { app } = command;
  const cluster = clusterNamed(app.deps, clusterName);
  await app.deps.vault.requireKey(command.ctx);
  const sealed = app.deps.vault.open({ kind: 'cluster-kubeconfig', id: cluster.id });
  if (sealed === null) {
    throw new MusterError('not-found', `Cluster ${cluster.name} has no saved kubeconfig yet.`, {
      fix: [
        'Muster fetches it at the end of an install.',
        commandStep('To install the cluster', 'up', 'site.yaml'),
      ],
    });
  }
  // Older versions saved the host's file without checking its content.
  const name = context ?? cluster.name;
  const text = app.deps.portableKubeconfig(sealed, { ...cluster, name }, null);
  if (merge) {
    const path = await app.deps.mergeKubeconfig({ text, name, clusterId: cluster.id, path: out ?? null });
    command.print(
      clusterText.kubeconfigMerged(name, path),
      clusterText.switchContext(name, out === undefined ? null : path),
    );
    command.json({ type: 'kubeconfig', path, context: name });
    return exitCodes.ok;
  }
  if (out === undefined) {
    command.printDocument('kubeconfig', text);
    return exitCodes.ok;
  }
  const path = resolve(out);
  await createPrivateFile(path, 'the kubeconfig', () => text);
  command.print(clusterText.kubeconfigSaved(path));
  command.json({ type: 'kubeconfig', path });
  return exitCodes.ok;
}

async function inventory(
  command: CommandContext,
  args: { readonly cluster: string | null },
): Promise<ExitCode> {
  const { deps } = command.app;
  const cluster = clusterNamed(deps, args.cluster);
  command.printDocument('inventory', deps.inventory(cluster, deps.stores.nodes.ofCluster(cluster.id)));
  return exitCodes.ok;
}

async function exportSiteFile(
  command: CommandContext,
  args: { readonly site: string | null },
): Promise<ExitCode> {
  const { deps } = command.app;
  const sites = deps.stores.sites.list().filter(({ name }) => args.site === null || name === args.site);
  const [only, second] = sites;
  if (only === undefined || second !== undefined) {
    const names = deps.stores.sites.list().map(({ name }) => name);
    throw new MusterError('not-found', 'Cannot choose a site to export.', {
      fix:
        names.length === 0
          ? [commandStep('There are no sites yet. To install one', 'up', 'site.yaml')]
          : `Use one of: ${names.join(', ')}.`,
    });
  }
  command.printDocument('site-file', exportSite(deps, only.id));
  return exitCodes.ok;
}

interface UnlockArguments {
  readonly cluster: string | null;
  /** The value of `--yes`. */
  readonly yes: string | null;
}

async function unlock(command: CommandContext, args: UnlockArguments): Promise<ExitCode> {
  const { app, ctx } = command;
  const cluster = clusterNamed(app.deps, args.cluster);
  const { parts, unreachable } = await readClusterLock(ctx, app.deps, cluster);
  const unknown = unreachable.length === 0 ? [] : [lockText.unknown(unreachable.join(', '))];
  if (parts.length === 0) {
    command.json({ type: 'unlock', holder: null, servers: [], unreachable, unlocked: false });
    command.print(lockText.notLocked(cluster.name), ...unknown);
    return exitCodes.ok;
  }
  const locks = [...Map.groupBy(parts, ({ found }) => found.id).values()];
  const lines = locks.flatMap((lock) => lockLines(cluster.name, lock));
  command.print(...lines, ...unknown);
  const question = { clusterName: cluster.name, yes: args.yes, warning: lines[0] ?? '' };
  if (!(await confirmName(command, question))) return exitCodes.cancelled;
  const unlocked = await unlockCluster(ctx, app.deps, { cluster, parts });
  const isUnlocked = unlocked.length === parts.length;
  const holder = locks
    .flatMap(([first]) => (first === undefined ? [] : [describeLockOwner(first.found)]))
    .join('; ');
  command.json({ type: 'unlock', holder, servers: unlocked, unreachable, unlocked: isUnlocked });
  command.print(
    isUnlocked
      ? lockText.unlocked(cluster.name)
      : lockText.changed(unlocked.join(', ') || 'no server', cluster.name),
  );
  return isUnlocked ? exitCodes.ok : exitCodes.stopped;
}

/** One lock, which has the same id on all its servers. */
function lockLines(clusterName: string, lock: ClusterLockReport['parts']): readonly string[] {
  const [first] = lock;
  if (first === undefined) return [];
  return [
    lockText.lockedBy(clusterName, describeLockOwner(first.found)),
    lockText.servers(lock.map(({ server }) => server.name).join(', ')),
    lock.every(({ found }) => found.stale) ? lockText.stale : lockText.active,
  ];
}
