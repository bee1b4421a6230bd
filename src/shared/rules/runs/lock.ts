import type { HostTime, Lease, LeaseAge, ProcessIdentity } from '../../model/lease.ts';
import { operationTitle } from '../../operations/index.ts';
import { quorumOf } from '../cluster/quorum.ts';
import { oneLine } from '../text/plain-text.ts';

/** An unreadable lease file is stale after this time. */
const UNREADABLE_VALID_SECONDS = 90;

/**
 * Measures the age of a lease with the host's clocks. Within one boot it uses the uptime, which cannot be set. After a reboot it
 * uses the wall clock; if that went backwards, the lease looks newer, never older.
 * @param changedEpochSeconds modification time of the file, used if it is not a valid lease.
 */
export function measureLeaseAge(lease: Lease | null, now: HostTime, changedEpochSeconds: number): LeaseAge {
  const sinceEpoch = (epochSeconds: number) => Math.max(0, now.epochSeconds - epochSeconds);
  if (lease === null) {
    const ageSeconds = sinceEpoch(changedEpochSeconds);
    return { lease, ageSeconds, stale: ageSeconds > UNREADABLE_VALID_SECONDS };
  }
  const { renewed, validForSeconds } = lease;
  const sameBoot = renewed.boot !== '' && renewed.boot === now.boot;
  const ageSeconds = sameBoot
    ? Math.max(0, now.uptimeSeconds - renewed.uptimeSeconds)
    : sinceEpoch(renewed.epochSeconds);
  return { lease, ageSeconds, stale: ageSeconds > validForSeconds };
}

/** What this laptop knows about itself and about the process named in a lease. */
export interface LaptopState {
  readonly laptop: { readonly name: string; readonly id: string };
  readonly process: ProcessIdentity;
  /** Start time of the process that now has the lease's PID; empty if there is none. */
  readonly startOfHolder: string;
  /** Whether the current process holds the lease. */
  readonly heldHere: boolean;
}

/**
 * Whether a lease was left by a dead process on this laptop, so that it can be taken over without asking. True only if that is
 * certain: in the same boot and PID namespace, the process is checked directly. After a reboot, the laptop ID must match and the
 * lease must be stale.
 */
export function isOwnAbandonedLease({ lease, stale }: LeaseAge, view: LaptopState): boolean {
  if (lease === null || view.heldHere) return false;
  const { process, laptop } = lease.owner;
  if (process.boot !== '' && process.boot === view.process.boot) {
    return isAbandoned(process, view);
  }
  const sameLaptop = laptop.id !== '' && laptop.id === view.laptop.id && laptop.name === view.laptop.name;
  return sameLaptop && stale;
}

/** Whether the owner process has ended, or is the current process and failed to release the lease. */
function isAbandoned({ pid, start, space }: ProcessIdentity, view: LaptopState): boolean {
  if (space === '' || space !== view.process.space || start === '') return false;
  const isThisProcess = pid === view.process.pid && start === view.process.start;
  return isThisProcess || view.startOfHolder !== start;
}

/** Formats `anna at laptop-7 (Apply, run-01k…), since 2026-…, last renewed 12 s ago`. Safe to print. */
export function describeLockOwner({ lease, ageSeconds }: LeaseAge): string {
  const age = formatAge(ageSeconds);
  if (lease === null) return `an unknown owner (the lock file cannot be read), last written ${age} ago`;
  const { person, laptop, operation, runId } = lease.owner;
  return oneLine(
    `${person} at ${laptop.name} (${operationTitle(operation)}, ${runId}), since ${lease.since}, last renewed ${age} ago`,
  );
}

/** `12 s`, `5 min`, `3 h`, `2 days`. */
export function formatAge(seconds: number): string {
  if (seconds < 120) return `${Math.round(seconds)} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) return `${minutes} min`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

/** The names of the servers that count toward a cluster lock. */
export interface LockScope {
  /** All saved servers, reachable or not, because two laptops must count the same set. */
  readonly servers: readonly string[];
  /**
   * Servers that are already in the cluster. A majority of these is also required, because a laptop whose site file lacks the new
   * servers counts only the old ones (as in Raft's joint consensus).
   */
  readonly members: readonly string[];
}

/** A cluster is locked by a majority of each group, so that any two locks share a server. */
export function locksCluster({ servers, members }: LockScope, locked: readonly string[]): boolean {
  return [servers, members].every(
    (group) =>
      group.length === 0 || group.filter((name) => locked.includes(name)).length >= quorumOf(group.length),
  );
}

/** The nodes that get a lease: the servers, or the remaining agents if all servers were removed. */
export function lockedNodes<T extends { readonly role: 'server' | 'agent' | null }>(nodes: readonly T[]) {
  const servers = nodes.filter(({ role }) => role === 'server');
  return servers.length > 0 ? servers : nodes;
}
