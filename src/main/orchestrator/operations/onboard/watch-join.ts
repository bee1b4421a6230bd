import { usesPassword } from '../../../../shared/model/credential.ts';
import { MusterError } from '../../../../shared/model/error.ts';
import { commandStep } from '../../../../shared/model/fix.ts';
import type { Node } from '../../../../shared/model/node.ts';
import { checkAdoption } from '../../../../shared/rules/adopt/check-adoption.ts';
import { traitsOf } from '../../../../shared/rules/cluster/distributions.ts';
import { isSameAddress } from '../../../../shared/rules/onboard/plan-onboarding.ts';
import { oneLine } from '../../../../shared/rules/text/plain-text.ts';
import { onboardPhaseText, watchJoinText } from '../../../../shared/words/onboard.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ClusterNode } from '../../../ports/cluster-api.ts';
import { cloudInitCommand } from '../../../ports/commands.ts';
import type { ReadRunner } from '../../../ports/hosts.ts';
import type {
  ChangingPhase,
  CheckResult,
  Desired,
  PhaseRollback,
  ReadTools,
  Step,
  UndoStep,
  WriteTools,
} from '../../engine/phase.ts';
import { readNode, removeUnreachableNode, requireReachable } from '../../phases/leave-cluster.ts';
import { isInLonghorn } from '../../phases/longhorn.ts';
import { objectsAreRemoved, removeObjects } from '../../phases/roll-back-nodes.ts';
import {
  allApplied,
  applyEach,
  changedNodes,
  changeOf,
  inOneBatch,
  type Named,
  nodeOf,
  targetOf,
} from '../../phases/steps.ts';
import { explainWait, unitActive } from '../../waits/distribution-running.ts';
import { findNode, isServer, nodeReady } from '../../waits/node-conditions.ts';
import { withDrain } from '../converge/join-nodes.ts';
import { writeTakeover } from '../manage/host-files.ts';
import { inspect, takeOverNodes } from '../manage/index.ts';
import { foundNodeOf } from '../manage/inspect.ts';
import { ACTIVATE_GITOPS } from './node-edit.ts';

const PARALLEL_HOSTS = 20;
/** Between two logins to a host that is not up yet. */
const LOGIN_PAUSE_MS = 5000;

/** The nodes that other tooling joins in this run. */
function watchedNodes(desired: Desired): readonly Named[] {
  return changedNodes(desired, 'watch-join');
}

export function isWatched(desired: Desired, { id }: Pick<Node, 'id'>): boolean {
  return watchedNodes(desired).some((node) => node.id === id);
}

/** A phase that does not contact the watched hosts, which may not exist yet. */
export function withoutWatched<P extends { plan(desired: Desired): unknown }>(phase: P): P {
  const others = (desired: Desired) => desired.nodes.filter((node) => !isWatched(desired, node));
  return { ...phase, plan: (desired: Desired) => phase.plan({ ...desired, nodes: others(desired) }) };
}

/** Stops the pods too, which outlive the service. Like the uninstall, it keeps /var/lib/cni, which other container engines share. */
const STOP_SCRIPT = `
systemctl disable --now -- "$1.service" || exit
shift
for script; do [ -f "$script" ] && exec sh -c "$(sed '/^ *rm -rf .*\\/var\\/lib\\/cni/d' "$script")"; done
exit 0`;

async function stopService(ctx: CallContext, node: Node, { desired, hosts }: WriteTools): Promise<void> {
  const { distribution, dataDir } = desired.cluster;
  const { units, binaryCandidates, killallScript, dataDirVariable } = traitsOf(distribution);
  const scripts = binaryCandidates.map((path) => path.replace(/[^/]+$/, killallScript));
  const argv = [
    'env',
    `${dataDirVariable}=${dataDir}`,
    'sh',
    '-c',
    STOP_SCRIPT,
    'sh',
    units.agent,
    ...scripts,
  ];
  await (await hosts.writer(ctx, targetOf(desired, node))).exec(ctx, { argv, sudo: true });
}

/** Whether the Node with the host's name is another machine, or a server. Muster never removes that. */
function isOtherMachine(found: ClusterNode | undefined, node: Node): found is ClusterNode {
  if (found === undefined) return false;
  return isServer(found) || (found.internalIp !== null && !isSameAddress(found.internalIp, node.internalIp));
}

/** The plan decides, because the Git commit may start a join that is over before the watch starts. */
function wasMember(step: Step, { desired }: ReadTools): boolean {
  return changeOf(desired, step, 'join').watch === 'member';
}

async function isLeftAlone(ctx: CallContext, step: UndoStep, tools: ReadTools): Promise<boolean> {
  return wasMember(step, tools) || isOtherMachine(await readNode(ctx, nodeOf(step), tools), nodeOf(step));
}

/**
 * Nothing is uninstalled, because Muster installed nothing. The service is stopped only while the cluster lists the node: without that
 * proof, the address could belong to a node of another cluster.
 */
