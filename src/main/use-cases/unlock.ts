import type { Cluster } from '../../shared/model/cluster.ts';
import type { FoundLease } from '../../shared/model/lease.ts';
import { leaseHolder } from '../../shared/rules/lease.ts';
import { lockedNodes } from '../../shared/rules/lock-majority.ts';
import { hasOtherKey, isUnreachable } from '../../shared/rules/unreachable.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from '../ports/host-target.ts';
import { recordAct } from './audit.ts';
import type { AppDeps } from './deps.ts';
import { targetsOf } from './desired.ts';

type UnlockDeps = Pick<AppDeps, 'locks' | 'stores' | 'clock'>;

/** The lock on a cluster as its servers report it. A run holds a majority of them. */
export interface ClusterLockReport {
  readonly parts: readonly { readonly server: HostTarget; readonly found: FoundLease }[];
  /** Names of servers that do not answer: whether they are locked is unknown. */
  readonly silent: readonly string[];
}

/** Asks every server of a cluster who has locked it. @throws what reaching a server throws, unless it does not answer. */
export async function readClusterLock(
  ctx: CallContext,
  deps: UnlockDeps,
  cluster: Cluster,
): Promise<ClusterLockReport> {
  const targets = targetsOf(deps, cluster);
  const servers = lockedNodes(deps.stores.nodes.ofCluster(cluster.id)).flatMap(
    ({ id }) => targets.get(id) ?? [],
  );
  const looks = await Promise.all(
    servers.map(async (server) => {
      try {
        return { server, found: await deps.locks.look(ctx, server), isSilent: false };
      } catch (error) {
        if (isUnreachable(error) || hasOtherKey(error, server.name))
          return { server, found: null, isSilent: true };
        throw error;
      }
    }),
  );
  return {
    parts: looks.flatMap(({ server, found }) => (found === null ? [] : [{ server, found }])),
    silent: looks.flatMap(({ server, isSilent }) => (isSilent ? [server.name] : [])),
  };
}

/**
 * Removes the lock that was shown from every server that has it; a run that still depends on it notices and stops.
 * @returns the names of the servers that were unlocked. One is missing where another run has locked it since, or where it is not locked any more.
 */
export async function unlockCluster(
  ctx: CallContext,
  deps: UnlockDeps,
  { cluster, parts }: Pick<ClusterLockReport, 'parts'> & { readonly cluster: Cluster },
): Promise<readonly string[]> {
  const unlocked = await Promise.all(
    parts.map(async ({ server, found }) =>
      (await deps.locks.break(ctx, server, found)) ? [{ server, found }] : [],
    ),
  );
  const done = unlocked.flat();
  for (const holder of new Set(done.map(({ found }) => leaseHolder(found)))) {
    recordAct(deps, { what: `remove the lock of ${holder}`, subject: cluster.name });
  }
  return done.map(({ server }) => server.name);
}
