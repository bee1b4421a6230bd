import type { Command } from 'commander';
import { removedNames } from '../../../shared/model/change.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { commandStep } from '../../../shared/model/fix.ts';
import { defaultOperation } from '../../../shared/operations/index.ts';
import { isBootstrapped, isOccupied } from '../../../shared/rules/cluster/lifecycle.ts';
import { isBlocked } from '../../../shared/rules/preflight/preflight.ts';
import { changeText } from '../../../shared/words/changes.ts';
import { help, preflightText } from '../../../shared/words/cli.ts';
import { requireNamedRemovals, type StartRequest } from '../../use-cases/runs/runs.ts';
import { type Revert, removeNodes, replaceNode } from '../../use-cases/sites/reassign-nodes.ts';
import { siteFileName } from '../../use-cases/sites/site-file-state.ts';
import { clusterNamed } from '../../use-cases/sites/sites.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { findingLines } from '../output/findings.ts';
import {
  addRunOptions,
  confirmPlan,
  type Flags,
  followPlan,
  requestFrom,
  showDryRun,
  showPlan,
} from './operations.ts';

/** What a shortcut has done to the desired state, and what it adds to the request. */
interface Shortcut {
  readonly request?: Pick<StartRequest, 'limit' | 'restart' | 'removeMembers'>;
  readonly remove?: readonly string[];
  readonly revert?: Revert;
  /** Whether the site file is out of date afterwards. */
  readonly editsSite?: boolean;
}

/** `remove`, `replace` and `restart` edit the desired state, then make the same plan as `muster up`. */
export function addNodeCommands(program: Command, run: CommandRunner): void {
  const define = (usage: string, description: string) =>
    program.command(usage).description(description).option('--cluster <name>', help.options.savedCluster);
  const start = (flags: Flags, edit: (deps: CommandContext['app']['deps'], cluster: Cluster) => Shortcut) =>
    run(
      (command) => {
        const cluster = clusterNamed(command.app.deps, flags.cluster ?? null);
        return runShortcut(command, cluster, edit(command.app.deps, cluster), flags);
      },
      flags.dryRun ? 'copy' : 'write',
    );
  const remove = define('remove <nodes...>', help.remove).option('--etcd-member', help.options.etcdMember);
  addRunOptions(remove, ['force', 'drain-timeout']).action(
    (names: string[], flags: Flags & { readonly etcdMember?: boolean }) =>
      start(flags, (deps, cluster) =>
        flags.etcdMember
          ? { request: { removeMembers: names } }
          : {
              remove: names,
              revert: removeNodes(deps, cluster, names),
              editsSite: true,
            },
      ),
  );
  const replace = define('replace <node>', help.replace.command).option('--with <host>', help.replace.with);
  addRunOptions(replace, ['force', 'drain-timeout']).action(
    (name: string, flags: Flags & { readonly with?: string }) =>
      start(flags, (deps, cluster) => ({
        remove: [name],
        revert: replaceNode(deps, cluster, name, flags.with ?? null),
        editsSite: flags.with !== undefined,
      })),
  );
  addRunOptions(define('restart [nodes...]', help.restart), ['override-quorum']).action(
    (names: string[], flags: Flags) =>
      start(flags, ({ stores }, cluster) => {
        if (!isBootstrapped(cluster)) {
          const fix = [commandStep('To install it', 'up', 'site.yaml')];
          throw new MusterError('bad-input', `Cluster ${cluster.name} is not installed.`, { fix });
        }
        const nodes = stores.nodes.ofCluster(cluster.id);
        const running = nodes.filter(
          ({ status, reassignment }) => isOccupied(status) && reassignment === null,
        );
        const all = running.length === nodes.length ? undefined : running.map(({ hostname }) => hostname);
        return { request: { restart: true, limit: names.length > 0 ? names : all } };
      }),
  );
}

/** The edit is kept only if its run starts. */
async function runShortcut(
  command: CommandContext,
  cluster: Cluster,
  shortcut: Shortcut,
  flags: Flags,
): Promise<ExitCode> {
  const { remove = [], revert } = shortcut;
  const request = { ...requestFrom(cluster, defaultOperation, flags), ...shortcut.request };
  if (flags.dryRun) return showDryRun(command, request, cluster.name);
  const lastRun = () => command.app.deps.journal.headers({ clusterId: cluster.id, limit: 1 })[0]?.id;
  const before = lastRun();
  let exitCode: ExitCode;
  try {
    const confirmed = await planAndConfirm(command, request, remove, flags);
    if (confirmed === null) return exitCodes.cancelled;
    exitCode = await followPlan(command, confirmed, remove);
  } finally {
    if (lastRun() === before) revert?.();
  }
  if (shortcut.editsSite)
    command.print(changeText.updateSiteFile(siteFileName(command.app.deps, cluster.siteId)));
  return exitCode;
}

/** @returns null if the user did not confirm. @throws MusterError `preflight-blocked`, `bad-input`. */
async function planAndConfirm(
  command: CommandContext,
  request: StartRequest,
  remove: readonly string[],
  flags: Flags,
) {
  const planned = await showPlan(command, request);
  const { changes, findings } = planned.plan;
  requireNamedRemovals(removedNames(changes), remove);
  if (!isBlocked(findings)) return (await confirmPlan(command, planned, flags)) ? planned : null;
  command.print(preflightText.findings, ...findingLines(findings), '');
  for (const finding of findings) command.json({ type: 'finding', finding });
  throw new MusterError('preflight-blocked', 'The change is blocked. Nothing was changed.', {
    fix: 'Fix the blockers above, then run the command again.',
  });
}
