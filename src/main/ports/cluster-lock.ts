import type { MusterError } from '../../shared/model/error.ts';
import type { FoundLease } from '../../shared/model/lease.ts';
import type { LockScope } from '../../shared/rules/lock-majority.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from './host-target.ts';

/** The run that locks a cluster. */
export interface LockOwner {
  readonly clusterName: string;
  readonly runId: string;
  readonly operation: string;
}

/** What to lock: the servers that can be reached are among those of the scope. */
export interface LockRequest extends LockScope {
  readonly targets: readonly HostTarget[];
}

/** The lock of one run on its cluster: a lease on each server, of which a majority is needed. */
export interface ClusterLock {
  /**
   * Locks the servers and renews their leases from then on. A lease that a dead process of this laptop left is taken over and logged.
   * Servers that do not answer are passed over as long as a majority is locked; on any failure nothing stays locked.
   * @throws MusterError `cluster-locked` naming owner, run and age; `host-unreachable` where too few servers answer; and whatever else
   * reaching a server throws.
   */
  acquire(ctx: CallContext, request: LockRequest): Promise<void>;
  /** Asks the servers whether this run still has its majority. @returns evidence, or null. */
  look(ctx: CallContext): Promise<string | null>;
  /** Fires with a MusterError `lock-lost` when the majority was lost: to someone else, or because it could not be renewed in time. */
  readonly lost: AbortSignal;
  /**
   * Stops renewing and removes the leases, with their directory where nothing else is in it. Never throws: a server that does not answer is
   * a warning, and its lease becomes stale.
   */
  release(ctx: CallContext): Promise<void>;
}

/** Locks on clusters: one laptop at a time changes a cluster. They are kept on its servers because laptops do not know each other. */
export interface ClusterLocks {
  forRun(owner: LockOwner): ClusterLock;
  /** The lease on one server; null where there is none. */
  look(ctx: CallContext, server: HostTarget): Promise<FoundLease | null>;
  /** The error `cluster-locked` if an active run has locked one of these servers. Stale locks and servers that cannot be asked do not count. */
  findConflict(
    ctx: CallContext,
    clusterName: string,
    servers: readonly HostTarget[],
  ): Promise<MusterError | null>;
  /** Removes the lease that was found. @returns false where it is another one by now, or none. */
  break(ctx: CallContext, server: HostTarget, found: FoundLease): Promise<boolean>;
}
