import type { EtcdMember } from '../../src/main/ports/cluster-api.ts';
import { MusterError } from '../../src/shared/model/error.ts';

export type MemberHealth = 'up' | 'down' | 'learner';

/** An etcd member, named after its node as in K3s and RKE2. */
export function etcdMember(host: string, isLearner = false): EtcdMember {
  return { id: host, name: `${host}-0123abcd`, peerUrls: [`https://${host}.invalid:2380`], isLearner };
}

/** A `clusterAccess` whose etcd has these members. Only a server that is `up` answers. */
export function etcdAnswers(health: Readonly<Record<string, MemberHealth>>) {
  const members = Object.entries(health).map(([host, state]) => etcdMember(host, state === 'learner'));
  return {
    etcdMembers: async (_ctx: unknown, { name }: { readonly name: string }) => {
      if (health[name] === 'up') return members;
      throw new MusterError('cluster-api', `etcd on ${name} does not answer.`, { retryable: true });
    },
  };
}
