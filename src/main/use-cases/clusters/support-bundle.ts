import { arch, release, type } from 'node:os';
import { posix } from 'node:path';
import type { HostLogSource } from '../../../shared/contract/log.ts';
import type { Cluster } from '../../../shared/model/cluster.ts';
import { toWireError } from '../../../shared/model/error.ts';
import type { RunId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { eventLine, formatEventLine } from '../../../shared/rules/runs/event-line.ts';
import { maskLogLine } from '../../../shared/rules/text/mask-log.ts';
import { maskSettings } from '../../../shared/rules/text/mask-settings.ts';
import { oneLine, visible } from '../../../shared/rules/text/plain-text.ts';
import { supportBundleText as words } from '../../../shared/words/log.ts';
import { describeNodeStatus } from '../../../shared/words/status.ts';
import { type CallContext, withDeadline } from '../../platform/call-context.ts';
import { isoNow } from '../../platform/clock.ts';
import { mapLimited } from '../../platform/concurrency.ts';
import { appVersion } from '../../platform/version.ts';
import {
  catCommand,
  clusterSummaryCommand,
  type ReadCommand,
  systemSummaryCommand,
} from '../../ports/commands.ts';
import type { AppDeps } from '../deps.ts';
import { type LogHost, logCommandOf, openLogHost, streamLines } from '../hosts/host-logs.ts';
import { readLog } from '../runs/read-log.ts';
import { runReport } from '../runs/reports.ts';
import { hostnameOf } from '../runs/run-history.ts';
import { protectSiteSecrets } from '../secrets/required-secrets.ts';
import { exportCluster } from '../sites/sites.ts';

const RUNS = 5;
const JOURNAL_LINES = 3000;
const POD_LINES = 300;
const MAX_PODS = 50;
const MAX_FILE_CHARACTERS = 2 * 1024 * 1024;
const PARALLEL_HOSTS = 10;
const HOST_DEADLINE_MS = 180_000;

export interface SupportFile {
  readonly path: string;
  readonly description: string;
  readonly text: string;
}

export interface SupportBundle {
  readonly files: readonly SupportFile[];
  /** Files and hosts that could not be read, each with the reason. */
  readonly missing: readonly { readonly path: string; readonly reason: string }[];
}

interface Item extends Omit<SupportFile, 'text'> {
  readonly read: () => string | Promise<string>;
}

/**
 * Collects the saved state of a cluster, its latest runs, and the state and logs of its nodes, without secrets. Changes nothing.
 * A file that cannot be read is listed as missing, because a bundle is needed most when something is broken.
 * @throws MusterError `secret-sealed` if the stored secrets cannot be opened for redaction; the abort reason.
 */
export async function collectSupportBundle(
  ctx: CallContext,
  deps: AppDeps,
  { cluster, offline }: { readonly cluster: Cluster; readonly offline: boolean },
): Promise<SupportBundle> {
  await protectSiteSecrets(ctx, deps, cluster.siteId);
  const nodes = deps.stores.nodes.ofCluster(cluster.id).filter(({ status }) => status !== 'removed');
  const files: SupportFile[] = [];
  const missing: SupportBundle['missing'][number][] = [];
  const attempt = async (within: CallContext, path: string, work: () => Promise<void>) => {
    try {
      await work();
    } catch (error) {
      within.signal.throwIfAborted();
      const { message, detail = '' } = toWireError(error);
      missing.push({
        path,
        reason: oneLine(maskLogLine(deps.vault.redact(`${message} ${detail}`))).slice(0, 300),
      });
    }
  };
  const collect = async (within: CallContext, items: readonly Item[]) => {
    for (const { read, ...file } of items)
      await attempt(within, file.path, async () => void files.push({ ...file, text: await read() }));
  };
  await collect(ctx, laptopItems(deps, cluster, nodes));
  await mapLimited(offline ? [] : nodes, PARALLEL_HOSTS, (node) =>
    attempt(ctx, `hosts/${fileName(node.hostname)}`, async () => {
      ctx.progress({ text: words.reading(node.hostname) });
      const host = await openLogHost(ctx, deps, node.id);
      const limit = { ms: HOST_DEADLINE_MS, what: `Reading ${node.hostname}` };
      await withDeadline(ctx, limit, (limited) =>
        collect(limited, hostItems(limited, deps, { cluster, node, host })),
      );
    }),
  );
  const byPath = (a: { path: string }, b: { path: string }) => a.path.localeCompare(b.path);
  // Redacted last, because a password that was typed for one host may be in the log of another.
  const redacted = files.map((file) => ({ ...file, text: deps.vault.redact(file.text) }));
  return { files: redacted.toSorted(byPath), missing: missing.toSorted(byPath) };
}

function fileName(name: string): string {
  return name.replace(/^\.|[^\w.-]/g, '_');
}

function laptopItems(deps: AppDeps, cluster: Cluster, nodes: readonly Node[]): readonly Item[] {
  const masked = (lines: readonly string[]) =>
    `${lines.flatMap((text) => visible(deps.vault.redact(text)).split('\n').map(maskLogLine)).join('\n')}\n`;
  const status = () => [
    `Muster ${appVersion} on ${type()} ${release()} ${arch()}, ${isoNow(deps.clock)}`,
    `${cluster.name}: ${cluster.distribution} ${cluster.version}, ${cluster.installStage}`,
    ...nodes.map((node) =>
      [node.hostname, node.role, node.internalIp, describeNodeStatus(node), node.installationError].join(
        '  ',
      ),
    ),
  ];
  const hostname = hostnameOf(deps.stores);
  const log = (runId: RunId) => {
    const lines: string[] = [];
    readLog(deps, { runId, after: 0 }, (event) => lines.push(formatEventLine(eventLine(event), hostname)));
    return lines;
  };
  const runs = deps.journal.headers().filter(({ clusterId }) => clusterId === cluster.id);
  return [
    { path: 'status.txt', description: words.status, read: () => masked(status()) },
    {
      path: 'site.yaml',
      description: words.site,
      read: () => maskSettings(exportCluster(deps, cluster)),
    },
    ...runs.slice(0, RUNS).flatMap(({ id }): Item[] => [
      { path: `runs/${fileName(id)}/log.txt`, description: words.runLog, read: () => masked(log(id)) },
      {
        path: `runs/${fileName(id)}/report.md`,
        description: words.runReport,
        read: () => masked([runReport(deps, id).markdown]),
      },
    ]),
  ];
}

function hostItems(
  ctx: CallContext,
  deps: AppDeps,
  { cluster, node, host }: { readonly cluster: Cluster; readonly node: Node; readonly host: LogHost },
): readonly Item[] {
  const { runner } = host;
  const { units, configFile, registriesFile, kubeconfigFile } = traitsOf(cluster.distribution);
  const directory = `hosts/${fileName(node.hostname)}`;
  const output = (name: string, description: string, command: ReadCommand): Item => ({
    path: `${directory}/${name}`,
    description,
    read: () => lastText(streamLines(ctx, deps, { runner, command, follow: false })),
  });
  const log = (name: string, description: string, source: HostLogSource) => {
    const lines = source.kind === 'pod' ? POD_LINES : JOURNAL_LINES;
    return output(`${name}.log`, description, logCommandOf(host, source, { lines, follow: false }));
  };
  const settings = (path: string): Item => ({
    path: `${directory}/${posix.basename(path)}`,
    description: words.settings(path),
    read: async () => {
      const { exitCode, stdout } = await runner.read(ctx, catCommand(path));
      return exitCode === 0
        ? visible(maskSettings(stdout.slice(0, MAX_FILE_CHARACTERS)))
        : words.noFile(path);
    },
  });
  const { kubectl } = dataPathsOf(cluster.distribution, cluster.dataDir);
  // The logs of applications are the customer's data.
  const pods = host.sources.pods.filter((pod) => pod.startsWith('kube-system/')).slice(0, MAX_PODS);
  return [
    output('system.txt', words.system, systemSummaryCommand()),
    settings(configFile),
    settings(registriesFile),
    log('journal', words.journal, { kind: 'system' }),
    log('boot', words.boot, { kind: 'boot' }),
    ...[units[node.role ?? 'agent'], ...host.files.keys()].map((name) =>
      log(name, words.logOf(name), { kind: 'unit', name }),
    ),
    ...pods.map((name) => log(`pods/${fileName(name)}`, words.logOf(name), { kind: 'pod', name })),
    ...(node.role === 'server'
      ? [output('kubernetes.txt', words.kubernetes, clusterSummaryCommand(kubectl, kubeconfigFile))]
      : []),
  ];
}

async function lastText(batches: AsyncIterable<readonly string[]>): Promise<string> {
  let text = '';
  let isCut = false;
  for await (const lines of batches) {
    text += `${lines.join('\n')}\n`;
    isCut ||= text.length > MAX_FILE_CHARACTERS;
    text = text.slice(-MAX_FILE_CHARACTERS);
  }
  return isCut ? `${words.startOmitted}${text.slice(text.indexOf('\n'))}` : text;
}
