import type { MusterError } from '../../shared/model/error.ts';
import type { FoundLease } from '../../shared/model/lease.ts';
import type { LockScope } from '../../shared/rules/runs/lock.ts';
import type { CallContext } from '../platform/call-context.ts';
import type { HostTarget } from './host-target.ts';

/** The run that locks a cluster. */
export interface LockOwner {
  readonly clusterName: string;
  readonly runId: string;
  readonly operation: string;
}

/** `targets` are the servers of the scope that Muster can connect to. */
export interface LockRequest extends LockScope {
  readonly targets: readonly HostTarget[];
}

/** One run's lock on its cluster. It needs a lease on a majority of the servers. */
export interface ClusterLock {
  /**
   * Locks the servers and keeps renewing their leases. A lease left by a dead process on this laptop is taken over, with a warning.
   * Unreachable servers are skipped as long as a majority is locked. After a failure, nothing stays locked.
   * @throws MusterError `cluster-locked` naming owner, run and age; `host-unreachable` if too few servers respond; other connection
   * errors.
   */
  acquire(ctx: CallContext, request: LockRequest): Promise<void>;
  /**
   * Asks the servers whether this run still has a majority.
   * @returns evidence, or null if it does not.
   */
  verify(ctx: CallContext): Promise<string | null>;
  /** Aborts with MusterError `lock-lost` if the majority was taken by another run or could not be renewed in time. */
  readonly lost: AbortSignal;
  /**
   * Stops renewing and removes the leases, and their directory if it is empty. Never throws: an unreachable server causes a
   * warning, and its lease becomes stale.
   */
  release(ctx: CallContext): Promise<void>;
}

/** Only one laptop at a time may change a cluster. Locks are stored on its servers, because laptops do not know about each other. */
export interface ClusterLocks {
  forRun(owner: LockOwner): ClusterLock;
  read(ctx: CallContext, server: HostTarget): Promise<FoundLease | null>;
  /**
   * Returns a `cluster-locked` error if an active run has locked one of these servers. Stale locks and unreachable servers are
   * ignored.
   */
  findConflict(
    ctx: CallContext,
    clusterName: string,
    servers: readonly HostTarget[],
  ): Promise<MusterError | null>;
  /**
   * Removes the given lease.
   * @returns false if it has been replaced or removed in the meantime.
   */
  break(ctx: CallContext, server: HostTarget, found: FoundLease): Promise<boolean>;
}
