import { removedMembers } from '../../../../shared/model/change.ts';
import { phaseText } from '../../../../shared/words/phases.ts';
import type { CallContext } from '../../../platform/call-context.ts';
import type { ChangingPhase, ReadTools } from '../../engine/phase.ts';
import { requireReachable } from '../../phases/leave-cluster.ts';
import { applyEach, clusterStep, serversOf, targetOf } from '../../phases/steps.ts';
import { checkQuorum, etcdMembers, memberNameOf, membersOf, readMembers } from '../../waits/etcd.ts';
import { firstUnmet } from '../../waits/first-unmet.ts';

/** Removes the named etcd members that have no node. While etcd lists a dead one, no server can join. */
export const removeMembers: ChangingPhase = {
  ...phaseText.removeMembers,
  kind: 'change',
  changes: 'hosts',
  id: 'remove-member',
  plan: ({ changes }) => {
    const names = removedMembers(changes);
    return names.length === 0 ? [] : clusterStep('remove-member', `Remove ${names.join(', ')} from etcd`);
  },
  // These members count as unhealthy, so removing one never makes the next removal less safe.
  gate: async (ctx, _batch, tools) => {
    const members = await readMembers(ctx, tools);
    return firstUnmet(
      removedMembers(tools.desired.changes).map(
        (name) => () => checkQuorum(members, { action: 'remove', name }, tools.desired),
      ),
    );
  },
  verify: async (ctx, _step, tools) => {
    const names = (await findMembers(ctx, tools)).members.map(memberNameOf).join(', ');
    if (names === '') return { state: 'met', evidence: 'removed from etcd' };
    return {
      state: 'pending',
      waitingFor: `${names} to be removed from etcd`,
      reason: `etcd still lists ${names}`,
    };
  },
  preview: async () => [{ nodeId: null, would: 'change', text: 'remove from etcd', diff: null }],
  run: (ctx, batch, tools) =>
    applyEach(batch, 1, async () => {
      const { desired, clusterAccess } = tools;
      const { via, members } = await findMembers(ctx, tools);
      for (const { id } of members)
        await clusterAccess.removeEtcdMember(ctx, {
          server: targetOf(desired, via),
          cluster: desired.cluster,
          id,
        });
    }),
};

/** A member that has got a node since the plan was made is not included. */
async function findMembers(ctx: CallContext, tools: ReadTools) {
  const { via, nodes } = requireReachable(await tools.liveCluster(ctx));
  const names = removedMembers(tools.desired.changes).filter(
    (name) => !nodes.some((node) => node.name === name),
  );
  const all = await etcdMembers(ctx, tools, via);
  const known = serversOf(tools.desired).flatMap((server) => membersOf(all, server));
  return {
    via,
    members: all.filter((member) => names.includes(memberNameOf(member)) && !known.includes(member)),
  };
}
