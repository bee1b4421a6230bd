import { fromWireError, MusterError, type WireError } from '../../../shared/model/error.ts';
import type { StepId } from '../../../shared/model/ids.ts';
import type { Node } from '../../../shared/model/node.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { clusterDataOf } from '../../../shared/rules/cluster/existing-cluster.ts';
import { quorumOf } from '../../../shared/rules/cluster/quorum.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { withFields } from '../../platform/call-context.ts';
import { existsCommand } from '../../ports/commands.ts';
import type { HostsEntry, PlaybookName, PlaybookRequest, TaskEvent } from '../../ports/playbook-runner.ts';
import { isSelected } from '../engine/limit.ts';
import type {
  ApplyResult,
  CheckResult,
  Desired,
  LiveCluster,
  ReadTools,
  Step,
  WriteTools,
} from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { installedVersion, unitActive } from '../waits/distribution-running.ts';
import { isVoter, votersOf } from '../waits/etcd.ts';
import { firstUnmet } from '../waits/first-unmet.ts';
import { etcdVoter, findNode, nodeReady } from '../waits/node-conditions.ts';
import { bundleOf, nodeOf, serversOf, targetOf } from './steps.ts';

/** Met if the node has the desired version, its unit is active, it is Ready, and a server is an etcd voter. */
export async function nodeJoined(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const { desired } = tools;
  const node = tools.nodeById(nodeOf(step).id);
  const runner = await tools.hosts.reader(ctx, targetOf(desired, node));
  const unit = traitsOf(desired.cluster.distribution).units[node.role ?? 'agent'];
  // Once this run has changed the host, its facts are out of date.
  const factsSince = step.appliedAt === null ? tools.startedAt : null;
  const conditions = [
    () => installedVersion(ctx, { runner, node, cluster: desired.cluster, factsSince }),
    () => unitActive(ctx, { runner, node, unit, since: step.appliedAt }),
    async () => nodeReady(await tools.liveCluster(ctx), node, desired.cluster),
  ];
  if (node.role === 'server') conditions.push(async () => etcdVoter(await tools.liveCluster(ctx), node));
  return firstUnmet(conditions);
}

/**
 * All joined servers must be Ready and etcd voters before another node joins, because joining a degraded cluster can cost its
 * quorum.
 */
export async function serversAreVoting(
  ctx: CallContext,
  joining: readonly Step[],
  tools: ReadTools,
): Promise<CheckResult> {
  const live = await tools.liveCluster(ctx);
  const problem = live.isReachable ? joinProblem(live, joining, tools) : null;
  if (problem !== null) return { state: 'failed', error: problem };
  const names = new Set(
    [...joining.map(nodeOf), ...(await otherEmptyServers(ctx, joining, tools))].map(({ id }) => id),
  );
  const { desired } = tools;
  const isMember = (server: Node) =>
    server.isInitial ||
    tools.nodeById(server.id).status === 'active' ||
    // A server whose join failed may count for the quorum, and this run will not repair it.
    (!isSelected(desired, server) && live.isReachable && findNode(live.nodes, server) !== undefined);
  const present = serversOf(desired).filter(
    (server) => !names.has(server.id) && !isSkipped(desired, server.id) && isMember(server),
  );
  return firstUnmet(
    present.flatMap((server) => [
      () => withFix(nodeReady(live, server, desired.cluster), server, desired),
      () => withFix(etcdVoter(live, server), server, desired),
    ]),
  );
}

/**
 * If a server is joining: the other servers that were installed, but have lost their data. They cannot become Ready before they
 * join too, and etcd accepts no member while it lists a dead one.
 */
