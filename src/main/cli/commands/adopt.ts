import { existsSync } from 'node:fs';
import { type Command, InvalidArgumentError, Option } from 'commander';
import type { AdoptRequest } from '../../../shared/contract/adopt.ts';
import type { LoginMethod } from '../../../shared/contract/hosts.ts';
import { MusterError } from '../../../shared/model/error.ts';
import { unusedName } from '../../../shared/rules/import/to-request.ts';
import { isBlocked } from '../../../shared/rules/preflight/preflight.ts';
import { adoptionChangeLines, adoptHelp as help, adoptText as text } from '../../../shared/words/adopt.ts';
import { count } from '../../../shared/words/grammar.ts';
import { nodeStatusText } from '../../../shared/words/status.ts';
import { adoptCluster } from '../../use-cases/clusters/adopt.ts';
import { forgetCluster } from '../../use-cases/clusters/forget.ts';
import { pathsRelativeTo } from '../../use-cases/sites/site-paths.ts';
import { clusterById, clusterNamed } from '../../use-cases/sites/sites.ts';
import type { CommandContext, CommandRunner } from '../command-context.ts';
import { type ExitCode, exitCodes } from '../exit-codes.ts';
import { findingLines } from '../output/findings.ts';
import { table } from '../output/table.ts';
import { addAcceptOption, siteFromArgument } from '../site-argument.ts';

interface AdoptFlags {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly server?: string;
  readonly port?: number;
  readonly site?: string;
  readonly login?: string;
  readonly user?: string;
  readonly key?: string;
  readonly accept: readonly string[];
}

export function addAdoptCommands(program: Command, run: CommandRunner): void {
  const adoptCommand = program
    .command('adopt <name>')
    .description(help.command)
    .addOption(new Option('--kubeconfig <file>', help.kubeconfig).conflicts('server'))
    .addOption(new Option('--context <name>', help.context).conflicts('server'))
    .option('--server <host>', help.server)
    .option('--port <port>', help.port, parsePort)
    .option('--site <site>', help.site)
    .addOption(new Option('--login <name>', help.login).conflicts(['user', 'key']))
    .option('--user <name>', help.user)
    .option('--key <file>', help.key);
  addAcceptOption(adoptCommand).action((name: string, flags: AdoptFlags) =>
    run((command) => adopt(command, name, flags)),
  );
  program
    .command('forget <cluster>')
    .description(help.forget)
    .option('--force', help.force, false)
    .action((name: string, { force }: { force: boolean }) =>
      run(async (command) => {
        const cluster = clusterNamed(command.app.deps, name);
        const leftovers = forgetCluster(command.app.deps, cluster.id, { force });
        const isListed = command.app.deps.stores.clusters.byId(cluster.id) !== null;
        command.print(text.forgotten(cluster.name), ...(isListed ? [text.historyStays] : []));
        if (leftovers.length > 0) command.print(text.leftovers(leftovers));
        command.json({ type: 'forgotten', cluster: cluster.name, leftovers });
        return exitCodes.ok;
      }),
    );
}

function parsePort(value: string): number {
  if (/^\d{1,5}$/.test(value) && Number(value) >= 1 && Number(value) <= 65_535) return Number(value);
  throw new InvalidArgumentError('Expected a port from 1 to 65535.');
}

async function adopt(command: CommandContext, name: string, flags: AdoptFlags): Promise<ExitCode> {
  const { deps } = command.app;
  const source = sourceOf(flags);
  const site = await siteOf(command, name, flags);
  const { clusterId, findings, changes } = await adoptCluster(command.ctx, deps, {
    site,
    name,
    source,
    login: loginOf(command, site, flags),
  });
  const { version } = clusterById(deps, clusterId);
  const nodes = deps.stores.nodes
    .ofCluster(clusterId)
    .map(({ hostname, role, isInitial, internalIp, externalIp, status }) => ({
      hostname,
      role,
      isInitial,
      internalIp,
      externalIp,
      status,
    }));
  command.json({ type: 'adopted', cluster: name, version, nodes, findings, changes });
  const rows = nodes.map((node) => [
    node.hostname,
    node.isInitial ? 'server, initial' : (node.role ?? ''),
    node.internalIp,
    nodeStatusText[node.status],
  ]);
  const isReady = !isBlocked(findings);
  command.print(
    text.adopted(name, version, count(nodes.length, 'node', 'nodes')),
    ...table(['NODE', 'ROLE', 'ADDRESS', 'STATUS'], rows).map((line) => `  ${line}`),
    ...adoptionChangeLines(changes),
    ...(findings.length === 0 ? [] : ['', isReady ? text.notes : text.needs, ...findingLines(findings)]),
    '',
    isReady ? text.next(name) : text.fixFirst(name),
  );
  return exitCodes.ok;
}

const fromHere = (path: string) => pathsRelativeTo(process.cwd())(path);

function sourceOf({ kubeconfig, context, server, port }: AdoptFlags): AdoptRequest['source'] {
  if (server !== undefined) return { from: 'server', host: server, port };
  if (port !== undefined) throw new MusterError('bad-input', '`--port` needs `--server`.');
  if (kubeconfig !== undefined)
    return { from: 'kubeconfig', path: fromHere(kubeconfig), context: context ?? null };
  if (context !== undefined) throw new MusterError('bad-input', '`--context` needs `--kubeconfig`.');
  return { from: 'saved' };
}

async function siteOf(
  command: CommandContext,
  name: string,
  { site, accept }: AdoptFlags,
): Promise<AdoptRequest['site']> {
  const { deps } = command.app;
  const { sites, clusters } = deps.stores;
  if (site === undefined) {
    if (sites.list().length === 0) return { newSite: name };
    if (clusters.list().some((cluster) => cluster.name === name))
      return { siteId: clusterNamed(deps, name).siteId };
  } else if (sites.byName(site) === null && !existsSync(site) && !/\.ya?ml$/i.test(site))
    return { newSite: site };
  return { siteId: (await siteFromArgument(command, site ?? null, accept)).id };
}

function loginOf(
  { app }: CommandContext,
  site: AdoptRequest['site'],
  { login, user, key }: AdoptFlags,
): AdoptRequest['login'] {
  if (login !== undefined) return { credential: login };
  if (user === undefined) {
    if (key === undefined) return null;
    throw new MusterError('bad-input', '`--key` needs `--user`.');
  }
  const saved = 'siteId' in site ? app.deps.stores.credentials.ofSite(site.siteId) : [];
  const method: LoginMethod =
    key === undefined ? { method: 'agent' } : { method: 'key-file', path: fromHere(key) };
  const newCredential = unusedName('field', new Set(saved.map(({ name }) => name)));
  return { newCredential, user, login: method, sudoNeedsPassword: false };
}
