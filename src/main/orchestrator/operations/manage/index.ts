import { fromWireError, MusterError } from '../../../../shared/model/error.ts';
import type { NodeId } from '../../../../shared/model/ids.ts';
import type { Node } from '../../../../shared/model/node.ts';
import type { SavedStep } from '../../../../shared/model/run.ts';
import * as declarations from '../../../../shared/operations/manage.ts';
import { type AdoptedNode, checkAdoption } from '../../../../shared/rules/adopt/check-adoption.ts';
import { isOccupied } from '../../../../shared/rules/cluster/lifecycle.ts';
import { managePhaseText as text } from '../../../../shared/words/adopt.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { mapLimited } from '../../../platform/concurrency.ts';
import type {
  ChangingPhase,
  CheckResult,
  Desired,
  Operation,
  ReadOnlyPhase,
  ReadTools,
  Step,
  WriteTools,
} from '../../engine/phase.ts';
import { desiredSettingsOf } from '../../phases/actual-state.ts';
import { connect, gatherFacts } from '../../phases/connect.ts';
import { fetchKubeconfig, hasOtherAuthority } from '../../phases/fetch-kubeconfig.ts';
import { connectApi } from '../../phases/leave-cluster.ts';
import { lockCluster, lockRemainingCluster } from '../../phases/lock-cluster.ts';
import { blockedError } from '../../phases/preflight.ts';
import { report } from '../../phases/report.ts';
import { allApplied, applyEach, clusterStep, inOneBatch, nodeOf, targetOf } from '../../phases/steps.ts';
import { isReleased, isTakenOver, release, writeTakeover } from './host-files.ts';
import { foundNodeOf, readHost, upgradePlans } from './inspect.ts';

const PARALLEL_HOSTS = 20;

/** A host that was given a role, but has not joined yet, is not part of the adoption. */
function membersOf({ nodes }: Desired): readonly Node[] {
  return nodes.filter(({ status }) => isOccupied(status));
}

export async function inspect(ctx: CallContext, node: Node, tools: ReadTools): Promise<AdoptedNode> {
  const { distribution } = tools.desired.cluster;
  const target = targetOf(tools.desired, node);
  const host = await readHost(ctx, tools, { target, distribution, role: node.role ?? 'agent' });
  if (host.status === 'unread') return { node, host, takeover: null };
  const desired = desiredSettingsOf({ ...node, facts: host.facts }, tools, await tools.readSecrets(ctx));
  return { node, host, takeover: tools.installedSettings.planTakeover(host.configuration, desired) };
}

const checkCluster: ReadOnlyPhase = {
  kind: 'observe',
  ...text.check,
  id: 'check-adoption',
  timeout: { seconds: 180 },
  plan: ({ cluster }) => clusterStep('check-adoption', `Compare ${cluster.name} with its saved settings`),
  verify: async (ctx, _step, tools) => {
    const { cluster } = tools.desired;
    const live = await tools.liveCluster(ctx);
    if (!live.isReachable) {
      const message = `Cluster ${cluster.name} is unreachable: ${live.reason}`;
      return {
        state: 'failed',
        error: new MusterError('cluster-api', message, { fix: 'Start a majority of the servers.' }),
      };
    }
    if (await hasOtherAuthority(ctx, live.via, tools)) {
      const message = `${live.via.hostname} runs another cluster than the one that was adopted as ${cluster.name}.`;
      return {
        state: 'failed',
        error: new MusterError('run-mismatch', message, { fix: 'Check the address of the host.' }),
      };
    }
    const nodes = await mapLimited(membersOf(tools.desired), PARALLEL_HOSTS, (node) =>
      inspect(ctx, node, tools),
    );
    const hostOf = (name: string) => nodes.find(({ node }) => node.hostname === name)?.host;
    const findings = checkAdoption({
      cluster,
      nodes,
      found: live.nodes.map((node) => foundNodeOf(node, cluster.distribution, hostOf(node.name))),
      upgradePlans: await upgradePlans(ctx, await connectApi(ctx, tools)),
    });
    tools.reportFindings(findings);
    const blocking = findings.filter(({ severity }) => severity === 'block');
    if (blocking.length > 0) return { state: 'failed', error: blockedError(blocking) };
    return { state: 'met', evidence: 'the saved settings match the hosts' };
  },
};

async function takeOver(ctx: CallContext, node: Node, tools: WriteTools): Promise<void> {
  const { host, takeover } = await inspect(ctx, node, tools);
  if (host.status === 'unread' && host.error !== null) throw fromWireError(host.error);
  if (
    host.status === 'unread' ||
    takeover === null ||
    takeover.registriesStatus === 'changed' ||
    takeover.changed.length + host.configuration.problems.length > 0
  ) {
    throw new MusterError(
      'run-mismatch',
      `The configuration of ${node.hostname} has changed since it was checked.`,
      {
        fix: [{ action: 'resume', purpose: 'To check it again' }],
      },
    );
  }
  await writeTakeover(ctx, node, takeover, tools);
}

function previewAs(description: string): NonNullable<ChangingPhase['preview']> {
  return async (_ctx, batch) =>
    batch.map(({ nodeId }) => ({ nodeId, would: 'change', text: description, diff: null }));
}