export async function otherEmptyServers(
  ctx: CallContext,
  joining: readonly Step[],
  tools: ReadTools,
): Promise<readonly Node[]> {
  const { desired } = tools;
  const { distribution, dataDir } = desired.cluster;
  if (!joining.some(({ node }) => node?.role === 'server')) return [];
  const empty: Node[] = [];
  for (const server of serversOf(desired).filter((each) => isSelected(desired, each))) {
    const { id, facts, status } = tools.nodeById(server.id);
    if (isSkipped(desired, id) || status === 'pending' || joining.some(({ nodeId }) => nodeId === id))
      continue;
    if (facts === null || clusterDataOf(distribution, facts) !== null) continue;
    // The facts are from the start of the run, which may have installed the server since.
    const runner = await tools.hosts.reader(ctx, targetOf(desired, server));
    const { exitCode } = await runner.read(ctx, existsCommand(dataPathsOf(distribution, dataDir).etcd));
    if (exitCode !== 0) empty.push(server);
  }
  return empty;
}

/**
 * A dead server still counts as a voter. etcd refuses a new member then ("unhealthy cluster", k3s-io/k3s#10462), and a member that is
 * restarted could cost the quorum.
 */
function joinProblem(
  { nodes }: Extract<LiveCluster, { isReachable: true }>,
  joining: readonly Step[],
  { desired, nodeById }: ReadTools,
): MusterError | null {
  const server = joining.map(nodeOf).find(({ role }) => role === 'server');
  const dead = nodes.filter(
    (node) =>
      isVoter(node) &&
      desired.nodes.some(({ id, hostname }) => hostname === node.name && isSkipped(desired, id)),
  );
  const { voting, healthy } = votersOf(nodes, []);
  if (server === undefined || dead.length === 0) return null;
  const { facts } = nodeById(server.id);
  const isMember =
    facts !== null && clusterDataOf(desired.cluster.distribution, facts)?.hasDatastore === true;
  if (isMember && healthy >= quorumOf(voting + 1)) return null;
  const names = dead.map(({ name }) => name).join(', ');
  return new MusterError(
    'cluster-api',
    `Cannot install ${server.hostname} while an etcd voter is down: ${names}.`,
    {
      fix: `Start ${names} again. If a server is permanently lost, remove it from the cluster first: run \`kubectl delete node ${dead[0]?.name}\`.`,
    },
  );
}

function withFix(result: CheckResult, server: Node, desired: Desired): CheckResult {
  if (result.state !== 'pending') return result;
  const { hostname } = server;
  if (!isSelected(desired, server))
    return {
      ...result,
      fix: `No node can join while ${hostname} is down. Start it, or start a new run that includes it.`,
    };
  return {
    ...result,
    fix: [
      `No node can join while ${hostname} is down. Start it again.`,
      `If it is permanently lost, remove it from the cluster with \`kubectl delete node ${hostname}\`.`,
      {
        action: 'resume',
        target: desired.cluster.name,
        args: ['--without', hostname],
        purpose: `Then, to continue without ${hostname}`,
      },
    ],
  };
}

/** Returns the cluster's token. The first call generates one (48 hex digits) and saves it. */
export function clusterToken(tools: WriteTools): string {
  const name = { kind: 'cluster-token', id: tools.desired.cluster.id } as const;
  const known = tools.vault.open(name);
  if (known !== null) return known;
  const bytes = crypto.getRandomValues(new Uint8Array(24));
  const token = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  tools.vault.seal(name, token);
  return token;
}

export interface PlaybookOptions {
  readonly playbook: PlaybookName;
  readonly token?: string;
  /** The address of the server to join through. */
  readonly joinAddress?: string;
  readonly names?: readonly HostsEntry[];
}

/** Each step gets the result of its own node. */
export async function runPlaybook(
  ctx: CallContext,
  batch: readonly Step[],
  tools: WriteTools,
  options: PlaybookOptions,
): Promise<ReadonlyMap<StepId, ApplyResult>> {
  const results = new Map<StepId, ApplyResult>();
  for (const [architecture, steps] of byArchitecture(batch, tools)) {
    const some = await runOnSameArchitecture(ctx, steps, tools, { ...options, architecture });
    for (const [id, result] of some) results.set(id, result);
  }
  return results;
}

