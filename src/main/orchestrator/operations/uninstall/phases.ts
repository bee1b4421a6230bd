import type { ClusterId } from '../../../../shared/model/ids.ts';
import {
  ansibleDirectories,
  ansibleOwner,
  ansibleOwnerFile,
} from '../../../../shared/rules/host-playbooks.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { catCommand, presentCommand } from '../../../ports/commands.ts';
import type { ReadRunner } from '../../../ports/hosts.ts';
import type { ChangingPhase, CheckResult, ReadTools, Step } from '../../engine/phase.ts';
import { runPlaybook } from '../../phases/distribution-node.ts';
import { previewPlaybook } from '../../phases/preview-playbook.ts';
import {
  allActed,
  inBatches,
  nodeOf,
  onCluster,
  oneByOne,
  selectedAgentsOf,
  serversOf,
  targetOf,
} from '../../phases/steps.ts';
import { distributionAbsent } from '../../waits/distribution-absent.ts';

const common = {
  kind: 'change',
  changes: 'hosts',
  undo: 'Cannot be undone: the data of the node is deleted.',
  nodeStatus: { during: 'draining', after: 'removed' },
  verify: isGone,
  preview: (ctx, batch, tools) => previewPlaybook(ctx, batch, tools, { playbook: 'uninstall' }),
  run: (ctx, batch, tools) => runPlaybook(ctx, batch, tools, { playbook: 'uninstall' }),
} as const satisfies Partial<ChangingPhase>;

/** Agents go first: without servers they could not say goodbye. */
export const uninstallAgents: ChangingPhase = {
  ...common,
  id: 'uninstall-agents',
  timeout: { seconds: 600, secondsPerStep: 120 },
  title: 'Uninstall agents',
  purpose: 'Stop the agents and take everything of the cluster off them.',
  plan: (desired) =>
    inBatches('uninstall-agents', selectedAgentsOf(desired), {
      size: desired.cluster.agentBatchSize,
      title: (node) => `Uninstall agent ${node.hostname}`,
    }),
};

/** Servers go one at a time, the initial one last. */
export const uninstallServers: ChangingPhase = {
  ...common,
  id: 'uninstall-servers',
  timeout: { seconds: 60, secondsPerStep: 600 },
  title: 'Uninstall servers',
  purpose: 'Stop the servers one at a time, the initial one last, and delete their data.',
  plan: (desired) =>
    oneByOne(
      'uninstall-servers',
      serversOf(desired).toSorted((a, b) => Number(a.isInitial) - Number(b.isInitial)),
      (node) => `Uninstall server ${node.hostname}`,
    ),
};

async function isGone(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const verdict = await distributionAbsent(ctx, { runner, node, cluster: tools.desired.cluster });
  if (verdict.state !== 'met' || !(await hasOwnAnsible(ctx, runner, tools))) return verdict;
  return {
    state: 'pending',
    waitingFor: `Ansible to be removed from ${node.hostname}`,
    reason: 'it is still there',
  };
}

/** True for a host that was prepared for this cluster but never installed. One that another cluster has staged or prepared is left alone. */
async function hasOwnAnsible(
  ctx: CallContext,
  runner: ReadRunner,
  { desired, bundles }: ReadTools,
): Promise<boolean> {
  const owner = (await runner.read(ctx, catCommand(ansibleOwnerFile))).stdout.trim();
  if (owner !== '') return owner === ansibleOwner(desired.cluster);
  // Left by an uninstall that finished without Muster.
  const { stdout } = await runner.read(
    ctx,
    presentCommand([ansibleDirectories.runtime, bundles.stagingDirectory]),
  );
  return stdout.trim() === ansibleDirectories.runtime;
}

/** Forgets what only the cluster that is gone could use. */
export const forgetCluster: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  id: 'forget-cluster',
  timeout: { seconds: 60 },
  title: 'Forget secrets',
  purpose: 'Delete the sealed token and kubeconfig of the cluster that is gone.',
  undo: 'Cannot be undone: the secrets belonged to data that is deleted.',
  installStage: 'none',
  plan: (desired) => onCluster('forget-cluster', `Forget the secrets of ${desired.cluster.name}`),
  verify: async (_ctx, _step, tools) => {
    const left = secretsOf(tools.desired.cluster.id).filter((name) => tools.vault.has(name));
    if (left.length === 0) return { state: 'met', evidence: 'no secret of it is kept' };
    return {
      state: 'pending',
      waitingFor: 'the secrets to be forgotten',
      reason: `${left.length} still sealed`,
    };
  },
  run: async (_ctx, batch, tools) => {
    for (const name of secretsOf(tools.desired.cluster.id)) tools.vault.forget(name);
    return allActed(batch);
  },
};

function secretsOf(id: ClusterId) {
  return [
    { kind: 'cluster-token', id },
    { kind: 'cluster-kubeconfig', id },
  ] as const;
}