export const takeOverNodes = {
  kind: 'change',
  changes: 'hosts',
  ...text.takeOver,
  id: 'take-over-nodes',
  timeout: { seconds: 120, secondsPerStep: 10 },
  plan: (desired) =>
    inOneBatch('take-over-nodes', membersOf(desired), ({ hostname }) => `Take over ${hostname}`),
  verify: async (ctx, step, tools) =>
    (await isTakenOver(ctx, nodeOf(step), tools))
      ? { state: 'met', evidence: 'its settings are in config.yaml, and the original files are backed up' }
      : {
          state: 'pending',
          waitingFor: `the takeover of ${nodeOf(step).hostname}`,
          reason: 'it has its original files',
        },
  preview: previewAs('back up its configuration, and write the same settings to config.yaml'),
  run: (ctx, batch, tools) => applyEach(batch, PARALLEL_HOSTS, (step) => takeOver(ctx, nodeOf(step), tools)),
  rollback: {
    isUndone: (ctx, step, tools) => isReleased(ctx, nodeOf(step), tools),
    undo: (ctx, batch, tools) =>
      applyEach(batch, PARALLEL_HOSTS, (step) => release(ctx, nodeOf(step), tools)),
  },
} satisfies ChangingPhase;

const releaseNodes: ChangingPhase = {
  kind: 'change',
  changes: 'hosts',
  ...text.release,
  id: 'release-nodes',
  timeout: { seconds: 120, secondsPerStep: 10 },
  plan: (desired) => inOneBatch('release-nodes', membersOf(desired), ({ hostname }) => `Release ${hostname}`),
  verify: (ctx, step, tools) => isReleased(ctx, nodeOf(step), tools),
  preview: previewAs("restore its original configuration if it is unchanged, and delete Muster's files"),
  run: (ctx, batch, tools) => applyEach(batch, PARALLEL_HOSTS, (step) => release(ctx, nodeOf(step), tools)),
};

/** The nodes that may have Muster's files after a run with these steps, given those that had them before it. */
export function takenOverAfter(
  earlier: ReadonlySet<NodeId | null>,
  steps: readonly SavedStep[],
): ReadonlySet<NodeId | null> {
  const isMet = ({ status }: SavedStep) => status === 'done' || status === 'unchanged';
  const releases = steps.filter(({ phaseId }) => phaseId === releaseNodes.id);
  if (releases.length > 0)
    return new Set(releases.filter((step) => !isMet(step)).map(({ nodeId }) => nodeId));
  const nodes = new Set(earlier);
  for (const step of steps.filter(({ phaseId }) => phaseId === takeOverNodes.id)) {
    if (step.status === 'rolled-back') nodes.delete(step.nodeId);
    else if (step.before !== null || isMet(step)) nodes.add(step.nodeId);
  }
  return nodes;
}

/**
 * Adoption saves a NotReady node as failed. Other operations would treat it as a node that has not joined, and a rollback could
 * remove it. They read its health from the cluster instead.
 */
function markJoined({ stores, desired }: WriteTools): void {
  for (const { id, status } of stores.nodes.ofCluster(desired.cluster.id)) {
    if (status === 'failed') stores.nodes.setStatus(id, { status: 'installing' });
    if (status === 'failed' || status === 'installing')
      stores.nodes.setStatus(id, { status: 'active', error: null });
  }
}

function savesManagement(isManaged: boolean) {
  const status = isManaged ? 'managed' : 'read-only';
  return {
    check: async (_ctx: CallContext, _step: Step, tools: ReadTools): Promise<CheckResult> =>
      tools.isManaged() === isManaged
        ? { state: 'met', evidence: `the cluster is ${status}` }
        : { state: 'pending', waitingFor: `the cluster to be ${status}`, reason: 'not saved yet' },
    save: async (_ctx: CallContext, batch: readonly Step[], { stores, desired }: WriteTools) => {
      stores.clusters.setManaged(desired.cluster.id, isManaged);
      return allApplied(batch);
    },
  };
}

const [managed, readOnly] = [savesManagement(true), savesManagement(false)];

const enableManagement: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  ...text.enable,
  id: 'enable-management',
  plan: ({ cluster }) => clusterStep('enable-management', `Allow changes to ${cluster.name}`),
  verify: managed.check,
  run: (ctx, batch, tools) => {
    markJoined(tools);
    return managed.save(ctx, batch, tools);
  },
  rollback: { isUndone: readOnly.check, undo: readOnly.save },
};

const disableManagement: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  ...text.disable,
  id: 'disable-management',
  plan: ({ cluster }) => clusterStep('disable-management', `Make ${cluster.name} read-only`),
  verify: readOnly.check,
  run: readOnly.save,
};

/** Gives each node the configuration that an install would have written, so that every other operation needs no special case. */
export const manage: Operation = {
  ...declarations.manage,
  phases: [
    connect,
    gatherFacts,
    checkCluster,
    lockCluster,
    takeOverNodes,
    fetchKubeconfig,
    enableManagement,
    report,
  ],
};

/** The cluster is read-only before the first node is released, so that no plan sees half of it. */
export const unmanage: Operation = {
  ...declarations.unmanage,
  phases: [connect, lockRemainingCluster, disableManagement, releaseNodes, report],
};