const leaveCluster: PhaseRollback = {
  singleBatch: true,
  startedBy: ACTIVATE_GITOPS,
  nodeStatus: { during: 'draining', after: 'removed' },
  planUndo: ({ installed }) => ({
    action: 'restore',
    ...(installed === true && { description: watchJoinText.kept }),
  }),
  isUndone: async (ctx, step, tools) => {
    if (wasMember(step, tools)) return { state: 'met', evidence: watchJoinText.kept };
    if (await isLeftAlone(ctx, step, tools)) return { state: 'met', evidence: watchJoinText.leftAlone };
    const result = await objectsAreRemoved(ctx, step, tools, await tools.liveCluster(ctx));
    return result.state === 'met' ? { state: 'met', evidence: watchJoinText.removed } : result;
  },
  undo: (ctx, batch, tools) =>
    applyEach(batch, PARALLEL_HOSTS, async (step) => {
      if (await isLeftAlone(ctx, step, tools)) return;
      if ((await readNode(ctx, nodeOf(step), tools)) !== undefined)
        await stopService(ctx, nodeOf(step), tools);
      await removeObjects(ctx, step, tools);
    }),
  removeFromCluster: async (ctx, step, tools) => {
    if (!(await isLeftAlone(ctx, step, tools))) await removeObjects(ctx, step, tools, removeUnreachableNode);
  },
};

const drainAndLeave = withDrain(leaveCluster);

/** A step that only the commit started has saved nothing. Its node is new, so it is new to Longhorn too. */
function withBefore(step: UndoStep): UndoStep {
  return { ...step, before: { inLonghorn: false, ...step.before } };
}

/** Muster only waits. It is a changing phase because a node that joins during the run is removed by its rollback. */
export const watchJoin: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  ...onboardPhaseText.watchJoin,
  id: 'watch-join',
  timeout: { seconds: 300 },
  plan: (desired) =>
    inOneBatch('watch-join', watchedNodes(desired), (node) => `Wait for ${node.hostname} to join`),
  // The step always starts, so that a rollback includes it.
  verify: async (ctx, step, tools) =>
    step.appliedAt === null
      ? { state: 'pending', waitingFor: `${nodeOf(step).hostname} to join`, reason: 'not watched yet' }
      : checkJoin(ctx, step, tools),
  before: async (ctx, step, tools) => ({
    installed: wasMember(step, tools),
    inLonghorn:
      (await readNode(ctx, nodeOf(step), tools)) === undefined &&
      (await isInLonghorn(ctx, nodeOf(step), tools)),
  }),
  preview: async (_ctx, batch) =>
    batch.map(({ nodeId }) => ({ nodeId, would: 'change', text: watchJoinText.preview, diff: null })),
  run: async (_ctx, batch) => allApplied(batch),
  rollback: {
    ...drainAndLeave,
    isUndone: (ctx, step, tools) => drainAndLeave.isUndone(ctx, withBefore(step), tools),
    undo: (ctx, batch, tools) => drainAndLeave.undo(ctx, batch.map(withBefore), tools),
  },
};

/** Met when the node is Ready. Until then it names the first missing signal, from the login to the Node object. */
async function checkJoin(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const { cluster } = tools.desired;
  const live = requireReachable(await tools.liveCluster(ctx));
  const found = findNode(live.nodes, node);
  const error = wrongJoin(node, live.nodes, cluster.version);
  if (error !== null) return { state: 'failed', error };
  if (found !== undefined) return nodeReady(live, node, cluster);
  const target = targetOf(tools.desired, node);
  try {
    return await findMissingSignal(ctx, step, await tools.hosts.reader(ctx, target), tools);
  } catch (thrown) {
    if (!(thrown instanceof MusterError) || ctx.signal.aborted) throw thrown;
    // cloud-init may not have created the user yet. A password is not tried again, because that could lock the account.
    const isEarly = thrown.code === 'host-login' && !usesPassword(target.credential);
    if (!isEarly && thrown.code !== 'host-unreachable') throw thrown;
    await ctx.clock.sleep(LOGIN_PAUSE_MS, ctx.signal);
    const fix = watchJoinText.fixes.host(node.hostname);
    return { state: 'pending', waitingFor: `a login on ${node.hostname}`, reason: thrown.message, fix };
  }
}