/** Nodes with the same architecture use the same archives, so they share a playbook run. */
export function byArchitecture(
  batch: readonly Step[],
  tools: ReadTools,
): ReadonlyMap<string, readonly Step[]> {
  return Map.groupBy(batch, (step) => tools.nodeById(nodeOf(step).id).facts?.architecture ?? 'unknown');
}

async function runOnSameArchitecture(
  ctx: CallContext,
  batch: readonly Step[],
  tools: WriteTools,
  options: ArchitectureOptions,
): Promise<ReadonlyMap<StepId, ApplyResult>> {
  const request = playbookRequest(batch, tools, options);
  const names = new Map(request.hosts.map(({ node }) => [node.id, node.hostname]));
  const result = await tools.playbooks.run(ctx, request, (event) => logTask(ctx, names, event));
  return new Map(
    batch.map((step): [StepId, ApplyResult] => {
      const host = result.hosts.get(nodeOf(step).id);
      if (host?.ok === true) return [step.id, { ok: true }];
      return [step.id, { ok: false, error: hostError(nodeOf(step), host?.error ?? null) }];
    }),
  );
}

export type ArchitectureOptions = PlaybookOptions & { readonly architecture: string };

export function playbookRequest(
  batch: readonly Step[],
  tools: ReadTools,
  options: ArchitectureOptions,
): PlaybookRequest {
  const { desired } = tools;
  const nodes = batch.map((step) => tools.nodeById(nodeOf(step).id));
  return {
    playbook: options.playbook,
    cluster: desired.cluster,
    siteName: desired.site.name,
    hosts: nodes.map((node) => ({ node, target: targetOf(desired, node) })),
    allNodes: desired.nodes,
    bundleDirectory: tools.bundles.stagingDirectory,
    ...(options.joinAddress !== undefined && { joinAddress: options.joinAddress }),
    ...(options.token !== undefined && {
      token: options.token,
      imageArchives: imageArchives(tools, options.architecture),
    }),
    ...(options.names !== undefined && { names: options.names }),
    ...registryPasswords(tools),
  };
}

export function hostError(node: Node, error: WireError | null): MusterError {
  if (error !== null) return fromWireError(error);
  return new MusterError('ansible-failed', `Ansible reported no result for ${node.hostname}.`, {
    fix: 'Try again. Completed steps are not repeated.',
  });
}

function imageArchives(tools: ReadTools, architecture: string): readonly string[] {
  const files = tools.bundles.filesFor(bundleOf(tools.desired), tools.desired.cluster, architecture);
  return files.filter(({ role }) => role === 'images').map(({ name }) => name);
}

/** Passwords of private registries, by host. @throws MusterError `secret-sealed`. */
export function registryPasswords(tools: Pick<ReadTools, 'desired' | 'vault'>): {
  readonly registryPasswords?: Readonly<Record<string, string>>;
} {
  const { id, registry } = tools.desired.cluster;
  const passwords = Object.keys(registry.configs).flatMap((host): [string, string][] => {
    const password = tools.vault.open({ kind: 'registry-password', id: `${id}/${host}` });
    return password === null ? [] : [[host, password]];
  });
  return passwords.length === 0 ? {} : { registryPasswords: Object.fromEntries(passwords) };
}

function logTask(ctx: CallContext, names: ReadonlyMap<string, string>, event: TaskEvent): void {
  if (event.outcome === 'started' || event.outcome === 'skipped') return;
  const node = names.get(event.nodeId);
  const { log } = node === undefined ? ctx : withFields(ctx, { node });
  const details = [event.message, event.diff?.trimEnd()].filter((detail) => detail !== undefined);
  const text = [`${event.outcome}: ${event.task}`, ...details].join(': ');
  if (event.outcome === 'failed') log.error(text);
  else if (event.outcome === 'changed') log.info(text);
  else log.debug(text);
}
