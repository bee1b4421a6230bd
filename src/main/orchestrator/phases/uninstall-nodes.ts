import { ansibleDirectories, ansibleOwner, ansibleOwnerFile } from '../../../shared/rules/host-playbooks.ts';
import type { CallContext } from '../../platform/call-context.ts';
import { catCommand, presentCommand } from '../../ports/commands.ts';
import type { ReadRunner } from '../../ports/hosts.ts';
import type { ChangingPhase, ReadTools, Step, Verdict } from '../engine/phase.ts';
import { distributionAbsent } from '../waits/distribution-absent.ts';
import { runPlaybook } from './distribution-node.ts';
import { previewPlaybook } from './preview-playbook.ts';
import { inBatches, nodeOf, oneByOne, selectedAgentsOf, serversOf, targetOf } from './steps.ts';

const common = {
  kind: 'change',
  touches: 'hosts',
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
  title: 'Uninstall servers',
  purpose: 'Stop the servers one at a time, the initial one last, and delete their data.',
  plan: (desired) =>
    oneByOne(
      'uninstall-servers',
      serversOf(desired).toSorted((a, b) => Number(a.isInitial) - Number(b.isInitial)),
      (node) => `Uninstall server ${node.hostname}`,
    ),
};

async function isGone(ctx: CallContext, step: Step, tools: ReadTools): Promise<Verdict> {
  const node = nodeOf(step);
  const runner = await tools.hosts.reader(ctx, targetOf(tools.desired, node));
  const verdict = await distributionAbsent(ctx, { runner, node, cluster: tools.desired.cluster });
  if (verdict.state !== 'holds' || !(await hasOwnAnsible(ctx, runner, tools))) return verdict;
  return {
    state: 'not-yet',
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