/** A join that waiting cannot correct. */
function wrongJoin(node: Node, nodes: readonly ClusterNode[], version: string): MusterError | null {
  const { hostname, internalIp } = node;
  const found = findNode(nodes, node);
  const twin = nodes.find((other) => other !== found && isSameAddress(other.internalIp, internalIp));
  const fail = (message: string, fix: string) => new MusterError('node-failed', oneLine(message), { fix });
  if (twin !== undefined)
    return fail(
      `${hostname} (${internalIp}) has joined under another name, ${twin.name}.`,
      'Give the host that name in the site file and onboard it again. If it joined twice, delete the old node.',
    );
  if (found === undefined) return null;
  if (isServer(found))
    return fail(
      `${hostname} has joined as a server, but the site file says agent.`,
      watchJoinText.fixes.tooling,
    );
  if (found.internalIp !== null && !isSameAddress(found.internalIp, internalIp))
    return fail(
      `A node ${hostname} has joined from ${found.internalIp}, but the site file says ${internalIp}.`,
      'If it is the same machine, correct the address in the site file. Otherwise give one of them another name.',
    );
  if (found.kubeletVersion === version) return null;
  return fail(
    `${hostname} has joined with ${found.kubeletVersion}, but the cluster runs ${version}.`,
    watchJoinText.fixes.tooling,
  );
}

async function findMissingSignal(
  ctx: CallContext,
  step: Step,
  runner: ReadRunner,
  { desired }: ReadTools,
): Promise<CheckResult> {
  const node = nodeOf(step);
  const { hostname } = node;
  const unit = traitsOf(desired.cluster.distribution).units.agent;
  const request = { runner, node, unit, since: step.appliedAt };
  const service = await unitActive(ctx, request);
  if (service.state === 'met') {
    const reason = `${unit} is running, but the cluster has no such node`;
    const fix = watchJoinText.fixes.register(hostname, unit);
    return explainWait(ctx, request, {
      state: 'pending',
      waitingFor: `${hostname} to register`,
      reason,
      fix,
    });
  }
  if (service.state === 'failed') return service;
  const status = /^status: ([\w -]{1,30})$/m.exec((await runner.read(ctx, cloudInitCommand())).stdout)?.[1];
  const fix = watchJoinText.fixes.cloudInit(hostname);
  if (status === 'error' && service.reason === 'not installed') {
    const message = `cloud-init has failed on ${hostname}, and ${unit} is not installed.`;
    return { state: 'failed', error: new MusterError('node-failed', message, { fix }) };
  }
  if (status === undefined || status === 'disabled')
    return { fix: watchJoinText.fixes.start(hostname), ...service };
  return { fix, ...service, reason: `${service.reason}; the status of cloud-init is "${status}"` };
}

/** @throws MusterError `node-failed` if the site file does not describe the node's settings. */
async function planTakeover(ctx: CallContext, node: Node, tools: ReadTools) {
  const { cluster } = tools.desired;
  const adopted = await inspect(ctx, node, tools);
  const { host, takeover } = adopted;
  const found = requireReachable(await tools.liveCluster(ctx)).nodes.map((each) =>
    foundNodeOf(each, cluster.distribution, each.name === node.hostname ? host : undefined),
  );
  const problems = checkAdoption({ cluster, nodes: [adopted], found, upgradePlans: [] }).filter(
    ({ subject }) => subject.kind === 'node',
  );
  const blockers = problems.filter(({ severity }) => severity === 'block');
  if (host.status === 'unread' || takeover === null || blockers.length > 0) {
    const facts = blockers.map(({ fact }) => fact).join('; ');
    throw new MusterError(
      'node-failed',
      `${node.hostname} has joined, but Muster cannot manage it: ${facts}.`,
      {
        fix:
          host.status === 'unread'
            ? blockers[0]?.fix
            : [
                watchJoinText.fixes.settings,
                commandStep('To continue with an edited site file', 'onboard', 'site.yaml', '--watch-join'),
              ],
      },
    );
  }
  return { takeover, facts: host.facts, warnings: problems };
}

async function takeOver(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const { takeover, facts, warnings } = await planTakeover(ctx, node, tools);
  for (const { fact } of warnings) ctx.log.warn(`${node.hostname}: ${fact}.`);
  tools.saveFacts(node.id, facts);
  await writeTakeover(ctx, node, takeover, tools);
}

/** As `muster manage` does. Otherwise every later plan would stop at a configuration that Muster did not write. */
export const takeOverWatched: ChangingPhase = {
  ...takeOverNodes,
  nodeStatus: { during: 'installing', after: 'active' },
  plan: (desired) =>
    inOneBatch(takeOverNodes.id, watchedNodes(desired), ({ hostname }) => `Take over ${hostname}`),
  verify: async (ctx, step, tools) => {
    const node = nodeOf(step);
    // In a dry run, the host may not exist yet.
    if ((await readNode(ctx, node, tools)) === undefined)
      return { state: 'pending', waitingFor: `${node.hostname} to join`, reason: 'it is not in the cluster' };
    const result = await takeOverNodes.verify(ctx, step, tools);
    // A refusal comes before the step starts. A node that counts as failed would be overwritten by the next repair.
    if (result.state !== 'met' && step.appliedAt === null) await planTakeover(ctx, node, tools);
    return result;
  },
  run: (ctx, batch, tools) => applyEach(batch, PARALLEL_HOSTS, (step) => takeOver(ctx, nodeOf(step), tools)),
};
