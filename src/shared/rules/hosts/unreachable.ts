import { MusterError } from '../../model/error.ts';
import type { NodeId } from '../../model/ids.ts';
import type { RunStep } from '../../model/run.ts';

/**
 * Whether an error means that a host does not respond at all. A host with a changed key, a rejected password or no common algorithm
 * is alive, and must not be treated as dead.
 */
export function isUnreachable(error: unknown): error is MusterError {
  if (!(error instanceof MusterError)) return false;
  // A jump host that rejects the login says nothing about the host behind it.
  if (error.code === 'jump-host') return isUnreachable(error.cause);
  return error.code === 'host-unreachable' && error.retryable;
}

/** Whether the host's address responds with a different key. Another machine may have taken over the address of a dead host. */
export function hasChangedKey(error: unknown, hostname: string): boolean {
  return error instanceof MusterError && error.code === 'host-key-changed' && error.host === hostname;
}

/** The hosts that made steps fail by being unreachable. The run can continue without them. */
export function unreachableHosts(
  steps: readonly Pick<RunStep, 'status' | 'nodeId' | 'error'>[],
  nameOf: (id: NodeId) => string | undefined,
): readonly string[] {
  const names = steps.flatMap(({ status, nodeId, error }) => {
    if ((status !== 'failed' && status !== 'rollback-failed') || error?.code !== 'host-unreachable')
      return [];
    return error.host ?? (nodeId === null ? undefined : nameOf(nodeId)) ?? [];
  });
  return [...new Set(names)];
}
