import { createHmac } from 'node:crypto';
import { fromWireError, MusterError, type WireError } from '../../../shared/model/error.ts';
import type { StepId } from '../../../shared/model/ids.ts';
import { type Node, stayingNodes } from '../../../shared/model/node.ts';
import { dataPathsOf, traitsOf } from '../../../shared/rules/cluster/distributions.ts';
import { clusterDataOf } from '../../../shared/rules/cluster/existing-cluster.ts';
import type { HostsEntry } from '../../../shared/rules/hosts/hosts-file.ts';
import { insertSecrets, type SecretValues } from '../../../shared/rules/site/secret-references.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { withFields } from '../../platform/call-context.ts';
import { existsCommand } from '../../ports/commands.ts';
import type { PackageChange, PlaybookName, PlaybookRequest, TaskEvent } from '../../ports/playbook-runner.ts';
import { isSelected } from '../engine/limit.ts';
import type { ApplyResult, CheckResult, ReadTools, Step, WriteTools } from '../engine/phase.ts';
import { isSkipped } from '../engine/run-state.ts';
import { explainWait, installedVersion, unitActive } from '../waits/distribution-running.ts';
import { checkQuorum, readMembers, serverMayRestart, serverVotes } from '../waits/etcd.ts';
import { firstUnmet } from '../waits/first-unmet.ts';
import { nodeRegistered } from '../waits/node-conditions.ts';
import { bundleOf, currentNodes, nodeOf, targetOf } from './steps.ts';

/**
 * Met if the node has the desired version, its unit is active, it has registered, and a server is an etcd voter. That is all the
 * next node needs. The run waits for Ready once, for all nodes.
 */
export async function nodeJoined(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const { desired } = tools;
  const node = tools.nodeById(nodeOf(step).id);
  const runner = await tools.hosts.reader(ctx, targetOf(desired, node));
  const unit = traitsOf(desired.cluster.distribution).units[node.role ?? 'agent'];
  // Once this run has changed the host, its facts are out of date.
  const factsSince = step.appliedAt === null ? tools.startedAt : null;
  const running = await firstUnmet([
    () => unitActive(ctx, { runner, node, unit, since: step.appliedAt }),
    // Second, because running the binary at every poll would slow a starting node down.
    () => installedVersion(ctx, { runner, node, cluster: desired.cluster, factsSince }),
  ]);
  if (running.state !== 'met') return running;
  const joined = await firstUnmet([
    () => running,
    async () => nodeRegistered(await tools.liveCluster(ctx), node, desired.cluster),
    ...(node.role === 'server' ? [() => serverVotes(ctx, node, tools)] : []),
  ]);
  return withJournal(ctx, step, tools, joined);
}

/** A healthy node is done by then, so most waits never read its journal. */
const QUIET_MS = 10_000;

/** Adds the cause from the journal to a wait for a node whose unit is active. */
export async function withJournal(
  ctx: CallContext,
  step: Step,
  tools: ReadTools,
  result: CheckResult,
): Promise<CheckResult> {
  const since = step.appliedAt;
  if (result.state !== 'pending' || since === null || ctx.clock.now() - since < QUIET_MS) return result;
  const node = tools.nodeById(nodeOf(step).id);
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const unit = traitsOf(tools.desired.cluster.distribution).units[node.role ?? 'agent'];
  return explainWait(ctx, { runner, node, unit, since }, result);
}

/** An agent only needs the API. */
export async function apiIsReady(
  ctx: CallContext,
  _batch: readonly Step[],
  tools: ReadTools,
): Promise<CheckResult> {
  const live = await tools.liveCluster(ctx);
  if (live.isReachable) return { state: 'met', evidence: `the API on ${live.via.hostname} is ready` };
  return {
    state: 'pending',
    waitingFor: 'the Kubernetes API',
    reason: live.reason,
    fix: 'Start a majority of the servers.',
  };
}

