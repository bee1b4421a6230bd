import { createStore, type StoreApi } from 'zustand/vanilla';
import type { FleetSnapshot } from '../../../shared/contract/fleet.ts';
import { toWireError } from '../../../shared/model/error.ts';
import type { ClusterId } from '../../../shared/model/ids.ts';
import type { LastReadings } from '../../../shared/model/last-reading.ts';
import type { LiveState } from '../../../shared/model/live-state.ts';
import { isBusy } from '../../../shared/model/run.ts';
import { isBootstrapped } from '../../../shared/rules/cluster/lifecycle.ts';
import { isConnectionLost } from '../../api/client.ts';

const REFRESH_MS = 60_000;
const MAX_READS = 2;

export interface LiveStateSources {
  readonly read: (clusterId: ClusterId) => Promise<LiveState>;
  /** Null while nothing may be read. */
  readonly fleet: () => FleetSnapshot | null;
  readonly nowMs: () => number;
}

export interface LiveStates {
  readonly store: StoreApi<LastReadings>;
  /**
   * Marks a cluster as visible. One that `isOpen` is read at once, and before those that are only listed.
   * @returns a function that ends this.
   */
  readonly watch: (clusterId: ClusterId, isOpen: boolean) => () => void;
  /** Starts the reads that are due. */
  readonly refresh: () => void;
  /** Adds a reading that the user asked for. */
  readonly add: (clusterId: ClusterId, state: LiveState) => void;
}

/** Keeps the live state of the visible clusters fresh. A cluster is not read during a run, but right after it. */
export function createLiveStates({ read, fleet, nowMs }: LiveStateSources): LiveStates {
  const store = createStore<LastReadings>(() => new Map());
  const watchers = new Set<{ readonly clusterId: ClusterId; readonly isOpen: boolean }>();
  const reading = new Set<ClusterId>();
  /** The last run event of a cluster when its latest read started. */
  const readAfter = new Map<ClusterId, string>();
  const add = (clusterId: ClusterId, state: LiveState) =>
    store.setState((before) => new Map(before).set(clusterId, { state, receivedAtMs: nowMs() }), true);
  const ageOf = (clusterId: ClusterId) =>
    Math.abs(nowMs() - (store.getState().get(clusterId)?.receivedAtMs ?? -REFRESH_MS));
  const start = async (clusterId: ClusterId, lastEvent: string) => {
    reading.add(clusterId);
    readAfter.set(clusterId, lastEvent);
    try {
      add(clusterId, await read(clusterId));
    } catch (error) {
      if (!isConnectionLost(error)) add(clusterId, unknownState(toWireError(error).message, nowMs()));
    } finally {
      reading.delete(clusterId);
    }
  };
  const refresh = () => {
    const known = fleet();
    if (known === null) return;
    const ordered = [...watchers].toSorted(
      (a, b) => Number(b.isOpen) - Number(a.isOpen) || ageOf(b.clusterId) - ageOf(a.clusterId),
    );
    for (const { clusterId, isOpen } of ordered) {
      const lastEvent = lastEventOf(known, clusterId);
      if (lastEvent === null || reading.has(clusterId)) continue;
      // The open cluster has a slot of its own, because clusters at other sites take long to fail.
      if (reading.size >= MAX_READS + Number(isOpen)) return;
      if (readAfter.get(clusterId) !== lastEvent || ageOf(clusterId) >= REFRESH_MS)
        void start(clusterId, lastEvent);
    }
  };
  const watch = (clusterId: ClusterId, isOpen: boolean) => {
    const watcher = { clusterId, isOpen };
    watchers.add(watcher);
    if (isOpen) refresh();
    return () => void watchers.delete(watcher);
  };
  return { store, watch, refresh, add };
}

/** Changes with every run, resume and rollback. Null if the cluster cannot be read now. */
function lastEventOf({ clusters, runs }: FleetSnapshot, clusterId: ClusterId): string | null {
  if (!clusters.some((cluster) => cluster.id === clusterId && isBootstrapped(cluster))) return null;
  const run = runs.find((one) => one.run.clusterId === clusterId)?.run;
  if (run === undefined) return '';
  return isBusy(run) ? null : `${run.id} ${run.status} ${run.finishedAt}`;
}

function unknownState(reason: string, nowMs: number): LiveState {
  const part = { status: 'unknown', reason } as const;
  const parts = { nodes: part, capacity: part, workloads: part, etcd: part };
  return {
    ...parts,
    readAt: new Date(nowMs).toISOString(),
    missingNodes: [],
    unsavedNodes: [],
    certificates: [],
    runtimeStates: {},
    usage: [],
  };
}
