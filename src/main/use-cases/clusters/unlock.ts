import type { Cluster } from '../../../shared/model/cluster.ts';
import type { FoundLease } from '../../../shared/model/lease.ts';
import { hasChangedKey, isUnreachable } from '../../../shared/rules/hosts/unreachable.ts';
import { describeLockOwner, lockedNodes } from '../../../shared/rules/runs/lock.ts';
import type { CallContext } from '../../platform/call-context.ts';
import type { HostTarget } from '../../ports/host-target.ts';
import { addAuditEntry } from '../audit.ts';
import type { AppDeps } from '../deps.ts';
import { targetsOf } from './desired.ts';

type UnlockDeps = Pick<AppDeps, 'locks' | 'stores' | 'clock'>;

/** The lock on a cluster as its servers report it. A run holds a majority of them. */
export interface ClusterLockReport {
  readonly parts: readonly { readonly server: HostTarget; readonly found: FoundLease }[];
  /** Names of unreachable servers. Whether they are locked is unknown. */
  readonly unreachable: readonly string[];
}

/**
 * Asks every server of a cluster who has locked it.
 * @throws any connection error, unless the server is unreachable or has a different host key.
 */
export async function readClusterLock(
  ctx: CallContext,
  deps: UnlockDeps,
  cluster: Cluster,
): Promise<ClusterLockReport> {
  const targets = targetsOf(deps, cluster);
  const servers = lockedNodes(deps.stores.nodes.ofCluster(cluster.id)).flatMap(
    ({ id }) => targets.get(id) ?? [],
  );
  const results = await Promise.all(
    servers.map(async (server) => {
      try {
        return { server, found: await deps.locks.read(ctx, server), isUnreachable: false };
      } catch (error) {
        if (isUnreachable(error) || hasChangedKey(error, server.name))
          return { server, found: null, isUnreachable: true };
        throw error;
      }
    }),
  );
  return {
    parts: results.flatMap(({ server, found }) => (found === null ? [] : [{ server, found }])),
    unreachable: results.flatMap(({ server, isUnreachable }) => (isUnreachable ? [server.name] : [])),
  };
}

/**
 * Releases the lock that was shown on every server that has it. A run that still depends on the lock notices and stops.
 * @returns the names of the unlocked servers. A server is omitted if it is no longer locked, or if another run has locked it since.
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
  for (const holder of new Set(done.map(({ found }) => describeLockOwner(found)))) {
    addAuditEntry(deps, { what: `release the lock of ${holder}`, subject: cluster.name });
  }
  return done.map(({ server }) => server.name);
}
