import type { ClusterId, NodeId, RunId } from '../../../shared/model/ids.ts';
import type { NodeRole, NodeStatus } from '../../../shared/model/node.ts';
import { type Clock, isoNow } from '../../platform/clock.ts';
import type { Journal } from '../../ports/journal.ts';
import type { NodeStore } from '../../ports/stores.ts';

/** Changes the status of nodes during a run, and adds each change to the journal. */
export interface NodeStatuses {
  start(nodeId: NodeId, status: 'installing' | 'draining'): void;
  /** Also passes through `installing` or `draining` if the step needed no change. */
  finish(nodeId: NodeId, status: 'active' | 'removed'): void;
  /** A node that was never installed stays pending: `failed` would make whatever runs on its host count as this cluster's. */
  fail(nodeId: NodeId, reason: string): void;
  /** Removes a node whose host is unreachable, and saves a cleanup for the host. */
  abandon(nodeId: NodeId): void;
  /** Saves a cleanup for the unreachable host of a node that stays in the cluster. */
  saveCleanup(nodeId: NodeId): void;
  /** Gives a host a role in a cluster, with the status `pending` or, if it is still a member, `active`. */
  place(
    nodeId: NodeId,
    placement: {
      readonly clusterId: ClusterId;
      readonly role: NodeRole;
      readonly status: 'pending' | 'active';
    },
  ): void;
  /** Makes a node that was rolled back pending again. One that the user removed stays removed. */
  reopen(nodeId: NodeId): void;
}

const statusDuring = { active: 'installing', removed: 'draining' } as const;

/** The list of hosts that still need to be cleaned up. */
export interface Cleanups {
  save(nodeId: NodeId): void;
  remove(nodeId: NodeId): void;
}

export function createNodeStatuses(deps: {
  readonly nodes: NodeStore;
  readonly cleanups: Cleanups;
  readonly journal: Journal;
  readonly runId: RunId;
  readonly clock: Clock;
}): NodeStatuses {
  const { nodes, cleanups, journal, runId, clock } = deps;
  const set = (nodeId: NodeId, status: NodeStatus, reason: string | null) => {
    if (nodes.byId(nodeId)?.status === status) return;
    const now = isoNow(clock);
    const times = status === 'installing' ? { startedAt: now } : { finishedAt: now };
    nodes.setStatus(nodeId, { status, error: reason, ...times });
    journal.append(runId, [{ type: 'node', nodeId, status }]);
  };
  const start = (nodeId: NodeId, status: 'installing' | 'draining') => {
    // Only an active node is drained. A failed or half-installed one is removed directly.
    if (status === 'draining' && nodes.byId(nodeId)?.status !== 'active') return;
    set(nodeId, status, null);
  };
  const finish = (nodeId: NodeId, status: 'active' | 'removed') => {
    if (nodes.byId(nodeId)?.status === status) return;
    start(nodeId, statusDuring[status]);
    set(nodeId, status, null);
  };
  return {
    start,
    finish: (nodeId, status) => {
      finish(nodeId, status);
      cleanups.remove(nodeId);
    },
    saveCleanup: (nodeId) => cleanups.save(nodeId),
    abandon: (nodeId) => {
      cleanups.save(nodeId);
      finish(nodeId, 'removed');
    },
    fail: (nodeId, reason) => {
      if (nodes.byId(nodeId)?.status !== 'pending') set(nodeId, 'failed', reason);
    },
    place: (nodeId, placement) => {
      nodes.place(nodeId, { ...placement, reassignment: null });
      journal.append(runId, [{ type: 'node', nodeId, status: placement.status }]);
    },
    reopen: (nodeId) => {
      const node = nodes.byId(nodeId);
      if (node?.status === 'removed' && node.reassignment === null) set(nodeId, 'pending', null);
    },
  };
}
