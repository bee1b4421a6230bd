import { MusterError } from '../model/error.ts';
import type { NodeId } from '../model/ids.ts';
import type { RunStep } from '../model/run.ts';

/**
 * Whether an error says that nothing answers at a host. A host with another key, a rejected password or no common algorithm does answer:
 * it is alive, and must not be treated as dead. Pure.
 */
export function isUnreachable(error: unknown): error is MusterError {
  if (!(error instanceof MusterError)) return false;
  // A jump host that rejects the login says nothing about the host behind it.
  if (error.code === 'jump-host') return isUnreachable(error.cause);
  return error.code === 'host-unreachable' && error.retryable;
}

/** Whether another key answers at the address of this host. Another machine may have got the address of a dead one. Pure. */
export function hasOtherKey(error: unknown, hostname: string): boolean {
  return error instanceof MusterError && error.code === 'host-key-changed' && error.host === hostname;
}

/** Names of the hosts that made steps fail by not answering. The run can continue without them. */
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
