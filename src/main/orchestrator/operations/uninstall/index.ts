import type { ClusterId } from '../../../../shared/model/ids.ts';
import { uninstall as declaration } from '../../../../shared/operations/uninstall.ts';
import {
  ansibleDirectories,
  ansibleOwner,
  ansibleOwnerFile,
} from '../../../../shared/rules/hosts/playbooks.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import { catCommand, presentCommand } from '../../../ports/commands.ts';
import type { ReadRunner } from '../../../ports/hosts.ts';
import type { ChangingPhase, CheckResult, Operation, ReadTools, Step } from '../../engine/phase.ts';
import { connect, gatherFacts } from '../../phases/connect.ts';
import { runPlaybook } from '../../phases/distribution-node.ts';
import { lockRemainingCluster } from '../../phases/lock-cluster.ts';
import { previewPlaybook } from '../../phases/preview-playbook.ts';
import { report } from '../../phases/report.ts';
import {
  allApplied,
  clusterStep,
  inBatches,
  nodeOf,
  oneByOne,
  selectedAgentsOf,
  serversOf,
  targetOf,
} from '../../phases/steps.ts';
import { distributionAbsent } from '../../waits/distribution-absent.ts';

const common = {
  kind: 'change',
  changes: 'hosts',
  nodeStatus: { during: 'draining', after: 'removed' },
  verify: isUninstalled,
  preview: (ctx, batch, tools) => previewPlaybook(ctx, batch, tools, { playbook: 'uninstall' }),
  run: (ctx, batch, tools) => runPlaybook(ctx, batch, tools, { playbook: 'uninstall' }),
} as const satisfies Partial<ChangingPhase>;

/** Agents go first, while the servers are still running. */
const uninstallAgents: ChangingPhase = {
  ...common,
  ...phaseText.uninstallAgents,
  id: 'uninstall-agents',
  timeout: { seconds: 600, secondsPerStep: 120 },
  plan: (desired) =>
    inBatches('uninstall-agents', selectedAgentsOf(desired), {
      size: desired.cluster.agentBatchSize,
      title: (node) => `Uninstall agent ${node.hostname}`,
    }),
};

const uninstallServers: ChangingPhase = {
  ...common,
  ...phaseText.uninstallServers,
  id: 'uninstall-servers',
  timeout: { seconds: 60, secondsPerStep: 600 },
  plan: (desired) =>
    oneByOne(
      'uninstall-servers',
      serversOf(desired).toSorted((a, b) => Number(a.isInitial) - Number(b.isInitial)),
      (node) => `Uninstall server ${node.hostname}`,
    ),
};

async function isUninstalled(ctx: CallContext, step: Step, tools: ReadTools): Promise<CheckResult> {
  const node = nodeOf(step);
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const result = await distributionAbsent(ctx, { runner, node, cluster: tools.desired.cluster });
  if (result.state !== 'met' || !(await hasOwnAnsible(ctx, runner, tools))) return result;
  return {
    state: 'pending',
    waitingFor: `Ansible to be removed from ${node.hostname}`,
    reason: 'it is still installed',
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

export const deleteSecrets: ChangingPhase = {
  kind: 'change',
  changes: 'laptop',
  ...phaseText.deleteSecrets,
  id: 'forget-cluster',
  timeout: { seconds: 60 },
  installStage: 'none',
  plan: (desired) => clusterStep('forget-cluster', `Delete the secrets of ${desired.cluster.name}`),
  verify: async (_ctx, _step, tools) => {
    const left = secretsOf(tools.desired.cluster.id).filter((name) => tools.vault.has(name));
    if (left.length === 0) return { state: 'met', evidence: 'no secrets are saved for the cluster' };
    return {
      state: 'pending',
      waitingFor: 'the secrets to be deleted',
      reason: `${left.length} still saved`,
    };
  },
  run: async (_ctx, batch, tools) => {
    for (const name of secretsOf(tools.desired.cluster.id)) tools.vault.forget(name);
    return allApplied(batch);
  },
};

function secretsOf(id: ClusterId) {
  return [
    { kind: 'cluster-token', id },
    { kind: 'cluster-kubeconfig', id },
  ] as const;
}

/** Removes a cluster from its hosts: agents first, the initial server last. */
export const uninstall: Operation = {
  ...declaration,
  phases: [
    connect,
    gatherFacts,
    lockRemainingCluster,
    uninstallAgents,
    uninstallServers,
    deleteSecrets,
    report,
  ],
};