/** The quorum gate for a server that joins, or that is a member already and is started again. */
export async function serverMayJoin(
  ctx: CallContext,
  batch: readonly Step[],
  tools: ReadTools,
): Promise<CheckResult> {
  const [server] = batch.map(nodeOf);
  if (server === undefined) return { state: 'met', evidence: 'no server joins' };
  const { facts } = tools.nodeById(server.id);
  if (facts !== null && clusterDataOf(tools.desired.cluster.distribution, facts)?.hasDatastore === true)
    return serverMayRestart(ctx, server, tools);
  // They are removed from etcd before the server joins.
  const empty = await otherEmptyServers(ctx, batch, tools);
  const members = (await readMembers(ctx, tools))?.filter(
    ({ name }) => !empty.some(({ hostname }) => hostname === name),
  );
  return checkQuorum(members ?? null, { action: 'add', name: server.hostname }, tools.desired);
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
  const servers = currentNodes(tools).filter((each) => each.role === 'server' && each.reassignment === null);
  for (const server of servers.filter((each) => isSelected(desired, each))) {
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

/** Derived from the server token, so that every attempt to create the cluster sets the same one. It does not reveal that token. */
export function agentTokenOf(serverToken: string): string {
  return createHmac('sha256', serverToken).update('agent-token').digest('hex').slice(0, 48);
}

export interface PlaybookOptions {
  readonly playbook: PlaybookName;
  readonly token?: string;
  readonly agentToken?: string;
  /** The address of the server to join through. */
  readonly joinAddress?: string;
  readonly names?: readonly HostsEntry[];
  readonly packageInstalls?: number;
  readonly packageChange?: PackageChange;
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
  const request = await playbookRequest(ctx, batch, tools, options);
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

export async function playbookRequest(
  ctx: CallContext,
  batch: readonly Step[],
  tools: ReadTools,
  options: ArchitectureOptions,
): Promise<PlaybookRequest> {
  const { desired } = tools;
  const secrets = options.token === undefined ? undefined : await tools.readSecrets(ctx);
  const nodes = batch.map((step) => tools.nodeById(nodeOf(step).id));
  // Only servers get the manifest for the pod network, which depends on the facts of all nodes.
  const hasServer = nodes.some(({ role }) => role === 'server');
  const withCurrentFacts = (node: Node): Node => ({
    ...node,
    facts: isSkipped(desired, node.id) ? null : tools.nodeById(node.id).facts,
  });
  return {
    playbook: options.playbook,
    cluster: desired.cluster,
    siteName: desired.site.name,
    hosts: nodes.map((node) => ({ node, target: targetOf(desired, node) })),
    allNodes: stayingNodes(currentNodes(tools)).map((node) => (hasServer ? withCurrentFacts(node) : node)),
    bundleDirectory: tools.bundles.stagingDirectory,
    ...(options.joinAddress !== undefined && { joinAddress: options.joinAddress }),
    ...(options.token !== undefined && {
      token: options.token,
      imageArchives: imageArchives(tools, options.architecture),
    }),
    ...(options.agentToken !== undefined && { agentToken: options.agentToken }),
    ...(options.names !== undefined && { names: options.names }),
    ...(options.packageInstalls !== undefined && { packageInstalls: options.packageInstalls }),
    ...(options.packageChange !== undefined && { packageChange: options.packageChange }),
    ...(secrets !== undefined && { secrets, registryPasswords: registryPasswords(tools, secrets) }),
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
export function registryPasswords(
  { desired, vault }: Pick<ReadTools, 'desired' | 'vault'>,
  secrets: SecretValues,
): Readonly<Record<string, string>> {
  const { id, registry } = desired.cluster;
  const passwords = Object.entries(registry.configs).flatMap(([host, config]): [string, string][] => {
    const password =
      config.password === undefined
        ? vault.open({ kind: 'registry-password', id: `${id}/${host}` })
        : insertSecrets(config.password, secrets);
    return password === null ? [] : [[host, password]];
  });
  return Object.fromEntries(passwords);
}

function logTask(ctx: CallContext, names: ReadonlyMap<string, string>, event: TaskEvent): void {
  if (event.outcome === 'started' || event.outcome === 'skipped') return;
  const node = names.get(event.nodeId);
  const { log } = node === undefined ? ctx : withFields(ctx, { node });
  for (const warning of event.warnings ?? []) log.warn(warning);
  const details = [event.message, event.diff?.trimEnd()].filter((detail) => detail !== undefined);
  const text = [`${event.outcome}: ${event.task}`, ...details].join(': ');
  if (event.outcome === 'failed') log.error(text);
  else if (event.outcome === 'changed') log.info(text);
  else log.debug(text);
}
